// AnswerCache: the large answers that were read recently.
//
// It keeps two generations. A new one begins every second, or when the newest
// is full, so the cache is bounded and empties when nobody reads. An entry is
// valid for as long as its znode has the same Stat. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_READS_ANSWER_CACHE_H_
#define QUORATE_COORD_REPLICA_READS_ANSWER_CACHE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "coord/replica/reads/shared_answer.h"
#include "coord/tree/reads.h"
#include "coord/tree/znode.h"

namespace quorate::replica {

class AnswerCache {
 public:
  // Smaller answers are cheaper to copy than to share.
  static constexpr size_t kMinAnswerBytes = 4 << 10;
  static constexpr size_t kGenerationBytes = 16 << 20;
  static constexpr int64_t kGenerationMs = 1'000;

  // Returns the answer about `node`, which is at `path`, or null if it is
  // small. The caller has checked the ACL.
  std::shared_ptr<const SharedAnswer> Get(tree::ReadOp::Kind kind,
                                          const std::string& path,
                                          const tree::Znode& node);
  void Tick(int64_t elapsed_ms);

 private:
  using Generation =
      absl::flat_hash_map<std::pair<tree::ReadOp::Kind, std::string>,
                          std::shared_ptr<const SharedAnswer>>;

  void StartGeneration();

  Generation newer_;
  Generation older_;
  size_t newer_bytes_ = 0;
  int64_t newer_age_ms_ = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_READS_ANSWER_CACHE_H_
