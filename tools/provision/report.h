// ProvisionReport: tells a user what Provision() does.
//
// On a terminal one live line tells what is waited for, and for how long yet;
// a line on standard error stays for each change that was made. With --json
// each of these is an object on standard output.

#ifndef QUORATE_TOOLS_PROVISION_REPORT_H_
#define QUORATE_TOOLS_PROVISION_REPORT_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/provision/forecast.h"
#include "tools/provision/outcome.h"
#include "tools/provision/provisioner.h"

namespace quorate::tools {

class ProvisionReport : public ProvisionListener {
 public:
  // `console` must outlive it.
  explicit ProvisionReport(const Console& console);

  void OnChange(const std::string& what,
                std::optional<int64_t> left_ms) override;
  void OnDone(const std::string& what, const JointStep& joint,
              const coord::v1::MembersResponse& members) override;
  void OnWait(const Standstill& standstill) override;
  void OnWarning(const std::string& text) override;

  // The ensemble is as declared. Prints the last line.
  void Finish(const coord::v1::MembersResponse& members);
  // Nothing is waited for any more; to be called before anything else is
  // printed.
  void Quiet() { progress_.reset(); }

 private:
  void Show(std::string text, std::optional<int64_t> left_ms);

  const Console& console_;
  const absl::Time started_;
  int changes_ = 0;
  std::optional<int64_t> left_ms_;  // as last estimated
  std::unique_ptr<Progress> progress_;
};

// Prints the line "joint: ..." to standard error, or with --json adds the key
// "joint" to `json`. Does nothing without a joint step.
void ReportJointStep(const Console& console, const JointStep& joint,
                     Json& json);

// Reduces a refusal under rules 12 to 16 to its sentence, which has the figures
// that matter. `alternative` follows the time of the earliest retry. Returns
// other errors, and all errors for --json, unchanged.
absl::Status PlainRefusal(const Console& console, const absl::Status& status,
                          absl::string_view alternative = "");

// The steps as a table, or as one object with --json.
void PrintForecast(const Console& console, const Forecast& forecast);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_REPORT_H_
