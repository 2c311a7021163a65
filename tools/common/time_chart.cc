#include "tools/common/time_chart.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tools/common/markup.h"

namespace quorate::tools {
namespace {

constexpr double kLeft = 70;
constexpr double kRight = 16;
constexpr double kBaseline = 13;  // of the text in a lane
constexpr double kHeadingHeight = 24;
constexpr double kAxisHeight = 22;

}  // namespace

TimeChart::TimeChart(int64_t begin_ms, int64_t end_ms, double width)
    : begin_ms_(begin_ms),
      length_ms_(std::max<int64_t>(1, end_ms - begin_ms)),
      width_(width) {}

double TimeChart::X(int64_t at_ms) const {
  const double share =
      static_cast<double>(at_ms - begin_ms_) / static_cast<double>(length_ms_);
  return kLeft + std::clamp(share, 0.0, 1.0) * (width_ - kLeft - kRight);
}

double TimeChart::TextWidth(absl::string_view text) {
  // Capitals are wider, and labels in capitals are bold.
  const auto capitals = std::ranges::count_if(text, absl::ascii_isupper);
  return 6.2 * static_cast<double>(text.size()) +
         3.0 * static_cast<double>(capitals);
}

void TimeChart::Add(absl::string_view svg) { absl::StrAppend(&body_, svg); }

void TimeChart::AddBehind(absl::string_view svg) {
  absl::StrAppend(&behind_, svg);
}

void TimeChart::LaneName(absl::string_view name) {
  GridLine(y_ + kLaneHeight / 2, name);
}

void TimeChart::Span(int64_t begin_ms, int64_t end_ms, absl::string_view style,
                     absl::string_view label, absl::string_view tooltip) {
  const double x = X(begin_ms);
  const double width = std::max(1.0, X(end_ms) - x - 1);
  Add(Rect(x, y_ + 1, width, kLaneHeight - 2, style,
           absl::StrCat(tooltip, ", from ", AsSeconds(begin_ms), " to ",
                        AsSeconds(end_ms))));
  // The page styles a label by its span, as in `.fault + .inside`.
  if (!label.empty() && width > TextWidth(label)) {
    Add(Text(x + width / 2, y_ + kBaseline, "inside", "middle", label));
  }
}

void TimeChart::Caption(int64_t begin_ms, int64_t end_ms,
                        absl::string_view text) {
  constexpr double kGap = 9;
  const bool fits = X(end_ms) + kGap + TextWidth(text) < width_;
  Add(Text(fits ? X(end_ms) + kGap : X(begin_ms) - kGap, y_ + kBaseline,
           "caption", fits ? "start" : "end", text));
}

void TimeChart::GridLine(double y, absl::string_view label) {
  Add(Line(kLeft, y, width_ - kRight, y, "grid"));
  Add(Text(kLeft - 6, y + 4, "name", "end", label));
}

void TimeChart::Heading(absl::string_view text) {
  Add(Text(kLeft, y_ + kHeadingHeight - 6, "head", "start", text));
  Advance(kHeadingHeight);
}

void TimeChart::StackedBars(const std::vector<Bar>& bars, int64_t bar_ms,
                            double height, int64_t highest) {
  for (const Bar& bar : bars) {
    int64_t total = 0;
    for (const Segment& segment : bar.segments) total += segment.count;
    highest = std::max(highest, total);
  }
  const auto height_of = [&](int64_t count) {
    return height * static_cast<double>(count) / static_cast<double>(highest);
  };
  Advance(height);
  const int64_t step = AxisStep(highest, 4, 1);
  for (int64_t count = 0; count <= highest; count += step) {
    GridLine(y_ - height_of(count), Grouped(count));
  }
  for (const Bar& bar : bars) {
    const double x = X(bar.begin_ms);
    const double width = std::max(1.0, X(bar.begin_ms + bar_ms) - x - 1);
    double top = y_;
    for (const Segment& segment : bar.segments) {
      if (segment.count == 0) continue;
      top -= height_of(segment.count);
      Add(Rect(x, top, width, height_of(segment.count), segment.style,
               absl::StrCat(AsSeconds(bar.begin_ms), ": ", segment.count, " ",
                            segment.name)));
    }
  }
}

std::string TimeChart::Finish(absl::string_view description) {
  const int64_t step = AxisStep(length_ms_, 12, 1'000);
  Add(Line(kLeft, y_, width_ - kRight, y_, "axis"));
  for (int64_t at_ms = (begin_ms_ + step - 1) / step * step;
       at_ms <= begin_ms_ + length_ms_; at_ms += step) {
    Add(Line(X(at_ms), y_, X(at_ms), y_ + 4, "axis"));
    Add(Text(X(at_ms), y_ + 17, "name", "middle",
             absl::StrCat(at_ms / 1'000, " s")));
  }
  Advance(kAxisHeight);
  return absl::StrFormat(
      "<svg viewBox=\"0 0 %.0f %.0f\" width=\"%.0f\" height=\"%.0f\" "
      "role=\"img\" aria-label=\"%s\">\n%s%s</svg>\n",
      width_, y_, width_, y_, Escape(description), behind_, body_);
}

}  // namespace quorate::tools
