#include "coord/runtime/command_line.h"

#include <cstdint>
#include <fstream>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// A verb with one of everything, and a group.
class CommandLineTest : public ::testing::Test {
 protected:
  CommandLineTest() {
    line_.global().Flag("--json", &json_, "");
    line_.AddVerb("put", "put something")
        .Positional("PATH", &path_, "")
        .OptionalPositional("DATA", &data_, "")
        .Option("--version", Number{&version_, -1, 9}, "N", "")
        .Option("--time", &time_, "TIME", "")
        .Option("--pause", TimeOrZero{&pause_}, "TIME", "")
        .Option("--tag", &tags_, "TAG", "")
        .Option("--colour", Choice{&colour_, {"red", "blue"}}, "C", "")
        .Option("--max-bytes", Number{&bytes_, -1}, "N", "")
        .Alias("store")
        .Example("tool put /a")
        .Does([this] {
          ++runs_;
          return absl::OkStatus();
        });
    Verb group = line_.AddVerb("group", "");
    group.AddVerb("list", "").Positional("NAMES", &names_, "").Does([] {
      return absl::OkStatus();
    });
  }

  // The message of the error that `words` lead to.
  std::string ErrorOf(const std::vector<std::string>& words) {
    const absl::Status status = line_.Parse(words).status();
    EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument) << status;
    return std::string(status.message());
  }

  CommandLine line_{"tool", "A tool."};
  bool json_ = false;
  std::string path_;
  std::optional<std::string> data_;
  int64_t version_ = 0;
  int64_t bytes_ = 0;
  absl::Duration time_;
  absl::Duration pause_ = absl::Seconds(1);
  std::vector<std::string> tags_;
  std::vector<std::string> names_;
  std::string colour_;
  int runs_ = 0;
};

TEST_F(CommandLineTest, StoresAndRuns) {
  const absl::StatusOr<Action> action =
      line_.Parse({"put", "/a", "--version", "-1", "--time=1.5", "--tag", "x",
                   "--tag", "y", "text", "--json"});
  ASSERT_TRUE(action.ok()) << action.status();
  EXPECT_EQ(runs_, 0);
  EXPECT_TRUE((*action)().ok());
  EXPECT_EQ(runs_, 1);
  EXPECT_EQ(path_, "/a");
  EXPECT_EQ(data_, "text");
  EXPECT_EQ(version_, -1);
  EXPECT_EQ(time_, absl::Milliseconds(1500));
  EXPECT_THAT(tags_, ElementsAre("x", "y"));
  EXPECT_TRUE(json_);
}

TEST_F(CommandLineTest, WordsAreTakenLiterally) {
  ASSERT_TRUE(line_.Parse({"put", "group", "put"}).ok());
  EXPECT_EQ(path_, "group");
  EXPECT_EQ(data_, "put");
  ASSERT_TRUE(line_.Parse({"put", "", ""}).ok());
  EXPECT_EQ(path_, "");
  EXPECT_EQ(data_, "");
  ASSERT_TRUE(line_.Parse({"put", "[a,b]", "--", "--json"}).ok());
  EXPECT_EQ(path_, "[a,b]");
  EXPECT_EQ(data_, "--json");
  ASSERT_TRUE(line_.Parse({"put", "/a", "-5"}).ok());
  EXPECT_EQ(data_, "-5");
}

TEST_F(CommandLineTest, ListsTakeManyWords) {
  ASSERT_TRUE(line_.Parse({"group", "list", "4", "[::1]:7", "--json"}).ok());
  EXPECT_THAT(names_, ElementsAre("4", "[::1]:7"));
  EXPECT_TRUE(json_);
}

TEST_F(CommandLineTest, NoVerbIsNoAction) {
  const absl::StatusOr<Action> action = line_.Parse({"--json"});
  ASSERT_TRUE(action.ok()) << action.status();
  EXPECT_FALSE(*action);
}

TEST_F(CommandLineTest, ErrorsSayWhatIsWrong) {
  EXPECT_THAT(ErrorOf({"putt"}), HasSubstr("did you mean put?"));
  EXPECT_THAT(ErrorOf({"group"}),
              HasSubstr("expected one of these commands: list"));
  EXPECT_THAT(ErrorOf({"group", "lits"}), HasSubstr("did you mean list?"));
  EXPECT_THAT(ErrorOf({"put"}), HasSubstr("PATH is required"));
  EXPECT_THAT(ErrorOf({"put", "a", "b", "c"}),
              HasSubstr("unexpected argument \"c\""));
  EXPECT_THAT(ErrorOf({"put", "a", "--versoin", "1"}),
              HasSubstr("did you mean --version?"));
  EXPECT_THAT(ErrorOf({"put", "a", "--version", "10"}),
              HasSubstr("from -1 to 9, found \"10\""));
  EXPECT_THAT(ErrorOf({"put", "a", "--version", "1x"}), HasSubstr("\"1x\""));
  EXPECT_THAT(ErrorOf({"put", "a", "--version"}), HasSubstr("--version"));
  EXPECT_THAT(ErrorOf({"put", "a", "--time", "-1s"}), HasSubstr("a time"));
  EXPECT_THAT(ErrorOf({"put", "a", "--time", "0s"}),
              HasSubstr("a time above zero"));
  EXPECT_THAT(ErrorOf({"put", "a", "--colour", "green"}),
              HasSubstr("one of red, blue"));
}

TEST_F(CommandLineTest, SomeTimesMayBeZero) {
  const absl::StatusOr<Action> action =
      line_.Parse({"put", "/a", "--pause", "0s"});
  ASSERT_TRUE(action.ok()) << action.status();
  EXPECT_EQ(pause_, absl::ZeroDuration());
}

TEST_F(CommandLineTest, HelpHasExamples) {
  const absl::StatusOr<Action> action = line_.Parse({"put", "--help"});
  ASSERT_TRUE(action.ok()) << action.status();
  EXPECT_FALSE(*action);
  EXPECT_THAT(line_.help(), HasSubstr("Usage: tool put"));
  EXPECT_THAT(line_.help(), HasSubstr("Examples:\n  tool put /a"));
}

// Returns the data, "help" or the error.
std::string CreateWith(std::vector<std::string> words) {
  CommandLine line("tool", "");
  std::string data;
  std::string tag;
  int64_t version = 0;
  bool flag = false;
  line.AddVerb("create", "")
      .OptionalPositional("DATA", &data, "")
      .Flag("-e,--ephemeral", &flag, "")
      .Option("-v,--version", Number{&version}, "N", "")
      .Option("--tag", &tag, "TAG", "");
  words.insert(words.begin(), "create");
  const absl::Status status = line.Parse(words).status();
  if (!status.ok()) return std::string(status.message());
  return line.help().empty() ? data : "help";
}

TEST(CommandLineWordsTest, AValueThatLooksLikeAnOptionNeedsDashes) {
  for (const char* value : {"-host db1", "-h db1", "--help=me", "-e x", "-e5",
                            "-eh x", "-verbose", "-x", "--port=1"}) {
    EXPECT_THAT(CreateWith({value}), HasSubstr("put -- before it")) << value;
    EXPECT_EQ(CreateWith({"--", value}), value);
    EXPECT_EQ(CreateWith({"--tag", value, "data"}), "data") << value;
  }
  EXPECT_EQ(CreateWith({"-ev5", "-7"}), "-7");
  EXPECT_EQ(CreateWith({"-v+3", "data"}), "data");
  EXPECT_EQ(CreateWith({"-ev", "5", "-"}), "-");
  for (const char* word : {"-h", "-eh", "-help", "--help"})
    EXPECT_EQ(CreateWith({"data", word}), "help") << word;
}

TEST(CommandLineWordsTest, HelpDoesNotReplaceAForeignCommand) {
  for (const char* word : {"-h", "-hs", "--help"}) {
    CommandLine line("tool", "");
    std::vector<std::string> command;
    line.AddVerb("lock", "").ForeignCommand(&command, "");
    EXPECT_THAT(
        std::string(line.Parse({"lock", "du", word}).status().message()),
        HasSubstr("put -- before the command"));
  }
}

TEST(CommandLineWordsTest, ABadValueIsNotBlamedOnTheDashes) {
  CommandLine line("tool", "");
  std::string acl;
  std::vector<std::string> command;
  line.AddVerb("lock", "")
      .ForeignCommand(&command, "")
      .Option("--acl", &acl, "ACL", "");
  EXPECT_THAT(
      line.Parse({"lock", "--acl", "", "--", "true"}).status().ToString(),
      HasSubstr("--acl: the value is empty"));
}

TEST_F(CommandLineTest, NamesForCompletion) {
  EXPECT_THAT(line_.VerbNames({}), ElementsAre("put", "group"));
  EXPECT_THAT(line_.VerbNames({"group"}), ElementsAre("list"));
  EXPECT_TRUE(line_.VerbNames({"nonsense"}).empty());
  EXPECT_THAT(line_.OptionNames({"put"}), testing::Contains("--version"));
}

TEST_F(CommandLineTest, WordsThatCli11InterpretsAreData) {
  ASSERT_TRUE(line_.Parse({"put", "/a", "++"}).ok());
  EXPECT_EQ(data_, "++");
  ASSERT_TRUE(line_.Parse({"put", "%%", "{}", "--tag={}"}).ok());
  EXPECT_EQ(path_, "%%");
  EXPECT_EQ(data_, "{}");
  EXPECT_THAT(tags_, ElementsAre("{}"));
  ASSERT_TRUE(line_.Parse({"group", "list", "--", "[a,b]", "[]", "--x="}).ok());
  EXPECT_THAT(names_, ElementsAre("[a,b]", "[]", "--x="));
}

TEST_F(CommandLineTest, AnEmptyValueIsAnError) {
  EXPECT_THAT(ErrorOf({"put", "/a", "--tag", ""}),
              HasSubstr("--tag: the value is empty"));
  EXPECT_THAT(ErrorOf({"put", "--tag=", "/a", "data"}),
              HasSubstr("--tag: the value is empty"));
  line_.AddVerb("drop", "").OptionalPositional("ID", &colour_, "");
  EXPECT_THAT(ErrorOf({"drop", ""}), HasSubstr("ID: the value is empty"));
}

TEST_F(CommandLineTest, UnitsAreConvertedOrEchoed) {
  ASSERT_TRUE(line_.Parse({"put", "/a", "--time=168", "--max-bytes=2k"}).ok());
  EXPECT_EQ(bytes_, 2048);
  EXPECT_THAT(line_.notes(), ElementsAre(HasSubstr("seconds: 2m48s")));
  ASSERT_TRUE(line_.Parse({"put", "/a", "--time=7d", "--max-bytes=-1"}).ok());
  EXPECT_EQ(bytes_, -1);
  EXPECT_TRUE(line_.notes().empty());
}

TEST_F(CommandLineTest, OtherNamesLeadToTheCommand) {
  ASSERT_TRUE(line_.Parse({"store", "/a"}).ok());
  EXPECT_EQ(path_, "/a");
  EXPECT_THAT(ErrorOf({"group", "show"}), HasSubstr("expected one of list"));
}

class ConfigOptionTest : public ::testing::Test {
 protected:
  // Returns the error, or "".
  std::string Parse(const std::string& text, const std::string& flag = "") {
    const std::string path = testing::TempDir() + "/conf";
    std::ofstream(path) << text;
    CommandLine line("server", "");
    line.global().Option("--dir", &directory_, "DIR", "").Require("--dir");
    line.AddConfigOption("");
    line.global()
        .Option("--join", &join_, "HOST:PORT,...", "")
        .Option("--election-ms", Number{&election_ms_}, "N", "")
        .Option("--limit", &limits_, "NAME=VALUE", "")
        .Flag("--fast", &fast_, "");
    std::vector<std::string> words = {"--config", path};
    if (!flag.empty()) words.push_back(flag);
    return std::string(line.Parse(words).status().message());
  }

  std::string directory_;
  std::string join_;
  int64_t election_ms_ = 0;
  std::vector<std::string> limits_;
  bool fast_ = false;
};

TEST_F(ConfigOptionTest, SetsWhatTheCommandLineDoesNot) {
  EXPECT_EQ(Parse("\xef\xbb\xbflimit = a=1, b=2\r\ndir = 'disk#2'\r\nfast\r\n"
                  "join = ['a:1', 'b:1']\r\nelection-ms = 1\r\nlimit = c=3",
                  "--election-ms=2s"),
            "");
  EXPECT_EQ(directory_, "disk#2");
  EXPECT_EQ(join_, "a:1,b:1");
  EXPECT_EQ(election_ms_, 2000);
  EXPECT_THAT(limits_, ElementsAre("a=1", "b=2", "c=3"));
  EXPECT_TRUE(fast_);
}

TEST_F(ConfigOptionTest, ErrorsNameTheLineAndTheOption) {
  EXPECT_THAT(Parse("dir = a\nfast\ndir = b"),
              HasSubstr("conf: line 3: dir is already set in line 1"));
  EXPECT_THAT(Parse("dir = a\nelection_ms = 1"),
              HasSubstr("line 2: unknown option \"election_ms\"; did you mean "
                        "election-ms?"));
  EXPECT_THAT(Parse("dir = a\nelection-ms = soon"),
              HasSubstr("line 2: --election-ms: expected"));
  EXPECT_THAT(Parse("dir = ''"),
              HasSubstr("line 1: --dir: the value is empty"));
  EXPECT_THAT(Parse("dir = [a, b]"), HasSubstr("line 1: dir: expected one"));
  EXPECT_THAT(Parse("dir"), HasSubstr("line 1: --dir: the value is empty"));
  EXPECT_THAT(Parse("fast"), HasSubstr("--dir is required"));
}

TEST(CommandLineWordsTest, BlamesAMistypedFirstWord) {
  CommandLine line("tool", "");
  std::string path;
  line.AddVerb("create", "").Positional("PATH", &path, "");
  line.AddVerb("topic", "").AddVerb("create", "");
  EXPECT_THAT(
      std::string(line.Parse({"topics", "create", "x"}).status().message()),
      HasSubstr("unknown command \"topics\"; did you mean topic?"));
  EXPECT_THAT(
      std::string(line.Parse({"create", "x", "topics"}).status().message()),
      HasSubstr("unexpected argument \"topics\""));
}

TEST(CommandLineWordsTest, TheFirstWordFollowsTheGlobalOptions) {
  CommandLine line("tool", "");
  std::string text;
  bool json = false;
  line.global().Option("--dir", &text, "DIR", "").Flag("--json", &json, "");
  line.AddVerb("get", "").Positional("PATH", &text, "");
  EXPECT_EQ(line.FirstWord({"get", "ls"}), "get");
  EXPECT_EQ(line.FirstWord({"--json", "-h", "gte"}), "gte");
  EXPECT_EQ(line.FirstWord({"--dir", "ls", "get"}), "get");
  EXPECT_EQ(line.FirstWord({"--dir=ls", "get"}), "get");
  EXPECT_EQ(line.FirstWord({"--dir", "get"}), std::nullopt);
  EXPECT_EQ(line.FirstWord({"--other", "get"}), std::nullopt);
  EXPECT_EQ(line.FirstWord({"--", "get"}), std::nullopt);
  // An option's value is not taken for a mistyped command.
  EXPECT_THAT(
      std::string(
          line.Parse({"--dir", "x", "get", "/a", "x"}).status().message()),
      HasSubstr("unexpected argument \"x\""));
}

TEST(CommandLineWordsTest, WarnsOfOptionsThatItTakesFromAForeignCommand) {
  const auto warnings = [](const std::vector<std::string>& arguments) {
    CommandLine line("tool", "");
    std::string text;
    std::vector<std::string> command;
    bool json = false;
    line.global().Flag("--json", &json, "");
    line.AddVerb("lock", "")
        .Positional("PATH", &text, "")
        .ForeignCommand(&command, "")
        .Option("--data", &text, "TEXT", "");
    EXPECT_TRUE(line.Parse(arguments).ok());
    return line.warnings();
  };
  EXPECT_THAT(
      warnings({"lock", "/l", "job", "--data", "job", "x", "--json"}),
      testing::ElementsAre(HasSubstr("--data as"), HasSubstr("--json as")));
  EXPECT_EQ(warnings({"lock", "/l", "job", "--data=1"}).size(), 1u);
  EXPECT_EQ(warnings({"lock", "/l", "--data", "1", "job", "-5"}).size(), 0u);
  EXPECT_EQ(warnings({"lock", "/l", "--", "job", "--json"}).size(), 0u);
  EXPECT_EQ(warnings({"lock", "/l", "--json"}).size(), 0u);
}

}  // namespace
}  // namespace quorate
