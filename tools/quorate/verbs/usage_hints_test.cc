#include "tools/quorate/verbs/usage_hints.h"

#include <cstddef>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/runtime/command_line.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

using testing::HasSubstr;

// The parameter is whether the commands are those of the shell.
class UsageHints : public testing::TestWithParam<bool> {
 protected:
  UsageHints() {
    AddGlobalOptions(line_, context_);
    AddAllVerbs(line_, context_);
  }

  absl::Status ErrorOf(const std::string& command) {
    const std::vector<std::string> words =
        absl::StrSplit(command, ' ', absl::SkipEmpty());
    const absl::Status status = line_.Parse(words).status();
    return GetParam() ? WithShellUsageHint(status) : WithUsageHint(status);
  }

  // The names after "did you mean".
  std::set<std::string> SuggestionsFor(const std::string& command) {
    const std::vector<std::string> parts =
        absl::StrSplit(ErrorOf(command).message(), "; did you mean ");
    if (parts.size() < 2) return {};
    return absl::StrSplit(parts[1].substr(0, parts[1].find('?')), " or ");
  }

  std::ostringstream output_;
  Console console_{.out = output_, .err = output_};
  Context context_{console_, /*shell=*/GetParam()};
  CommandLine line_{"quorate", ""};
};

// With one or two letters missing, added, changed or swapped, at each place.
std::set<std::string> Misspellings(const std::string& name) {
  std::set<std::string> words = {name + "s", name + "ed"};
  for (size_t i = name.find_first_not_of('-'); i < name.size(); ++i) {
    for (const size_t removed : {0, 1, 2}) {
      for (const char* added : {"", "x"})
        words.insert(std::string(name).replace(i, removed, added));
    }
    if (i + 1 < name.size())
      words.insert(std::string(name).replace(i, 2, {name[i + 1], name[i]}));
  }
  words.erase(name);
  return words;
}

TEST_P(UsageHints, NeverSuggestWhatDestroysOrRemovesForGood) {
  for (const std::string command : {" delete",
                                    " deleteall",
                                    " rescue",
                                    " retire",
                                    "cluster replace",
                                    "cluster shrink",
                                    "dlq drop",
                                    "group delete",
                                    "group reset",
                                    "member remove",
                                    "member replace",
                                    "quota delete",
                                    "session end",
                                    "snapshot restore",
                                    "topic delete",
                                    "zookeeper go-back",
                                    "rm /a --recursive",
                                    "dlq drop --all",
                                    "import --overwrite",
                                    "member change --remove",
                                    "member resume --rejoin",
                                    "snapshot save a --force",
                                    "undo /a --overwrite",
                                    "zookeeper go-back a --force"}) {
    const std::string before = command.substr(0, command.rfind(' ') + 1);
    const std::string name = command.substr(before.size());
    ASSERT_EQ(UnknownWordIn(ErrorOf(command)), "") << command;
    for (const std::string& word : Misspellings(name)) {
      EXPECT_FALSE(SuggestionsFor(before + word).contains(name))
          << before << word;
    }
  }
}

// A new command with such a name must be added to the destructive ones.
TEST_P(UsageHints, NeverSuggestACommandWhoseNameMeansRemoval) {
  std::vector<std::string> groups = line_.VerbNames({});
  groups.emplace_back();
  for (const std::string& group : groups) {
    for (const std::string name :
         {"delete", "destroy", "drop", "purge", "remove", "reset", "wipe"}) {
      EXPECT_FALSE(
          SuggestionsFor(absl::StrCat(group, " ", name, "x")).contains(name))
          << group << " " << name;
    }
  }
}

TEST_P(UsageHints, KeepHarmlessSuggestionsAndListsOfCommands) {
  using Names = std::set<std::string>;
  EXPECT_EQ(SuggestionsFor("gett /a"), Names{"get"});
  EXPECT_EQ(SuggestionsFor("member lst"), Names{"list"});
  EXPECT_EQ(SuggestionsFor("member change --promot 4"), Names{"--promote"});
  EXPECT_THAT(std::string(ErrorOf("quota show").message()),
              HasSubstr("expected one of get, set, delete"));
}

TEST_P(UsageHints, DoNotGuessIfAWordMayMeanSomethingElse) {
  EXPECT_THAT(SuggestionsFor("dele /a"), testing::IsEmpty());
  for (const char* command : {"wal check", "produce t --key k"}) {
    EXPECT_THAT(HintFor(ErrorOf(command)), testing::Not(HasSubstr("etcdctl")));
  }
}

TEST_P(UsageHints, SayThatVotersCannotBeDemoted) {
  for (const char* command : {"member demote 3", "--json member demote",
                              "member change --demote=3"}) {
    EXPECT_THAT(SuggestionsFor(command), testing::IsEmpty());
    EXPECT_THAT(HintFor(ErrorOf(command)), HasSubstr("cannot be demoted"));
    EXPECT_EQ(ExitCodeOf(ErrorOf(command)), ExitCode::kUsage);
  }
}

TEST_P(UsageHints, LeadFromDemoToTheDrill) {
  EXPECT_THAT(SuggestionsFor("demo"),
              testing::ElementsAre("quorate drill outage"));
  EXPECT_EQ(ExitCodeOf(ErrorOf("demo")), ExitCode::kUsage);
}

TEST_P(UsageHints, NameTheCounterpartsOfOtherTools) {
  EXPECT_THAT(HintFor(ErrorOf("endpoint status")), HasSubstr("quorate status"));
  EXPECT_EQ(HintFor(ErrorOf("txn -i")), "for etcdctl's txn, use quorate multi");
  EXPECT_THAT(HintFor(ErrorOf("move-leader 2")), HasSubstr("member transfer"));
  EXPECT_THAT(HintFor(ErrorOf("del /a --prefix")), HasSubstr("ls -R"));
  EXPECT_EQ(HintFor(ErrorOf("get /a -w")),
            "for zkCli's -w, use quorate watch PATH; for etcdctl's -w, use "
            "--json");
}

TEST_P(UsageHints, SayWhereTheShellTakesAGlobalOption) {
  Context program(console_, /*shell=*/false);
  CommandLine outside("quorate", "");
  AddGlobalOptions(outside, program);
  AddAllVerbs(outside, program);
  const std::vector<std::string> options = outside.OptionNames({"get"});
  ASSERT_THAT(options, testing::Contains("--auth"));
  for (const std::string& option : options) {
    const absl::Status error = ErrorOf("get /a " + option);
    if (UnknownWordIn(error).empty()) continue;
    EXPECT_TRUE(GetParam()) << option;
    EXPECT_EQ(HintFor(error),
              "pass " + option + " to quorate when you start the shell");
  }
}

INSTANTIATE_TEST_SUITE_P(InProgramAndShell, UsageHints, testing::Bool());

}  // namespace
}  // namespace quorate::tools
