#include "tools/health/init_decision.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/client/ensemble_census.h"
#include "coord/consensus/membership/rule.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/health/statuses.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

using InitAction = InitDecision::Action;
using InitAnswers = std::vector<const InitAnswer*>;

constexpr size_t kMaxInitTextBytes = 1000;
constexpr char kAllFoundersHint[] =
    "every founder must run and reach the others, and every endpoint must "
    "answer; check them with quorate status, and then repeat this command";
constexpr char kWipedInTurnHint[] =
    "a founder that has heard of an ensemble only joins it, so start that "
    "ensemble's members. Only if it is gone for good, restore a backup (see "
    "docs/recovery.md), or restart the joining founders with empty "
    "directories, and repeat this command";

// The answers, sorted by what each endpoint is.
struct InitRoles {
  explicit InitRoles(const std::vector<InitAnswer>& answers) {
    for (const InitAnswer& answer : answers) {
      if (!answer.status.ok()) {
        missing.push_back(&answer);
      } else if (IsFounder(*answer.status)) {
        founders.push_back(&answer);
      } else if (answer.status->ensemble_id().empty()) {
        joiners.push_back(&answer);
      } else {
        (answer.status->has_stopped() ? stopped : members).push_back(&answer);
      }
    }
  }

  InitAnswers missing;
  InitAnswers founders;
  InitAnswers joiners;
  InitAnswers stopped;
  InitAnswers members;
};

InitDecision KeepWaiting(const std::string& what,
                         const std::string& hint = kAllFoundersHint) {
  return {InitAction::kWait, WithHint(TimeoutError(what), hint)};
}

absl::Status FoundingRefusal(const std::string& why) {
  return RuleError(consensus::Rule::kUnanimousBootstrap, why);
}

std::string WhatItWaitsFor(const InitAnswer& answer) {
  return absl::StrCat(answer.endpoint, ": ",
                      Printable(answer.status->waits_for(), kMaxInitTextBytes));
}

// Waiting does not mend a missing permission, or the address of a broker.
bool IsLastingError(const absl::Status& error) {
  return absl::IsUnauthenticated(error) || absl::IsPermissionDenied(error) ||
         absl::IsUnimplemented(error);
}

InitDecision AwaitAnswers(const InitAnswers& missing) {
  std::vector<std::string> errors;
  for (const InitAnswer* answer : missing) {
    const absl::Status& error = answer->status.status();
    if (IsLastingError(error)) return {InitAction::kRefuse, error};
    errors.push_back(Printable(error.message(), kMaxInitTextBytes));
  }
  return KeepWaiting(
      "waiting for all founders and other endpoints to answer: " +
      absl::StrJoin(errors, "; "));
}

// Whether the two would found the same ensemble.
bool FoundTogether(const coord::v1::StatusResponse& a,
                   const coord::v1::StatusResponse& b) {
  // Machines with the packaged file have equal lists, which name 127.0.0.1.
  if (a.member_id() == b.member_id()) return a.incarnation() == b.incarnation();
  return a.manifest_hash() == b.manifest_hash();
}

absl::Status CheckSameList(const InitAnswers& founders) {
  bool agree = true;
  std::string lists;
  for (const InitAnswer* a : founders) {
    for (const InitAnswer* b : founders)
      agree = agree && FoundTogether(*a->status, *b->status);
    absl::StrAppend(&lists, "\n  ", a->endpoint, " is member ",
                    a->status->member_id(), " of ",
                    Printable(a->status->founders(), kMaxInitTextBytes));
  }
  if (agree) return absl::OkStatus();
  return WithHint(
      FoundingRefusal("these founders differ in their lists or limits, or "
                      "share an id:" +
                      lists),
      "restart the wrong ones with an empty directory, an id of their own, and "
      "the same --founders, --limit, --max-znode-bytes and use of TLS as the "
      "others");
}

InitDecision DecideWithoutEnsemble(const InitFacts& facts,
                                   const InitRoles& roles) {
  for (const InitAnswer* founder : roles.founders) {
    if (founder->status->heard_ensemble_id().empty()) continue;
    return {InitAction::kRefuseIfItLasts,
            FoundingRefusal(WhatItWaitsFor(*founder))};
  }
  if (absl::Status same = CheckSameList(roles.founders); !same.ok())
    return {InitAction::kRefuse, std::move(same)};
  if (!roles.missing.empty()) return AwaitAnswers(roles.missing);
  if (roles.founders.empty()) {
    return KeepWaiting(
        "no endpoint is a founder; " + WhatItWaitsFor(*roles.joiners.front()),
        absl::StrCat("pass the founders to --endpoints. If you have: ",
                     kWipedInTurnHint));
  }
  // One founder passes the order on, so unseen lists cannot each found an
  // ensemble. Concurrent runs choose the same one.
  const InitAnswer* chosen = std::ranges::min(
      roles.founders, {},
      [](const InitAnswer* founder) { return founder->status->member_id(); });
  std::vector<std::string> joining;
  for (const InitAnswer* joiner : roles.joiners) {
    if (absl::StrContains(chosen->status->founders() + ",",
                          absl::StrCat("=", joiner->status->address(), ",")))
      joining.push_back(joiner->endpoint);
  }
  if (!joining.empty()) {
    return KeepWaiting(
        "these founders are still joining an earlier ensemble: " +
            absl::StrJoin(joining, ","),
        kWipedInTurnHint);
  }
  if (facts.ordered && *facts.ordered != chosen->status->manifest_hash()) {
    return KeepWaiting(absl::StrCat(
        chosen->endpoint, " has another list or other limits than at first"));
  }
  InitDecision order = KeepWaiting(
      facts.ordered
          ? "the ensemble does not serve yet; " + WhatItWaitsFor(*chosen)
          : "ordering the founding at " + chosen->endpoint);
  order.action = InitAction::kOrder;
  order.chosen = chosen;
  return order;
}

// The operator may reach an ensemble that a founder cannot.
InitDecision DecideBesideFounders(const InitRoles& roles, bool serves) {
  for (const InitAnswer* founder : roles.founders) {
    const bool is_listed =
        std::ranges::any_of(roles.members, [&](const InitAnswer* member) {
          return ListsAddressOf(*member->status, *founder->status);
        });
    // With slow disks, the founders hear of their founding late.
    if (is_listed && !serves) continue;
    const InitAnswer& member = *roles.members.front();
    return {InitAction::kRefuseIfItLasts,
            WithHint(FoundingRefusal(absl::StrCat(
                         "ensemble ", FormatId(member.status->ensemble_id()),
                         " answers at ", member.endpoint,
                         ", so the empty member at ", founder->endpoint,
                         " must not found another")),
                     AdviseFounder(*founder->status, *member.status))};
  }
  return KeepWaiting(absl::StrCat("waiting for ",
                                  roles.founders.front()->endpoint,
                                  " to hear of its ensemble"));
}

// Returns how many members of `serving`'s ensemble match no endpoint.
int64_t CountUnmatchedMembers(const InitFacts& facts,
                              const InitAnswer& serving) {
  const auto& addresses = serving.status->member_addresses();
  std::set<std::string> unanswered(addresses.begin(), addresses.end());
  for (const InitAnswer& answer : facts.answers) {
    if (answer.status.ok()) unanswered.erase(answer.status->address());
  }
  return std::ssize(unanswered) -
         std::ranges::count_if(facts.answers, &InitAnswer::is_member);
}

InitDecision DecideWithEnsemble(const InitFacts& facts,
                                const InitRoles& roles) {
  const InitAnswer* serving = nullptr;
  const InitAnswer* idle = nullptr;
  for (const InitAnswer* member : roles.members) {
    if (member->status->serving()) {
      serving = member;
    } else if (member->status->role() != "learner") {
      idle = member;
    }
  }
  if (!roles.founders.empty())
    return DecideBesideFounders(roles, serving != nullptr);
  // After a founding, the caller's next command may go to any founder.
  if (serving == nullptr || (facts.ordered && idle != nullptr)) {
    const InitAnswer& member = idle != nullptr ? *idle : *roles.members.front();
    return KeepWaiting(
        absl::StrCat("ensemble ", FormatId(member.status->ensemble_id()),
                     facts.ordered ? " does not serve yet at "
                                   : " exists, but does not serve at ",
                     member.endpoint),
        "check its members with quorate status");
  }
  InitAnswers unknown;
  for (const InitAnswer* answer : roles.missing) {
    const absl::Status& error = answer->status.status();
    if (IsLastingError(error)) return {InitAction::kRefuse, error};
    if (answer->is_silent && !answer->is_member) unknown.push_back(answer);
  }
  // Through a NAT, a silent member has another address than it advertises.
  if (!unknown.empty() &&
      std::ssize(unknown) > CountUnmatchedMembers(facts, *serving)) {
    return KeepWaiting(
        absl::StrCat("ensemble ", FormatId(serving->status->ensemble_id()),
                     " serves, but ", unknown.front()->endpoint,
                     " is silent, and may belong to another ensemble"),
        "start that machine, or remove it from the endpoints");
  }
  return {InitAction::kSucceed, absl::OkStatus(), serving};
}

InitDecision DecideFromAnswers(const InitFacts& facts) {
  const InitRoles roles(facts.answers);
  client::Ensembles running;
  for (const InitAnswer* member : roles.members)
    running[member->status->ensemble_id()].insert(member->endpoint);
  if (running.size() > 1) {
    return {InitAction::kRefuse,
            WithHint(RuleError(consensus::Rule::kEnsembleId,
                               "the endpoints belong to " +
                                   client::DescribeEnsembles(running)),
                     absl::StrCat("correct the endpoints, or ",
                                  kSeeSecondEnsemble))};
  }
  const std::string& pinned = facts.pinned_ensemble;
  if (!pinned.empty() && !running.contains(pinned) &&
      (!running.empty() || !roles.founders.empty())) {
    const absl::Status refusal =
        WithHint(PinnedError(absl::StrCat(
                     "this client belongs to ensemble ", FormatId(pinned),
                     ", which answers at none of the endpoints")),
                 "correct the endpoints, and let new machines join that "
                 "ensemble; delete the pin file only if it is gone for good");
    // A member of the pinned ensemble may still be starting.
    return {
        running.empty() ? InitAction::kRefuseIfItLasts : InitAction::kRefuse,
        refusal};
  }
  if (!running.empty()) return DecideWithEnsemble(facts, roles);
  if (roles.stopped.empty()) return DecideWithoutEnsemble(facts, roles);
  const InitAnswer& stopped = *roles.stopped.front();
  return {
      InitAction::kRefuseIfItLasts,
      FoundingRefusal(absl::StrCat(
          "ensemble ", FormatId(stopped.status->ensemble_id()),
          " exists already, but its member at ", stopped.endpoint,
          " has stopped: ",
          Printable(stopped.status->stopped().message(), kMaxInitTextBytes)))};
}

InitDecision WithoutRefusalAfterOrder(const InitFacts& facts,
                                      InitDecision decision) {
  const bool refuses = decision.action == InitAction::kRefuse ||
                       decision.action == InitAction::kRefuseIfItLasts;
  if (!refuses || !facts.ordered) return decision;
  return KeepWaiting(std::string(decision.problem.message()),
                     "this run has already given its order, which may have "
                     "created an ensemble; check that with quorate status");
}

}  // namespace

InitDecision DecideInit(const InitFacts& facts) {
  return WithoutRefusalAfterOrder(facts, DecideFromAnswers(facts));
}

InitDecision DecideAfterFailedOrder(const InitFacts& facts,
                                    const absl::Status& error) {
  if (IsLastingError(error))
    return WithoutRefusalAfterOrder(facts, {InitAction::kRefuse, error});
  if (ExitCodeOf(error) != ExitCode::kRefused)
    return KeepWaiting(std::string(error.message()));
  return WithoutRefusalAfterOrder(facts, {InitAction::kRefuseIfItLasts, error});
}

}  // namespace quorate::tools
