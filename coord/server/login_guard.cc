#include "coord/server/login_guard.h"

#include "absl/strings/str_cat.h"
#include "coord/runtime/tls/access.h"

namespace quorate::server {
namespace {

constexpr char kPackage[] = "/quorate.coord.v1.";

bool IsAlone(const consensus::Options& flags,
             const consensus::CoreState& core) {
  return core.configuration().members().size() <= 1 && flags.seeds.empty() &&
         (!flags.manifest || flags.manifest->founders.size() == 1);
}

}  // namespace

void GuardStatusPage(const Settings& settings, Gatekeeper& gatekeeper) {
  if (settings.zookeeper_clients_only ||
      (settings.zookeeper &&
       !settings.zookeeper->login.required_schemes.empty())) {
    gatekeeper.Reserve(kHttpZnode);
  }
}

void GuardMemberPort(const Settings& settings, const consensus::Options& flags,
                     const consensus::CoreState& core, Gatekeeper& gatekeeper) {
  if (!settings.zookeeper_clients_only) return;
  for (const char* method :
       {"Coord/Session", "Coord/Call", "Admin/SaveSnapshot", "Admin/Dump",
        "Admin/EndSession", "Admin/Usage"}) {
    gatekeeper.Reserve(absl::StrCat(kPackage, method));
  }
  // A member that joins gets all data. Without certificates, an ensemble cannot
  // tell its members from strangers, just as ZooKeeper cannot. A single member
  // needs no others.
  if (gatekeeper.has_tls() || !IsAlone(flags, core)) return;
  for (const char* method :
       {"Peer/Messages", "Peer/Snapshots", "Admin/ChangeMembership"}) {
    gatekeeper.Reserve(absl::StrCat(kPackage, method));
  }
}

}  // namespace quorate::server
