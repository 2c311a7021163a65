// Compares an imported tree with that of a ZooKeeper server which keeps
// serving.

#ifndef QUORATE_TOOLS_ZOOKEEPER_LIVE_TREE_H_
#define QUORATE_TOOLS_ZOOKEEPER_LIVE_TREE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/zxid.h"
#include "coord/tree/tree.h"
#include "coord/zookeeper/import/report.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/probe.h"

namespace quorate::tools::zk {

inline constexpr char kTreeSubject[] = "the tree";

struct TreeComparison {
  uint64_t equal = 0;
  uint64_t skipped = 0;  // changed meanwhile, or hidden by an ACL
  uint64_t different = 0;
  std::string first_different;
};

// Reads the server's znodes, up to about 100,000. Those that have not changed
// since `before` must be the same in `imported`, which was read later than
// that.
absl::StatusOr<TreeComparison> CompareWithLiveTree(
    Probe& live, consensus::Zxid before, const tree::Tree& imported,
    const zookeeper::importer::ProgressCallback& progress);

// What a server says of its tree without a login.
struct TreeSummary {
  consensus::Zxid zxid;
  uint64_t znodes = 0;
};

// Takes the answer to the word "srvr", which ZooKeeper always allows.
std::optional<TreeSummary> ParseSummary(absl::string_view answer);

// Compares a copy with what the server said before and after it was read. The
// numbers of znodes can be compared only if nothing was written in between.
Finding CompareSummaries(const TreeSummary& before, const TreeSummary& copy,
                         const TreeSummary& after);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_LIVE_TREE_H_
