#include "tests/scenarios/player/runner.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/types/span.h"
#include "coord/base/ids.h"
#include "coord/consensus/guard.h"
#include "tests/scenarios/player/arguments.h"
#include "tests/scenarios/player/commands.h"
#include "tests/scenarios/player/script.h"
#include "tests/scenarios/player/stage.h"
#include "tests/simulation/core/checks/check.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::scenarios {
namespace {

constexpr absl::string_view kLastCommand = "heal-and-converge";

class Player {
 public:
  explicit Player(Recording* recording = nullptr)
      : commands_(AllCommands()), stage_(recording) {}

  // Whether a line of stored output looks like a part of the script.
  bool IsScriptLine(const std::string& line) const {
    const absl::string_view text = absl::StripLeadingAsciiWhitespace(line);
    const absl::string_view word = text.substr(0, text.find_first_of(" \t"));
    return text == kDivider || absl::StartsWith(text, "#") ||
           std::ranges::any_of(commands_, [&](const Command& known) {
             return known.name == word;
           });
  }

  // Appends what the command says and what happened meanwhile, as lines.
  absl::Status Play(const Step::Line& line, std::vector<std::string>& output) {
    stage_.current_line = line.number;
    std::vector<std::string> words =
        absl::StrSplit(line.text, absl::ByAnyChar(" \t"), absl::SkipEmpty());
    const std::string name = words.front();
    const auto command =
        std::find_if(commands_.begin(), commands_.end(),
                     [&](const Command& known) { return known.name == name; });
    if (command == commands_.end()) {
      return absl::InvalidArgumentError(
          absl::StrCat("there is no command ", name,
                       "; tests/scenarios/README.md lists the commands"));
    }
    words.erase(words.begin());
    Arguments arguments(std::move(words), [this](absl::string_view member) {
      return member == "leader" ? stage_.Leader() : stage_.Find(member);
    });
    std::string said;
    absl::Status status = command->run(stage_, arguments, said);
    stage_.Sample();
    for (const std::string& event : stage_.events().Take()) {
      output.push_back(stage_.Anonymous(event));
    }
    for (absl::string_view text : absl::StrSplit(said, '\n')) {
      if (!text.empty()) output.push_back(stage_.Anonymous(std::string(text)));
    }
    if (absl::IsInvalidArgument(status)) {
      return absl::InvalidArgumentError(absl::StrCat(
          std::string(status.message()), "; usage: ", command->name,
          command->usage.empty() ? "" : " ", command->usage));
    }
    if (!status.ok()) {
      return absl::Status(status.code(),
                          stage_.Anonymous(std::string(status.message())));
    }
    return absl::OkStatus();
  }

  Stage& stage() { return stage_; }
  bool IsFounded() {
    return stage_.IsSet() && stage_.cluster().ledger().TotalLength() > 0;
  }
  simulation::Micros now() {
    return stage_.IsSet() ? stage_.cluster().now() : 0;
  }

  absl::Status CheckAll() {
    if (!stage_.IsSet()) return absl::OkStatus();
    const auto& violations = stage_.cluster().violations();
    if (violations.empty()) return absl::OkStatus();
    return absl::AbortedError(
        absl::StrCat("violation of \"", violations.front().check,
                     "\": ", stage_.Anonymous(violations.front().text)));
  }

 private:
  std::vector<Command> commands_;
  Stage stage_;
};

// Which steps must produce their stored output.
enum class Compared { kAll, kThoseWithOutput, kNone };

std::optional<ScenarioFailure> CheckOutput(
    const std::string& name, const Player& player, const Step& step,
    const std::vector<std::string>& output, Compared compared) {
  if (output == step.expected) return std::nullopt;
  int number = step.expected_line;
  for (const std::string& line : step.expected) {
    if (player.IsScriptLine(line) && std::ranges::count(output, line) == 0) {
      return ScenarioFailure{name, number,
                             absl::StrCat("found \"", line,
                                          "\" in the expected output; put a "
                                          "blank line before the next step")};
    }
    ++number;
  }
  if (compared == Compared::kNone ||
      (compared == Compared::kThoseWithOutput && step.expected.empty())) {
    return std::nullopt;
  }
  const auto same =
      std::ranges::mismatch(output, step.expected).in1 - output.begin();
  return ScenarioFailure{
      name, step.expected_line + static_cast<int>(same),
      absl::StrCat("expected\n  ", absl::StrJoin(step.expected, "\n  "),
                   "\nbut found\n  ", absl::StrJoin(output, "\n  "))};
}

// Plays `script` and puts what happened into it. Stops at the first failure.
std::optional<ScenarioFailure> PlayScript(
    const std::string& name, Compared compared, Script& script, Player& player,
    absl::FunctionRef<void(const PlayedLine&)> on_command) {
  Step::Line last;
  for (Step& step : script.steps) {
    player.stage().stored_output = {step.expected.begin(), step.expected.end()};
    std::vector<std::string> output;
    for (const Step::Line& command : step.commands) {
      if (!command.IsCommand()) continue;
      last = command;
      PlayedLine played{command.number, command.text, player.now()};
      absl::Status status = player.Play(command, played.output);
      status.Update(player.CheckAll());
      played.note = std::exchange(player.stage().note, "");
      on_command(played);
      if (!status.ok()) {
        return ScenarioFailure{name, command.number,
                               std::string(status.message())};
      }
      output.insert(output.end(), played.output.begin(), played.output.end());
    }
    if (output.empty()) output.emplace_back("ok");
    if (auto failure = CheckOutput(name, player, step, output, compared))
      return failure;
    step.expected = output;
  }
  if (last.text != kLastCommand) {
    return ScenarioFailure{
        name, last.number,
        absl::StrCat("the last command must be ", std::string(kLastCommand))};
  }
  if (const auto& idle = player.stage().idle_rules(); !idle.empty()) {
    return ScenarioFailure{name, *idle.begin(),
                           "no message matched this line; check its kind and "
                           "its members, and let time pass after it"};
  }
  return std::nullopt;
}

void FinishRecording(Player& player, bool was_aborted, Recording& run) {
  player.stage().Sample();
  if (HarmJudge* judge = player.stage().judge()) {
    run.clients = judge->Finish(/*is_healed=*/!was_aborted &&
                                run.commands.back().text == kLastCommand);
  }
}

// Plays `commands` again, whatever becomes of each.
Recording ReplayWithout(const RuleSet& rules,
                        const std::vector<PlayedLine>& commands,
                        const std::map<MemberId, std::string>& joiners) {
  const RulesOff rules_off(rules);
  Recording run;
  run.without = rules;
  Player player(&run);
  player.stage().joiners = joiners;
  for (const PlayedLine& command : commands) {
    run.commands.push_back({command.number, command.text, player.now()});
    std::vector<std::string>& output = run.commands.back().output;
    player.stage().stored_output = {command.output.begin(),
                                    command.output.end()};
    if (player.IsFounded()) rules_off.OnFounded();
    try {
      const absl::Status status =
          player.Play({command.number, command.text}, output);
      if (status.ok()) continue;
      // What follows the first clause is advice for the script's author.
      const absl::string_view why = command.text == kLastCommand
                                        ? "the members do not converge"
                                        : status.message();
      output.emplace_back(why.substr(0, why.find(';')));
    } catch (const RunAborted& aborted) {
      output = {"the run ends here: " + aborted.why};
      run.interruption = aborted.why;
      break;
    }
  }
  const consensus::Limits& limits = player.stage().limits();
  if (NeedsStaticLists(rules) &&
      (limits.auto_promote || limits.auto_remove_dead)) {
    run.unfairness = "static lists make no automatic changes";
    run.fair_harm.clear();
  }
  FinishRecording(player, /*was_aborted=*/!run.interruption.empty(), run);
  return run;
}

}  // namespace

std::string Describe(const ScenarioFailure& failure) {
  // An error of ParseScript() begins with its line.
  if (failure.line == 0) return absl::StrCat(failure.file, ":", failure.why);
  return absl::StrCat(failure.file, ":", failure.line, ": ", failure.why);
}

std::optional<ScenarioFailure> PlayScenario(const ScenarioFile& file) {
  absl::StatusOr<Script> script = ParseScript(file.text);
  if (!script.ok()) {
    return ScenarioFailure{file.name, 0,
                           std::string(script.status().message())};
  }
  Player player;
  return PlayScript(file.name, Compared::kAll, *script, player,
                    [](const PlayedLine&) {});
}

Comparison CompareRuns(const ScenarioFile& file, const RuleSet& without,
                       std::ostream* transcript) {
  Comparison result;
  result.file = file.name;
  absl::StatusOr<Script> script = ParseScript(file.text);
  if (!script.ok()) {
    result.failure = {file.name, 0, std::string(script.status().message())};
    return result;
  }
  result.narration = NarrationOf(*script);
  Recording run;
  Player player(&run);
  result.failure = PlayScript(file.name, Compared::kThoseWithOutput, *script,
                              player, [&](const PlayedLine& command) {
                                run.commands.push_back(command);
                                if (transcript != nullptr)
                                  *transcript << FormatCommand(command);
                              });
  if (result.failure) {
    run.interruption =
        absl::StrCat("the scenario failed at line ", result.failure->line);
  }
  FinishRecording(player, /*was_aborted=*/false, run);
  result.runs.push_back(std::move(run));
  if (!result.failure && !without.empty()) {
    result.runs.push_back(ReplayWithout(without, result.runs.front().commands,
                                        player.stage().joiners));
  }
  return result;
}

std::vector<simulation::Violation> ViolationsWithout(
    const ScenarioFile& file, absl::Span<const consensus::Guard> guards) {
  const absl::StatusOr<Script> script = ParseScript(file.text);
  if (!script.ok()) return {};
  const RulesOff restores_guards(RuleSet{});
  Player player;
  try {
    for (const Step& step : script->steps) {
      for (const Step::Line& command : step.commands) {
        if (!command.IsCommand()) continue;
        if (command.text == kLastCommand)
          return player.stage().cluster().violations();
        if (player.IsFounded()) {
          for (const consensus::Guard guard : guards) AlsoSwitchOff(guard);
        }
        std::vector<std::string> output;
        player.Play(command, output).IgnoreError();
      }
    }
  } catch (const RunAborted&) {  // NOLINT(bugprone-empty-catch)
    // The member's own check is not a checker, so it adds no violation.
  }
  return player.stage().cluster().violations();
}

absl::StatusOr<std::string> RewriteScenario(const ScenarioFile& file) {
  absl::StatusOr<Script> script = ParseScript(file.text);
  if (!script.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat(file.name, ":", std::string(script.status().message())));
  }
  Player player;
  const std::optional<ScenarioFailure> failure = PlayScript(
      file.name, Compared::kNone, *script, player, [](const PlayedLine&) {});
  if (failure.has_value()) return absl::AbortedError(Describe(*failure));
  return FormatScript(*script);
}

}  // namespace quorate::scenarios
