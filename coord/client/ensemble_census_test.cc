#include "coord/client/ensemble_census.h"

#include <chrono>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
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
  std::string address() const { return absl::StrCat("127.0.0.1:", port_); }

  grpc::Status Status(grpc::ServerContext* /*context*/,
                      const coord::v1::StatusRequest* /*request*/,
                      coord::v1::StatusResponse* response) override {
    *response = status_;
    return grpc::Status::OK;
  }

 private:
  coord::v1::StatusResponse status_;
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
  Ensembles serving = FindServingEnsembles(caller, 60'000, 60'000);
  EXPECT_EQ(serving, (Ensembles{{"a", {a.address()}}}));
  EXPECT_TRUE(CheckAtMostOne(serving).ok());

  b.Serve();
  serving = FindServingEnsembles(caller, 60'000, 60'000);
  EXPECT_EQ(serving, (Ensembles{{"a", {a.address()}}, {"b", {b.address()}}}));
  EXPECT_TRUE(IsError(CheckAtMostOne(serving), kSeveralEnsembles));
}

}  // namespace
}  // namespace quorate::client
