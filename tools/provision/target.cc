#include "tools/provision/target.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/ids.h"
#include "coord/base/lineage.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/membership/spare_voter.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/provision/declaration.h"
#include "tools/provision/machine.h"
#include "tools/provision/newcomer.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

using consensus::Configuration;
using consensus::Member;
using consensus::Rule;

// Returns the machine that a declared member means, or nullptr for a newcomer.
const Machine* FindDeclared(const DeclaredMember& declared,
                            const EnsembleView& view) {
  const Machine* there = FindMachineAt(view.machines, declared.address);
  if (declared.id == 0 || (there != nullptr && there->HasHad(declared.id))) {
    return there;
  }
  if (const Machine* named = FindMachine(view.machines, declared.id))
    return named;
  // The leader does not know every id that a machine has had.
  return WasRemoved(view.members, declared.id) ? there : nullptr;
}

// A member without a vote only has to answer, because rule 12 judges it before
// its promotion.
std::string TroubleOf(const Machine& machine) {
  const bool votes = machine.voter && machine.lost_voters.empty();
  return votes || !machine.heard ? DescribeTrouble(machine) : "";
}

absl::StatusOr<TargetMember> ResolveMember(const DeclaredMember& declared,
                                           const Machine& member) {
  const std::string name = absl::StrCat("member ", member.id);
  if (member.address != declared.address) {
    const std::string command = absl::StrCat("quorate member update ",
                                             member.id, " ", declared.address);
    return AdvisingCommand(
        UsageError(absl::StrCat(
            name, " is declared at ", declared.address, " but has the address ",
            member.address, "; run `", command,
            "` if it has moved, or correct the declaration")),
        command);
  }
  if (member.voter && !declared.voter) {
    return UsageError(absl::StrCat(
        name,
        " is a voter but is declared a learner; a voter cannot be demoted: "
        "remove it and declare a new member with an id that was never used"));
  }
  return TargetMember{.id = MemberId{member.id},
                      .address = member.address,
                      .voter = declared.voter,
                      .trouble = TroubleOf(member)};
}

absl::Status WasRemovedError(MemberId id, const std::string& address) {
  return RuleError(
      Rule::kNoResurrection,
      absl::StrCat(
          "member ", ToString(id), ", declared at ", address,
          ", was removed permanently; start a new member with an empty data "
          "directory and an id that was never used, and declare that one"));
}

// Whether the machine with this status had the id `id` before its present one.
bool IsSuccessorOf(uint64_t id, const coord::v1::StatusResponse& status) {
  return status.first_id() != status.member_id() && id != status.member_id() &&
         IsSameLineage({id}, {status.first_id()});
}

// Whether who answers at a declared address could ever be added.
absl::Status CheckNewcomer(const DeclaredMember& declared,
                           const coord::v1::StatusResponse& status,
                           const EnsembleView& view) {
  const Configuration& configuration = view.configuration();
  const MemberId id{status.member_id()};
  const std::string who = absl::StrCat("the member at ", declared.address);
  const absl::Status possible =
      CheckCanEverJoin(status, declared.address, view.ensemble_id);
  if (!possible.ok()) return possible;
  if (declared.id != 0 && !id.IsNone() && id.value != declared.id &&
      !IsSuccessorOf(declared.id, status)) {
    return UsageError(absl::StrCat(who, " is member ", ToString(id),
                                   ", but the declaration says ", declared.id,
                                   "; correct the id or the address"));
  }
  if (!status.address().empty() && status.address() != declared.address) {
    return UsageError(absl::StrCat(who, " advertises the address ",
                                   Printable(status.address(), 200),
                                   "; declare it under that address"));
  }
  if (configuration.WasRemoved(id))
    return WasRemovedError(id, declared.address);
  if (const Member* holder = configuration.Find(id); holder != nullptr) {
    const std::string command = absl::StrCat(
        "quorate member update ", ToString(id), " ", declared.address);
    const std::string advice =
        holder->incarnation.value == status.incarnation()
            ? absl::StrCat("if it has moved, run `", command, "`")
            : "give the new member an id that was never used";
    return AdvisingCommand(
        RuleError(Rule::kNoResurrection,
                  absl::StrCat(who, " has the id ", ToString(id),
                               ", which the member at ", holder->address,
                               " has; ", advice)),
        command);
  }
  return absl::OkStatus();
}

absl::StatusOr<TargetMember> ResolveNewcomer(const DeclaredMember& declared,
                                             const EnsembleView& view,
                                             const Answers& answers) {
  const Configuration& configuration = view.configuration();
  const MemberId id{declared.id};
  const auto answer = answers.find(declared.address);
  const bool runs = answer != answers.end() && answer->second.ok();
  if (const Member* holder = configuration.FindAddress(declared.address)) {
    return UsageError(absl::StrCat("member ", ToString(id), " is declared at ",
                                   declared.address, ", the address of member ",
                                   ToString(holder->id),
                                   "; correct the id or the address"));
  }
  if (configuration.WasRemoved(id) &&
      !(runs && IsSuccessorOf(declared.id, *answer->second))) {
    return WasRemovedError(id, declared.address);
  }
  TargetMember member{
      .id = id, .address = declared.address, .voter = declared.voter};
  if (!runs) {
    absl::string_view cause = answer == answers.end()
                                  ? "not asked"
                                  : answer->second.status().message();
    absl::ConsumePrefix(&cause, declared.address + ": ");
    member.trouble = absl::StrCat(
        "the new member at ", declared.address, " does not answer (", cause,
        "); start it with --join, or correct its address");
    return member;
  }
  const coord::v1::StatusResponse& status = *answer->second;
  const absl::Status possible = CheckNewcomer(declared, status, view);
  if (!possible.ok()) return possible;
  if (status.member_id() != 0) member.id = MemberId{status.member_id()};
  member.trouble = WhyNotJoining(status, declared.address);
  if (member.trouble.empty() && !status.ensemble_id().empty()) {
    member.trouble = absl::StrCat("the member at ", declared.address,
                                  " has just joined or left");
  }
  if (member.trouble.empty()) {
    member.incarnation = Incarnation{status.incarnation()};
    member.first_id = MemberId{status.first_id()};
  }
  return member;
}

TargetMember SkippedVoter(const DeclaredMember& declared,
                          const EnsembleView& view, const Answers& answers) {
  const absl::Status mistake =
      ResolveNewcomer(declared, view, answers).status();
  return {
      .id = {},
      .address = declared.address,
      .trouble =
          mistake.ok()
              ? absl::StrCat("the declared voter at ", declared.address,
                             " has not joined, so no running voter is removed; "
                             "start it with --join, or correct its address")
              : std::string(mistake.message()),
      .skipped = true,
      .warning =
          absl::StrCat("skipped the declared voter at ", declared.address,
                       ", because no member has that address")};
}

// Whether a machine that is not declared stays nevertheless.
bool IsKept(const Machine& machine, const Declaration& declaration,
            const EnsembleView& view) {
  if (machine.leaving) return false;
  if (!declaration.leaving) return declaration.voters_only && !machine.voter;
  return std::ranges::none_of(*declaration.leaving, [&](uint64_t id) {
    return FindMachine(view.machines, id) == &machine;
  });
}

// The run waits for such a machine while it heals, but not while it is down.
void KeepMachine(const Machine& machine, const EnsembleView& view,
                 TargetMembers& target) {
  if (machine.heard || !machine.voter) {
    target.push_back({.id = MemberId{machine.id},
                      .address = machine.address,
                      .voter = machine.voter,
                      .warning = machine.voter ? TroubleOf(machine) : ""});
    return;
  }
  for (const Member& member : view.configuration().members()) {
    if (member.address != machine.address) continue;
    target.push_back(
        {.id = member.id, .address = member.address, .voter = member.voter});
  }
  target.back().warning = TroubleOf(machine);
}

// Keeps an unwanted machine that has returned by --rejoin. It would return
// after every removal, and delete older data that it has set aside.
absl::Status KeepIfReturned(const Machine& machine, const Answers& answers,
                            const std::set<MemberId>& removals,
                            TargetMembers& target) {
  const bool removed_by_this_run = std::ranges::any_of(
      machine.former_ids,
      [&](uint64_t id) { return removals.contains(MemberId{id}); });
  const auto answer = answers.find(machine.address);
  const bool runs =
      machine.heard || (answer != answers.end() && answer->second.ok());
  if (machine.leaving ||
      !(removed_by_this_run || (machine.rejoined && !machine.voter && runs))) {
    return absl::OkStatus();
  }
  const std::string advice =
      absl::StrCat("the removed machine at ", machine.address,
                   " has joined again and must be stopped; then remove member ",
                   machine.id, " with `quorate member remove`");
  if (machine.voter) return RuleError(Rule::kOrderlyExit, advice);
  target.push_back({.id = MemberId{machine.id},
                    .address = machine.address,
                    .voter = false,
                    .warning = advice});
  return absl::OkStatus();
}

absl::Status CheckAgainstLimits(const TargetMembers& target,
                                const consensus::Limits& limits) {
  const auto voters = static_cast<size_t>(
      std::count_if(target.begin(), target.end(),
                    [](const TargetMember& member) { return member.voter; }));
  const size_t learners = target.size() - voters;
  if (voters < limits.min_voters) {
    return RuleError(
        Rule::kCarefulRemoval,
        absl::StrCat(
            voters,
            " voters are declared, but this ensemble requires at least ",
            limits.min_voters, " (min_voters); declare more"));
  }
  if (learners > limits.max_learners) {
    return RuleError(
        Rule::kBoundedJoining,
        absl::StrCat(
            learners,
            " learners are declared, but this ensemble allows at most ",
            limits.max_learners, " (max_learners); declare fewer"));
  }
  return absl::OkStatus();
}

absl::Status CheckNobodyTwice(const TargetMembers& target) {
  for (size_t i = 0; i < target.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      if (target[i].id.IsNone() || target[i].id != target[j].id) continue;
      return UsageError(
          absl::StrCat("member ", ToString(target[i].id), " is declared at ",
                       target[j].address, " and runs at ", target[i].address,
                       " too; every member needs an id of its own"));
    }
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<std::string> NewcomersOf(const Declaration& declaration,
                                     const EnsembleView& view) {
  std::vector<std::string> addresses;
  for (const DeclaredMember& declared : declaration.members) {
    if (FindDeclared(declared, view) == nullptr) {
      addresses.push_back(declared.address);
    }
  }
  for (const Machine& machine : view.machines) {
    if (machine.rejoined && !machine.voter && !machine.heard) {
      addresses.push_back(machine.address);
    }
  }
  return addresses;
}

absl::Status CheckEnoughVotersStay(const TargetMembers& target,
                                   const EnsembleView& view) {
  std::vector<consensus::PresentVoter> voters;
  int64_t promotions = std::ranges::count(target, true, &TargetMember::voter);
  for (const Machine& machine : view.machines) {
    if (!machine.voter || machine.leaving) continue;
    const MemberId id{machine.id};
    const bool stays = std::ranges::count(target, id, &TargetMember::id) != 0;
    if (stays) --promotions;
    // No voter that is up is removed until all declared ones are up too.
    const bool is_up = stays || (machine.heard &&
                                 consensus::IsUp(FactsOf(view.facts, id),
                                                 view.configuration().limits(),
                                                 view.facts.now_ms));
    voters.push_back({.id = id, .is_up = is_up, .leaves = !stays});
  }
  const auto refusal = consensus::CheckSpareVoterRemains(voters, promotions);
  if (!refusal) return absl::OkStatus();
  return RuleError(refusal->rule, refusal->reason);
}

absl::StatusOr<TargetMembers> Resolve(const Declaration& declaration,
                                      const EnsembleView& view,
                                      const Answers& answers,
                                      const std::set<MemberId>& removals) {
  if (!declaration.ensemble_id.empty() &&
      declaration.ensemble_id != view.ensemble_id) {
    return RuleError(Rule::kEnsembleId,
                     absl::StrCat("the declaration names ensemble ",
                                  FormatId(declaration.ensemble_id),
                                  ", but the members belong to ",
                                  FormatId(view.ensemble_id)));
  }
  TargetMembers target;
  for (const DeclaredMember& declared : declaration.members) {
    const Machine* known = FindDeclared(declared, view);
    if (known == nullptr && declaration.voters_only) {
      if (declared.voter)
        target.push_back(SkippedVoter(declared, view, answers));
      continue;
    }
    ASSIGN_OR_RETURN(TargetMember member,
                     known != nullptr
                         ? ResolveMember(declared, *known)
                         : ResolveNewcomer(declared, view, answers));
    if (declaration.voters_only && !declared.voter) member.trouble.clear();
    target.push_back(std::move(member));
  }
  RETURN_IF_ERROR(CheckNobodyTwice(target));
  std::vector<const Machine*> unwanted;
  for (const Machine& machine : view.machines) {
    if (std::ranges::count(target, MemberId{machine.id}, &TargetMember::id) !=
        0)
      continue;
    if (IsKept(machine, declaration, view)) {
      KeepMachine(machine, view, target);
    } else {
      unwanted.push_back(&machine);
    }
  }
  RETURN_IF_ERROR(CheckAgainstLimits(target, view.configuration().limits()));
  for (const Machine* machine : unwanted) {
    RETURN_IF_ERROR(KeepIfReturned(*machine, answers, removals, target));
  }
  return target;
}

}  // namespace quorate::tools
