#include "tests/faults/workloads/broker_monitor.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "broker/image/cluster_image.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/tls/files.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/controllers.h"
#include "tests/faults/checkers/in_sync.h"
#include "tests/faults/links/node.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/broker_clients.h"
#include "tests/faults/workloads/clock.h"
#include "tools/zookeeper/probe.h"

namespace quorate::faults {
namespace {

// Returns the broker's HTTP response, or "" if there is none.
std::string ScrapeMetrics(const Site& site, Node broker) {
  const absl::StatusOr<server::HostPort> address =
      server::ParseHostPort(site.MetricsAddressOf(broker));
  if (!address.ok()) return "";
  const TlsFiles tls = site.ClientTls();
  return tools::zk::Probe::Exchange({.address = *address,
                                     .uses_tls = !tls.cert.empty(),
                                     .cert = tls.cert,
                                     .key = tls.key,
                                     .reply_timeout_s = 2},
                                    "GET /metrics HTTP/1.0\r\n\r\n");
}

std::optional<int64_t> MetricOf(absl::string_view page,
                                absl::string_view name) {
  for (absl::string_view line : absl::StrSplit(page, '\n')) {
    int64_t value = 0;
    if (absl::ConsumePrefix(&line, name) && absl::ConsumePrefix(&line, " ") &&
        absl::SimpleAtoi(line, &value)) {
      return value;
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<BrokerMetrics> ReadBrokerMetrics(const Site& site, Node broker) {
  const std::string page = ScrapeMetrics(site, broker);
  const std::optional<int64_t> epoch =
      MetricOf(page, "quorate_broker_controller_epoch");
  if (!epoch.has_value()) return std::nullopt;
  constexpr char kRefused[] =
      R"(quorate_broker_refused_commands_total{kind="StaleController"})";
  return BrokerMetrics{
      .is_controller = MetricOf(page, "quorate_broker_is_controller") == 1,
      .controller_epoch = *epoch,
      .controller_id =
          MetricOf(page, "quorate_broker_controller_id").value_or(0),
      .refused_commands = MetricOf(page, kRefused).value_or(0)};
}

ControllerPoll PollControllers(const Site& site, int client) {
  ControllerPoll poll = {.call = Call::By(client, Now())};
  for (const Node node : site.Brokers()) {
    if (site.StateOf(node) != NodeState::kRunning) continue;
    const std::optional<BrokerMetrics> metrics = ReadBrokerMetrics(site, node);
    if (metrics.has_value() && metrics->is_controller) {
      poll.claims.push_back({node - kFirstBroker, metrics->controller_epoch});
    }
  }
  poll.call.End(Outcome::kOk, Now());
  return poll;
}

std::vector<InSyncSet> PollInSyncSets(const Site& site,
                                      const std::string& topic) {
  std::vector<InSyncSet> sets;
  for (const Node node : site.Brokers()) {
    const absl::StatusOr<broker::ClusterImage> image = site.LookAtBroker(node);
    for (int32_t i = 0; i < kPartitions; ++i) {
      sets.push_back({node - kFirstBroker, topic, i});
      const broker::PartitionState* state =
          image.ok() ? image->Find(topic, i) : nullptr;
      if (state == nullptr) continue;
      sets.back().replicas = state->replicas;
      sets.back().in_sync = state->isr;
    }
  }
  return sets;
}

}  // namespace quorate::faults
