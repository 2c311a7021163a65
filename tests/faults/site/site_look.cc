// What can be seen of a site, from any thread.

#include <memory>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/image/cluster_image.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/types.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/preload/control.h"
#include "tests/faults/site/site.h"
#include "tools/cluster/process.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

constexpr int64_t kLookTimeoutMs = 3'000;
constexpr absl::Duration kPause = absl::Milliseconds(50);

// Made anew for each look, so that none waits for a node that was down.
absl::StatusOr<std::unique_ptr<client::AdminClient>> ClientOf(
    const std::string& address, const TlsFiles& tls) {
  return client::AdminClient::Create(
      {.endpoints = {address}, .timeout_ms = kLookTimeoutMs, .tls = tls});
}

}  // namespace

Links& Site::links() const { return *links_; }

std::string Site::HomeOf(Node node) const {
  const std::string name = IsBroker(node)
                               ? absl::StrCat("broker-", node - kFirstBroker)
                               : absl::StrCat("member-", node);
  return absl::StrCat(options_.directory, "/", name);
}

std::string Site::DataDirectoryOf(Node node) const {
  return absl::StrCat(HomeOf(node), "/data");
}

std::string Site::LogPathOf(Node node) const {
  return absl::StrCat(HomeOf(node), "/log");
}

Control& Site::ControlOf(Node node) const {
  const absl::MutexLock lock(&mutex_);
  return *entries_.at(node).control;
}

Links::Place Site::PlaceOf(Node node) const {
  const absl::MutexLock lock(&mutex_);
  return entries_.at(node).place;
}

std::string Site::AddressOf(Node node) const { return PlaceOf(node).advertise; }

std::string Site::ZooKeeperAddressOf(Node member) const {
  return PlaceOf(member).zookeeper_advertise;
}

std::string Site::DirectAddressOf(Node node) const {
  return PlaceOf(node).direct;
}

// BrokerFlags() puts the metrics on the node's second port.
std::string Site::MetricsAddressOf(Node broker) const {
  const Links::Place place = PlaceOf(broker);
  const std::string& listen = place.zookeeper_listen;
  return place.direct.substr(0, place.direct.rfind(':')) +
         listen.substr(listen.rfind(':'));
}

std::vector<Node> Site::NodesBetween(Node first, Node last) const {
  const absl::MutexLock lock(&mutex_);
  std::vector<Node> nodes;
  for (auto at = entries_.lower_bound(first);
       at != entries_.end() && at->first <= last; ++at) {
    if (!at->second.is_forgotten) nodes.push_back(at->first);
  }
  return nodes;
}

std::vector<Node> Site::Members() const {
  return NodesBetween(kClients + 1, kFirstBroker - 1);
}

std::vector<Node> Site::Founders() const {
  std::vector<Node> founders(options_.members);
  std::iota(founders.begin(), founders.end(), kClients + 1);
  return founders;
}

bool Site::HasMoved(Node member) const {
  const absl::MutexLock lock(&mutex_);
  return entries_.at(member).has_moved;
}

std::vector<Node> Site::Brokers() const {
  return NodesBetween(kFirstBroker, kLastNode);
}

std::vector<std::string> Site::MemberEndpoints() const {
  return MemberAddresses(&Links::Place::advertise);
}

std::vector<std::string> Site::ZooKeeperEndpoints() const {
  return MemberAddresses(&Links::Place::zookeeper_advertise);
}

std::vector<std::string> Site::MemberAddresses(
    std::string Links::Place::* address) const {
  std::vector<std::string> endpoints;
  for (const Node member : Members()) {
    if (StateOf(member) != NodeState::kEnded) {
      endpoints.push_back(PlaceOf(member).*address);
    }
  }
  return endpoints;
}

std::vector<std::string> Site::BrokerEndpoints() const {
  std::vector<std::string> endpoints;
  for (const Node broker : Brokers()) endpoints.push_back(AddressOf(broker));
  return endpoints;
}

NodeState Site::StateOf(Node node) const {
  const absl::MutexLock lock(&mutex_);
  const Entry& entry = entries_.at(node);
  if (entry.process == nullptr) return NodeState::kStopped;
  switch (entry.process->state()) {
    case tools::ProcessState::kRunning:
      return NodeState::kRunning;
    case tools::ProcessState::kPaused:
      return NodeState::kPaused;
    case tools::ProcessState::kGone:
      break;
  }
  return entry.may_end ? NodeState::kStopped : NodeState::kEnded;
}

int Site::PidOf(Node node) const {
  const NodeState state = StateOf(node);
  const bool is_there =
      state == NodeState::kRunning || state == NodeState::kPaused;
  const absl::MutexLock lock(&mutex_);
  return is_there ? entries_.at(node).process->pid() : 0;
}

std::optional<End> Site::EndOf(Node node) const {
  if (StateOf(node) != NodeState::kEnded) return std::nullopt;
  const std::shared_ptr<tools::ChildProcess> process = ProcessOf(node);
  const std::optional<int> code = process->Wait(absl::ZeroDuration());
  if (!code) return std::nullopt;  // It has just been restarted.
  return End{.exit_code = *code, .last_words = process->LastLogLine()};
}

absl::StatusOr<coord::v1::StatusResponse> Site::LookAtMember(
    Node member) const {
  const std::string address = DirectAddressOf(member);
  const absl::StatusOr<std::unique_ptr<client::AdminClient>> client =
      ClientOf(address, ClientTls());
  if (!client.ok()) return client.status();
  return (*client)->Status(address);
}

absl::StatusOr<broker::ClusterImage> Site::LookAtBroker(Node broker) const {
  const std::string address = DirectAddressOf(broker);
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      broker::Admin::Create({.bootstrap = {address},
                             .client_id = "site",
                             .unsafe_no_ensemble_pin = true,
                             .tls = ClientTls()},
                            kLookTimeoutMs);
  if (!admin.ok()) return admin.status();
  absl::StatusOr<broker::MetadataView> view = (*admin)->MetadataOf(address);
  if (!view.ok()) return view.status();
  return std::move(view->image);
}

absl::Status Site::CheckServing(Node node) const {
  if (!IsBroker(node)) {
    const absl::StatusOr<std::unique_ptr<client::AdminClient>> client =
        ClientOf(DirectAddressOf(node), ClientTls());
    if (!client.ok()) return client.status();
    return (*client)
        ->Read(client::Sync{}, client::Consistency::kLinearizable)
        .status();
  }
  const absl::StatusOr<broker::ClusterImage> image = LookAtBroker(node);
  if (!image.ok()) return image.status();
  if (!image->brokers.contains(node - kFirstBroker)) {
    return absl::UnavailableError("it is not registered");
  }
  if (!image->brokers.contains(image->controller.broker_id)) {
    return absl::UnavailableError("it knows no controller");
  }
  return absl::OkStatus();
}

absl::Status Site::OrderFounding(absl::Duration patience) const {
  const absl::Time deadline = absl::Now() + patience;
  coord::v1::InitRequest order;
  order.set_skip_listening(true);
  while (absl::Now() < deadline) {
    for (const Node member : Members()) {
      // AwaitServing() reports why it has ended.
      if (EndOf(member).has_value()) return absl::OkStatus();
      const std::string address = DirectAddressOf(member);
      ASSIGN_OR_RETURN(const auto client, ClientOf(address, ClientTls()));
      client->Init(address, order).IgnoreError();
      const auto status = client->Status(address);
      if (status.ok() && !status->ensemble_id().empty())
        return absl::OkStatus();
    }
    absl::SleepFor(kPause);
  }
  return tools::TimeoutError("the founders have not founded the ensemble");
}

absl::Status Site::CheckNoneStopped(const std::vector<Node>& nodes) const {
  for (const Node node : nodes) {
    if (IsBroker(node) || StateOf(node) != NodeState::kRunning) continue;
    const auto status = LookAtMember(node);
    if (!status.ok() || status->stopped().rule() == 0) continue;
    return tools::LocalError(absl::StrCat(
        NameOf(node), " has stopped for good: ", status->stopped().message()));
  }
  return absl::OkStatus();
}

absl::Status Site::AwaitServing(const std::vector<Node>& nodes,
                                absl::Duration patience) const {
  const absl::Time deadline = absl::Now() + patience;
  for (const Node node : nodes) {
    while (true) {
      const std::optional<End> end = EndOf(node);
      if (end) {
        return tools::LocalError(absl::StrCat(NameOf(node), " has ended with ",
                                              end->exit_code, ": ",
                                              end->last_words));
      }
      const absl::Status status = CheckServing(node);
      if (status.ok()) break;
      // It may be waiting for one of the others.
      RETURN_IF_ERROR(CheckNoneStopped(nodes));
      if (absl::Now() >= deadline) {
        return tools::TimeoutError(
            absl::StrCat(NameOf(node), " does not serve: ", status.message()));
      }
      absl::SleepFor(kPause);
    }
  }
  return absl::OkStatus();
}

}  // namespace quorate::faults
