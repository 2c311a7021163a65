#include "tools/provision/contact.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/consensus/membership/rule.h"
#include "coord/runtime/monotonic_clock.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/cancellation.h"
#include "tools/common/parallel.h"
#include "tools/common/text.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

namespace v1 = coord::v1;

constexpr absl::Duration kPause = absl::Milliseconds(100);

void AddOnce(std::vector<std::string>& list, const std::string& address) {
  if (address.empty()) return;
  if (std::find(list.begin(), list.end(), address) == list.end()) {
    list.push_back(address);
  }
}

}  // namespace

EnsembleContact::EnsembleContact(Options options)
    : options_(std::move(options)), ensemble_id_(options_.ensemble_id) {}

int64_t EnsembleContact::TimeoutMs(const std::string& address) const {
  if (std::ranges::count(options_.endpoints, address) != 0)
    return options_.timeout_ms;
  if (std::ranges::count(members_, address) == 0)
    return std::max(options_.timeout_ms, options_.newcomer_timeout_ms);
  return std::max<int64_t>(options_.timeout_ms / std::ssize(members_),
                           std::min(options_.timeout_ms, kCallTimeoutMs));
}

absl::StatusOr<client::AdminClient*> EnsembleContact::ClientOf(
    const std::string& address) {
  std::unique_ptr<client::AdminClient>& client = clients_[address];
  if (client == nullptr) {
    absl::StatusOr<std::unique_ptr<client::AdminClient>> made =
        client::AdminClient::Create({.endpoints = {address},
                                     .timeout_ms = TimeoutMs(address),
                                     .tls = options_.tls,
                                     .stop = options_.stop});
    if (!made.ok()) return made.status();
    client = *std::move(made);
  }
  return client.get();
}

std::vector<std::string> EnsembleContact::Candidates() const {
  std::vector<std::string> candidates;
  for (const auto* list : {&options_.endpoints, &members_, &options_.others}) {
    for (const std::string& address : *list) AddOnce(candidates, address);
  }
  auto first = std::ranges::find(candidates, route_);
  if (first != candidates.end() && route_failed_) ++first;
  std::rotate(candidates.begin(), first, candidates.end());
  return candidates;
}

void EnsembleContact::Remember(const v1::MembersResponse& members) {
  if (ensemble_id_.empty()) ensemble_id_ = members.ensemble_id();
  members_.clear();
  for (const v1::MemberInfo& member : members.members()) {
    members_.push_back(member.address());
  }
}

absl::Time EnsembleContact::Now() const {
  return absl::FromUnixMicros(MonotonicUs());
}

void EnsembleContact::Sleep(absl::Duration duration) {
  SleepUnlessCancelled(duration).IgnoreError();  // The next Look() fails then.
}

absl::StatusOr<v1::MembersResponse> EnsembleContact::Look() {
  RETURN_IF_ERROR(CheckNotCancelled());
  std::string tried;
  absl::Status foreign;
  for (const std::string& address : Candidates()) {
    const absl::StatusOr<client::AdminClient*> client = ClientOf(address);
    if (!client.ok()) return client.status();
    absl::StatusOr<v1::MembersResponse> members =
        (*client)->MembersWithHistory();
    if (absl::IsUnauthenticated(members.status())) return members;
    const char* separator = tried.empty() ? "" : "; ";
    if (!members.ok()) {
      absl::StrAppend(&tried, separator, members.status().message());
    } else if (!members->from_leader()) {
      absl::StrAppend(&tried, separator, address, ": knows of no leader");
    } else if (!ensemble_id_.empty() &&
               members->ensemble_id() != ensemble_id_) {
      foreign = RuleError(
          consensus::Rule::kEnsembleId,
          absl::StrCat("the members at ", address, " belong to ensemble ",
                       FormatId(members->ensemble_id()),
                       ", not to the expected ensemble ",
                       FormatId(ensemble_id_)));
    } else {
      Remember(*members);
      route_ = address;
      route_failed_ = false;
      return members;
    }
  }
  if (!foreign.ok()) return foreign;
  return absl::UnavailableError(absl::StrCat("no leader answers: ", tried));
}

absl::StatusOr<v1::MembersResponse> EnsembleContact::AwaitLeader(
    absl::Duration patience) {
  const absl::Time deadline = absl::Now() + patience;
  while (true) {
    absl::StatusOr<v1::MembersResponse> members = Look();
    if (members.ok() || client::ErrorInfoOf(members.status()) ||
        absl::Now() >= deadline) {
      return members;
    }
    absl::SleepFor(kPause);
  }
}

template <typename Call>
auto EnsembleContact::CallLeader(const Call& call) {
  QUORATE_CHECK(!route_.empty());
  auto answer = call(*clients_.at(route_));
  route_failed_ = !answer.ok();
  return answer;
}

absl::StatusOr<v1::ChangeMembershipResponse> EnsembleContact::Change(
    const v1::ChangeMembershipRequest& request) {
  return CallLeader([&](client::AdminClient& admin) {
    return admin.ChangeMembership(request);
  });
}

absl::StatusOr<v1::ChangeStateResponse> EnsembleContact::StateOfChange(
    uint64_t change_id) {
  return CallLeader(
      [&](client::AdminClient& admin) { return admin.ChangeState(change_id); });
}

absl::Status EnsembleContact::TransferLeadership(uint64_t leader_id,
                                                 uint64_t target_id) {
  return CallLeader([&](client::AdminClient& admin) {
    return admin.TransferLeadership(leader_id, target_id);
  });
}

absl::StatusOr<v1::CanStopResponse> EnsembleContact::CanStop(
    uint64_t member_id) {
  return CallLeader(
      [&](client::AdminClient& admin) { return admin.CanStop(member_id); });
}

absl::StatusOr<v1::StatusResponse> EnsembleContact::Ask(
    const std::string& address) {
  const absl::StatusOr<client::AdminClient*> client = ClientOf(address);
  if (!client.ok()) return client.status();
  return (*client)->Status(address);
}

Answers EnsembleContact::AskAll(const std::vector<std::string>& addresses) {
  // ClientOf() is not thread-safe.
  std::map<std::string, absl::StatusOr<client::AdminClient*>> clients;
  for (const std::string& address : addresses) {
    clients.emplace(address, ClientOf(address));
  }
  auto found = AskInParallel(
      addresses,
      [&](const std::string& address) -> absl::StatusOr<v1::StatusResponse> {
        ASSIGN_OR_RETURN(client::AdminClient * client, clients.at(address));
        return client->Status(address);
      });
  Answers answers;
  for (size_t i = 0; i < addresses.size(); ++i) {
    answers.emplace(addresses[i], std::move(found[i]));
  }
  return answers;
}

}  // namespace quorate::tools
