// What an import reports while it runs and when it has finished.

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_REPORT_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_REPORT_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/base/zxid.h"

namespace quorate::zookeeper::importer {

// Is called often, with the current activity and how much of it is done. An
// error ends the import.
using ProgressCallback = std::function<absl::Status(
    absl::string_view activity, uint64_t done, uint64_t total)>;

// How the imported tree compares with the digest that ZooKeeper 3.6 and later
// store with each txn.
enum class DigestCheck : uint8_t { kAbsent, kMatches, kDiffers };

struct Report {
  std::string snapshot;  // the path of the ZooKeeper snapshot that was read
  uint64_t logs = 0;
  uint64_t txns = 0;          // replayed after the snapshot
  consensus::Zxid last_zxid;  // ZooKeeper's last
  consensus::Zxid zxid;       // of the saved snapshot; at least last_zxid
  DigestCheck digest = DigestCheck::kAbsent;
  uint64_t znodes = 0;  // including the kinds below
  uint64_t ephemerals = 0;
  uint64_t containers = 0;
  uint64_t ttl_znodes = 0;
  uint64_t quotas = 0;
  uint64_t sessions = 0;
  uint64_t size_bytes = 0;  // of the saved snapshot's content
  std::vector<std::string> warnings;
};

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_REPORT_H_
