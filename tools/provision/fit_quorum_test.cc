#include "tools/provision/fit_quorum.h"

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/client/error_detail.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::tools {
namespace {

using coord::v1::MemberInfo;

constexpr auto kIsFit = MemberInfo::FITNESS_FIT;
constexpr auto kIsSilent = MemberInfo::FITNESS_SILENT;
constexpr auto kIsHung = MemberInfo::FITNESS_DISK_HUNG;

coord::v1::MembersResponse ReportOf(
    const std::vector<MemberInfo::Fitness>& voters) {
  coord::v1::MembersResponse members;
  for (const MemberInfo::Fitness fitness : voters) {
    MemberInfo& member = *members.add_members();
    member.set_id(members.members_size());
    member.set_address(absl::StrCat("m", member.id(), ":1"));
    member.set_voter(true);
    member.set_fitness(fitness);
  }
  return members;
}

TEST(FitQuorumTest, NeedsAMajorityOfFitVoters) {
  EXPECT_TRUE(CheckFitQuorum(ReportOf({kIsFit})).ok());
  EXPECT_TRUE(CheckFitQuorum(ReportOf({kIsFit, kIsHung, kIsFit})).ok());
  auto members = ReportOf({kIsFit, kIsHung, kIsSilent, kIsFit});
  members.mutable_members(3)->set_voter(false);
  EXPECT_THAT(std::string(CheckFitQuorum(members).message()),
              testing::ContainsRegex("voter 2 .* disk is hung.*voter 3 "));
}

TEST(FitQuorumTest, NeedsBothHalvesOfAJointConfiguration) {
  auto members = ReportOf({kIsFit, kIsHung, kIsFit});
  for (const int old : {0, 1})
    members.mutable_members(old)->set_outgoing_voter(true);
  EXPECT_FALSE(CheckFitQuorum(members).ok());
}

TEST(FitQuorumTest, AStopMustNotDependOnAVoterWithABadCertificate) {
  const auto members = ReportOf({kIsFit, kIsFit, kIsFit});
  Answers answers = {{"m3:1", absl::UnavailableError("a firewall")}};
  EXPECT_TRUE(CheckCertificatesAllowStop(members, 2, answers).ok());
  answers.at("m3:1") =
      client::StatusOfCall(static_cast<int>(absl::StatusCode::kUnavailable),
                           "TLS failed: expired", "");
  EXPECT_FALSE(CheckCertificatesAllowStop(members, 2, answers).ok());
  EXPECT_TRUE(CheckCertificatesAllowStop(members, 3, answers).ok());
  const auto five = ReportOf({kIsFit, kIsFit, kIsFit, kIsFit, kIsFit});
  EXPECT_TRUE(CheckCertificatesAllowStop(five, 2, answers).ok());
}

TEST(FitQuorumTest, VotersThatLagAreNotCalledUnableToStore) {
  constexpr auto kLags = MemberInfo::FITNESS_LAGGING;
  EXPECT_THAT(
      std::string(CheckFitQuorum(ReportOf({kIsFit, kLags, kIsHung})).message()),
      testing::HasSubstr("too many voters lag"));
}

}  // namespace
}  // namespace quorate::tools
