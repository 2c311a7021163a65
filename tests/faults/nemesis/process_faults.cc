// Faults of processes: killed, paused, restarted; with and without what their
// disks had not been told to keep.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/seeded_random.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/preload/control.h"

namespace quorate::faults {
namespace {

constexpr absl::Duration kSlowSync = absl::Milliseconds(60);

absl::StatusOr<Begun> Kill(Stage& stage, Node victim) {
  if (victim == kClients) return absl::FailedPreconditionError("nobody runs");
  const std::string what = absl::StrCat(stage.Title(victim), " is killed");
  const absl::Status killed = stage.site.Kill(victim);
  if (!killed.ok()) return killed;
  return Begun{.what = what,
               .end = [&stage, victim] { return stage.Start({victim}); }};
}

// Kills them, and takes from their disks what had not been synced.
absl::StatusOr<Begun> CutPower(Stage& stage, const std::vector<Node>& victims,
                               std::string what, SeededRandom& random) {
  if (victims.empty()) return absl::FailedPreconditionError("nobody runs");
  // Disks are so quick that power is hardly ever lost between a write and its
  // sync.
  for (const Node victim : victims) {
    stage.site.ControlOf(victim).SetSyncDelay(kSlowSync);
  }
  absl::SleepFor(2 * kSlowSync);
  for (const Node victim : victims) {
    const absl::Status killed = stage.site.Kill(victim);
    if (!killed.ok()) return killed;
  }
  uint64_t sectors = 0;
  uint64_t names = 0;
  for (const Node victim : victims) {
    stage.site.ControlOf(victim).SetSyncDelay(absl::ZeroDuration());
    const absl::StatusOr<Loss> loss =
        stage.site.ControlOf(victim).LoseUnsynced(random.Next());
    if (!loss.ok()) return loss.status();
    sectors += loss->sectors;
    names += loss->names;
  }
  if (sectors > 0) absl::StrAppend(&what, "; unsynced sectors lost: ", sectors);
  if (names > 0) absl::StrAppend(&what, "; unsynced file names lost: ", names);
  return Begun{.what = std::move(what),
               .end = [&stage, victims] { return stage.Start(victims); }};
}

absl::StatusOr<Begun> Pause(Stage& stage, Node victim) {
  if (victim == kClients) return absl::FailedPreconditionError("nobody runs");
  const std::string what = absl::StrCat(stage.Title(victim), " stands still");
  const absl::Status paused = stage.site.Pause(victim);
  if (!paused.ok()) return paused;
  return Begun{.what = what,
               .end = [&stage, victim] { return stage.site.Resume(victim); }};
}

absl::StatusOr<Begun> Restart(Stage& stage, Node victim) {
  if (victim == kClients) return absl::FailedPreconditionError("nobody runs");
  const std::string what = absl::StrCat(stage.Title(victim), " is restarted");
  const absl::Status stopped = stage.site.Stop(victim, kStopTimeout);
  if (!stopped.ok()) return stopped;
  const absl::Status started = stage.site.Start(victim);
  if (!started.ok()) return started;
  return Begun{.what = what};
}

absl::StatusOr<Begun> PowerCut(Stage& stage, Node victim,
                               SeededRandom& random) {
  if (victim == kClients) return absl::FailedPreconditionError("nobody runs");
  return CutPower(stage, {victim},
                  absl::StrCat(stage.Title(victim), " loses power"), random);
}

// Nothing that was acknowledged may be lost, although all are gone at once.
absl::StatusOr<Begun> Blackout(Stage& stage, SeededRandom& random) {
  std::vector<Node> victims = stage.Mortals(stage.Members());
  const std::vector<Node> brokers = stage.Mortals(stage.Brokers());
  const bool all = random.Below(2) == 0;
  if (all) victims.insert(victims.end(), brokers.begin(), brokers.end());
  absl::StatusOr<Begun> begun = CutPower(
      stage, victims,
      all ? "all members and brokers lose power" : "all members lose power",
      random);
  if (begun.ok()) begun->restarts_all_brokers = all;
  return begun;
}

FaultKind Of(const char* name, int64_t min_ms, int64_t max_ms) {
  return {.name = name,
          .lane = Lane::kProcesses,
          .min_ms = min_ms,
          .max_ms = max_ms};
}

}  // namespace

std::vector<Fault> ProcessFaults() {
  return {
      {Of("kill", 500, 6'000), "a member is killed (kill -9)", false,
       [](Stage& stage, SeededRandom& random) {
         return Kill(stage, stage.MortalMember(random));
       }},
      {Of("pause", 1'000, 9'000), "a member stands still, and goes on", false,
       [](Stage& stage, SeededRandom& random) {
         return Pause(stage, stage.AnyMember(random));
       }},
      {Of("restart", 500, 1'500), "a member is restarted as operators do",
       false,
       [](Stage& stage, SeededRandom& random) {
         return Restart(stage, stage.MortalMember(random));
       }},
      {Of("power-cut", 500, 5'000),
       "a member is killed and loses what it had not synced", false,
       [](Stage& stage, SeededRandom& random) {
         return PowerCut(stage, stage.MortalMember(random), random);
       }},
      {Of("blackout", 500, 2'500),
       "all members lose power at once, or all brokers too", false, Blackout},
      {Of("kill-broker", 500, 8'000), "a broker is killed (kill -9)", true,
       [](Stage& stage, SeededRandom& random) {
         return Kill(stage, stage.MortalBroker(random));
       }},
      {Of("pause-broker", 1'000, 9'000), "a broker stands still, and goes on",
       true,
       [](Stage& stage, SeededRandom& random) {
         return Pause(stage, stage.AnyBroker(random));
       }},
      {Of("restart-broker", 500, 1'500),
       "a broker is restarted as operators do", true,
       [](Stage& stage, SeededRandom& random) {
         return Restart(stage, stage.MortalBroker(random));
       }},
      {Of("power-cut-broker", 500, 6'000),
       "a broker is killed and loses what it had not synced", true,
       [](Stage& stage, SeededRandom& random) {
         return PowerCut(stage, stage.MortalBroker(random), random);
       }}};
}

}  // namespace quorate::faults
