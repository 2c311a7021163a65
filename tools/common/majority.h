// Describes in words which voters a configuration needs for a decision.

#ifndef QUORATE_TOOLS_COMMON_MAJORITY_H_
#define QUORATE_TOOLS_COMMON_MAJORITY_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace quorate::tools {

// "2 of {1 2 3}", or for a joint configuration, which has `old_voters`,
// "2 of the old {1 2 3} and 3 of the new {1 2 3 4}".
inline std::string DescribeQuorum(const std::vector<uint64_t>& voters,
                                  const std::vector<uint64_t>& old_voters) {
  const auto majority = [](const std::vector<uint64_t>& ids, const char* side) {
    return absl::StrCat(ids.size() / 2 + 1, " of ", side, "{",
                        absl::StrJoin(ids, " "), "}");
  };
  if (old_voters.empty()) return majority(voters, "");
  return absl::StrCat(majority(old_voters, "the old "), " and ",
                      majority(voters, "the new "));
}

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_MAJORITY_H_
