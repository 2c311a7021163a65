// Refusals: how often each limit has refused a request or closed a connection.
// The driver logs them.

#ifndef QUORATE_COORD_REPLICA_REFUSALS_H_
#define QUORATE_COORD_REPLICA_REFUSALS_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "coord/tree/error.h"

namespace quorate::replica {

struct Refusals {
  struct OfLimit {
    uint64_t count = 0;
    absl::Status last;
  };

  // Ignores a status that does not come from tree::OverLimit().
  void Count(const absl::Status& status) {
    if (status.ok()) return;
    const std::string limit = tree::LimitOf(status);
    if (limit.empty()) return;
    OfLimit& of_limit = by_limit[limit];
    ++of_limit.count;
    of_limit.last = status;
  }

  std::map<std::string, OfLimit> by_limit;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_REFUSALS_H_
