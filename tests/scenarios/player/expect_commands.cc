// Expectations: what must hold at this point, said aloud. The expected output
// shows what happened; these say what matters.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/log_view.h"
#include "coord/consensus/state/core_state.h"
#include "tests/scenarios/player/arguments.h"
#include "tests/scenarios/player/commands.h"
#include "tests/scenarios/player/describe.h"
#include "tests/scenarios/player/stage.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::scenarios {
namespace {

using simulation::Cluster;

absl::Status Unmet(const std::string& why) {
  return absl::FailedPreconditionError(absl::StrCat("not so: ", why));
}

absl::Status ExpectLeader(Stage& stage, Arguments& arguments) {
  const int member = arguments.Member();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  Cluster& cluster = stage.cluster();
  if (cluster.IsUp(member) && cluster.core(member).IsLeader()) {
    return absl::OkStatus();
  }
  return Unmet(DescribeStatus(stage, member));
}

absl::Status ExpectNoLeader(Stage& stage, Arguments& arguments) {
  std::vector<int> members;
  if (arguments.Take("among")) {
    members = arguments.Members();
  } else {
    for (int i = 0; i < stage.cluster().size(); ++i) members.push_back(i);
  }
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  for (int member : members) {
    if (stage.cluster().IsUp(member) &&
        stage.cluster().core(member).IsLeader()) {
      return Unmet(DescribeStatus(stage, member));
    }
  }
  return absl::OkStatus();
}

absl::Status ExpectRole(Stage& stage, Arguments& arguments) {
  const int member = arguments.Member();
  const std::string role = arguments.Role();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  return RoleOf(stage, member) == role ? absl::OkStatus()
                                       : Unmet(DescribeStatus(stage, member));
}

absl::Status ExpectEpoch(Stage& stage, Arguments& arguments) {
  const int member = arguments.Member();
  const uint64_t epoch = arguments.Number("an epoch");
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  Cluster& cluster = stage.cluster();
  if (cluster.IsUp(member) && cluster.core(member).epoch() == epoch) {
    return absl::OkStatus();
  }
  return Unmet(DescribeStatus(stage, member));
}

absl::Status ExpectApplied(Stage& stage, Arguments& arguments, bool wanted) {
  const std::string text = arguments.Word("a text");
  if (!stage.proposed_texts.contains(text))
    arguments.Fail("no command has written or proposed " + text);
  arguments.Expect("at");
  const std::vector<int> members = arguments.Members();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  for (int member : members) {
    if (!stage.cluster().IsUp(member))
      return Unmet(DescribeStatus(stage, member));
    if (stage.HasApplied(member, text) == wanted) continue;
    return Unmet(absl::StrCat(stage.Name(member), " has ",
                              wanted ? "not applied " : "applied ", text));
  }
  return absl::OkStatus();
}

absl::Status ExpectSameLog(Stage& stage, Arguments& arguments) {
  const std::vector<int> members = arguments.Members();
  if (members.size() < 2) arguments.Fail("expected at least two members");
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  Cluster& cluster = stage.cluster();
  for (int member : members) {
    if (!cluster.IsUp(member) ||
        cluster.core(member).log().last() !=
            cluster.core(members.front()).log().last()) {
      return Unmet(absl::StrCat(DescribeStatus(stage, members.front()), "; ",
                                DescribeStatus(stage, member)));
    }
  }
  return absl::OkStatus();
}

absl::Status ExpectOneEnsemble(Stage& stage, Arguments& arguments) {
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  std::set<EnsembleId> ensembles;
  for (int i = 0; i < stage.cluster().size(); ++i) {
    const EnsembleId id = stage.cluster().member(i).ensemble();
    if (!id.IsNone()) ensembles.insert(id);
  }
  return ensembles.size() == 1
             ? absl::OkStatus()
             : Unmet(absl::StrCat("there are ", ensembles.size()));
}

absl::Status ExpectOutside(Stage& stage, Arguments& arguments) {
  const std::vector<int> members = arguments.Members();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  for (int member : members) {
    if (stage.cluster().member(member).ensemble().IsNone()) continue;
    return Unmet(DescribeStatus(stage, member));
  }
  return absl::OkStatus();
}

absl::Status ExpectAgreement(Stage& stage, Arguments& arguments) {
  const std::vector<int> members = arguments.Members();
  if (members.size() < 2) arguments.Fail("expected at least two members");
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  Cluster& cluster = stage.cluster();
  for (int member : members) {
    if (!cluster.IsUp(member) || !(cluster.member(member).applied() ==
                                   cluster.member(members.front()).applied())) {
      return Unmet(absl::StrCat(DescribeStatus(stage, members.front()), "; ",
                                DescribeStatus(stage, member)));
    }
  }
  return absl::OkStatus();
}

absl::Status ExpectRefused(Stage& stage, Arguments& arguments) {
  std::optional<uint64_t> rule;
  if (!arguments.AtEnd()) {
    arguments.Take("by");
    arguments.Take("rule");
    rule = arguments.Number("a rule");
  }
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  const std::optional<consensus::Refusal>& refusal = stage.last_refusal();
  if (!refusal) return Unmet("the last request was not refused");
  if (!rule) return absl::OkStatus();
  if (refusal->rule == consensus::Rule::kNone) {
    return Unmet("the refusal names no rule: " + refusal->reason);
  }
  return *rule == static_cast<uint64_t>(refusal->rule)
             ? absl::OkStatus()
             : Unmet("it was refused by " + Describe(*refusal));
}

absl::Status Expect(Stage& stage, Arguments& arguments, std::string&) {
  if (arguments.Take("leader")) return ExpectLeader(stage, arguments);
  if (arguments.Take("no-leader")) return ExpectNoLeader(stage, arguments);
  if (arguments.Take("role")) return ExpectRole(stage, arguments);
  if (arguments.Take("epoch")) return ExpectEpoch(stage, arguments);
  if (arguments.Take("applied")) return ExpectApplied(stage, arguments, true);
  if (arguments.Take("not-applied")) {
    return ExpectApplied(stage, arguments, false);
  }
  if (arguments.Take("same-log")) return ExpectSameLog(stage, arguments);
  if (arguments.Take("agreement")) return ExpectAgreement(stage, arguments);
  if (arguments.Take("one-ensemble")) {
    return ExpectOneEnsemble(stage, arguments);
  }
  if (arguments.Take("refused")) return ExpectRefused(stage, arguments);
  if (arguments.Take("outside")) return ExpectOutside(stage, arguments);
  return absl::InvalidArgumentError("there is no such expectation");
}

constexpr Command kCommands[] = {
    {"expect",
     "leader MEMBER | no-leader [among MEMBER...] | role MEMBER ROLE | "
     "epoch MEMBER EPOCH | applied TEXT at MEMBER... | "
     "not-applied TEXT at MEMBER... | same-log MEMBER... | "
     "agreement MEMBER... | one-ensemble | outside MEMBER... | "
     "refused [by rule N]",
     Expect},
};

}  // namespace

absl::Span<const Command> ExpectCommands() { return kCommands; }

}  // namespace quorate::scenarios
