// member replace

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/runtime/command_line.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/provision/contact.h"
#include "tools/provision/machine.h"
#include "tools/provision/roll_call.h"
#include "tools/provision/view.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/member/membership_change.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

using coord::v1::ChangeMembershipRequest;
using coord::v1::ChangeMembershipResponse;
using coord::v1::MembersResponse;

// A newcomer has to prove itself first: minutes, with the default limits.
constexpr absl::Duration kDefaultRetry = absl::Minutes(5);
constexpr absl::Duration kJointTimeout = absl::Seconds(5);

struct ReplaceOptions {
  std::string old_member;
  std::string by;  // an id, or an address
  ChangeOptions change;
};

// The next step of a replacement.
struct ReplaceStep {
  std::optional<ChangeMembershipRequest> request = {};  // none if it is made
  // Why the replacement cannot go on yet, or cannot be called made.
  absl::Status pending = {};
};

absl::Status ByIsRequired(uint64_t id, absl::string_view why) {
  return UsageError(
      absl::StrCat("--by is required, because member ", id, " ", why,
                   "; pass the id or HOST:PORT of its replacement"));
}

absl::Status NoSuchMember(const EnsembleView& view, uint64_t id,
                          absl::string_view advice) {
  return UsageError(absl::StrCat("there is no member ", id, " in ",
                                 view.members.configuration(), "; ", advice));
}

absl::Status CheckHeard(const Machine& machine) {
  if (machine.heard && machine.caught_up) return absl::OkStatus();
  return WithHint(TimeoutError(absl::StrCat(
                      "member ", machine.id, " at ", machine.address,
                      machine.heard ? " has not caught up with the leader"
                                    : " does not answer the leader")),
                  "check its log, then run the command again");
}

// False also if the history no longer has the removed member.
bool LeftAsLearner(const MembersResponse& members, uint64_t id) {
  bool was_learner = false;
  for (const coord::v1::PastConfiguration& past : members.history()) {
    if (absl::c_linear_search(past.voters(), id) ||
        absl::c_linear_search(past.outgoing_voters(), id))
      return false;
    was_learner |= absl::c_linear_search(past.learners(), id);
  }
  return was_learner;
}

// Plans again after every change, because the leader admits newcomers and heals
// lost disks by itself, and may be faster than this command.
class MemberReplacer {
 public:
  MemberReplacer(Context& context, EnsembleContact& ensemble, uint64_t old_id,
                 const ReplaceOptions& options)
      : context_(context),
        ensemble_(ensemble),
        roll_call_(ensemble),
        old_id_(old_id),
        options_(options),
        deadline_(ensemble.Now() +
                  options.change.retry_for.value_or(kDefaultRetry)) {}

  absl::StatusOr<ChangeMembershipResponse> Run(uint64_t change_id) {
    ASSIGN_OR_RETURN(ReplaceStep step, AwaitStep(deadline_));
    while (step.request) {
      const ChangeMembershipRequest request = *step.request;
      absl::StatusOr<ChangeMembershipResponse> response =
          Send(request, change_id);
      const bool is_last_step = request.add_learners().empty();
      if (response.ok() && is_last_step) return response;
      absl::StatusOr<ReplaceStep> next =
          AwaitStep(std::max(ensemble_.Now() + kJointTimeout,
                             is_last_step ? absl::InfinitePast() : deadline_));
      if (!next.ok()) return response.ok() ? next.status() : response.status();
      step = *std::move(next);
      if (!response.ok() && step.request &&
          step.request->SerializeAsString() == request.SerializeAsString()) {
        return response;
      }
    }
    return AlreadyMade(view_.members);
  }

 private:
  absl::StatusOr<ChangeMembershipResponse> Send(ChangeMembershipRequest request,
                                                uint64_t change_id) {
    ChangeOptions change = options_.change;
    if (!request.add_learners().empty()) {
      // The user's id, version and --no-wait are meant for the swap.
      change = ChangeOptions();
      change.wait = options_.change.wait;
      ASSIGN_OR_RETURN(change_id, ChangeIdFor(change));
    }
    change.retry_for = deadline_ - ensemble_.Now();
    request.set_change_id(change_id);
    return CarryOut(context_, std::move(request), change);
  }

  absl::StatusOr<ReplaceStep> AwaitStep(absl::Time deadline) {
    const Progress progress(context_.console(),
                            options_.by.empty()
                                ? "waiting for the machine to join; if it is "
                                  "gone for good, use --by"
                                : "waiting for the new member");
    for (;; ensemble_.Sleep(absl::Milliseconds(200))) {
      absl::StatusOr<EnsembleView> view = roll_call_.View();
      absl::Status pending = view.status();
      if (!view.ok() && !absl::IsUnavailable(pending)) return pending;
      if (view.ok()) {
        view_ = *std::move(view);
        ASSIGN_OR_RETURN(ReplaceStep step, PlanStep());
        if (step.pending.ok()) return step;
        pending = step.pending;
      }
      if (ensemble_.Now() >= deadline) return pending;
    }
  }

  absl::StatusOr<ReplaceStep> PlanStep() {
    if (!IsSettled(view_.members)) {
      return ReplaceStep{
          .pending = RuleError(
              consensus::Rule::kOneAtATime,
              "another change is in progress; retry when it is done")};
    }
    const Machine* old = FindMachine(view_.machines, old_id_);
    if (options_.by.empty()) {
      // A stand-in that was given an unrelated id is known only by its address.
      if (old == nullptr) old = FindMachineAt(view_.machines, old_address_);
      if (old == nullptr) return NoOldMember();
      old_address_ = old->address;
      return PlanHealing(*old);
    }
    uint64_t id = 0;
    if (absl::SimpleAtoi(options_.by, &id)) {
      const Machine* successor = FindMachine(view_.machines, id);
      if (successor != nullptr) return PlanSwap(old, *successor);
      return NoSuchMember(
          view_, id,
          "if it has not joined yet, pass its address: --by HOST:PORT");
    }
    if (const Machine* successor = FindMachineAt(view_.machines, options_.by)) {
      return PlanSwap(old, *successor);
    }
    ASSIGN_OR_RETURN(client::AdminClient * admin, context_.Admin());
    ASSIGN_OR_RETURN(const auto newcomer, AskNewcomer(*admin, options_.by));
    const auto* known = FindMember(view_.members, newcomer.id());
    if (known != nullptr && (known->incarnation() == newcomer.incarnation() ||
                             known->id() == old_id_)) {
      return PlanSwap(old, *FindMachine(view_.machines, known->id()));
    }
    if (old == nullptr) return NoOldMember();
    ReplaceStep step;
    *step.request.emplace().add_add_learners() = newcomer;
    return step;
  }

  absl::StatusOr<ReplaceStep> PlanHealing(const Machine& machine) {
    if (!machine.heard) {
      const bool runs = ensemble_.Ask(machine.address).ok();
      return ReplaceStep{.pending =
                             runs ? CheckHeard(machine)
                                  : ByIsRequired(old_id_, "does not answer")};
    }
    if (!machine.voter) return ByIsRequired(old_id_, "is a learner");
    if (!machine.lost_voters.empty()) {
      ReplaceStep step;
      step.request.emplace().add_promote(machine.id);
      step.request->add_remove(machine.lost_voters.front());
      return step;
    }
    if (machine.id == old_id_ && machine.first_id == old_id_) {
      return ByIsRequired(old_id_, "has not lost its disk");
    }
    return ReplaceStep{.pending = CheckHeard(machine)};
  }

  absl::StatusOr<ReplaceStep> PlanSwap(const Machine* old,
                                       const Machine& successor) {
    if (successor.id == old_id_) {
      return UsageError(
          "a member cannot be replaced by itself; omit --by if its machine has "
          "lost its disk");
    }
    if (old == &successor) return PlanHealing(successor);
    const bool votes = FindMember(view_.members, successor.id)->voter();
    // With --rejoin, the replaced machine may be back as a learner.
    const bool has_left =
        WasRemoved(view_.members, old_id_) &&
        (old == nullptr || (!old->voter && (votes || old->rejoined)));
    if (has_left && (votes || LeftAsLearner(view_.members, old_id_))) {
      return ReplaceStep{.pending = CheckHeard(successor)};
    }
    if (old == nullptr || has_left) return NoOldMember();
    if (votes) {
      return UsageError(absl::StrCat("member ", successor.id,
                                     " is already a voter; to remove the other "
                                     "member, run `quorate member remove ",
                                     old->id, "`"));
    }
    ReplaceStep step;
    step.request.emplace().add_remove(old->id);
    for (const uint64_t lost : old->lost_voters) step.request->add_remove(lost);
    if (old->voter) {
      step.request->add_promote(successor.id);
    } else {
      // No rule checks the successor of a learner.
      step.pending = CheckHeard(successor);
    }
    return step;
  }

  absl::Status NoOldMember() const {
    return NoSuchMember(view_, old_id_, "see `quorate member list`");
  }

  Context& context_;
  EnsembleContact& ensemble_;
  RollCall roll_call_;
  const uint64_t old_id_;
  const ReplaceOptions& options_;
  const absl::Time deadline_;
  EnsembleView view_;
  std::string old_address_;
};

absl::Status RunReplace(Context& context, const ReplaceOptions& options) {
  ASSIGN_OR_RETURN(const uint64_t old_id, ParseMemberId(options.old_member));
  ASSIGN_OR_RETURN(const uint64_t change_id, ChangeIdFor(options.change));
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  RETURN_IF_ERROR(CheckPinned(*admin));
  ASSIGN_OR_RETURN(const MembersResponse members, admin->Members());
  ASSIGN_OR_RETURN(EnsembleContact ensemble, ContactFor(context));
  ensemble.Remember(members);
  ASSIGN_OR_RETURN(
      const ChangeMembershipResponse response,
      MemberReplacer(context, ensemble, old_id, options).Run(change_id));
  ChangeMembershipRequest request;
  request.set_change_id(change_id);
  PrintChange(context.console(), request, response, options.change.no_wait);
  return absl::OkStatus();
}

}  // namespace

void AddMemberReplaceVerb(Verb& group, Context& context) {
  auto options = std::make_shared<ReplaceOptions>();
  Verb verb =
      group.AddVerb("replace",
                    "replace a member in one joint change. The new member is "
                    "first added as a learner, and the command waits until it "
                    "may be promoted (at most 5m, or --retry-for). A learner "
                    "is replaced by a learner");
  verb.Positional("ID", &options->old_member,
                  "the member to remove permanently")
      .Option("--by", &options->by, "ID|HOST:PORT",
              "the replacement: a learner's id, or the address of a running "
              "member that is waiting to join (default: the learner that has "
              "joined from the address of ID)");
  AddChangeOptions(verb, options->change);
  verb.Example("quorate member replace 2")
      .Example("quorate member replace 2 --by 4")
      .Example("quorate member replace 2 --by 127.0.0.1:7004 --retry-for 10m")
      .Does([options, &context] { return RunReplace(context, *options); });
}

}  // namespace quorate::tools
