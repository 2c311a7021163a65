// What a private znode keeps from strangers: its new children, their names, and
// its quota.

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "coord/tree/acl.h"
#include "coord/tree/error.h"
#include "coord/tree/testing/test_member.h"
#include "coord/tree/txn/request.h"
#include "gtest/gtest.h"

namespace quorate::tree {
namespace {

class PrivacyTest : public testing::Test {
 protected:
  static CreateRequest WithoutAcl(std::string path) {
    return {
        .path = std::move(path), .data = "", .acl = {}, .inherits_acl = true};
  }
  void CreateAsAnn(std::string path, Acl acl) {
    const CreateRequest create = {
        .path = std::move(path), .data = "", .acl = std::move(acl)};
    ASSERT_EQ(member_.Ask(create, {ann_}).error(), ErrorCode::kOk);
  }
  Acl AclAt(const std::string& path) {
    const Tree& tree = member_.state().tree();
    const Znode* node = tree.Find(path);
    return node == nullptr ? Acl() : *tree.AclOf(*node);
  }

  const Identity ann_ = {"digest", "ann:hash"};
  const Identity bob_ = {"x509", "CN=bob"};
  const Identity anyone_ = {"world", "anyone"};
  const Acl only_ann_ = {{kAllPermissions, ann_}};
  TestMember member_;
};

TEST_F(PrivacyTest, AZnodeWithoutAnAclGetsItsParents) {
  member_.Ask(WithoutAcl("/open"), {ann_});
  EXPECT_EQ(AclAt("/open"), OpenAcl());
  CreateAsAnn("/a", only_ann_);
  member_.Ask(MultiRequest{{WithoutAcl("/a/b"), WithoutAcl("/a/b/c")}},
              {ann_, bob_});
  EXPECT_EQ(AclAt("/a/b/c"), only_ann_);
  CreateAsAnn("/a/named", OpenAcl());
  EXPECT_EQ(AclAt("/a/named"), OpenAcl());
}

TEST_F(PrivacyTest, TheCreatorCanUseItsZnodeButCannotSeeOthersHashes) {
  const Acl drop_box = {{kAllPermissions, ann_}, {kRead | kCreate, anyone_}};
  CreateAsAnn("/drop", drop_box);
  member_.Ask(WithoutAcl("/drop/b"),
              {{"ip", "10.0.0.7"}, bob_, {kRoleScheme, "operator"}});
  Acl expected = drop_box;
  expected.push_back({kAllPermissions & ~kAdmin, bob_});
  EXPECT_EQ(AclAt("/drop/b"), expected);

  CreateAsAnn("/plain", {{kCreate, anyone_}});
  member_.Ask(WithoutAcl("/plain/b"), {bob_});
  EXPECT_EQ(AclAt("/plain/b"),
            (Acl{{kCreate, anyone_}, {kAllPermissions, bob_}}));
}

TEST_F(PrivacyTest, WithoutALoginAnUnusableZnodeIsRefused) {
  CreateAsAnn("/drop", {{kRead | kCreate, anyone_}});
  EXPECT_EQ(member_.Ask(WithoutAcl("/drop/a")).error(), ErrorCode::kNoAuth);
  CreateAsAnn("/drop/a", OpenAcl());
  EXPECT_EQ(member_.Ask(WithoutAcl("/drop/a")).error(), ErrorCode::kNodeExists);
}

TEST_F(PrivacyTest, AZnodeThatAMultiRenewsKeepsItsAcl) {
  CreateAsAnn("/lock", only_ann_);
  const MultiRequest renewal = {{DeleteRequest{"/lock"}, WithoutAcl("/lock")}};
  EXPECT_EQ(member_.Ask(renewal, {bob_}).error(), ErrorCode::kOk);
  EXPECT_EQ(AclAt("/lock"), only_ann_);
}

TEST_F(PrivacyTest, AnAclCanNameTwoRoles) {
  CreateAsAnn("/a", {{kAllPermissions, {kRoleScheme, "broker"}}});
  const SetDataRequest set = {"/a", "x"};
  EXPECT_EQ(member_.Ask(set, {{kRoleScheme, "broker"}}).error(),
            ErrorCode::kOk);
  EXPECT_EQ(member_.Ask(set, {{kRoleScheme, "operator"}}).error(),
            ErrorCode::kNoAuth);
  EXPECT_FALSE(ResolveAcl("/a", {{kRead, {kRoleScheme, "client"}}}, {}).ok());
  EXPECT_FALSE(
      ResolveAcl("/a", {{kRead, {"auth", ""}}}, {{kRoleScheme, "broker"}})
          .ok());
}

TEST_F(PrivacyTest, ARefusedDeletionNamesOnlyWhatTheCallerMayList) {
  CreateAsAnn("/drop", {{kCreate | kDelete, anyone_}, {kRead, bob_}});
  CreateAsAnn("/drop/hidden", only_ann_);
  CreateAsAnn("/drop/hidden/card", only_ann_);
  const DeleteRecursiveRequest all = {"/drop"};
  const absl::Status refusal = member_.Ask(all).status;
  EXPECT_EQ(ErrorPathOf(refusal), "/drop");
  EXPECT_EQ(refusal.message().find("hidden"), std::string::npos);
  EXPECT_EQ(ErrorPathOf(member_.Ask(all, {bob_}).status), "/drop/hidden");
}

TEST_F(PrivacyTest, LiftingAHardQuotaNeedsTheRightToWrite) {
  const std::string limits = "/zookeeper/quota/a/zookeeper_limits";
  CreateAsAnn("/a", only_ann_);
  member_.Create("/zookeeper/quota/a");
  const CreateRequest quota = MakeCreate(limits, "count=-1;countHardLimit=1");
  ASSERT_EQ(member_.Ask(quota, {ann_}).error(), ErrorCode::kOk);
  for (const RequestBody& lift : std::vector<RequestBody>{
           DeleteRequest{limits}, SetDataRequest{limits, "count=-1"},
           DeleteRecursiveRequest{"/zookeeper/quota/a"}}) {
    EXPECT_EQ(member_.Ask(lift, {bob_}).error(), ErrorCode::kNoAuth);
  }
  EXPECT_EQ(member_.Ask(DeleteRequest{limits}, {ann_}).error(), ErrorCode::kOk);

  ASSERT_EQ(member_.Ask(quota, {ann_}).error(), ErrorCode::kOk);
  Request as_in_zookeeper;
  as_in_zookeeper.body = DeleteRequest{limits};
  as_in_zookeeper.from_zookeeper_port = true;
  EXPECT_EQ(member_.Ask(as_in_zookeeper).error(), ErrorCode::kOk);
}

}  // namespace
}  // namespace quorate::tree
