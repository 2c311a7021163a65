#include "tests/faults/site/site.h"

#include <signal.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "coord/client/admin.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/namespace_links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/links/proxy_links.h"

namespace quorate::faults {
namespace {

// Only a failing test waits so long.
constexpr absl::Duration kPatience = absl::Seconds(60);

std::string Runfile(const std::string& path) {
  const char* sources = std::getenv("TEST_SRCDIR");
  const char* workspace = std::getenv("TEST_WORKSPACE");
  QUORATE_CHECK(sources != nullptr && workspace != nullptr);
  return absl::StrCat(sources, "/", workspace, "/", path);
}

bool Eventually(const std::function<bool()>& is_so) {
  const absl::Time deadline = absl::Now() + kPatience;
  while (absl::Now() < deadline) {
    if (is_so()) return true;
    absl::SleepFor(absl::Milliseconds(20));
  }
  return false;
}

// Of the kernel's own, if the target that runs this wants them.
absl::StatusOr<std::unique_ptr<Links>> MakeLinks() {
  if (std::getenv("QUORATE_NAMESPACES") != nullptr) return MakeNamespaceLinks();
  return MakeProxyLinks(1);
}

class SiteTest : public testing::Test {
 protected:
  void Make(int members, int brokers) {
    absl::StatusOr<std::unique_ptr<Links>> links = MakeLinks();
    if (!links.ok()) GTEST_SKIP() << links.status();
    const std::string directory =
        absl::StrCat(testing::TempDir(), "/site-", getpid());
    std::filesystem::remove_all(directory);
    ASSERT_TRUE(std::filesystem::create_directories(directory));
    absl::StatusOr<std::unique_ptr<Site>> site =
        Site::Make({.directory = directory,
                    .coordd = Runfile("coord/server/coordd"),
                    .brokerd = Runfile("broker/server/brokerd"),
                    .members = members,
                    .brokers = brokers,
                    .libfaulty = library_},
                   *std::move(links));
    ASSERT_TRUE(site.ok()) << site.status();
    site_ = *std::move(site);
  }

  void Open(int members, int brokers) {
    Make(members, brokers);
    if (site_ == nullptr) return;
    absl::Status status = site_->Found(kPatience);
    if (status.ok()) status = site_->OpenBrokers(kPatience);
    ASSERT_TRUE(status.ok()) << status;
  }

  // The member that leads and serves in an epoch above this one; kClients: none
  // does.
  Node FindLeader(uint32_t above) const {
    for (const Node member : site_->Members()) {
      const absl::StatusOr<coord::v1::StatusResponse> seen =
          site_->LookAtMember(member);
      if (seen.ok() && seen->role() == "leader" && seen->serving() &&
          seen->epoch() > above) {
        return member;
      }
    }
    return kClients;
  }

  std::string library_ = Runfile("tests/faults/preload/libfaulty.so");
  std::unique_ptr<Site> site_;
};

TEST_F(SiteTest, TheLibraryIsLoadedFromAnyPathAndMissedAfterARestart) {
  const std::string copy = testing::TempDir() + "/a space:and a colon.so";
  std::filesystem::copy_file(library_, copy);
  library_ = copy;
  ASSERT_NO_FATAL_FAILURE(Open(1, 0));
  EXPECT_EQ(site_->CheckLibraryLoaded(), absl::OkStatus());
  ASSERT_TRUE(site_->Kill(1).ok());
  std::filesystem::remove(copy);
  ASSERT_TRUE(site_->Start(1).ok());
  ASSERT_EQ(site_->AwaitServing({1}, kPatience), absl::OkStatus());
  EXPECT_FALSE(site_->CheckLibraryLoaded().ok());
}

TEST_F(SiteTest, ASiteDoesNotOpenWithoutTheLibrary) {
  library_ = "/dev/null";
  ASSERT_NO_FATAL_FAILURE(Make(1, 0));
  const absl::Status status = site_->Found(kPatience);
  EXPECT_NE(status.message().find("member 1 has not loaded /dev/null"),
            std::string::npos)
      << status;
}

TEST_F(SiteTest, ALeaderThatIsHeardByNobodyIsFollowedByAnother) {
  ASSERT_NO_FATAL_FAILURE(Open(3, 0));
  if (IsSkipped()) return;
  const Node old = FindLeader(0);
  ASSERT_NE(old, kClients);
  const uint32_t epoch = site_->LookAtMember(old)->epoch();
  for (const Node other : site_->Members()) {
    if (other == old) continue;
    ASSERT_TRUE(site_->links().Set(old, other, {.cut = true}).ok());
  }
  Node leader = kClients;
  ASSERT_TRUE(Eventually([&] {
    leader = FindLeader(epoch);
    return leader != kClients;
  }));
  EXPECT_NE(leader, old);
  ASSERT_TRUE(site_->links().Heal().ok());
  const absl::Status status = site_->AwaitServing(site_->Members(), kPatience);
  EXPECT_TRUE(status.ok()) << status;
}

TEST_F(SiteTest, ANodeIsPausedKilledAndStartedAgain) {
  ASSERT_NO_FATAL_FAILURE(Open(1, 0));
  ASSERT_TRUE(site_->Pause(1).ok());
  EXPECT_EQ(site_->StateOf(1), NodeState::kPaused);
  EXPECT_NE(site_->PidOf(1), 0);
  ASSERT_TRUE(site_->Resume(1).ok());
  EXPECT_EQ(site_->StateOf(1), NodeState::kRunning);
  ASSERT_TRUE(site_->Kill(1).ok());
  EXPECT_EQ(site_->StateOf(1), NodeState::kStopped);
  EXPECT_EQ(site_->PidOf(1), 0);
  ASSERT_TRUE(site_->Start(1).ok());
  absl::Status status = site_->AwaitServing({1}, kPatience);
  EXPECT_TRUE(status.ok()) << status;
  status = site_->Stop(1, kPatience);
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(site_->StateOf(1), NodeState::kStopped);
  ASSERT_TRUE(site_->Wipe(1).ok());
  EXPECT_FALSE(std::filesystem::exists(site_->DataDirectoryOf(1)));
}

TEST_F(SiteTest, WhatEndsByItselfIsToldFromWhatWasStopped) {
  ASSERT_NO_FATAL_FAILURE(Open(1, 0));
  ASSERT_EQ(kill(site_->PidOf(1), SIGABRT), 0);
  ASSERT_TRUE(
      Eventually([&] { return site_->StateOf(1) == NodeState::kEnded; }));
  const std::optional<End> end = site_->EndOf(1);
  ASSERT_TRUE(end.has_value());
  EXPECT_EQ(end->exit_code, 128 + SIGABRT);
  EXPECT_NE(end->last_words, "");
  EXPECT_TRUE(site_->MemberEndpoints().empty());
}

TEST_F(SiteTest, NobodyWaitsForAMemberThatHasStoppedForGood) {
  ASSERT_NO_FATAL_FAILURE(Open(1, 0));
  const std::string address = site_->DirectAddressOf(1);
  coord::v1::RetireRequest request;
  request.set_ensemble_id(site_->LookAtMember(1).value().ensemble_id());
  const auto admin = client::AdminClient::Create({.endpoints = {address}});
  ASSERT_TRUE(admin.value()->Retire(address, request).ok());
  const absl::Status status = site_->AwaitServing({1}, kPatience);
  EXPECT_TRUE(absl::IsInternal(status)) << status;
  EXPECT_EQ(site_->StateOf(1), NodeState::kRunning);
}

TEST_F(SiteTest, AJoinedMemberIsPromoted) {
  ASSERT_NO_FATAL_FAILURE(Open(3, 1));
  const absl::StatusOr<Node> joined = site_->Join();
  ASSERT_TRUE(joined.ok()) << joined.status();
  EXPECT_EQ(*joined, 4);
  EXPECT_TRUE(Eventually([&] {
    const absl::StatusOr<coord::v1::StatusResponse> seen =
        site_->LookAtMember(*joined);
    return seen.ok() &&
           (seen->role() == "follower" || seen->role() == "leader");
  }));
  const Node broker = site_->Brokers().front();
  ASSERT_TRUE(site_->Kill(broker).ok());
  ASSERT_TRUE(site_->Start(broker).ok());
  const absl::Status status = site_->AwaitServing({broker}, kPatience);
  EXPECT_TRUE(status.ok()) << status;
}

}  // namespace
}  // namespace quorate::faults
