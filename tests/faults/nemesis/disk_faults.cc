// Faults of disks while their processes run: slow, full, broken.

#include <cerrno>
#include <cstdint>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/seeded_random.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/preload/control.h"

namespace quorate::faults {
namespace {

// A member, or a broker in one of three cases.
Node AnyNode(Stage& stage, SeededRandom& random) {
  const Node broker = stage.AnyBroker(random);
  return broker != kClients && random.Below(3) == 0 ? broker
                                                    : stage.AnyMember(random);
}

absl::StatusOr<Begun> SlowDisk(Stage& stage, SeededRandom& random) {
  const int64_t delay_ms = random.Between(10, 300);
  const bool all = random.Below(3) == 0;
  std::vector<Node> slow = {AnyNode(stage, random)};
  if (slow[0] == kClients) return absl::FailedPreconditionError("nobody runs");
  if (all) slow = stage.Members();
  for (const Node node : slow) {
    stage.site.ControlOf(node).SetSyncDelay(absl::Milliseconds(delay_ms));
  }
  return Begun{
      .what = absl::StrCat(all ? "every member" : stage.Title(slow[0]),
                           " needs ", delay_ms, " ms more for each fsync"),
      .end = [&stage, slow] {
        for (const Node node : slow) {
          stage.site.ControlOf(node).SetSyncDelay(absl::ZeroDuration());
        }
        return absl::OkStatus();
      }};
}

absl::StatusOr<Begun> FullDisk(Stage& stage, SeededRandom& random) {
  const Node node = AnyNode(stage, random);
  if (node == kClients) return absl::FailedPreconditionError("nobody runs");
  stage.site.ControlOf(node).SetDiskFull(true);
  // It has to go on by itself once there is room.
  return Begun{
      .what = absl::StrCat("the disk of ", stage.Title(node), " is full"),
      .end = [&stage, node] {
        stage.site.ControlOf(node).SetDiskFull(false);
        return absl::OkStatus();
      }};
}

absl::StatusOr<Begun> BrokenDisk(Stage& stage, SeededRandom& random) {
  const Node broker = stage.MortalBroker(random);
  const Node node = broker != kClients && random.Below(3) == 0
                        ? broker
                        : stage.MortalMember(random);
  if (node == kClients) return absl::FailedPreconditionError("nobody runs");
  const bool syncs = random.Below(2) == 0;
  // It must not go on as if nothing had happened (rule 21).
  stage.excused.insert(node);
  Control& control = stage.site.ControlOf(node);
  if (syncs) {
    control.FailSyncs(EIO, 1);
  } else {
    control.FailWrites(EIO, 1);
  }
  return Begun{.what = absl::StrCat("the next ", syncs ? "fsync" : "write",
                                    " of ", stage.Title(node), " fails"),
               .end = [&stage, node] {
                 stage.site.ControlOf(node).FailSyncs(0, 0);
                 stage.site.ControlOf(node).FailWrites(0, 0);
                 // It may be about to end.
                 const absl::Status stopped =
                     stage.site.Stop(node, kStopTimeout);
                 return stopped.ok() ? stage.Start({node}) : stopped;
               }};
}

FaultKind Of(const char* name, int64_t min_ms, int64_t max_ms) {
  return {
      .name = name, .lane = Lane::kDisks, .min_ms = min_ms, .max_ms = max_ms};
}

}  // namespace

std::vector<Fault> DiskFaults() {
  return {{Of("slow-disk", 2'000, 8'000),
           "fsync takes long, for one node or all members", false, SlowDisk},
          {Of("full-disk", 1'500, 7'000), "a node's disk is full for a while",
           false, FullDisk},
          {Of("broken-disk", 2'000, 5'000),
           "an fsync or a write of a node fails", false, BrokenDisk}};
}

}  // namespace quorate::faults
