// GrpcLog: sends gRPC's own messages to a logger, instead of straight to
// stderr, where a slow reader would block the thread that serves all calls.

#ifndef QUORATE_COORD_RUNTIME_GRPC_LOG_H_
#define QUORATE_COORD_RUNTIME_GRPC_LOG_H_

#include "coord/runtime/logger.h"

namespace quorate {

// At most one may exist at a time.
class GrpcLog {
 public:
  // Each kind of message is logged at most once a second.
  explicit GrpcLog(server::Logger& logger);
  // Messages are discarded from then on.
  ~GrpcLog();

  GrpcLog(const GrpcLog&) = delete;
  GrpcLog& operator=(const GrpcLog&) = delete;
};

// For tools, whose own errors say what has failed. GRPC_VERBOSITY overrides it.
void DiscardGrpcLog();

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_LOG_H_
