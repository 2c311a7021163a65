#include "tests/faults/report/chart.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "tests/faults/report/facts.h"
#include "tools/common/markup.h"

namespace quorate::faults {
namespace {

using tools::AsSeconds;
using tools::AxisStep;
using tools::Grouped;
using tools::Line;
using tools::Rect;
using tools::Text;

constexpr double kWidth = 1180;
constexpr double kLeft = 92;
constexpr double kRight = 24;
constexpr double kLaneStep = 18;
constexpr double kHeadHeight = 24;
constexpr double kBarsHeight = 110;
constexpr double kTimesHeight = 130;
constexpr double kAxisHeight = 24;
constexpr double kLetterWidth = 6.2;
// Latency is drawn on a logarithmic scale between these.
constexpr double kLeastUs = 100;
constexpr double kMostUs = 10'000'000;

class Chart {
 public:
  explicit Chart(const RoundFacts& round)
      : round_(round),
        length_ms_(std::max<int64_t>(1, round.end_ms - round.begin_ms)) {}

  std::string Draw() {
    DrawFaults();
    bands_top_ = y_;
    DrawReigns();
    DrawOperations();
    DrawTimes();
    DrawAxis();
    return absl::StrFormat(
        "<svg viewBox=\"0 0 %.0f %.0f\" width=\"%.0f\" height=\"%.0f\" "
        "role=\"img\" aria-label=\"round %d\">\n%s%s</svg>\n",
        kWidth, y_, kWidth, y_, round_.number, Bands(), body_);
  }

 private:
  double X(int64_t at_ms) const {
    const double share = static_cast<double>(at_ms - round_.begin_ms) /
                         static_cast<double>(length_ms_);
    return kLeft + std::clamp(share, 0.0, 1.0) * (kWidth - kLeft - kRight);
  }
  double Width(int64_t from_ms, int64_t to_ms) const {
    return std::max(1.0, X(to_ms) - X(from_ms));
  }
  void Head(absl::string_view text) {
    body_ += Text(kLeft, y_ + kHeadHeight - 8, "head", "start", text);
    y_ += kHeadHeight;
  }

  // Each fault has its words behind it, so each has a line of its own.
  void DrawFaults() {
    Head("faults");
    for (const FaultFacts& fault : round_.faults) {
      if (!fault.struck) continue;
      const double x = X(fault.begin_ms);
      const double width = Width(fault.begin_ms, fault.end_ms);
      const std::string words = absl::StrCat(fault.fault, ": ", fault.what);
      body_ += Rect(x, y_ + 2, width, kLaneStep - 4, "fault",
                    absl::StrCat(words, ", from ", AsSeconds(fault.begin_ms),
                                 " to ", AsSeconds(fault.end_ms)));
      // Before it if there is no room behind it.
      const bool behind =
          x + width + kLetterWidth * static_cast<double>(words.size()) < kWidth;
      body_ += Text(behind ? x + width + 5 : x - 5, y_ + 13, "name",
                    behind ? "start" : "end", words);
      y_ += kLaneStep;
    }
  }

  // What happened under a fault stands on its band.
  std::string Bands() const {
    std::string bands;
    for (const FaultFacts& fault : round_.faults) {
      if (!fault.struck) continue;
      bands += Rect(X(fault.begin_ms), bands_top_,
                    Width(fault.begin_ms, fault.end_ms),
                    y_ - kAxisHeight - bands_top_, "band", fault.fault);
    }
    return bands;
  }

  void DrawReigns() {
    Head("who led, and in which epoch");
    for (size_t i = 0; i < round_.reigns.size(); ++i) {
      const Reign& reign = round_.reigns[i];
      const int64_t to_ms = i + 1 < round_.reigns.size()
                                ? round_.reigns[i + 1].from_ms
                                : round_.end_ms;
      const double x = X(reign.from_ms);
      const double width = Width(reign.from_ms, to_ms);
      const std::string words =
          absl::StrCat(reign.leader, " (", reign.epoch, ")");
      body_ +=
          Rect(x, y_ + 1, width - 1, kLaneStep - 2, "reign",
               absl::StrCat("member ", reign.leader, ", epoch ", reign.epoch,
                            ", from ", AsSeconds(reign.from_ms)));
      if (width > kLetterWidth * static_cast<double>(words.size())) {
        body_ += Text(x + width / 2, y_ + 13, "inside", "middle", words);
      }
    }
    y_ += kLaneStep;
  }

  void DrawOperations() {
    int64_t most = 1;
    for (const Second& second : round_.seconds) {
      most = std::max(most, second.ok + second.refused + second.unknown);
    }
    Head("operations that began in each second: answered, refused, not known");
    const int64_t step = AxisStep(most, 4, 1);
    const auto height = [most](int64_t count) {
      return kBarsHeight * static_cast<double>(count) /
             static_cast<double>(most);
    };
    for (int64_t value = 0; value <= most; value += step) {
      const double y = y_ + kBarsHeight - height(value);
      body_ += Line(kLeft, y, kWidth - kRight, y, "grid");
      body_ += Text(kLeft - 8, y + 4, "name", "end", Grouped(value));
    }
    for (const Second& second : round_.seconds) {
      double top = y_ + kBarsHeight;
      const auto bar = [&](int64_t count, absl::string_view style) {
        if (count == 0) return;
        top -= height(count);
        body_ +=
            Rect(X(second.at_ms), top,
                 Width(second.at_ms, second.at_ms + 1'000) - 1, height(count),
                 style, absl::StrCat(AsSeconds(second.at_ms), ": ", count));
      };
      bar(second.ok, "answered");
      bar(second.refused, "refused");
      bar(second.unknown, "unknown");
    }
    y_ += kBarsHeight;
  }

  double YOf(int64_t took_us) const {
    const double share =
        std::log(std::max(static_cast<double>(took_us), kLeastUs) / kLeastUs) /
        std::log(kMostUs / kLeastUs);
    return y_ + kTimesHeight * (1 - std::min(share, 1.0));
  }

  void DrawTimes() {
    Head("how long they took: median, and the slowest of a hundred");
    const struct {
      int64_t us;
      const char* name;
    } marks[] = {{100, "0.1 ms"},    {1'000, "1 ms"},    {10'000, "10 ms"},
                 {100'000, "0.1 s"}, {1'000'000, "1 s"}, {10'000'000, "10 s"}};
    for (const auto& mark : marks) {
      body_ += Line(kLeft, YOf(mark.us), kWidth - kRight, YOf(mark.us), "grid");
      body_ += Text(kLeft - 8, YOf(mark.us) + 4, "name", "end", mark.name);
    }
    Curve("p99", [](const Second& second) { return second.p99_us; });
    Curve("median", [](const Second& second) { return second.median_us; });
    y_ += kTimesHeight;
  }

  template <typename Value>
  void Curve(absl::string_view style, Value value) {
    std::string points;
    for (const Second& second : round_.seconds) {
      if (value(second) == 0) continue;
      absl::StrAppendFormat(&points, "%.1f,%.1f ", X(second.at_ms + 500),
                            YOf(value(second)));
    }
    absl::StrAppend(&body_, "<polyline class=\"", style, "\" points=\"", points,
                    "\"/>\n");
  }

  void DrawAxis() {
    const int64_t step = AxisStep(length_ms_, 12, 1'000);
    body_ += Line(kLeft, y_, kWidth - kRight, y_, "axis");
    for (int64_t at_ms = (round_.begin_ms + step - 1) / step * step;
         at_ms <= round_.end_ms; at_ms += step) {
      body_ += Line(X(at_ms), y_, X(at_ms), y_ + 4, "axis");
      body_ += Text(X(at_ms), y_ + 17, "name", "middle",
                    absl::StrCat(at_ms / 1'000, " s"));
    }
    y_ += kAxisHeight;
  }

  const RoundFacts& round_;
  const int64_t length_ms_;
  double y_ = 0;
  double bands_top_ = 0;
  std::string body_;
};

}  // namespace

std::string RoundChart(const RoundFacts& round) { return Chart(round).Draw(); }

std::string ChartStyle() {
  return R"(
svg { display: block; max-width: 100%; height: auto; }
svg text { font: 12px system-ui, sans-serif; fill: #333; }
svg .head { font-weight: 600; paint-order: stroke; stroke: #fff;
  stroke-width: 4px; }
svg .name { fill: #555; font-size: 11.5px; }
svg .inside { fill: #fff; font-size: 11px; pointer-events: none; }
svg .grid { stroke: #e6e6e6; }
svg .axis { stroke: #777; }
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
