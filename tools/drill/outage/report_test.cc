// The page and the JSON show the facts, and nothing that is not in them.

#include "tools/drill/outage/report.h"

#include <cstdio>
#include <cstdlib>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "gtest/gtest.h"
#include "tools/common/text.h"
#include "tools/common/time_chart.h"
#include "tools/drill/outage/chart.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/html_report.h"
#include "tools/drill/outage/testing/sample_facts.h"

namespace quorate::tools {
namespace {

// For eyes: bazel test keeps it among the test's outputs.
void Keep(const std::string& page) {
  const char* directory = std::getenv("TEST_UNDECLARED_OUTPUTS_DIR");
  if (directory == nullptr) return;
  std::FILE* file =
      std::fopen((std::string(directory) + "/sample.html").c_str(), "w");
  if (file == nullptr) return;
  std::fwrite(page.data(), 1, page.size(), file);
  std::fclose(file);
}

TEST(HtmlReport, ShowsWhatWasSeen) {
  const std::string page = HtmlReport(SampleFacts());
  Keep(page);
  EXPECT_TRUE(absl::StrContains(page, "6 of 6 claims"));
  EXPECT_TRUE(absl::StrContains(page, "14 (seasoned majority)"));
  EXPECT_TRUE(absl::StrContains(page, "voters=7 seasoned=3"));
  EXPECT_TRUE(absl::StrContains(page, "four newcomers start at once"));
  EXPECT_TRUE(absl::StrContains(page, "10.0 %"));  // 60 of 600 in act 1
  EXPECT_TRUE(absl::StrContains(page, "0123456789abcdef"));
  EXPECT_TRUE(absl::StrContains(page, "/usr/share/some&lt;file&gt;"));
  EXPECT_FALSE(absl::StrContains(page, "some<file>"));
}

TEST(HtmlReport, IntroducesTheOutageAndComparesActsOneAndThree) {
  const std::string page = HtmlReport(SampleFacts());
  EXPECT_TRUE(absl::StrContains(page, "Every claim was observed"));
  size_t at = 0;
  for (const char* part :
       {"What happened at GitHub", "What Quorate is",
        "<div class=\"pair\"><div><h2>Act 1", "<b>2</b><span>leaders",
        "<b>2</b><span>controllers", "</div><div><h2>Act 3",
        "<b>1</b><span>controller<", "<h2>Act 2", "<td>14 (seasoned majority)",
        "<td>none (not a learner yet)", "exponential back-off",
        "dead letter queue", "idempotent", "quorate cluster apply"}) {
    at = page.find(part, at);
    ASSERT_NE(at, std::string::npos) << part;
  }
}

TEST(Chart, AComparisonHasNoNumberedMoments) {
  const OutageFacts facts = SampleFacts();
  EXPECT_TRUE(absl::StrContains(ActChart(facts.acts[0], 600), "bubble"));
  EXPECT_FALSE(absl::StrContains(ActChart(facts.acts[0], 600, &facts.acts[2]),
                                 "bubble"));
}

TEST(Chart, MarksRefusals) {
  const OutageFacts facts = SampleFacts();
  const std::string chart = ActChart(facts.acts[2], 600);
  EXPECT_TRUE(absl::StrContains(
      chart, "class=\"refusal\"><title>promote 4 5 6 7: refused by rule 14"));
  EXPECT_TRUE(absl::StrContains(chart, ">2 by rule 14<"));
  EXPECT_FALSE(
      absl::StrContains(ActChart(facts.acts[0], 600), "class=\"refusal\""));
}

TEST(Chart, MarksAJointConfigurationWhereItsLearnerBecomesAVoter) {
  ActFacts act = SampleFacts().acts[2];
  EXPECT_FALSE(absl::StrContains(ActChart(act, 600), "class=\"joint\""));
  const int64_t promoted_ms = act.begin_ms + 12'345;
  act.members[3].spans = {{act.begin_ms, promoted_ms, {"learner", 2, 1}},
                          {promoted_ms, act.end_ms, {"follows", 2, 1}}};
  act.record.joints = {
      {.version = 6, .old_voters = {1, 2, 3}, .new_voters = {1, 2, 3, 4}}};
  const std::string chart = ActChart(act, 600);
  const double x = TimeChart(act.begin_ms, act.end_ms, 600).X(promoted_ms);
  EXPECT_TRUE(
      absl::StrContains(chart, absl::StrFormat("<circle cx=\"%.1f\"", x)));
  EXPECT_TRUE(absl::StrContains(
      chart,
      "class=\"joint\"><title>joint configuration v6 needed 2 of the old"));
}

TEST(Chart, ColoursLanesByEnsemble) {
  OutageFacts facts = SampleFacts();
  const std::string split = ActChart(facts.acts[0], 600);
  for (const char* span :
       {"\"original in-charge\"><title>member 2",
        "\"second in-charge\"><title>member 6", "\"second\"><title>member 4",
        "\"original in-charge\"><title>broker 1",
        "\"second in-charge\"><title>broker 3"}) {
    EXPECT_TRUE(absl::StrContains(split, span)) << span;
  }
  // A newcomer that leads the only ensemble is not a second leader.
  facts.acts[2].members[5].spans.back().belief = {"leads", 6, 4};
  EXPECT_FALSE(absl::StrContains(ActChart(facts.acts[2], 600), "\"second"));
}

constexpr char kLinkToGitHub[] =
    "<a href=\n\"https://github.blog/"
    "2020-11-04-github-availability-report-october-2020/\"";

TEST(HtmlReport, LinksItsSourceAndDoesNotClaimItsShareOfFailures) {
  const std::string page = HtmlReport(SampleFacts());
  EXPECT_TRUE(absl::StrContains(page, kLinkToGitHub));
  EXPECT_TRUE(absl::StrContains(page, "does not reproduce GitHub's 10%"));
  EXPECT_TRUE(absl::StrContains(page, "our reconstruction of a likely cause"));
}

TEST(HtmlReport, NeedsNothingElse) {
  // A browser loads nothing for a link.
  const std::string page =
      absl::StrReplaceAll(HtmlReport(SampleFacts()), {{kLinkToGitHub, ""}});
  for (const char* const outside :
       {"http:", "https:", "<script", "<link", "<img", "url(", "@import"}) {
    EXPECT_FALSE(absl::StrContains(page, outside)) << outside;
  }
}

TEST(HtmlReport, SaysWhatWasNotSeen) {
  OutageFacts facts = SampleFacts();
  facts.acts[1].findings[0].met = false;
  facts.stopped = "member 2 does not <end>";
  const std::string page = HtmlReport(facts);
  EXPECT_TRUE(absl::StrContains(page, "The drill failed"));
  EXPECT_TRUE(absl::StrContains(page, "5 of 6 claims"));
  EXPECT_TRUE(absl::StrContains(page, "member 2 does not &lt;end&gt;"));
  EXPECT_FALSE(absl::StrContains(page, "Every claim was observed"));
}

// Other facts, other numbers: none is fixed.
TEST(HtmlReport, NumbersAreThoseOfTheFacts) {
  OutageFacts facts = SampleFacts();
  facts.acts[0].writes.resize(400);
  facts.acts[0].in_the_end.effects = 602;
  facts.acts[0].in_the_end.distinct = 597;
  const std::string page = HtmlReport(facts);
  EXPECT_FALSE(absl::StrContains(page, "10.0 %"));
  EXPECT_TRUE(absl::StrContains(page, "<b>3</b><span>messages lost"));
  EXPECT_TRUE(absl::StrContains(page, "<b>5</b><span>messages processed"));
}

TEST(HtmlReport, OfARunThatBrokeOffAtOnce) {
  OutageFacts facts;
  facts.stopped = "no port";
  EXPECT_TRUE(absl::StrContains(HtmlReport(facts), "no port"));
  facts.acts.push_back({.number = 1});  // nothing was seen in it
  EXPECT_TRUE(absl::StrContains(HtmlReport(facts), "Act 1"));
}

TEST(FactsJson, HasTheSameFacts) {
  const Json json = FactsJson(SampleFacts());
  EXPECT_EQ(json["observed"], true);
  EXPECT_EQ(json["acts"].size(), 3u);
  const Json& act = json["acts"][0];
  EXPECT_EQ(act["writes"]["sent"], 600);
  EXPECT_EQ(act["writes"]["failed_at_first"], 60);
  EXPECT_EQ(act["causes"]["NoTopic"], 60);
  EXPECT_EQ(act["members"].size(), 7u);
  EXPECT_EQ(act["brokers"][2]["spans"][2]["believes_in"], 3);
  EXPECT_EQ(act["writes_by_second"].size(), 30u);
  EXPECT_EQ(act["processed_in_the_end"]["doubled"], 0);
  EXPECT_EQ(json["refusals"][1]["rule"], 14);
  EXPECT_EQ(json["refusals"][1]["numbers"]["voters"], 7);
}

TEST(FactsJson, SaysWhatWasNotSeen) {
  OutageFacts facts = SampleFacts();
  facts.acts[2].findings[1].met = false;
  const Json json = FactsJson(facts);
  EXPECT_EQ(json["observed"], false);
  EXPECT_EQ(json["acts"][2]["claims"][1]["met"], false);
}

}  // namespace
}  // namespace quorate::tools
