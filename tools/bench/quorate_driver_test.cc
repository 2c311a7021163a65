#include "tools/bench/quorate_driver.h"

#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>
#include <grpcpp/support/server_callback.h>
#include <grpcpp/support/status.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.grpc.pb.h"
#include "proto/coord/v1/coord.pb.h"
#include "proto/coord/v1/error.pb.h"
#include "proto/coord/v1/rpc_status.pb.h"
#include "proto/coord/v1/tree.pb.h"
#include "tools/bench/driver.h"

namespace quorate::tools {
namespace {

namespace v1 = coord::v1;

// Answers each frame with one. What it answers stands in the path: "/ok", or
// the kind of an error.
class FakeSession final
    : public grpc::ServerBidiReactor<v1::ClientFrame, v1::ServerFrame> {
 public:
  FakeSession() { StartRead(&in_); }

  void OnReadDone(bool ok) override {
    if (!ok) return Finish(grpc::Status::OK);
    out_.Clear();
    if (in_.has_hello()) {
      if (in_.hello().pin().ensemble_id() == "another") return Refuse();
      out_.add_messages()->mutable_welcome();
    }
    for (const v1::Request& request : in_.requests()) Answer(request);
    StartWrite(&out_);
  }
  void OnWriteDone(bool ok) override {
    if (!ok || is_over_) return Finish(grpc::Status::OK);
    StartRead(&in_);
  }
  void OnDone() override { delete this; }

 private:
  void Refuse() {
    v1::ErrorDetail detail;
    detail.set_kind("Pinned");
    v1::RpcStatus status;
    status.add_details()->PackFrom(detail);
    Finish(grpc::Status(grpc::StatusCode::FAILED_PRECONDITION, "",
                        status.SerializeAsString()));
  }
  void Answer(const v1::Request& request) {
    if (request.write().has_close_session()) {
      out_.add_messages()->mutable_goodbye();
      is_over_ = true;
      return;
    }
    const std::string& path = request.has_write()
                                  ? request.write().set_data().path()
                                  : request.add_watch().path();
    if (path == "/Stopped") {
      out_.add_messages()->mutable_goodbye()->mutable_error()->set_kind(
          "Stopped");
      is_over_ = true;
      return;
    }
    v1::Reply& reply = *out_.add_messages()->mutable_reply();
    reply.set_tag(request.tag());
    reply.set_not_taken(path == "/NoLeader");
    if (path != "/ok") reply.mutable_error()->set_kind(path.substr(1));
    if (request.has_add_watch()) out_.add_messages()->mutable_event();
    // What must follow one another without gaps.
    if (request.has_write() && request.write().request_id() != ++writes_) {
      reply.mutable_error()->set_kind("OutOfOrder");
    }
  }

  v1::ClientFrame in_;
  v1::ServerFrame out_;
  int64_t writes_ = 0;
  bool is_over_ = false;
};

class FakeMember final : v1::Coord::CallbackService {
 public:
  FakeMember() {
    grpc::ServerBuilder builder;
    int port = 0;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(),
                             &port);
    builder.RegisterService(this);
    server_ = builder.BuildAndStart();
    endpoint_ = absl::StrCat("127.0.0.1:", port);
  }

  const std::string& endpoint() const { return endpoint_; }

 private:
  using v1::Coord::CallbackService::Session;  // the one without callbacks
  grpc::ServerBidiReactor<v1::ClientFrame, v1::ServerFrame>* Session(
      grpc::CallbackServerContext*) override {
    return new FakeSession;
  }

  std::unique_ptr<grpc::Server> server_;
  std::string endpoint_;
};

// Writes down what it is told.
struct Told final : DriverEvents {
  void OnReady(size_t lane) override { Add(lane, "ready"); }
  void OnAnswer(size_t lane, int64_t tag, absl::string_view error) override {
    Add(lane, absl::StrCat(tag, " ", error.empty() ? "done" : error));
  }
  void OnWatch(size_t lane) override { Add(lane, "watch"); }
  void OnBroken(size_t lane, absl::string_view why) override {
    Add(lane, absl::StrCat("broken: ", why));
  }
  void OnClosed(size_t lane) override { Add(lane, "closed"); }
  void Add(size_t lane, absl::string_view what) {
    events.push_back(absl::StrCat(lane, ": ", what));
  }

  std::vector<std::string> events;
};

class QuorateDriverTest : public testing::Test {
 protected:
  // A driver of two sessions.
  void Start(QuorateDriverOptions options) {
    factory_ = MakeQuorateDrivers(std::move(options));
    driver_ = factory_(/*first=*/0, /*count=*/2, told_);
  }
  void Send(size_t lane, RequestKind kind, int64_t tag,
            const std::string& path) {
    driver_->Send(lane,
                  {.kind = kind, .tag = tag, .paths = {path}, .data = "x"});
  }
  // What is told, up to `count` events.
  std::vector<std::string> Next(size_t count) {
    driver_->Flush();
    while (told_.events.size() < count) {
      driver_->Poll(driver_->Now() + 20'000'000);
    }
    return std::exchange(told_.events, {});
  }

  FakeMember member_;
  Told told_;
  DriverFactory factory_;
  std::unique_ptr<Driver> driver_;
};

using Events = std::vector<std::string>;

TEST_F(QuorateDriverTest, ASession) {
  Start({.endpoints = {member_.endpoint()}});
  driver_->Connect(1);
  EXPECT_EQ(Next(1), Events({"1: ready"}));
  Send(1, RequestKind::kSet, 0, "/ok");
  Send(1, RequestKind::kSet, 7, "/NoNode");
  Send(1, RequestKind::kWatch, 2, "/ok");
  Send(1, RequestKind::kSet, 1, "/ok");
  EXPECT_EQ(Next(5), Events({"1: 0 done", "1: 7 NoNode", "1: 2 done",
                             "1: watch", "1: 1 done"}));
  driver_->Close(1);
  EXPECT_EQ(Next(1), Events({"1: closed"}));
  driver_->Connect(1);
  EXPECT_EQ(Next(1), Events({"1: ready"}));
}

TEST_F(QuorateDriverTest, ASessionThatBreaksSaysWhy) {
  Start({.endpoints = {member_.endpoint()}, .sessions_per_connection = 2});
  driver_->Connect(0);
  driver_->Connect(1);
  EXPECT_THAT(Next(2), testing::UnorderedElementsAre("0: ready", "1: ready"));
  Send(0, RequestKind::kSet, 0, "/Stopped");
  EXPECT_EQ(Next(1), Events({"0: broken: Stopped"}));
  // What follows such an answer is of no interest.
  Send(1, RequestKind::kSet, 0, "/NoLeader");
  Send(1, RequestKind::kSet, 1, "/ok");
  EXPECT_EQ(Next(1), Events({"1: broken: NoLeader"}));
  driver_->Connect(0);
  EXPECT_EQ(Next(1), Events({"0: ready"}));
  Send(0, RequestKind::kSet, 0, "/ok");
  EXPECT_EQ(Next(1), Events({"0: 0 done"}));
}

TEST_F(QuorateDriverTest, AMemberThatRefusesSaysWhy) {
  Start({.endpoints = {member_.endpoint()}, .ensemble_id = "another"});
  driver_->Connect(0);
  EXPECT_EQ(Next(1), Events({"0: broken: Pinned"}));
}

TEST_F(QuorateDriverTest, TheNextMemberIsAsked) {
  Start({.endpoints = {"", member_.endpoint()}});
  driver_->Connect(0);
  EXPECT_EQ(Next(1), Events({"0: broken: Unreachable"}));
  driver_->Connect(0);
  EXPECT_EQ(Next(1), Events({"0: ready"}));
}

}  // namespace
}  // namespace quorate::tools
