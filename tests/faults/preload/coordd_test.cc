// Real members whose disks and clocks fail.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "gtest/gtest.h"
#include "tests/end_to_end/client/ensemble.h"
#include "tests/faults/preload/control.h"

namespace quorate::faults {
namespace {

using client::Create;
using client::Session;

// An ensemble with a control for each member.
class FaultyEnsemble {
 public:
  explicit FaultyEnsemble(size_t members) {
    std::string pattern = absl::StrCat(testing::TempDir(), "/controls-XXXXXX");
    QUORATE_CHECK(mkdtemp(pattern.data()) != nullptr);
    for (size_t i = 0; i < members; ++i) {
      absl::StatusOr<std::unique_ptr<Control>> control =
          Control::Make(absl::StrCat(pattern, "/", i));
      QUORATE_CHECK(control.ok());
      controls_.push_back(*std::move(control));
    }
    ensemble_ = std::make_unique<Ensemble>(
        members,
        EnsembleOptions{.environment = [this](size_t member,
                                              const std::string& folder) {
          const std::string library = absl::StrCat(
              std::getenv("TEST_SRCDIR"), "/", std::getenv("TEST_WORKSPACE"),
              "/tests/faults/preload/libfaulty.so");
          return controls_[member]->Environment({library, folder, ""});
        }});
  }

  Ensemble& operator*() { return *ensemble_; }
  Ensemble* operator->() { return ensemble_.get(); }
  Control& control(size_t member) { return *controls_[member]; }

 private:
  std::vector<std::unique_ptr<Control>> controls_;
  std::unique_ptr<Ensemble> ensemble_;
};

// Creates `count` znodes, one after the other.
void CreateMany(Session& session, const std::string& prefix, int count) {
  for (int i = 0; i < count; ++i) {
    const auto created =
        session.Write(Create{.path = absl::StrCat(prefix, i), .data = "x"});
    ASSERT_TRUE(created.ok()) << prefix << i << ": " << created.status();
  }
}

TEST(Coordd, WhatItHasAcknowledgedSurvivesALossOfPower) {
  FaultyEnsemble ensemble(1);
  for (uint64_t seed = 0; seed < 6; ++seed) {
    const std::string prefix = absl::StrCat("/n", seed, "-");
    {
      const std::unique_ptr<Session> session = ensemble->Open();
      CreateMany(*session, prefix, 50);
      // Some are under way when the power goes.
      for (int i = 50; i < 80; ++i) {
        session->AsyncWrite(Create{.path = absl::StrCat(prefix, i)},
                            [](const auto&) {});
      }
      ensemble->Kill(0);
      const absl::StatusOr<Loss> loss = ensemble.control(0).LoseUnsynced(seed);
      ASSERT_TRUE(loss.ok()) << loss.status();
      ensemble->Start(0);
    }
    const std::unique_ptr<Session> session = ensemble->Open();
    for (int i = 0; i < 50; ++i) {
      const auto found = session->Exists(absl::StrCat(prefix, i));
      EXPECT_TRUE(found.ok()) << "seed " << seed << ": " << found.status();
    }
  }
}

TEST(Coordd, WritesGoOnWhenAFullDiskHasRoomAgain) {
  FaultyEnsemble ensemble(1);
  const std::unique_ptr<Session> session = ensemble->Open();
  ASSERT_TRUE(session->Write(Create{.path = "/a"}).ok());
  ensemble.control(0).SetDiskFull(true);
  // More than the segments that were prepared can take.
  for (int i = 0; i < 40; ++i) {
    session->AsyncWrite(
        client::SetData{.path = "/a", .data = std::string(500'000, 'x')},
        [](const auto&) {});
  }
  while (ensemble.control(0).struck().refused_for_space == 0) {
    absl::SleepFor(absl::Milliseconds(5));
  }
  ensemble.control(0).Heal();
  absl::Status status;
  do {
    status = session->Write(Create{.path = "/b"}).status();
  } while (client::IsError(status, "DiskFull"));
  EXPECT_TRUE(status.ok()) << status;
}

// Sets the clocks of the first `jumping` of three members.
void WriteOverJump(size_t jumping, absl::Duration offset) {
  SCOPED_TRACE(
      absl::StrCat(jumping, " members set by ", absl::FormatDuration(offset)));
  FaultyEnsemble ensemble(3);
  const std::unique_ptr<Session> session = ensemble->Open();
  CreateMany(*session, "/before", 20);
  for (size_t i = 0; i < jumping; ++i) {
    ensemble.control(i).SetClockOffset(offset);
  }
  CreateMany(*session, "/after", 200);
  // Also over an election and new connections.
  for (size_t i = 0; i < 3; ++i) {
    ensemble->Kill(i);
    CreateMany(*session, absl::StrCat("/without", i, "-"), 20);
    ensemble->Start(i);
    CreateMany(*session, absl::StrCat("/with", i, "-"), 20);
  }
}

TEST(Coordd, OneClockIsSetForward) { WriteOverJump(1, absl::Hours(5)); }
TEST(Coordd, OneClockIsSetBack) { WriteOverJump(1, -absl::Hours(5)); }
TEST(Coordd, AllClocksAreSetForward) { WriteOverJump(3, absl::Hours(5)); }
TEST(Coordd, AllClocksAreSetBack) { WriteOverJump(3, -absl::Hours(5)); }

}  // namespace
}  // namespace quorate::faults
