// Each breakage does what its name says, and without one the same program is
// sound.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "broker/server/testing/test_broker.h"
#include "coord/base/check.h"
#include "coord/client/admin.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/end_to_end/client/ensemble.h"
#include "tests/faults/preload/control.h"

namespace quorate::faults {
namespace {

using client::Create;
using client::CreateMode;
using client::Session;

// By breakage; empty: none.
EnsembleOptions Broken(const std::string& breakage) {
  return {.program = "tests/faults/broken/coordd_broken",
          .environment = [breakage](size_t, const std::string&) {
            std::vector<std::string> variables;
            if (!breakage.empty()) {
              variables.push_back(absl::StrCat("QUORATE_BROKEN=", breakage));
            }
            return variables;
          }};
}

// Whether a member answers a linearizable read while it can ask nobody.
bool ReadsAlone(const std::string& breakage) {
  Ensemble ensemble(3, Broken(breakage));
  client::SessionOptions options = ensemble.OptionsOf({0});
  options.only_endpoints = true;
  options.call_timeout_ms = 3'000;
  const std::unique_ptr<Session> session = ensemble.Open(options);
  EXPECT_TRUE(session->GetData("/").ok());
  ensemble.Pause(1);
  ensemble.Pause(2);
  return session->GetData("/").ok();
}
TEST(Broken, StaleReads) {
  EXPECT_TRUE(ReadsAlone("stale-reads"));
  EXPECT_FALSE(ReadsAlone(""));
}

// How many of ten acknowledged writes are there after a kill -9.
size_t LeftAfterKill(const std::string& breakage) {
  Ensemble ensemble(1, Broken(breakage));
  {
    const std::unique_ptr<Session> session = ensemble.Open();
    for (int i = 0; i < 10; ++i) {
      EXPECT_TRUE(
          session->Write(Create{.path = absl::StrCat("/acknowledged", i)})
              .ok());
    }
    ensemble.Kill(0);
    ensemble.Start(0);
  }
  const auto found = ensemble.Open()->GetChildren("/");
  EXPECT_TRUE(found.ok()) << found.status();
  size_t left = 0;
  for (const std::string& name : found->names) {
    left += name.starts_with("acknowledged") ? 1 : 0;
  }
  return left;
}
TEST(Broken, EarlyAcks) {
  EXPECT_LT(LeftAfterKill("early-acks"), 10u);
  EXPECT_EQ(LeftAfterKill(""), 10u);
}

// How many of 300 creations a watcher is told of whose connection breaks often.
size_t ToldOverReconnects(const std::string& breakage) {
  Ensemble ensemble(1, Broken(breakage));
  const std::unique_ptr<Session> writer = ensemble.Open();
  const std::unique_ptr<Session> watcher = ensemble.Open();
  absl::Mutex mutex;
  std::set<std::string> told;
  EXPECT_TRUE(watcher
                  ->AddWatch("/", client::WatchKind::kRecursive,
                             [&](const client::Event& event) {
                               const absl::MutexLock lock(&mutex);
                               told.insert(event.path);
                             })
                  .ok());
  for (int i = 0; i < 300; ++i) {
    if (i % 5 == 0) watcher->BreakConnection();
    EXPECT_TRUE(writer->Write(Create{.path = absl::StrCat("/n", i)}).ok());
  }
  // Behind the events.
  EXPECT_TRUE(watcher->Exists("/n299").ok());
  const absl::MutexLock lock(&mutex);
  return told.size();
}
TEST(Broken, LostWatches) {
  EXPECT_LT(ToldOverReconnects("lost-watches"), 300u);
  EXPECT_EQ(ToldOverReconnects(""), 300u);
}

// Whether a watcher is notified when the data of a znode changes.
bool NotifiesOfChange(const std::string& breakage) {
  Ensemble ensemble(1, Broken(breakage));
  std::atomic<bool> notified = false;
  const std::unique_ptr<Session> session = ensemble.Open();
  EXPECT_TRUE(session->Write(Create{.path = "/a"}).ok());
  EXPECT_TRUE(session
                  ->AddWatch("/a", client::WatchKind::kRecursive,
                             [&](const client::Event&) { notified = true; })
                  .ok());
  EXPECT_TRUE(session->Write(client::SetData{.path = "/a", .data = "1"}).ok());
  EXPECT_TRUE(session->Exists("/a").ok());  // behind the event
  return notified;
}
TEST(Broken, SilentChanges) {
  EXPECT_FALSE(NotifiesOfChange("silent-changes"));
  EXPECT_TRUE(NotifiesOfChange(""));
}

// How many znodes one creation makes while the disk is so slow that the member
// asks its leader again.
size_t MadeByOne(const std::string& breakage) {
  const absl::StatusOr<std::unique_ptr<Control>> control =
      Control::Make(absl::StrCat(testing::TempDir(), "/slow", breakage));
  QUORATE_CHECK(control.ok());
  EnsembleOptions options = Broken(breakage);
  options.environment = [&, added = options.environment](
                            size_t member, const std::string& folder) {
    std::vector<std::string> variables = added(member, folder);
    const std::string library = absl::StrCat(
        std::getenv("TEST_SRCDIR"), "/", std::getenv("TEST_WORKSPACE"),
        "/tests/faults/preload/libfaulty.so");
    for (std::string& variable :
         (*control)->Environment({library, folder, ""})) {
      variables.push_back(std::move(variable));
    }
    return variables;
  };
  Ensemble ensemble(1, options);
  client::SessionOptions patient = ensemble.Options();
  patient.timeout_ms = 60'000;
  const std::unique_ptr<Session> session = ensemble.Open(patient);
  // Without a reported loss, a member resends only after ten seconds.
  (*control)->SetSyncDelay(absl::Seconds(11));
  const auto created = session->Write(
      Create{.path = "/once-", .mode = CreateMode::kPersistentSequential});
  EXPECT_TRUE(created.ok()) << created.status();
  (*control)->Heal();
  EXPECT_TRUE(session->Write(Create{.path = "/end"}).ok());
  const auto found = session->GetChildren("/");
  EXPECT_TRUE(found.ok()) << found.status();
  size_t made = 0;
  for (const std::string& name : found->names) {
    made += name.starts_with("once-") ? 1 : 0;
  }
  return made;
}
TEST(Broken, DoubleWrites) {
  EXPECT_GT(MadeByOne("double-writes"), 1u);
  EXPECT_EQ(MadeByOne(""), 1u);
}

// Whether a multi is applied that checks for a version that is long gone.
bool PassesStaleCheck(const std::string& breakage) {
  Ensemble ensemble(1, Broken(breakage));
  const std::unique_ptr<Session> session = ensemble.Open();
  EXPECT_TRUE(session->Write(Create{.path = "/fence"}).ok());
  EXPECT_TRUE(
      session->Write(client::SetData{.path = "/fence", .data = "1"}).ok());
  return session
      ->Write(client::Multi{{client::Check{.path = "/fence", .version = 0},
                             Create{.path = "/late"}}})
      .ok();
}
TEST(Broken, NoFencing) {
  EXPECT_TRUE(PassesStaleCheck("no-fencing"));
  EXPECT_FALSE(PassesStaleCheck(""));
}

// Whether a znode is ever shown as it was before its latest change.
bool ShowsOldState(const std::string& breakage) {
  Ensemble ensemble(1, Broken(breakage));
  const std::unique_ptr<Session> session = ensemble.Open();
  EXPECT_TRUE(session->Write(Create{.path = "/changed"}).ok());
  EXPECT_TRUE(session->Exists("/changed").ok());
  EXPECT_TRUE(
      session->Write(client::SetData{.path = "/changed", .data = "1"}).ok());
  bool old = false;
  for (int i = 0; i < 20; ++i) {
    const auto stat = session->Exists("/changed");
    EXPECT_TRUE(stat.ok()) << stat.status();
    old = old || (stat.ok() && stat->version == 0);
  }
  return old;
}
TEST(Broken, OldReads) {
  EXPECT_TRUE(ShowsOldState("old-reads"));
  EXPECT_FALSE(ShowsOldState(""));
}

// Whether an ephemeral is there when its session is closed.
bool OutlivesSession(const std::string& breakage) {
  Ensemble ensemble(1, Broken(breakage));
  const std::unique_ptr<Session> owner = ensemble.Open();
  EXPECT_TRUE(
      owner->Write(Create{.path = "/mine", .mode = CreateMode::kEphemeral})
          .ok());
  EXPECT_TRUE(owner->Close().ok());
  return ensemble.Open()->Exists("/mine").ok();
}
TEST(Broken, LastingEphemerals) {
  EXPECT_TRUE(OutlivesSession("lasting-ephemerals"));
  EXPECT_FALSE(OutlivesSession(""));
}

// Whether a voter would go without a joint configuration.
bool ChangesInOneStep(const std::string& breakage) {
  const Ensemble ensemble(3, Broken(breakage));
  const auto admin =
      client::AdminClient::Create({.endpoints = ensemble.endpoints()});
  QUORATE_CHECK(admin.ok());
  uint64_t voter = 0;
  std::string next;
  // Refused until the members have known each other for a while.
  EXPECT_TRUE(broker::Eventually([&] {
    coord::v1::ChangeMembershipRequest plan;
    plan.set_dry_run(true);
    plan.add_remove(++voter % 3 + 1);
    plan.set_allow_fewer(true);
    const auto answer = (*admin)->ChangeMembership(plan);
    if (answer.ok()) next = answer->configuration();
    return !next.empty();
  }));
  return !absl::StrContains(next, "joint");
}
TEST(Broken, OneStepChanges) {
  EXPECT_TRUE(ChangesInOneStep("one-step-changes"));
  EXPECT_FALSE(ChangesInOneStep(""));
}

// How many messages a broker has of one that was sent twice.
size_t StoredOfOne(const std::string& breakage) {
  Ensemble ensemble(1);
  // Its process takes our environment.
  if (!breakage.empty()) setenv("QUORATE_BROKEN", breakage.c_str(), 1);
  broker::TestBroker broker(
      1, ensemble.endpoints(),
      absl::StrCat(std::getenv("TEST_SRCDIR"), "/",
                   std::getenv("TEST_WORKSPACE"),
                   "/tests/faults/broken/brokerd_broken"));
  EXPECT_EQ(broker.Bootstrap(), 0) << broker.process().Stderr();
  broker.Start();
  unsetenv("QUORATE_BROKEN");
  EXPECT_TRUE(broker.WaitUntilReady()) << broker.process().Stderr();
  EXPECT_TRUE(
      broker::Eventually([&] { return broker.CreateTopic("orders", 1).ok(); }));
  const absl::StatusOr<uint64_t> producer = broker.InitProducer();
  EXPECT_TRUE(producer.ok()) << producer.status();
  EXPECT_TRUE(broker::Eventually([&] {
    return broker.Produce("orders", 0, *producer, 0, "message").ok();
  }));
  EXPECT_TRUE(broker.Produce("orders", 0, *producer, 0, "message").ok());
  const auto stored = broker.Fetch("orders", 0);
  EXPECT_TRUE(stored.ok()) << stored.status();
  return stored->size();
}
TEST(Broken, DoubleMessages) {
  EXPECT_GT(StoredOfOne("double-messages"), 1u);
  EXPECT_EQ(StoredOfOne(""), 1u);
}

}  // namespace
}  // namespace quorate::faults
