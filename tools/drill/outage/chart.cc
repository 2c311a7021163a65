#include "tools/drill/outage/chart.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tools/common/markup.h"
#include "tools/common/time_chart.h"
#include "tools/drill/claims.h"
#include "tools/drill/record.h"

namespace quorate::tools {
namespace {

constexpr double kMarksHeight = 22;
constexpr double kMarkRadius = 8;
constexpr double kBarsHeight = 84;
constexpr double kNarrowestBar = 9;
// Refusals closer together than this share a caption.
constexpr double kCaptionWidth = 170;

// Each colour has one meaning in all charts.
struct Paint {
  const char* style;
  const char* colour;
  const char* meaning;
};
constexpr Paint kPaints[] = {
    {"original", "#1f6fb4", "in the original ensemble"},
    {"learner", "#b5d4ee", "learner (no vote)"},
    {"second", "#d9641c", "in the second ensemble"},
    {"unattached", "#c9c9c9", "no leader or no answer"},
    {"refusal", "#111", "change refused"},
    {"at-once", "#7fb58f", "write acknowledged"},
    {"by-retry", "#f2c200", "saved by a retry"},
    {"dead-lettered", "#7c3aed", "dead-lettered"},
    {"failed", "#c81e1e", "lost"},
};

bool IsInCharge(const Belief& belief) {
  return belief.state == "leads" || belief.state == "controls";
}

std::string LabelOf(const Belief& belief) {
  if (belief.state == "leads") return "LEADER";
  if (belief.state == "controls") return "CONTROLLER";
  if (belief.state == "follows" && belief.whom != 0) {
    return absl::StrCat("follows member ", belief.whom);
  }
  if (belief.state == "obeys")
    return absl::StrCat("follows broker ", belief.whom);
  if (belief.state == "silent") return "no answer";
  return belief.state == "learner" || belief.state == "joining" ? belief.state
                                                                : "no leader";
}

// `is_second` says whether a leader or controller is the second ensemble's.
void DrawLanes(const std::vector<Lane>& lanes,
               const std::function<bool(int64_t)>& is_second,
               TimeChart& chart) {
  for (const Lane& lane : lanes) {
    chart.LaneName(lane.name);
    for (const Span& span : lane.spans) {
      const Belief& belief = span.belief;
      if (belief.state == "down") continue;
      const char* style = belief.whom == 0            ? "unattached"
                          : is_second(belief.whom)    ? "second"
                          : belief.state == "learner" ? "learner"
                                                      : "original";
      const std::string label = LabelOf(belief);
      chart.Span(
          span.begin_ms, span.end_ms,
          absl::StrCat(style, IsInCharge(belief) ? " in-charge" : ""), label,
          absl::StrCat(lane.name, ": ", label, ", epoch ", belief.epoch));
    }
    chart.Advance();
  }
}

// The controller that most brokers name first in this act.
int64_t OriginalController(const ActFacts& act) {
  std::map<int64_t, int> votes;
  int64_t controller = 0;
  for (const Lane& lane : act.brokers) {
    for (const Span& span : lane.spans) {
      const int64_t named = span.belief.whom;
      if (named == 0) continue;
      if (++votes[named] > votes[controller]) controller = named;
      break;
    }
  }
  return controller;
}

void DrawRefusals(const ActFacts& act, TimeChart& chart) {
  std::vector<std::vector<const Ask*>> groups;
  for (const Ask& ask : act.record.asks) {
    if (!ask.refusal) continue;
    if (groups.empty() ||
        chart.X(ask.at_ms) - chart.X(groups.back().back()->at_ms) >
            kCaptionWidth) {
      groups.emplace_back();
    }
    groups.back().push_back(&ask);
  }
  chart.LaneName("refusals");
  if (groups.empty()) chart.Caption(act.begin_ms, act.begin_ms, "none");
  for (const std::vector<const Ask*>& group : groups) {
    std::set<uint32_t> rules;
    for (const Ask* ask : group) {
      if (ask->refusal->rule != 0) rules.insert(ask->refusal->rule);
      chart.Add(absl::StrFormat(
          "<path d=\"M%.1f %.1f l6 7 -6 7 -6 -7z\" class=\"refusal\">"
          "<title>%s: %s</title></path>\n",
          chart.X(ask->at_ms), chart.y() + 2, Escape(ask->what),
          Escape(Describe(*ask->refusal))));
    }
    const char* by = rules.empty()       ? ""
                     : rules.size() == 1 ? " by rule "
                                         : " by rules ";
    chart.Caption(group.front()->at_ms, group.back()->at_ms,
                  absl::StrCat(group.size(), by, absl::StrJoin(rules, ", ")));
  }
  chart.Advance();
}

void DrawJoints(const ActFacts& act, TimeChart& chart) {
  chart.LaneName("joint");
  std::vector<int64_t> times_ms;
  for (const JointConfiguration& joint : act.record.joints) {
    const std::optional<int64_t> at_ms = TimeOf(joint, act);
    if (!at_ms) continue;
    times_ms.push_back(*at_ms);
    chart.Add(absl::StrFormat(
        "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"4.5\" class=\"joint\">"
        "<title>%s</title></circle>\n",
        chart.X(*at_ms), chart.y() + TimeChart::kLaneHeight / 2,
        Escape(Describe(joint))));
  }
  if (times_ms.empty()) {
    chart.Caption(act.begin_ms, act.begin_ms, "none");
  } else {
    chart.Caption(times_ms.front(), times_ms.back(),
                  absl::StrCat(times_ms.size(), " joint configuration",
                               times_ms.size() == 1 ? "" : "s"));
  }
  chart.Advance();
}

void DrawWrites(const ActFacts& act, const ActFacts& beside, double width,
                TimeChart& chart) {
  const int64_t bar_ms = AxisStep(
      std::max(act.end_ms - act.begin_ms, beside.end_ms - beside.begin_ms),
      static_cast<int64_t>(width / kNarrowestBar), 100);
  int64_t highest = 1;
  for (const WriteBucket& bucket :
       BucketsOf(beside.writes, beside.begin_ms, beside.end_ms, bar_ms)) {
    highest = std::max(highest, bucket.sums.sent());
  }
  std::vector<TimeChart::Bar> bars;
  for (const WriteBucket& bucket :
       BucketsOf(act.writes, act.begin_ms, act.end_ms, bar_ms)) {
    const auto segment = [&](Outcome outcome, const char* style) {
      return TimeChart::Segment{bucket.sums.Of(outcome), style,
                                NameOf(outcome)};
    };
    bars.push_back({bucket.begin_ms,
                    {segment(Outcome::kAtOnce, "at-once"),
                     segment(Outcome::kByRetry, "by-retry"),
                     segment(Outcome::kDeadLettered, "dead-lettered"),
                     segment(Outcome::kFailed, "failed")}});
  }
  chart.Heading(
      absl::StrCat("Writes sent per ", AsSeconds(bar_ms), ", by outcome"));
  chart.StackedBars(bars, bar_ms, kBarsHeight, highest);
}

void DrawMarks(const ActFacts& act, double width, TimeChart& chart) {
  double centre = 0;
  for (size_t i = 0; i < act.marks.size(); ++i) {
    const double x = chart.X(act.marks[i].at_ms);
    // Marks that are close in time are moved apart, but all stay in the chart.
    constexpr double kPitch = 2 * kMarkRadius + 1;
    const auto remaining = static_cast<double>(act.marks.size() - i);
    centre = std::min(std::max(x, centre + kPitch), width - remaining * kPitch);
    chart.AddBehind(Line(x, kMarksHeight + 2, x, chart.y(), "mark"));
    chart.AddBehind(Line(centre, 2 * kMarkRadius, x, kMarksHeight + 2, "mark"));
    chart.Add(absl::StrFormat(
        "<circle cx=\"%.1f\" cy=\"9\" r=\"%.1f\" class=\"bubble\">"
        "<title>%s</title></circle>\n",
        centre, kMarkRadius, Escape(act.marks[i].text)));
    chart.Add(Text(centre, 13, "number", "middle", absl::StrCat(i + 1)));
  }
}

}  // namespace

std::string ActChart(const ActFacts& act, double width,
                     const ActFacts* beside) {
  TimeChart chart(act.begin_ms, act.end_ms, width);
  const bool has_marks = beside == nullptr;
  if (has_marks) chart.Advance(kMarksHeight);
  chart.Heading("Members of the ensemble");
  // Without a split, a promoted newcomer may lead the original ensemble.
  const bool split = SplitRounds(act.record) > 0;
  DrawLanes(
      act.members,
      [split](int64_t id) {
        return split && IsNewcomer(static_cast<uint64_t>(id));
      },
      chart);
  DrawJoints(act, chart);
  DrawRefusals(act, chart);
  chart.Heading("Brokers");
  const int64_t controller = OriginalController(act);
  DrawLanes(
      act.brokers, [=](int64_t id) { return split && id != controller; },
      chart);
  DrawWrites(act, beside == nullptr ? act : *beside, width, chart);
  if (has_marks) DrawMarks(act, width, chart);
  return chart.Finish(act.title);
}

std::string ChartLegend() {
  std::string html = "<div class=\"legend\">";
  for (const Paint& paint : kPaints) {
    absl::StrAppend(&html, "<span><i class=\"", paint.style, "\"></i>",
                    paint.meaning, "</span>");
  }
  return html + "</div>\n";
}

std::string ChartStyle() {
  std::string css = R"(
svg .number { font-size: 11px; pointer-events: none; }
svg .bubble { fill: #fff; stroke: #777; }
svg .mark { stroke: #777; stroke-dasharray: 2 3; }
svg .joint { fill: #fff; stroke: #1f6fb4; stroke-width: 3; }
svg .refusal { stroke: #fff; }
svg .in-charge + .inside { font-weight: 700; letter-spacing: 0.5px; }
svg .learner + .inside, svg .unattached + .inside { fill: #222; }
.legend { display: flex; flex-wrap: wrap; justify-content: space-between;
  gap: 2px 10px; margin: 6px 0; font-size: 11.5px; color: #444; }
.legend i { display: inline-block; width: 11px; height: 11px;
  margin-right: 4px; vertical-align: -1px; }
.legend .refusal { transform: rotate(45deg) scale(0.8); }
)";
  for (const Paint& paint : kPaints) {
    absl::StrAppend(&css, ".", paint.style, " { fill: ", paint.colour,
                    "; background: ", paint.colour, "; }\n");
  }
  return css;
}

}  // namespace quorate::tools
