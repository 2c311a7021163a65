#include "tests/simulation/member/life_cycle.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/check.h"
#include "coord/base/lineage.h"
#include "coord/offline/rescue.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/file_names.h"
#include "coord/storage/hard_state_file.h"
#include "tests/simulation/common/hurried_operator.h"
#include "tests/simulation/common/life_cycle.h"
#include "tests/simulation/member/ensemble.h"

namespace quorate::simulation {
namespace {

// The contents of a directory's files, by name.
using DiskImage = std::map<std::string, std::string>;

class StoryMachines {
 public:
  explicit StoryMachines(Ensemble& ensemble)
      : ensemble_(ensemble), world_(ensemble.world()) {}

  int Add(const Flags& flags) {
    const int index = ensemble_.AddMachine(SpecOf(flags));
    // The ledger expects one history, so it is shown none.
    ensemble_.member(index).ObserveOnly({1, 0});
    return index;
  }
  void Start(int index) { QUORATE_CHECK(ensemble_.member(index).Start().ok()); }
  void Crash(int index) {
    ensemble_.member(index).Crash(storage::CrashLoss::kEverything);
  }
  void Wipe(int index, const Flags& flags) {
    ensemble_.member(index).Wipe();
    SetFlags(index, flags);
  }
  void SetFlags(int index, const Flags& flags) {
    ensemble_.member(index).spec() = SpecOf(flags);
  }
  // The old data is not set aside, because an image has no subdirectories.
  void TakeNewId(int index) {
    WholeMember& member = ensemble_.member(index);
    member.spec().id =
        SuccessorId(CoreOf(index)->key().id, world_.random.Next());
    member.Wipe();
    Start(index);
  }
  bool Rescue(int index) {
    const auto stopped =
        replica::StoppedMember::Open(Files(index), WholeMember::kDirectory,
                                     ensemble_.options().member.log, nullptr);
    return stopped.ok() && (*stopped)->Rescue({world_.random.Next(), 1}).ok();
  }
  void SkewClock(int index) {
    constexpr int64_t kDayMs = 86'400'000;
    ensemble_.member(index).SetWallOffset(
        world_.random.Between(-kDayMs, kDayMs));
  }

  DiskImage Save(int index) {
    DiskImage image;
    const std::vector<std::string> names =
        Files(index).List(WholeMember::kDirectory).value();
    for (const std::string& name : names) {
      if (name == storage::kLockName) continue;
      const std::string path = storage::JoinPath(WholeMember::kDirectory, name);
      const auto file =
          Files(index).Open(path, storage::OpenMode::kRead).value();
      image[name] =
          storage::ReadExactly(*file, path, 0, file->Size().value()).value();
    }
    return image;
  }

  void Restore(int index, const DiskImage& image) {
    storage::FileSystem& files = Files(index);
    QUORATE_CHECK(files.CreateDirectory(WholeMember::kDirectory).ok());
    ensemble_.member(index).Wipe();
    for (const auto& [name, content] : image) {
      const auto file =
          files
              .Open(storage::JoinPath(WholeMember::kDirectory, name),
                    storage::OpenMode::kCreate)
              .value();
      QUORATE_CHECK(file->Write(0, content).ok());
      // On a block device, the files would have kept their inodes.
      if (name == storage::kStateName) {
        storage::HardStateSlot slot =
            storage::ReadHardState(files, WholeMember::kDirectory).value();
        slot.directory =
            files.DirectoryIdentity(WholeMember::kDirectory).value();
        slot.file = file->Identity().value();
        QUORATE_CHECK(file->Write(0, storage::EncodeHardStateFile(slot)).ok());
      }
      QUORATE_CHECK(file->SyncData().ok());
    }
    QUORATE_CHECK(files.SyncDirectory(WholeMember::kDirectory).ok());
  }

  const consensus::Core* CoreOf(int index) const {
    const WholeMember& member = ensemble_.member(index);
    return member.running() ? &member.replica().core() : nullptr;
  }
  // There are no clients, so an operator changes a limit.
  void Write(int index) {
    const consensus::Configuration& configuration =
        CoreOf(index)->configuration();
    consensus::MembershipChange change;
    change.change_id = world_.random.Next() | 1;
    change.expected_version = configuration.version();
    change.limits = configuration.limits();
    ++change.limits->max_lag_records;
    Change(index, change);
  }
  void Change(int index, const consensus::MembershipChange& change) {
    ensemble_.member(index).Feed(
        [&](replica::Replica& replica) { replica.ChangeMembership(change); });
  }
  void OrderFounding(int index) {
    ensemble_.member(index).Feed([](replica::Replica& replica) {
      replica.OrderFounding(/*skip_listening=*/false).IgnoreError();
    });
  }

  void Separate(const std::vector<int>& some) { ensemble_.Separate(some); }
  void HealNetwork() { ensemble_.peers().HealCuts(); }
  void RunFor(Micros time) { world_.scheduler.RunUntil(world_.now() + time); }

 private:
  static WholeMemberSpec SpecOf(const Flags& flags) {
    return {flags.id, flags.address, flags.manifest, flags.seeds};
  }
  storage::FileSystem& Files(int index) {
    return ensemble_.member(index).disk();
  }

  Ensemble& ensemble_;
  EnsembleWorld& world_;
};

// Gives `play` machines of its own, and reports what it finds wrong.
template <typename Play>
void PlayOnEnsemble(const EnsembleOptions& options, EnsembleWorld& world,
                    Play play) {
  EnsembleOptions steady = options;
  steady.clients.clear();
  // The stories count epochs, and their writes must not start new ones.
  steady.member.replica.core.last_counter = consensus::Options().last_counter;
  const auto ensemble = std::make_unique<Ensemble>(steady);
  StoryMachines machines(*ensemble);
  const std::string wrong = play(machines, ensemble->world().random);
  world.trace.Add(ensemble->world().trace.fingerprint());
  if (!wrong.empty()) world.Report("life_cycle", wrong);
}

}  // namespace

void PlayLifeCycle(const EnsembleOptions& options, EnsembleWorld& world) {
  ++world.statistics.outcomes[absl::StrCat(
      "story: ", LifeCycle<StoryMachines>::NameOf(options.seed))];
  PlayOnEnsemble(options, world, [&](auto& machines, auto& random) {
    return LifeCycle(machines, random).Play(options.seed);
  });
  PlayOnEnsemble(options, world, [](auto& machines, auto& random) {
    return HurriedOperator(machines, random).Play();
  });
}

}  // namespace quorate::simulation
