// Faults of wall clocks: they jump, or run too fast or too slowly.

#include <cstdint>
#include <string>
#include <utility>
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

// Some of the members and brokers; at least one if any runs.
std::vector<Node> Some(Stage& stage, SeededRandom& random) {
  std::vector<Node> all = Stage::Shuffled(MembersAndBrokers(stage), random);
  if (!all.empty()) all.resize(1 + random.Below(all.size()));
  return all;
}

std::string NamesOf(const std::vector<Node>& nodes) {
  std::string names;
  for (const Node node : nodes) {
    absl::StrAppend(&names, names.empty() ? "" : ", ", NameOf(node));
  }
  return names;
}

absl::StatusOr<Begun> Jump(Stage& stage, SeededRandom& random) {
  const std::vector<Node> nodes = Some(stage, random);
  if (nodes.empty()) return absl::FailedPreconditionError("nobody runs");
  std::string what = "clocks jump:";
  for (const Node node : nodes) {
    // Seconds as often as days.
    const absl::Duration most =
        random.Below(2) == 0 ? absl::Seconds(30) : absl::Hours(100);
    const absl::Duration offset = absl::Seconds(random.Between(
        -absl::ToInt64Seconds(most), absl::ToInt64Seconds(most)));
    stage.site.ControlOf(node).SetClockOffset(offset);
    absl::StrAppend(&what, " ", NameOf(node), " by ",
                    absl::FormatDuration(offset));
  }
  return Begun{
      .what = std::move(what), .end = [&stage, nodes] {
        for (const Node node : nodes) {
          stage.site.ControlOf(node).SetClockOffset(absl::ZeroDuration());
        }
        return absl::OkStatus();
      }};
}

absl::StatusOr<Begun> Drift(Stage& stage, SeededRandom& random) {
  const std::vector<Node> nodes = Some(stage, random);
  if (nodes.empty()) return absl::FailedPreconditionError("nobody runs");
  const int64_t gain_ms = random.Between(-900, 2'000);
  for (const Node node : nodes) {
    stage.site.ControlOf(node).SetClockDrift(absl::Milliseconds(gain_ms));
  }
  return Begun{
      .what = absl::StrCat("clocks gain ", gain_ms,
                           " ms in every second: ", NamesOf(nodes)),
      .end = [&stage, nodes] {
        for (const Node node : nodes) {
          stage.site.ControlOf(node).SetClockDrift(absl::ZeroDuration());
          stage.site.ControlOf(node).SetClockOffset(absl::ZeroDuration());
        }
        return absl::OkStatus();
      }};
}

}  // namespace

std::vector<Fault> ClockFaults() {
  return {{{.name = "clock-jump",
            .lane = Lane::kClocks,
            .min_ms = 1'000,
            .max_ms = 6'000},
           "wall clocks of some nodes jump, by seconds or days, and back",
           false,
           Jump},
          {{.name = "clock-drift",
            .lane = Lane::kClocks,
            .min_ms = 2'000,
            .max_ms = 8'000},
           "wall clocks of some nodes run too fast or too slowly",
           false,
           Drift}};
}

}  // namespace quorate::faults
