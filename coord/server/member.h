// Member: all parts of one running member, put together.
//
//   HTTP -> Monitor, StatusPage --.
//   gRPC -> rpc::Server <-> ReplicaThread <-> Disk (log, snapshot threads)
//   TCP -> zookeeper::Port <-'

#ifndef QUORATE_COORD_SERVER_MEMBER_H_
#define QUORATE_COORD_SERVER_MEMBER_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/consensus/state/core_state.h"
#include "coord/host/disk/disk.h"
#include "coord/host/replica_thread.h"
#include "coord/host/timings.h"
#include "coord/host/watchdog.h"
#include "coord/replica/replica.h"
#include "coord/rpc/server.h"
#include "coord/runtime/exit_code.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/grpc/log.h"
#include "coord/runtime/http/server.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/server/event_log.h"
#include "coord/server/list_warning.h"
#include "coord/server/monitor.h"
#include "coord/server/quorum_watch.h"
#include "coord/server/settings.h"
#include "coord/server/status/page.h"
#include "coord/server/stop_advice.h"
#include "coord/server/zookeeper_founding.h"
#include "coord/start/data_directory.h"
#include "coord/start/plan/restart_plan.h"
#include "coord/start/plan/start_plan.h"
#include "coord/storage/member_storage.h"
#include "coord/zookeeper/port.h"

namespace quorate::server {

class Member : private rpc::DeliverySink {
 public:
  // `logger` must outlive this.
  Member(const Settings& settings, Logger& logger);
  // Stops what runs, without handing over.
  ~Member() override;
  Member(const Member&) = delete;
  Member& operator=(const Member&) = delete;

  struct Failure {
    ExitCode code = ExitCode::kOk;  // kOk: it runs
    std::string why;                // one line for a person
  };

  // Opens the directory, loads the state, listens and runs. `on_stop` is
  // called on a thread of the member's when it has stopped for good, or can
  // never be taken by the ensemble that it asks; perhaps again. Call once.
  Failure Start(const start::Restart& restart,
                std::function<void(const absl::Status&)> on_stop);

  // Orderly: hands leadership over, answers the calls that wait, ends the
  // streams, makes durable what was accepted, settles the log. Takes about
  // three seconds at most, unless the disk stands still. After Start(), once.
  void Shutdown();

  // The arguments of start::PlanRestart(). Call them after `on_stop`.
  const start::StartPlan& plan() const { return plan_; }
  start::StopFacts FactsOfStop() const;

  // Call it after Shutdown(). If the member has stopped with ReadyToImport(),
  // founds the ensemble from its ZooKeeper files. Start a new Member then.
  Failure FinishFounding();

  // Returns `why` with the command that helps, if one does.
  absl::Status WithAdvice(const absl::Status& why) const;

 private:
  absl::Status StartHttp();
  absl::Status StartZooKeeperHttp();
  start::DataDirectory::Options DirectoryOptions();
  absl::StatusOr<std::unique_ptr<replica::Replica>> LoadReplica(
      const start::Restart& restart);
  void WarnOfStaticMembership(const consensus::CoreState& core);
  void WarnOfAddress(const consensus::CoreState& core);
  void WarnOfEditedList(const consensus::CoreState& core);
  void WarnOfLoneFounder(const consensus::CoreState& core);
  void WarnOfOutdatedFlags(const consensus::CoreState& core);
  void AdviseNewcomer(const consensus::CoreState& core);
  void BlockZooKeeperOnce(const consensus::CoreState& core);
  absl::Status CheckTls(const consensus::CoreState& core);
  // Call it whenever the configuration may have changed.
  void FollowLimits(const consensus::CoreState& core);
  std::vector<std::string> Ports() const;
  absl::Status StartServer(MemberId first_id);
  absl::Status StartZooKeeperPort(const consensus::Limits& limits);
  // Passes each delivery to the front end that has its connection.
  void Deliver(std::vector<replica::Delivery> deliveries) override;
  void StartThreads();
  // These two run on the replica's thread.
  void OnStopped(const consensus::CoreState& core, const absl::Status& why);
  // Ends this member, unless that was done before.
  void End(const absl::Status& why, start::StopFacts facts);
  void HandOver();
  void Stop();

  const Settings settings_;
  start::StartPlan plan_;  // set before the threads start
  Logger& logger_;
  const std::unique_ptr<storage::FileSystem> files_;
  const GrpcLog grpc_log_;
  Gatekeeper gatekeeper_;
  // ZooKeeper's monitoring ports ask for no certificate.
  Gatekeeper open_gatekeeper_{nullptr, logger_};
  Timings timings_;
  EventLog events_;
  Monitor monitor_;
  StatusPage page_{std::bind_front(&Monitor::Post, &monitor_), timings_,
                   gatekeeper_};
  std::function<void(const absl::Status&)> on_stop_;
  // The replica's thread sets these only until it has called End().
  std::optional<start::StopFacts> ended_;
  bool has_blocked_zookeeper_ = false;
  bool has_warned_of_lone_founder_ = false;
  FlagAddresses flag_addresses_{settings_.replica.core};
  bool has_outdated_flags_ = false;
  AdviceFacts advice_facts_;
  std::optional<AgreedFounding> founding_;
  bool is_newcomer_ =
      false;  // it began without an ensemble, and is not advised yet

  // In the order of their making.
  std::unique_ptr<HttpServer> http_;
  std::unique_ptr<HttpServer> zookeeper_metrics_;
  std::unique_ptr<HttpServer> zookeeper_admin_;
  std::unique_ptr<storage::MemberStorage> storage_;
  std::unique_ptr<ReplicaThread> replica_;
  std::unique_ptr<Disk> disk_;
  std::unique_ptr<rpc::Server> server_;
  std::unique_ptr<zookeeper::Port> zookeeper_;  // may be null
  std::unique_ptr<Watchdog> watchdog_;
  std::unique_ptr<QuorumWatch> quorum_watch_;
  bool is_stopped_ = false;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_MEMBER_H_
