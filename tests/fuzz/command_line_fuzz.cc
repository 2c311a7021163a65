// The words of a command, for a tool that has one of everything.
//
//   input = words, each on a line

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "coord/runtime/command_line.h"
#include "tests/fuzz/fuzz.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"

namespace quorate::fuzz {
namespace {

struct Tool {
  Tool() {
    const auto nothing = [] { return absl::OkStatus(); };
    line.global().Flag("--json", &json, "");
    line.AddVerb("put", "")
        .Positional("PATH", &path, "")
        .OptionalPositional("DATA", &data, "")
        .Option("--version", Number{&version, -1, 9}, "N", "")
        .Option("-t,--time", &time, "TIME", "")
        .Option("--tag", &tags, "TAG", "")
        .Option("--colour", Choice{&colour, {"red", "blue"}}, "C", "")
        .Does(nothing);
    line.AddVerb("group", "")
        .AddVerb("list", "")
        .Positional("NAMES", &names, "")
        .Does(nothing);
  }

  CommandLine line{"tool", "A tool."};
  bool json = false;
  std::string path;
  std::optional<std::string> data;
  int64_t version = 0;
  absl::Duration time = absl::Seconds(1);
  std::vector<std::string> tags;
  std::string colour = "red";
  std::vector<std::string> names;
};

void CheckCommand(const std::vector<std::string>& words) {
  Tool tool;
  const absl::StatusOr<Action> action = tool.line.Parse(words);
  if (!action.ok()) {
    QUORATE_CHECK(tools::ExitCodeOf(action.status()) ==
                  tools::ExitCode::kUsage);
    return;
  }
  QUORATE_CHECK(!*action || tool.line.help().empty());
  QUORATE_CHECK(tool.version >= -1 && tool.version <= 9);
  QUORATE_CHECK(tool.time > absl::ZeroDuration());
  QUORATE_CHECK(tool.colour == "red" || tool.colour == "blue");
}

// Behind "--" stands data, whatever it looks like.
void CheckData(const std::vector<std::string>& words) {
  Tool one;
  QUORATE_CHECK(one.line.Parse({"put", "--", words[0], words.back()}).ok());
  QUORATE_CHECK(one.path == words[0] && one.data == words.back());
  Tool many;
  QUORATE_CHECK(many.line.Parse({"group", "list", "--", words[0]}).ok());
  QUORATE_CHECK(many.names == std::vector<std::string>{words[0]});
}

std::vector<std::string> Seeds() {
  return {
      "put\n/a\n--version\n-1\n--time=1.5\n--tag\nx\n--tag\ny\ntext\n"
      "--json",
      "put\n/a\n-t300ms\n--colour\nblue\n--\n--json",
      "group\nlist\na\nb\nc",
      "--help",
      "put\n--help",
      "put\n[a,b]\n{}",
      "putt",
      "group\nlits",
      "put\na\n--versoin\n1",
      ""};
}

void TestInput(absl::string_view input) {
  const std::vector<std::string> words = absl::StrSplit(input, '\n');
  CheckCommand(words);
  CheckData(words);
}

const Target kTarget("command_line", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
