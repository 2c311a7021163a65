#include "tools/bench/net/grpc_connection.h"

#include <nghttp2/nghttp2.h>
#include <sys/types.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/poller.h"

namespace quorate::tools {
namespace {

// Before each message: whether it is compressed, and its size in 4 bytes.
constexpr size_t kPrefixBytes = 5;
// Of google.rpc.Code.
constexpr int32_t kUnknown = 2;
constexpr int32_t kInternal = 13;
constexpr int32_t kUnavailable = 14;
// As large as windows may be, so that updates of them, which cost both sides a
// packet each, are rare.
constexpr int32_t kWindowBytes = INT32_MAX;

// A header field of a request, whose text stays where it is.
nghttp2_nv Field(absl::string_view name, absl::string_view value) {
  const auto bytes = [](absl::string_view text) {
    return reinterpret_cast<uint8_t*>(const_cast<char*>(text.data()));
  };
  return {
      .name = bytes(name),
      .value = bytes(value),
      .namelen = name.size(),
      .valuelen = value.size(),
      .flags = NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE};
}

absl::string_view TextOf(const uint8_t* data, size_t size) {
  return absl::string_view(reinterpret_cast<const char*>(data), size);
}

// nullptr: nobody is interested in the stream any more.
GrpcCall* CallOf(nghttp2_session* session, int32_t stream_id) {
  return static_cast<GrpcCall*>(
      nghttp2_session_get_stream_user_data(session, stream_id));
}

}  // namespace

struct GrpcConnection::Callbacks {
  static ssize_t ReadMessages(nghttp2_session* session, int32_t stream_id,
                              uint8_t* buffer, size_t size, uint32_t* flags,
                              nghttp2_data_source* source, void* connection);
  static int OnHeader(nghttp2_session* session, const nghttp2_frame* frame,
                      const uint8_t* name, size_t name_size,
                      const uint8_t* value, size_t value_size, uint8_t flags,
                      void* connection);
  static int OnData(nghttp2_session* session, uint8_t flags, int32_t stream_id,
                    const uint8_t* data, size_t size, void* connection);
  static int OnFrame(nghttp2_session* session, const nghttp2_frame* frame,
                     void* connection);
  static int OnClosed(nghttp2_session* session, int32_t stream_id,
                      uint32_t error, void* connection);
};

// --- GrpcCall ----------------------------------------------------------------

void GrpcCall::Start(std::shared_ptr<GrpcConnection> connection,
                     absl::string_view method) {
  QUORATE_CHECK(!is_under_way());
  QUORATE_CHECK(connection->TakesCalls());
  connection_ = std::move(connection);
  index_ = connection_->calls_.size();
  connection_->calls_.push_back(this);
  out_.clear();
  sent_ = complete_ = 0;
  is_last_ = false;
  in_.clear();
  code_ = kUnknown;
  details_.clear();
  const std::array<nghttp2_nv, 6> fields = {
      Field(":method", "POST"),
      Field(":scheme", "http"),
      Field(":path", method),
      Field(":authority", connection_->authority_),
      Field("content-type", "application/grpc"),
      Field("te", "trailers")};
  const nghttp2_data_provider messages = {
      .source = {}, .read_callback = GrpcConnection::Callbacks::ReadMessages};
  stream_id_ = nghttp2_submit_request(connection_->session_,
                                      /*pri_spec=*/nullptr, fields.data(),
                                      fields.size(), &messages, this);
  QUORATE_CHECK(stream_id_ > 0);
}

std::string& GrpcCall::message() {
  if (out_.size() == complete_) out_.append(kPrefixBytes, '\0');
  return out_;
}

void GrpcCall::EndMessage(bool is_last) {
  if (!is_under_way() || out_.size() == complete_) return;
  const size_t size = out_.size() - complete_ - kPrefixBytes;
  for (size_t i = 1; i < kPrefixBytes; ++i) {
    out_[complete_ + i] =
        static_cast<char>(size >> (8 * (kPrefixBytes - 1 - i)));
  }
  complete_ = out_.size();
  is_last_ = is_last;
  // An error says that nghttp2 has not yet asked for what there was before.
  nghttp2_session_resume_data(connection_->session_, stream_id_);
}

std::shared_ptr<GrpcConnection> GrpcCall::Leave() {
  std::vector<GrpcCall*>& calls = connection_->calls_;
  calls[index_] = calls.back();
  calls[index_]->index_ = index_;
  calls.pop_back();
  ++life_;
  nghttp2_session_set_stream_user_data(connection_->session_, stream_id_,
                                       nullptr);
  return std::exchange(connection_, nullptr);
}

void GrpcCall::Cancel() {
  if (!is_under_way()) return;
  const std::shared_ptr<GrpcConnection> connection = Leave();
  nghttp2_submit_rst_stream(connection->session_, NGHTTP2_FLAG_NONE, stream_id_,
                            NGHTTP2_CANCEL);
}

void GrpcCall::End(int32_t code) {
  const std::shared_ptr<GrpcConnection> connection = Leave();
  OnEnd(code, details_);
}

void GrpcCall::Receive(absl::string_view bytes) {
  const uint32_t life = life_;
  const bool is_continued = !in_.empty();
  if (is_continued) {
    in_.append(bytes.data(), bytes.size());
    bytes = in_;
  }
  while (bytes.size() >= kPrefixBytes) {
    size_t size = 0;
    for (size_t i = 1; i < kPrefixBytes; ++i) {
      size = size << 8 | static_cast<uint8_t>(bytes[i]);
    }
    if (bytes.size() - kPrefixBytes < size) break;
    // Compressed, though nobody offered to understand that.
    if (bytes[0] != 0) {
      Cancel();
      return OnEnd(kInternal, details_);
    }
    OnMessage(bytes.substr(kPrefixBytes, size));
    if (life_ != life) return;
    bytes.remove_prefix(kPrefixBytes + size);
  }
  if (is_continued) {
    in_.erase(0, in_.size() - bytes.size());
  } else {
    in_.assign(bytes.data(), bytes.size());
  }
}

// --- GrpcConnection ----------------------------------------------------------

GrpcConnection::GrpcConnection(Poller& poller, const Endpoint& endpoint)
    : TcpConnection(poller), authority_(endpoint.name) {
  nghttp2_session_callbacks* callbacks = nullptr;
  QUORATE_CHECK(nghttp2_session_callbacks_new(&callbacks) == 0);
  nghttp2_session_callbacks_set_on_header_callback(callbacks,
                                                   Callbacks::OnHeader);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks,
                                                            Callbacks::OnData);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks,
                                                       Callbacks::OnFrame);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks,
                                                         Callbacks::OnClosed);
  QUORATE_CHECK(nghttp2_session_client_new(&session_, callbacks, this) == 0);
  nghttp2_session_callbacks_del(callbacks);
  const std::array<nghttp2_settings_entry, 2> settings = {
      {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
       {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kWindowBytes}}};
  nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings.data(),
                          settings.size());
  nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE,
                                        /*stream_id=*/0, kWindowBytes);
  Connect(endpoint);
}

GrpcConnection::~GrpcConnection() { nghttp2_session_del(session_); }

bool GrpcConnection::TakesCalls() const {
  return !is_broken_ && nghttp2_session_check_request_allowed(session_) != 0;
}

void GrpcConnection::Flush() {
  const uint8_t* data = nullptr;
  ssize_t size = 0;
  while ((size = nghttp2_session_mem_send(session_, &data)) > 0) {
    out().append(reinterpret_cast<const char*>(data),
                 static_cast<size_t>(size));
  }
  QUORATE_CHECK(size == 0);
  Send();
}

void GrpcConnection::OnBytes(absl::string_view bytes) {
  const std::shared_ptr<GrpcConnection> self = shared_from_this();
  const ssize_t taken = nghttp2_session_mem_recv(
      session_, reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size());
  const bool is_understood = taken >= 0;
  if (is_understood && nghttp2_session_want_write(session_) != 0) Flush();
  // One of the two sides has ended it, and no call is under way any more.
  if (!is_understood || nghttp2_session_want_read(session_) == 0) {
    Disconnect();
    OnBroken();
  }
}

void GrpcConnection::OnBroken() {
  const std::shared_ptr<GrpcConnection> self = shared_from_this();
  is_broken_ = true;
  while (!calls_.empty()) calls_.back()->End(kUnavailable);
}

// --- What nghttp2 asks and tells ---------------------------------------------

ssize_t GrpcConnection::Callbacks::ReadMessages(nghttp2_session* session,
                                                int32_t stream_id,
                                                uint8_t* buffer, size_t size,
                                                uint32_t* flags,
                                                nghttp2_data_source*, void*) {
  GrpcCall* const call = CallOf(session, stream_id);
  if (call == nullptr || call->sent_ == call->complete_) {
    return NGHTTP2_ERR_DEFERRED;
  }
  size = std::min(size, call->complete_ - call->sent_);
  std::memcpy(buffer, call->out_.data() + call->sent_, size);
  call->sent_ += size;
  if (call->sent_ < call->complete_) return static_cast<ssize_t>(size);
  if (call->is_last_) *flags |= NGHTTP2_DATA_FLAG_EOF;
  call->out_.erase(0, call->sent_);
  call->sent_ = call->complete_ = 0;
  return static_cast<ssize_t>(size);
}

int GrpcConnection::Callbacks::OnHeader(nghttp2_session* session,
                                        const nghttp2_frame* frame,
                                        const uint8_t* name, size_t name_size,
                                        const uint8_t* value, size_t value_size,
                                        uint8_t, void*) {
  GrpcCall* const call = CallOf(session, frame->hd.stream_id);
  if (call == nullptr) return 0;
  const absl::string_view key = TextOf(name, name_size);
  if (key == "grpc-status") {
    if (!absl::SimpleAtoi(TextOf(value, value_size), &call->code_)) {
      call->code_ = kUnknown;
    }
  } else if (key == "grpc-status-details-bin") {
    absl::Base64Unescape(TextOf(value, value_size), &call->details_);
  }
  return 0;
}

int GrpcConnection::Callbacks::OnData(nghttp2_session* session, uint8_t,
                                      int32_t stream_id, const uint8_t* data,
                                      size_t size, void*) {
  GrpcCall* const call = CallOf(session, stream_id);
  if (call != nullptr) call->Receive(TextOf(data, size));
  return 0;
}

int GrpcConnection::Callbacks::OnFrame(nghttp2_session* session,
                                       const nghttp2_frame* frame,
                                       void* connection) {
  const nghttp2_frame_hd& header = frame->hd;
  if (header.type == NGHTTP2_GOAWAY) {
    // nghttp2 ends calls that the other side does not take, but not those that
    // it was not yet told of.
    std::vector<GrpcCall*>& calls =
        static_cast<GrpcConnection*>(connection)->calls_;
    for (size_t i = calls.size(); i > 0; --i) {
      if (i > calls.size()) continue;
      GrpcCall& call = *calls[i - 1];
      if (nghttp2_session_find_stream(session, call.stream_id_) == nullptr) {
        call.End(kUnavailable);
      }
    }
    return 0;
  }
  if ((header.type != NGHTTP2_HEADERS && header.type != NGHTTP2_DATA) ||
      (header.flags & NGHTTP2_FLAG_END_STREAM) == 0) {
    return 0;
  }
  // Our side of the stream ends with the other one.
  if (nghttp2_session_get_stream_local_close(session, header.stream_id) == 0) {
    nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, header.stream_id,
                              NGHTTP2_NO_ERROR);
  }
  GrpcCall* const call = CallOf(session, header.stream_id);
  if (call != nullptr) call->End(call->code_);
  return 0;
}

int GrpcConnection::Callbacks::OnClosed(nghttp2_session* session,
                                        int32_t stream_id, uint32_t, void*) {
  GrpcCall* const call = CallOf(session, stream_id);
  if (call != nullptr) call->End(kUnavailable);
  return 0;
}

}  // namespace quorate::tools
