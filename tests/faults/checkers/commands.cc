#include "tests/faults/checkers/commands.h"

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

LineSet Without(const LineSet& lines, const LineSet& others) {
  LineSet rest;
  for (const int64_t line : lines) {
    if (!others.contains(line)) rest.insert(rest.end(), line);
  }
  return rest;
}

LineSet Common(const LineSet& lines, const LineSet& others) {
  return Without(lines, Without(lines, others));
}

// Returns "" if there are no lines.
std::string AboutLines(const char* what, const LineSet& lines) {
  if (lines.empty()) return "";
  return absl::StrCat(what, ": ", lines.size(), ", the first is ",
                      *lines.begin());
}

// The lines that a producer neither spooled nor named as failed.
LineSet Remaining(const CommandHistory& history, const CommandRun& producer) {
  return Without(Without(producer.input, history.spooled),
                 producer.named_as_failed);
}

bool HasAcknowledged(const CommandRun& producer, const LineSet& lines) {
  return std::ssize(lines) <= producer.acknowledged;
}

// The dead letters of the producers that had ended at `time`.
LineSet SpooledBefore(const CommandHistory& history, Micros time) {
  LineSet lines;
  for (const CommandRun& run : history.operations) {
    if (run.ended < time) lines.insert(run.input.begin(), run.input.end());
  }
  return Common(lines, history.spooled);
}

// The lines that the user had been told, at `time`, are in the topic.
LineSet DeliveredBefore(const CommandHistory& history, Micros time) {
  LineSet lines;
  const CommandRun* last_replay = nullptr;
  for (const CommandRun& run : history.operations) {
    if (run.ended >= time) continue;
    LineSet remaining = Remaining(history, run);
    if (HasAcknowledged(run, remaining)) lines.merge(remaining);
    if (run.kind == CommandKind::kReplay && run.exit_code == 0 &&
        (last_replay == nullptr || last_replay->started < run.started)) {
      last_replay = &run;
    }
  }
  if (last_replay != nullptr) {
    lines.merge(Without(SpooledBefore(history, last_replay->started),
                        last_replay->still_waiting));
  }
  return lines;
}

// Whether the cluster had to serve a command that started at `time`.
bool IsServiceDue(const CommandHistory& history, Micros time) {
  const Micros from = time - kSettleTime;
  const Micros to = time + kServiceLimit;
  int faults = 0;
  for (const FaultPeriod& fault : history.faults) {
    if (fault.to < from || fault.from > to) continue;
    const bool lasts_throughout = fault.from <= from && fault.to >= to;
    if (!fault.spares_majority || !lasts_throughout) return false;
    ++faults;
  }
  return faults <= 1;
}

// Whether all brokers restarted during a cut between them that lasts at `time`.
// The election after the restart can make the cut-off broker the controller.
bool RestartedDuringCut(const CommandHistory& history, Micros time) {
  for (const FaultPeriod& cut : history.faults) {
    if (!cut.isolates_broker || cut.from > time || cut.to < time) continue;
    for (const FaultPeriod& outage : history.faults) {
      if (outage.restarts_all_brokers && outage.to >= cut.from &&
          outage.to < time)
        return true;
    }
  }
  return false;
}

// Each rule returns what is wrong with a run, or "".

std::string IncompleteRead(const CommandHistory& history,
                           const CommandRun& run) {
  if (run.kind != CommandKind::kRead || run.exit_code != 0) return "";
  return AboutLines("exited with 0, but left out acknowledged lines",
                    Without(DeliveredBefore(history, run.started), run.output));
}

std::string LostLines(const CommandHistory& history, const CommandRun& run) {
  if (run.was_killed) return "";  // It could not report; see SlowStop().
  const LineSet remaining = Remaining(history, run);
  if (!HasAcknowledged(run, remaining)) {
    return absl::StrCat("exited with ", run.exit_code, ", and ",
                        std::ssize(remaining) - run.acknowledged,
                        " lines were not acknowledged, spooled or named");
  }
  return AboutLines(
      "had lines acknowledged or spooled that never reached the topic",
      Without(Without(run.input, run.named_as_failed), history.log));
}

std::string FalseSuccess(const CommandHistory& history, const CommandRun& run) {
  if (run.exit_code != 0) return "";
  if (run.kind == CommandKind::kReplay) {
    return AboutLines(
        "exited with 0, but left dead letters waiting",
        Common(SpooledBefore(history, run.started), run.still_waiting));
  }
  return AboutLines("exited with 0, but did not deliver lines",
                    Without(run.input, Remaining(history, run)));
}

std::string SlowStop(const CommandHistory& /*history*/, const CommandRun& run) {
  if (run.kind != CommandKind::kProduce) return "";
  if (run.signalled == kNever) return run.was_killed ? "had to be killed" : "";
  if (!run.was_killed && run.ended - run.signalled < kStopLimit) return "";
  return absl::StrCat("was still running ", kStopLimit / 1'000'000,
                      " s after SIGTERM");
}

// A replay exits with 1 if further dead letters arrived while it ran.
bool HasSucceeded(const CommandHistory& history, const CommandRun& run) {
  return run.exit_code == 0 ||
         (run.exit_code == 1 && !run.still_waiting.empty() &&
          Common(SpooledBefore(history, run.started), run.still_waiting)
              .empty());
}

std::string NoService(const CommandHistory& history, const CommandRun& run) {
  const Micros took = run.ended - run.started;
  if (!run.expects_service ||
      (HasSucceeded(history, run) && took <= kServiceLimit) ||
      !IsServiceDue(history, run.started)) {
    return "";
  }
  const bool writes =
      run.kind == CommandKind::kProduce || run.kind == CommandKind::kReplay;
  if (writes && RestartedDuringCut(history, run.started)) return "";
  return absl::StrCat("exited with ", run.exit_code, " after ", took / 1'000,
                      " ms, although most brokers were healthy");
}

// Whether one fault, and no other, was at work from `from` to `to`.
bool IsWithinOneFault(const CommandHistory& history, Micros from, Micros to) {
  int faults = 0;
  for (const FaultPeriod& fault : history.faults) {
    if (fault.to < from || fault.from > to) continue;
    if (fault.from > from || fault.to < to) return false;
    ++faults;
  }
  return faults == 1;
}

std::string EndlessElections(const CommandHistory& history,
                             const CommandRun& run) {
  for (const CommandRun& earlier : history.operations) {
    const int64_t elections = run.controller_epoch - earlier.controller_epoch;
    if (earlier.controller_epoch != 0 && elections > kMaxElectionsPerFault &&
        earlier.ended < run.started &&
        IsWithinOneFault(history, earlier.started, run.ended)) {
      return absl::StrCat("showed ", elections, " elections during one fault");
    }
  }
  return "";
}

// Omits the options, which hold long paths and addresses.
DescribedCall DescribeCommand(const CommandRun& run) {
  std::string answer = absl::StrCat("exit code ", run.exit_code);
  if (run.kind == CommandKind::kRead) {
    absl::StrAppend(&answer, ", ", run.output.size(), " lines");
  }
  return {{run.number, run.started, run.ended, Outcome::kOk},
          "quorate " + run.arguments.substr(0, run.arguments.find(" --")),
          answer,
          /*is_culprit=*/true};
}

struct CommandRule {
  const char* name;
  Basis basis;
  std::string (*check)(const CommandHistory&, const CommandRun&);
};

constexpr CommandRule kCommandRules[] = {
    {"incomplete read", Basis::kData, IncompleteRead},
    {"lost lines", Basis::kData, LostLines},
    {"false success", Basis::kData, FalseSuccess},
    {"slow stop", Basis::kTiming, SlowStop},
    {"no service", Basis::kTiming, NoService},
    {"endless elections", Basis::kTiming, EndlessElections}};

Verdict CheckRules(const CommandHistory& history, Basis basis) {
  Verdict verdict = {.basis = basis};
  std::set<int> operations;
  for (const CommandRule& rule : kCommandRules) {
    if (rule.basis != basis) continue;
    int count = 0;
    std::string first;
    for (size_t i = 0; i < history.operations.size(); ++i) {
      const CommandRun& run = history.operations[i];
      const std::string wrong = rule.check(history, run);
      if (wrong.empty()) continue;
      operations.insert(static_cast<int>(i));
      if (++count > 1) continue;
      first = absl::StrCat(run.number, " ", wrong);
      verdict.calls.push_back(DescribeCommand(run));
    }
    if (count == 0) continue;
    verdict.answer = Answer::kIllegal;
    absl::StrAppend(&verdict.why, verdict.why.empty() ? "" : "; ", rule.name,
                    " (", count, "x): command ", first);
  }
  verdict.operations.assign(operations.begin(), operations.end());
  return verdict;
}

}  // namespace

Verdict CheckCommands(const CommandHistory& history) {
  const Verdict verdict = CheckRules(history, Basis::kData);
  return verdict.ok() ? CheckRules(history, Basis::kTiming) : verdict;
}

}  // namespace quorate::faults
