// Turns a shared answer into an ordinary `result`, for code that inspects it.

#ifndef QUORATE_COORD_REPLICA_TESTING_UNSHARE_H_
#define QUORATE_COORD_REPLICA_TESTING_UNSHARE_H_

#include <utility>

#include "absl/strings/string_view.h"
#include "coord/replica/client_message.h"

namespace quorate::replica {

inline void Unshare(Reply& reply) {
  const auto shared = std::exchange(reply.shared, nullptr);
  if (shared == nullptr) return;
  if (shared->is_data()) {
    reply.result = tree::DataAnswer{shared->bytes, shared->stat};
    return;
  }
  tree::ChildrenAnswer children = {{}, shared->stat};
  shared->ForEachName(
      [&](absl::string_view name) { children.names.emplace_back(name); });
  reply.result = std::move(children);
}

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_TESTING_UNSHARE_H_
