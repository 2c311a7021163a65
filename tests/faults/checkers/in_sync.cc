#include "tests/faults/checkers/in_sync.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

Verdict CheckInSync(const Call& wait, const std::vector<InSyncSet>& sets) {
  for (const InSyncSet& set : sets) {
    const std::string partition = absl::StrCat(set.topic, "/", set.partition);
    const auto too_late = [&](const std::string& why,
                              const std::string& answer) {
      return TooLate(absl::StrCat(why, " after the faults had ended"), {},
                     {{wait,
                       absl::StrCat("wait until broker ", set.asked_broker,
                                    " shows all replicas in sync"),
                       answer}});
    };
    if (set.replicas.empty()) {
      return too_late(absl::StrCat("broker ", set.asked_broker,
                                   " did not describe ", partition),
                      "no such partition, or no answer");
    }
    for (const int32_t replica : set.replicas) {
      if (std::ranges::count(set.in_sync, replica) > 0) continue;
      return too_late(
          absl::StrCat("broker ", replica,
                       " did not return to the in-sync set of ", partition),
          absl::StrCat("in sync: ", absl::StrJoin(set.in_sync, ", ")));
    }
  }
  return {};
}

}  // namespace quorate::faults
