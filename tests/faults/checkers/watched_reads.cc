#include "tests/faults/checkers/watched_reads.h"

#include <map>
#include <utility>

#include "absl/strings/str_cat.h"

namespace quorate::faults {
namespace {

DescribedCall DescribeWatchedRead(const WatchedRead& read) {
  return {
      read.call, "read and watch",
      absl::StrCat("version ", read.version, "; events so far: ", read.events)};
}

}  // namespace

Verdict CheckWatchedReads(const WatchedReadHistory& history) {
  std::map<int64_t, int> last_reads;  // by session
  for (int i = 0; i < std::ssize(history.operations); ++i) {
    const WatchedRead& read = history.operations[i];
    const int last =
        std::exchange(last_reads.try_emplace(read.session, i).first->second, i);
    const WatchedRead& before = history.operations[last];
    const int64_t events = read.events - before.events;
    if (read.version < before.version ||
        events != (read.version == before.version ? 0 : 1)) {
      return Illegal(
          absl::StrCat("session ", read.session, " read version ",
                       before.version, ", received ", events,
                       " events, and then read version ", read.version),
          {last, i}, {DescribeWatchedRead(before), DescribeWatchedRead(read)});
    }
  }
  return {};
}

}  // namespace quorate::faults
