#include "broker/controller/candidacy.h"

#include <algorithm>

#include "broker/controller/cluster_reader.h"
#include "broker/controller/election.h"
#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/types.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::broker {
namespace {

constexpr int64_t kStandAfterErrorMs = 200;
constexpr int64_t kStandWhileCutOffMs = 1'000;
constexpr int64_t kStandWhileStalledMs = 200;

}  // namespace

absl::Status Candidacy::Watch(const std::function<void()>& on_change) {
  const auto handler = [on_change](const client::Event&) { on_change(); };
  for (const char* path : {kControllerPath, kIsolatedPath}) {
    RETURN_IF_ERROR(
        session_.AddWatch(path, client::WatchKind::kPersistent, handler)
            .status());
  }
  return absl::OkStatus();
}

void Candidacy::OfficeChanged() {
  if (state_ == State::kWatching) StandAfter(0);
}

absl::StatusOr<std::optional<Leadership>> Candidacy::Stand(
    int64_t obeyed_epoch, bool is_disk_stalled) {
  if (is_disk_stalled && !HoldsOffice()) {
    StandAfter(kStandWhileStalledMs);
    return std::nullopt;
  }
  bool is_cut_off = false;
  const auto reaches_majority = [&] {
    is_cut_off = !ReachesMajority();
    return !is_cut_off;
  };
  absl::StatusOr<std::optional<Leadership>> won =
      Elect(session_, id_, reaches_majority, obeyed_epoch);
  if (!won.ok()) {
    StandAfter(kStandAfterErrorMs);
  } else if (won->has_value()) {
    state_ = State::kInOffice;
  } else if (is_cut_off) {
    // No watch fires when the network heals.
    StandAfter(kStandWhileCutOffMs);
  } else {
    state_ = State::kWatching;
  }
  return won;
}

void Candidacy::StandAfter(int64_t pause_ms) {
  state_ = State::kStanding;
  stand_at_ms_ = MonotonicMs() + pause_ms;
}

int64_t Candidacy::WaitMs() const {
  if (state_ != State::kStanding) return INT64_MAX;
  return std::max<int64_t>(stand_at_ms_ - MonotonicMs(), 0);
}

bool Candidacy::HoldsOffice() const {
  const absl::StatusOr<client::Data> office = session_.GetData(kControllerPath);
  return office.ok() && office->stat.ephemeral_owner == session_.id();
}

bool Candidacy::ReachesMajority() const {
  const absl::StatusOr<RegisteredBrokers> found = ReadBrokers(session_);
  return found.ok() &&
         2 * count_reachable_(found->brokers) > found->brokers.size();
}

}  // namespace quorate::broker
