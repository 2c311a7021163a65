#include "coord/rpc/call.h"

#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include <cstddef>
#include <memory>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/ids.h"
#include "coord/replica/client_message.h"
#include "coord/replica/error.h"
#include "coord/replica/replica.h"
#include "coord/rpc/byte_buffer.h"
#include "coord/rpc/codec/client_codec.h"
#include "coord/rpc/codec/error.h"
#include "coord/rpc/codec/reply_codec.h"
#include "coord/rpc/grpc_status.h"
#include "coord/rpc/reply_buffer.h"
#include "proto/coord/v1/coord.pb.h"

namespace quorate::rpc {

namespace v1 = coord::v1;

namespace {

// Whether the replica would hold the call until it has a leader. Every other
// obstacle has a more precise error, which the replica returns itself.
bool WouldWaitForLeader(const replica::Replica& replica, const Call& call) {
  const auto* read = std::get_if<replica::ReadRequest>(&call.request.body);
  if ((read != nullptr && read->local) || replica.IsServing()) return false;
  const EnsembleId ensemble = replica.core().hard_state().ensemble;
  return replica.stop_reason().ok() && replica.Impairment().empty() &&
         !replica.disk_full() && !ensemble.IsNone() &&
         (call.pin.ensemble.IsNone() || call.pin.ensemble == ensemble);
}

}  // namespace

// What waits at the host. It may be destroyed without having run.
struct LoneCall::Work {
  std::shared_ptr<LoneCall> lone;
  Call call;
  bool ran = false;

  ~Work() {
    if (ran) return;
    lone->End(replica::Error(replica::ErrorKind::kStopped,
                             "this member is stopping; use another"));
  }

  void Run(replica::Replica& replica) {
    ran = true;
    if (call.require_leader && WouldWaitForLeader(replica, call)) {
      return lone->End(
          replica::Error(replica::ErrorKind::kNoLeader,
                         "this member has no contact with a leader"));
    }
    {
      absl::MutexLock lock(&lone->mutex_);
      if (lone->finished_) return;
      lone->ensemble_ = replica.core().hard_state().ensemble;
      lone->may_have_been_taken_ =
          std::holds_alternative<replica::WriteRequest>(call.request.body);
    }
    replica.SubmitCall(lone->id_, call.pin, std::move(call.identities),
                       std::move(call.request));
  }
};

void LoneCall::Start(std::shared_ptr<Context> context,
                     std::unique_ptr<Parts> parts) {
  context->counts.calls.fetch_add(1, std::memory_order_relaxed);
  auto call = std::make_shared<LoneCall>(std::move(context), std::move(parts));
  call->self_ = call;
  call->ReadRequest();
}

LoneCall::LoneCall(std::shared_ptr<Context> context,
                   std::unique_ptr<Parts> parts)
    : OneRequestCall(context->awaited, std::move(parts)),
      context_(std::move(context)),
      id_(context_->deliveries.MintId()) {}

void LoneCall::OnRequest(grpc::ByteBuffer& bytes) {
  v1::CallRequest request;
  const absl::Status parsed = ParseBuffer(bytes, request);
  absl::StatusOr<Call> call =
      parsed.ok() ? TakeCall(request, ProvedIdentities()) : parsed;
  if (call.ok()) return Submit(*std::move(call));
  context_->counts.malformed.fetch_add(1);
  End(call.status());
}

void LoneCall::OnNoRequest() {
  End(MalformedError("a call has one request; found none"));
}

void LoneCall::Submit(Call call) {
  auto work = std::make_shared<Work>();
  work->lone = shared_from_this();
  work->call = std::move(call);
  is_open_ = context_->open_calls.Begin();
  if (!is_open_ || !context_->deliveries.Add(id_, shared_from_this())) return;
  context_->inbox.Hold(
      [work](replica::Replica& replica) { work->Run(replica); });
}

Receiver::Next LoneCall::Keep(replica::ServerMessage message) {
  auto* reply = std::get_if<replica::Reply>(&message);
  absl::MutexLock lock(&mutex_);
  // Its client does not read the reply.
  if (std::holds_alternative<replica::Goodbye>(message) && !done_)
    server_context().TryCancel();
  if (reply == nullptr || finished_ || reply_) return Next::kNothing;
  is_large_ = replica::SizeOf(message) >= replica::kReportBytes;
  reply_ = std::move(*reply);
  return is_large_ ? Next::kFlushInTurn : Next::kFlush;
}

void LoneCall::Flush() {
  replica::Reply reply;
  EnsembleId ensemble;
  {
    absl::MutexLock lock(&mutex_);
    if (finished_ || !reply_) return;
    finished_ = true;
    reply = *std::move(reply_);
    ensemble = ensemble_;
  }
  // Nobody else finishes the call from here on.
  const absl::Status status = reply.status;
  if (!status.ok()) {
    v1::Reply failed;
    PutReply(std::move(reply), failed);
    return Finish(ToGrpcStatus(status, failed.write()));
  }
  grpc::ByteBuffer bytes;
  const absl::Status fits =
      EncodeCallResponse(ensemble, std::move(reply), bytes);
  if (!fits.ok()) return Finish(ToGrpcStatus(fits));
  StartWriteAndFinish(bytes, grpc::Status::OK);
}

void LoneCall::End(const absl::Status& why) {
  absl::MutexLock lock(&mutex_);
  if (finished_) return;
  finished_ = true;
  Finish(ToGrpcStatus(
      may_have_been_taken_
          ? replica::Error(replica::ErrorKind::kUnknownOutcome,
                           "this member stopped before it had the answer; the "
                           "write may or may not have been applied")
          : why));
}

void LoneCall::OnCancel() {
  End(absl::CancelledError("the caller has given up"));
  // A write that was not sent yet never will be.
  context_->inbox.Post(
      [id = id_](replica::Replica& replica) { replica.Disconnect(id); });
}

void LoneCall::OnDone() {
  context_->deliveries.Remove(id_);
  if (is_open_) context_->open_calls.End();
  {
    absl::MutexLock lock(&mutex_);
    done_ = true;
    if (is_large_) {
      context_->inbox.Hold(
          [id = id_](replica::Replica& replica) { replica.Disconnect(id); });
    }
  }
  self_.reset();  // may be the last
}

}  // namespace quorate::rpc
