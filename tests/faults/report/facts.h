// Facts: what a run of faults has shown, as plain data. The reports are
// functions of it.
//
// Times are milliseconds since the run began, unless they say otherwise.

#ifndef QUORATE_TESTS_FAULTS_REPORT_FACTS_H_
#define QUORATE_TESTS_FAULTS_REPORT_FACTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"
#include "tools/bench/histogram.h"

namespace quorate::faults {

// Operations that began within one second.
struct Second {
  int64_t at_ms = 0;
  int64_t ok = 0;
  int64_t refused = 0;  // certainly not done
  int64_t unknown = 0;
  // Until they were answered, or given up.
  int64_t median_us = 0;
  int64_t p99_us = 0;
  int64_t max_us = 0;
};

struct WorkloadFacts {
  std::string workload = {};
  int64_t ok = 0;
  int64_t refused = 0;
  int64_t unknown = 0;
  tools::Histogram latencies = {};  // of those that were answered, in us
  Verdict verdict = {};
  // The shortest failing part of the history, a line each.
  std::vector<std::string> excerpt = {};
};

struct FaultFacts {
  std::string fault = {};
  std::string what = {};
  bool struck = false;
  int64_t begin_ms = 0;
  int64_t end_ms = 0;
};

// A time in which a member was the leader of an epoch, or a broker was the
// controller.
struct Reign {
  int64_t from_ms = 0;  // first seen
  uint32_t epoch = 0;
  uint64_t leader = 0;
  int64_t to_ms = 0;  // last seen
};

// A time in which a member reported a joint configuration whenever it was
// asked.
struct JointPeriod {
  uint64_t member = 0;
  uint64_t version = 0;  // of the configuration
  int64_t from_ms = 0;   // first seen
  int64_t to_ms = 0;     // last seen
  // Both are empty if the configuration ended before the member listed them.
  std::vector<uint64_t> old_voters = {};
  std::vector<uint64_t> new_voters = {};
};

// Commands of a deposed controller that a broker refused between two samples.
struct Refusal {
  int64_t at_ms = 0;  // of the later sample
  int broker = 0;
  int64_t commands = 0;
};

// A check of timing that failed while the test was starved.
struct Unjudged {
  std::string what = {};
  double processor_share = 0;  // what the test got at that time
};

struct RoundFacts {
  int number = 0;  // from 1
  uint64_t seed = 0;
  int64_t begin_ms = 0;
  int64_t end_ms = 0;
  std::vector<Second> seconds = {};  // of all workloads together
  std::vector<WorkloadFacts> workloads = {};
  std::vector<FaultFacts> faults = {};
  // Only the leader of the highest epoch so far, so these never overlap.
  std::vector<Reign> reigns = {};
  // All leaders, including an old one that stays beside its successor.
  std::vector<Reign> leader_periods = {};
  std::vector<JointPeriod> joint_periods = {};
  // All controllers, including several at a time.
  std::vector<Reign> controller_periods = {};
  std::vector<Refusal> refusals = {};
  int64_t configuration_changes = 0;
  int64_t refused_voter_changes = 0;
  int64_t completed_voter_changes = 0;
  // From the end of the last fault until everything served and the ensemble
  // had its size.
  int64_t recovery_ms = 0;
  // If false, recovery_ms is only the time that the round waited.
  bool has_recovered = false;
  // What went wrong that no history tells: a process that has crashed, a system
  // that did not serve again. Any of it fails the run.
  std::vector<std::string> troubles = {};
  std::vector<Unjudged> unjudged = {};
  // The least share of one processor that the test got over five seconds.
  double processor_share = 1;

  bool IsViolated() const;
  // Whether every check has passed.
  bool ok() const { return !IsViolated() && unjudged.empty(); }
  // Later rounds can check data even if this one was too busy to judge.
  bool AllowsAnotherRound() const { return has_recovered && !IsViolated(); }
};

// One quantity of one process, when all was calm after each round.
struct LeakFacts {
  std::string process = {};   // "member 1"
  std::string quantity = {};  // "memory", "file descriptors", ...
  std::vector<int64_t> values = {};
  bool grows = false;
};

struct RunFacts {
  std::string when = {};     // it began, for people
  std::string command = {};  // to run it again
  uint64_t seed = 0;
  int members = 0;
  int brokers = 0;
  int64_t duration_ms = 0;
  std::vector<RoundFacts> rounds = {};
  // By workload, of all rounds. Rounds keep none, or a soak would grow.
  std::map<std::string, tools::Histogram> latencies = {};
  std::vector<LeakFacts> leaks = {};  // of a soak
  std::string kept = {};  // where histories and logs are; empty: nowhere
  Micros began = 0;       // on the clock of the calls
  bool was_interrupted = false;
  std::string planted_bug = {};     // empty if there is none
  std::string what_is_broken = {};  // a sentence about that bug

  // One more round, whose latencies are added to those of the run.
  void Add(RoundFacts round);
  bool IsViolated() const;
  // Whether nothing was violated, but some check could not be judged.
  bool IsTooBusy() const;
  // Whether the run was completed, and every check has passed.
  bool ok() const;
};

// The workloads whose checkers have rejected a history. Only this finds a
// planted bug: a crash or an undecided history does not.
std::vector<std::string> RejectingWorkloads(const RunFacts& facts);

// A sentence that says whether the planted bug was found.
std::string SearchResultOf(const RunFacts& facts);

// What the reports say about a run that is too busy to judge.
inline constexpr char kTooBusyAdvice[] =
    "no wrong data was found, but the machine was too busy to judge the "
    "timing. "
    "Stop other work, and run it again.";

// A sentence that says how much of a processor the test got at worst.
std::string ProcessorShareOf(const RunFacts& facts);

// A sentence for each check that could not be judged, with its round.
std::vector<std::string> UnjudgedChecksOf(const RunFacts& facts);

// Names what a round was to test, but did not: each of the `named_faults` that
// did not strike in its turn, and each workload that got no answer.
std::vector<std::string> OmissionsOf(
    const RoundFacts& round, const std::vector<std::string>& named_faults);

// --- Sums over all rounds ----------------------------------------------------

struct Sum {
  std::string name = {};
  int64_t ok = 0;
  int64_t refused = 0;
  int64_t unknown = 0;
  int checked = 0;  // histories
  int failed = 0;   // of them
  // Of the answered ones: how many in each second in which clients were at
  // work, and how long they took.
  double per_second = 0;
  int64_t median_us = 0;
  int64_t p99_us = 0;
};
std::vector<Sum> SumsOf(const RunFacts& facts);  // by workload

struct FaultSum {
  std::string fault = {};
  int struck = 0;
  int left_out = 0;
  int64_t duration_ms = 0;
};
std::vector<FaultSum> FaultSumsOf(const RunFacts& facts);  // by name

int64_t ElectionsOf(const RunFacts& facts);
int64_t ConfigurationChangesOf(const RunFacts& facts);
int64_t RefusedCommandsOf(const RunFacts& facts);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_REPORT_FACTS_H_
