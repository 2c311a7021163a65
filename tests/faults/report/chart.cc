#include "tests/faults/report/chart.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "tests/faults/checkers/describe.h"
#include "tests/faults/report/facts.h"
#include "tools/common/markup.h"
#include "tools/common/time_chart.h"

namespace quorate::faults {
namespace {

using tools::TimeChart;

constexpr double kWidth = 1180;
// The calls of a violation must fit a phone without scrolling.
constexpr double kCallsWidth = 600;
constexpr double kBarsHeight = 110;
constexpr double kTimesHeight = 130;
// Latency is drawn on a logarithmic scale between these.
constexpr double kLeastUs = 100;
constexpr double kMostUs = 10'000'000;

// The chart's own estimate is too low for digits, and for wide fonts.
double LabelWidth(absl::string_view label) {
  return 1.2 * TimeChart::TextWidth(label);
}

// Ends a row with its label: to the right of the interval, to its left, or on
// further rows if it fits on neither side.
void EndRow(int64_t begin_ms, int64_t end_ms, absl::string_view style,
            const std::string& label, TimeChart& chart) {
  constexpr double kGap = 9;
  constexpr double kBaseline = 13;
  const double edge = chart.X(kNever);
  const auto characters_per_row = static_cast<size_t>(edge / LabelWidth("x"));
  const double right = chart.X(end_ms) + kGap;
  const double left = chart.X(begin_ms) - kGap;
  if (right + LabelWidth(label) < edge) {
    chart.Add(tools::Text(right, chart.y() + kBaseline, style, "start", label));
  } else if (left > LabelWidth(label)) {
    chart.Add(tools::Text(left, chart.y() + kBaseline, style, "end", label));
  } else {
    const double x = std::clamp(edge - LabelWidth(label), kGap, left + kGap);
    for (std::string rest = label; !rest.empty();) {
      size_t size = rest.size();
      if (size > characters_per_row) {
        size =
            std::min(rest.rfind(' ', characters_per_row), characters_per_row) +
            1;
      }
      chart.Advance();
      chart.Add(tools::Text(x, chart.y() + kBaseline, style, "start",
                            rest.substr(0, size)));
      rest.erase(0, size);
    }
  }
  chart.Advance();
}

// Draws a row with one span, and its label inside it or beside it.
void DrawLabelled(int64_t begin_ms, int64_t end_ms, absl::string_view style,
                  const std::string& label, TimeChart& chart) {
  const bool fits = chart.X(end_ms) - chart.X(begin_ms) > LabelWidth(label);
  chart.Span(begin_ms, end_ms, style, fits ? label : "", label);
  if (fits) return chart.Advance();
  EndRow(begin_ms, end_ms, "caption", label, chart);
}

// Each fault has its words behind it, so each has a line of its own.
void DrawFaults(const std::vector<FaultFacts>& faults, TimeChart& chart) {
  if (!faults.empty()) chart.Heading("Faults");
  for (const FaultFacts& fault : faults) {
    if (!fault.struck) continue;
    DrawLabelled(fault.begin_ms, fault.end_ms, "fault",
                 absl::StrCat(fault.fault, ": ", fault.what), chart);
  }
}

// What happened under a fault stands on its band.
void DrawBands(const RoundFacts& round, double top, TimeChart& chart) {
  for (const FaultFacts& fault : round.faults) {
    if (!fault.struck) continue;
    const double x = chart.X(fault.begin_ms);
    chart.AddBehind(tools::Rect(x, top,
                                std::max(1.0, chart.X(fault.end_ms) - x),
                                chart.y() - top, "band", fault.fault));
  }
}

// Puts each period into the first row in which it overlaps no other.
std::vector<std::vector<Reign>> PeriodRows(const std::vector<Reign>& periods,
                                           int64_t begin_ms) {
  std::vector<std::vector<Reign>> rows(1);
  for (const Reign& period : periods) {
    if (period.to_ms < begin_ms) continue;
    auto row = std::ranges::find_if(rows, [&](const std::vector<Reign>& each) {
      return each.empty() || each.back().to_ms < period.from_ms;
    });
    if (row == rows.end()) row = rows.emplace(rows.end());
    row->push_back(period);
  }
  return rows;
}

void DrawPeriods(const std::vector<std::vector<Reign>>& rows,
                 absl::string_view noun, absl::string_view style,
                 TimeChart& chart) {
  for (const std::vector<Reign>& row : rows) {
    for (const Reign& period : row) {
      const std::string name =
          absl::StrCat(noun, " ", period.leader, ", epoch ", period.epoch);
      const bool fits =
          chart.X(period.to_ms) - chart.X(period.from_ms) > LabelWidth(name);
      chart.Span(
          period.from_ms, period.to_ms, style,
          fits ? name : absl::StrCat(period.leader, " (", period.epoch, ")"),
          name);
    }
    chart.Advance();
  }
}

void DrawLeaders(const RoundFacts& round, TimeChart& chart) {
  chart.Heading("Leader of the ensemble (epoch)");
  DrawPeriods(PeriodRows(round.leader_periods, round.begin_ms), "member",
              "reign", chart);
}

void DrawControllers(const RoundFacts& round, TimeChart& chart) {
  chart.Heading("Controller of the brokers (controller epoch)");
  DrawPeriods(PeriodRows(round.controller_periods, round.begin_ms), "broker",
              "controller", chart);
  for (const Refusal& refusal : round.refusals) {
    DrawLabelled(
        refusal.at_ms, refusal.at_ms, "refusal",
        absl::StrCat("broker ", refusal.broker, " refused ", refusal.commands,
                     refusal.commands == 1 ? " command" : " commands",
                     " of a deposed controller"),
        chart);
  }
}

void DrawJointPeriods(const RoundFacts& round, TimeChart& chart) {
  if (round.joint_periods.empty()) return;
  chart.Heading(
      "Joint configuration, which needs a majority of both the old "
      "and the new voters");
  for (const JointPeriod& period : round.joint_periods) {
    std::string label = absl::StrCat("v", period.version,
                                     " is joint at member ", period.member);
    if (!period.old_voters.empty()) {
      absl::StrAppend(&label, ": old {", absl::StrJoin(period.old_voters, " "),
                      "}, new {", absl::StrJoin(period.new_voters, " "), "}");
    }
    DrawLabelled(period.from_ms, period.to_ms, "joint", label, chart);
  }
}

void DrawOperations(const RoundFacts& round, TimeChart& chart) {
  chart.Heading(
      "Operations started per second: answered, refused, outcome unknown");
  std::vector<TimeChart::Bar> bars;
  for (const Second& second : round.seconds) {
    bars.push_back({second.at_ms,
                    {{second.ok, "answered", "answered"},
                     {second.refused, "refused", "refused"},
                     {second.unknown, "unknown", "unknown"}}});
  }
  chart.StackedBars(bars, 1'000, kBarsHeight);
}

void DrawTimes(const RoundFacts& round, TimeChart& chart) {
  chart.Heading("Latency: median and 99th percentile");
  const auto y_of = [&](int64_t took_us) {
    const double share =
        std::log(std::max(static_cast<double>(took_us), kLeastUs) / kLeastUs) /
        std::log(kMostUs / kLeastUs);
    return chart.y() + kTimesHeight * (1 - std::min(share, 1.0));
  };
  int64_t us = 100;
  for (const char* name : {"0.1 ms", "1 ms", "10 ms", "0.1 s", "1 s", "10 s"}) {
    chart.GridLine(y_of(us), name);
    us *= 10;
  }
  const auto curve = [&](absl::string_view style, int64_t Second::* value) {
    std::string points;
    for (const Second& second : round.seconds) {
      if (second.*value == 0) continue;
      absl::StrAppendFormat(&points, "%.1f,%.1f ", chart.X(second.at_ms + 500),
                            y_of(second.*value));
    }
    chart.Add(absl::StrCat("<polyline class=\"", style, "\" points=\"", points,
                           "\"/>\n"));
  };
  curve("p99", &Second::p99_us);
  curve("median", &Second::median_us);
  chart.Advance(kTimesHeight);
}

// A lane has a row for each call, so that their labels cannot overlap.
void DrawLane(const std::vector<DescribedCall>& calls, TimeChart& chart) {
  // Many calls take less than the chart's unit, a millisecond.
  const auto x_of = [&](Micros at) {
    return std::lerp(chart.X(at / 1'000), chart.X(at / 1'000 + 1),
                     static_cast<double>(at % 1'000) / 1'000);
  };
  const double top = chart.y();
  chart.Heading(ClientText(calls.front().call));
  for (const DescribedCall& each : calls) {
    const Call& call = each.call;
    const std::string label =
        absl::StrCat(each.request, ": ", AnswerText(each));
    const double x = x_of(call.called);
    const char* style = call.ok() ? "call" : "unanswered";
    if (each.is_suspect) style = "suspect";
    chart.Add(tools::Rect(x, chart.y() + 1,
                          std::max(2.0, x_of(call.returned) - x),
                          TimeChart::kLaneHeight - 2,
                          each.is_culprit ? "culprit" : style, label));
    EndRow(call.called / 1'000, call.returned / 1'000 + 1,
           each.is_culprit ? "caption culprit" : "caption", label, chart);
  }
  chart.Advance(4);
  chart.AddBehind(tools::Rect(0, top + 3, kCallsWidth, chart.y() - top - 3,
                              "lane", ClientText(calls.front().call)));
}

// The chart itself labels only whole seconds.
void DrawFineTicks(int64_t begin_ms, int64_t end_ms, TimeChart& chart) {
  const int64_t step = tools::AxisStep(end_ms - begin_ms, 6, 1);
  for (int64_t at = (begin_ms / step + 1) * step; at < end_ms - step / 4;
       at += step) {
    if (at % 1'000 == 0) continue;
    const double x = chart.X(at);
    chart.Add(tools::Line(x, chart.y(), x, chart.y() + 4, "axis"));
    chart.Add(tools::Text(
        x, chart.y() + 17, "name", "middle",
        absl::StrFormat("%.10g s", static_cast<double>(at) / 1'000)));
  }
}

}  // namespace

std::string ViolationChart(const Violation& violation) {
  // The margin on the right holds the labels.
  const int64_t length_ms =
      std::max<int64_t>(20, violation.end_ms - violation.begin_ms);
  const int64_t begin_ms =
      std::max<int64_t>(0, violation.begin_ms - length_ms / 10);
  const int64_t end_ms = violation.end_ms + length_ms * 2 / 3;
  TimeChart chart(begin_ms, end_ms, kCallsWidth);
  std::vector<FaultFacts> faults = violation.faults;
  std::erase_if(
      faults, [&](const FaultFacts& fault) { return fault.end_ms < begin_ms; });
  DrawFaults(faults, chart);
  std::map<int, std::vector<DescribedCall>> lanes;
  for (const DescribedCall& each : violation.calls) {
    lanes[each.call.client].push_back(each);
  }
  for (const auto& [client, calls] : lanes) DrawLane(calls, chart);
  DrawFineTicks(begin_ms, end_ms, chart);
  return chart.Finish("the calls that violate " + violation.workload);
}

std::string RoundChart(const RoundFacts& round,
                       const std::vector<Violation>& violations,
                       bool has_brokers) {
  TimeChart chart(round.begin_ms, round.end_ms, kWidth);
  std::vector<Violation> marks = violations;
  std::erase_if(marks,
                [](const Violation& each) { return each.calls.empty(); });
  if (!marks.empty()) chart.Heading("Violations");
  const double marks_top = chart.y();
  for (const Violation& mark : marks) {
    DrawLabelled(mark.begin_ms, mark.end_ms, "violation", mark.workload, chart);
  }
  DrawFaults(round.faults, chart);
  const double bands_top = chart.y();
  DrawLeaders(round, chart);
  DrawJointPeriods(round, chart);
  if (has_brokers) DrawControllers(round, chart);
  DrawOperations(round, chart);
  DrawTimes(round, chart);
  DrawBands(round, bands_top, chart);
  for (const Violation& mark : marks) {
    const double x = chart.X(mark.end_ms);
    chart.AddBehind(tools::Line(x, marks_top, x, chart.y(), "mark"));
  }
  return chart.Finish(absl::StrCat("round ", round.number));
}

std::string ChartStyle() {
  return R"(
svg .fault { fill: #d9641c; }
svg .band { fill: #d9641c; opacity: 0.1; }
svg .reign, svg .call { fill: #1f6fb4; }
svg .joint { fill: #6d28d9; }
svg .controller { fill: #0f766e; }
svg .refusal { fill: #333; stroke: #333; stroke-width: 5px; }
svg .culprit { fill: #c81e1e; }
svg .suspect { fill: #e6b422; }
svg .unanswered { fill: #9aa3ad; }
svg .lane { fill: #f5f6f8; }
svg .violation { fill: #c81e1e; stroke: #c81e1e; stroke-width: 3px; }
svg .mark { stroke: #c81e1e; stroke-dasharray: 4 3; }
svg .answered { fill: #7fb58f; }
svg .refused { fill: #e6b422; }
svg .unknown { fill: #c81e1e; }
svg polyline { fill: none; stroke-width: 1.6px; }
svg .median { stroke: #0f766e; }
svg .p99 { stroke: #6d28d9; }
)";
}

}  // namespace quorate::faults
