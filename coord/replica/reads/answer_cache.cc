#include "coord/replica/reads/answer_cache.h"

#include <memory>
#include <string>
#include <utility>

namespace quorate::replica {

std::shared_ptr<const SharedAnswer> AnswerCache::Get(tree::ReadOp::Kind kind,
                                                     const std::string& path,
                                                     const tree::Znode& node) {
  const size_t bytes = SharedAnswer::SizeFor(kind, node);
  if (bytes < kMinAnswerBytes) return nullptr;
  if (newer_bytes_ >= kGenerationBytes) StartGeneration();
  const auto [entry, is_new] = newer_.try_emplace({kind, path});
  std::shared_ptr<const SharedAnswer>& answer = entry->second;
  if (!is_new) {
    newer_bytes_ -= path.size() + answer->bytes.size();
  } else if (auto old = older_.extract(entry->first)) {
    answer = std::move(old.mapped());
  }
  if (answer == nullptr || answer->stat != node.ToStat()) {
    answer = std::make_shared<const SharedAnswer>(kind, node);
  }
  newer_bytes_ += path.size() + bytes;
  return answer;
}

void AnswerCache::Tick(int64_t elapsed_ms) {
  newer_age_ms_ += elapsed_ms;
  if (newer_age_ms_ >= kGenerationMs) StartGeneration();
}

void AnswerCache::StartGeneration() {
  older_ = std::exchange(newer_, {});
  newer_bytes_ = 0;
  newer_age_ms_ = 0;
}

}  // namespace quorate::replica
