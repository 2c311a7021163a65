#include "tests/scenarios/page/scenario_page.h"

#include <algorithm>
#include <cstddef>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "tests/scenarios/page/run_chart.h"
#include "tools/common/markup.h"
#include "tools/common/page.h"

namespace quorate::scenarios {
namespace {

using tools::Element;
using tools::Escape;

constexpr char kPageStyle[] = R"(
body { overflow-wrap: anywhere; }
h2 { margin-top: 28px; padding-top: 16px; }
p { max-width: none; }
.runs { display: grid; grid-auto-flow: column; grid-template-rows: auto auto;
  grid-auto-columns: minmax(0, 1fr); gap: 0 32px; }
.verdict { padding: 6px 12px; margin: 8px 0; }
.undecided { background: #f0f0f0; border-color: #888; }
.verdict b { display: block; font-size: 17px; }
.steps { display: flex; flex-wrap: wrap; gap: 2px 20px; padding: 0;
  list-style: none; counter-reset: step; font-size: 14px; }
.steps li::before { counter-increment: step; content: counter(step);
  display: inline-block; width: 18px; margin-right: 5px; border-radius: 9px;
  background: #555; color: #fff; font: 700 11px/18px system-ui, sans-serif;
  text-align: center; vertical-align: 1px; }
td { padding-block: 2px; }
td + td { color: #a51414; }
td.harmless { color: #22693f; }
a { color: #1f6fb4; }
pre { white-space: pre-wrap; font-size: 12.5px; color: #222; }
@media (max-width: 800px) { body { padding: 16px; } .runs { display: block; } }
)";

constexpr char kLessonsIntroduction[] = R"(<h1>What the rules prevent</h1>
<p>Quorate's members replicate one log. A write needs a <i>quorum</i>, which is
a majority of the <i>voters</i>; a new member is a <i>learner</i> until it is
promoted. Some of the membership rules have a lesson, which plays one mistake
twice on the real consensus code, with the same commands and simulated
faults.</p>
)";

std::string TitleOf(const Comparison& scenario) {
  const std::string& title = scenario.narration.title;
  return Escape(title.empty() ? scenario.file : title);
}

// Members that never converge are awaited for a minute, which is not drawn.
simulation::Micros EndOfAction(const Recording& run) {
  if (run.timeline.frames.empty()) return 0;
  const simulation::Micros last =
      std::max({run.commands.back().at, run.timeline.frames.back().at,
                FirstHarm(run.clients).value_or(0)});
  return std::min(run.timeline.end, last + simulation::kSecond / 4);
}

// Two leaders overlap for an instant at each transfer, which does not count.
size_t MostLeaders(const Timeline& timeline) {
  size_t most = 0;
  simulation::Micros end = timeline.end;
  for (auto frame = timeline.frames.rbegin(); frame != timeline.frames.rend();
       ++frame) {
    if (end - frame->at > 10 * simulation::kMillisecond)
      most = std::max(most, frame->quorums.size());
    end = frame->at;
  }
  return most;
}

ChartScale ScaleOf(const Comparison& scenario, bool skips_waiting) {
  ChartScale scale{.width = scenario.runs.size() == 1 ? 1200.0 : 584.0};
  const auto& remarks = scenario.narration.remarks;
  std::vector<simulation::Micros> first_remarks;
  for (const Recording& run : scenario.runs) {
    scale.end = std::max(scale.end, EndOfAction(run));
    scale.quorum_lanes =
        std::max(scale.quorum_lanes, MostLeaders(run.timeline));
    if (!remarks.empty() && remarks[0].command < run.commands.size()) {
      first_remarks.push_back(run.commands[remarks[0].command].at);
    }
  }
  if (skips_waiting && !first_remarks.empty()) {
    const simulation::Micros first = std::ranges::min(first_remarks);
    scale.begin = first - std::min(first, (scale.end - first) / 6);
  }
  return scale;
}

const char* StyleOf(const Recording& run) {
  const Outcome outcome = OutcomeOf(run);
  if (outcome == Outcome::kNoVerdict) return "undecided";
  return outcome == Outcome::kHarm ? "bad" : "good";
}

std::string SectionOf(const Comparison& scenario, size_t number,
                      bool skips_waiting) {
  std::string html = absl::StrCat(
      "<section id=\"s", number, "\">", Element("h2", TitleOf(scenario)),
      Element("p", Escape(scenario.narration.story)), "<ol class=\"steps\">");
  for (const Narration::Remark& remark : scenario.narration.remarks) {
    html += Element("li", Escape(remark.text));
  }
  html += "</ol>\n<div class=\"runs\">";
  const ChartScale scale = ScaleOf(scenario, skips_waiting);
  // As in the outage report, the harm comes first and then its prevention.
  for (auto run = scenario.runs.rbegin(); run != scenario.runs.rend(); ++run) {
    std::string name = NameOfRun(run->without);
    name[0] = absl::ascii_toupper(name[0]);
    absl::StrAppend(&html, "<div class=\"verdict ", StyleOf(*run), "\">",
                    Element("b", name), Escape(Verdict(*run)), "</div>\n",
                    RunChart(*run, scenario.narration, scale));
  }
  // The transcript is already printable, and must keep its line breaks.
  const std::string transcript = absl::StrReplaceAll(
      FormatTranscript(scenario.runs), {{"&", "&amp;"}, {"<", "&lt;"}});
  return absl::StrCat(
      html, "</div>\n", RunChartLegend(), "<p class=\"quiet\">",
      Escape(ExplainAbsence(scenario.runs.back().without)),
      "</p><details class=\"quiet\">",
      Element("summary", "Commands and events of " + Escape(scenario.file)),
      Element("pre", transcript), "</details></section>\n");
}

std::string VerdictCell(const Recording& run) {
  return absl::StrCat(
      OutcomeOf(run) == Outcome::kNoHarm ? "<td class=\"harmless\">" : "<td>",
      Escape(Verdict(run)), "</td>");
}

}  // namespace

std::string ScenarioPage(const std::vector<Comparison>& scenarios) {
  std::string body = Element("h1", "A simulated Quorate ensemble");
  for (size_t i = 0; i < scenarios.size(); ++i) {
    body += SectionOf(scenarios[i], i + 1, /*skips_waiting=*/false);
  }
  return tools::Page("Quorate: a scenario", kPageStyle + RunChartStyle(), body);
}

std::string LessonsPage(const std::vector<Comparison>& lessons) {
  std::string rows =
      "<tr><th>lesson</th><th>without the rule</th><th>with all "
      "rules</th></tr>\n";
  std::string sections;
  for (size_t i = 0; i < lessons.size(); ++i) {
    const std::vector<Recording>& runs = lessons[i].runs;
    absl::StrAppend(&rows, "<tr><td><a href=\"#s", i + 1, "\">",
                    TitleOf(lessons[i]), "</a></td>", VerdictCell(runs[1]),
                    VerdictCell(runs[0]), "</tr>\n");
    sections += SectionOf(lessons[i], i + 1, /*skips_waiting=*/true);
  }
  return tools::Page("Quorate: what the rules prevent",
                     kPageStyle + RunChartStyle(),
                     kLessonsIntroduction + Element("table", rows) + sections);
}

}  // namespace quorate::scenarios
