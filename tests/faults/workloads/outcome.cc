#include "tests/faults/workloads/outcome.h"

#include <optional>

#include "absl/status/status.h"
#include "coord/client/error.h"
#include "tests/faults/checkers/call.h"

namespace quorate::faults {

Outcome OutcomeOf(const absl::Status& status) {
  if (status.ok()) return Outcome::kOk;
  const std::optional<client::ErrorInfo> info = client::ErrorInfoOf(status);
  if (!info.has_value()) return Outcome::kUnknown;
  for (const char* of_the_state :
       {"NoNode", "NodeExists", "BadVersion", "NotEmpty"}) {
    if (info->kind == of_the_state) return Outcome::kOk;
  }
  for (const char* not_taken : {"DiskFull", "Overloaded"}) {
    if (info->kind == not_taken) return Outcome::kFailed;
  }
  return Outcome::kUnknown;
}

Basis BasisOf(const absl::Status& error) {
  return OutcomeOf(error) == Outcome::kOk || absl::IsInternal(error) ||
                 absl::IsDataLoss(error)
             ? Basis::kData
             : Basis::kTiming;
}

}  // namespace quorate::faults
