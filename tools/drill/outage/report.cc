#include "tools/drill/outage/report.h"

#include <cstddef>
#include <cstdint>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/common/markup.h"
#include "tools/common/table.h"
#include "tools/drill/finding.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/lessons.h"
#include "tools/drill/timeline.h"

namespace quorate::tools {
namespace {

constexpr int64_t kBucketMs = 1'000;

Json SumsJson(const WriteSums& sums) {
  return {{"sent", sums.sent()},
          {"acknowledged_at_once", sums.at_once},
          {"saved_by_retry", sums.by_retry},
          {"dead_lettered", sums.dead_lettered},
          {"failed", sums.failed},
          {"failed_at_first", sums.failed_at_first()},
          {"failed_at_first_share", sums.failed_at_first_share()}};
}

Json LanesJson(const std::vector<Lane>& lanes) {
  Json json = Json::array();
  for (const Lane& lane : lanes) {
    Json spans = Json::array();
    for (const Span& span : lane.spans) {
      spans.push_back({{"begin_ms", span.begin_ms},
                       {"end_ms", span.end_ms},
                       {"state", span.belief.state},
                       {"believes_in", span.belief.whom},
                       {"epoch", span.belief.epoch}});
    }
    json.push_back({{"name", lane.name}, {"spans", spans}});
  }
  return json;
}

Json ProcessedJson(const ProcessedFacts& processed) {
  return {{"passes", processed.passes},
          {"expected", processed.expected},
          {"effects", processed.effects},
          {"distinct", processed.distinct},
          {"missing", processed.missing()},
          {"doubled", processed.doubled()},
          {"strange", processed.strange},
          {"sha256", processed.digest},
          {"expected_sha256", processed.expected_digest}};
}

Json MetadataJson(const std::vector<MetadataSample>& samples) {
  int64_t different = 0;
  int64_t without_topic = 0;
  for (const MetadataSample& sample : samples) {
    if (sample.different > 1) ++different;
    if (sample.topic_known < sample.answers) ++without_topic;
  }
  return {{"asked", samples.size()},
          {"different_controllers", different},
          {"topic_not_known_somewhere", without_topic}};
}

Json ActJson(const ActFacts& act) {
  Json json = {{"act", act.number},
               {"title", act.title},
               {"story", act.story},
               {"begin_ms", act.begin_ms},
               {"end_ms", act.end_ms},
               {"writes", SumsJson(SumUp(act.writes))},
               {"causes", Json::object()},
               {"queue",
                {{"taken", act.queue.taken},
                 {"replayed", act.queue.replayed},
                 {"left", act.queue.left},
                 {"duplicates", act.queue.duplicates}}},
               {"joint_configurations", Json::array()},
               {"processed", ProcessedJson(act.processed)},
               {"processed_in_the_end", ProcessedJson(act.in_the_end)},
               {"metadata", MetadataJson(act.metadata)},
               {"claims", FindingsJson(act.findings)},
               {"writes_by_second", Json::array()},
               {"members", LanesJson(act.members)},
               {"brokers", LanesJson(act.brokers)},
               {"marks", TimelineJson(act.marks)},
               {"timeline", TimelineJson(act.events)}};
  for (const JointConfiguration& joint : act.record.joints) {
    json["joint_configurations"].push_back({{"version", joint.version},
                                            {"old_voters", joint.old_voters},
                                            {"new_voters", joint.new_voters}});
  }
  for (const auto& [cause, count] : CausesOf(act.writes)) {
    json["causes"][cause] = count;
  }
  for (const WriteBucket& bucket :
       BucketsOf(act.writes, act.begin_ms, act.end_ms, kBucketMs)) {
    Json row = SumsJson(bucket.sums);
    row["begin_ms"] = bucket.begin_ms;
    json["writes_by_second"].push_back(std::move(row));
  }
  return json;
}

std::string OutcomeOfAct(const ActFacts& act) {
  const WriteSums sums = SumUp(act.writes);
  return absl::StrCat(CountOf(MostLeaders(act), "leader"), " and ",
                      CountOf(MostControllers(act), "controller"), "; ",
                      Grouped(sums.dead_lettered), " of ", Grouped(sums.sent()),
                      " writes were dead-lettered, and a retry saved ",
                      Grouped(sums.by_retry), ".");
}

}  // namespace

Json FactsJson(const OutageFacts& facts) {
  Json json = {{"observed", AllSeen(facts)},
               {"stopped", facts.stopped},
               {"when", facts.when},
               {"duration_ms", facts.duration_ms},
               {"seed", facts.seed},
               {"input",
                {{"path", facts.input_path},
                 {"lines", facts.input_lines},
                 {"bytes", facts.input_bytes},
                 {"sha256", facts.input_digest}}},
               {"acts", Json::array()},
               {"refusals", Json::array()}};
  for (const ActFacts& act : facts.acts) {
    json["acts"].push_back(ActJson(act));
  }
  for (const RuleRefusals& rule : RefusalsOf(facts)) {
    Json row = {{"rule", rule.rule},
                {"rule_name", rule.name},
                {"count", rule.count},
                {"asked", rule.asked},
                {"message", rule.message},
                {"named_a_time", rule.with_retry},
                {"longest_retry_ms", rule.longest_retry_ms}};
    for (const auto& [name, value] : rule.numbers) row["numbers"][name] = value;
    json["refusals"].push_back(std::move(row));
  }
  return json;
}

void PrintSummary(const Console& console, const OutageFacts& facts) {
  for (const ActFacts& act : facts.acts) {
    console.out << "\n"
                << console.Paint(Colour::kBold,
                                 absl::StrCat("Act ", act.number))
                << ": " << act.title << "\n";
    PrintFindings(console, act.findings);
  }
  console.out << "\n";
  Table table({"ACT", "SENT", "AT ONCE", "BY RETRY", "DEAD-LETTERED", "FAILED",
               "FAILED AT FIRST", "PROCESSED", "LOST", "TWICE", "SHA-256"});
  for (const ActFacts& act : facts.acts) {
    const WriteSums sums = SumUp(act.writes);
    const ProcessedFacts& end = act.in_the_end;
    table.Add({absl::StrCat(act.number), Grouped(sums.sent()),
               Grouped(sums.at_once), Grouped(sums.by_retry),
               Grouped(sums.dead_lettered), Grouped(sums.failed),
               Percent(sums.failed_at_first_share()), Grouped(end.distinct),
               Grouped(end.missing()), Grouped(end.doubled()),
               end.digest.substr(0, 16)});
  }
  table.Print(console);
  console.out << std::flush;
}

void PrintConclusion(const Console& console, const OutageFacts& facts) {
  console.out << "\n" << console.Paint(Colour::kBold, "Conclusion") << "\n";
  size_t claims = 0;
  size_t met = 0;
  for (const ActFacts& act : facts.acts) {
    claims += act.findings.size();
    met += CountMet(act.findings);
  }
  if (facts.stopped.empty() && facts.acts.size() == 3) {
    console.out << "Without the rules: " << OutcomeOfAct(facts.acts[0]) << "\n"
                << "With the rules:    " << OutcomeOfAct(facts.acts[2]) << "\n";
  }
  console.out << console.Paint(
                     AllSeen(facts) ? Colour::kGreen : Colour::kRed,
                     absl::StrCat(met, " of ", claims, " claims were observed"))
              << "; --verbose lists them." << std::endl;
  int number = 0;
  for (const Lesson& lesson : LessonsOf(facts)) {
    PrintParagraph(console,
                   absl::StrCat("Lesson ", ++number, ": ", lesson.title),
                   lesson.evidence);
  }
}

std::vector<std::string> Unmet(const OutageFacts& facts) {
  std::vector<std::string> unmet;
  for (const ActFacts& act : facts.acts) {
    AppendUnmet(absl::StrCat("act ", act.number), act.findings, unmet);
  }
  return unmet;
}

}  // namespace quorate::tools
