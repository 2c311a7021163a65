#include "coord/rpc/reply_buffer.h"

#include <google/protobuf/arena.h>
#include <google/protobuf/io/coded_stream.h>
#include <grpcpp/support/slice.h>

#include <array>
#include <climits>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/rpc/byte_buffer.h"
#include "coord/rpc/codec/ids_codec.h"
#include "coord/rpc/codec/reply_codec.h"
#include "proto/coord/v1/coord.pb.h"
#include "proto/coord/v1/tree.pb.h"

namespace quorate::rpc {
namespace {

namespace v1 = coord::v1;
using SharedPtr = std::shared_ptr<const replica::SharedAnswer>;

// Returns the tag and the length of a field that holds bytes or a message.
std::string FieldHeader(int number, size_t length) {
  using Stream = google::protobuf::io::CodedOutputStream;
  constexpr uint32_t kLengthDelimited = 2;
  std::array<uint8_t, 16> bytes = {};
  uint8_t* end = Stream::WriteTagToArray(
      static_cast<uint32_t>(number) << 3 | kLengthDelimited, bytes.data());
  return {bytes.data(), Stream::WriteVarint64ToArray(length, end)};
}

const std::string& EncodedNames(const replica::SharedAnswer& answer) {
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  std::string& names = answer.protobuf_names;
  if (!names.empty()) return names;
  names.reserve(answer.bytes.size());
  answer.ForEachName([&names](absl::string_view name) {
    names += FieldHeader(v1::Children::kNamesFieldNumber, name.size());
    names.append(name.data(), name.size());
  });
  return names;
}

// An encoded message that ends with the bytes of a shared answer. Fields may
// come in any order, so it is built from the inside out.
class SharedMessage {
 public:
  // Makes a v1::Reply. REQUIRES: reply.shared is set.
  explicit SharedMessage(replica::Reply reply)
      : answer_(std::move(reply.shared)),
        body_(answer_->is_data() ? answer_->bytes : EncodedNames(*answer_)) {
    v1::Reply proto;
    if (answer_->is_data()) {
      reply.result = tree::DataAnswer{"", answer_->stat};
      PutReply(std::move(reply), proto);
      Nest(v1::Data::kDataFieldNumber, proto.data());
      proto.clear_result();
      Nest(v1::Reply::kDataFieldNumber, proto);
    } else {
      reply.result = tree::ChildrenAnswer{{}, answer_->stat};
      PutReply(std::move(reply), proto);
      head_ = proto.children().SerializeAsString();
      proto.clear_result();
      Nest(v1::Reply::kChildrenFieldNumber, proto);
    }
  }

  // Makes the message a field of `outer`, which has the other fields.
  void Nest(int number, const google::protobuf::MessageLite& outer) {
    head_ = outer.SerializeAsString() +
            FieldHeader(number, head_.size() + body_.size()) + head_;
  }

  absl::Status AppendTo(std::vector<grpc::Slice>& slices) const {
    if (head_.size() + body_.size() > INT_MAX) {
      return absl::InternalError(absl::StrCat("an answer of ", body_.size(),
                                              " bytes is too long to be sent"));
    }
    slices.emplace_back(head_);
    slices.emplace_back(
        const_cast<char*>(body_.data()), body_.size(),
        [](void* owner) { delete static_cast<SharedPtr*>(owner); },
        new SharedPtr(answer_));
    return absl::OkStatus();
  }

 private:
  const SharedPtr answer_;
  const std::string& body_;
  std::string head_;
};

}  // namespace

absl::Status EncodeServerFrame(std::vector<replica::ServerMessage> messages,
                               grpc::ByteBuffer& buffer) {
  google::protobuf::Arena arena;
  auto* frame = google::protobuf::Arena::CreateMessage<v1::ServerFrame>(&arena);
  // Encoded frames in a row parse as one frame with all their messages.
  std::vector<grpc::Slice> slices;
  absl::Status status;
  for (replica::ServerMessage& message : messages) {
    auto* reply = std::get_if<replica::Reply>(&message);
    if (reply == nullptr || reply->shared == nullptr) {
      PutServerMessage(std::move(message), *frame->add_messages());
      continue;
    }
    SharedMessage shared(std::move(*reply));
    shared.Nest(v1::ServerMessage::kReplyFieldNumber, v1::ServerMessage());
    shared.Nest(v1::ServerFrame::kMessagesFieldNumber, *frame);
    status.Update(shared.AppendTo(slices));
    frame->Clear();
  }
  if (status.ok() && slices.empty()) return SerializeToBuffer(*frame, buffer);
  if (frame->messages_size() > 0)
    slices.emplace_back(frame->SerializeAsString());
  buffer = grpc::ByteBuffer(slices.data(), slices.size());
  return status;
}

absl::Status EncodeCallResponse(EnsembleId ensemble, replica::Reply reply,
                                grpc::ByteBuffer& buffer) {
  v1::CallResponse response;
  response.set_ensemble_id(EncodeEnsembleId(ensemble));
  if (reply.shared == nullptr) {
    PutReply(std::move(reply), *response.mutable_reply());
    return SerializeToBuffer(response, buffer);
  }
  SharedMessage shared(std::move(reply));
  shared.Nest(v1::CallResponse::kReplyFieldNumber, response);
  std::vector<grpc::Slice> slices;
  const absl::Status status = shared.AppendTo(slices);
  buffer = grpc::ByteBuffer(slices.data(), slices.size());
  return status;
}

}  // namespace quorate::rpc
