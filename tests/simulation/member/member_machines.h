// MemberMachines: whole members as the machines of a Site (site.h).

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_MEMBER_MACHINES_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_MEMBER_MACHINES_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/core_state.h"
#include "tests/simulation/common/site.h"
#include "tests/simulation/member/ensemble.h"

namespace quorate::simulation {

class MemberMachines {
 public:
  // The contents of a directory's files, by name.
  using DiskImage = std::map<std::string, std::string>;
  // What `quorate snapshot save` stores.
  struct Backup {
    consensus::Zxid zxid;
    consensus::ConfigurationPtr configuration;
    std::string content;
  };

  explicit MemberMachines(Ensemble& ensemble)
      : ensemble_(ensemble), world_(ensemble.world()) {}

  int Add(const Flags& flags);
  void Start(int index);
  bool TryStart(int index);
  bool Restart(int index, start::OperatorOrder order);
  void Crash(int index);
  void Wipe(int index, const Flags& flags);
  void SetFlags(int index, const Flags& flags);
  void Damage(int index);
  void SkewClock(int index);

  DiskImage Save(int index);
  void Restore(int index, const DiskImage& image);
  Backup BackUp(int index);
  EnsembleId RestoreBackup(int index, const Backup& backup, bool is_drill);
  EnsembleId Rescue(int index, bool is_drill);

  const consensus::CoreState* CoreOf(int index) const;
  void Write(int index);
  void Change(int index, const consensus::MembershipChange& change);
  void OrderFounding(int index);
  void Retire(int index);
  void ReportOthersLackQuorum(int index, bool lack);

  void WriteAsClient(int index, uint64_t write);
  std::vector<Acknowledgement> TakeAcknowledgements() {
    return std::exchange(acknowledgements_, {});
  }
  std::set<uint64_t> WritesAt(int index) const;

  void Separate(const std::vector<int>& some) { ensemble_.Separate(some); }
  void HealNetwork() { ensemble_.peers().HealCuts(); }
  void RunFor(Micros time) { world_.scheduler.RunUntil(world_.now() + time); }

 private:
  storage::FileSystem& Files(int index) {
    return ensemble_.member(index).disk();
  }

  Ensemble& ensemble_;
  EnsembleWorld& world_;
  uint64_t last_write_ = 0;
  std::vector<Acknowledgement> acknowledgements_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_MEMBER_MACHINES_H_
