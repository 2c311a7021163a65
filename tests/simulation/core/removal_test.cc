// Every removal among three and five voters that are fit, lagging or dead,
// judged by how long a client waits for its writes.

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "coord/base/zxid.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "gtest/gtest.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::simulation {
namespace {

// A mix has one letter for each voter, the leader first: f is fit, l lagging
// and d dead. The change removes the voters that have a capital letter.
std::vector<std::string> AllMixes(int voters) {
  std::vector<std::string> mixes = {"f", "F"};
  for (int i = 1; i < voters; ++i) {
    std::vector<std::string> longer;
    for (const std::string& mix : mixes) {
      // The order of the followers does not matter.
      for (const char next : {'D', 'F', 'L', 'd', 'f', 'l'}) {
        if (i == 1 || next >= mix.back()) longer.push_back(mix + next);
      }
    }
    mixes = longer;
  }
  std::erase_if(mixes, [](const std::string& mix) {
    return std::ranges::all_of(mix, absl::ascii_islower) ||
           std::ranges::all_of(mix, absl::ascii_isupper);
  });
  return mixes;
}

// Writes for three seconds, and returns whether a write waited for over one.
bool WritesStall(Cluster& cluster) {
  std::optional<consensus::Zxid> awaited;
  Micros since = cluster.now();
  bool has_stalled = false;
  for (int i = 0; i < 60; ++i) {
    if (const int leader = cluster.Leader(); leader >= 0) {
      if (awaited && cluster.core(leader).commit() >= *awaited) {
        awaited.reset();
        since = cluster.now();
      }
      const auto written = cluster.ProposeNext(leader);
      if (written.ok() && !awaited) awaited = *written;
    }
    cluster.RunFor(50 * kMillisecond);
    has_stalled |= cluster.now() - since > kSecond;
  }
  return has_stalled;
}

struct RemovalRun {
  bool stalled_before = false;
  bool had_leader = false;
  bool accepted = false;
  bool stalled_after = false;
};

RemovalRun PlayRemoval(const std::string& mix, consensus::Guard switched_off) {
  consensus::SwitchOff(switched_off);
  const absl::Cleanup restore = [] {
    consensus::SwitchOff(consensus::Guard::kNone);
  };
  Cluster cluster({.seed = 7});
  cluster.AddFounders(static_cast<int>(mix.size()),
                      {.stabilisation_ms = 1'000, .max_lag_records = 4});
  EXPECT_TRUE(
      cluster.RunUntil([&] { return cluster.Leader() >= 0; }, 10 * kSecond));
  cluster.RunFor(kSecond);
  const int leader = cluster.Leader();
  std::vector<MemberId> leaving;
  for (int i = 0; i < cluster.size(); ++i) {
    const int voter = (leader + i) % cluster.size();
    if (absl::ascii_isupper(mix[i]))
      leaving.push_back(cluster.AsMember(voter).id);
    // A sync then takes 1.5 s, which is too short for a hung disk.
    if (absl::ascii_tolower(mix[i]) == 'l')
      cluster.SetDiskSlowness(voter, 5'000);
    if (absl::ascii_tolower(mix[i]) == 'd') cluster.Crash(voter);
  }
  RemovalRun run;
  run.stalled_before = WritesStall(cluster);
  run.had_leader = cluster.Leader() == leader;
  consensus::MembershipChange change = cluster.NewChange(leader);
  change.remove = leaving;
  change.allow_fewer = true;
  const auto decision = cluster.Change(leader, change);
  run.accepted =
      decision.ok() &&
      decision->outcome == consensus::AdmissionDecision::Outcome::kAccepted;
  run.stalled_after = WritesStall(cluster);
  if (switched_off == consensus::Guard::kNone) {
    EXPECT_TRUE(cluster.violations().empty());
  }
  return run;
}

TEST(RemovalTest, StallsNoWriteAndIsNotRefusedNeedlessly) {
  int stalls_prevented = 0;
  for (const int voters : {3, 5}) {
    for (const std::string& mix : AllMixes(voters)) {
      SCOPED_TRACE(mix);
      const RemovalRun run = PlayRemoval(mix, consensus::Guard::kNone);
      EXPECT_TRUE(run.stalled_before || !run.stalled_after);
      if (run.accepted || !run.had_leader) continue;
      const RemovalRun forced =
          PlayRemoval(mix, consensus::Guard::kRule15LiveQuorum);
      // Rule 14 also refuses to count on dead voters.
      if (!forced.accepted && mix.find('d') != std::string::npos) continue;
      EXPECT_TRUE(forced.stalled_after)
          << "the removal would have been harmless";
      EXPECT_NE(mix.find('F'), std::string::npos)
          << "unfit voters may always go";
      if (!run.stalled_before) ++stalls_prevented;
    }
  }
  EXPECT_GT(stalls_prevented, 0);
}

}  // namespace
}  // namespace quorate::simulation
