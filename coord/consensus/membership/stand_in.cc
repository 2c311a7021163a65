#include "coord/consensus/membership/stand_in.h"

#include <variant>

#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/lost_disk.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

MemberId StandsInFor(const Core& core) {
  if (core.options().is_observer) return {};
  for (const Configuration* configuration :
       {&core.configuration(),
        core.configurations().At(core.commit()).configuration.get()}) {
    const Member* self = configuration->Find(core.key());
    if (self == nullptr || (self->voter && !configuration->IsJoint())) continue;
    const Member* lost = DisplacedVoter(*configuration, *self);
    if (lost != nullptr) return lost->id;
  }
  return {};
}

bool MayBeHealing(const Core& core) {
  if (core.options().is_observer) return false;
  if (const auto* founding = std::get_if<Founding>(&core.role())) {
    return founding->listened_ms < core.options().listen_ms ||
           !founding->witnesses.empty();
  }
  return core.configuration().Find(core.key()) == nullptr ||
         !StandsInFor(core).IsNone();
}

}  // namespace quorate::consensus
