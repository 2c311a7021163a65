// What every RPC of a broker has to bear, found by the services' descriptors,
// so that none is forgotten: bytes that are no request, too many of them,
// fields of a later version, a request that is meant for another ensemble.

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/security/credentials.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/slice.h>
#include <grpcpp/support/status.h>

#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "broker/server/testing/test_broker.h"
#include "coord/client/error.h"
#include "coord/runtime/grpc/channel.h"
#include "coord/runtime/tls/access.h"
#include "coord/runtime/tls/testing/test_authority.h"
#include "gtest/gtest.h"
#include "proto/broker/v1/broker.pb.h"
#include "proto/broker/v1/control.pb.h"
#include "proto/broker/v1/group.pb.h"
#include "proto/broker/v1/topics.pb.h"
#include "proto/health/v1/health.grpc.pb.h"
#include "tests/end_to_end/client/ensemble.h"

namespace quorate::broker {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::FileDescriptor;
using google::protobuf::Message;
using google::protobuf::MessageFactory;
using google::protobuf::MethodDescriptor;

class EveryRpcTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const FileDescriptor* file :
         {v1::ProduceRequest::descriptor()->file(),
          v1::AlterIsrRequest::descriptor()->file(),
          v1::JoinRequest::descriptor()->file(),
          v1::CreateTopicRequest::descriptor()->file()}) {
      ASSERT_EQ(file->service_count(), 1);
      for (int i = 0; i < file->service(0)->method_count(); ++i) {
        methods_.push_back(file->service(0)->method(i));
      }
    }
    ASSERT_EQ(broker_.Bootstrap(), 0);
    broker_.Start();
    ASSERT_TRUE(broker_.WaitUntilReady()) << broker_.process().Stderr();
    channel_ = grpc::CreateChannel(broker_.address(),
                                   grpc::InsecureChannelCredentials());
  }
  // None of it has done anything.
  void TearDown() override {
    EXPECT_EQ(broker_.Metric("quorate_broker_ready"), 1);
    EXPECT_EQ(broker_.Metric("quorate_broker_elections_won_total"), 1);
    EXPECT_EQ(broker_.Metric("quorate_broker_partitions_led"), 0);
  }

  grpc::Status Call(const MethodDescriptor& method, const std::string& bytes) {
    const std::string path =
        absl::StrCat("/", method.service()->full_name(), "/", method.name());
    grpc::GenericStub stub(channel_);
    grpc::ClientContext context;
    context.set_deadline(std::chrono::system_clock::now() +
                         std::chrono::seconds(30));
    grpc::CompletionQueue queue;
    const grpc::Slice slice(bytes);
    const grpc::ByteBuffer request(&slice, 1);
    const auto call = stub.PrepareUnaryCall(&context, path, request, &queue);
    call->StartCall();
    grpc::ByteBuffer response;
    grpc::Status status;
    call->Finish(&response, &status, nullptr);
    void* tag = nullptr;
    bool ok = false;
    EXPECT_TRUE(queue.Next(&tag, &ok));
    return status;
  }

  Ensemble ensemble_{1};
  TestBroker broker_{1, ensemble_.endpoints()};
  std::shared_ptr<grpc::Channel> channel_;
  std::vector<const MethodDescriptor*> methods_;
};

// Names the ensemble that a request is meant for. False: it names none.
bool SetEnsemble(Message& request, const std::string& id) {
  const FieldDescriptor* field =
      request.GetDescriptor()->FindFieldByName("ensemble_id");
  if (field != nullptr) {
    request.GetReflection()->SetString(&request, field, id);
    return true;
  }
  field = request.GetDescriptor()->FindFieldByName("header");
  return field != nullptr &&
         SetEnsemble(*request.GetReflection()->MutableMessage(&request, field),
                     id);
}

TEST_F(EveryRpcTest, RefusesTooManyElementsBeforeParsingThem) {
  std::string unknown_fields;
  for (int i = 0; i < 600'000; ++i) unknown_fields += "\xc0\x3e\x01";
  for (const MethodDescriptor* method : methods_) {
    const absl::Status status = FromGrpc(Call(*method, unknown_fields));
    EXPECT_TRUE(client::IsError(status, "BadRequest")) << method->name();
    EXPECT_NE(status.message().find("elements"), std::string::npos) << status;
  }
}

TEST_F(EveryRpcTest, BearsAnyBytes) {
  EXPECT_EQ(methods_.size(), 20U);
  for (const MethodDescriptor* method : methods_) {
    SCOPED_TRACE(method->full_name());
    EXPECT_FALSE(Call(*method, "\xff\xff\xff").ok());
    EXPECT_EQ(Call(*method, std::string(17 << 20, '\0')).error_code(),
              grpc::StatusCode::RESOURCE_EXHAUSTED);
    // Field 1000, the number 1: as an empty request.
    const absl::Status later =
        FromGrpc(Call(*method, std::string("\xc0\x3e\x01")));
    if (later.ok()) continue;
    const std::optional<client::ErrorInfo> info = client::ErrorInfoOf(later);
    ASSERT_TRUE(info.has_value()) << later;
    EXPECT_FALSE(info->kind.empty()) << later;
    EXPECT_FALSE(later.message().empty());
  }
}

TEST_F(EveryRpcTest, IsHeldToTheTableOfRoles) {
  const TestAuthority ca;
  const TlsFiles own = ca.Issue("broker:2");
  // It cannot reach its plaintext ensemble, but judges its callers all the
  // same.
  TestBroker secured(2, ensemble_.endpoints());
  ASSERT_EQ(secured.Format(), 0);
  secured.Start(
      {"--tls-cert", own.cert, "--tls-key", own.key, "--tls-ca", own.ca});
  // An empty request to one of these speaks in the name of broker 0.
  const std::set<std::string> with_claim = {"ApplyImage", "AlterIsr", "Resign",
                                            "Fetch"};
  for (const std::string name :
       {"client:a", "operator:a", "member:1", "broker:0", "broker:1"}) {
    const auto tls = TlsSource::Open(ca.Issue(name)).value()->current();
    channel_ = MakeGrpcChannel(secured.address(), ChannelKind::kBetweenBrokers,
                               tls.get());
    ASSERT_TRUE(channel_->WaitForConnected(std::chrono::system_clock::now() +
                                           std::chrono::minutes(1)));
    for (const MethodDescriptor* method : methods_) {
      const std::string path = absl::StrCat("/", method->service()->full_name(),
                                            "/", method->name());
      ASSERT_NE(AccessTo(path).roles, 0U) << path;
      const bool is_allowed =
          AccessTo(path).Allows(tls->principal().role) &&
          (name == "broker:0" ||
           !with_claim.contains(std::string(method->name())));
      EXPECT_NE(
          client::IsError(FromGrpc(Call(*method, "")), "PermissionDenied"),
          is_allowed)
          << name << path;
    }
  }
}

TEST_F(EveryRpcTest, AnswersHealthChecks) {
  namespace health = grpc::health::v1;
  grpc::ClientContext context;
  health::HealthCheckResponse response;
  ASSERT_TRUE(
      health::Health::NewStub(channel_)->Check(&context, {}, &response).ok());
  EXPECT_EQ(response.status(), health::HealthCheckResponse::SERVING);
}

TEST_F(EveryRpcTest, IsMeantForItsEnsemble) {
  int asked = 0;
  for (const MethodDescriptor* method : methods_) {
    SCOPED_TRACE(method->full_name());
    for (const std::string& other :
         {std::string(16, 'x'), std::string("x"), std::string(1 << 20, 'x')}) {
      const std::unique_ptr<Message> request(
          MessageFactory::generated_factory()
              ->GetPrototype(method->input_type())
              ->New());
      if (!SetEnsemble(*request, other)) break;
      ++asked;
      const absl::Status status =
          FromGrpc(Call(*method, request->SerializeAsString()));
      EXPECT_TRUE(Is(status, ErrorKind::kWrongEnsemble)) << status;
    }
  }
  // ApplyImage shows a controller's token instead.
  EXPECT_EQ(asked, 3 * 19);
}

}  // namespace
}  // namespace quorate::broker
