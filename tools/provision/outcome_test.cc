#include "tools/provision/outcome.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/failure.h"
#include "tools/provision/ensemble.h"

namespace quorate::tools {
namespace {

TEST(PauseForStoppedVoter, EndsOnceTheLeaderHasHeardTheVoterAgain) {
  const struct {
    uint32_t rule;
    const char* number;
    int64_t age_ms, elapsed_ms;
    bool asks_again;
  } cases[] = {
      {17, "contact_age_ms", 0, 0, true},
      {17, "contact_age_ms", 90, 400, false},
      {17, "contact_age_ms", 250, 400, true},  // a late packet
      {17, "contact_age_ms", 30'050, 30'000, true},
      {17, "min_voters", 3, 0, false},
      {12, "contact_age_ms", 0, 0, false},
  };
  for (const auto& each : cases) {
    coord::v1::ErrorDetail refusal;
    refusal.set_rule(each.rule);
    coord::v1::Number& number = *refusal.add_numbers();
    number.set_name(each.number);
    number.set_value(each.age_ms);
    EXPECT_EQ(PauseForStoppedVoter(refusal, absl::Milliseconds(each.elapsed_ms))
                  .has_value(),
              each.asks_again)
        << &each - cases;
  }
}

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

// Demands a certificate, from the first call of a poll or only from the second.
class DenyingEnsemble final : public Ensemble {
 public:
  explicit DenyingEnsemble(bool lists_members)
      : lists_members_(lists_members) {}

  absl::StatusOr<coord::v1::MembersResponse> Look() override {
    if (lists_members_) return coord::v1::MembersResponse();
    return denial_;
  }
  absl::StatusOr<coord::v1::ChangeMembershipResponse> Change(
      const coord::v1::ChangeMembershipRequest&) override {
    return denial_;
  }
  absl::StatusOr<coord::v1::ChangeStateResponse> StateOfChange(
      uint64_t) override {
    return denial_;
  }
  Answers AskAll(const std::vector<std::string>&) override { return {}; }
  absl::Time Now() const override { return now_; }
  void Sleep(absl::Duration duration) override { now_ += duration; }

 private:
  const bool lists_members_;
  const absl::Status denial_ = absl::UnauthenticatedError("give --tls-cert");
  absl::Time now_ = absl::UnixEpoch();
};

TEST(OutcomeTest, AMissingCertificateEndsTheWaitAtOnce) {
  for (const bool lists_members : {false, true}) {
    DenyingEnsemble ensemble(lists_members);
    const absl::Status status =
        AwaitOutcome(ensemble, 7, absl::Seconds(30), [&](absl::Duration pause) {
          ensemble.Sleep(pause);
          return absl::OkStatus();
        }).status();
    EXPECT_EQ(ensemble.Now(), absl::UnixEpoch());
    // The callers send the change again after any other kind of error.
    EXPECT_EQ(KindOf(status), "Timeout");
    EXPECT_THAT(std::string(status.message()),
                testing::ContainsRegex("was accepted.*give --tls-cert"));
  }
}

}  // namespace
}  // namespace quorate::tools
