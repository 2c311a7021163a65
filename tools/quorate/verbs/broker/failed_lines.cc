#include "tools/quorate/verbs/broker/failed_lines.h"

#include <cstdint>
#include <iterator>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"

namespace quorate::tools {

void FailedLines::Add(int64_t line, const absl::Status& why) {
  const auto join_next = [this](auto run) {
    const auto next = std::next(run);
    if (next != runs_.end() && next->first == run->second.last + 1 &&
        KindOf(next->second.why) == KindOf(run->second.why)) {
      run->second.last = next->second.last;
      runs_.erase(next);
    }
  };
  const auto added = runs_.emplace(line, Run{line, why}).first;
  join_next(added);
  if (added != runs_.begin()) join_next(std::prev(added));
}

void FailedLines::Remark(const Console& console) const {
  for (const auto& [first, run] : runs_) {
    console.Remark(absl::StrCat(
        first == run.last ? absl::StrCat("line ", first)
                          : absl::StrCat("lines ", first, " to ", run.last),
        " failed: ", KindOf(run.why), ": ", run.why.message()));
  }
}

Json FailedLines::ToJson() const {
  Json json = Json::array();
  for (const auto& [first, run] : runs_) {
    json.push_back(
        {{"first", first}, {"last", run.last}, {"kind", KindOf(run.why)}});
  }
  return json;
}

}  // namespace quorate::tools
