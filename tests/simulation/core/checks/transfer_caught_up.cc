#include "tests/simulation/core/checks/transfer_caught_up.h"

#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/output.h"

namespace quorate::simulation {

void TransferCaughtUp::OnStart(const MemberView& member,
                               const consensus::DurableState& recovered) {
  // What a copied-back disk had acknowledged stays acknowledged.
  OnDurable(member, recovered);
  last_[member.index] = member.core->log().last();
}

void TransferCaughtUp::OnDurable(const MemberView& member,
                                 const consensus::DurableState& on_disk) {
  disks_[member.core->key()].FollowDisk(on_disk);
}

void TransferCaughtUp::OnOutput(const MemberView& member,
                                const consensus::Output& output) {
  for (const consensus::Envelope& envelope : output.messages) {
    if (std::holds_alternative<consensus::TransferNow>(envelope.message)) {
      CheckOrder(member, envelope);
    }
  }
  last_[member.index] = member.core->log().last();
}

void TransferCaughtUp::CheckOrder(const MemberView& member,
                                  const consensus::Envelope& order) {
  const consensus::CoreState& core = *member.core;
  const consensus::Member* heir = core.configuration().Find(order.to);
  // What this output appends came after the order, or was there before.
  if (heir != nullptr && disks_[heir->Key()].Contains(last_[member.index])) {
    return;
  }
  Report(absl::StrCat(ToString(core.key()), " hands over to ",
                      ToString(order.to), ", which has not got all up to ",
                      ToString(last_[member.index])));
}

}  // namespace quorate::simulation
