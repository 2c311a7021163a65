// Plays scenario files, or rewrites what they expect.
//
//   scenario_main FILE...            exit code 1 and FILE:LINE at a failure
//   scenario_main --show FILE...     also prints each step and the verdict
//   scenario_main --rewrite          rewrites every .txt of tests/scenarios
//
// `bazel run //tests/scenarios:rewrite` does the latter in the source tree.
// tools/scenario describes --without, --html and --why.

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "tests/scenarios/page/scenario_page.h"
#include "tests/scenarios/player/invocation.h"
#include "tests/scenarios/player/runner.h"
#include "tools/common/printable.h"

namespace quorate::scenarios {
namespace {

namespace fs = std::filesystem;
using tools::Printable;

constexpr char kLessons[] = "tests/scenarios/lessons";

std::string ReadFile(const fs::path& path) {
  std::ifstream in(path);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

// Prints the message, which may quote a user's file, and returns false.
bool Complain(absl::string_view message) {
  for (const absl::string_view line : absl::StrSplit(message, '\n')) {
    std::cerr << Printable(line) << "\n";
  }
  return false;
}

bool WriteFile(const fs::path& path, const std::string& text) {
  return (std::ofstream(path) << text << std::flush) ||
         Complain(path.string() + ": cannot write the file");
}

// Both `bazel run` and tools/scenario set this variable.
fs::path SourceRoot() {
  const char* top = std::getenv("BUILD_WORKSPACE_DIRECTORY");
  return top == nullptr ? "" : top;
}

std::vector<std::string> ScenariosIn(const fs::path& folder) {
  std::vector<std::string> files;
  std::error_code error;
  for (const fs::directory_entry& entry :
       fs::directory_iterator(SourceRoot() / folder, error)) {
    if (entry.path().extension() == ".txt") files.push_back(entry.path());
  }
  if (files.empty())
    Complain("found no scenario in " + (SourceRoot() / folder).string());
  std::sort(files.begin(), files.end());
  return files;
}

bool Play(const std::string& path) {
  const auto failure = PlayScenario({path, ReadFile(path)});
  return !failure || Complain(Describe(*failure));
}

bool Show(const std::string& path) {
  const Comparison result = CompareRuns({path, ReadFile(path)}, {}, &std::cout);
  if (!result.runs.empty()) std::cout << "\n" << FormatVerdicts(result.runs);
  if (result.failure) return Complain(Describe(*result.failure));
  std::cout << Printable(path) << ": passed\n";
  return true;
}

bool Rewrite(const std::string& path) {
  const std::string before = ReadFile(path);
  const auto after = RewriteScenario({path, before});
  if (!after.ok()) return Complain(after.status().message());
  if (*after == before) return true;
  if (!WriteFile(path, *after)) return false;
  std::cout << "rewritten: " << Printable(path) << "\n";
  return true;
}

bool Compare(const std::string& path, const RuleSet& without,
             std::vector<Comparison>& played) {
  const Comparison result = CompareRuns({path, ReadFile(path)}, without);
  if (!result.runs.empty()) {
    const std::string note = ExplainAbsence(without);
    std::cout << (played.empty() ? "" : "\n") << Printable(path) << "\n"
              << FormatTranscript(result.runs) << "\n"
              << note << (note.empty() ? "" : "\n")
              << FormatVerdicts(result.runs);
    played.push_back(result);
  }
  return !result.failure || Complain(Describe(*result.failure));
}

// A lesson's name has its rules: rule_14.txt, or rule_14_15.txt.
bool PlayLesson(const fs::path& path, std::vector<Comparison>& played) {
  const std::string name = kLessons / path.filename();
  const auto rules = ParseRules(
      absl::StrReplaceAll(path.stem().string(), {{"rule_", ""}, {"_", ","}}));
  if (!rules.ok())
    return Complain(name +
                    ": expected a name such as rule_14.txt or rule_14_15.txt");
  const Comparison lesson = CompareRuns({name, ReadFile(path)}, *rules);
  if (lesson.failure) return Complain(Describe(*lesson.failure));
  std::cout << Printable(lesson.narration.title) << "\n"
            << FormatVerdicts(lesson.runs) << "\n";
  played.push_back(lesson);
  return (OutcomeOf(lesson.runs[0]) == Outcome::kNoHarm &&
          OutcomeOf(lesson.runs[1]) == Outcome::kHarm) ||
         Complain(
             name +
             ": a lesson must show harm without its rule, and none with it");
}

bool WritePage(const Invocation& call, const std::vector<Comparison>& played) {
  fs::path page = call.page;
  if (page.empty())
    page = SourceRoot() / "out" / (call.why ? "why.html" : "scenario.html");
  std::error_code reported_by_the_write;
  fs::create_directories(page.parent_path(), reported_by_the_write);
  if (!WriteFile(page, call.why ? LessonsPage(played) : ScenarioPage(played)))
    return false;
  std::cout << "page: " << Printable(page.string()) << "\n";
  return true;
}

int Main(int argc, char** argv) {
  const auto call = ParseInvocation({argv + 1, argv + argc});
  if (!call.ok()) {
    Complain(call.status().message());
    return 2;
  }
  std::vector<std::string> files = call->files;
  if (files.empty())
    files = ScenariosIn(call->why ? kLessons : "tests/scenarios");
  bool good = !files.empty();
  std::vector<Comparison> played;
  for (const std::string& file : files) {
    std::error_code error;
    if (fs::is_directory(file, error) || !std::ifstream(file)) {
      Complain(file + ": " + (error ? error.message() : "not a readable file"));
      return EXIT_FAILURE;
    }
    if (call->rewrite) {
      good &= Rewrite(file);
    } else if (call->why) {
      good &= PlayLesson(file, played);
    } else if (call->html || !call->without.empty()) {
      good &= Compare(file, call->without, played);
    } else {
      good &= call->show ? Show(file) : Play(file);
    }
  }
  if ((call->html || call->why) && !played.empty())
    good &= WritePage(*call, played);
  return good ? EXIT_SUCCESS : EXIT_FAILURE;
}

}  // namespace
}  // namespace quorate::scenarios

int main(int argc, char** argv) { return quorate::scenarios::Main(argc, argv); }
