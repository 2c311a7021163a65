#include "coord/consensus/membership/placement.h"

#include <cstdint>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/consensus/core.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/older_formats.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::consensus {
namespace {

// For how many election timeouts an answer of the original counts.
constexpr int64_t kOriginalElections = 10;
constexpr int64_t kWaitElections = 4;

}  // namespace

std::string Placement::UnprovenAddress(const Core& core) const {
  if (core.IsUnsafe() || !On(Guard::kListedAddress)) return "";
  const auto leads_here = [&](const Member* self) {
    return self->address == core.options().address ||
           self->address == reached_address_ ||
           WithoutAlias(self->address) == core.options().address;
  };
  const Member* newest = core.configuration().Find(core.key());
  if (newest == nullptr || leads_here(newest)) return "";
  // This member may hold the only copy of an update that is not committed.
  const Member* committed =
      core.configurations().At(core.commit()).configuration->Find(core.key());
  return committed != nullptr && leads_here(committed) ? "" : newest->address;
}

bool Placement::AllowsCampaign(const Core& core) const {
  if (UnprovenAddress(core).empty()) return true;
  const bool is_only_voter = core.configuration().HasQuorum(
      [&](MemberId id) { return id == core.key().id; });
  // Learners would follow a clone, so the original gets time to answer.
  const bool has_waited =
      core.configuration().members().size() == 1 ||
      core.now_ms() >= kWaitElections * core.options().election_ms;
  return is_only_voter && has_waited &&
         (!original_heard_ms_.has_value() ||
          core.now_ms() - *original_heard_ms_ >
              kOriginalElections * core.options().election_ms);
}

void Placement::Tick(const Core& core, CoreActions& actions) {
  if (core.now_ms() < probe_at_ms_) return;
  probe_at_ms_ = core.now_ms() + 2 * core.options().heartbeat_ms;
  const std::string address = UnprovenAddress(core);
  if (address.empty()) return;
  actions.SendTo(core.key().id, address, JoinRequest{core.profile()});
}

bool Placement::OnMessage(const Core& core, CoreActions& actions,
                          const Envelope& envelope) {
  if (envelope.from != core.key() || core.IsUnsafe()) return false;
  if (envelope.from_address == core.options().address) {
    reached_address_ = envelope.to_address;
    return true;
  }
  if (const auto* refused = std::get_if<Refused>(&envelope.message)) {
    original_heard_ms_ = core.now_ms();
    actions.Emit({EventKind::kRefusedByPeer, envelope.from.id,
                  Rule::kIncarnation, 0, Zxid(), refused->refusal.reason});
    if (core.IsLeader() && !AllowsCampaign(core)) actions.StepDown();
    return true;
  }
  const std::string reason =
      absl::StrCat("a clone of member ", ToString(envelope.from.id),
                   " runs at ", envelope.from_address, ", and the original at ",
                   core.options().address, "; stop the clone");
  actions.Count(Rule::kIncarnation, envelope.from.id, reason);
  actions.SendTo(envelope.from.id, envelope.from_address,
                 Refused{{Rule::kIncarnation, reason, {}, {}}, Zxid()});
  return true;
}

}  // namespace quorate::consensus
