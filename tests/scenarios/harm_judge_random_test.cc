// Plays random scripts, whose verdicts follow from counting their victims or
// from reading their transcripts.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "coord/base/seeded_random.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/scenarios/runner.h"
#include "tests/support/rounds.h"

namespace quorate::scenarios {
namespace {

using testing::StartsWith;

// Each fault keeps member $0 from storing writes.
struct Fault {
  const char* begin;
  const char* end;
};
constexpr Fault kFaults[] = {
    {"crash $0\n", "start $0\n"},         {"stop $0\n", "start $0\n"},
    {"pause $0\n", "resume $0\n"},        {"isolate $0\n", "mend-network\n"},
    {"fill-disk $0\n", "free-disk $0\n"},
};

template <typename T, size_t kSize>
const T& Pick(SeededRandom& random, const T (&choices)[kSize]) {
  return choices[random.Below(kSize)];
}

// The commands that strike `count` of `size` members, and those that undo it.
std::pair<std::string, std::string> Strike(SeededRandom& random, int size,
                                           int64_t count) {
  std::vector<int> spared(size);
  std::iota(spared.begin(), spared.end(), 1);
  std::string faults;
  std::string repairs;
  for (int64_t i = 0; i < count; ++i) {
    const auto victim =
        spared.begin() + random.Between(0, std::ssize(spared) - 1);
    const Fault& fault = Pick(random, kFaults);
    absl::SubstituteAndAppend(&faults, fault.begin, *victim);
    absl::SubstituteAndAppend(&repairs, fault.end, *victim);
    spared.erase(victim);
  }
  return {faults, repairs};
}

Comparison Play(const std::string& commands, const RuleSet& without) {
  return CompareRuns(
      {"random.txt", "# Random.\n" + commands + "heal-and-converge\n----\n"},
      without);
}

TEST(RandomScripts, AreHarmfulExactlyIfOnlyAMinorityIsSpared) {
  for (int seed = 0; seed < Rounds(100); ++seed) {
    SeededRandom random(seed);
    const int size = static_cast<int>(random.Between(1, 5));
    const int tolerated = (size - 1) / 2;
    std::string script =
        absl::StrCat("settings seed=", seed, "\nensemble ", size, "\n");
    bool is_harmful = false;
    for (auto left = static_cast<int64_t>(random.Below(3)); left >= 0; --left) {
      const int64_t victims = random.Between(0, tolerated + 1);
      is_harmful |= victims > tolerated;
      const auto [faults, repairs] = Strike(random, size, victims);
      absl::StrAppend(&script, "write leader before\n", faults);
      if (random.Below(2) == 0) script += "propose 1 meanwhile\n";
      // Only the last faults may be followed at once by their repair.
      if (left > 0 || random.Below(2) == 0)
        absl::StrAppend(&script, "run ", random.Between(1, 2500), "ms\n");
      if (left > 0) absl::StrAppend(&script, repairs, "run 3s\n");
    }
    SCOPED_TRACE(script);
    const Comparison played = Play(script, {});
    ASSERT_FALSE(played.failure) << Describe(*played.failure);
    EXPECT_THAT(Verdict(played.runs.front()),
                StartsWith(is_harmful ? "no write was possible" : "no harm"));
  }
}

bool HasPrinted(const Recording& run, const std::string& text) {
  return std::ranges::any_of(run.commands, [&](const PlayedLine& command) {
    return std::ranges::any_of(command.output, [&](const std::string& line) {
      return absl::StrContains(line, text);
    });
  });
}

TEST(RandomScripts, GetNoVerdictExactlyIfTheTranscriptIsUnfair) {
  constexpr int kRules[] = {2, 4, 5, 8, 14, 18};
  constexpr const char* kSteps[] = {"propose 1 x", "remove $0 at 1",
                                    "remove 1 at $0", "restart $0",
                                    "wipe $0\nstart $0"};
  for (int seed = 0; seed < Rounds(30); ++seed) {
    SeededRandom random(seed);
    const int rule = Pick(random, kRules);
    std::string script = "settings stabilisation_ms=1000\nensemble 5\nrun 2s\n";
    for (int step = 0; step < 2; ++step) {
      absl::SubstituteAndAppend(&script, Pick(random, kSteps), 2 + step);
      script += "\nrun 1s\n";
    }
    SCOPED_TRACE(absl::StrCat("without rule ", rule, ":\n", script));
    const Comparison played =
        Play(script, {static_cast<consensus::Rule>(rule)});
    ASSERT_FALSE(played.failure) << Describe(*played.failure);
    const Recording& run = played.runs.back();
    const bool is_unfair =
        HasPrinted(run, absl::StrCat("by rule ", rule, " ")) ||
        HasPrinted(run, "refused by rule 6 ");
    EXPECT_EQ(absl::StartsWith(Verdict(run), "no verdict"), is_unfair)
        << Verdict(run);
  }
}

}  // namespace
}  // namespace quorate::scenarios
