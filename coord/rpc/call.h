// LoneCall: one Coord.Call, a request without a session.

#ifndef QUORATE_COORD_RPC_CALL_H_
#define QUORATE_COORD_RPC_CALL_H_

#include <grpcpp/support/byte_buffer.h>

#include <memory>
#include <optional>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/ids.h"
#include "coord/host/deliveries.h"
#include "coord/replica/client_message.h"
#include "coord/rpc/codec/client_codec.h"
#include "coord/rpc/context.h"
#include "coord/rpc/one_request_call.h"
#include "proto/coord/v1/coord.pb.h"

namespace quorate::rpc {

class LoneCall final : public OneRequestCall,
                       public Receiver,
                       public std::enable_shared_from_this<LoneCall> {
 public:
  // Hands the request to the replica. The call owns itself until it is done.
  static void Start(std::shared_ptr<Context> context,
                    std::unique_ptr<Parts> parts);

  LoneCall(std::shared_ptr<Context> context, std::unique_ptr<Parts> parts);

  // As a ServerCall.
  void OnRequest(grpc::ByteBuffer& request) override;
  void OnNoRequest() override;
  void OnWriteDone(bool) override {}
  void OnCancel() override;
  void OnDone() override;

  // As a Receiver.
  Next Keep(replica::ServerMessage message) override;
  void Flush() override;
  void End(const absl::Status& why) override;

 private:
  struct Work;

  void Submit(Call call);

  const std::shared_ptr<Context> context_;
  const replica::ConnectionId id_;
  std::shared_ptr<LoneCall> self_;  // until OnDone()
  bool is_open_ = false;            // counted; the loop's

  absl::Mutex mutex_;
  bool may_have_been_taken_ ABSL_GUARDED_BY(mutex_) = false;
  EnsembleId ensemble_ ABSL_GUARDED_BY(mutex_);
  std::optional<replica::Reply> reply_ ABSL_GUARDED_BY(mutex_);
  // The replica counts a large reply until it learns that the call is over.
  bool is_large_ ABSL_GUARDED_BY(mutex_) = false;
  bool finished_ ABSL_GUARDED_BY(mutex_) = false;
  bool done_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_CALL_H_
