// Finds the most recent deletion of a znode among txns. A pure function.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_STORAGE_LAST_DELETION_H_
#define QUORATE_TOOLS_QUORATE_VERBS_STORAGE_LAST_DELETION_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/base/zxid.h"
#include "coord/storage/log_record.h"

namespace quorate::tools {

// ZooKeeper's clients delete a subtree znode by znode. So a deletion begins
// with the first of the deletes that one session made in a row, without a
// pause.
struct Deletion {
  static constexpr int64_t kMaxPauseMs = 2'000;

  consensus::Zxid first;
  int64_t time_ms = 0;  // of `first`
  int64_t session = 0;
  size_t txns = 0;
  // How often other sessions changed the subtree while it was being deleted.
  size_t other_txns = 0;
  // The znodes that an undo or an import has brought back since.
  std::set<std::string> restored = {};
};

// `records` are the txns that change `path` or a znode below it, oldest first.
std::optional<Deletion> FindLastDeletion(
    absl::Span<const storage::LogRecord> records, absl::string_view path);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_STORAGE_LAST_DELETION_H_
