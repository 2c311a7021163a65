#include "tools/subtree/acl_rules.h"

#include <cstddef>
#include <optional>
#include <string>

#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "coord/client/types.h"
#include "gtest/gtest.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

// Unlike ParseAcl(), this takes any text for a digest's hash.
client::Acl LaxAcl(absl::string_view text) {
  client::Acl acl;
  for (const absl::string_view part : absl::StrSplit(text, ',')) {
    const std::string entry(part);
    const size_t first = entry.find(':');
    const size_t last = entry.rfind(':');
    acl.push_back(
        {ParseAcl("world:anyone" + entry.substr(last))->front().permissions,
         entry.substr(0, first), entry.substr(first + 1, last - first - 1)});
  }
  return acl;
}

std::string EntryText(const std::optional<client::AclEntry>& entry) {
  return entry ? FormatAcl({*entry}) : "";
}

struct AclRuleCase {
  const char* before;
  const char* after;
  const char* below;
  const char* found;  // empty: the descendant is no obstacle
};

constexpr char kAnnAcl[] = "digest:ann:1:cdrwa";
constexpr char kAnnAndBobAcl[] = "digest:ann:1:cdrwa,digest:bob:2:cdrwa";
constexpr char kOpenAclText[] = "world:anyone:cdrwa";

TEST(AclRulesTest, AChangeThatOnlyWidensTakesNothingAway) {
  const char* const cases[][2] = {
      {kAnnAcl, kAnnAcl},
      {kAnnAcl, kAnnAndBobAcl},
      {kAnnAndBobAcl, kOpenAclText},
      {"sasl:a:rw", "sasl:a:w,world:anyone:r"},
      {"sasl:super:r", "sasl:kafka:r"},
      {"role:broker:r", "role:broker:rw,role:operator:a"},
      {"ip:10.1.0.0/16:r", "ip:10.0.0.0/8:r"},
      {"ip:10.1.2.3:r", "ip:10.1.2.3/32:r"},
      {"ip:10.9.9.9/8:r", "ip:10.0.0.0/8:r"},
      {"ip:10.0.0.0/8:r", "ip:10.128.0.0/9:r,ip:10.0.0.0/9:r"},
      {"ip:fd00::1:r", "ip:fd00::/8:r"},
  };
  for (const auto& [before, after] : cases) {
    const AclChange change = {LaxAcl(before), LaxAcl(after)};
    EXPECT_FALSE(TakesAway(change)) << before << " to " << after;
    EXPECT_EQ(EntryText(FindKeptPermission(change, LaxAcl(kOpenAclText))), "");
  }
}

constexpr AclRuleCase kKeptCases[] = {
    // Each permission counts, but only one that was taken away.
    {kOpenAclText, "world:anyone:drwa", kOpenAclText, "world:anyone:c"},
    {kOpenAclText, "world:anyone:crwa", kOpenAclText, "world:anyone:d"},
    {kOpenAclText, "world:anyone:cdwa", kOpenAclText, "world:anyone:r"},
    {kOpenAclText, "world:anyone:cdra", kOpenAclText, "world:anyone:w"},
    {kOpenAclText, "world:anyone:cdrw", kOpenAclText, "world:anyone:a"},
    {"world:anyone:ra", "world:anyone:a", "world:anyone:cdwa", ""},
    {"digest:bob:2:rw,world:anyone:r", "world:anyone:r", "digest:bob:2:rw",
     "digest:bob:2:w"},
    // Everybody includes each user.
    {kAnnAndBobAcl, kAnnAcl, "world:anyone:r", "world:anyone:r"},
    {kOpenAclText, kAnnAcl, "sasl:carol:w", "sasl:carol:w"},
    {kOpenAclText, kAnnAcl, kAnnAcl, ""},
    // Another user's permissions were not taken away.
    {kAnnAndBobAcl, kAnnAcl, "digest:carol:3:cdrwa", ""},
    {"x509:CN=a:r", "x509:CN=b:r", "x509:CN=c:r", ""},
    {"role:broker:r", kAnnAcl, "role:operator:r", ""},
    {"sasl:super:r", kAnnAcl, "sasl:kafka:r", "sasl:kafka:r"},
    // A hidden digest may be any password of its user.
    {kAnnAcl, "digest:ann:9:cdrwa", "digest:ann:x:r", "digest:ann:x:r"},
    {kAnnAndBobAcl, kAnnAcl, "digest:bob:x:r", "digest:bob:x:r"},
    {kAnnAndBobAcl, kAnnAcl, "digest:ann:x:r", ""},
    // One client has an address, a role and logins at once.
    {kAnnAndBobAcl, kAnnAcl, "ip:10.0.0.0/8:w", "ip:10.0.0.0/8:w"},
    {"x509:CN=a:w", kAnnAcl, "role:operator:w", "role:operator:w"},
    {"role:operator:w", "x509:CN=a:w", "role:operator:w", "role:operator:w"},
    {"role:operator:w", "x509:CN=a:w", "x509:CN=a:w", ""},
    // Ranges count by their addresses.
    {"ip:10.0.0.0/8:r", "ip:10.0.0.0/16:r", "ip:10.0.0.0/8:r",
     "ip:10.0.0.0/8:r"},
    {"ip:10.0.0.0/8:r", "ip:10.0.0.0/16:r", "ip:10.1.0.1:r", "ip:10.1.0.1:r"},
    {"ip:10.0.0.0/8:r", "ip:10.0.0.0/16:r", "ip:10.0.7.0/24:r", ""},
    {"ip:10.0.0.0/8:r", "ip:10.0.0.0/16:r", "ip:11.0.0.0/8:r", ""},
    {"ip:10.0.0.1:r", kAnnAcl, "ip:0.0.0.0/0:r", "ip:0.0.0.0/0:r"},
    {"ip:10.0.0.0/8:r", "ip:10.0.0.0/9:r,ip:10.0.0.1/9:r", "ip:10.0.0.0/8:r",
     "ip:10.0.0.0/8:r"},
    {"ip:::1:r", "ip:0.0.0.0/0:r", "ip:::1:r", "ip:::1:r"},
    {"world:anyone:r", "ip:0.0.0.0/0:r", "world:anyone:r", "world:anyone:r"},
};

TEST(AclRulesTest, FindsWhoKeepsBelowWhatTheTopTakesAway) {
  for (const auto& [before, after, below, found] : kKeptCases) {
    SCOPED_TRACE(testing::Message() << before << " to " << after);
    const AclChange change = {LaxAcl(before), LaxAcl(after)};
    EXPECT_TRUE(TakesAway(change));
    EXPECT_EQ(EntryText(FindKeptPermission(change, LaxAcl(below))), found)
        << "above " << below;
  }
}

constexpr AclRuleCase kGainedCases[] = {
    {kAnnAcl, kOpenAclText, kAnnAcl, ""},
    {"sasl:a:r,sasl:b:r", kOpenAclText, "sasl:b:r,sasl:a:r", ""},
    {kAnnAcl, kAnnAndBobAcl, kAnnAndBobAcl, ""},
    {kAnnAcl, kAnnAndBobAcl, kOpenAclText, ""},
    {kAnnAndBobAcl, kAnnAndBobAcl, kAnnAcl, "digest:bob:2:cdrwa"},
    {kAnnAcl, "digest:ann:1:rw", "digest:ann:1:ra", "digest:ann:1:w"},
    {kAnnAcl, "digest:ann:1:r", "digest:ann:x:r", "digest:ann:1:r"},
    {kAnnAcl, "world:anyone:r", kAnnAndBobAcl, "world:anyone:r"},
    {kAnnAcl, "role:operator:r", "x509:CN=a:r", "role:operator:r"},
    {kAnnAcl, "ip:10.1.0.0/16:r", "ip:10.0.0.0/8:r", ""},
    {kAnnAcl, "ip:10.0.0.0/8:r", "ip:10.0.0.0/16:r", "ip:10.0.0.0/8:r"},
};

TEST(AclRulesTest, FindsWhoGainsOnADescendantWithAnAclOfItsOwn) {
  for (const auto& [before, after, below, found] : kGainedCases) {
    const AclChange change = {LaxAcl(before), LaxAcl(after)};
    EXPECT_EQ(EntryText(FindGainedPermission(change, LaxAcl(below))), found)
        << before << " to " << after << " above " << below;
  }
}

}  // namespace
}  // namespace quorate::tools
