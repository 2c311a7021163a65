#include "coord/runtime/tls/gatekeeper.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <sstream>
#include <string>

#include "absl/time/clock.h"
#include "coord/runtime/tls/access.h"
#include "coord/runtime/tls/testing/test_authority.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr char kDump[] = "/quorate.coord.v1.Admin/Dump";

class GatekeeperTest : public testing::Test {
 protected:
  Remote Showing(const std::string& name) {
    return {"10.0.0.7:1", true,
            TlsSource::Open(ca.Issue(name)).value()->current()->pem().cert};
  }

  const TestAuthority ca;
  std::ostringstream log;
  server::Logger logger{server::LogLevel::kInfo, server::LogFormat::kText, log};
  const TlsFiles files = ca.Issue("member:1");
  std::unique_ptr<Gatekeeper> gatekeeper =
      std::make_unique<Gatekeeper>(TlsSource::Open(files).value(), logger);
};

TEST_F(GatekeeperTest, AdmitsPlaintextUntilTlsIsRequired) {
  Remote remote = {"10.0.0.7:1"};
  EXPECT_TRUE(gatekeeper->Admit(kDump, remote).ok());
  EXPECT_THAT(
      gatekeeper->Exposed({"127.0.0.1:1", "", "0.0.0.0:2", "127.example:3"}),
      ElementsAre("0.0.0.0:2", "127.example:3"));
  gatekeeper->RequireTls(true);
  EXPECT_TRUE(absl::IsUnauthenticated(gatekeeper->Admit(kDump, remote)));
  EXPECT_FALSE(gatekeeper->CheckClaim(kDump, remote, Role::kMember, 2).ok());
  EXPECT_TRUE(gatekeeper->Admit("/grpc.health.v1.Health/Check", remote).ok());
  EXPECT_THAT(gatekeeper->Exposed({"0.0.0.0:2"}), ElementsAre());
}

TEST_F(GatekeeperTest, JudgesAPortWithItsOwnPolicyByThatPolicy) {
  gatekeeper->SetOwnTlsPolicy("a:1", /*requires_tls=*/true);
  gatekeeper->SetOwnTlsPolicy("a:2", /*requires_tls=*/false);
  gatekeeper->SetOwnTlsPolicy("127.0.0.1:2", /*requires_tls=*/false);
  const std::vector<std::string> ports = {"a:1", "a:2", "127.0.0.1:2", "a:3"};
  EXPECT_THAT(gatekeeper->Exposed(ports), ElementsAre("a:2", "a:3"));
  gatekeeper->RequireTls(true);
  EXPECT_THAT(gatekeeper->Exposed(ports), ElementsAre("a:2"));
}

TEST_F(GatekeeperTest, AReservedMethodIsClosedToPlaintextAndToClients) {
  constexpr char kCall[] = "/quorate.coord.v1.Coord/Call";
  gatekeeper->Reserve(kCall);
  for (Remote remote : {Remote{"127.0.0.1:1"}, Showing("kafka")})
    EXPECT_TRUE(absl::IsPermissionDenied(gatekeeper->Admit(kCall, remote)));
  for (Remote remote : {Showing("operator:a"), Showing("broker:1")})
    EXPECT_TRUE(gatekeeper->Admit(kCall, remote).ok());
}

TEST_F(GatekeeperTest, AMonitorGetsTheStatusButNoData) {
  Remote remote = Showing("monitor:prometheus");
  EXPECT_TRUE(gatekeeper->Admit(kHttpPage, remote).ok());
  EXPECT_TRUE(gatekeeper->Admit("/quorate.coord.v1.Admin/Status", remote).ok());
  for (const absl::string_view method :
       std::initializer_list<absl::string_view>{
           kHttpZnode, kZooKeeperSession, kDump, "/quorate.coord.v1.Coord/Call",
           "/quorate.coord.v1.Coord/Session",
           "/quorate.broker.v1.Broker/Fetch"}) {
    EXPECT_TRUE(absl::IsPermissionDenied(gatekeeper->Admit(method, remote)))
        << method;
  }
}

TEST_F(GatekeeperTest, DeniesWhatTheTableDoesNotList) {
  Remote remote = Showing("operator:a");
  EXPECT_TRUE(gatekeeper->Admit(kDump, remote).ok());
  EXPECT_TRUE(absl::IsPermissionDenied(gatekeeper->Admit("/a.B/New", remote)));
}

TEST_F(GatekeeperTest, AuditsAFloodOfDenialsInFewLines) {
  Remote remote = Showing("kafka");
  for (int i = 0; i < 1000; ++i) {
    ASSERT_EQ(gatekeeper->Admit(kDump, remote).message(),
              "Admin/Dump needs a certificate with the role operator; found "
              "client:kafka");
  }
  gatekeeper.reset();
  EXPECT_THAT(log.str(), HasSubstr(R"(who="client:kafka" what="Admin/Dump" )"
                                   R"(from="10.0.0.7:1" verdict="denied)"));
  EXPECT_LT(std::ranges::count(log.str(), '\n'), 100);
}

TEST_F(GatekeeperTest, AuditsEachCallerAndVerdictOfARepeatedActionInFewLines) {
  for (int i = 0; i < 1000; ++i)
    gatekeeper->AuditRepeated(kInitMethod, {"10.0.0.7:1"}, "done");
  gatekeeper->AuditRepeated(kInitMethod, {"10.0.0.8:1"}, "done");
  gatekeeper->AuditRepeated(kInitMethod, {"10.0.0.7:1"}, "failed");
  gatekeeper.reset();
  EXPECT_THAT(log.str(), HasSubstr(R"(from="10.0.0.7:1" verdict="done")"));
  EXPECT_THAT(log.str(), HasSubstr(R"(from="10.0.0.8:1" verdict="done")"));
  EXPECT_THAT(log.str(), HasSubstr(R"(from="10.0.0.7:1" verdict="failed")"));
  EXPECT_LT(std::ranges::count(log.str(), '\n'), 100);
}

TEST_F(GatekeeperTest, TakesRenewedFilesOnlyIfTheyAreValidForTheSameServer) {
  const auto first = gatekeeper->credentials();
  const TlsFiles other = ca.Issue("member:2");
  std::filesystem::rename(other.cert, files.cert);
  std::filesystem::rename(other.key, files.key);
  absl::SleepFor(absl::Milliseconds(1500));
  EXPECT_EQ(gatekeeper->credentials(), first);

  ca.Issue("member:1", absl::Seconds(60));
  while (gatekeeper->credentials() == first)
    absl::SleepFor(absl::Milliseconds(20));
  gatekeeper.reset();
  EXPECT_THAT(log.str(), HasSubstr("expires soon"));
}

}  // namespace

}  // namespace quorate
