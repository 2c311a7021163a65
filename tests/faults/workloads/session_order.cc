#include "tests/faults/workloads/session_order.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tests/faults/checkers/sequential_names.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

Verdict CheckSessionOrder(const SequentialListing& listing) {
  // By session, then by the number, which has a fixed width.
  std::map<std::string, std::map<std::string, int64_t>> positions;
  for (const std::string& name : listing.names) {
    const std::vector<std::string> parts = absl::StrSplit(name, '_');
    if (parts.size() != 3 ||
        !absl::SimpleAtoi(parts[1], &positions[parts[0]][parts[2]])) {
      return Illegal(
          absl::StrCat("expected SESSION_POSITION_NUMBER; found ", name), {});
    }
  }
  for (const auto& [session, by_number] : positions) {
    int64_t last = -1;
    for (const auto& [number, position] : by_number) {
      if (position <= last) {
        return Illegal(
            absl::StrCat("in ", listing.parent, ", create ", position,
                         " of session ", session,
                         " took effect after its create ", last),
            {},
            {{listing.call, "list " + listing.parent,
              absl::StrCat("create ", position, " has number ", number)}});
      }
      last = position;
    }
  }
  return {};
}

}  // namespace quorate::faults
