#include "coord/consensus/membership/founder.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/base/unsafe_ensemble.h"
#include "coord/base/zxid.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/ensemble_choice.h"
#include "coord/consensus/membership/lost_disk.h"
#include "coord/consensus/membership/older_formats.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/static_membership.h"
#include "coord/consensus/options.h"

namespace quorate::consensus {
namespace {

const Manifest::Founder* FindFounder(const Manifest& manifest, MemberId id) {
  for (const Manifest::Founder& founder : manifest.founders) {
    if (founder.id == id) return &founder;
  }
  return nullptr;
}

// A founder tells so rarely whom it waits for.
constexpr int64_t kTellHeartbeats = 30;
// A confirmation that was not repeated for so many election time-outs does not
// count any more. In that time it is sent at least six times.
constexpr int64_t kConfirmedElections = 4;
constexpr size_t kMaxWitnesses = 16;

bool HasListened(const Core& core, const Founding& founding) {
  return founding.listened_ms >= core.options().listen_ms ||
         !On(Guard::kListenBeforeFounding);
}

bool LacksOrder(const Core& core, const Founding& founding) {
  return core.options().await_order && On(Guard::kAwaitOrder) &&
         core.now_ms() >= founding.ordered_until_ms;
}

bool MayConfirm(const Core& core, const Founding& founding) {
  return founding.witnesses.empty() && HasListened(core, founding) &&
         !LacksOrder(core, founding);
}

// Until when an order counts. It expires like a confirmation, so that no order
// that was given up founds an ensemble later.
int64_t OrderDeadline(const Core& core) {
  return core.now_ms() + kConfirmedElections * core.options().election_ms;
}

// REQUIRES: there is a witness.
std::string DescribeExisting(const Founding& founding) {
  const auto& [address, ensemble] = *founding.witnesses.begin();
  return absl::StrCat(
      "ensemble ", ToString(ensemble), " exists already, with a member at ",
      address,
      ", so this member founds none; to join it, start with an empty "
      "directory, an unused id and --join ",
      address,
      "; to found another, first stop that ensemble or remove this address "
      "from it and from the flags, then restart this member");
}

// "2 at host2:1, 3 at host3:1"; empty: all have confirmed the same list.
std::string MissingFounders(const Core& core, const Founding& founding) {
  std::string missing;
  for (const Manifest::Founder& founder : core.options().manifest->founders) {
    if (founding.confirmed.contains(founder.id)) continue;
    absl::StrAppend(&missing, missing.empty() ? "" : ", ", ToString(founder.id),
                    " at ", founder.address);
  }
  return missing;
}

// Only this founder creates the ensemble, so no two can do it from one
// manifest: the one with the newest copy, and among equals the lowest id.
MemberId Minter(const Manifest& manifest, const Founding& founding) {
  if (!manifest.from_copies) return manifest.founders.front().id;
  const auto copy_of = [](const auto& entry) { return entry.second.copy; };
  return std::ranges::max_element(founding.confirmed, {}, copy_of)->first;
}

// The sender has the flags of the machine on which this ensemble was restored
// or rescued, or those of the founders whose data it has.
bool IsLeftBehind(const Core& core, const Envelope& envelope,
                  const FoundingConfirm& confirm) {
  const Configuration& configuration = core.configuration();
  const std::optional<Manifest>& manifest = core.options().manifest;
  const uint64_t hash = confirm.profile.founders_hash;
  // A rescue has removed all other ids.
  return !configuration.parent().IsNone() && hash != 0 &&
         (!configuration.WasRemoved(envelope.from.id) ||
          !configuration.replaced().empty()) &&
         (hash == configuration.founders_hash() ||
          (manifest.has_value() && hash == manifest->FoundersHash()));
}

// Lets a founder judge whether this is its ensemble (ensemble_choice.h). A
// newcomer may still be replaying the configurations of a parent.
ConfigurationPtr OwnConfiguration(const Core& core) {
  return core.configuration().ensemble() == core.hard_state().ensemble
             ? core.configurations().Newest().configuration
             : nullptr;
}

}  // namespace

void Founder::FoundOrJoin(const HardState& state, Options& options) {
  if (!options.manifest ||
      FindFounder(*options.manifest, state.member) != nullptr) {
    return;
  }
  if (IsInOwnList(options, state)) {
    options.joins_only = true;
  } else if (!options.seeds.empty()) {
    options.manifest.reset();
  }
}

std::optional<Refusal> Founder::CheckManifest(const Core& core) {
  const Manifest& manifest = *core.options().manifest;
  const absl::Status valid = ValidateManifest(manifest);
  if (!valid.ok()) {
    return Refusal{
        Rule::kUnanimousBootstrap, std::string(valid.message()), {}, {}};
  }
  const Manifest::Founder* self =
      FindFounder(manifest, core.hard_state().member);
  if (self == nullptr || self->address != core.options().address) {
    return Refusal{
        Rule::kUnanimousBootstrap,
        absl::StrCat("the manifest does not list member ",
                     ToString(core.hard_state().member), " at ",
                     core.options().address, "; correct one of them"),
        {},
        {}};
  }
  if (core.hard_state().manifest_hash != 0 &&
      core.hard_state().manifest_hash != manifest.Hash()) {
    return Refusal{
        Rule::kUnanimousBootstrap,
        absl::StrCat("this data directory has confirmed another list of "
                     "founders than ",
                     DescribeFounders(manifest),
                     ", or other limits; start it with those, or with an empty "
                     "disk: it belongs to no ensemble and holds no data"),
        {},
        {}};
  }
  return std::nullopt;
}

bool Founder::HasFoundedFromManifest(const Core& core) {
  const std::optional<Manifest>& manifest = core.options().manifest;
  const HardState& state = core.hard_state();
  if (!manifest.has_value()) return false;
  return state.fixed_manifest_hash != 0
             ? manifest->FixedHash() == state.fixed_manifest_hash
             : MatchesStoredHash(*manifest, state.manifest_hash);
}

uint64_t Founder::FoundersHash(const Core& core) {
  if (core.configuration().founders_hash() != 0) {
    return core.configuration().founders_hash();
  }
  if (core.hard_state().fixed_manifest_hash != 0 &&
      HasFoundedFromManifest(core)) {
    return core.options().manifest->FoundersHash();
  }
  const auto& entries = core.configurations().entries();
  if (core.IsUnsafe() || entries.empty() ||
      entries.front().configuration->version() != 1) {
    return 0;
  }
  Manifest founded;
  for (const Member& member : entries.front().configuration->members()) {
    founded.founders.push_back({member.id, member.address});
  }
  return founded.FoundersHash();
}

// True if a crash came between the ensemble id and the founding record of the
// founder that mints. Nobody was told, so the id was never an ensemble's.
bool Founder::MintedInVain(const Core& core) {
  return !core.hard_state().ensemble.IsNone() && core.log().last().IsNone() &&
         core.options().manifest.has_value() &&
         !core.options().manifest->from_copies &&
         core.options().manifest->Hash() == core.hard_state().manifest_hash &&
         core.options().manifest->founders.front().id ==
             core.hard_state().member;
}

std::string Founder::WaitsFor(const Core& core, const Founding& founding) {
  if (!founding.witnesses.empty()) {
    const std::string doubt =
        core.choice().DescribeDoubt(core.options(), core.now_ms());
    return doubt.empty() ? DescribeExisting(founding) : doubt;
  }
  if (founding.veto.rule != Rule::kNone) {
    return absl::StrCat("founder ", ToString(founding.vetoed_by),
                        " objects: ", founding.veto.reason);
  }
  if (LacksOrder(core, founding)) return "waiting for `quorate init`";
  if (!HasListened(core, founding)) return "listening for an existing ensemble";
  const std::string missing = MissingFounders(core, founding);
  return missing.empty() ? "waiting for the ensemble to be founded"
                         : absl::StrCat("waiting for founders ", missing);
}

void Founder::Tick() {
  Founding& founding = *founding_;
  // Who is silent may have lost its disk, and belong to an ensemble by now.
  std::erase_if(founding.confirmed, [&](const auto& entry) {
    return entry.first != core_.hard_state().member &&
           core_.now_ms() - entry.second.heard_ms >
               kConfirmedElections * core_.options().election_ms;
  });
  // A process that was paused has not listened meanwhile.
  founding.listened_ms += std::min(core_.now_ms() - founding.ticked_ms,
                                   core_.options().heartbeat_ms);
  founding.ticked_ms = core_.now_ms();
  const bool confirms = MayConfirm(core_, founding);
  if (std::exchange(founding.confirms, confirms) == confirms &&
      core_.now_ms() < founding.send_at_ms) {
    return;
  }
  founding.send_at_ms = core_.now_ms() + 2 * core_.options().heartbeat_ms;
  for (const Manifest::Founder& founder : core_.options().manifest->founders) {
    if (founder.id == core_.hard_state().member) continue;
    // Without the receiver's incarnation, it is only a question.
    actions_.SendDurably(
        founder.id, founder.address,
        FoundingConfirm{core_.hard_state().manifest_hash,
                        confirms ? founding.heard[founder.id] : Incarnation(),
                        core_.now_ms() < founding.relay_order_until_ms,
                        core_.options().copy, core_.profile()});
  }
  AskOthers(founding);
  ReportMissing(founding);
  FoundIfUnanimous(founding);
}

// Any member of an ensemble answers, with Founded or with a veto.
void Founder::AskOthers(const Founding& founding) {
  std::set<std::string> addresses;
  if (On(Guard::kAskBeforeFounding)) {
    addresses.insert(core_.options().seeds.begin(),
                     core_.options().seeds.end());
  }
  for (const auto& [address, ensemble] : founding.witnesses) {
    addresses.insert(address);
  }
  for (const Manifest::Founder& founder : core_.options().manifest->founders) {
    addresses.erase(founder.address);
  }
  for (const std::string& address : addresses) {
    // It promises nothing, and a slow disk must not delay it.
    actions_.SendTo(
        MemberId(), address,
        FoundingConfirm{.manifest_hash = core_.hard_state().manifest_hash,
                        .profile = core_.profile()});
  }
}

std::optional<Refusal> Founder::Order(bool skip_listening) {
  Founding& founding = *founding_;
  if (!founding.witnesses.empty()) {
    return Refusal{
        Rule::kUnanimousBootstrap, DescribeExisting(founding), {}, {}};
  }
  founding.ordered_until_ms = OrderDeadline(core_);
  founding.relay_order_until_ms = founding.ordered_until_ms;
  if (skip_listening) founding.listened_ms = core_.options().listen_ms;
  Tick();
  return std::nullopt;
}

// The caller's ensemble may have just been founded with this member. Then the
// answer to the next question is Founded.
void Founder::OnCall(const Envelope& envelope) {
  const bool is_answer = std::holds_alternative<FoundingVeto>(envelope.message);
  if ((is_answer || On(Guard::kListenBeforeFounding)) &&
      founding_->witnesses.size() < kMaxWitnesses) {
    founding_->witnesses[envelope.from_address] = envelope.ensemble;
  }
}

// Tells now and then whom it still waits for.
void Founder::ReportMissing(Founding& founding) {
  const int64_t pause_ms = kTellHeartbeats * core_.options().heartbeat_ms;
  const bool is_first = founding.tell_at_ms == 0;
  if (!is_first && core_.now_ms() < founding.tell_at_ms) return;
  founding.tell_at_ms = core_.now_ms() + pause_ms;
  if (is_first) return;
  if (!founding.witnesses.empty() || LacksOrder(core_, founding)) {
    return actions_.Emit({EventKind::kFoundingWaits, MemberId(),
                          Rule::kUnanimousBootstrap, 0, Zxid(),
                          WaitsFor(core_, founding), /*is_final=*/false,
                          /*holds_back=*/true});
  }
  const std::string missing = MissingFounders(core_, founding);
  if (missing.empty()) return;
  actions_.Emit(
      {EventKind::kFoundingWaits, MemberId(), Rule::kUnanimousBootstrap, 0,
       Zxid(),
       absl::StrCat("nothing is founded yet: no confirmation of the same "
                    "list by ",
                    missing)});
}

void Founder::FoundIfUnanimous(Founding& founding) {
  const Manifest& manifest = *core_.options().manifest;
  if (Minter(manifest, founding) != core_.hard_state().member ||
      founding.agreed != nullptr) {
    return;
  }
  const size_t needed = On(Guard::kRule3UnanimousBootstrap)
                            ? manifest.founders.size()
                            : MajorityOf(manifest.founders.size());
  if (founding.confirmed.size() < needed || !MayConfirm(core_, founding))
    return;
  if (core_.options().fresh_ensemble_id.IsNone() ||
      core_.options().fresh_ensemble_id == kUnsafeEnsemble) {
    return actions_.Stop(
        {Rule::kEnsembleId,
         "no new ensemble id was generated; start again with one",
         {},
         {}});
  }
  std::vector<Member> members;
  uint32_t format = kLifeCycleFormat;
  for (const Manifest::Founder& founder : manifest.founders) {
    const auto confirmed = founding.confirmed.find(founder.id);
    if (confirmed == founding.confirmed.end()) continue;
    if (confirmed->second.newest_format < kLifeCycleFormat) format = 0;
    members.push_back({founder.id, confirmed->second.incarnation,
                       founder.address, true, false});
  }
  auto first = std::make_shared<const Configuration>(Configuration::Found(
      core_.options().fresh_ensemble_id, std::move(members), manifest.limits,
      manifest.FoundersHash(), format));
  if (manifest.from_copies) {
    founding.agreed = std::move(first);
    return actions_.Emit({EventKind::kHasNewestCopy, MemberId(), Rule::kNone, 0,
                          core_.options().copy});
  }
  actions_.EnterEnsemble(core_.options().fresh_ensemble_id);
  actions_.Emit(
      {EventKind::kFounded, MemberId(), Rule::kNone, 0, kFoundingZxid});
  actions_.AppendToLog(
      {kFoundingZxid, RecordKind::kFounding, nullptr, std::move(first)});
}

void Founder::OnConfirm(const Envelope& envelope,
                        const FoundingConfirm& confirm) {
  // A question to any member of an ensemble (AskOthers).
  if (envelope.to.IsNone() && core_.hard_state().ensemble.IsNone()) return;
  auto veto = [&](Rule rule, std::string reason, std::string founders = "") {
    actions_.Count(rule, envelope.from.id, reason);
    actions_.SendTo(envelope.from.id, envelope.from_address,
                    FoundingVeto{confirm.manifest_hash,
                                 {rule, std::move(reason), {}, {}},
                                 std::move(founders)});
  };
  if (core_.IsUnsafe())
    return veto(Rule::kEnsembleId, UnsafeEnsembleRefusal().reason);
  if (Founding* founding = founding_; founding != nullptr) {
    if (confirm.manifest_hash != core_.hard_state().manifest_hash) {
      const std::string own = DescribeFounders(*core_.options().manifest);
      return veto(
          Rule::kUnanimousBootstrap,
          absl::StrCat("founder ", ToString(core_.hard_state().member),
                       " was given another manifest than founder ",
                       ToString(envelope.from.id),
                       "; nothing was founded. It has the founders ", own,
                       "; give all founders the same list and limits"),
          own);
    }
    const Manifest::Founder* founder =
        FindFounder(*core_.options().manifest, envelope.from.id);
    if (founder == nullptr || founder->address != envelope.from_address ||
        envelope.from.incarnation.IsNone()) {
      return veto(Rule::kUnanimousBootstrap,
                  absl::StrCat("the manifest does not list member ",
                               ToString(envelope.from.id), " at ",
                               envelope.from_address));
    }
    if (founding->vetoed_by == envelope.from.id) founding->veto = {};
    founding->heard[envelope.from.id] = envelope.from.incarnation;
    // Nothing is founded without this founder, whatever its address had before.
    founding->witnesses.erase(envelope.from_address);
    // It may be for a disk that was here before, and very late: its sender may
    // belong to an ensemble by now. Or it is the first from a new disk: then
    // what the sender confirmed with the one before counts no more.
    if (confirm.heard != core_.hard_state().incarnation) {
      founding->confirmed.erase(envelope.from.id);
      // Let the sender hear of this disk soon.
      if (founding->confirms) founding->send_at_ms = core_.now_ms();
      return;
    }
    if (confirm.ordered) founding->ordered_until_ms = OrderDeadline(core_);
    founding->confirmed[envelope.from.id] = {envelope.from.incarnation,
                                             core_.now_ms(), confirm.copy,
                                             confirm.profile.newest_format};
    return FoundIfUnanimous(*founding);
  }
  if (core_.hard_state().ensemble.IsNone()) {
    return veto(Rule::kUnanimousBootstrap,
                absl::StrCat("member ", ToString(core_.hard_state().member),
                             " at this address is joining, not founding"));
  }
  AnswerLateFounder(envelope, confirm, veto);
}

// A founder that was not told yet, or one that must not begin anew beside an
// ensemble that exists.
void Founder::AnswerLateFounder(
    const Envelope& envelope, const FoundingConfirm& confirm,
    absl::FunctionRef<void(Rule, std::string)> veto) {
  const bool same = confirm.manifest_hash == core_.hard_state().manifest_hash;
  // Only what is durable here may be told: a founder that hears it tells
  // others.
  if (same && core_.durable().IsNone()) return;
  if (same && confirm.copy > core_.log().last()) {
    return veto(
        Rule::kUnanimousBootstrap,
        absl::StrCat("founder ", ToString(envelope.from.id),
                     " has newer data than that from which the "
                     "ensemble was founded; keep both, and decide which "
                     "of them to go on with"));
  }
  if (same && core_.configuration().Find(envelope.from) != nullptr) {
    const ConfigurationHistory::Entry& first =
        core_.configurations().At(kFoundingZxid);
    return actions_.SendTo(
        envelope.from.id, envelope.from_address,
        Founded{confirm.manifest_hash, envelope.from.incarnation,
                first.zxid == kFoundingZxid ? first.configuration : nullptr});
  }
  std::optional<Refusal> lost = RefuseLostDisk(core_.configuration(), envelope);
  if (!lost && IsLeftBehind(core_, envelope, confirm)) {
    lost = RefuseFounderOfSuccessor(core_.configuration(), envelope.from.id);
  }
  if (lost) {
    actions_.Count(lost->rule, envelope.from.id, lost->reason);
    return actions_.SendTo(envelope.from.id, envelope.from_address,
                           FoundingVeto{confirm.manifest_hash, *std::move(lost),
                                        "", OwnConfiguration(core_)});
  }
  const Member* known = core_.configuration().Find(envelope.from.id);
  if (same && known != nullptr) {
    return veto(Rule::kIncarnation, OtherIncarnation(*known).reason);
  }
  if (same && core_.configuration().WasRemoved(envelope.from.id)) {
    return veto(
        Rule::kNoResurrection,
        WasRemovedRefusal(core_.configuration(), envelope.from.id).reason);
  }
  const std::string reason = absl::StrCat(
      "founder ", ToString(core_.hard_state().member), " belongs to ensemble ",
      ToString(core_.hard_state().ensemble),
      " already; join it, or found another on other addresses");
  actions_.Count(Rule::kUnanimousBootstrap, envelope.from.id, reason);
  actions_.SendTo(envelope.from.id, envelope.from_address,
                  FoundingVeto{confirm.manifest_hash,
                               {Rule::kUnanimousBootstrap, reason, {}, {}},
                               "",
                               OwnConfiguration(core_)});
}

void Founder::OnFounded(const Envelope& envelope, const Founded& founded) {
  if (founding_ == nullptr ||
      founded.manifest_hash != core_.hard_state().manifest_hash ||
      founded.incarnation != core_.hard_state().incarnation ||
      envelope.ensemble.IsNone() || envelope.ensemble == kUnsafeEnsemble) {
    return;
  }
  actions_.EnterEnsemble(envelope.ensemble);
  if (founded.configuration != nullptr &&
      founded.configuration->version() == 1 && core_.log().last().IsNone()) {
    actions_.AppendToLog(
        {kFoundingZxid, RecordKind::kFounding, nullptr, founded.configuration});
  }
  actions_.Emit(
      {EventKind::kFounded, envelope.from.id, Rule::kNone, 0, Zxid()});
}

void Founder::OnVeto(const Envelope& envelope, const FoundingVeto& veto) {
  Founding* founding = founding_;
  if (founding == nullptr ||
      veto.manifest_hash != core_.hard_state().manifest_hash) {
    return;
  }
  // Its disk may have been wiped since it confirmed.
  founding->confirmed.erase(envelope.from.id);
  const bool is_own_ensemble = core_.MayJoin(envelope.ensemble);
  if (NeedsNewId(veto.refusal)) {
    if (is_own_ensemble) actions_.Stop(veto.refusal);
    return;
  }
  // A voter has only missed the founding. Another founder will tell it, also
  // while there is no leader to admit anybody.
  if (veto.configuration != nullptr &&
      !veto.configuration->IsVoter(core_.key()) &&
      ListsMostVoters(*core_.options().manifest, *veto.configuration)) {
    if (is_own_ensemble) actions_.JoinInsteadOfFounding();
    return;
  }
  founding->veto = veto.refusal;
  founding->vetoed_by = envelope.from.id;
  // The other one has said what it was given; here is with what it differs.
  const std::string own = DescribeFounders(*core_.options().manifest);
  if (!veto.founders.empty()) {
    absl::StrAppend(&founding->veto.reason,
                    veto.founders == own
                        ? "; here the list is the same, so a --limit "
                          "differs, or --max-znode-bytes or --from-zookeeper"
                        : "; here they are " + own);
  }
  actions_.Emit({EventKind::kRefusedByPeer, envelope.from.id, veto.refusal.rule,
                 0, Zxid(), founding->veto.reason, IsFinal(veto.refusal)});
}

}  // namespace quorate::consensus
