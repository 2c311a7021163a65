#include "tests/simulation/core/safety_table.h"

#include <cstddef>
#include <cstdio>
#include <fstream>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/guard.h"
#include "tests/scenarios/player/runner.h"
#include "tests/simulation/core/checks/check.h"
#include "tests/simulation/core/guard_names.h"

namespace quorate::simulation {
namespace {

using consensus::Guard;
using scenarios::ScenarioFile;

struct SafetyRow {
  Guard guard = Guard::kNone;
  std::string checker;
  ScenarioFile schedule;
  std::vector<Guard> covered_by;
};

// `link` is "[text](path)", with a path relative to `folder`.
absl::StatusOr<ScenarioFile> ReadSchedule(const std::filesystem::path& folder,
                                          const std::string& link) {
  const std::vector<std::string> parts =
      absl::StrSplit(link, absl::ByAnyChar("()"));
  if (parts.size() != 3 ||
      !std::filesystem::is_regular_file(folder / parts[1])) {
    return absl::InvalidArgumentError(
        absl::StrCat("\"", link, "\" is not a link to a file"));
  }
  std::ifstream stream(folder / parts[1]);
  return ScenarioFile{parts[1], {std::istreambuf_iterator<char>(stream), {}}};
}

absl::StatusOr<Guard> ParseGuard(const std::string& name) {
  if (const std::optional<Guard> guard = FindGuard(name)) return *guard;
  return absl::InvalidArgumentError(
      absl::StrCat("unknown guard \"", name, "\""));
}

absl::StatusOr<SafetyRow> ParseRow(const std::filesystem::path& folder,
                                   const std::string& line) {
  std::vector<std::string> cells = absl::StrSplit(line, '|');
  if (cells.size() != 6) {
    return absl::InvalidArgumentError(
        absl::StrCat("expected four columns in \"", line, "\""));
  }
  for (std::string& cell : cells) absl::StripAsciiWhitespace(&cell);
  SafetyRow row;
  ASSIGN_OR_RETURN(row.guard, ParseGuard(cells[1]));
  row.checker = cells[2];
  ASSIGN_OR_RETURN(row.schedule, ReadSchedule(folder, cells[3]));
  for (const absl::string_view name :
       absl::StrSplit(cells[4], ',', absl::SkipEmpty())) {
    ASSIGN_OR_RETURN(const Guard cover, ParseGuard(std::string(name)));
    row.covered_by.push_back(cover);
  }
  return row;
}

absl::StatusOr<std::vector<SafetyRow>> ReadTable(
    const std::filesystem::path& page) {
  constexpr int kHeaderLines = 2;
  std::vector<SafetyRow> rows;
  std::ifstream stream(page);
  int table_lines = 0;
  for (std::string line; std::getline(stream, line);) {
    if (!line.starts_with('|') || ++table_lines <= kHeaderLines) continue;
    ASSIGN_OR_RETURN(SafetyRow row, ParseRow(page.parent_path(), line));
    rows.push_back(std::move(row));
  }
  if (rows.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("found no table in ", page.string()));
  }
  return rows;
}

// Returns the first report of the row's checker while `guards` are off.
// NotFound, naming the checkers that fired instead, if there is none.
absl::StatusOr<std::string> FirstReport(const SafetyRow& row,
                                        const std::vector<Guard>& guards) {
  std::set<std::string> others;
  for (const Violation& violation :
       scenarios::ViolationsWithout(row.schedule, guards)) {
    if (violation.check == row.checker) return violation.text;
    others.insert(violation.check);
  }
  return absl::NotFoundError(
      absl::StrCat("the checker did not fire; others that did: ",
                   others.empty() ? "none" : absl::StrJoin(others, ", ")));
}

// Returns the checker's report, or why the row fails.
absl::StatusOr<std::string> RunRow(const SafetyRow& row) {
  // With every guard on, the schedule must pass like any scenario.
  RETURN_IF_ERROR(scenarios::RewriteScenario(row.schedule).status());
  std::vector<Guard> guards = row.covered_by;
  guards.push_back(row.guard);
  for (const Guard left_on : guards) {
    std::vector<Guard> others = guards;
    std::erase(others, left_on);
    if (FirstReport(row, others).ok()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "the checker also fires with \"", GuardName(left_on), "\" on"));
    }
  }
  return FirstReport(row, guards);
}

}  // namespace

absl::Status RunSafetyTable(const std::filesystem::path& page) {
  ASSIGN_OR_RETURN(const std::vector<SafetyRow> rows, ReadTable(page));
  size_t failed = 0;
  for (const SafetyRow& row : rows) {
    const absl::StatusOr<std::string> report = RunRow(row);
    if (!report.ok()) ++failed;
    const std::string text =
        report.ok() ? *report : std::string(report.status().message());
    std::printf("%-6s %s | %s | %s\n       %s\n", report.ok() ? "ok" : "FAILED",
                GuardName(row.guard).c_str(), row.checker.c_str(),
                row.schedule.name.c_str(), text.c_str());
    std::fflush(stdout);
  }
  if (failed == 0) return absl::OkStatus();
  return absl::AbortedError(
      absl::StrCat(failed, " of ", rows.size(), " rows failed"));
}

}  // namespace quorate::simulation
