// TlsRequirement: follows the ensemble's setting require_tls, on a thread of
// its own.

#ifndef QUORATE_BROKER_SERVER_TLS_REQUIREMENT_H_
#define QUORATE_BROKER_SERVER_TLS_REQUIREMENT_H_

#include <functional>
#include <memory>

#include "coord/client/admin.h"
#include "coord/runtime/executor.h"

namespace quorate::broker {

class TlsRequirement {
 public:
  // Calls `on_answer` about once a second while the ensemble answers.
  TlsRequirement(client::AdminOptions options,
                 std::function<void(bool required)> on_answer);

 private:
  void Poll();

  const client::AdminOptions options_;
  const std::function<void(bool)> on_answer_;
  std::unique_ptr<client::AdminClient> admin_;
  Executor timer_{1};  // last, so that it stops first
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_TLS_REQUIREMENT_H_
