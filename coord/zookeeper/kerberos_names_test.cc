#include "coord/zookeeper/kerberos_names.h"

#include <string>

#include "gtest/gtest.h"

namespace quorate::zookeeper {
namespace {

std::string Named(const NamingOptions& options, const std::string& principal) {
  return KerberosNames::Parse(options, "HOME")
      .value()
      .NameOf(principal)
      .value_or("refused");
}

TEST(KerberosNamesTest, OnlyTheDefaultRealmIsShortened) {
  const NamingOptions both = {.removes_host = true, .removes_realm = true};
  EXPECT_EQ(Named({}, "hbase/a@HOME"), "hbase/a@HOME");
  EXPECT_EQ(Named({.removes_host = true}, "hbase/a@HOME"), "hbase@HOME");
  EXPECT_EQ(Named(both, "hbase/a@HOME"), "hbase");
  EXPECT_EQ(Named(both, " hbase @HOME"), " hbase ");
  EXPECT_EQ(Named(both, "hbase@OTHER"), "hbase@OTHER");
  EXPECT_EQ(Named(both, "hbase/a@OTHER"), "hbase/a@OTHER");
  for (const char* odd : {"a\\@HOME@OTHER", "a/b/c@HOME", "@HOME", "a"})
    EXPECT_EQ(Named(both, odd), "refused") << odd;
}

TEST(KerberosNamesTest, TheFirstRuleThatMatchesDecides) {
  const NamingOptions options = {
      R"(RULE:[1:$1@$0](.*@\QA.ORG\E$)s/@\QA.ORG\E$// )"
      R"(RULE:[2:$1-$2](nn-.*)s/n/m/g RULE:[2:$1@$0](x@.*) DEFAULT)",
      true, true};
  EXPECT_EQ(Named(options, "ann@A.ORG"), "ann");
  EXPECT_EQ(Named(options, "ann@AxORG"), "ann@AxORG");
  EXPECT_EQ(Named(options, "nn/one@OTHER"), "mm-ome");
  EXPECT_EQ(Named(options, "x/one@HOME"), "x/one@HOME");
  EXPECT_EQ(Named(options, "y/one@HOME"), "y");
}

TEST(KerberosNamesTest, AMalformedRuleIsRefused) {
  for (const char* rules : {"DEFAULT x", "RULE:[:$1]", "RULE:[1:$1]([)"})
    EXPECT_FALSE(KerberosNames::Parse({rules}, "HOME").ok()) << rules;
}

}  // namespace
}  // namespace quorate::zookeeper
