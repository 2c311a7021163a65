#include "coord/consensus/membership/placement.h"

#include <cstdint>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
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

std::string Placement::UnprovenAddress() const {
  if (core_.IsUnsafe() || !On(Guard::kListedAddress)) return "";
  const auto leads_here = [this](const Member* self) {
    return self->address == core_.options().address ||
           self->address == conflicts_.reached_address ||
           WithoutAlias(self->address) == core_.options().address;
  };
  const Member* newest = core_.configuration().Find(core_.key());
  if (newest == nullptr || leads_here(newest)) return "";
  // This member may hold the only copy of an update that is not committed.
  const Member* committed = core_.configurations()
                                .At(core_.commit())
                                .configuration->Find(core_.key());
  return committed != nullptr && leads_here(committed) ? "" : newest->address;
}

bool Placement::AllowsCampaign() const {
  if (UnprovenAddress().empty()) return true;
  const bool is_only_voter = core_.configuration().HasQuorum(
      [this](MemberId id) { return id == core_.key().id; });
  // Learners would follow a clone, so the original gets time to answer.
  const bool has_waited =
      core_.configuration().members().size() == 1 ||
      core_.now_ms() >= kWaitElections * core_.options().election_ms;
  return is_only_voter && has_waited &&
         (!conflicts_.original_heard_ms.has_value() ||
          core_.now_ms() - *conflicts_.original_heard_ms >
              kOriginalElections * core_.options().election_ms);
}

void Placement::Tick() {
  if (core_.now_ms() < conflicts_.probe_at_ms) return;
  conflicts_.probe_at_ms = core_.now_ms() + 2 * core_.options().heartbeat_ms;
  const std::string address = UnprovenAddress();
  if (address.empty()) return;
  actions_.SendTo(core_.key().id, address, JoinRequest{core_.profile()});
}

bool Placement::OnMessage(const Envelope& envelope) {
  if (envelope.from != core_.key() || core_.IsUnsafe()) return false;
  if (envelope.from_address == core_.options().address) {
    conflicts_.reached_address = envelope.to_address;
    return true;
  }
  if (const auto* refused = std::get_if<Refused>(&envelope.message)) {
    conflicts_.original_heard_ms = core_.now_ms();
    actions_.Emit({EventKind::kRefusedByPeer, envelope.from.id,
                   Rule::kIncarnation, 0, Zxid(), refused->refusal.reason});
    if (core_.IsLeader() && !AllowsCampaign()) actions_.StepDown();
    return true;
  }
  const std::string reason =
      absl::StrCat("a clone of member ", ToString(envelope.from.id),
                   " runs at ", envelope.from_address, ", and the original at ",
                   core_.options().address, "; stop the clone");
  actions_.Count(Rule::kIncarnation, envelope.from.id, reason);
  actions_.SendTo(envelope.from.id, envelope.from_address,
                  Refused{{Rule::kIncarnation, reason, {}, {}}, Zxid()});
  return true;
}

}  // namespace quorate::consensus
