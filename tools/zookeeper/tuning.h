// Converts ZooKeeper's bounds and switches, and reports all other settings.

#ifndef QUORATE_TOOLS_ZOOKEEPER_TUNING_H_
#define QUORATE_TOOLS_ZOOKEEPER_TUNING_H_

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {

// Usage: a number is malformed. REQUIRES: the other parts have taken their
// settings.
absl::Status ConvertTuning(Settings& settings, Plan& plan);

// Adds to the four-letter words that the member answers. `source` is for the
// report.
void AllowWords(absl::string_view source, absl::string_view words, Plan& plan);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_TUNING_H_
