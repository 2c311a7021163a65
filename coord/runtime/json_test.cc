#include "coord/runtime/json.h"

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace quorate {
namespace {

std::string Nested(size_t depth) {
  return std::string(depth, '[') + std::string(depth, ']');
}

TEST(JsonTest, PrintsKeysInInsertionOrder) {
  Json json = {{"z", 1}, {"a", {true, nullptr, 0.5}}, {"e", Json::array()}};
  json["m"]["n"] = std::vector<std::string>{"x", "y"};
  json["list"].push_back({{"k", "v"}});
  json["z"] = 2.0;
  EXPECT_EQ(json.dump(), R"({"z":2.0,"a":[true,null,0.5],"e":[],)"
                         R"("m":{"n":["x","y"]},"list":[{"k":"v"}]})");
  EXPECT_EQ(Json({{"a", {1}}}).dump(2), "{\n  \"a\": [\n    1\n  ]\n}");
}

TEST(JsonTest, KeepsAllBitsOfIntegers) {
  constexpr uint64_t kLargest = std::numeric_limits<uint64_t>::max();
  constexpr int64_t kSmallest = std::numeric_limits<int64_t>::min();
  const std::string text = "[18446744073709551615,-9223372036854775808]";
  EXPECT_EQ(Json({kLargest, kSmallest}).dump(), text);
  const Json parsed = Json::Parse(text).value();
  EXPECT_EQ(parsed[0].get<uint64_t>(), kLargest);
  EXPECT_EQ(parsed[1].get<int64_t>(), kSmallest);
  EXPECT_NE(parsed[0], kLargest - 1);
  EXPECT_NE(parsed[0], -1);
  EXPECT_EQ(Json(1u), 1.0);
}

TEST(JsonTest, ReplacesInvalidUtf8) {
  EXPECT_EQ(Json("\xC3\xA4\xFF\n").dump(), "\"\xC3\xA4\xEF\xBF\xBD\\n\"");
}

TEST(JsonTest, BoundsNesting) {
  EXPECT_TRUE(Json::Parse(Nested(Json::kMaxDepth)).ok());
  EXPECT_FALSE(Json::Parse(Nested(Json::kMaxDepth + 1)).ok());
  EXPECT_EQ(Json::Parse(Nested(1'000'000)).status().message(),
            "lists and objects are nested too deeply");
  EXPECT_TRUE(Json::Parse(Json(Nested(1'000)).dump()).ok()) << "a string";
}

TEST(JsonTest, RejectsDuplicateKeysOnRequest) {
  constexpr auto kReject = Json::DuplicateKeys::kReject;
  const std::string twice = R"({"a":1,"b":{"c":2},"a":3})";
  EXPECT_EQ(Json::Parse(twice).value().dump(), R"({"a":3,"b":{"c":2}})");
  EXPECT_EQ(Json::Parse(twice, kReject).status().message(),
            "the key \"a\" appears twice in one object");
  EXPECT_TRUE(Json::Parse(R"({"a":{"a":1,"b":2},"b":3})", kReject).ok());
}

// With quadratic time this would take many minutes.
TEST(JsonTest, ParsesLongListsAndObjects) {
  constexpr size_t kSize = 500'000;
  std::string list = "[{}";
  std::string object = R"({"0":0)";
  for (size_t i = 1; i < kSize; ++i) {
    list += ",{}";
    object += ",\"" + std::to_string(i) + "\":0";
  }
  EXPECT_EQ(Json::Parse(list + "]").value().size(), kSize);
  EXPECT_EQ(Json::Parse(object + "}").value().size(), kSize);
}

TEST(JsonTest, ReportsMalformedText) {
  for (const char* text : {"", "{", "[1,]", "1 2", "1e999", "\"\xFF\""}) {
    EXPECT_FALSE(Json::Parse(text).ok()) << text;
  }
}

TEST(JsonTest, ThrowsOnWrongTypeOrMissingKey) {
  const Json json = {{"text", "7"}, {"huge", 1e30}, {"list", {1, 2}}};
  EXPECT_THROW(json.at("absent"), Json::Error);
  EXPECT_THROW(json["text"].get<int>(), Json::Error);
  EXPECT_THROW(json["huge"].get<int64_t>(), Json::Error);
  EXPECT_THROW(json["list"][2], Json::Error);
  EXPECT_THROW(json["list"].items(), Json::Error);
  EXPECT_THROW(json.begin(), Json::Error);
  EXPECT_EQ(json["list"].get<std::vector<int>>(), (std::vector<int>{1, 2}));
}

}  // namespace
}  // namespace quorate
