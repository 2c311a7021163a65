// SharedAnswer: the data or the children of a znode, copied out of the tree
// once for all clients that read them.
//
// The front ends send its bytes without copying them, on their own threads.

#ifndef QUORATE_COORD_REPLICA_READS_SHARED_ANSWER_H_
#define QUORATE_COORD_REPLICA_READS_SHARED_ANSWER_H_

#include <cstddef>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "coord/tree/reads.h"
#include "coord/tree/stat.h"
#include "coord/tree/znode.h"

namespace quorate::replica {

struct SharedAnswer {
  SharedAnswer(tree::ReadOp::Kind of_kind, const tree::Znode& node);

  // Returns the size that `bytes` would have.
  static size_t SizeFor(tree::ReadOp::Kind kind, const tree::Znode& node);

  bool is_data() const { return kind == tree::ReadOp::Kind::kGetData; }
  // REQUIRES: !is_data().
  void ForEachName(absl::FunctionRef<void(absl::string_view)> visit) const;

  tree::ReadOp::Kind kind;
  tree::Stat stat;
  // The data, or the sorted names, each after its length in four big-endian
  // bytes. That is also how ZooKeeper's protocol encodes them.
  std::string bytes;
  // The names in Protobuf's encoding. Only the gRPC front end uses this, and it
  // fills it in under a lock of its own.
  mutable std::string protobuf_names;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_READS_SHARED_ANSWER_H_
