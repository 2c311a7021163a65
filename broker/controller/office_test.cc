// The promises of the registration, the election and the fenced writer, also
// when another broker comes first or a call fails.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/notification.h"
#include "broker/controller/bootstrap.h"
#include "broker/controller/election.h"
#include "broker/controller/fenced_writer.h"
#include "broker/controller/leadership.h"
#include "broker/controller/registration.h"
#include "broker/controller/testing/overtaken_session.h"
#include "broker/image/znodes.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "gtest/gtest.h"
#include "tests/end_to_end/client/ensemble.h"

namespace quorate::broker {
namespace {

class ScriptedSession final : public OvertakenSession {
 public:
  explicit ScriptedSession(client::Session& session)
      : OvertakenSession(session, [] {}) {}

  // Both count reads and writes from now on; the next one is number 1.
  void BeforeCall(int number, std::function<void()> action) {
    calls_until_action_ = number;
    action_ = std::move(action);
  }
  void AbortCall(int number) { calls_until_abort_ = number; }
  void ReportState(client::SessionState state) { state_ = state; }

  void AsyncWrite(client::Write write,
                  client::Callback<client::WriteResult> done) override {
    if (!BeginCall()) return done(absl::AbortedError("test"));
    OvertakenSession::AsyncWrite(std::move(write), std::move(done));
  }
  void AsyncRead(client::Read read, client::Consistency consistency,
                 client::Callback<client::ReadResult> done) override {
    if (!BeginCall()) return done(absl::AbortedError("test"));
    OvertakenSession::AsyncRead(std::move(read), consistency, std::move(done));
  }
  client::SessionState state() const override { return state_; }

 private:
  bool BeginCall() {
    if (--calls_until_action_ == 0) action_();
    return --calls_until_abort_ != 0;
  }

  int calls_until_action_ = 0;
  int calls_until_abort_ = 0;
  std::function<void()> action_;
  client::SessionState state_ = client::SessionState::kConnected;
};

// The tests share one member, which takes far longer to start than they run.
class OfficePromise : public testing::Test {
 protected:
  static void SetUpTestSuite() { ensemble_.emplace(1); }
  static void TearDownTestSuite() { ensemble_.reset(); }
  void SetUp() override { ASSERT_TRUE(MakeZnodes(*other_).ok()); }
  void TearDown() override { Write(client::DeleteRecursive{kRootPath}); }

  void Write(client::Write write) {
    EXPECT_EQ(other_->Write(std::move(write)).status(), absl::OkStatus());
  }
  Leadership Win() { return Elect(own_, 1).value().value(); }
  void ElectOther() { EXPECT_TRUE(Elect(*other_, 2).value()); }
  void ElectIsolatedOther() {
    ElectOther();
    Write(client::Create{kIsolatedPath, FormatOffice({2, 1})});
  }
  absl::StatusOr<std::optional<Leadership>> Challenge() {
    return Elect(own_, 1, /*reaches_majority=*/[] { return true; });
  }

  static inline std::optional<Ensemble> ensemble_;
  const Registration here_ = {"host:1", "dir1"};
  // This session is the older one.
  const std::unique_ptr<client::Session> other_ = ensemble_->Open();
  const std::unique_ptr<client::Session> session_ = ensemble_->Open();
  ScriptedSession own_{*session_};
};

TEST_F(OfficePromise, ASpentEpochOrANewAddressGetsAHigherBrokerEpoch) {
  const uint64_t first = Register(own_, 1, here_).value();
  const uint64_t second = Register(own_, 1, here_, first).value();
  EXPECT_GT(second, first);
  EXPECT_GT(Register(own_, 1, {"moved:1", "dir1"}).value(), second);
}

TEST_F(OfficePromise, ARegistrationSucceedsIfTheFormerOneExpiresMeanwhile) {
  for (int call : {2, 3}) {
    const BrokerId id = call;
    ASSERT_TRUE(Register(*other_, id, here_).ok());
    own_.BeforeCall(call, [&] { Write(client::Delete{BrokerPath(id)}); });
    EXPECT_TRUE(Register(own_, id, here_).ok()) << call;
  }
}

TEST_F(OfficePromise, ARegistrationReturnsTheErrorOfAnyFailedCall) {
  ASSERT_TRUE(Register(*other_, 1, here_).ok());
  for (int call : {1, 2, 3}) {
    own_.AbortCall(call);
    EXPECT_TRUE(absl::IsAborted(Register(own_, 1, here_).status())) << call;
  }
}

TEST_F(OfficePromise, AForbiddenOrMissingListOfBrokersIsAFinalError) {
  Write(client::SetAcl{kBrokersPath, {{client::kRead, "world", "anyone"}}});
  EXPECT_TRUE(absl::IsFailedPrecondition(Register(own_, 1, here_).status()));
  Write(client::Delete{kBrokersPath});
  EXPECT_TRUE(absl::IsFailedPrecondition(Register(own_, 1, here_).status()));
}

TEST_F(OfficePromise, AnUnreadableRegistrationOrOfficeIsNotReplaced) {
  Write(client::Create{BrokerPath(1), "damaged"});
  EXPECT_TRUE(absl::IsDataLoss(Register(own_, 1, here_).status()));
  Write(client::Create{kControllerPath, "damaged"});
  EXPECT_TRUE(absl::IsDataLoss(Challenge().status()));
}

TEST_F(OfficePromise, OfTwoSimultaneousCandidatesOnlyTheFirstWins) {
  own_.BeforeCall(3, [&] { ElectOther(); });
  EXPECT_FALSE(Challenge().value());
}

TEST_F(OfficePromise, AnEpochThatWasUsedDuringTheElectionIsNotUsedAgain) {
  own_.BeforeCall(3, [&] {
    ElectOther();
    Write(client::Delete{kControllerPath});
  });
  EXPECT_EQ(Win().token.controller_epoch, 2);
}

TEST_F(OfficePromise, AnEditedOfficeIsNotTakenForAnElectionThatWasWon) {
  Win();
  Write(client::SetData{kControllerPath, FormatOffice({1, 5})});
  EXPECT_EQ(Win().token.controller_epoch, 6);
}

TEST_F(OfficePromise, OnlyABrokerWithAMajorityReplacesAnIsolatedController) {
  ElectIsolatedOther();
  EXPECT_FALSE(Elect(own_, 1).value());
  EXPECT_FALSE(Elect(own_, 1, [] { return false; }).value());
  EXPECT_TRUE(Challenge().value());
}

TEST_F(OfficePromise, AControllerThatRecoversDuringTheElectionStays) {
  ElectIsolatedOther();
  own_.BeforeCall(4, [&] { Write(client::Delete{kIsolatedPath}); });
  EXPECT_FALSE(Challenge().value());
}

TEST_F(OfficePromise, AFormerControllersIsolationDeposesNoSuccessor) {
  ElectIsolatedOther();
  Write(client::Delete{kControllerPath});
  ElectOther();
  EXPECT_FALSE(Challenge().value());
}

TEST_F(OfficePromise, AnElectionReturnsTheErrorOfAnyFailedCall) {
  ElectIsolatedOther();
  for (int call : {1, 2, 3, 4}) {
    own_.AbortCall(call);
    EXPECT_TRUE(absl::IsAborted(Challenge().status())) << call;
  }
}

bool CreateAsync(FencedWriter& writer, const char* path) {
  absl::Notification answered;
  bool is_written = false;
  writer.AsyncWrite({client::Create{.path = path}},
                    [&](const absl::StatusOr<client::WriteResult>& result) {
                      is_written = result.ok();
                      answered.Notify();
                    });
  answered.WaitForNotification();
  return is_written;
}

TEST_F(OfficePromise, AnAsynchronousWriteIsFencedAndWakesADeposedController) {
  int wakes = 0;
  FencedWriter writer(Win(), own_, [&] { ++wakes; });
  EXPECT_TRUE(CreateAsync(writer, "/broker/early"));
  Write(client::Delete{kControllerPath});
  ElectOther();
  EXPECT_FALSE(CreateAsync(writer, "/broker/late"));
  EXPECT_FALSE(other_->Exists("/broker/late").ok());
  EXPECT_TRUE(writer.is_deposed());
  EXPECT_EQ(wakes, 1);
}

TEST_F(OfficePromise, TheEndOfItsSessionDeposesAController) {
  const FencedWriter writer(Win(), own_, [] {});
  EXPECT_FALSE(writer.is_deposed());
  own_.ReportState(client::SessionState::kExpired);
  EXPECT_TRUE(writer.is_deposed());
  own_.ReportState(client::SessionState::kClosed);
  EXPECT_TRUE(writer.is_deposed());
}

TEST_F(OfficePromise, ADeletedEpochDeposesAControllerButAForbiddenOneDoesNot) {
  FencedWriter writer(Win(), own_, [] {});
  Write(client::SetAcl{kControllerEpochPath,
                       {{client::kAdmin, "world", "anyone"}}});
  EXPECT_FALSE(CreateAsync(writer, "/broker/late"));
  EXPECT_FALSE(writer.is_deposed());
  Write(client::Delete{kControllerEpochPath});
  EXPECT_FALSE(CreateAsync(writer, "/broker/late"));
  EXPECT_TRUE(writer.is_deposed());
}

TEST_F(OfficePromise, AFailedCallDeposesNoController) {
  FencedWriter writer(Win(), own_, [] {});
  own_.AbortCall(1);
  EXPECT_FALSE(writer.CheckOffice().ok());
  own_.AbortCall(1);
  EXPECT_FALSE(writer.StepDown("test").ok());
  EXPECT_TRUE(writer.CheckOffice().ok());
  EXPECT_FALSE(writer.is_deposed());
}

TEST_F(OfficePromise, AControllerIsDeposedIfItsOfficeIsFreeOrTaken) {
  for (bool is_taken : {false, true}) {
    FencedWriter writer(Win(), own_, [] {});
    Write(client::Delete{kControllerPath});
    if (is_taken) ElectOther();
    EXPECT_TRUE(writer.CheckOffice().ok());
    EXPECT_TRUE(writer.is_deposed()) << is_taken;
  }
}

TEST_F(OfficePromise, SteppingDownFreesTheOfficeButNeverASuccessors) {
  FencedWriter writer(Win(), own_, [] {});
  ASSERT_TRUE(writer.StepDown("test").ok());
  EXPECT_TRUE(writer.has_stepped_down());
  ElectOther();
  EXPECT_TRUE(writer.CheckOffice().ok());
  EXPECT_STREQ(writer.deposed_reason(), "test");
  EXPECT_FALSE(writer.StepDown("again").ok());
  EXPECT_TRUE(other_->Exists(kControllerPath).ok());
}

}  // namespace
}  // namespace quorate::broker
