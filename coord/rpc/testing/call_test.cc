// Calls without a session, over real gRPC against a real replica.

#include <grpc/compression.h>
#include <grpcpp/client_context.h>
#include <grpcpp/support/status.h>

#include <cstdint>
#include <map>
#include <string>
#include <thread>

#include "absl/status/status.h"
#include "coord/replica/options.h"
#include "coord/replica/replica.h"
#include "coord/rpc/server_options.h"
#include "coord/rpc/testing/call_end.h"
#include "coord/rpc/testing/test_client.h"
#include "coord/rpc/testing/test_member.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.grpc.pb.h"
#include "proto/coord/v1/coord.pb.h"
#include "proto/coord/v1/tree.pb.h"

namespace quorate::rpc {
namespace {

namespace v1 = coord::v1;

class CallTest : public testing::Test {
 protected:
  CallTest() {
    member_.Found({{1, member_.address()}});
    member_.AwaitServing();
  }

  CallEnd Do(const v1::Request& request) {
    v1::CallRequest call;
    call.set_api_version(1);
    *call.mutable_request() = request;
    response_.Clear();
    return Call(member_.address(), call, &response_);
  }

  TestMember member_{1};
  v1::CallResponse response_;
};

TEST_F(CallTest, WritesAndReads) {
  const CallEnd created = Do(CreateRequest(3, 0, "/a", "one"));
  ASSERT_TRUE(created.status.ok()) << created.status;
  EXPECT_EQ(response_.ensemble_id().size(), 16u);
  EXPECT_EQ(response_.reply().write().path(), "/a");
  ASSERT_TRUE(Do(GetDataRequest(0, "/a")).status.ok());
  EXPECT_EQ(response_.reply().data().data(), "one");
  EXPECT_EQ(member_.server().stats().calls, 2u);
}

TEST_F(CallTest, FailsWithTheStatusOfTheReply) {
  const CallEnd end = Do(GetDataRequest(0, "/missing"));
  EXPECT_EQ(end.status.code(), absl::StatusCode::kNotFound);
  EXPECT_EQ(end.detail.kind(), "NoNode");
  EXPECT_EQ(end.detail.zookeeper_code(), -101);
  EXPECT_EQ(end.detail.path(), "/missing");
}

TEST_F(CallTest, RefusesWhatNeedsASession) {
  v1::Request ephemeral = CreateRequest(0, 0, "/e", "");
  ephemeral.mutable_write()->mutable_create()->set_mode(
      v1::CREATE_MODE_EPHEMERAL);
  EXPECT_EQ(Do(ephemeral).detail.kind(), "BadArguments");
  v1::Request close;
  close.mutable_write()->mutable_close_session();
  EXPECT_EQ(Do(close).detail.kind(), "BadRequest");
  EXPECT_EQ(Do(GetDataRequest(0, "/", true)).detail.kind(), "BadRequest");
  v1::Request ping;
  ping.mutable_ping();
  EXPECT_EQ(Do(ping).detail.kind(), "BadRequest");
  EXPECT_EQ(Do(CreateRequest(0, 1, "/a", "")).detail.kind(), "BadRequest");
}

// gRPC would inflate it before it checks its size.
TEST_F(CallTest, RefusesWhatIsCompressed) {
  const std::string data(10'000, 'x');
  v1::CallRequest request;
  request.set_api_version(1);
  *request.mutable_request() = CreateRequest(0, 0, "/a", data);
  grpc::ClientContext context;
  context.set_compression_algorithm(GRPC_COMPRESS_GZIP);
  const grpc::Status status =
      v1::Coord::NewStub(MakeTestChannel(member_.address()))
          ->Call(&context, request, &response_);
  EXPECT_EQ(status.error_code(), grpc::StatusCode::UNIMPLEMENTED);
  EXPECT_EQ(Do(GetDataRequest(0, "/a")).detail.kind(), "NoNode");
}

TEST_F(CallTest, RefusesAnotherVersion) {
  v1::CallRequest call;
  call.set_api_version(2);
  const CallEnd end = Call(member_.address(), call, &response_);
  EXPECT_EQ(end.status.code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(end.detail.kind(), "Incompatible");
}

TEST_F(CallTest, IsAnsweredAlsoIfTheReplicaNeverTakesIt) {
  member_.Stop();
  // The host drops what is posted now.
  const CallEnd end = Do(GetDataRequest(0, "/"));
  EXPECT_EQ(end.status.code(), absl::StatusCode::kUnavailable);
  EXPECT_EQ(end.detail.kind(), "Stopped");
}

TEST_F(CallTest, PinsAreChecked) {
  v1::CallRequest call;
  call.set_api_version(1);
  *call.mutable_request() = GetDataRequest(0, "/");
  call.mutable_pin()->set_ensemble_id("another ensemble");
  EXPECT_EQ(Call(member_.address(), call, &response_).detail.kind(), "Pinned");
  call.mutable_pin()->set_ensemble_id("short");
  EXPECT_EQ(Call(member_.address(), call, &response_).detail.kind(),
            "BadRequest");
}

TEST(CallWithoutQuorumTest, IsRefusedAtOnceIfItRequiresALeader) {
  replica::Options options;
  options.request_deadline_ms = 3'600'000;
  TestMember member(1);
  TestMember other(2);
  const std::map<uint64_t, std::string> founders = {{1, member.address()},
                                                    {2, other.address()}};
  member.Found(founders, options);
  other.Found(founders, options);
  member.AwaitServing();
  other.Stop();
  member.Await([](replica::Replica& replica) {
    return replica.core().leader().IsNone();
  });

  v1::CallRequest call;
  v1::CallResponse response;
  call.set_api_version(1);
  call.set_require_leader(true);
  *call.mutable_request() = CreateRequest(0, 0, "/a", "");
  EXPECT_EQ(Call(member.address(), call, &response).detail.kind(), "NoLeader");
  *call.mutable_request() = GetDataRequest(0, "/");
  EXPECT_EQ(Call(member.address(), call, &response).detail.kind(), "NoLeader");
  call.mutable_request()->mutable_read()->set_local(true);
  EXPECT_TRUE(Call(member.address(), call, &response).status.ok());
}

// A write that waits for its commit, as the other member stands still.
class WaitingCallTest : public ::testing::Test {
 protected:
  WaitingCallTest() {
    replica::Options options;
    options.request_deadline_ms = 3'600'000;
    const std::map<uint64_t, std::string> founders = {{1, member_.address()},
                                                      {2, other_.address()}};
    member_.Found(founders, options);
    other_.Found(founders, options);
    member_.AwaitServing();
    other_.Pause();
    v1::CallRequest request;
    request.set_api_version(1);
    *request.mutable_request() = CreateRequest(0, 0, "/a", "");
    call_.SendBytes(request.SerializeAsString());
    call_.HalfClose();
    AwaitCalls(1);
  }

  static ServerOptions Patient() {
    ServerOptions options;
    options.call_patience_ms = 3'600'000;
    return options;
  }
  void AwaitCalls(uint64_t count) {
    member_.Await([count](replica::Replica& replica) {
      return replica.counters().connections == count;
    });
  }

  TestMember member_{1, Patient()};
  TestMember other_{2};
  TestStream call_{member_.address(), "/quorate.coord.v1.Coord/Call"};
};

// Nobody has a use for the answer, and the write is not to come later.
TEST_F(WaitingCallTest, IsForgottenOnceItIsCancelled) {
  call_.Cancel();
  AwaitCalls(0);
}

// Else the client could not know what became of its write, though it may well
// be committed a moment later.
TEST_F(WaitingCallTest, IsAnsweredBeforeAShutdownEnds) {
  std::thread shutdown([this] { member_.server().Shutdown(); });
  // Whoever comes now is sent elsewhere.
  v1::CallRequest request;
  request.set_api_version(1);
  *request.mutable_request() = GetDataRequest(0, "/");
  request.mutable_request()->mutable_read()->set_local(true);
  v1::CallResponse response;
  CallEnd late;
  while (late.status.ok()) late = Call(member_.address(), request, &response);
  EXPECT_EQ(late.detail.kind(), "Stopped") << late.status;
  other_.Resume();
  shutdown.join();
  EXPECT_TRUE(call_.NextBytes());
  EXPECT_TRUE(call_.End().status.ok());
}

}  // namespace
}  // namespace quorate::rpc
