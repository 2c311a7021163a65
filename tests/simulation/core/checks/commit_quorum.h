// What a leader commits is on the disks of both majorities of the newest
// configuration in its log; it is a record of the leader's own epoch, or stands
// before one. A follower is ahead of the leaders only by records of its epoch
// that are on those disks too, and never by NEWLEADER or a configuration.
// Otherwise it commits only records that were committed before.

#ifndef QUORATE_TESTS_SIMULATION_CORE_CHECKS_COMMIT_QUORUM_H_
#define QUORATE_TESTS_SIMULATION_CORE_CHECKS_COMMIT_QUORUM_H_

#include <map>
#include <vector>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/configuration.h"
#include "tests/simulation/core/checks/check.h"
#include "tests/simulation/core/checks/configuration_mirror.h"
#include "tests/simulation/core/checks/history.h"
#include "tests/simulation/core/checks/per_member.h"

namespace quorate::simulation {

class CommitQuorum : public Check {
 public:
  CommitQuorum() : Check("commit needs a quorum's disks") {}

  void OnStart(const MemberView& member,
               const consensus::DurableState& recovered) override;
  void OnOutput(const MemberView& member,
                const consensus::Output& output) override;
  void OnDurable(const MemberView& member,
                 const consensus::DurableState& on_disk) override;

  // True if both majorities of `configuration` have, or had until a fault of
  // the disk took it, `zxid` on their disks.
  bool IsOnQuorum(const consensus::Configuration& configuration,
                  consensus::Zxid zxid) const;

 private:
  struct Seen {
    bool leads = false;
    consensus::Epoch epoch = 0;
    consensus::Zxid commit;
    consensus::ConfigurationPtr configuration;
  };
  // A disk, and what it held before it was copied back.
  struct OnDisk {
    History now;
    std::vector<History> before;
  };
  // The highest commit point so far, and the log of the member that reached it.
  struct Decided {
    consensus::Zxid commit;
    History log;
  };

  void FollowerCommits(const consensus::CoreState& core, const Seen& seen);
  bool FollowerMayCommit(const consensus::CoreState& core,
                         const Seen& seen) const;
  void LeaderCommits(const MemberView& member, const Seen& seen,
                     const consensus::Output& output);
  void CheckEndOfJointPhase(const MemberView& member,
                            const consensus::Output& output);

  std::map<MemberKey, OnDisk> disks_;
  std::map<EnsembleId, Decided> decided_;
  PerMember<Seen> seen_;
  PerMember<History> logs_;
  PerMember<ConfigurationMirror> configurations_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_CHECKS_COMMIT_QUORUM_H_
