#include "coord/consensus/life_cycle/durable_stop.h"

#include "coord/consensus/state/log_writer.h"

namespace quorate::consensus {

void StopDurably(CoreState& state, StopCause cause, const std::string& reason) {
  LogWriter(state).StoreCommit();
  HardState& hard_state = state.mutable_hard_state();
  hard_state.stop_cause = cause;
  hard_state.refusal =
      reason.empty() ? "it was refused" : reason.substr(0, kMaxRefusalBytes);
  state.SaveHardState();
  state.Stop(StoredRefusal(hard_state));
}

Refusal StoredRefusal(const HardState& hard_state) {
  const bool gave_way = hard_state.stop_cause == StopCause::kGaveWay;
  return {gave_way ? Rule::kUnanimousBootstrap : Rule::kIncarnation,
          hard_state.refusal,
          {},
          {}};
}

}  // namespace quorate::consensus
