#include "coord/runtime/tls/role_map.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

Principal Holder(const char* rules, const std::string& name) {
  Principal holder;
  holder.names = {"CN:other", name};
  return RoleMap::Parse(rules).value().Apply(holder, {"A.example", "::1"});
}

TEST(RoleMapTest, TheFirstMatchingRuleGivesTheRole) {
  constexpr char kRules[] =
      "client=dns:web.q.example; member:2=DNS:B.q.example; "
      "member=DNS:*.q.example;"
      "operator = URI:spiffe://example/admin/*;";
  EXPECT_EQ(Holder(kRules, "DNS:web.q.example").role, Role::kClient);
  EXPECT_TRUE(Holder(kRules, "DNS:b.q.example").MayHaveId(2));
  EXPECT_FALSE(Holder(kRules, "DNS:b.q.example").MayHaveId(3));
  EXPECT_TRUE(Holder(kRules, "DNS:c.q.example").MayHaveId(3));
  EXPECT_EQ(Holder(kRules, "DNS:c.q.example").role, Role::kMember);
  EXPECT_EQ(Holder(kRules, "URI:spiffe://example/admin/a").role,
            Role::kOperator);
  for (const char* name :
       {"DNS:a.b.q.example", "DNS:.q.example", "CN:c.q.example",
        "DNS:c.q.example.org", "URI:spiffe://example/admin/a/b"}) {
    EXPECT_EQ(Holder(kRules, name).role, Role::kClient) << name;
  }
}

TEST(RoleMapTest, AHostCountsOnlyByItsRuleAndOnlyIfAMemberIsThere) {
  EXPECT_EQ(Holder("member=host", "DNS:a.example").role, Role::kMember);
  EXPECT_EQ(Holder("member=host", "IP:::1").role, Role::kMember);
  EXPECT_EQ(Holder("member=host", "DNS:b.example").role, Role::kClient);
  EXPECT_EQ(Holder("member=host", "DNS:*.example").role, Role::kClient);
  EXPECT_EQ(Holder("", "DNS:a.example").role, Role::kClient);
}

TEST(RoleMapTest, AHostMakesNoMemberOfACertificateThatCallsItselfAClient) {
  const auto role = [](const char* rules) {
    Principal holder = Principal::Named("client:billing", "");
    holder.names = {"CN:client:billing", "DNS:a.example"};
    return RoleMap::Parse(rules).value().Apply(holder, {"a.example"}).role;
  };
  EXPECT_EQ(role("member=host"), Role::kClient);
  EXPECT_EQ(role("member=host;operator=CN:client:billing"), Role::kOperator);
}

TEST(RoleMapTest, RefusesARuleThatCanNeverGiveItsRole) {
  for (const char* rules :
       {"client=CN:operator:gone", "monitor=CN:operator:*",
        "client=CN:member:*", "broker:2=CN:broker:1", "operator=CN:monitor:a",
        "member=any;operator=CN:alice", "operator=CN:a;client=CN:a",
        "member=DNS:*.q.example;client=DNS:web*.q.example",
        "operator=IP:10.0.0.0/8"}) {
    EXPECT_THAT(std::string(RoleMap::Parse(rules).status().message()),
                testing::HasSubstr("--tls-roles: expected"))
        << rules;
  }
  for (const char* rules :
       {"operator=CN:operator:a", "operator=CN:client:a", "client=CN:*",
        "member=CN:a;member=CN:a", "operator=CN:alice;member=any",
        "member=DNS:*.example;client=DNS:*.q.example"}) {
    EXPECT_TRUE(RoleMap::Parse(rules).ok()) << rules;
  }
  EXPECT_EQ(Holder("monitor=DNS:p.example", "DNS:p.example").role,
            Role::kMonitor);
}

TEST(RoleMapTest, NamesAMalformedRule) {
  for (const char* rule :
       {"member", "members=CN:a", "operator:1=CN:a", "member:x=CN:a",
        "member=a.example", "broker=host", "member=DNS:", "member=DNS:*.*.a",
        "member=DNS:a,operator=CN:b"}) {
    EXPECT_THAT(std::string(RoleMap::Parse(rule).status().message()),
                testing::HasSubstr(rule));
  }
}

}  // namespace
}  // namespace quorate
