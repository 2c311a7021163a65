#include "tools/quorate/verbs/tree/multi_script.h"

#include <string>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/client/types.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

std::string ErrorOf(const std::string& text) {
  return std::string(ParseMulti(text).status().message());
}

TEST(MultiScriptTest, EveryOp) {
  const absl::StatusOr<std::vector<client::MultiOp>> ops = ParseMulti(
      "# a comment\n"
      "create /a \"x y\" --sequential --acl world:anyone:r\n"
      "\n"
      "set /b '' --version 3\n"
      "delete /c\n"
      "check /d --version 0\n"
      "check /e --czxid 3:17");
  ASSERT_TRUE(ops.ok()) << ops.status();
  ASSERT_EQ(ops->size(), 5u);
  const auto& create = std::get<client::Create>((*ops)[0]);
  EXPECT_EQ(create.path, "/a");
  EXPECT_EQ(create.data, "x y");
  EXPECT_EQ(create.mode, client::CreateMode::kPersistentSequential);
  EXPECT_EQ(create.acl.size(), 1u);
  const auto& set = std::get<client::SetData>((*ops)[1]);
  EXPECT_EQ(set.data, "");
  EXPECT_EQ(set.version, 3);
  EXPECT_EQ(std::get<client::Delete>((*ops)[2]).version, client::kAnyVersion);
  EXPECT_EQ(std::get<client::Check>((*ops)[3]).version, 0);
  EXPECT_EQ(std::get<client::Check>((*ops)[3]).czxid, 0u);
  EXPECT_EQ(std::get<client::Check>((*ops)[4]).czxid, uint64_t{3} << 32 | 17);
}

TEST(MultiScriptTest, TakesVersionsThatHaveWrappedAround) {
  const absl::StatusOr<std::vector<client::MultiOp>> ops = ParseMulti(
      "set /a b --version -2147483648\n"
      "delete /a --version=-5\n"
      "check /a --version -2");
  ASSERT_TRUE(ops.ok()) << ops.status();
  EXPECT_EQ(std::get<client::SetData>((*ops)[0]).version, -2147483648);
  EXPECT_EQ(std::get<client::Delete>((*ops)[1]).version, -5);
  EXPECT_EQ(std::get<client::Check>((*ops)[2]).version, -2);
}

TEST(MultiScriptTest, ErrorsNameTheLine) {
  EXPECT_THAT(ErrorOf("create /a\nmove /a /b"), StartsWith("line 2: "));
  EXPECT_THAT(ErrorOf("set /a"), HasSubstr("DATA is required"));
  EXPECT_THAT(ErrorOf("create a"), HasSubstr("invalid path"));
  EXPECT_THAT(ErrorOf("create /a --ttl 1s --ephemeral"),
              HasSubstr("use only one of"));
  EXPECT_THAT(ErrorOf("set /a 'b"), HasSubstr("not closed"));
  EXPECT_THAT(ErrorOf("check /a --version -1"), HasSubstr("match any version"));
  for (const char* czxid : {"17", "0:0"}) {
    EXPECT_THAT(ErrorOf(absl::StrCat("check /a --czxid ", czxid)),
                HasSubstr("such as 3:17"));
  }
  EXPECT_THAT(ErrorOf("check /a --czxid ''"), HasSubstr("the value is empty"));
  EXPECT_THAT(ErrorOf("# nothing"), HasSubstr("no op"));
}

TEST(MultiScriptTest, WarningsNameTheLine) {
  std::vector<std::string> warnings;
  ASSERT_TRUE(
      ParseMulti("create /a '' --ttl 5\nset /a {\"x\":1}", &warnings).ok());
  EXPECT_THAT(warnings, testing::ElementsAre(StartsWith("line 1: --ttl 5 "),
                                             StartsWith("line 2: {\"x\":1}")));
}

TEST(MultiScriptTest, AtMost4096Ops) {
  std::string text;
  for (int i = 0; i < 4096; ++i) absl::StrAppend(&text, "delete /a\n");
  EXPECT_TRUE(ParseMulti(text).ok());
  EXPECT_THAT(ErrorOf(text + "delete /a"), HasSubstr("at most 4096"));
}

}  // namespace
}  // namespace quorate::tools
