#include "tests/faults/run/controller_history.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "tests/faults/report/facts.h"
#include "tests/faults/workloads/broker_monitor.h"

namespace quorate::faults {

void ControllerHistory::Add(int broker, const BrokerMetrics& metrics,
                            int64_t now_ms) {
  Broker& state = brokers_[broker];
  // A restart resets the counter.
  if (metrics.refused_commands < state.refused_commands) {
    state.refused_commands = 0;
  }
  if (const int64_t count = metrics.refused_commands - state.refused_commands;
      count > 0) {
    refusals_.push_back({.at_ms = now_ms, .broker = broker, .commands = count});
  }
  state.refused_commands = metrics.refused_commands;

  // The metric has the epoch of the newest image, which another controller may
  // have sent.
  const bool is_own_image = metrics.controller_id == broker;
  const auto epoch = static_cast<uint32_t>(metrics.controller_epoch);
  if (state.period.has_value() &&
      (!metrics.is_controller || (is_own_image && state.is_epoch_known &&
                                  epoch != state.period->epoch))) {
    ended_.push_back(*state.period);
    state.period.reset();
  }
  if (!metrics.is_controller) return;
  if (!state.period.has_value()) {
    state.period =
        Reign{.from_ms = now_ms, .leader = static_cast<uint64_t>(broker)};
    state.is_epoch_known = false;
  }
  if (is_own_image || !state.is_epoch_known) state.period->epoch = epoch;
  if (is_own_image) state.is_epoch_known = true;
  state.period->to_ms = now_ms;
}

std::vector<Reign> ControllerHistory::TakePeriods() {
  std::vector<Reign> periods = std::exchange(ended_, {});
  for (const auto& [id, state] : brokers_) {
    if (state.period.has_value()) periods.push_back(*state.period);
  }
  std::ranges::stable_sort(periods, {}, &Reign::from_ms);
  return periods;
}

std::vector<Refusal> ControllerHistory::TakeRefusals() {
  return std::exchange(refusals_, {});
}

}  // namespace quorate::faults
