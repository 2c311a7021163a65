#include "tools/provision/outcome.h"

#include <cstdint>
#include <vector>

#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::tools {
namespace {

class JointStepTest : public testing::Test {
 protected:
  using Ids = std::vector<uint64_t>;

  void Append(const Ids& voters, const Ids& outgoing = {}) {
    coord::v1::PastConfiguration& past = *members_.add_history();
    past.set_version(members_.history_size());
    past.set_committed(true);
    past.mutable_voters()->Add(voters.begin(), voters.end());
    past.mutable_outgoing_voters()->Add(outgoing.begin(), outgoing.end());
  }

  // Returns 0 if there is no joint step.
  uint64_t VersionOf(const Ids& promote, const Ids& remove) const {
    coord::v1::ChangeMembershipRequest request;
    request.mutable_promote()->Add(promote.begin(), promote.end());
    request.mutable_remove()->Add(remove.begin(), remove.end());
    const JointStep joint = FindJointStep(members_, request);
    return joint ? joint->version() : 0;
  }

  coord::v1::MembersResponse members_;
};

TEST_F(JointStepTest, IsTheRequestsOwnAlsoAfterLaterChanges) {
  Append({1, 2, 3});
  Append({1, 2, 3, 4}, {1, 2, 3});
  Append({1, 2, 3, 4});
  Append({1, 2, 3, 5}, {1, 2, 3, 4});
  Append({1, 2, 3, 5});
  EXPECT_EQ(VersionOf({4}, {}), 2u);
  EXPECT_EQ(VersionOf({}, {4}), 4u);
  EXPECT_EQ(VersionOf({5}, {4}), 4u);
  EXPECT_EQ(VersionOf({}, {9}), 0u);  // a learner
  EXPECT_EQ(VersionOf({}, {}), 0u);   // new limits
}

TEST_F(JointStepTest, IsNotGuessed) {
  Append({1, 2, 3, 4});  // A snapshot has replaced what came before.
  EXPECT_EQ(VersionOf({4}, {}), 0u);
  Append({1, 2, 3, 4, 5}, {1, 2, 3, 4});
  members_.mutable_history(1)->set_committed(false);
  EXPECT_EQ(VersionOf({5}, {}), 0u);
}

}  // namespace
}  // namespace quorate::tools
