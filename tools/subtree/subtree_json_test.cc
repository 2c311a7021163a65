#include "tools/subtree/subtree_json.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

using ::testing::HasSubstr;

std::string ErrorOf(const std::string& znodes) {
  return ParseSubtree(R"({"format": 1, "znodes": [)" + znodes + "]}")
      .status()
      .ToString();
}

TEST(SubtreeJsonTest, WritesWhatItReadsWithParentsFirst) {
  const absl::StatusOr<Subtree> subtree = ParseSubtree(R"({"znodes": [
      {"path": "/a/b-c", "ttl_ms": 5},
      {"path": "/a/b/c", "data_base64": "/w==", "container": true},
      {"data": "ä\n", "path": "/a/b"},
      {"path": "/a", "acl": "world:anyone:r"}], "format": 1})");
  ASSERT_TRUE(subtree.ok()) << subtree.status();
  EXPECT_EQ(FormatSubtree(*subtree, false), R"({"format":1,"znodes":[
{"path":"/a","data":"","acl":"world:anyone:r"},
{"path":"/a/b","data":"ä\n"},
{"path":"/a/b/c","data_base64":"/w==","container":true},
{"path":"/a/b-c","data":"","ttl_ms":5}
]}
)");
}

TEST(SubtreeJsonTest, CarriesCountersAndNullData) {
  const std::string text = R"({"format":1,"znodes":[
{"path":"/q","data":null,"version":-5,"acl_version":2,"sequence":15}
]}
)";
  const Subtree subtree = ParseSubtree(text).value();
  EXPECT_EQ(subtree[0].restoration, (client::Restoration{-5, 2, 15, true}));
  EXPECT_EQ(FormatSubtree(subtree, false), text);
  for (const std::string bad :
       {"2147483648", "-2147483649", "4294967296", "18446744073709551615",
        "1.5", "\"010\"", "\"1,000\"", "\"\"", "true", "null"}) {
    EXPECT_THAT(ErrorOf(R"({"path": "/a", "sequence": )" + bad + "}"),
                HasSubstr("a whole number of 32 bits"));
  }
}

TEST(SubtreeJsonTest, ReadsWholeNumbersAsTemplatesWriteThem) {
  const absl::StatusOr<Subtree> subtree = ParseSubtree(R"({"format": "1",
      "znodes": [{"path": "/q", "version": "-5", "acl_version": -2.0,
                  "sequence": " 15.0", "ttl_ms": 3e4,
                  "acl": [{"scheme": "world", "id": "anyone",
                           "permissions": "1"}]}]})");
  ASSERT_TRUE(subtree.ok()) << subtree.status();
  const client::Create& znode = subtree->front();
  EXPECT_EQ(znode.restoration, (client::Restoration{-5, -2, 15}));
  EXPECT_EQ(znode.ttl_ms, 30'000);
  EXPECT_EQ(znode.acl.at(0).permissions, 1u);
  for (const std::string bad : {"-1", "4294967297", "1.5", "\"r\""}) {
    EXPECT_THAT(ErrorOf(R"({"path": "/a", "acl": [{"scheme": "world",
                            "id": "anyone", "permissions": )" +
                        bad + "}]}"),
                HasSubstr("permissions as a bit set"));
  }
}

TEST(SubtreeJsonTest, RefusesWhatItWouldHaveToGuess) {
  EXPECT_THAT(ErrorOf(""), HasSubstr("at least one znode"));
  EXPECT_THAT(ErrorOf(R"({"path": "/a"}, {"path": "/a/b", "Data": ""})"),
              HasSubstr("znode number 2: \"Data\": unknown key"));
  EXPECT_THAT(ErrorOf(R"({"path": "/a", "data": 5})"), HasSubstr("a string"));
  EXPECT_THAT(ErrorOf(R"({"path": "/a", "data": "", "data_base64": ""})"),
              HasSubstr("not both"));
  EXPECT_THAT(ErrorOf(R"({"path": "/a", "data_base64": "*"})"),
              HasSubstr("expected base64"));
  EXPECT_THAT(ErrorOf(R"({"path": "/a", "ttl_ms": 0})"), HasSubstr("positive"));
  EXPECT_THAT(ErrorOf(R"({"path": "a"})"), HasSubstr("invalid path"));
  EXPECT_THAT(ErrorOf(R"({"path": "/"}, {"path": "/"})"), HasSubstr("twice"));
  EXPECT_THAT(ErrorOf(R"({"path": "/a"}, {"path": "/a/b/c"})"),
              HasSubstr("/a/b, the parent of /a/b/c, is not listed"));
  EXPECT_THAT(
      ParseSubtree(R"({"format": 2, "znodes": []})").status().ToString(),
      HasSubstr("expected format 1, found 2"));
}

}  // namespace
}  // namespace quorate::tools
