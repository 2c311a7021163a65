// Plays random scripts, whose verdicts follow from counting their victims or
// from reading their transcripts.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <numeric>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/substitute.h"
#include "absl/types/span.h"
#include "coord/base/seeded_random.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/scenarios/player/commands.h"
#include "tests/scenarios/player/runner.h"
#include "tests/support/rounds.h"

namespace quorate::scenarios {
namespace {

using simulation::Micros;

// $0 is the victim, and $2 the list of the members that are spared so far. A
// line with $1 is repeated for each of those.
struct Fault {
  const char* begin;
  const char* end = "";
};

// Each keeps its victim from being part of a quorum.
constexpr Fault kDisablingFaults[] = {
    {"crash $0", "start $0"},
    {"stop $0", "start $0"},
    {"pause $0", "resume $0"},
    {"isolate $0", "mend-network"},
    {"partition {$0} {$2}", "mend-network"},
    {"cut $0 $1", "mend $0 $1"},
    {"cut $1 $0", "mend $1 $0"},
    {"drop all from $0", "stop-dropping"},
    {"drop all to $0", "stop-dropping"},
    {"hold all from $0", "release"},
    {"hold all to $0", "stop-holding"},
    {"fill-disk $0", "free-disk $0"},
    {"fail-sync $0", "restart $0"},
    {"slow-disk $0 20000", "slow-disk $0 1\nrestart $0"},
    {"save-disk $0\ncopy-back $0", "start $0"},
    {"save-disk $0\nwipe $0", "copy-back $0\nstart $0"},
    {"save-disk $0\nrot $0 1:1\nrestart $0", "copy-back $0\nstart $0"},
};

// Each stops all writes, although a majority runs and is connected.
constexpr Fault kBlockingFaults[] = {
    {"drop all", "stop-dropping"},
    {"hold all", "release"},
    {"drop proposals", "stop-dropping"},
    {"hold proposals", "release"},
    {"only-candidate leader\nisolate leader",
     "only-candidate all\nmend-network"},
    {"clock-speed $0 0\nclock-speed $1 0\nrestart leader",
     "clock-speed $0 100\nclock-speed $1 100"},
};

// Each costs at most an election.
constexpr Fault kHarmlessFaults[] = {
    {"restart $0"},
    {"transfer leader"},
    {"elapse $0 2s"},
    {"lose-connection $0 $1"},
    {"forge $0 $1 pre-vote 1 1:0"},
    {"clock-speed $0 150", "clock-speed $0 100"},
    {"slow-disk $0 50", "slow-disk $0 1"},
};

template <typename T, size_t kSize>
const T& Pick(SeededRandom& random, const T (&choices)[kSize]) {
  return choices[random.Below(kSize)];
}

// Faults that strike at once, and the commands that undo them.
class Strike {
 public:
  Strike(SeededRandom& random, int size) : spared_(size) {
    std::iota(spared_.begin(), spared_.end(), 1);
    if (const uint64_t kind = random.Below(6); kind < 2) {
      is_harmful_ = kind == 0;
      Add(random, is_harmful_ ? Pick(random, kBlockingFaults)
                              : Pick(random, kHarmlessFaults));
      return;
    }
    const int tolerated = (size - 1) / 2;
    is_harmful_ = random.Below(2) == 0;
    for (int i = 0; i < tolerated + (is_harmful_ ? 1 : 0); ++i)
      Add(random, Pick(random, kDisablingFaults));
  }

  bool is_harmful() const { return is_harmful_; }
  const std::string& faults() const { return faults_; }
  const std::string& repairs() const { return repairs_; }

 private:
  void Add(SeededRandom& random, const Fault& fault) {
    const auto at =
        spared_.begin() + random.Between(0, std::ssize(spared_) - 1);
    const int victim = *at;
    spared_.erase(at);
    faults_ += Expand(fault.begin, victim);
    repairs_ += Expand(fault.end, victim);
  }

  std::string Expand(absl::string_view lines, int victim) const {
    std::string commands;
    for (const absl::string_view line :
         absl::StrSplit(lines, '\n', absl::SkipEmpty())) {
      for (const int other : spared_) {
        commands +=
            absl::Substitute(line, victim, other, absl::StrJoin(spared_, " "));
        commands += "\n";
        if (!absl::StrContains(line, "$1")) break;
      }
    }
    return commands;
  }

  std::vector<int> spared_;
  bool is_harmful_ = false;
  std::string faults_;
  std::string repairs_;
};

Comparison Play(const std::string& commands, const RuleSet& without) {
  return CompareRuns(
      {"random.txt", "# Random.\n" + commands + "heal-and-converge\n----\n"},
      without);
}

TEST(RandomScripts, DrawFromEveryCommandThatIsAFault) {
  std::set<absl::string_view> known = {
      // These are not faults. `elect` is `only-candidate` for a while.
      "settings", "ensemble", "address", "founder", "init",
      "join",     "propose",  "write",   "read",    "client",
      "rescue",   "run",      "await",   "elect",   "heal-and-converge"};
  for (const auto& group :
       {ChangeCommands(), ViewCommands(), ExpectCommands()}) {
    for (const Command& command : group) known.insert(command.name);
  }
  using Faults = absl::Span<const Fault>;
  for (const Faults& faults :
       {Faults(kDisablingFaults), Faults(kBlockingFaults),
        Faults(kHarmlessFaults)}) {
    for (const Fault& fault : faults) {
      for (const char* lines : {fault.begin, fault.end}) {
        for (const absl::string_view line : absl::StrSplit(lines, '\n'))
          known.insert(line.substr(0, line.find(' ')));
      }
    }
  }
  for (const Command& command : AllCommands()) {
    EXPECT_TRUE(known.contains(command.name))
        << "add " << command.name << " to a table of faults in this file";
  }
}

// Expects an outage for each harmful strike, from its start to its repair.
void ExpectOutagesOfSeed(int seed) {
  SeededRandom random(seed);
  const int size = static_cast<int>(random.Between(2, 5));
  std::string script = absl::StrCat("settings seed=", seed, "\nensemble ", size,
                                    "\nwrite 1 a\nwrite 1 b\nrun 200ms\n");
  struct Harm {
    int64_t first_command;
    Micros duration;
  };
  std::vector<Harm> harms;
  for (int64_t left = random.Between(0, 2); left >= 0; --left) {
    const Strike strike(random, size);
    // Only the last faults may be followed at once by their repair.
    const int64_t ms =
        left > 0 || random.Below(2) == 0 ? random.Between(1, 2500) : 0;
    if (strike.is_harmful()) {
      harms.push_back(
          {std::ranges::count(script, '\n'), ms * simulation::kMillisecond});
    }
    script += strike.faults();
    if (random.Below(2) == 0) script += "propose 1 meanwhile\n";
    if (ms > 0) absl::StrAppend(&script, "run ", ms, "ms\n");
    if (left > 0) absl::StrAppend(&script, strike.repairs(), "run 3s\n");
  }
  SCOPED_TRACE(script);
  // It may fail at its end, for a lost disk or a `drop` that matched nothing.
  const Comparison played = Play(script, {});
  const Recording& run = played.runs.front();
  ASSERT_EQ(run.commands.back().text, "heal-and-converge")
      << Describe(played.failure.value_or(ScenarioFailure()));
  EXPECT_THAT(
      DescribeHarm(run.clients),
      testing::StartsWith(harms.empty() ? "no harm" : "no write was possible"));
  const std::vector<Outage>& outages = run.clients.outages;
  ASSERT_EQ(outages.size(), harms.size());
  for (size_t i = 0; i < harms.size(); ++i) {
    EXPECT_EQ(outages[i].begin, run.commands[harms[i].first_command].at);
    EXPECT_GE(outages[i].end - outages[i].begin, harms[i].duration);
  }
}

TEST(RandomScripts, HaveAnOutageExactlyWhileNoQuorumCanWork) {
  for (int seed = 0; seed < Rounds(100); ++seed) ExpectOutagesOfSeed(seed);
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
  constexpr const char* kSteps[] = {"propose 1 x", "remove $0 allow-fewer at 1",
                                    "remove 1 allow-fewer at $0", "restart $0",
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
