#include "tools/subtree/subtree_acls.h"

#include <functional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "coord/client/types.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/subtree/acl_rules.h"
#include "tools/subtree/pipeline.h"
#include "tools/subtree/testing/fake_tree_session.h"

namespace quorate::tools {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class SubtreeAclsTest : public testing::Test {
 protected:
  SubtreeAclsTest() {
    session_.Create("/t", team_);
    session_.Create("/t/a", team_);
  }

  // Widens the team's ACL, while another client acts once before `request`.
  std::string Widen(const std::string& request, std::function<void()> act) {
    session_.before_request = [&](const std::string& next) {
      if (next == request && act) std::exchange(act, nullptr)();
    };
    return SetSubtreeAcl(pipeline_, "/t", open_, AclChange{team_, open_})
        .status()
        .ToString();
  }

  std::string Check(const client::Acl& after) {
    return CheckNoPermissionKeptBelow(pipeline_, "/t", {team_, after})
        .ToString();
  }

  const client::Acl ann_ = {{client::kAllPermissions, "sasl", "ann"}};
  const client::Acl team_ = {ann_[0], {client::kWrite, "sasl", "bob"}};
  const client::Acl open_ = {{client::kAllPermissions, "world", "anyone"}};
  FakeTreeSession session_;
  const Pipeline pipeline_{session_, absl::Seconds(30)};
};

TEST_F(SubtreeAclsTest, RefusesWhatItFindsOrCannotSeeBelow) {
  EXPECT_THAT(Check(ann_), HasSubstr("sasl:bob could still write /t/a;"));
  session_.SetAcl("/t/a", ann_);
  session_.denied = {"ls /t/a", "stat /t/a"};
  EXPECT_EQ(Check(ann_), "OK") << "it has no children to hide";
  session_.denied = {"ls /t/a", "getacl /t/a"};
  EXPECT_THAT(Check(ann_), HasSubstr("you may not list /t/a,"));
  session_.denied = {"ls /t/a"};
  session_.Create("/t/a/b", ann_);
  EXPECT_THAT(Check(ann_), HasSubstr("you may not list /t/a,"));
  EXPECT_EQ(Check(open_), "OK") << "it takes nothing away";
}

TEST_F(SubtreeAclsTest, ReportsAChildThatInheritsTheOldAclAfterTheCheck) {
  session_.SetAcl("/t/a", ann_);
  const client::Stat checked = session_.GetAcl("/t")->stat;
  const auto check_again = [&] {
    const client::Stat written = *session_.Exists("/t");
    return CheckChildrenCreatedMeanwhile(pipeline_, "/t", {team_, ann_},
                                         checked, written)
        .ToString();
  };
  session_.denied = {"ls /t"};
  EXPECT_EQ(check_again(), "OK") << "the caller may shut itself out";
  session_.Create("/t/private", ann_);
  EXPECT_THAT(check_again(), HasSubstr("you may not list /t,"));
  session_.denied = {};
  EXPECT_EQ(check_again(), "OK");
  session_.Create("/t/late", team_);
  EXPECT_THAT(check_again(),
              AllOf(HasSubstr("/t has the new ACL"),
                    HasSubstr("sasl:bob could still write /t/late")));
}

TEST_F(SubtreeAclsTest, APrivateChildThatIsCreatedMeanwhileStaysPrivate) {
  EXPECT_THAT(Widen("setacl /t",
                    [&] {
                      session_.Create("/t/a/private", ann_);
                      session_.Create("/t/a/shared", team_);
                    }),
              HasSubstr("/t/a/private was left out"));
  EXPECT_EQ(session_.AclOf("/t/a/private"), ann_);
  EXPECT_EQ(session_.AclOf("/t/a/shared"), open_);
}

TEST_F(SubtreeAclsTest, AChildThatIsClosedAfterItsCheckStaysPrivate) {
  EXPECT_THAT(Widen("setacl /t/a", [&] { session_.SetAcl("/t/a", ann_); }),
              HasSubstr("/t/a was left out"));
  EXPECT_EQ(session_.AclOf("/t/a"), ann_);
}

TEST_F(SubtreeAclsTest, TheSameCommandOnAnotherHostIsNoObstacle) {
  EXPECT_EQ(Widen("setacl /t/a", [&] { session_.SetAcl("/t/a", open_); }),
            "OK");
}

TEST_F(SubtreeAclsTest, ReportsAZnodeThatIsCreatedAgainAfterItsCheck) {
  EXPECT_THAT(Widen("setacl /t/a",
                    [&] {
                      session_.Delete("/t/a");
                      session_.Create("/t/a", ann_);
                    }),
              HasSubstr("/t/a was created again"));
}

}  // namespace
}  // namespace quorate::tools
