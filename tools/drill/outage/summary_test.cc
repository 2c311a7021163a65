#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "gtest/gtest.h"
#include "tools/common/console.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/report.h"
#include "tools/drill/outage/testing/sample_facts.h"

namespace quorate::tools {
namespace {

std::string Printed(const OutageFacts& facts) {
  std::ostringstream out;
  PrintSummary(Console{.out = out, .err = out}, facts);
  return out.str();
}

TEST(Summary, ShowsClaimsAndCounts) {
  const std::string text = Printed(SampleFacts());
  EXPECT_TRUE(absl::StrContains(text, "Act 3: a title"));
  EXPECT_TRUE(absl::StrContains(text, "seen      in the end every line"));
  EXPECT_FALSE(absl::StrContains(text, "NOT SEEN"));
  EXPECT_TRUE(absl::StrContains(text, "10.0 %"));
  EXPECT_TRUE(Unmet(SampleFacts()).empty());
}

TEST(Conclusion, ComparesTheActsByWhatWasMeasured) {
  OutageFacts facts = SampleFacts();
  facts.acts[1].queue = {.taken = 30, .replayed = 30, .duplicates = 1};
  facts.acts[2].in_the_end.distinct = 597;
  facts.acts[2].findings[0].met = false;
  std::ostringstream out;
  PrintConclusion(Console{.out = out, .err = out}, facts);
  const std::string text = absl::StrReplaceAll(out.str(), {{"\n", " "}});
  for (const char* part :
       {"Without the rules: 2 leaders and 2 controllers; 30 of 600",
        "1 controller; 0 of 600", "a retry saved 30.",
        "retries saved 30 of the 60 writes", "30 dead letters", "1 duplicate,",
        "3 were lost", "5 of 6 claims", "Lesson 4", "quorate cluster apply"}) {
    EXPECT_TRUE(absl::StrContains(text, part)) << part << text;
  }
}

TEST(Summary, NamesWhatWasNotSeen) {
  OutageFacts facts = SampleFacts();
  facts.acts[0].findings[1].met = false;
  EXPECT_TRUE(absl::StrContains(Printed(facts), "NOT SEEN"));
  const std::vector<std::string> unmet = Unmet(facts);
  ASSERT_EQ(unmet.size(), 1u);
  EXPECT_TRUE(absl::StartsWith(unmet[0], "act 1: two-controllers ("))
      << unmet[0];
}

}  // namespace
}  // namespace quorate::tools
