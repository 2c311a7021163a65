#include "tests/faults/run/breakages.h"

#include <fstream>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "gtest/gtest.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/client_breakage.h"

namespace quorate::faults {
namespace {

TEST(BreakagesTest, EveryWorkloadHasOneThatItMustFind) {
  // planted_bug_test.sh lets this workload find one-step-changes.
  std::set<std::string> seen = {"membership"};
  for (const Breakage& breakage : AllBreakages()) {
    seen.insert(breakage.workloads.begin(), breakage.workloads.end());
  }
  std::set<std::string> workloads;
  for (const WorkloadKind& kind : AllWorkloads()) workloads.insert(kind.name);
  EXPECT_EQ(seen, workloads);
}

TEST(BreakagesTest, AreBroughtOutByFaultsThatThereAre) {
  std::set<std::string> faults;
  for (const Fault& fault : AllFaults()) faults.insert(fault.kind.name);
  for (const Breakage& breakage : AllBreakages()) {
    EXPECT_FALSE(breakage.faults.empty()) << breakage.name;  // would be all
    for (const std::string& fault : breakage.faults) {
      EXPECT_EQ(faults.count(fault), 1u) << breakage.name << ": " << fault;
    }
  }
}

TEST(BreakagesTest, AreOfOnePartAndHaveNamesOfTheirOwn) {
  std::set<std::string> names;
  for (const Breakage& breakage : AllBreakages()) {
    EXPECT_TRUE(names.insert(breakage.name).second) << breakage.name;
    EXPECT_NE(breakage.variable.empty(),
              breakage.clients == ClientBreakage::kNone)
        << breakage.name;
  }
}

TEST(BreakagesTest, HaveTheSentencesOfTheReadme) {
  std::map<std::string, std::string> documented;
  std::ifstream readme("tests/faults/broken/README.md");
  for (std::string line; std::getline(readme, line);) {
    if (!absl::StartsWith(line, "| `") || absl::StartsWith(line, "| `--"))
      continue;
    std::erase(line, '`');
    const std::vector<std::string> cells =
        absl::StrSplit(line.substr(2), " | ");
    documented[cells.at(0)] = cells.at(2);
  }
  EXPECT_EQ(documented.size(), AllBreakages().size());
  for (const Breakage& breakage : AllBreakages()) {
    EXPECT_TRUE(absl::EndsWith(breakage.what, ".")) << breakage.name;
    EXPECT_EQ(breakage.what, documented[breakage.name]) << breakage.name;
  }
}

}  // namespace
}  // namespace quorate::faults
