#include "tests/simulation/core/fault_budget.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/configuration_history.h"
#include "coord/consensus/membership/displacement.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/roles.h"

namespace quorate::simulation {
namespace {

using consensus::Configuration;
using consensus::ConfigurationPtr;
using consensus::Member;
using consensus::Zxid;

using Entry = consensus::ConfigurationHistory::Entry;

// Calls `visit` with every configuration that member `index` has.
void VisitConfigurations(const Cluster& cluster, int index,
                         absl::FunctionRef<void(const Entry&)> visit) {
  if (cluster.IsUp(index)) {
    for (const Entry& entry : cluster.core(index).configurations().entries()) {
      visit(entry);
    }
    return;
  }
  const consensus::DurableState& disk = cluster.member(index).disk().durable();
  if (disk.snapshot.has_value()) {
    visit({disk.snapshot->configuration_zxid, disk.snapshot->configuration});
  }
  for (const consensus::Record& record : disk.log) {
    if (record.CarriesConfiguration()) {
      visit({record.zxid, record.configuration});
    }
  }
}

bool KeepsDisk(const Cluster& cluster, const MemberKey& key, int victim) {
  const int holder = IntactHolder(cluster, key);
  return holder >= 0 && holder != victim;
}

// True if a majority of `voters`, and `reserve` more, keeps its disks.
bool KeepsMajority(const Cluster& cluster, const Configuration& configuration,
                   absl::Span<const MemberId> voters, size_t reserve,
                   int victim) {
  size_t kept = 0;
  for (const MemberId id : voters) {
    if (KeepsDisk(cluster, configuration.Find(id)->Key(), victim)) ++kept;
  }
  return kept > voters.size() / 2 + reserve;
}

// Counts the learners with a bad disk that a leader may promote by itself. It
// cannot see damage that shows only at the learner's next start.
size_t AutomaticLosses(const Cluster& cluster,
                       const Configuration& configuration, int victim) {
  const consensus::Limits& limits = configuration.limits();
  size_t losses = 0;
  for (const Member& member : configuration.members()) {
    const bool may_be_promoted =
        limits.auto_promote || limits.auto_remove_dead ||
        consensus::DisplacedVoter(configuration, member) != nullptr;
    if (member.IsLearner() && may_be_promoted &&
        !KeepsDisk(cluster, member.Key(), victim)) {
      ++losses;
    }
  }
  return losses;
}

// The configuration that member `index` will append once its members answer.
ConfigurationPtr WaitingConfiguration(const Cluster& cluster, int index) {
  if (!cluster.IsUp(index)) return nullptr;
  const auto* leader =
      std::get_if<consensus::Leader>(&cluster.core(index).role());
  if (leader == nullptr || leader->unconfirmed.waiting() == nullptr)
    return nullptr;
  return std::make_shared<const Configuration>(
      leader->unconfirmed.waiting()->decision.next);
}

}  // namespace

std::vector<ConfigurationPtr> RelevantConfigurations(
    const Cluster& cluster, const EnsembleId& ensemble) {
  const Zxid committed = cluster.ledger().CommittedConfiguration(ensemble);
  std::map<Zxid, ConfigurationPtr> all;
  std::vector<ConfigurationPtr> relevant;
  for (int i = 0; i < cluster.size(); ++i) {
    if (cluster.member(i).ensemble() != ensemble) continue;
    // What a member without history names is an empty configuration.
    VisitConfigurations(cluster, i, [&](const Entry& entry) {
      if (!entry.zxid.IsNone()) all[entry.zxid] = entry.configuration;
    });
    if (auto waiting = WaitingConfiguration(cluster, i)) {
      relevant.push_back(std::move(waiting));
    }
  }
  for (auto& [zxid, configuration] : all) {
    if (zxid >= committed) relevant.push_back(std::move(configuration));
  }
  return relevant;
}

int IntactHolder(const Cluster& cluster, const MemberKey& key) {
  for (int i = 0; i < cluster.size(); ++i) {
    const Disk& disk = cluster.member(i).disk();
    const consensus::HardState& state = disk.durable().hard_state;
    if (state.member != key.id || state.incarnation != key.incarnation) {
      continue;
    }
    // Who was refused for what its disk lacks does not come back.
    const bool is_refused = !state.refusal.empty();
    if (!disk.IsDamaged() && !disk.WillMisdirect() && !is_refused) return i;
  }
  return -1;
}

bool IsWithinBudget(const Cluster& cluster, const Configuration& configuration,
                    int victim) {
  return KeepsMajority(cluster, configuration, configuration.voters(),
                       AutomaticLosses(cluster, configuration, victim),
                       victim) &&
         (!configuration.IsJoint() ||
          KeepsMajority(cluster, configuration, configuration.outgoing_voters(),
                        /*reserve=*/0, victim));
}

bool MayLoseDisk(const Cluster& cluster, const EnsembleId& ensemble,
                 int victim) {
  // Founding is unanimous (rule 3): until its record is committed, one disk is
  // too many.
  if (cluster.ledger().Length(ensemble) == 0) return false;
  const auto relevant = RelevantConfigurations(cluster, ensemble);
  return std::all_of(relevant.begin(), relevant.end(),
                     [&](const ConfigurationPtr& configuration) {
                       return IsWithinBudget(cluster, *configuration, victim);
                     });
}

bool MayBeAdmitted(const Cluster& cluster, const EnsembleId& ensemble,
                   int index) {
  const consensus::HardState& state =
      cluster.member(index).disk().durable().hard_state;
  const MemberKey key{state.member, state.incarnation};
  const auto relevant = RelevantConfigurations(cluster, ensemble);
  return std::any_of(relevant.begin(), relevant.end(),
                     [&](const ConfigurationPtr& configuration) {
                       return configuration->Find(key) == nullptr &&
                              !configuration->WasRemoved(key.id);
                     });
}

bool IsRelevantVoter(const Cluster& cluster, const EnsembleId& ensemble,
                     int index) {
  const consensus::HardState& state =
      cluster.member(index).disk().durable().hard_state;
  for (const auto& configuration : RelevantConfigurations(cluster, ensemble)) {
    if (configuration->IsVoter({state.member, state.incarnation})) return true;
  }
  return false;
}

}  // namespace quorate::simulation
