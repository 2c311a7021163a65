#include "tests/faults/report/chart.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "tests/faults/report/facts.h"
#include "tools/common/markup.h"
#include "tools/common/time_chart.h"

namespace quorate::faults {
namespace {

using tools::TimeChart;

constexpr double kWidth = 1180;
constexpr double kBarsHeight = 110;
constexpr double kTimesHeight = 130;
// Latency is drawn on a logarithmic scale between these.
constexpr double kLeastUs = 100;
constexpr double kMostUs = 10'000'000;

// Each fault has its words behind it, so each has a line of its own.
void DrawFaults(const RoundFacts& round, TimeChart& chart) {
  chart.Heading("Faults");
  for (const FaultFacts& fault : round.faults) {
    if (!fault.struck) continue;
    const std::string words = absl::StrCat(fault.fault, ": ", fault.what);
    chart.Span(fault.begin_ms, fault.end_ms, "fault", "", words);
    chart.Caption(fault.begin_ms, fault.end_ms, words);
    chart.Advance();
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

void DrawReigns(const RoundFacts& round, TimeChart& chart) {
  chart.Heading("Leader (epoch)");
  for (size_t i = 0; i < round.reigns.size(); ++i) {
    const Reign& reign = round.reigns[i];
    const int64_t to_ms = i + 1 < round.reigns.size()
                              ? round.reigns[i + 1].from_ms
                              : round.end_ms;
    chart.Span(reign.from_ms, to_ms, "reign",
               absl::StrCat(reign.leader, " (", reign.epoch, ")"),
               absl::StrCat("member ", reign.leader, ", epoch ", reign.epoch));
  }
  chart.Advance();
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

}  // namespace

std::string RoundChart(const RoundFacts& round) {
  TimeChart chart(round.begin_ms, round.end_ms, kWidth);
  DrawFaults(round, chart);
  const double bands_top = chart.y();
  DrawReigns(round, chart);
  DrawOperations(round, chart);
  DrawTimes(round, chart);
  DrawBands(round, bands_top, chart);
  return chart.Finish(absl::StrCat("round ", round.number));
}

std::string ChartStyle() {
  return R"(
svg .fault { fill: #d9641c; }
svg .band { fill: #d9641c; opacity: 0.1; }
svg .reign { fill: #1f6fb4; }
svg .answered { fill: #7fb58f; }
svg .refused { fill: #e6b422; }
svg .unknown { fill: #c81e1e; }
svg polyline { fill: none; stroke-width: 1.6px; }
svg .median { stroke: #0f766e; }
svg .p99 { stroke: #6d28d9; }
)";
}

}  // namespace quorate::faults
