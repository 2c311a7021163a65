// UnaryCall: one unary call that the replica's thread answers.

#ifndef QUORATE_COORD_RPC_UNARY_CALL_H_
#define QUORATE_COORD_RPC_UNARY_CALL_H_

#include <grpcpp/support/byte_buffer.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "coord/replica/error.h"
#include "coord/replica/replica.h"
#include "coord/rpc/byte_buffer.h"
#include "coord/rpc/codec/error.h"
#include "coord/rpc/context.h"
#include "coord/rpc/grpc_status.h"
#include "coord/rpc/one_request_call.h"

namespace quorate::rpc {

// Answered once: by whoever is first. Thread-safe.
template <typename Response>
class UnaryCall final : public OneRequestCall {
 public:
  using Ptr = std::shared_ptr<UnaryCall>;
  using Ask = std::function<void(const Ptr&, grpc::ByteBuffer& request)>;

  // The call owns itself until it is done. `ask` is called with the request,
  // and sees to it that it is answered.
  static void Start(Context& context, std::unique_ptr<Parts> parts, Ask ask) {
    auto call =
        std::make_shared<UnaryCall>(context, std::move(parts), std::move(ask));
    call->self_ = call;
    call->ReadRequest();
  }

  UnaryCall(Context& context, std::unique_ptr<Parts> parts, Ask ask)
      : OneRequestCall(context.awaited, std::move(parts)),
        ask_(std::move(ask)) {}

  void Answer(const absl::StatusOr<Response>& answer)
      ABSL_LOCKS_EXCLUDED(mutex_) {
    absl::MutexLock lock(&mutex_);
    if (answered_) return;
    answered_ = true;
    absl::Status status = answer.status();
    if (status.ok()) status = SerializeToBuffer(*answer, response_);
    if (status.ok()) {
      StartWriteAndFinish(response_, grpc::Status::OK);
    } else {
      Finish(ToGrpcStatus(status));
    }
  }
  // Answers with the leader's own error.
  void Relay(const grpc::Status& error) ABSL_LOCKS_EXCLUDED(mutex_) {
    absl::MutexLock lock(&mutex_);
    if (!std::exchange(answered_, true)) Finish(error);
  }

  void AuditRequest(std::string text, uint64_t change_id)
      ABSL_LOCKS_EXCLUDED(mutex_) {
    absl::MutexLock lock(&mutex_);
    audited_request_ = std::move(text);
    audited_change_id_ = change_id;
  }

  void AuditOutcome(std::string text) ABSL_LOCKS_EXCLUDED(mutex_) {
    absl::MutexLock lock(&mutex_);
    audited_outcome_ = std::move(text);
    // The action has been taken, although its caller has given up.
    if (answered_) Audit(grpc::Status::OK);
  }

  bool IsAnswered() ABSL_LOCKS_EXCLUDED(mutex_) {
    absl::MutexLock lock(&mutex_);
    return answered_;
  }

 private:
  void OnRequest(grpc::ByteBuffer& request) override { ask_(self_, request); }
  void OnNoRequest() override {
    Answer(MalformedError("a call has one request; found none"));
  }
  void OnWriteDone(bool) override {}
  void OnCancel() override {
    Answer(absl::CancelledError("the caller has given up"));
  }
  void OnDone() override { self_.reset(); }  // may be the last

  const Ask ask_;
  Ptr self_;  // until OnDone()
  grpc::ByteBuffer response_;
  absl::Mutex mutex_;
  bool answered_ ABSL_GUARDED_BY(mutex_) = false;
};

// Runs `ask` on the replica's thread, and answers with what it returns. It may
// return nothing, by std::nullopt; then something else answers.
template <typename Response>
void AskReplica(
    const std::shared_ptr<Context>& context,
    const typename UnaryCall<Response>::Ptr& call,
    std::function<std::optional<absl::StatusOr<Response>>(replica::Replica&)>
        ask) {
  // Answers also if the host destroys it without having run it.
  struct Work {
    typename UnaryCall<Response>::Ptr call;
    bool ran = false;
    ~Work() {
      if (ran) return;
      call->Answer(replica::Error(replica::ErrorKind::kStopped,
                                  "this member is stopping"));
    }
  };
  auto work = std::make_shared<Work>();
  work->call = call;
  context->inbox.Post([context, work,
                       ask = std::move(ask)](replica::Replica& replica) {
    work->ran = true;
    if (work->call->IsAnswered()) return;  // cancelled
    std::optional<absl::StatusOr<Response>> answer = ask(replica);
    if (!answer) return;
    // Sending takes a while: not on the replica's thread.
    auto shared =
        std::make_shared<absl::StatusOr<Response>>(*std::move(answer));
    context->loop.Add([call = work->call, shared] { call->Answer(*shared); });
  });
}

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_UNARY_CALL_H_
