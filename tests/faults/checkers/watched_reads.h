// Checks ZooKeeper's promise for one-shot watches, whose events have no zxid: a
// client is notified of a change before it reads the result, also when it has
// moved to another member in between, and it is not notified without a change.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_WATCHED_READS_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_WATCHED_READS_H_

#include <cstdint>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// A successful read that also sets a watch. All reads are of one znode.
struct WatchedRead {
  Call call = {};
  int64_t session = 0;
  int32_t version = 0;
  int64_t events = 0;  // that the client had received before this reply
};

struct WatchedReadHistory {
  std::vector<WatchedRead> operations = {};  // those of a session in order
};

Verdict CheckWatchedReads(const WatchedReadHistory& history);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_WATCHED_READS_H_
