#include "coord/client/ensemble_census.h"

#include <chrono>
#include <memory>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/client/admin.h"
#include "coord/client/caller.h"
#include "coord/client/error.h"
#include "grpcpp/security/server_credentials.h"
#include "grpcpp/server.h"
#include "grpcpp/server_builder.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.grpc.pb.h"

namespace quorate::client {
namespace {

// A member that knows no leader.
class CountedMember final : public coord::v1::Admin::Service {
 public:
  explicit CountedMember(const std::string& ensemble, bool stopped = false) {
    status_.set_ensemble_id(ensemble);
    if (stopped) status_.mutable_stopped()->set_message("retired");
    grpc::ServerBuilder builder;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(),
                             &port_);
    builder.RegisterService(this);
    server_ = builder.BuildAndStart();
  }
  ~CountedMember() override {
    server_->Shutdown(std::chrono::system_clock::now());
  }

  void Serve() { status_.set_serving(true); }
  void AddMember(const std::string& at) { status_.add_member_addresses(at); }
  void Delay(absl::Duration delay) { delay_ = delay; }
  // It then answers no call.
  void Freeze() { delay_ = absl::InfiniteDuration(); }
  std::string alias() const { return absl::StrCat("localhost:", port_); }
  std::string address() const { return absl::StrCat("127.0.0.1:", port_); }

  grpc::Status Status(grpc::ServerContext* context,
                      const coord::v1::StatusRequest* /*request*/,
                      coord::v1::StatusResponse* response) override {
    const absl::Time until = absl::Now() + delay_;
    while (absl::Now() < until && !context->IsCancelled())
      absl::SleepFor(absl::Milliseconds(5));
    *response = status_;
    return grpc::Status::OK;
  }

 private:
  coord::v1::StatusResponse status_;
  absl::Duration delay_;
  int port_ = 0;
  std::unique_ptr<grpc::Server> server_;
};

TEST(EnsembleCensusTest, CountsEveryMemberThatHasNotStopped) {
  CountedMember a("a");
  CountedMember b("b");
  CountedMember c("c", /*stopped=*/true);
  EXPECT_EQ(
      AskForEnsembles({.endpoints = {a.address(), b.address(), c.address()},
                       .timeout_ms = 60'000}),
      (Ensembles{{"a", {a.address()}}, {"b", {b.address()}}}));
}

TEST(EnsembleCensusTest, APinnedCallerGoesPastAMemberWithoutALeader) {
  CountedMember one("a");
  CountedMember two("a");
  Ensembles found =
      AskForEnsembles({.endpoints = {one.address(), two.address()},
                       .timeout_ms = 60'000,
                       .pin = {.ensemble_id = "a"}});
  EXPECT_EQ(found["a"].size(), 2u);
}

TEST(EnsembleCensusTest, OnlyMembersThatServeMakeAClientRefuse) {
  CountedMember a("a");
  CountedMember b("b");
  CountedMember empty("");
  a.Serve();
  Caller caller({"127.0.0.1:1", empty.address(), b.address(), a.address()});
  Ensembles serving = FindServingEnsembles(caller, 60'000, 60'000).serving;
  EXPECT_EQ(serving, (Ensembles{{"a", {a.address()}}}));
  EXPECT_TRUE(CheckAtMostOne(serving).ok());

  b.Serve();
  serving = FindServingEnsembles(caller, 60'000, 60'000).serving;
  EXPECT_EQ(serving, (Ensembles{{"a", {a.address()}}, {"b", {b.address()}}}));
  EXPECT_TRUE(IsError(CheckAtMostOne(serving), kSeveralEnsembles));
}

TEST(EnsembleCensusTest, WaitsForADistantEndpointThatNoServingMemberNames) {
  for (const bool sends_addresses : {true, false}) {
    CountedMember near("a");
    CountedMember far("b");
    CountedMember without_quorum("c");
    near.Serve();
    if (sends_addresses) near.AddMember(near.address());
    without_quorum.AddMember(far.address());
    far.Serve();
    far.Delay(absl::Milliseconds(3 * kServingWaitMs));
    Caller caller({far.address(), near.address(), without_quorum.address()});
    EXPECT_EQ(FindServingEnsembles(caller, 60'000).serving,
              (Ensembles{{"a", {near.address()}}, {"b", {far.address()}}}));
  }
}

TEST(EnsembleCensusTest, SkipsASilentMemberUnderAnyOfItsNames) {
  CountedMember frozen("a");
  frozen.Freeze();
  for (const std::string& endpoint : {frozen.address(), frozen.alias()}) {
    for (const std::string& named : {frozen.address(), frozen.alias()}) {
      CountedMember live("a");
      live.Serve();
      live.AddMember(named);
      Caller caller({endpoint, live.address()});
      const absl::Time began = absl::Now();
      EXPECT_EQ(FindServingEnsembles(caller, 20'000).skipped,
                std::set{endpoint});
      ASSERT_LT(absl::Now() - began, absl::Seconds(20)) << endpoint << named;
    }
  }
}

}  // namespace
}  // namespace quorate::client
