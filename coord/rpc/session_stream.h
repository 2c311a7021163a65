// SessionStream: the stream of one client with a session.
//
// Each frame that arrives is posted to the host as one work. What the replica
// answers is kept, and written when the write before has gone out, as many
// messages in a frame as there are by then.

#ifndef QUORATE_COORD_RPC_SESSION_STREAM_H_
#define QUORATE_COORD_RPC_SESSION_STREAM_H_

#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "coord/host/deliveries.h"
#include "coord/replica/client_message.h"
#include "coord/rpc/context.h"
#include "coord/rpc/server_call.h"
#include "coord/tree/acl.h"
#include "proto/coord/v1/coord.pb.h"

namespace quorate::rpc {

// LIFE. As a ServerCall. So whoever finds, under the lock,
// that Finish() has not been called may use the stream until the lock is
// released; and whoever holds `writing_` may until it gives that up.
class SessionStream final : public ServerCall,
                            public Receiver,
                            public std::enable_shared_from_this<SessionStream> {
 public:
  // Begins to read. The stream owns itself until it is done.
  static void Start(std::shared_ptr<Context> context,
                    std::unique_ptr<Parts> parts);

  SessionStream(std::shared_ptr<Context> context, std::unique_ptr<Parts> parts);

  // As a ServerCall.
  void OnReadDone(bool ok) override;
  void OnWriteDone(bool ok) override;
  void OnCancel() override;
  void OnDone() override;

  // As a Receiver.
  Next Keep(replica::ServerMessage message) override;
  void Flush() override;
  void FlushIfIdle() override;
  void End(const absl::Status& why) override;

 private:
  // What one frame asks for.
  struct Work {
    std::optional<replica::Hello> hello;
    std::vector<replica::ClientRequest> requests;
    size_t bytes = 0;
  };
  // What goes to the client in one message.
  struct Frame {
    std::vector<replica::ServerMessage> messages;
    size_t bytes = 0;
  };

  absl::Status Translate(coord::v1::ClientFrame& frame, Work& work);
  // Hands a frame to the replica. False: the stream ends meanwhile.
  bool Forward(Work work) ABSL_LOCKS_EXCLUDED(mutex_);
  // The replica has taken a frame of `bytes`.
  void FrameTaken(size_t bytes) ABSL_LOCKS_EXCLUDED(mutex_);
  bool MayRead() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  // Nothing more is forwarded or kept; what is kept is written, then the stream
  // ends with `status`.
  void BeginEnd(grpc::Status status) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void KeepGoodbye(const absl::Status& why)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // A frame has gone out. Returns whether the next one is large.
  bool CountWritten() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // True: the caller has `writing_` now, and calls Flush().
  bool Claim() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Push(replica::ServerMessage message)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // The oldest frame that is kept; empty: there is none.
  std::vector<replica::ServerMessage> TakeFrame()
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // The time to say hello is over.
  void CheckGreeted() ABSL_LOCKS_EXCLUDED(mutex_);
  // Nobody reads: lets go.
  void Break() ABSL_LOCKS_EXCLUDED(mutex_);

  const std::shared_ptr<Context> context_;
  const replica::ConnectionId id_;
  const std::vector<tree::Identity> proved_;
  std::shared_ptr<SessionStream> self_;  // until OnDone()

  // Used by whoever reads, and by whoever holds `writing_`.
  grpc::ByteBuffer in_;
  grpc::ByteBuffer out_;

  absl::Mutex mutex_;
  bool connected_ ABSL_GUARDED_BY(mutex_) = false;  // Connect() was posted
  size_t frames_in_flight_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t bytes_in_flight_ ABSL_GUARDED_BY(mutex_) = 0;
  bool paused_ ABSL_GUARDED_BY(mutex_) = false;  // no read is under way
  // The hello and the requests that the replica has yet to answer. A client
  // that has ended its side still gets these answers.
  size_t unanswered_ ABSL_GUARDED_BY(mutex_) = 0;
  bool half_closed_ ABSL_GUARDED_BY(mutex_) = false;

  std::deque<Frame> kept_ ABSL_GUARDED_BY(mutex_);
  size_t writing_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t unreported_bytes_ ABSL_GUARDED_BY(mutex_) = 0;  // written
  bool writing_ ABSL_GUARDED_BY(mutex_) = false;
  bool news_due_ ABSL_GUARDED_BY(mutex_) = false;  // FlushIfIdle() will come

  bool ending_ ABSL_GUARDED_BY(mutex_) = false;
  bool broken_ ABSL_GUARDED_BY(mutex_) = false;    // nothing gets through
  bool finished_ ABSL_GUARDED_BY(mutex_) = false;  // Finish() is (to be) called
  bool done_ ABSL_GUARDED_BY(mutex_) = false;
  grpc::Status end_status_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_SESSION_STREAM_H_
