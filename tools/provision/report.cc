#include "tools/provision/report.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/client/error.h"
#include "coord/consensus/membership/rule.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/majority.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/provision/forecast.h"
#include "tools/provision/planner.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

std::string About(int64_t left_ms) {
  // To the second: more would be a guess at a guess.
  const int64_t rounded_ms = (left_ms + 999) / 1000 * 1000;
  return absl::StrCat("about ", FormatAge(rounded_ms), " left");
}

}  // namespace

ProvisionReport::ProvisionReport(const Console& console)
    : console_(console), started_(absl::Now()) {}

void ProvisionReport::Show(std::string text, std::optional<int64_t> left_ms) {
  // Elsewhere than on a terminal every other text is a line of its own.
  if (console_.err_is_terminal && left_ms) {
    absl::StrAppend(&text, ", ", About(*left_ms));
  }
  if (progress_ == nullptr) {
    progress_ = std::make_unique<Progress>(console_, text);
  } else {
    progress_->Update(text);
  }
}

void ProvisionReport::OnChange(const std::string& what,
                               std::optional<int64_t> left_ms) {
  left_ms_ = left_ms;
  Show(what, left_ms);
}

void ProvisionReport::OnDone(const std::string& what, const JointStep& joint,
                             const coord::v1::MembersResponse& members) {
  Quiet();
  ++changes_;
  Json json = {{"step", what},
               {"version", members.configuration_version()},
               {"configuration", members.configuration()}};
  ReportJointStep(console_, joint, json);
  if (console_.json) {
    if (left_ms_) json["left_ms"] = *left_ms_;
    console_.Print(json);
    return;
  }
  console_.Remark(absl::StrCat("done: ", what, "; ", members.configuration(),
                               left_ms_ && *left_ms_ >= 1'000
                                   ? absl::StrCat("; ", About(*left_ms_))
                                   : ""));
}

void ProvisionReport::OnWait(const Standstill& standstill) {
  Show(standstill.why, standstill.left_ms);
}

void ProvisionReport::OnWarning(const std::string& text) {
  Quiet();
  console_.Warn(text);
}

void ProvisionReport::Finish(const coord::v1::MembersResponse& members) {
  Quiet();
  const int64_t took_ms = absl::ToInt64Milliseconds(absl::Now() - started_);
  if (console_.json) {
    console_.Print({{"outcome", "as declared"},
                    {"version", members.configuration_version()},
                    {"configuration", members.configuration()},
                    {"steps", changes_},
                    {"elapsed_ms", took_ms}});
    return;
  }
  console_.out << "as declared: " << members.configuration();
  if (changes_ > 0) {
    console_.out << "; " << changes_ << (changes_ == 1 ? " step" : " steps")
                 << " in " << FormatAge(took_ms);
  }
  console_.out << std::endl;
}

void ReportJointStep(const Console& console, const JointStep& joint,
                     Json& json) {
  if (!joint) return;
  const std::vector<uint64_t> voters(joint->voters().begin(),
                                     joint->voters().end());
  const std::vector<uint64_t> old_voters(joint->outgoing_voters().begin(),
                                         joint->outgoing_voters().end());
  json["joint"] = {{"version", joint->version()},
                   {"voters", voters},
                   {"outgoing_voters", old_voters}};
  console.Remark(absl::StrCat("joint: v", joint->version(), " needed ",
                              DescribeQuorum(voters, old_voters)));
}

absl::Status PlainRefusal(const Console& console, const absl::Status& status,
                          absl::string_view alternative) {
  using consensus::Rule;
  const std::optional<client::ErrorInfo> info = client::ErrorInfoOf(status);
  const Rule rule = info ? static_cast<Rule>(info->rule) : Rule::kNone;
  if (console.json || rule < Rule::kProvenLearner ||
      rule > Rule::kBoundedJoining) {
    return status;
  }
  std::string message(status.message());
  // The other refusals name their next step themselves.
  if (info->retry_after_ms && rule >= Rule::kObservedStability &&
      rule <= Rule::kLiveQuorum) {
    absl::StrAppend(&message, "; retry ", FormatRetry(*info->retry_after_ms),
                    alternative);
  }
  return RuleError(rule, message);
}

void PrintForecast(const Console& console, const Forecast& forecast) {
  for (const std::string& warning : forecast.warnings) console.Warn(warning);
  const std::string end =
      forecast.blocked ? forecast.blocked->refusal.reason : "";
  if (console.json) {
    Json json = {{"steps", Json::array()}};
    for (const ForecastStep& step : forecast.steps) {
      json["steps"].push_back({{"at_ms", step.at_ms},
                               {"step", DescribeChange(step.change)},
                               {"voters", step.voters},
                               {"learners", step.learners}});
    }
    if (forecast.blocked) {
      json["blocked"] = end;
    } else {
      json["estimate_ms"] = forecast.total_ms;
    }
    console.Print(json);
    return;
  }
  if (!forecast.steps.empty()) {
    Table table({"STEP", "AFTER", "WHAT", "VOTERS", "LEARNERS"});
    for (size_t i = 0; i < forecast.steps.size(); ++i) {
      const ForecastStep& step = forecast.steps[i];
      table.Add({absl::StrCat(i + 1), FormatAge(step.at_ms),
                 DescribeChange(step.change), absl::StrCat(step.voters),
                 absl::StrCat(step.learners)});
    }
    table.Print(console);
  }
  if (forecast.blocked) {
    console.out << (forecast.steps.empty() ? "" : "\n")
                << "then it would wait: " << end << std::endl;
  } else if (forecast.steps.empty()) {
    console.out << "nothing to do: the ensemble is as declared" << std::endl;
  } else {
    console.out << "\nestimate: "
                << FormatAge((forecast.total_ms + 999) / 1000 * 1000)
                << ", if no running member stops" << std::endl;
  }
}

}  // namespace quorate::tools
