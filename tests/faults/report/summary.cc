#include "tests/faults/report/summary.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/report/violation.h"
#include "tools/common/console.h"
#include "tools/common/markup.h"
#include "tools/common/table.h"
#include "tools/common/text.h"

namespace quorate::faults {
namespace {

using tools::AsSeconds;
using tools::Console;
using tools::Grouped;
using tools::Json;

const char* NameOf(Answer answer) {
  switch (answer) {
    case Answer::kOk:
      return "ok";
    case Answer::kIllegal:
      return "illegal";
    case Answer::kUnknown:
      return "unknown";
    case Answer::kTooBusy:
      return "too_busy";
  }
  return "";
}

std::string AsMs(int64_t us) {
  return absl::StrFormat("%.1f ms", static_cast<double>(us) / 1'000);
}

void PrintTables(const RunFacts& facts, const Console& console) {
  tools::Table workloads({"workload", "answered", "refused", "not known",
                          "a second", "median", "p99", "histories",
                          "violated"});
  for (const Sum& sum : SumsOf(facts)) {
    workloads.Add(
        {sum.name, Grouped(sum.ok), Grouped(sum.refused), Grouped(sum.unknown),
         absl::StrFormat("%.1f", sum.per_second), AsMs(sum.median_us),
         AsMs(sum.p99_us), Grouped(sum.checked), Grouped(sum.failed)});
    if (sum.failed > 0) workloads.PaintLast(tools::Colour::kRed);
  }
  workloads.Print(console);
  console.out << "\n";
  tools::Table faults({"fault", "struck", "left out", "lasted together"});
  for (const FaultSum& sum : FaultSumsOf(facts)) {
    faults.Add({sum.fault, Grouped(sum.struck), Grouped(sum.left_out),
                AsSeconds(sum.duration_ms)});
  }
  faults.Print(console);
  if (facts.leaks.empty()) return;
  console.out << "\n";
  tools::Table leaks({"process", "what", "first", "last", "grows"});
  for (const LeakFacts& leak : facts.leaks) {
    if (leak.values.empty()) continue;
    leaks.Add({leak.process, leak.quantity, Grouped(leak.values.front()),
               Grouped(leak.values.back()), leak.grows ? "yes" : "no"});
    if (leak.grows) leaks.PaintLast(tools::Colour::kRed);
  }
  leaks.Print(console);
}

void PrintViolations(const RoundFacts& round, Micros run_began,
                     const Console& console) {
  for (const std::string& trouble : round.troubles) {
    console.out << "round " << round.number << " (seed " << round.seed
                << "): " << trouble << "\n";
  }
  for (const Violation& violation : ViolationsOf(round, run_began)) {
    console.out << "\nround " << round.number << " (seed " << round.seed
                << "), " << violation.workload << ": "
                << tools::Printable(violation.sentence) << "\n";
    if (violation.calls.empty()) continue;
    tools::Table table(CallColumns());
    for (const DescribedCall& call : violation.calls) {
      std::vector<std::string> cells = CallCells(call);
      for (std::string& cell : cells) cell = tools::Printable(cell);
      table.Add(cells);
      if (call.is_culprit) table.PaintLast(tools::Colour::kRed);
      if (call.is_suspect) table.PaintLast(tools::Colour::kYellow);
    }
    table.Print(console);
    for (const std::string& note : violation.notes) console.out << note << "\n";
  }
}

void PrintVerdict(const RunFacts& facts, const Console& console) {
  if (facts.IsViolated()) {
    console.out << "\n"
                << console.Paint(tools::Colour::kRed, "VIOLATED") << "\n";
  }
  if (!facts.kept.empty()) {
    console.out << "histories and logs: " << facts.kept << "\n";
  }
  if (!facts.ok()) console.out << "to run it again: " << facts.command << "\n";
  if (facts.was_interrupted) {
    console.out << console.Paint(tools::Colour::kYellow, "INTERRUPTED")
                << ": only what had happened until then was checked\n";
  }
  if (facts.IsTooBusy()) {
    console.out << console.Paint(tools::Colour::kYellow, "TOO BUSY") << ": "
                << kTooBusyAdvice << "\n";
  }
  if (!facts.planted_bug.empty()) {
    console.out << "What is broken on purpose: " << facts.what_is_broken << "\n"
                << SearchResultOf(facts) << "\n";
  } else if (facts.ok()) {
    console.out << console.Paint(tools::Colour::kGreen, "OK") << "\n";
  }
}

Json ReignJson(const Reign& reign) {
  return {{"from_ms", reign.from_ms},
          {"epoch", reign.epoch},
          {"leader", reign.leader},
          {"to_ms", reign.to_ms}};
}

Json RoundJson(const RoundFacts& round) {
  Json json = {{"round", round.number},     {"seed", round.seed},
               {"ok", round.ok()},          {"begin_ms", round.begin_ms},
               {"end_ms", round.end_ms},    {"recovery_ms", round.recovery_ms},
               {"troubles", round.troubles}};
  json["recovered"] = round.has_recovered;
  json["processor_share"] = round.processor_share;
  for (const Unjudged& check : round.unjudged) {
    json["not_judged"].push_back(
        {{"what", check.what}, {"processor_share", check.processor_share}});
  }
  json["refused_voter_changes"] = round.refused_voter_changes;
  json["completed_voter_changes"] = round.completed_voter_changes;
  for (const WorkloadFacts& workload : round.workloads) {
    json["workloads"].push_back({{"workload", workload.workload},
                                 {"answered", workload.ok},
                                 {"refused", workload.refused},
                                 {"not_known", workload.unknown},
                                 {"verdict", NameOf(workload.verdict.answer)},
                                 {"why", OneLine(workload.verdict)},
                                 {"excerpt", workload.excerpt}});
  }
  for (const FaultFacts& fault : round.faults) {
    json["faults"].push_back({{"fault", fault.fault},
                              {"what", fault.what},
                              {"struck", fault.struck},
                              {"begin_ms", fault.begin_ms},
                              {"end_ms", fault.end_ms}});
  }
  for (const Reign& reign : round.reigns) {
    json["reigns"].push_back(ReignJson(reign));
  }
  for (const Reign& period : round.leader_periods) {
    json["leader_periods"].push_back(ReignJson(period));
  }
  for (const Reign& period : round.controller_periods) {
    json["controller_periods"].push_back({{"from_ms", period.from_ms},
                                          {"epoch", period.epoch},
                                          {"broker", period.leader},
                                          {"to_ms", period.to_ms}});
  }
  for (const JointPeriod& period : round.joint_periods) {
    json["joint_periods"].push_back({{"member", period.member},
                                     {"version", period.version},
                                     {"from_ms", period.from_ms},
                                     {"to_ms", period.to_ms},
                                     {"old_voters", period.old_voters},
                                     {"new_voters", period.new_voters}});
  }
  return json;
}

}  // namespace

void PrintSummary(const RunFacts& facts, const Console& console) {
  PrintTables(facts, console);
  console.out << "\n"
              << facts.rounds.size() << " rounds in "
              << AsSeconds(facts.duration_ms) << ", " << ElectionsOf(facts)
              << " elections, " << ConfigurationChangesOf(facts)
              << " changes of the configuration\n"
              << ProcessorShareOf(facts) << "\n";
  if (const int64_t commands = RefusedCommandsOf(facts); commands > 0) {
    console.out << "Commands of a deposed controller that the brokers refused: "
                << commands << "\n";
  }
  for (const std::string& line : UnjudgedChecksOf(facts)) {
    console.out << tools::Printable(line) << "\n";
  }
  for (const RoundFacts& round : facts.rounds) {
    PrintViolations(round, facts.began, console);
  }
  PrintVerdict(facts, console);
}

Json SummaryJson(const RunFacts& facts) {
  Json json = {{"ok", facts.ok()},
               {"when", facts.when},
               {"command", facts.command},
               {"seed", facts.seed},
               {"members", facts.members},
               {"brokers", facts.brokers},
               {"duration_ms", facts.duration_ms},
               {"elections", ElectionsOf(facts)},
               {"configuration_changes", ConfigurationChangesOf(facts)},
               {"refused_commands", RefusedCommandsOf(facts)},
               {"kept", facts.kept},
               {"interrupted", facts.was_interrupted},
               {"too_busy", facts.IsTooBusy()}};
  if (!facts.planted_bug.empty()) {
    json["planted_bug_found"] = !RejectingWorkloads(facts).empty();
  }
  for (const Sum& sum : SumsOf(facts)) {
    json["workloads"][sum.name] = {
        {"answered", sum.ok},         {"refused", sum.refused},
        {"not_known", sum.unknown},   {"per_second", sum.per_second},
        {"median_us", sum.median_us}, {"p99_us", sum.p99_us},
        {"histories", sum.checked},   {"violated", sum.failed}};
  }
  for (const FaultSum& sum : FaultSumsOf(facts)) {
    json["faults"][sum.fault] = {{"struck", sum.struck},
                                 {"left_out", sum.left_out},
                                 {"lasted_ms", sum.duration_ms}};
  }
  for (const LeakFacts& leak : facts.leaks) {
    json["leaks"].push_back({{"process", leak.process},
                             {"quantity", leak.quantity},
                             {"values", leak.values},
                             {"grows", leak.grows}});
  }
  for (const RoundFacts& round : facts.rounds) {
    json["rounds"].push_back(RoundJson(round));
  }
  return json;
}

}  // namespace quorate::faults
