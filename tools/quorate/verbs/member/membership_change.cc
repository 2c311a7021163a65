#include "tools/quorate/verbs/member/membership_change.h"

#include <algorithm>
#include <cstdint>
#include <ostream>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "coord/runtime/random_bits.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/provision/contact.h"
#include "tools/provision/newcomer.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/member/refusal.h"

namespace quorate::tools {
namespace {

using coord::v1::ChangeMembershipRequest;
using coord::v1::ChangeMembershipResponse;
using coord::v1::ChangeStateResponse;

constexpr absl::Duration kPollPause = absl::Milliseconds(50);

absl::StatusOr<ChangeMembershipRequest> MakeRequest(
    client::AdminClient& admin, const ChangeOptions& options) {
  ChangeMembershipRequest request;
  request.set_dry_run(options.dry_run);
  for (const std::string& word : options.promote) {
    ASSIGN_OR_RETURN(const uint64_t id, ParseMemberId(word));
    request.add_promote(id);
  }
  for (const std::string& word : options.remove) {
    ASSIGN_OR_RETURN(const uint64_t id, ParseMemberId(word));
    request.add_remove(id);
  }
  for (const std::string& address : options.add) {
    ASSIGN_OR_RETURN(const coord::v1::NewMember member,
                     AskNewcomer(admin, address));
    *request.add_add_learners() = member;
  }
  if (options.add.empty() && options.promote.empty() &&
      options.remove.empty()) {
    return UsageError("nothing to do: pass --add, --promote or --remove");
  }
  return request;
}

bool IsRefused(const ChangeMembershipResponse& response) {
  return response.outcome() == ChangeMembershipResponse::OUTCOME_REFUSED ||
         response.outcome() == ChangeMembershipResponse::OUTCOME_INVALID;
}

// True if the change is to promote a member that may still join.
bool AwaitsNewcomer(client::AdminClient& admin,
                    const ChangeMembershipRequest& request) {
  const absl::StatusOr<coord::v1::MembersResponse> members = admin.Members();
  if (!members.ok()) return false;
  return std::any_of(
      request.promote().begin(), request.promote().end(), [&](uint64_t id) {
        return FindMember(*members, id) == nullptr && !WasRemoved(*members, id);
      });
}

absl::StatusOr<ChangeMembershipResponse> Send(
    client::AdminClient& admin, const ChangeMembershipRequest& request) {
  RETURN_IF_ERROR(CheckPinned(admin));
  return admin.ChangeMembership(request);
}

// Asks; and if a rule says when to ask again, who is to be promoted has not
// joined yet, or nobody leads for the moment, does so, until `deadline`. Always
// with the same id: it is made once at most.
absl::StatusOr<ChangeMembershipResponse> Ask(
    const Console& console, client::AdminClient& admin,
    const ChangeMembershipRequest& request, absl::Time deadline) {
  Progress progress(console, "asking the leader");
  // A newcomer may join between an answer and the look at the members, so only
  // an answer that follows the look is final.
  bool may_be_joining = !request.promote().empty();
  while (true) {
    absl::StatusOr<ChangeMembershipResponse> response = Send(admin, request);
    absl::Duration pause = absl::Milliseconds(100);
    if (!response.ok()) {
      if (ExitCodeOf(response.status()) != ExitCode::kUnreachable) {
        return response;
      }
      progress.Update("no member answers; retrying");
    } else if (response->outcome() ==
                   ChangeMembershipResponse::OUTCOME_INVALID &&
               absl::Now() + pause <= deadline && may_be_joining) {
      may_be_joining = AwaitsNewcomer(admin, request);
      if (may_be_joining) progress.Update("waiting for the new member to join");
    } else if (!IsRefused(*response) ||
               !response->refusal().has_retry_after_ms()) {
      return response;
    } else {
      // What rules look at goes on changing: not less than a little pause, and
      // not more than one in which it may have come true earlier.
      const int64_t retry_ms = response->refusal().retry_after_ms();
      pause = std::clamp(absl::Milliseconds(retry_ms), pause, absl::Seconds(2));
      progress.Update(absl::StrCat("refused by ",
                                   NameOfRefusal(response->refusal()),
                                   ", earliest retry ", FormatRetry(retry_ms)));
    }
    if (absl::Now() + pause > deadline) return response;
    absl::SleepFor(pause);
  }
}

absl::Status TakenBackError() {
  return KindError(absl::StatusCode::kAborted, "TakenBack",
                   "the change was accepted by a leader that lost leadership "
                   "before committing it; the current leader reports it as "
                   "UNKNOWN, so it was not made");
}

// Sets the configuration of `response` to the one in force once it is done, or
// its refusal if the leader dropped the change for lack of answers (rule 15).
absl::Status AwaitDone(const Console& console, client::AdminClient& admin,
                       uint64_t change_id, absl::Duration patience,
                       ChangeMembershipResponse& response) {
  Progress progress(console, "waiting until the change is done");
  const absl::Time deadline = absl::Now() + patience;
  while (true) {
    const absl::StatusOr<ChangeStateResponse> answer =
        admin.ChangeState(change_id);
    const std::string state = answer.ok() ? answer->state() : "";
    if (state == "DONE") {
      const absl::StatusOr<coord::v1::MembersResponse> members =
          admin.Members();
      if (members.ok()) {
        response.set_configuration(members->configuration());
        response.set_version(members->configuration_version());
      }
      return absl::OkStatus();
    }
    if (state == "UNKNOWN") return TakenBackError();
    if (state == "REFUSED") {
      response.set_outcome(ChangeMembershipResponse::OUTCOME_REFUSED);
      *response.mutable_refusal() = answer->refusal();
      return StatusOfRefusal(answer->refusal());
    }
    if (answer.ok()) progress.Update(absl::StrCat("the change is ", state));
    if (absl::Now() >= deadline) {
      return TimeoutError(
          absl::StrCat("the change was accepted and is not done yet: ",
                       answer.ok() ? state : answer.status().message()));
    }
    absl::SleepFor(kPollPause);
  }
}

// True if a change of this id was sent before and accepted.
bool IsKnown(client::AdminClient& admin, uint64_t change_id) {
  const absl::StatusOr<ChangeStateResponse> state =
      admin.ChangeState(change_id);
  return state.ok() && state->version() != 0;
}

// Whether who answers so at `address` could join.
absl::Status CheckNewcomer(client::AdminClient& admin,
                           const std::string& address,
                           const coord::v1::StatusResponse& status) {
  if (status.ensemble_id().empty() && !status.unsafe()) {
    const std::string why_not = WhyNotJoining(status, address);
    return why_not.empty() ? absl::OkStatus() : absl::UnavailableError(why_not);
  }
  // One of this ensemble was added before: the same change may come again.
  ASSIGN_OR_RETURN(const coord::v1::MembersResponse members, admin.Members());
  return CheckCanEverJoin(status, address, members.ensemble_id());
}

}  // namespace

void AddChangeOptions(Verb& verb, ChangeOptions& options) {
  verb.Option(
          "--expect-version", Number{&options.expected_version, 1}, "N",
          "fail unless the configuration has this version (see member list)")
      .Option("--change-id", &options.change_id, "HEX",
              "resend the change with this id; it is applied at most once")
      .Option("--retry-for", TimeOrZero{&options.retry_for}, "TIME",
              "keep retrying for this long while a rule refuses temporarily or "
              "a new member has not joined yet; 0 disables retries")
      .Option("--wait", &options.wait, "TIME",
              "how long to wait for the change to complete (default 30s)")
      .Flag("--no-wait", &options.no_wait,
            "return as soon as the change is accepted");
}

absl::StatusOr<uint64_t> ParseMemberId(const std::string& word) {
  uint64_t id = 0;
  if (!absl::SimpleAtoi(word, &id) || id == 0) {
    return UsageError(absl::StrCat(
        "expected the id of a member, a positive integer; found \"",
        Printable(word, 200), "\""));
  }
  return id;
}

absl::StatusOr<uint64_t> ParseChangeId(const std::string& word) {
  uint64_t id = 0;
  const bool digits =
      !word.empty() && word.size() <= 16 &&
      word.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos;
  if (!digits || !absl::SimpleHexAtoi(word, &id) || id == 0) {
    return UsageError(
        absl::StrCat("expected the id of a change, 1 to 16 hexadecimal digits "
                     "and not 0; found \"",
                     Printable(word, 200), "\""));
  }
  return id;
}

std::string FormatChangeId(uint64_t change_id) {
  return absl::StrFormat("%016x", change_id);
}

absl::Status CheckPinned(client::AdminClient& admin) {
  const std::string pinned = admin.pin().ensemble_id;
  if (pinned.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const coord::v1::MembersResponse members, admin.Members());
  if (members.ensemble_id() == pinned) return absl::OkStatus();
  return PinnedError(absl::StrCat("this client belongs to ensemble ",
                                  FormatId(pinned),
                                  ", but the members belong to ensemble ",
                                  FormatId(members.ensemble_id())));
}

absl::StatusOr<coord::v1::NewMember> AskNewcomer(client::AdminClient& admin,
                                                 const std::string& address) {
  RETURN_IF_ERROR(CheckEndpoint(address));
  ASSIGN_OR_RETURN(const coord::v1::StatusResponse status,
                   admin.Status(address));
  RETURN_IF_ERROR(CheckNewcomer(admin, address, status));
  coord::v1::NewMember member;
  member.set_id(status.member_id());
  member.set_incarnation(status.incarnation());
  member.set_first_id(status.first_id());
  member.set_address(status.address().empty() ? address : status.address());
  return member;
}

absl::StatusOr<ChangeMembershipResponse> CarryOut(
    Context& context, ChangeMembershipRequest request,
    const ChangeOptions& options) {
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  const uint64_t id = request.change_id();
  request.set_expected_version(static_cast<uint64_t>(options.expected_version));
  const absl::Time deadline =
      absl::Now() + options.retry_for.value_or(absl::ZeroDuration());
  absl::StatusOr<ChangeMembershipResponse> response;
  absl::Status failure;
  do {
    response = Ask(context.console(), *admin, request, deadline);
    if (!response.ok() || IsRefused(*response)) {
      failure = response.ok() ? StatusOfRefusal(response->refusal())
                              : response.status();
      break;
    }
    if (request.dry_run() || options.no_wait) return response;
    failure = AwaitDone(context.console(), *admin, id, options.wait, *response);
  } while (IsRefused(*response) && absl::Now() < deadline);
  // Whatever becomes of the ensemble, such a change is never made: it makes no
  // sense, or was not sent.
  const bool never =
      response.ok()
          ? response->outcome() == ChangeMembershipResponse::OUTCOME_INVALID
          : KindOf(failure) == "Pinned";
  if (failure.ok()) return response;
  return request.dry_run() || never ? failure : WithChangeId(failure, id);
}

absl::StatusOr<uint64_t> ChangeIdFor(const ChangeOptions& options) {
  if (!options.change_id.empty()) return ParseChangeId(options.change_id);
  return server::RandomBits();
}

void PrintChange(const Console& console, const ChangeMembershipRequest& request,
                 const ChangeMembershipResponse& response, bool no_wait) {
  const bool already =
      response.outcome() == ChangeMembershipResponse::OUTCOME_ALREADY_MADE;
  const char* outcome = request.dry_run() ? "ACCEPTED"
                        : already         ? "was made already"
                        : no_wait         ? "accepted"
                                          : "done";
  const std::string id = FormatChangeId(request.change_id());
  if (console.json) {
    Json json = {{"outcome", outcome},
                 {"version", response.version()},
                 {"configuration", response.configuration()}};
    // As text: JSON numbers are not exact beyond 2^53.
    if (!request.dry_run()) json["change_id"] = id;
    console.Print(json);
    return;
  }
  console.out << outcome;
  if (!response.configuration().empty()) {
    console.out << ": " << (request.dry_run() ? "it would lead to " : "")
                << response.configuration();
  } else if (response.version() != 0) {
    console.out << ": configuration v" << response.version();
  }
  if (!request.dry_run()) console.out << " (change " << id << ")";
  console.out << std::endl;
}

absl::Status ChangeMembership(Context& context, const ChangeOptions& options) {
  ASSIGN_OR_RETURN(const uint64_t id, ChangeIdFor(options));
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  absl::StatusOr<ChangeMembershipRequest> request =
      MakeRequest(*admin, options);
  // A newcomer that was added may be down by now.
  if (!request.ok() && ExitCodeOf(request.status()) == ExitCode::kUnreachable &&
      !options.change_id.empty() && IsKnown(*admin, id)) {
    request = ChangeMembershipRequest();
  }
  if (!request.ok()) return request.status();
  if (!options.dry_run) request->set_change_id(id);
  const absl::StatusOr<ChangeMembershipResponse> response =
      CarryOut(context, *request, options);
  if (!response.ok()) {
    absl::Status failure = response.status();
    for (const uint64_t member : request->remove())
      failure = WithNewId(context, member, failure);
    return failure;
  }
  PrintChange(context.console(), *request, *response, options.no_wait);
  return absl::OkStatus();
}

absl::Status WithNewId(Context& context, uint64_t id,
                       const absl::Status& status) {
  const absl::StatusOr<client::AdminClient*> admin = context.Admin();
  if (status.ok() || ExitCodeOf(status) == ExitCode::kUnreachable ||
      !admin.ok()) {
    return status;
  }
  const absl::StatusOr<coord::v1::MembersResponse> all = (*admin)->Members();
  if (!all.ok() || FindMember(*all, id) != nullptr) return status;
  for (const coord::v1::MemberInfo& member : all->members()) {
    if (member.first_id() != id) continue;
    return WithHint(
        status,
        absl::StrCat("the machine that began as member ", id, " is now member ",
                     member.id(), " at ", member.address(), "; use that id"));
  }
  return status;
}

}  // namespace quorate::tools
