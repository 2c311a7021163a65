// WholeMember: one machine, and the member's process that runs on it.
//
// The process is the code that ships: replica::Replica over
// storage::MemberStorage. The machine's disk, clock and network are simulated.
// It may crash between any two steps of working through an output, and at any
// call of its disk.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_WHOLE_MEMBER_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_WHOLE_MEMBER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/options.h"
#include "coord/consensus/state/output.h"
#include "coord/replica/client_message.h"
#include "coord/replica/options.h"
#include "coord/replica/output.h"
#include "coord/replica/replica.h"
#include "coord/start/data_directory.h"
#include "coord/start/plan/start_plan.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/testing/fault_file_system.h"
#include "coord/storage/write_ahead_log.h"
#include "coord/tree/state_machine.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/member/disk_threads.h"
#include "tests/simulation/member/ledger.h"
#include "tests/simulation/member/peer_network.h"
#include "tests/simulation/member/wire.h"
#include "tests/simulation/member/world.h"

namespace quorate::simulation {

struct WholeMemberSpec {
  MemberId id = {};
  std::string address = {};
  // As in consensus::Options: for an empty disk, at least one of these.
  std::optional<consensus::Manifest> manifest = {};
  std::vector<std::string> seeds = {};
};

struct MemberDriverOptions {
  replica::Options replica;
  storage::LogOptions log;
  DiskTimes disk;
  Micros min_tick = 25 * kMillisecond;
  Micros max_tick = 50 * kMillisecond;
  // Chance that an input's output is taken only some time later.
  uint32_t late_output_per_million = 0;
};

class WholeMember final : private DiskListener {
 public:
  static constexpr char kDirectory[] = "member";

  WholeMember(EnsembleWorld& world, Ledger& ledger, PeerNetwork& peers,
              Wire& wire, int index, WholeMemberSpec spec,
              const MemberDriverOptions& options);
  ~WholeMember() override;

  // --- The process ----------------------------------------------------------
  // Starts as coordd does. Unavailable: the disk lost its power meanwhile.
  absl::Status Start(const start::Restart& restart,
                     const start::AskPeers& ask_peers);
  // The power goes: what is not durable is lost, as `loss` says.
  void Crash(storage::CrashLoss loss);
  // SIGSTOP and SIGCONT: meanwhile everything queues up.
  void Pause() { paused_ = true; }
  void Resume();
  // Crashes after so many steps of working through outputs.
  void CrashWithin(int steps) { steps_to_crash_ = steps; }
  void SetClockDrift(int64_t ppm) { drift_ppm_ = ppm; }
  void SetWallOffset(int64_t ms) { wall_offset_ms_ = ms; }
  // The disk is gone for ever, and the member with it.
  void Destroy();
  // The machine gets an empty disk, and is down.
  void Wipe();
  // What it does in another ensemble is not part of the history.
  void ObserveOnly(EnsembleId ensemble) { observed_ = ensemble; }

  void Receive(const PeerPayload& payload);
  void LosePeer(const std::string& address);
  void Receive(replica::ConnectionId connection, const UpMessage& message);

  // Gives the replica an input, and works through what comes of it. REQUIRES:
  // running() and not paused().
  void Feed(absl::FunctionRef<void(replica::Replica&)> input);

  // `front_end` gets every delivery instead of the wire, and must report what
  // its clients take. It may not call Feed().
  void SetFrontEnd(std::function<void(const replica::Delivery&)> front_end) {
    front_end_ = std::move(front_end);
  }

  // --- What is known of it --------------------------------------------------
  int index() const { return index_; }
  WholeMemberSpec& spec() { return spec_; }
  const WholeMemberSpec& spec() const { return spec_; }
  bool running() const { return process_ != nullptr; }
  bool paused() const { return paused_; }
  bool destroyed() const { return destroyed_; }
  bool active() const { return running() && !paused_; }
  // Of the process; 0: none runs.
  uint32_t life() const { return running() ? life_ : 0; }
  // REQUIRES: running().
  const replica::Replica& replica() const { return *process_->replica; }
  const start::StartPlan& plan() const { return process_->plan; }
  storage::FaultFileSystem& disk() { return disk_; }
  DiskTimes& disk_times() { return options_.disk; }
  // The storage of this process has failed.
  bool storage_failed() const { return storage_failed_; }
  // Adds what the present process has counted to the statistics.
  void CountProcess();

 private:
  struct Process {
    start::StartPlan plan;
    std::unique_ptr<storage::MemberStorage> storage;
    std::unique_ptr<replica::Replica> replica;
    std::unique_ptr<DiskThreads> worker;
  };

  // DiskListener.
  void Later(Micros delay, std::function<void()> action) override;
  void Written(uint64_t id) override;
  void DiskFull(bool full) override;
  void StorageFailed(const absl::Status& status) override;
  void SnapshotPieceWritten() override;
  void SnapshotPublished(consensus::Zxid zxid, uint64_t size) override;
  void SnapshotFailed(const absl::Status& status) override;
  void SnapshotLoaded(
      absl::StatusOr<std::unique_ptr<tree::StateMachine>> state) override;
  void LogWasRead(const consensus::LogRead& read,
                  std::vector<consensus::Record> records) override;
  void PowerLost() override;

  storage::CrashLoss AnyLoss();
  absl::StatusOr<start::LoadedData> LoadDisk(const start::Restart& restart,
                                             const start::AskPeers& ask_peers);
  void Run(std::function<void()> action);  // when it is not paused
  void ScheduleTick();
  void OnTick();
  void ScheduleDrain(Micros delay);
  void Drain();
  void WorkThrough(replica::Output output);
  void SendChunk(consensus::Envelope envelope);
  void CountEvents(const std::vector<consensus::Event>& events);
  // True: the process has just died.
  bool DiesNow();
  void NoteSync();
  void Observe();

  EnsembleWorld& world_;
  Ledger& ledger_;
  PeerNetwork& peers_;
  Wire& wire_;
  const int index_;
  WholeMemberSpec spec_;
  MemberDriverOptions options_;
  std::function<void(const replica::Delivery&)> front_end_;

  // The machine.
  storage::FaultFileSystem disk_;
  int64_t drift_ppm_ = 0;
  int64_t wall_offset_ms_ = 0;
  bool destroyed_ = false;
  EnsembleId observed_;  // if set, the only ensemble that the ledger sees

  // The process; all of this is lost when it ends.
  std::shared_ptr<Process> process_;
  uint32_t life_ = 0;
  bool paused_ = false;
  std::vector<std::function<void()>> backlog_;  // while paused
  bool drain_scheduled_ = false;
  bool storage_failed_ = false;
  int steps_to_crash_ = 0;  // 0: it does not
  Micros ticked_at_ = 0;
  int64_t clock_rest_ = 0;  // of a millisecond, in 10^-6 microseconds
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_WHOLE_MEMBER_H_
