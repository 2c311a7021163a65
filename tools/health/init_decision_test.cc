#include "tools/health/init_decision.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/consensus/membership/rule.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

using enum InitDecision::Action;
using MemberStatus = coord::v1::StatusResponse;

constexpr char kThreeFounders[] = "1=m1:1,2=m2:1,3=m3:1";

InitAnswer Machine(uint64_t id, const std::string& role) {
  MemberStatus status;
  status.set_member_id(id);
  status.set_incarnation(id);
  status.set_address(absl::StrCat("m", id, ":1"));
  status.set_role(role);
  return {status.address(), status};
}

InitAnswer Changed(InitAnswer answer,
                   const std::function<void(MemberStatus&)>& change) {
  change(*answer.status);
  return answer;
}

InitAnswer Listing(uint64_t id, const std::string& list = kThreeFounders,
                   uint64_t hash = 7) {
  return Changed(Machine(id, "founding"), [&](MemberStatus& status) {
    status.set_founders(list);
    status.set_manifest_hash(hash);
  });
}

InitAnswer Joining(uint64_t id) { return Machine(id, "joining"); }

InitAnswer Idle(uint64_t id, const std::string& ensemble = "a") {
  return Changed(Machine(id, "follower"), [&](MemberStatus& status) {
    status.set_ensemble_id(ensemble);
    for (const char* address : {"m1:1", "m2:1", "m3:1"})
      status.add_member_addresses(address);
  });
}

InitAnswer Serving(uint64_t id, const std::string& ensemble = "a") {
  return Changed(Idle(id, ensemble),
                 [](MemberStatus& status) { status.set_serving(true); });
}

InitAnswer Retired(uint64_t id) {
  return Changed(Idle(id, "r"), [](MemberStatus& status) {
    status.mutable_stopped()->set_message("retired");
  });
}

InitAnswer Down(uint64_t id, bool is_silent = false, bool is_member = false) {
  const std::string endpoint = absl::StrCat("m", id, ":1");
  return {endpoint, absl::UnavailableError(endpoint + ": down"), is_silent,
          is_member};
}

struct InitRow {
  std::string name;
  std::vector<InitAnswer> answers;
  InitDecision::Action action;
  std::string text = {};  // in the problem, its hint, or the chosen endpoint
  std::string pin = {};
  std::optional<uint64_t> ordered = {};
};

std::vector<InitRow> RowsWithoutEnsemble() {
  const InitAnswer twin = Changed(
      Listing(1, "1=m1:1"), [](MemberStatus& s) { s.set_incarnation(9); });
  const InitAnswer witness = Changed(Listing(2), [](MemberStatus& s) {
    s.set_heard_ensemble_id("a");
    s.set_waits_for("exists already");
  });
  const InitAnswer denied = {"m2:1", absl::UnauthenticatedError("no login")};
  return {
      {"all founders", {Listing(3), Listing(1), Listing(2)}, kOrder, "m1:1"},
      {"one founder", {Listing(2)}, kOrder, "m2:1"},
      {"an alias", {Listing(2), Listing(2)}, kOrder, "m2:1"},
      {"a joiner too", {Joining(4), Listing(1)}, kOrder, "m1:1"},
      {"wiped in turn",
       {Joining(1), Joining(2), Listing(3)},
       kWait,
       "joining an earlier ensemble: m1:1,m2:1"},
      {"all are joining", {Joining(1)}, kWait, "with empty directories"},
      {"only a joiner", {Joining(4)}, kWait, "no endpoint is a founder"},
      {"nobody", {Down(1), Down(2)}, kWait, "m1:1: down; m2:1: down"},
      {"a dead address", {Listing(1), Down(4)}, kWait, "m4:1: down"},
      {"no login", {Listing(1), denied}, kRefuse, "no login"},
      {"own lists",
       {Listing(1, "1=m1:1", 1), Listing(2, "2=m2:1", 2), Down(3)},
       kRefuse,
       "m2:1 is member 2 of 2=m2:1"},
      {"other limits",
       {Listing(1), Listing(2, kThreeFounders, 8)},
       kRefuse,
       "limits"},
      {"the packaged file", {Listing(1, "1=m1:1"), twin}, kRefuse, "an id"},
      {"a witness", {Listing(1), witness}, kRefuseIfItLasts, "exists already"},
      {"a pin", {Listing(1)}, kRefuseIfItLasts, "belongs to ensemble", "a"},
      {"a pin and nobody", {Down(1)}, kWait, "down", "a"},
      {"a repeated order", {Listing(1)}, kOrder, "m1:1", "", 7},
      {"a second list", {Listing(1)}, kWait, "another list", "", 8},
  };
}

std::vector<InitRow> RowsWithEnsemble() {
  return {
      {"it serves", {Idle(1), Serving(2), Down(3)}, kSucceed, "m2:1"},
      {"it is pinned", {Serving(1)}, kSucceed, "m1:1", "a"},
      {"beside a joiner", {Serving(1), Joining(4)}, kSucceed, "m1:1"},
      {"beside a retired one", {Retired(4), Serving(1)}, kSucceed, "m1:1"},
      {"a silent stranger",
       {Serving(1), Serving(2), Serving(3), Down(4, true)},
       kWait,
       "m4:1"},
      {"a silent member",
       {Serving(1), Serving(2), Down(3, true, true)},
       kSucceed,
       "m2:1"},
      {"one behind a NAT",
       {Serving(1), Serving(2), Down(9, true)},
       kSucceed,
       "m2:1"},
      {"two for one member",
       {Serving(1), Serving(2), Down(8, true), Down(9, true)},
       kWait,
       "m8:1"},
      {"a member and a stranger",
       {Serving(1), Serving(2), Down(3, true, true), Down(4, true)},
       kWait,
       "m4:1"},
      {"no quorum", {Idle(1), Down(2), Down(3)}, kWait, "does not serve"},
      {"a slow founder", {Serving(1), Idle(2)}, kWait, "m2:1", "", 7},
      {"a founding in progress", {Idle(1), Listing(2)}, kWait, "m2:1"},
      {"a wiped founder",
       {Serving(1), Listing(2)},
       kRefuseIfItLasts,
       "reach each other"},
      {"a newcomer",
       {Serving(1), Listing(4, "4=m4:1")},
       kRefuseIfItLasts,
       "--join m1:1,m2:1,m3:1 in place of --founders"},
      {"no quorum, and a newcomer",
       {Idle(1), Listing(4, "4=m4:1")},
       kRefuseIfItLasts,
       "must not found another"},
      {"retired", {Retired(1), Listing(4)}, kRefuseIfItLasts, "retired"},
      {"two", {Serving(1), Idle(4, "b")}, kRefuse, "different ensembles"},
      {"another pin", {Serving(1)}, kRefuse, "belongs to ensemble", "b"},
  };
}

void CheckInitRow(const InitRow& row) {
  SCOPED_TRACE(row.name);
  InitFacts facts = {row.answers, row.pin, row.ordered};
  const InitDecision decision = DecideInit(facts);
  EXPECT_EQ(decision.action, row.action);
  EXPECT_THAT(
      decision.chosen != nullptr
          ? decision.chosen->endpoint
          : absl::StrCat(decision.problem.message(), HintFor(decision.problem)),
      testing::HasSubstr(row.text));
  EXPECT_EQ(decision.problem.ok(), row.action == kSucceed);
  if (row.action != kRefuse && row.action != kRefuseIfItLasts) return;
  // A refusal promises that this run has created nothing.
  facts.ordered = 7;
  EXPECT_EQ(DecideInit(facts).action, kWait);
  EXPECT_EQ(ExitCodeOf(DecideInit(facts).problem), ExitCode::kUnreachable);
}

TEST(InitDecisionTest, OrdersOnlyFoundersThatAllAnswerAndAgree) {
  for (const InitRow& row : RowsWithoutEnsemble()) CheckInitRow(row);
}

TEST(InitDecisionTest, SucceedsOnlyIfExactlyOneEnsembleServes) {
  for (const InitRow& row : RowsWithEnsemble()) CheckInitRow(row);
}

TEST(InitDecisionTest, AFailedOrderIsRefusedOnlyIfNoneWasAccepted) {
  const absl::Status refusal =
      RuleError(consensus::Rule::kUnanimousBootstrap, "exists");
  InitFacts facts;
  EXPECT_EQ(DecideAfterFailedOrder(facts, refusal).action, kRefuseIfItLasts);
  EXPECT_EQ(
      DecideAfterFailedOrder(facts, absl::PermissionDeniedError("")).action,
      kRefuse);
  EXPECT_EQ(DecideAfterFailedOrder(facts, absl::UnavailableError("")).action,
            kWait);
  facts.ordered = 7;
  EXPECT_EQ(DecideAfterFailedOrder(facts, refusal).action, kWait);
}

}  // namespace
}  // namespace quorate::tools
