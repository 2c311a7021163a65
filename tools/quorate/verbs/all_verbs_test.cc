#include <sstream>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/runtime/command_line.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/console.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

// The parameter is whether the commands are those of the shell.
class AddedVerbs : public testing::TestWithParam<bool> {
 protected:
  struct Parsed {
    std::vector<std::string> verbs;
    std::string outcome;
  };

  static Parsed Parse(const std::string& command, bool with_all) {
    const std::vector<std::string> words =
        absl::StrSplit(command, ' ', absl::SkipEmpty());
    std::ostringstream output;
    Console console{.out = output, .err = output};
    Context context(console, /*shell=*/GetParam());
    CommandLine line("quorate", "");
    AddGlobalOptions(line, context);
    if (with_all) {
      AddAllVerbs(line, context);
    } else {
      AddVerbsFor(words, line, context);
    }
    const absl::StatusOr<Action> action = line.Parse(words);
    return {line.VerbNames({}),
            absl::StrCat(action.status().ToString(), line.help(),
                         action.ok() && *action ? " runs" : "")};
  }

  const std::vector<std::string> all_ = Parse("", /*with_all=*/true).verbs;
};

TEST_P(AddedVerbs, AreFewForEveryCommandExceptTheHelp) {
  ASSERT_THAT(all_, testing::Contains("get"));
  for (const std::string& verb : all_) {
    if (verb == "help" || verb == "version") continue;
    for (const std::string& command : {verb, "--json " + verb}) {
      const auto verbs = Parse(command, /*with_all=*/false).verbs;
      EXPECT_THAT(verbs, testing::Contains(verb));
      EXPECT_LT(verbs.size(), all_.size()) << "kCommands lacks " << verb;
    }
  }
}

TEST_P(AddedVerbs, AreAllWhereAnyMayBeShown) {
  for (const char* command : {"", "--help", "help get", "gte /a", "--bad get"})
    EXPECT_EQ(Parse(command, /*with_all=*/false).verbs, all_) << command;
}

TEST_P(AddedVerbs, ParseAsAllOfThemDo) {
  std::vector<std::string> verbs = all_;
  verbs.insert(verbs.end(), {"del", "rm"});
  for (const std::string& verb : verbs) {
    for (const std::string& command :
         {verb + " --help", verb + " status", verb + " --bad",
          "--dir statsu " + verb + " statsu statsu statsu statsu"}) {
      EXPECT_EQ(Parse(command, /*with_all=*/false).outcome,
                Parse(command, /*with_all=*/true).outcome)
          << command;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(InProgramAndShell, AddedVerbs, testing::Bool());

}  // namespace
}  // namespace quorate::tools
