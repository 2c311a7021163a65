#include <csignal>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/client/admin.h"
#include "coord/consensus/membership/admission.h"
#include "coord/offline/rescue.h"
#include "coord/runtime/json.h"
#include "coord/runtime/posix_file_system.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/restore_file.h"
#include "tools/kubernetes/agent.h"
#include "tools/kubernetes/api.h"
#include "tools/kubernetes/client_gate.h"
#include "tools/kubernetes/convergence.h"
#include "tools/kubernetes/departure.h"
#include "tools/kubernetes/pod.h"
#include "tools/kubernetes/release.h"
#include "tools/kubernetes/volume.h"
#include "tools/provision/testing/sim_ensemble.h"
#include "tools/provision/view.h"

namespace quorate::tools::kubernetes {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

Pod PodAt(int ordinal) {
  return *Pod::FromAddress(absl::StrCat("my-zk-", ordinal, ".a-b.svc:7400"));
}

TEST(PodTest, RecognisesOnlyAddressesOfItsStatefulSet) {
  EXPECT_EQ(PodAt(2).AddressOf(11), "my-zk-11.a-b.svc:7400");
  EXPECT_EQ(PodAt(2).OrdinalOf("my-zk-4.a-b.svc:07400"), 4);
  for (const char* other :
       {"zk-4.a-b.svc:7400", "my-zk-4.c.svc:7400", "a:1", ""})
    EXPECT_FALSE(PodAt(2).OrdinalOf(other).has_value()) << other;
}

// Member N runs in pod N - 1.
coord::v1::MembersResponse MembersOf(int voters, int learners, int leader) {
  coord::v1::MembersResponse members;
  members.set_leader_id(leader);
  members.mutable_limits()->set_min_voters(3);
  for (int ordinal = 0; ordinal < voters + learners; ++ordinal) {
    coord::v1::MemberInfo& member = *members.add_members();
    member.set_id(ordinal + 1);
    member.set_address(PodAt(0).AddressOf(ordinal));
    member.set_voter(ordinal < voters);
    member.set_last_heard_ms(0);
  }
  return members;
}

bool Never(int /*ordinal*/) { return false; }

std::vector<std::string> Describe(const Wanted& wanted,
                                  const coord::v1::MembersResponse& members) {
  std::vector<std::string> texts;
  for (const Proposal& each :
       ProposeChanges(PodAt(0), wanted, members, Never).changes)
    texts.push_back(each.description);
  return texts;
}

TEST(ConvergenceTest, LeavesASettledOrStoppedEnsembleAlone) {
  EXPECT_THAT(Describe({3}, MembersOf(3, 0, 1)), IsEmpty());
  EXPECT_THAT(Describe({0}, MembersOf(3, 1, 1)), IsEmpty());
}

TEST(ConvergenceTest, RemovesTheSilentVoterFirstAndTheLeaderLast) {
  auto members = MembersOf(6, 0, /*leader=*/4);
  members.mutable_members(5)->clear_last_heard_ms();
  EXPECT_THAT(
      Describe({3}, members),
      ElementsAre(StartsWith("remove voter 6"), StartsWith("remove voter 5"),
                  StartsWith("remove voter 4")));
}

TEST(ConvergenceTest, PromotesOnlyLearnersThatStayAndReplaceNobody) {
  auto members = MembersOf(3, 4, 1);
  members.mutable_members(3)->set_stands_in_for(9);
  members.mutable_members(6)->set_address("elsewhere:7400");
  EXPECT_THAT(Describe({5}, members),
              ElementsAre(StartsWith("promote learner 5"),
                          StartsWith("remove learner 6")));
}

TEST(ConvergenceTest, ABadLimitDoesNotPreventScalingBelowTheFloor) {
  const Proposals proposals = ProposeChanges(
      PodAt(0), {1, {"min_voters=3", "dead=1"}}, MembersOf(3, 0, 1), Never);
  EXPECT_THAT(std::string(proposals.bad_limit.message()), HasSubstr("dead"));
  EXPECT_EQ(proposals.changes.front().request.limits().min_voters(), 1);
  EXPECT_THAT(proposals.changes.back().description, StartsWith("remove"));
  EXPECT_TRUE(proposals.changes.back().request.allow_fewer());
}

// The ids of the voters whose removal the leader would accept.
std::vector<uint64_t> Removable(const coord::v1::MembersResponse& members,
                                const Proposals& proposals) {
  const EnsembleView view = ViewOf(members).value();
  std::vector<uint64_t> ids;
  for (const auto& [description, request] : proposals.changes) {
    consensus::MembershipChange change;
    change.change_id = 1;
    change.expected_version = request.expected_version();
    change.remove = {MemberId{request.remove(0)}};
    change.allow_fewer = request.allow_fewer();
    if (consensus::DecideAdmission(change, view.facts).outcome ==
        consensus::AdmissionDecision::Outcome::kAccepted) {
      ids.push_back(request.remove(0));
    }
  }
  return ids;
}

TEST(ConvergenceTest, KeepsTheLastSpareVoterForAsLongAsItsPodCanWait) {
  SimEnsemble sim({1, 2, 3, 4, 5}, consensus::Limits(), /*seed=*/1);
  const auto removable = [&](absl::FunctionRef<bool(int)> stops_soon) {
    sim.Advance(20'000);
    coord::v1::MembersResponse members = sim.Members().value();
    for (coord::v1::MemberInfo& member : *members.mutable_members())
      member.set_address(PodAt(0).AddressOf(static_cast<int>(member.id()) - 1));
    return Removable(members,
                     ProposeChanges(PodAt(0), {3}, members, stops_soon));
  };
  EXPECT_THAT(removable(Never), testing::UnorderedElementsAre(4, 5));
  sim.Stop(2);
  EXPECT_THAT(removable(Never), IsEmpty());
  EXPECT_THAT(removable([](int ordinal) { return ordinal == 4; }),
              ElementsAre(5));
  sim.Start(2);
  EXPECT_THAT(removable(Never), testing::UnorderedElementsAre(4, 5));
}

class FakeApi : public Api {
 public:
  absl::StatusOr<Json> Send(const std::string& method, const std::string&,
                            const std::string& resource,
                            const Json& body) override {
    if (!failure.ok()) return failure;
    if (method == "GET") {
      if (!objects.contains(resource)) return absl::NotFoundError(resource);
      return objects[resource];
    }
    if (refuses_writes) return absl::UnavailableError("down");
    if (method == "DELETE") {
      objects.erase(resource);
      return Json();
    }
    const std::string path =
        "configmaps/" + body["metadata"]["name"].get<std::string>();
    if (method == "POST" && objects.contains(path))
      return absl::AbortedError("exists");
    objects[path] = body;
    objects[path]["metadata"]["resourceVersion"] = "1";
    return body;
  }

  std::map<std::string, Json> objects;
  absl::Status failure;
  bool refuses_writes = false;
};

class ReleaseTest : public ::testing::Test {
 protected:
  static constexpr char kRecord[] = "configmaps/my-zk-founding";

  ReleaseTest() {
    Json& set = api_.objects["statefulsets/my-zk"];
    set["spec"]["replicas"] = 3U;
    set["status"]["updateRevision"] = "new";
    std::filesystem::remove_all(root_);
    std::filesystem::create_directory(root_);
  }

  std::string Directory(int ordinal) const {
    return absl::StrCat(root_, "/", ordinal);
  }
  std::string Recorded() {
    return api_.objects.at(kRecord)["data"]["ensemble"].get<std::string>();
  }
  void OrderRescue(const std::string& pod) {
    api_.objects[kRecord]["metadata"]["annotations"]["quorate/rescue"] = pod;
  }

  // Returns what the pod waits for, or "".
  std::string Prepare(int ordinal, const std::string& snapshot = "") {
    Release release(api_, PodAt(ordinal));
    const auto ask = [&](const std::vector<std::string>& addresses) {
      Answers answers;
      for (const std::string& address : addresses) {
        coord::v1::StatusResponse status;
        status.set_address(address);
        status.set_ensemble_id(others_ensemble_);
        answers[address] = status;
        if (!others_run_) answers[address] = silence_;
      }
      return answers;
    };
    Volume volume(
        console_, release,
        {Directory(ordinal), snapshot, false, ask, absl::ZeroDuration()});
    return std::string(volume.Prepare().message());
  }

  const std::string root_ = ::testing::TempDir() + "/volumes";
  std::ostringstream output_;
  Console console_{output_, output_};
  FakeApi api_;
  bool others_run_ = true;
  absl::Status silence_ = absl::UnavailableError("down");
  std::string others_ensemble_;
};

TEST_F(ReleaseTest, OnlyTheFirstPodFoundsAndOnlyOnce) {
  EXPECT_EQ(Prepare(1), "");
  EXPECT_FALSE(api_.objects.contains(kRecord));
  EXPECT_EQ(Prepare(0), "");
  const std::string ensemble = Recorded();
  EXPECT_EQ(Prepare(0), "");
  std::filesystem::remove_all(Directory(0));
  EXPECT_EQ(Prepare(0), "");
  EXPECT_FALSE(std::filesystem::exists(Directory(0)));
  EXPECT_EQ(Recorded(), ensemble);
}

TEST_F(ReleaseTest, ANewReleaseTakesClientsOnceAWriteHasTwoCopies) {
  ASSERT_EQ(Prepare(0), "");
  Release release(api_, PodAt(0));
  EXPECT_FALSE(release.OpenToClients(/*voters=*/1).value());
  EXPECT_TRUE(release.OpenToClients(/*voters=*/2).value());
  // A rescue leaves one voter, which must serve.
  EXPECT_TRUE(release.OpenToClients(/*voters=*/1).value());
}

TEST_F(ReleaseTest, AReleaseOfOneKeepsItsClientsWhenItIsScaledOut) {
  Json& replicas = api_.objects["statefulsets/my-zk"]["spec"]["replicas"];
  replicas = 1U;
  ASSERT_EQ(Prepare(0), "");
  Release release(api_, PodAt(0));
  EXPECT_TRUE(release.OpenToClients(/*voters=*/1).value());
  replicas = 3U;
  EXPECT_TRUE(release.OpenToClients(/*voters=*/1).value());
}

TEST_F(ReleaseTest, AFoundingThatIsRecordedLateIsStillNew) {
  api_.refuses_writes = true;
  ASSERT_EQ(Prepare(0), "down");
  api_.refuses_writes = false;
  ASSERT_EQ(Prepare(0), "");
  EXPECT_FALSE(Release(api_, PodAt(0)).OpenToClients(/*voters=*/1).value());
}

TEST_F(ReleaseTest, APodStopsSoonInTheLastHalfMinuteOfItsWait) {
  Release release(api_, PodAt(0));
  const absl::Time grace_end = absl::FromUnixSeconds(1'000);
  EXPECT_FALSE(release.StopsSoon(4, grace_end));
  Json& metadata = api_.objects["pods/my-zk-4"]["metadata"];
  EXPECT_FALSE(release.StopsSoon(4, grace_end));
  metadata["deletionTimestamp"] = "1970-01-01T00:16:40Z";
  EXPECT_FALSE(release.StopsSoon(4, grace_end - absl::Seconds(61)));
  EXPECT_TRUE(release.StopsSoon(4, grace_end - absl::Seconds(60)));
}

class MockAdmin : public client::AdminClient {
 public:
  using Part = coord::v1::SnapshotPart;

  MOCK_METHOD(absl::StatusOr<client::WriteResult>, Write, (client::Write),
              (override));
  MOCK_METHOD(absl::StatusOr<client::ReadResult>, Read,
              (client::Read, client::Consistency), (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::StatusResponse>, Status,
              (const std::string&), (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::MembersResponse>, Members, (),
              (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::ChangeMembershipResponse>,
              ChangeMembership, (const coord::v1::ChangeMembershipRequest&),
              (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::ChangeStateResponse>, ChangeState,
              (uint64_t), (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::CanStopResponse>, CanStop, (uint64_t),
              (override));
  MOCK_METHOD(absl::Status, TransferLeadership, (uint64_t, uint64_t),
              (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::TakeSnapshotResponse>, TakeSnapshot,
              (const std::string&), (override));
  MOCK_METHOD(absl::Status, SaveSnapshot,
              (const std::string&,
               const std::function<absl::Status(const Part&)>&),
              (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::DumpResponse>, Dump,
              (const std::string&, uint32_t), (override));
  MOCK_METHOD(const std::vector<std::string>&, endpoints, (),
              (const, override));
  MOCK_METHOD(client::Pin, pin, (), (const, override));
  MOCK_METHOD(absl::Status, Init,
              (const std::string&, const coord::v1::InitRequest&), (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::DumpResponse>, DumpMatching,
              (const std::string&, const coord::v1::DumpRequest&), (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::ResumeResponse>, Resume,
              (const std::string&, const coord::v1::ResumeRequest&),
              (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::MembersResponse>, MembersAt,
              (const std::string&), (override));
  MOCK_METHOD(absl::Status, Retire,
              (const std::string&, const coord::v1::RetireRequest&),
              (override));
  MOCK_METHOD(absl::Status, EndSession, (int64_t), (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::UsageResponse>, Usage,
              (const coord::v1::UsageRequest&), (override));
  MOCK_METHOD(absl::StatusOr<coord::v1::MembersResponse>, MembersWithHistory,
              (), (override));
};

TEST_F(ReleaseTest, TheAgentLogsWhyItsCertificateIsRefused) {
  MockAdmin admin;
  EXPECT_CALL(admin, Status).WillRepeatedly([](const std::string&) {
    EXPECT_EQ(std::raise(SIGTERM), 0);  // The agent ends after this round.
    return absl::UnauthenticatedError("the certificate has expired");
  });
  Release release(api_, PodAt(0));
  EXPECT_TRUE(RunAgent(console_, release, admin, /*port=*/0).ok());
  EXPECT_THAT(output_.str(), HasSubstr("the certificate has expired"));
}

class ClientGateTest : public ReleaseTest {
 protected:
  // Whether a pod that has just started opens to clients.
  bool Opens(const std::string& role, int voters) {
    coord::v1::StatusResponse status;
    status.set_role(role);
    MockAdmin admin;
    EXPECT_CALL(admin, Members).WillRepeatedly([voters] {
      return MembersOf(voters, /*learners=*/0, /*leader=*/1);
    });
    Release release(api_, PodAt(0));
    ClientGate gate(release, Directory(0));
    gate.Update(status, admin);
    return gate.is_open();
  }
};

TEST_F(ClientGateTest, StaysClosedUntilASecondMemberVotes) {
  ASSERT_EQ(Prepare(0), "");
  for (const absl::Status& api :
       {absl::OkStatus(), absl::UnavailableError("down")}) {
    api_.failure = api;
    EXPECT_FALSE(Opens("follower", /*voters=*/1));
    EXPECT_FALSE(Opens("leader", /*voters=*/1));
  }
  EXPECT_TRUE(Opens("follower", /*voters=*/2));
  EXPECT_TRUE(Opens("leader", /*voters=*/2));
  // The release may be scaled in to one replica later.
  EXPECT_TRUE(Opens("leader", /*voters=*/1));
}

TEST_F(ClientGateTest, AReleaseOfOneOpensWhileTheApiServerIsAway) {
  api_.objects["statefulsets/my-zk"]["spec"]["replicas"] = 1U;
  ASSERT_EQ(Prepare(0), "");
  api_.failure = absl::UnavailableError("down");
  EXPECT_TRUE(Opens("leader", /*voters=*/1));
}

TEST_F(ReleaseTest, FoundsNothingWhileAnotherVolumeMayHoldAnEnsemble) {
  others_run_ = false;
  EXPECT_THAT(Prepare(0), HasSubstr("waiting for my-zk-1"));
  others_run_ = true;
  others_ensemble_ = std::string(16, '\x11');
  EXPECT_EQ(Prepare(0), "");
  EXPECT_EQ(Recorded(), std::string(32, '1'));
  EXPECT_FALSE(std::filesystem::exists(Directory(0)));
}

TEST_F(ReleaseTest, WaitsForItsSnapshotInsteadOfFoundingAnEmptyTree) {
  EXPECT_THAT(Prepare(0, root_ + "/late"),
              HasSubstr("waiting for the snapshot"));
  EXPECT_FALSE(api_.objects.contains(kRecord));
}

TEST_F(ReleaseTest, DoesNotStartWithAnEnsembleThatIsNotTheRecordedOne) {
  api_.refuses_writes = true;
  EXPECT_EQ(Prepare(0), "down");
  api_.objects[kRecord]["data"]["ensemble"] = "another";
  EXPECT_THAT(Prepare(0), HasSubstr("expected the data of ensemble another"));
}

TEST_F(ReleaseTest, RescuesOneCopyAndSetsTheOthersAside) {
  ASSERT_EQ(Prepare(0), "");
  const std::string old = Recorded();
  for (const int ordinal : {1, 2})
    std::filesystem::copy(Directory(0), Directory(ordinal));
  OrderRescue("my-zk-2");
  EXPECT_THAT(Prepare(1), HasSubstr("waiting until"));
  EXPECT_THAT(Prepare(2), HasSubstr("needs all members stopped"));
  others_run_ = false;
  api_.refuses_writes = true;
  EXPECT_EQ(Prepare(2), "down");
  api_.refuses_writes = false;
  EXPECT_EQ(Prepare(2), "");
  const std::string rescued = Recorded();
  EXPECT_NE(rescued, old);
  EXPECT_EQ(Prepare(2), "");
  EXPECT_EQ(Recorded(), rescued);
  EXPECT_EQ(Prepare(1), "");
  EXPECT_FALSE(std::filesystem::exists(Directory(1)));
  EXPECT_TRUE(std::filesystem::exists(Directory(1) + "." + old));
}

TEST_F(ReleaseTest, DoesNotRescueWhileAMemberDeniesTheQuestion) {
  ASSERT_EQ(Prepare(0), "");
  OrderRescue("my-zk-0");
  others_run_ = false;
  silence_ = absl::UnauthenticatedError("another CA");
  EXPECT_THAT(Prepare(0), HasSubstr("cannot tell"));
}

TEST_F(ReleaseTest, ARescueInAnotherNamespaceIsADrill) {
  ASSERT_TRUE(FoundWithEmptyTree({.file = "",
                                  .directory = Directory(2),
                                  .address = "my-zk-2.production.svc:7400"})
                  .ok());
  ASSERT_EQ(Prepare(2), "");
  OrderRescue("my-zk-2");
  others_run_ = false;
  ASSERT_EQ(Prepare(2), "");
  const auto files = storage::MakePosixFileSystem();
  const auto copy = replica::StoppedMember::Open(
      *files, Directory(2), {.segment_bytes = 4 << 20}, {});
  ASSERT_TRUE(copy.ok()) << copy.status();
  EXPECT_THAT((*copy)->findings().configuration->replaced(), IsEmpty());
  EXPECT_EQ((*copy)->findings().Self()->address, PodAt(2).AddressOf(2));
}

TEST_F(ReleaseTest, DeletesOnlyOutdatedPodsWhoseMemberDoesNotRun) {
  ASSERT_EQ(Prepare(0), "");
  for (const int ordinal : {0, 1, 2}) {
    api_.objects["pods/" + PodAt(0).NameOf(ordinal)]["metadata"]["labels"]
                ["controller-revision-hash"] = ordinal == 2 ? "new" : "old";
  }
  api_.objects["pods/my-zk-1"]["status"] = *Json::Parse(
      R"({"containerStatuses":[{"name":"coordd","state":{"running":{}}}]})");
  EXPECT_THAT(*Release(api_, PodAt(1)).DeleteStuckPods(), IsEmpty());
  EXPECT_THAT(*Release(api_, PodAt(2)).DeleteStuckPods(),
              ElementsAre("my-zk-0"));
}

TEST_F(ReleaseTest, OnlyAVolumeWithDataStartsWithoutTheApiServer) {
  ASSERT_EQ(Prepare(0), "");
  api_.failure = absl::UnavailableError("away");
  EXPECT_EQ(Prepare(0), "");
  EXPECT_EQ(Prepare(1), "away");
}

TEST_F(ReleaseTest, AnOutageOfTheApiServerDoesNotLiftARefusal) {
  const auto expect_refusal = [&](const char* text) {
    EXPECT_THAT(Prepare(0), HasSubstr(text));
    api_.failure = absl::UnavailableError("away");
    EXPECT_EQ(Prepare(0), "away") << text;
    api_.failure = absl::OkStatus();
    api_.refuses_writes = false;
    api_.objects.erase(kRecord);
    EXPECT_EQ(Prepare(0), "");
  };
  api_.refuses_writes = true;
  expect_refusal("down");
  OrderRescue("undecided");
  expect_refusal("waiting until");
  api_.objects[kRecord]["data"]["ensemble"] = "another";
  expect_refusal("expected the data");
}

TEST_F(ReleaseTest, LeavesADamagedStateToTheMemberButNeverFoundsOverIt) {
  ASSERT_EQ(Prepare(0), "");
  std::ofstream(Directory(0) + "/state") << "damaged";
  EXPECT_EQ(Prepare(0), "");
  api_.objects.erase(kRecord);
  EXPECT_THAT(Prepare(0), HasSubstr("/state"));
}

class DepartureTest : public ReleaseTest {
 protected:
  DepartureTest() {
    for (int ordinal = 0; ordinal < 5; ++ordinal) Metadata(ordinal) = Json();
  }

  Json& Metadata(int ordinal) {
    return api_.objects["pods/" + PodAt(0).NameOf(ordinal)]["metadata"];
  }
  void Scale(unsigned replicas) {
    api_.objects["statefulsets/my-zk"]["spec"]["replicas"] = replicas;
  }
  void Delete(int ordinal, unsigned second, unsigned grace_seconds = 10) {
    Metadata(ordinal)["deletionGracePeriodSeconds"] = grace_seconds;
    Metadata(ordinal)["deletionTimestamp"] =
        absl::StrCat("2026-01-01T00:00:", second + grace_seconds, "Z");
  }

  // Returns those of `ordinals` whose turn it is.
  std::vector<int> Stopping(std::vector<int> ordinals, int voters) {
    const auto ask = [&](const std::vector<std::string>& addresses) {
      Answers answers;
      for (const std::string& address : addresses) {
        coord::v1::StatusResponse status;
        status.set_address(address);
        status.set_serving(!starting_.contains(address));
        answers[address] = status;
      }
      return answers;
    };
    std::erase_if(ordinals, [&](int ordinal) {
      Release release(api_, PodAt(ordinal));
      Departure departure(
          release, {ask, [&](const std::string&) { return has_service_; }});
      departure.Refresh();
      return !departure.release_stops() &&
             !departure.CheckTurn(MembersOf(voters, 0, 1)).ok();
    });
    return ordinals;
  }

  std::set<std::string> starting_;
  bool has_service_ = true;
};

TEST_F(DepartureTest, PodsTakeTurnsWhenScalingInIsUndone) {
  Scale(2);
  for (const int ordinal : {2, 3, 4}) Delete(ordinal, 0);
  EXPECT_THAT(Stopping({2, 3, 4}, 5), IsEmpty());
  Scale(5);
  EXPECT_THAT(Stopping({2, 3, 4}, 5), ElementsAre(3, 4));
  Metadata(4) = Json();
  starting_ = {PodAt(0).AddressOf(4)};
  EXPECT_THAT(Stopping({2}, 5), IsEmpty());
  starting_.clear();
  EXPECT_THAT(Stopping({2}, 5), ElementsAre(2));
}

TEST_F(DepartureTest, ThePodThatWasDeletedFirstStopsFirst) {
  Delete(0, 0, /*grace_seconds=*/50);
  Delete(2, 1);
  EXPECT_THAT(Stopping({0, 2}, 3), ElementsAre(0));
}

TEST_F(DepartureTest, OneOfTwoVotersWaitsOnlyIfAThirdIsWanted) {
  EXPECT_THAT(Stopping({1, 2}, 2), ElementsAre(2));
  Scale(2);
  EXPECT_THAT(Stopping({1}, 2), ElementsAre(1));
}

TEST_F(DepartureTest, ADenialAloneIsNoUninstallation) {
  api_.failure = absl::PermissionDeniedError("403");
  EXPECT_THAT(Stopping({0, 1, 2}, 3), ElementsAre(2));
  EXPECT_THAT(Stopping({0, 1}, 2), IsEmpty());
  has_service_ = false;
  EXPECT_THAT(Stopping({0, 1, 2}, 3), ElementsAre(0, 1, 2));
}

TEST_F(DepartureTest, NoPodWaitsBeforeARescue) {
  for (const int ordinal : {0, 1, 2}) Delete(ordinal, 0);
  OrderRescue("undecided");
  EXPECT_THAT(Stopping({0, 1, 2}, 3), ElementsAre(0, 1, 2));
}

}  // namespace
}  // namespace quorate::tools::kubernetes
