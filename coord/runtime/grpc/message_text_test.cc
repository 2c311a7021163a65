#include "coord/runtime/grpc/message_text.h"

#include <string>

#include "google/protobuf/api.pb.h"
#include "google/protobuf/source_context.pb.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(MessageTextTest, AnAuditedRequestIsOneLineOfItsFields) {
  google::protobuf::Api request;
  EXPECT_EQ(AuditedText(request), "");
  request.set_name("two\nlines");
  request.add_methods()->set_request_streaming(true);
  EXPECT_EQ(AuditedText(request),
            R"(name: "two\nlines" methods { request_streaming: true })");
  request.set_name(std::string(2'000, 'x'));
  EXPECT_EQ(AuditedText(request).size(), 1'000u);
}

TEST(MessageTextTest, JsonHasFieldsWithDefaultValues) {
  EXPECT_EQ(JsonText(google::protobuf::SourceContext()), R"({"file_name":""})");
}

}  // namespace
}  // namespace quorate
