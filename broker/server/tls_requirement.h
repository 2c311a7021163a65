// TlsRequirement: follows the ensemble's setting require_tls, on a thread of
// its own.

#ifndef QUORATE_BROKER_SERVER_TLS_REQUIREMENT_H_
#define QUORATE_BROKER_SERVER_TLS_REQUIREMENT_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "coord/client/admin.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/logger.h"

namespace quorate::broker {

class TlsRequirement {
 public:
  // Calls `on_answer` about once a second while the ensemble answers.
  TlsRequirement(client::AdminOptions options, server::Logger& logger,
                 std::function<void(bool required)> on_answer);

 private:
  void Poll();
  absl::Status Ask();

  const client::AdminOptions options_;
  server::Logger& logger_;
  const std::function<void(bool)> on_answer_;
  // Those that were given, and the members as of the last answer.
  std::vector<std::string> endpoints_;
  size_t turn_ = 0;
  int failures_ = 0;                            // in a row
  std::unique_ptr<client::AdminClient> admin_;  // asks one of them
  Executor timer_{1};                           // last, so that it stops first
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_TLS_REQUIREMENT_H_
