// StatusCalls: asks several members for their status at once, without threads.
//
// Not thread-safe.

#ifndef QUORATE_COORD_CLIENT_STATUS_CALLS_H_
#define QUORATE_COORD_CLIENT_STATUS_CALLS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "grpcpp/channel.h"
#include "grpcpp/client_context.h"
#include "grpcpp/completion_queue.h"
#include "grpcpp/support/status.h"
#include "proto/coord/v1/admin.grpc.pb.h"

namespace quorate::client {

class StatusCalls {
 public:
  struct Answer {
    std::string address;
    grpc::Status status;
    coord::v1::StatusResponse response;
  };

  StatusCalls() = default;
  StatusCalls(const StatusCalls&) = delete;
  StatusCalls& operator=(const StatusCalls&) = delete;
  // Cancels the calls in flight.
  ~StatusCalls();

  bool HasStarted(const std::string& address) const {
    return calls_.contains(address);
  }
  // REQUIRES: !HasStarted(address).
  void Start(const std::string& address,
             const std::shared_ptr<grpc::Channel>& channel);
  // Returns the next call that ends, or nullptr after `wait_ms`.
  const Answer* Next(int64_t wait_ms);

 private:
  struct Call {
    std::unique_ptr<coord::v1::Admin::Stub> stub;
    grpc::ClientContext context;
    Answer answer;
  };

  grpc::CompletionQueue queue_;
  std::map<std::string, Call> calls_;
};

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_STATUS_CALLS_H_
