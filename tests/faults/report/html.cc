#include "tests/faults/report/html.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/report/chart.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/report/violation.h"
#include "tools/common/markup.h"
#include "tools/common/page.h"

namespace quorate::faults {
namespace {

using tools::AsSeconds;
using tools::Element;
using tools::Escape;
using tools::Grouped;
using tools::Tile;

// Of these each has its chart unfolded.
constexpr size_t kFewRounds = 3;

constexpr char kPageStyle[] = R"(
p, li { overflow-wrap: anywhere; }
.calls td:nth-child(n + 4) { white-space: nowrap; }
tr.culprit { color: #c81e1e; background: #fdeaea; font-weight: 600; }
tr.suspect { color: #7a5200; background: #fff3c4; font-weight: 600; }
code span { display: inline-block; }
.scroll-hint { display: none; }
@media (max-width: 800px) {
  .scroll-hint { display: block; }
  .calls th, .calls td { padding-right: 4px; }
  .columns table { font-size: 11px; }
  .columns th, .columns td { padding-right: 6px; }
}
)";

std::string Row(absl::string_view tag,
                std::initializer_list<std::string> cells) {
  std::string html = "<tr>";
  bool first = true;
  for (const std::string& cell : cells) {
    absl::StrAppend(&html, "<", tag, first ? "" : " class=\"count\"", ">", cell,
                    "</", tag, ">");
    first = false;
  }
  return html + "</tr>\n";
}

// On a phone, a wide chart scrolls sideways so that its labels stay legible.
std::string Scrollable(const std::string& chart) {
  return absl::StrCat(
      "<p class=\"quiet scroll-hint\">Scroll the chart sideways to see the "
      "whole round.</p>\n<div class=\"wide\">",
      chart, "</div>\n");
}

// Keeps a browser from breaking a line at the hyphens of an option.
std::string CommandHtml(const std::string& command) {
  std::vector<std::string> words = absl::StrSplit(command, ' ');
  for (std::string& word : words) {
    word = absl::StrCat("<span>", Escape(word), "</span>");
  }
  return absl::StrJoin(words, " ");
}

std::string Header(const RunFacts& facts) {
  return absl::StrCat("<h1>Faults on real processes</h1>\n<p class=\"quiet\">",
                      Escape(facts.when), ", ", AsSeconds(facts.duration_ms),
                      " in all; ", facts.members, " members, ", facts.brokers,
                      " brokers; seed ", facts.seed,
                      ". To run it again: <code>", CommandHtml(facts.command),
                      "</code><br>", ProcessorShareOf(facts), "</p>\n");
}

std::string TroublesOf(const RoundFacts& round, Micros run_began) {
  std::string html;
  for (const std::string& trouble : round.troubles) {
    html += Element(
        "li", absl::StrCat("round ", round.number, ": ", Escape(trouble)));
  }
  for (const Violation& violation : ViolationsOf(round, run_began)) {
    html += Element("li", absl::StrCat("round ", round.number, ", <b>",
                                       Escape(violation.workload),
                                       "</b>: ", Escape(violation.sentence)));
  }
  return html;
}

std::string CallsTable(const Violation& violation) {
  const auto row = [](const char* tag, const std::vector<std::string>& cells) {
    std::string html;
    for (const std::string& cell : cells) html += Element(tag, Escape(cell));
    return html;
  };
  std::string rows = Element("tr", row("th", CallColumns()));
  for (const DescribedCall& call : violation.calls) {
    absl::StrAppend(&rows,
                    call.is_culprit   ? "<tr class=\"culprit\">"
                    : call.is_suspect ? "<tr class=\"suspect\">"
                                      : "<tr>",
                    row("td", CallCells(call)), "</tr>\n");
  }
  return absl::StrCat("<table class=\"calls\">", rows, "</table>\n");
}

std::string ViolationSections(const RunFacts& facts) {
  std::string html;
  for (const RoundFacts& round : facts.rounds) {
    for (const Violation& violation : ViolationsOf(round, facts.began)) {
      if (violation.calls.empty()) continue;
      absl::StrAppend(
          &html, Element("h2", "Violation in " + Escape(violation.workload)),
          Element("p", Escape(violation.sentence)), CallsTable(violation));
      for (const std::string& note : violation.notes) {
        html += Element("p", Escape(note));
      }
      html += ViolationChart(violation);
    }
  }
  return html;
}

// Says so if the run was interrupted or starved, or searched for a planted bug.
std::string Notices(const RunFacts& facts) {
  std::string html;
  if (!facts.planted_bug.empty()) {
    absl::StrAppend(
        &html, "<div class=\"verdict\"><b>", Escape(SearchResultOf(facts)),
        "</b><br>What is broken on purpose: ", Escape(facts.what_is_broken),
        "</div>\n");
  }
  if (facts.was_interrupted) {
    html +=
        "<div class=\"verdict\"><b>Interrupted:</b> only what had happened "
        "until then was checked.</div>\n";
  }
  std::string unjudged;
  for (const std::string& line : UnjudgedChecksOf(facts)) {
    unjudged += Element("li", Escape(line));
  }
  if (!unjudged.empty()) {
    absl::StrAppend(&html, "<div class=\"verdict\"><b>Too busy:</b> ",
                    facts.IsTooBusy() ? kTooBusyAdvice : "",
                    Element("ul", unjudged), "</div>\n");
  }
  return html;
}

// Explains the refusals that the charts show.
std::string FenceNote(const RunFacts& facts) {
  const int64_t commands = RefusedCommandsOf(facts);
  if (commands == 0) return "";
  return absl::StrCat(
      "<br><b>The brokers refused ", Grouped(commands),
      commands == 1 ? " command" : " commands",
      " of a deposed controller.</b> The controller is the broker that chooses "
      "the partitions' leaders, and each election raises its epoch. Every "
      "broker has a fence, which refuses commands with an older epoch. Without "
      "it, a late command could send clients to a partition's former leader, "
      "which lacks the newest messages.");
}

std::string VerdictOf(const RunFacts& facts) {
  if (facts.ok() && facts.planted_bug.empty()) {
    return absl::StrCat(
        "<div class=\"verdict good\"><b>Nothing was violated:</b> every "
        "history is as it must be, and the system served again after every "
        "round.",
        FenceNote(facts), "</div>\n");
  }
  if (!facts.IsViolated()) return "";
  std::string list;
  for (const RoundFacts& round : facts.rounds) {
    list += TroublesOf(round, facts.began);
  }
  for (const LeakFacts& leak : facts.leaks) {
    if (leak.grows) {
      list += Element("li", absl::StrCat(Escape(leak.process), ": ",
                                         Escape(leak.quantity), " grows"));
    }
  }
  return absl::StrCat("<div class=\"verdict bad\"><b>Violated:</b><ul>", list,
                      "</ul>", facts.kept.empty() ? "" : "Kept in <code>",
                      Escape(facts.kept), facts.kept.empty() ? "" : "</code>",
                      "</div>\n");
}

std::string CountTile(int64_t count, const char* singular, const char* plural) {
  return Tile(Grouped(count), count == 1 ? singular : plural);
}

std::string Tiles(const RunFacts& facts) {
  int64_t operations = 0;
  for (const Sum& sum : SumsOf(facts)) {
    operations += sum.ok + sum.refused + sum.unknown;
  }
  int64_t faults = 0;
  for (const FaultSum& sum : FaultSumsOf(facts)) faults += sum.struck;
  return absl::StrCat(
      "<h2>The run</h2>\n<div class=\"tiles\">\n",
      CountTile(operations, "operation", "operations"),
      CountTile(faults, "fault", "faults"),
      CountTile(static_cast<int64_t>(facts.rounds.size()), "round", "rounds"),
      CountTile(ElectionsOf(facts), "election in the ensemble",
                "elections in the ensemble"),
      CountTile(ConfigurationChangesOf(facts), "change of the configuration",
                "changes of the configuration"),
      "</div>\n");
}

std::string Tables(const RunFacts& facts) {
  std::string html = "<div class=\"columns\"><div><h2>Workloads</h2>\n<table>";
  html += Row("th", {"workload", "answered", "refused", "not known",
                     "histories", "violated"});
  for (const Sum& sum : SumsOf(facts)) {
    html += Row("td", {Escape(sum.name), Grouped(sum.ok), Grouped(sum.refused),
                       Grouped(sum.unknown), Grouped(sum.checked),
                       Grouped(sum.failed)});
  }
  html += "</table></div>\n<div><h2>Faults</h2>\n<table>";
  html += Row("th", {"fault", "struck", "left out", "lasted together"});
  for (const FaultSum& sum : FaultSumsOf(facts)) {
    html += Row("td", {Escape(sum.fault), Grouped(sum.struck),
                       Grouped(sum.left_out), AsSeconds(sum.duration_ms)});
  }
  return html + "</table></div></div>\n";
}

std::string LeaksTable(const RunFacts& facts) {
  if (facts.leaks.empty()) return "";
  std::string html = "<h2>Leaks</h2>\n<table>";
  html += Row("th", {"process", "what", "first", "last", "most", "grows"});
  for (const LeakFacts& leak : facts.leaks) {
    if (leak.values.empty()) continue;
    html +=
        Row("td",
            {Escape(leak.process), Escape(leak.quantity),
             Grouped(leak.values.front()), Grouped(leak.values.back()),
             Grouped(*std::max_element(leak.values.begin(), leak.values.end())),
             leak.grows ? "yes" : "no"});
  }
  return html + "</table>\n";
}

// Explains the times at which the chart shows two leaders.
std::string OldLeadersNote(const RoundFacts& round) {
  std::string text;
  for (const Reign& old : round.leader_periods) {
    for (const Reign& successor : round.leader_periods) {
      const int64_t from_ms = std::max(old.from_ms, successor.from_ms);
      const int64_t to_ms = std::min(old.to_ms, successor.to_ms);
      if (old.epoch >= successor.epoch || from_ms > to_ms) continue;
      absl::StrAppend(&text, "From ", AsSeconds(from_ms), " to ",
                      AsSeconds(to_ms), ", member ", old.leader,
                      " was still in office beside its successor, member ",
                      successor.leader, ". ");
    }
  }
  if (text.empty()) return "";
  if (round.IsViolated()) {
    return Element(
        "p",
        text +
            "This round was violated, and two leaders can be the cause: they "
            "must never both commit writes or answer linearizable reads.");
  }
  return Element("p", text +
                          "This alone is no violation, because an old leader "
                          "needs time to notice that it has been replaced. "
                          "The checks fail if a client loses an acknowledged "
                          "write or gets a stale read.");
}

std::string Rounds(const RunFacts& facts) {
  std::string html = "<h2>Rounds</h2>\n";
  for (const RoundFacts& round : facts.rounds) {
    const bool open = !round.ok() || facts.rounds.size() <= kFewRounds;
    absl::StrAppend(
        &html, "<details", open ? " open" : "", "><summary>Round ",
        round.number, ", seed ", round.seed,
        round.ok()           ? ""
        : round.IsViolated() ? ": violated"
                             : ": too busy to judge",
        round.has_recovered ? "; served again after "
                            : "; not recovered after ",
        AsSeconds(round.recovery_ms), "</summary>\n", OldLeadersNote(round),
        Scrollable(RoundChart(round, ViolationsOf(round, facts.began),
                              /*has_brokers=*/facts.brokers > 0)),
        "</details>\n");
  }
  return html;
}

}  // namespace

std::string HtmlReport(const RunFacts& facts) {
  return tools::Page(
      "Quorate: faults on real processes", kPageStyle + ChartStyle(),
      absl::StrCat(Header(facts), Notices(facts), VerdictOf(facts),
                   ViolationSections(facts), Tiles(facts), Tables(facts),
                   LeaksTable(facts), Rounds(facts)));
}

}  // namespace quorate::faults
