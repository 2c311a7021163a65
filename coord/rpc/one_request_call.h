// OneRequestCall: a call that begins with its only request, as all do but
// streams from the client.

#ifndef QUORATE_COORD_RPC_ONE_REQUEST_CALL_H_
#define QUORATE_COORD_RPC_ONE_REQUEST_CALL_H_

#include <grpcpp/support/byte_buffer.h>

#include <cstdint>
#include <memory>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "coord/rpc/loop.h"
#include "coord/rpc/server_call.h"
#include "coord/runtime/executor.h"

namespace quorate::rpc {

class OneRequestCall;

// The calls of one server whose request has not come yet. Whoever opens a call
// and then says nothing would hold it for ever, so after a while it is given
// up. Most wait no longer than it takes to read them, so one timer does for
// all. On the loop's thread; must outlive loop and timer, or their Stop().
class AwaitedRequests {
 public:
  // A call is given up after `timeout_ms`, or up to twice that.
  AwaitedRequests(Loop& loop, Executor& timer, int64_t timeout_ms)
      : loop_(loop), timer_(timer), timeout_ms_(timeout_ms) {}

  void Add(OneRequestCall* call);
  void Remove(OneRequestCall* call) { calls_.erase(call); }

 private:
  void LookLater();
  void Look();

  Loop& loop_;
  Executor& timer_;
  const int64_t timeout_ms_;
  // Each with whether it was there at the last look.
  absl::flat_hash_map<OneRequestCall*, bool> calls_;
  bool will_look_ = false;
};

class OneRequestCall : public ServerCall {
 protected:
  OneRequestCall(AwaitedRequests& awaited, std::unique_ptr<Parts> parts)
      : ServerCall(std::move(parts)), awaited_(awaited) {}

  // Call it once the call owns itself; then OnRequest() follows, or the client
  // has ended its side without a request, and OnNoRequest().
  void ReadRequest() {
    awaited_.Add(this);
    StartRead(&request_);
  }
  virtual void OnRequest(grpc::ByteBuffer& request) = 0;
  // Finishes the call. It may be called again, and even a request may come
  // then, which is not to be carried out.
  virtual void OnNoRequest() = 0;

 private:
  friend class AwaitedRequests;

  void OnReadDone(bool ok) final {
    awaited_.Remove(this);
    if (ok) {
      OnRequest(request_);
    } else {
      OnNoRequest();
    }
  }

  AwaitedRequests& awaited_;
  grpc::ByteBuffer request_;
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_ONE_REQUEST_CALL_H_
