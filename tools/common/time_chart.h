// TimeChart: rows that share one time axis, drawn from top to bottom as inline
// SVG. A `style` is a CSS class of the page; all other text is escaped.

#ifndef QUORATE_TOOLS_COMMON_TIME_CHART_H_
#define QUORATE_TOOLS_COMMON_TIME_CHART_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"

namespace quorate::tools {

class TimeChart {
 public:
  struct Segment {
    int64_t count = 0;
    std::string style;
    std::string name;  // for the tooltip
  };
  struct Bar {
    int64_t begin_ms = 0;
    std::vector<Segment> segments;  // from the bottom up
  };

  static constexpr double kLaneHeight = 18;

  TimeChart(int64_t begin_ms, int64_t end_ms, double width);

  // The horizontal position of a time, and the top of the current row.
  double X(int64_t at_ms) const;
  double y() const { return y_; }
  static double TextWidth(absl::string_view text);

  // These draw into the current row. Advance() starts the next one.
  void Add(absl::string_view svg);
  void AddBehind(absl::string_view svg);  // under everything else
  void LaneName(absl::string_view name);
  // `label` is drawn inside the span if it fits.
  void Span(int64_t begin_ms, int64_t end_ms, absl::string_view style,
            absl::string_view label, absl::string_view tooltip);
  // Text to the right of an interval, or to its left if it does not fit there.
  void Caption(int64_t begin_ms, int64_t end_ms, absl::string_view text);
  void GridLine(double y, absl::string_view label);
  void Advance(double height = kLaneHeight) { y_ += height; }

  // Each of these is a whole row.
  void Heading(absl::string_view text);
  // The scale reaches at least `highest`.
  void StackedBars(const std::vector<Bar>& bars, int64_t bar_ms, double height,
                   int64_t highest = 1);

  // Adds the time axis and returns the <svg> element.
  std::string Finish(absl::string_view description);

 private:
  const int64_t begin_ms_;
  const int64_t length_ms_;
  const double width_;
  double y_ = 0;
  std::string behind_;
  std::string body_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_TIME_CHART_H_
