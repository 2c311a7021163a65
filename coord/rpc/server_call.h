// ServerCall: one call to this server, of whatever method, as messages of
// bytes. Whoever serves a method derives from it.
//
// LIFE. It ends when Finish() has been called, everything started has ended,
// and gRPC has said that the call is over; then OnDone() is called, which is
// the last of it. So it must own itself until then. Between OnCancel() and
// OnDone(), Finish() must be called if it was not.

#ifndef QUORATE_COORD_RPC_SERVER_CALL_H_
#define QUORATE_COORD_RPC_SERVER_CALL_H_

#include <grpcpp/server_context.h>
#include <grpcpp/support/async_stream.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/rpc/loop.h"
#include "coord/rpc/uploads.h"
#include "coord/runtime/idle_connections.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/tree/acl.h"

namespace quorate::rpc {

class CallGate;

class ServerCall {
 public:
  // What gRPC fills in when a call arrives.
  struct Parts final : public Loop::Event {
    Parts(Loop& loop, CallGate& the_gate) : gate(the_gate), use(loop) {
      context.AsyncNotifyWhenDone(this);
    }
    void Ended(bool ok) override;  // the call is over

    grpc::ServerContext context;
    grpc::ServerAsyncReaderWriter<grpc::ByteBuffer, grpc::ByteBuffer> stream{
        &context};
    CallGate& gate;
    absl::string_view method;
    Remote remote;
    std::shared_ptr<UploadMeter> upload;  // of its connection
    // The id that a peer claims; several members may share a certificate.
    mutable std::atomic<uint64_t> claimed_member = 0;
    bool is_audited = false;
    ServerCall* call = nullptr;
    std::optional<Loop::Use> use;  // until nothing more can be begun
  };

  ServerCall(const ServerCall&) = delete;
  ServerCall& operator=(const ServerCall&) = delete;

  const Parts& parts() const { return *parts_; }

 protected:
  // An operator's call is audited when it finishes. These describe its request,
  // and an outcome that its status does not show.
  std::string audited_request_;
  uint64_t audited_change_id_ = 0;
  std::string audited_outcome_ = "done";

  // `parts` are of a call that has arrived; on the loop's thread.
  explicit ServerCall(std::unique_ptr<Parts> parts);
  virtual ~ServerCall() = default;

  // All on the loop's thread. `ok`: a message came, or has gone out; else none
  // ever will.
  virtual void OnReadDone(bool ok) = 0;
  virtual void OnWriteDone(bool ok) = 0;
  // The client has given up, or cannot be reached.
  virtual void OnCancel() = 0;
  virtual void OnDone() = 0;

  // On any thread, as long as Finish() has not been called: one read and one
  // write at a time, and Finish() or StartWriteAndFinish(), once.
  void StartRead(grpc::ByteBuffer* message);
  void StartWrite(const grpc::ByteBuffer& message);
  void StartWriteAndFinish(const grpc::ByteBuffer& message,
                           const grpc::Status& status);
  void Finish(const grpc::Status& status);

  void Audit(const grpc::Status& status);

  // What the connection itself proves to ACLs: its address and certificate.
  std::vector<tree::Identity> ProvedIdentities() const;

  grpc::ServerContext& server_context() { return parts_->context; }

 private:
  template <void (ServerCall::*kHandle)(bool)>
  struct Operation final : public Loop::Event {
    explicit Operation(ServerCall& of) : call(of) {}
    void Ended(bool ok) override {
      (call.*kHandle)(ok);
      call.Release();
    }
    ServerCall& call;
  };

  void HandleRead(bool ok);
  void HandleWrite(bool ok) { OnWriteDone(ok); }
  void HandleFinish(bool) {}
  // One of those that it waits for has ended.
  void Release();

  const std::unique_ptr<Parts> parts_;
  std::optional<ConnectionInUse> in_use_;
  const grpc::ByteBuffer* reading_ = nullptr;
  Operation<&ServerCall::HandleRead> read_{*this};
  Operation<&ServerCall::HandleWrite> write_{*this};
  Operation<&ServerCall::HandleFinish> finish_{*this};
  // Operations under way; Finish() and the end of the call count from the
  // beginning.
  std::atomic<int> open_{2};
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_SERVER_CALL_H_
