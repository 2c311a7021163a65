#include "coord/client/caller.h"

#include <chrono>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/client/error.h"
#include "coord/client/error_detail.h"
#include "coord/runtime/listener.h"
#include "grpcpp/channel.h"
#include "grpcpp/client_context.h"
#include "grpcpp/security/server_credentials.h"
#include "grpcpp/server.h"
#include "grpcpp/server_builder.h"
#include "grpcpp/support/status.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.grpc.pb.h"
#include "proto/coord/v1/error.pb.h"
#include "proto/coord/v1/rpc_status.pb.h"

namespace quorate::client {
namespace {

namespace v1 = coord::v1;

// It can be connected to; what it answers is the test's affair.
class Member {
 public:
  Member() {
    int port = 0;
    grpc::ServerBuilder builder;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(),
                             &port);
    builder.RegisterService(&service_);
    server_ = builder.BuildAndStart();
    endpoint_ = absl::StrCat("127.0.0.1:", port);
  }
  ~Member() { server_->Shutdown(std::chrono::system_clock::now()); }

  const std::string& endpoint() const { return endpoint_; }

 private:
  v1::Coord::Service service_;
  std::unique_ptr<grpc::Server> server_;
  std::string endpoint_;
};

grpc::Status Refusal(const std::string& kind) {
  v1::ErrorDetail detail;
  detail.set_kind(kind);
  v1::RpcStatus status;
  status.add_details()->PackFrom(detail);
  return {grpc::StatusCode::RESOURCE_EXHAUSTED, kind,
          status.SerializeAsString()};
}

TEST(Caller, GoesOnToTheNextMemberIfNothingWasDone) {
  const Member first;
  const Member second;
  for (const char* kind : {"NoLeader", "Overloaded", "DiskFull"}) {
    Caller caller({first.endpoint(), second.endpoint()});
    int calls = 0;
    const absl::Status status = caller.CallAny(
        absl::Now() + absl::Minutes(1), CallKind::kOnce,
        [&](const std::shared_ptr<grpc::Channel>&, grpc::ClientContext&) {
          return ++calls == 1 ? Refusal(kind) : grpc::Status::OK;
        });
    EXPECT_TRUE(status.ok()) << status;
    EXPECT_EQ(calls, 2);
  }
}

TEST(Caller, GoesOnAfterAServerOfAnotherKindAndKeepsItsErrorForLast) {
  const Member broker;
  const Member member;
  const auto call = [&](const grpc::Status& of_member) {
    int calls = 0;
    return Caller({broker.endpoint(), member.endpoint()})
        .CallAny(
            absl::Now() + absl::Minutes(1), CallKind::kOnce,
            [&](const std::shared_ptr<grpc::Channel>&, grpc::ClientContext&) {
              return ++calls == 1 ? grpc::Status(grpc::UNIMPLEMENTED, "")
                                  : of_member;
            });
  };
  EXPECT_EQ(call(grpc::Status::OK), absl::OkStatus());
  EXPECT_TRUE(IsError(call(Refusal("Stopped")), "Stopped"));
  EXPECT_TRUE(absl::IsUnimplemented(call({grpc::UNIMPLEMENTED, ""})));
}

TEST(Caller, AStoppedMemberDoesNotEndTheWaitForALeader) {
  const Member first;
  const Member second;
  for (const int stopped : {1, 2}) {
    int calls = 0;
    const absl::Status status =
        Caller({first.endpoint(), second.endpoint()})
            .CallAny(
                absl::Now() + absl::Minutes(1), CallKind::kOnce,
                [&](const std::shared_ptr<grpc::Channel>&,
                    grpc::ClientContext&) {
                  if (++calls > 2) return grpc::Status::OK;
                  return Refusal(calls == stopped ? "Stopped" : "NoLeader");
                });
    EXPECT_TRUE(status.ok()) << status;
  }
}

TEST(Caller, FailsAfterOneRoundIfEveryMemberHasStopped) {
  const Member member;
  int calls = 0;
  const absl::Status status =
      Caller({member.endpoint()})
          .CallAny(
              absl::Now() + absl::Minutes(1), CallKind::kOnce,
              [&](const std::shared_ptr<grpc::Channel>&, grpc::ClientContext&) {
                ++calls;
                return Refusal("Stopped");
              });
  EXPECT_TRUE(IsError(status, "Stopped")) << status;
  EXPECT_EQ(calls, 1);
}

// gRPC answers so for a member that closes: the same for a call that came too
// late, and for one that was cut off after the member had taken it.
TEST(Caller, GoesOnFromAMemberThatClosesIfTheCallMayBeRepeated) {
  const Member first;
  const Member second;
  for (const CallKind kind : {CallKind::kRepeatable, CallKind::kOnce}) {
    Caller caller({first.endpoint(), second.endpoint()});
    int calls = 0;
    const absl::Status status = caller.CallAny(
        absl::Now() + absl::Minutes(1), kind,
        [&](const std::shared_ptr<grpc::Channel>&, grpc::ClientContext&) {
          return ++calls == 1 ? grpc::Status::CANCELLED : grpc::Status::OK;
        });
    if (kind == CallKind::kRepeatable) {
      EXPECT_TRUE(status.ok()) << status;
      EXPECT_EQ(calls, 2);
    } else {
      EXPECT_TRUE(IsError(status, "UnknownOutcome")) << status;
      EXPECT_EQ(calls, 1);
    }
  }
}

// Like a frozen process: the kernel accepts connections, and nothing answers.
class FrozenMember {
 public:
  std::string endpoint() const {
    return absl::StrCat("127.0.0.1:", listener_->port());
  }

 private:
  std::unique_ptr<Listener> listener_ = *Listener::Open({"127.0.0.1", 0});
};

TEST(Caller, AFrozenMemberDelaysOnlyTheFirstCall) {
  const FrozenMember frozen;
  const Member running;
  Caller caller({frozen.endpoint(), running.endpoint()});
  // A second for each call, or a share of the time for any, would exceed it.
  const absl::Time limit = absl::Now() + absl::Seconds(30);
  int calls = 0;
  for (int i = 1; i <= 40; ++i) {
    const absl::Status status = caller.CallAny(
        absl::Now() + absl::Seconds(70), CallKind::kOnce,
        [&](const std::shared_ptr<grpc::Channel>&, grpc::ClientContext&) {
          ++calls;
          return grpc::Status::OK;
        });
    ASSERT_TRUE(status.ok()) << status;
    ASSERT_EQ(calls, i);
    ASSERT_LT(absl::Now(), limit);
  }
}

TEST(Caller, AFrozenMemberDoesNotUseUpTheTimeOfAnElection) {
  const Member running;
  const FrozenMember frozen;
  Caller caller({running.endpoint(), frozen.endpoint()});
  int calls = 0;
  const absl::Status status = caller.CallAny(
      absl::Now() + absl::Seconds(30), CallKind::kOnce,
      [&](const std::shared_ptr<grpc::Channel>&, grpc::ClientContext&) {
        return ++calls < 3 ? Refusal("NoLeader") : grpc::Status::OK;
      });
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(calls, 3);
}

TEST(Caller, OnlyARepeatableCallSavesTimeForOtherEndpoints) {
  const Member first;
  const Member second;
  for (const CallKind kind : {CallKind::kRepeatable, CallKind::kOnce}) {
    const absl::Time deadline = absl::Now() + absl::Minutes(10);
    absl::Time given;
    const absl::Status status =
        Caller({first.endpoint(), second.endpoint()})
            .CallAny(deadline, kind,
                     [&](const std::shared_ptr<grpc::Channel>&,
                         grpc::ClientContext& context) {
                       given = absl::FromChrono(context.deadline());
                       return grpc::Status::OK;
                     });
    EXPECT_TRUE(status.ok()) << status;
    EXPECT_EQ(given > deadline - absl::Seconds(1), kind == CallKind::kOnce);
  }
}

TEST(Caller, WaitsForASlowConnectionUntilTheDeadline) {
  const FrozenMember frozen;
  const absl::Time deadline = absl::Now() + absl::Seconds(2);
  const absl::Status status =
      Caller({frozen.endpoint()})
          .CallAny(deadline, CallKind::kOnce,
                   [](const std::shared_ptr<grpc::Channel>&,
                      grpc::ClientContext&) { return grpc::Status::OK; });
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  EXPECT_FALSE(IsError(status, "UnknownOutcome"));
  EXPECT_GT(absl::Now(), deadline - absl::Milliseconds(500));
}

TEST(Caller, AMessageThatIsTooLargeIsNeitherRetriedNorOfUnknownOutcome) {
  const Member member;
  Caller caller({member.endpoint()});
  const absl::Status status = caller.CallAny(
      absl::Now() + absl::Minutes(1), CallKind::kOnce,
      [](const std::shared_ptr<grpc::Channel>&, grpc::ClientContext&) {
        return grpc::Status(grpc::StatusCode::RESOURCE_EXHAUSTED,
                            "Received message larger than max (9 vs. 8)");
      });
  EXPECT_TRUE(IsError(status, "BadArguments")) << status;
}

TEST(Caller, SaysThatAPortIsClosed) {
  const std::string closed = Member().endpoint();
  std::shared_ptr<grpc::Channel> channel;
  const absl::Status status =
      Caller({closed}).Connect(closed, absl::Now() + absl::Minutes(1), channel);
  EXPECT_NE(status.message().find("nothing listens"), std::string::npos)
      << status;
}

TEST(Caller, SaysThatANameIsUnknown) {
  EXPECT_EQ(
      StatusOfCall(grpc::StatusCode::UNAVAILABLE,
                   "DNS resolution failed for a:1: Domain name not found", "")
          .message(),
      "cannot connect: the host name is unknown (check it with `getent hosts "
      "NAME`)");
}

}  // namespace
}  // namespace quorate::client
