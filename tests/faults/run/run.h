// Run: a site, and rounds of faults on it until the time is up or something was
// violated.

#ifndef QUORATE_TESTS_FAULTS_RUN_RUN_H_
#define QUORATE_TESTS_FAULTS_RUN_RUN_H_

#include <functional>

#include "absl/status/statusor.h"
#include "tests/faults/nemesis/nemesis.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/run/options.h"

namespace quorate::faults {

// Usage: a name that is none. Other errors: the site could not be opened. What
// goes wrong later is in the facts; `when`, `command`, `kept` and `planted_bug`
// are left to the caller. On the main thread, with which all processes end.
absl::StatusOr<RunFacts> PlayRun(const RunOptions& options,
                                 const Nemesis::Tell& tell,
                                 const std::function<bool()>& should_stop);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_RUN_H_
