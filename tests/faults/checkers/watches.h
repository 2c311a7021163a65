// Watches: is every change told, once, in order, also over reconnects?
//
// What a watch has told is held against the changes that clients have made and
// their zxids.
//
// REPORTED:
//   - a change that was not told, though a later one was, or an answer of the
//     same session that shows a state after it;
//   - an event told twice, or after a later one of the same path;
//   - an event of a change that nobody has made, or that had certainly failed,
//     or of another kind than the change;
//   - an event of something that the watch is not for;
//   - more than one event of a one-shot watch.
// A kGap event forgives what lies before it, and nothing behind it.
// NOT SEEN: a change that is told too late, if the session was shown nothing of
// it before: let every session end with a linearizable read. Two changes of one
// path in one multi (do not make them: after a reconnect only one is told).

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_WATCHES_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_WATCHES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// A write to a znode that may be watched, by anybody. The end of an ephemeral
// is a deletion whose outcome is kUnknown.
struct WatchedChange {
  Call call = {};
  std::string path = {};
  // kCreated, kDeleted or kDataChanged; what it means to the parent's children
  // follows from it.
  client::EventType type = client::EventType::kDataChanged;
  uint64_t zxid = 0;  // WriteResult::zxid, if the outcome is kOk
};

struct WatchSet {
  Call call = {};  // of AddWatch()
  int watch = 0;   // unique
  std::string path = {};
  client::WatchKind kind = client::WatchKind::kPersistent;
};

// What happened at one watch: an event, or an answer of its session.
struct WatchNews {
  int watch = 0;
  // An answer that shows the state at `zxid` or later: the zxid of an own
  // write, or the highest in a Stat. It has no path or type.
  bool is_answer = false;
  client::EventType type = client::EventType::kDataChanged;
  std::string path = {};
  uint64_t zxid = 0;
  Micros received = 0;
};

struct WatchHistory {
  std::vector<WatchedChange> changes = {};  // in any order
  std::vector<WatchSet> watches = {};       // in any order
  // Those of one watch in the order in which the session's thread told them.
  // Answers may be left out.
  std::vector<WatchNews> news = {};
};

Verdict CheckWatches(const WatchHistory& history);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_WATCHES_H_
