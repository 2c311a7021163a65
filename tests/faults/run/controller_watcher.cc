#include "tests/faults/run/controller_watcher.h"

#include <mutex>
#include <optional>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/links/node.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/broker_monitor.h"
#include "tests/faults/workloads/clock.h"

namespace quorate::faults {

ControllerWatcher::ControllerWatcher(const Site& site, Micros began)
    : site_(site), began_(began) {
  constexpr double kPollsPerSecond = 3;
  thread_.Add(kPollsPerSecond, [this] { Poll(); });
}

void ControllerWatcher::Poll() {
  for (const Node node : site_.Brokers()) {
    const NodeState state = site_.StateOf(node);
    // A paused broker may wake up as the controller, but a dead one cannot.
    if (state == NodeState::kPaused) continue;
    const std::optional<BrokerMetrics> metrics =
        state == NodeState::kRunning ? ReadBrokerMetrics(site_, node)
                                     : BrokerMetrics();
    if (!metrics.has_value()) continue;
    const std::lock_guard<std::mutex> lock(mutex_);
    history_.Add(node - kFirstBroker, *metrics, (Now() - began_) / 1'000);
  }
}

std::vector<Reign> ControllerWatcher::TakePeriods() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return history_.TakePeriods();
}

std::vector<Refusal> ControllerWatcher::TakeRefusals() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return history_.TakeRefusals();
}

}  // namespace quorate::faults
