#include "tools/quorate/one_ensemble.h"

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

// Each letter is a server of that ensemble. "?" is silent, and "0" is empty.
ServerAnswers AnswersFrom(const std::string& servers) {
  ServerAnswers answers;
  for (size_t i = 0; i < servers.size(); ++i) {
    if (servers[i] == '?') {
      answers.has_silent = true;
    } else {
      answers.ensemble_at[absl::StrCat(i)] =
          servers[i] == '0' ? "" : servers.substr(i, 1);
    }
  }
  return answers;
}

// `names` is a list of NAME=ENSEMBLES. A directory's "0" has no data yet, and a
// list's "local" has only that directory's addresses.
absl::StatusOr<std::string> Decide(ServerKind kind, const std::string& names) {
  Destination to;
  to.uses_default = true;
  EnsembleEvidence evidence;
  for (const auto word : absl::StrSplit(names, ' ', absl::SkipEmpty())) {
    const std::vector<std::string> parts = absl::StrSplit(word, '=');
    const std::string& name = parts[0];
    const std::string& value = parts[1];
    const Setting setting = {name, "x", name.starts_with("QUORATE"),
                             value == "local"};
    const ServerAnswers answers = AnswersFrom(setting.is_local ? "" : value);
    if (name == "pin") {
      to.pin_file = "p";
      to.pin->ensemble_id = value;
    } else if (name == "declaration") {
      evidence.declaration = value;
    } else if (name == "--dir" || name == "QUORATE_DIR") {
      to.directory = setting;
      to.directory_ensemble = value == "0" ? "" : value;
    } else if (name == "--brokers" || name == "QUORATE_BROKERS") {
      to.brokers = setting;
      evidence.brokers = answers.Ensembles(/*needs_all=*/true);
    } else {
      if (name != "default") to.members = setting;
      evidence.members = answers;
    }
  }
  return FindOneEnsemble(to, kind, evidence);
}

struct RuleRow {
  ServerKind kind;
  const char* names;
  const char* ensemble;           // nullptr if the command is refused
  const char* refusal = nullptr;  // a regular expression
};

constexpr auto kToMembers = ServerKind::kMembers;
constexpr auto kToBrokers = ServerKind::kBrokers;

constexpr RuleRow kRuleRows[] = {
    {kToMembers, "", ""},
    {kToMembers, "--endpoints=A", ""},
    {kToMembers, "--dir=A", "A"},
    {kToMembers, "pin=A --dir=A --endpoints=A", "A"},
    {kToMembers, "pin=A --dir=B", nullptr, "rm p, or omit --dir"},
    {kToMembers, "QUORATE_DIR=A QUORATE_ENDPOINTS=B", nullptr,
     "QUORATE_DIR .x. names ensemble 41, but QUORATE_ENDPOINTS .x. names "
     "ensemble 42.*unset QUORATE_DIR, or unset QUORATE_ENDPOINTS"},
    {kToBrokers, "QUORATE_DIR=A QUORATE_BROKERS=B", nullptr,
     "unset QUORATE_BROKERS"},
    {kToMembers, "--dir=A --endpoints=B?", nullptr, "omit --endpoints"},
    {kToMembers, "pin=A --endpoints=B", nullptr, "omit --endpoints"},
    {kToMembers, "pin=A default=B", nullptr, "127.0.0.1:7400 names"},
    {kToMembers, "pin=A --endpoints=BA", "A"},
    {kToMembers, "pin=A --endpoints=?0", "A"},
    {kToBrokers, "--dir=A --brokers=BA", "A"},
    {kToBrokers, "--dir=A --brokers=B?", "A"},
    {kToMembers, "QUORATE_DIR=A QUORATE_BROKERS=B", "A"},
    // A cluster without data is known only by its addresses.
    {kToMembers, "--dir=0 --endpoints=local", ""},
    {kToMembers, "--dir=0 --endpoints=B", nullptr, "not those of --dir"},
    {kToBrokers, "--dir=0 --brokers=local", ""},
    {kToBrokers, "--dir=0 --brokers=B", nullptr, "not those of --dir"},
    // Members beside brokers can only veto.
    {kToBrokers, "--endpoints=AAA --brokers=A", ""},
    {kToBrokers, "--endpoints=BBA --brokers=A", ""},
    {kToBrokers, "--endpoints=BB? --brokers=A", ""},
    {kToBrokers, "--endpoints=000 --brokers=A", ""},
    {kToBrokers, "--endpoints=BBB --brokers=?", ""},
    {kToBrokers, "--endpoints=BC0 --brokers=A", nullptr, "omit --brokers"},
    {kToBrokers, "QUORATE_DIR=A QUORATE_ENDPOINTS=B?", nullptr, "unset"},
    {kToBrokers, "pin=A --endpoints=B? --brokers=A", "A"},
    // A declaration is one more name.
    {kToMembers, "declaration=A --endpoints=??", "A"},
    {kToMembers, "declaration=A --endpoints=B?", nullptr, "the declaration"},
    {kToMembers, "declaration=A --dir=B", nullptr, "the declaration"},
};

TEST(OneEnsembleTest, DecidesByTheTable) {
  for (const RuleRow& row : kRuleRows) {
    SCOPED_TRACE(row.names);
    const absl::StatusOr<std::string> found = Decide(row.kind, row.names);
    if (row.ensemble != nullptr) {
      EXPECT_EQ(found.value_or("refused"), row.ensemble) << found.status();
      continue;
    }
    EXPECT_EQ(KindOf(found.status()), "Pinned");
    EXPECT_THAT(std::string(found.status().message()),
                testing::ContainsRegex(row.refusal));
  }
}

}  // namespace
}  // namespace quorate::tools
