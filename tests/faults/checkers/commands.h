// Commands: can a user believe the exit codes and the output of `quorate`?
//
// Every input line is a number that is unique in the history. The checker
// reports:
//   - an incomplete read: a reader exited with 0, but left out a line that had
//     been acknowledged, or replayed, before it started;
//   - a lost line: it is neither acknowledged and in the log, nor in the spool,
//     nor named as failed. A replay must bring every dead letter into the log;
//   - exit code 0 of a producer or a replay that left something behind;
// If it finds none of these, it checks the timing:
//   - a producer that was still running kStopLimit after SIGTERM, or that the
//     test had to kill;
//   - no service: a command did not succeed within kServiceLimit, although the
//     cluster had had kSettleTime to recover, and at most one broker was
//     faulty. Writes may fail if that broker is cut from the others, and all
//     restarted during the cut; see "Brokers" in
//     docs/reference/known-faults.md;
//   - controllers that keep taking turns during one fault.
// It does not look at the order of lines, or at duplicates.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_COMMANDS_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_COMMANDS_H_

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// `docker stop` sends SIGKILL after this time.
inline constexpr Micros kStopLimit = 10'000'000;
inline constexpr Micros kServiceLimit = 10'000'000;
// A controller steps down, and its successor then replaces the leaders.
inline constexpr Micros kSettleTime = 20'000'000;
inline constexpr int64_t kMaxElectionsPerFault = 3;

using LineSet = std::set<int64_t>;

enum class CommandKind { kProduce, kRead, kReplay, kShowController };

// One run of `quorate`.
struct CommandRun {
  int number = 0;  // names the files with its output
  CommandKind kind = CommandKind::kRead;
  std::string arguments = {};
  Micros started = 0;
  Micros signalled = kNever;
  Micros ended = 0;
  int exit_code = 0;
  bool was_killed = false;  // by the test, because it took too long
  std::string last_error = {};
  // Its timeouts allowed it kServiceLimit, and no signal was planned.
  bool expects_service = false;

  // A producer's input. It is empty if a signal came before it was read.
  LineSet input = {};
  int64_t acknowledged = 0;  // as the producer counted them
  LineSet named_as_failed = {};
  LineSet output = {};           // of a reader
  LineSet still_waiting = {};    // in the spool, after a replay
  int64_t controller_epoch = 0;  // the highest that was shown; 0 if none
};

struct FaultPeriod {
  Micros from = 0;
  Micros to = 0;
  // It affects one broker only, and the others are a majority.
  bool spares_majority = false;
  // It cuts one broker from the other brokers, but not from the ensemble.
  bool isolates_broker = false;
  bool restarts_all_brokers = false;
};

struct CommandHistory {
  std::vector<CommandRun> operations = {};
  std::vector<FaultPeriod> faults = {};
  LineSet spooled = {};  // every dead letter, replayed or not
  LineSet log = {};      // the topic, after a last replay has exited with 0
};

// The verdict names the first violation of each kind, and how many there were.
Verdict CheckCommands(const CommandHistory& history);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_COMMANDS_H_
