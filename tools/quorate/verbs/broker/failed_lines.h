// FailedLines: which lines of the input were not delivered, and why.
//
// Not thread-safe.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_FAILED_LINES_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_FAILED_LINES_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"

namespace quorate::tools {

class FailedLines {
 public:
  // Lines are counted from 1, and may come in any order.
  void Add(int64_t line, const absl::Status& why);

  // One remark for each run of lines that failed with the same kind of error.
  void Remark(const Console& console) const;
  // [{"first": 3, "last": 5, "kind": "TooLarge"}, ...]
  Json ToJson() const;

 private:
  struct Run {
    int64_t last = 0;
    absl::Status why;  // of its first line
  };

  std::map<int64_t, Run> runs_;  // by first line
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_FAILED_LINES_H_
