#include "tools/drill/outage/html_report.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "absl/strings/substitute.h"
#include "coord/base/unknown_lag.h"
#include "tools/common/majority.h"
#include "tools/common/markup.h"
#include "tools/common/page.h"
#include "tools/drill/finding.h"
#include "tools/drill/outage/chart.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/lessons.h"
#include "tools/drill/record.h"
#include "tools/drill/rules_operator.h"

namespace quorate::tools {
namespace {

constexpr double kFullWidth = 1200;
constexpr double kHalfWidth = 584;

constexpr char kStyle[] = R"(
h1 { font-size: 26px; }
.pair { display: grid; grid-template-columns: 1fr 1fr; gap: 0 32px; }
.pair > div { min-width: 0; }
.pair p { font-size: 14px; line-height: 1.4; margin-bottom: 4px; }
.acts h2 { font-size: 18px; margin: 0; padding: 0; border: 0; }
.acts .tiles { grid-template-columns: 4fr 4fr 6fr 5fr; gap: 8px;
  margin: 6px 0 10px; }
.acts .tile { padding: 4px 10px; line-height: 1.2; }
.verdict { padding: 6px 16px; margin: 8px 0 12px; }
ol .quiet { white-space: nowrap; }
.claims { list-style: none; padding: 0; }
.claims li { padding: 2px 0 2px 26px; text-indent: -26px; }
.claims li::before { font-weight: 700; display: inline-block; width: 26px;
  text-indent: 0; }
.yes::before { content: "\2713"; color: #2e8b57; }
.no::before { content: "\2717"; color: #c81e1e; }
.bar { display: inline-block; height: 12px; vertical-align: -1px;
  margin-right: 8px; }
@media (max-width: 800px) {
  .pair { grid-template-columns: minmax(0, 1fr); }
  .acts .tiles { grid-template-columns: 1fr 1fr; }
  .bar { display: none; }
}
)";

constexpr char kIntroduction[] = R"(
<h1>A split brain, and the rules that prevent it</h1>
<div class="pair"><div><p><b>What happened at GitHub.</b> On 9 October 2020, new
ZooKeeper hosts were added too quickly. They elected a second leader, and so
formed a second ensemble. A Kafka broker connected to that ensemble and
became a second controller. Clients got conflicting metadata, and about 10% of
writes failed. See <a href=
"https://github.blog/2020-11-04-github-availability-report-october-2020/"
>GitHub's own report</a>. It gives no server lists or numbers of hosts, so those
below are our reconstruction of a likely cause.</p></div>
<div><p><b>What Quorate is.</b> Quorate is a coordination service like
ZooKeeper, with a message broker on top, that refuses unsafe membership changes.
This report comes from real processes on one machine. It replays the outage with
the membership rules off, recovers, and repeats the mistake with the rules
on. Its share of failed writes does not reproduce GitHub's 10%, but follows from
the staging: one of six producers knows only the misled broker, and the drill
chooses how long the split lasts. <b>$0</b></p></div></div>
)";

std::string Pair(const std::string& left, const std::string& right) {
  return absl::StrCat("<div class=\"pair\"><div>", left, "</div><div>", right,
                      "</div></div>\n");
}

std::string VerdictOf(const OutageFacts& facts) {
  size_t met = 0;
  size_t all = 0;
  std::string unmet;
  for (const ActFacts& act : facts.acts) {
    met += CountMet(act.findings);
    all += act.findings.size();
    for (const Finding& finding : act.findings) {
      if (finding.met) continue;
      unmet += Element(
          "li", absl::StrCat("act ", act.number, ": ", Escape(finding.sentence),
                             ": ", Escape(finding.seen)));
    }
  }
  const std::string score = absl::StrCat(met, " of ", all, " claims.");
  if (AllSeen(facts)) {
    return absl::StrCat(
        "<div class=\"verdict good\"><b>Every claim was observed:</b> ", score,
        "</div>\n");
  }
  return absl::StrCat(
      "<div class=\"verdict bad\"><b>The drill failed:</b> it observed ", score,
      facts.stopped.empty() ? "" : " It stopped early: ", Escape(facts.stopped),
      Element("ul", unmet), "</div>\n");
}

std::string RunDetails(const OutageFacts& facts) {
  return absl::StrCat(
      "<h2>This run</h2>\n<p class=\"quiet\">Started at ", Escape(facts.when),
      " with seed ", facts.seed, " and took ", AsSeconds(facts.duration_ms),
      ". Input: <code>", Escape(facts.input_path), "</code>, ",
      Grouped(facts.input_lines), " lines, ", Grouped(facts.input_bytes),
      " bytes, SHA-256 <code>", Escape(facts.input_digest), "</code></p>\n");
}

std::string Title(const ActFacts& act) {
  return Element("h2",
                 absl::StrCat("Act ", act.number, ": ", Escape(act.title)));
}

// The title, the headline figures and the chart of an act, at half width.
std::string Overview(const ActFacts& act, const ActFacts& beside) {
  const int leaders = MostLeaders(act);
  const int controllers = MostControllers(act);
  const WriteSums sums = SumUp(act.writes);
  return absl::StrCat(
      Title(act), "<div class=\"tiles\">",
      Tile(Grouped(leaders), leaders == 1 ? "leader" : "leaders"),
      Tile(Grouped(controllers),
           controllers == 1 ? "controller" : "controllers"),
      Tile(Grouped(sums.dead_lettered),
           absl::StrCat("of ", Grouped(sums.sent()), " dead-lettered")),
      Tile(Grouped(sums.by_retry), "saved by a retry"), "</div>\n",
      ActChart(act, kHalfWidth, &beside));
}

std::string Totals(const OutageFacts& facts) {
  int64_t missing = 0;
  int64_t doubled = 0;
  for (const ActFacts& act : facts.acts) {
    missing += act.in_the_end.missing();
    doubled += act.in_the_end.doubled();
  }
  return absl::StrCat("<div class=\"tiles\">\n",
                      Tile(Grouped(missing), "messages lost in all acts"),
                      Tile(Grouped(doubled), "messages processed twice"),
                      "</div>\n");
}

std::string ClaimsOf(const ActFacts& act) {
  std::string html =
      "<h3>Claims and measurements</h3>\n"
      "<ul class=\"claims\">\n";
  for (const Finding& finding : act.findings) {
    absl::StrAppend(&html, "<li class=\"", finding.met ? "yes" : "no", "\">",
                    Escape(finding.sentence),
                    "<span class=\"quiet\">: ", Escape(finding.seen),
                    "</span></li>\n");
  }
  return html + "</ul>\n";
}

std::string MarksOf(const ActFacts& act) {
  std::string html = "<h3>What happened</h3>\n<ol>\n";
  for (const TimelineEntry& mark : act.marks) {
    html += Element(
        "li", absl::StrCat(Escape(mark.text), " <span class=\"quiet\">at ",
                           AsSeconds(mark.at_ms), "</span>"));
  }
  return html + "</ol>\n";
}

std::string CausesTable(const ActFacts& act) {
  const std::map<std::string, int64_t> causes = CausesOf(act.writes);
  if (causes.empty()) return "";
  std::vector<std::string> words;
  words.reserve(causes.size());
  for (const auto& [cause, count] : causes) {
    words.push_back(
        absl::StrCat(Grouped(count), " with <code>", Escape(cause), "</code>"));
  }
  return Element("p", absl::StrCat("Writes that failed, by their last error: ",
                                   absl::StrJoin(words, ", "), "."));
}

std::string TimelineOf(const ActFacts& act) {
  std::string html =
      absl::StrCat("<details><summary>Full timeline: ", act.events.size(),
                   " entries</summary>\n<table>\n");
  for (const TimelineEntry& entry : act.events) {
    absl::StrAppend(&html, "<tr><td class=\"count\">", AsSeconds(entry.at_ms),
                    "</td><td>", Escape(entry.text), "</td></tr>\n");
  }
  return html + "</table></details>\n";
}

std::string JointsOf(const ActFacts& act) {
  if (act.record.joints.empty()) return "";
  std::string html =
      "<h3>Joint configurations</h3>\n<p>During each promotion, every commit "
      "and election needs a majority of the old voters and a majority of the "
      "new ones, so neither group can decide alone (rule 9).</p>\n"
      "<table>\n<tr><th>version</th><th>old majority</th><th>new majority</th>"
      "</tr>\n";
  for (const JointConfiguration& joint : act.record.joints) {
    absl::StrAppend(&html, "<tr><td>v", joint.version, "</td><td>",
                    DescribeQuorum(joint.old_voters, {}), "</td><td>",
                    DescribeQuorum(joint.new_voters, {}), "</td></tr>\n");
  }
  return html + "</table>\n";
}

std::string Narrative(const ActFacts& act) {
  return Element("p", Escape(act.story)) + MarksOf(act) + JointsOf(act);
}

std::string Results(const ActFacts& act) {
  return absl::StrCat(ClaimsOf(act), CausesTable(act), TimelineOf(act));
}

std::string Comparison(const ActFacts& left, const ActFacts& right) {
  return absl::StrCat("<div class=\"acts\">",
                      Pair(Overview(left, right), Overview(right, left)),
                      ChartLegend(), "</div>\n");
}

std::string ActSection(const ActFacts& act) {
  return absl::StrCat(Title(act), "<div class=\"wide\">",
                      ActChart(act, kFullWidth), "</div>\n", ChartLegend(),
                      Pair(Narrative(act), Results(act)));
}

// A row of the table, a cell for each act.
std::string Row(const OutageFacts& facts, absl::string_view head,
                const std::function<std::string(const ActFacts&)>& cell) {
  std::string html = absl::StrCat("<tr><td>", Escape(head), "</td>");
  for (const ActFacts& act : facts.acts) {
    absl::StrAppend(&html, "<td class=\"count\">", cell(act), "</td>");
  }
  return html + "</tr>\n";
}

std::string CountsTable(const OutageFacts& facts) {
  std::string html =
      "<h2>Counts and digests</h2>\n" + Totals(facts) +
      "<p>Processed messages are counted in the consumer's own database. The "
      "digest covers its lines in input order, so you can compare it with "
      "<code>sha256sum</code> of the input.</p>\n"
      "<table>\n<tr><th></th>";
  for (const ActFacts& act : facts.acts) {
    absl::StrAppend(&html, "<th class=\"count\">act ", act.number, "</th>");
  }
  html += "</tr>\n";
  const auto row = [&](absl::string_view head, auto count) {
    html += Row(facts, head,
                [&](const ActFacts& act) { return Grouped(count(act)); });
  };
  row("messages sent",
      [](const ActFacts& a) { return SumUp(a.writes).sent(); });
  for (const Outcome outcome : {Outcome::kAtOnce, Outcome::kByRetry,
                                Outcome::kDeadLettered, Outcome::kFailed}) {
    row(NameOf(outcome),
        [&](const ActFacts& a) { return SumUp(a.writes).Of(outcome); });
  }
  html += Row(facts, "failed at first", [](const ActFacts& a) {
    return Percent(SumUp(a.writes).failed_at_first_share());
  });
  row("processed when the act ended",
      [](const ActFacts& a) { return a.processed.distinct; });
  row("replayed from the queue",
      [](const ActFacts& a) { return a.queue.replayed; });
  row("duplicates that the consumer skipped",
      [](const ActFacts& a) { return a.queue.duplicates; });
  row("expected (lines times passes over the input)",
      [](const ActFacts& a) { return a.in_the_end.expected; });
  row("rows in the database at the end",
      [](const ActFacts& a) { return a.in_the_end.effects; });
  row("lost", [](const ActFacts& a) { return a.in_the_end.missing(); });
  row("processed twice",
      [](const ActFacts& a) { return a.in_the_end.doubled(); });
  html += Row(facts, "SHA-256 of what was processed", [](const ActFacts& a) {
    return absl::StrCat("<code>", Escape(a.in_the_end.digest.substr(0, 16)),
                        "</code>");
  });
  html += Row(facts, "SHA-256 of the input", [](const ActFacts& a) {
    return absl::StrCat("<code>",
                        Escape(a.in_the_end.expected_digest.substr(0, 16)),
                        "</code>");
  });
  return html + "</table>\n";
}

std::string RefusalsTable(const OutageFacts& facts) {
  std::vector<RuleRefusals> refusals = RefusalsOf(facts);
  // Requests that were invalid, and so never reached a rule, come last.
  std::stable_partition(
      refusals.begin(), refusals.end(),
      [](const RuleRefusals& rule) { return rule.rule != 0; });
  std::string html = "<h2>Refusals by rule</h2>\n";
  if (refusals.empty()) return html + "<p>Nothing was refused.</p>\n";
  int64_t most = 1;
  for (const RuleRefusals& rule : refusals) most = std::max(most, rule.count);
  html +=
      "<table>\n<tr><th>rule</th><th>refusals</th><th>requests</th><th>last "
      "reason</th><th>retry advised</th></tr>\n";
  for (const RuleRefusals& rule : refusals) {
    std::vector<std::string> numbers;
    for (const auto& [name, value] : WithoutUnknownLag(rule.numbers)) {
      numbers.push_back(absl::StrCat(Escape(name), "=", value));
    }
    const double width =
        100.0 * static_cast<double>(rule.count) / static_cast<double>(most);
    const std::string name =
        rule.rule == 0 ? "none (not a learner yet)"
                       : absl::StrCat(rule.rule, " (", rule.name, ")");
    const std::string retry =
        rule.with_retry == 0
            ? "no"
            : absl::StrCat(rule.with_retry, " times, after at most ",
                           AsSeconds(rule.longest_retry_ms));
    absl::StrAppend(
        &html, "<tr><td>", Escape(name),
        "</td><td style=\"white-space:nowrap\"><span class=\"bar refusal\" "
        "style=\"width:",
        absl::StrFormat("%.0fpx", width), "\"></span>", rule.count, "</td><td>",
        Escape(absl::StrJoin(rule.asked, "; ")), "</td><td>",
        Escape(rule.message), "<br><code>", absl::StrJoin(numbers, " "),
        "</code></td><td>", retry, "</td></tr>\n");
  }
  return html + "</table>\n";
}

std::string LessonsSection(const OutageFacts& facts) {
  std::string items;
  for (const Lesson& lesson : LessonsOf(facts)) {
    items += Element("li", absl::StrCat("<b>", Escape(lesson.title), ".</b> ",
                                        Escape(lesson.evidence)));
  }
  if (items.empty()) return "";
  return Element("h2", "The lessons that we draw from the incident") +
         Element("ol", items);
}

}  // namespace

std::string HtmlReport(const OutageFacts& facts) {
  std::string body =
      absl::Substitute(kIntroduction, kShortenedWaits) + VerdictOf(facts);
  const std::vector<ActFacts>& acts = facts.acts;
  if (acts.size() == 3) body += Comparison(acts[0], acts[2]);
  for (const ActFacts& act : acts) body += ActSection(act);
  absl::StrAppend(&body, RefusalsTable(facts), CountsTable(facts),
                  RunDetails(facts), LessonsSection(facts));
  return Page("Quorate: the outage", kStyle + ChartStyle(), body);
}

}  // namespace quorate::tools
