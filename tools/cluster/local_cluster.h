// LocalCluster: the members of an ensemble, and brokers beside them, as
// processes of this machine.
//
// A directory holds cluster.json and, for each member, member-N/data (its data
// directory) and member-N/log; likewise broker-N for each broker. One program
// at a time changes a cluster: each LocalCluster holds the directory's lock.
//
// All errors are Local unless said otherwise. Not thread-safe.

#ifndef QUORATE_TOOLS_CLUSTER_LOCAL_CLUSTER_H_
#define QUORATE_TOOLS_CLUSTER_LOCAL_CLUSTER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/storage/hard_state_file.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/port.h"
#include "tools/cluster/process_control.h"
#include "tools/common/atomic_file.h"

namespace quorate::tools {

// Exit code of coordd when it does not understand its flags.
inline constexpr int kBadFlags = 2;
// Exit code of coordd when it cannot listen on its port.
inline constexpr int kCannotListen = 4;
// Exit codes of coordd when it may never run again: it has just been told, such
// as that it was removed, or it finds so in its directory.
inline constexpr int kStoppedForGood = 5;
inline constexpr int kCannotUseDirectory = 3;

// A member that has ended by itself.
struct EndedMember {
  uint64_t id = 0;
  std::optional<int> exit_code;  // nothing: not known
  std::string last_words;        // the last line of its log
};

// A member or a broker.
struct ClusterNode {
  bool is_broker = false;
  uint64_t id = 0;
};
ClusterNode BrokerNode(int32_t id);
// "member 2", "broker-2".
std::string NameOf(const ClusterNode& node);

class LocalCluster {
 public:
  // A directory that is empty or not there yet becomes a cluster of `size`
  // founders, with ports from `base_port` on, or any free ones if it is 0. No
  // member runs yet.
  static absl::StatusOr<LocalCluster> Make(
      const std::string& directory, uint64_t size, uint16_t base_port,
      const std::string& coordd, const std::vector<std::string>& flags,
      bool tls = false);
  // The cluster that `directory` holds. Errors as LoadCluster() and
  // CheckServersVisible().
  static absl::StatusOr<LocalCluster> Open(
      const std::string& directory,
      storage::Copies copies = storage::Copies::kRefused);

  // Starts a member that does not run. What its directory holds is kept. With
  // `lists_all`, this one start names all members as founders.
  absl::Status Start(uint64_t id, bool lists_all = false);
  // Asks members to stop, resuming paused ones, and kills those that have not
  // stopped after a while. None of them runs afterwards, or an error says
  // which.
  absl::Status Stop(const std::vector<uint64_t>& ids);
  // The process of a member or broker, for KillProcess() and the like. Returns
  // a
  // Usage error if there is no such node or it is retired.
  absl::StatusOr<NamedProcess> ProcessOf(const ClusterNode& node);

  // One more member, which asks the others to be admitted. It does not run yet.
  absl::StatusOr<uint64_t> Add();
  // The member belongs to the ensemble no more: stops it, giving it a moment to
  // end by itself, and never starts it again.
  absl::Status Retire(uint64_t id);

  // The only member, whose directory is to be filled by a restored snapshot: no
  // founder, it belongs to an ensemble as soon as it starts. REQUIRES: Make()
  // of size 1, never started.
  absl::Status SetRestored();

  // Removes cluster.json, so that the directory holds no cluster. REQUIRES: as
  // SetRestored().
  absl::Status Forget();

  // Whether any member's data belong to an ensemble, or may do so. These may
  // have served although file() does not say so: an `up` was cut short.
  bool HoldsEnsemble() const;
  // Other ports for founders that never founded anything: whoever has taken
  // one of theirs was quicker. Deletes what they have written. REQUIRES: none
  // runs, !HoldsEnsemble().
  absl::Status ChooseOtherPorts();

  // Whether the members can get other flags: none runs, and none has served as
  // far as is known. Founders have agreed on the limits among them, so it ends
  // for these as soon as there is an ensemble.
  bool MayChangeFlags() const;
  // Deletes what founders have written that never founded anything. REQUIRES:
  // MayChangeFlags().
  absl::Status SetFlags(const std::vector<std::string>& flags);

  absl::Status SetFounded();
  // See ClusterMember::replaces.
  absl::Status SetReplaces(uint64_t id, uint64_t replaced);
  // The program for members that are started from now on.
  absl::Status SetCoordd(const std::string& coordd);

  // A member that ought to run and has ended; nothing: all of `ids` run.
  std::optional<EndedMember> FindEnded(const std::vector<uint64_t>& ids);

  // Of those that are not retired.
  std::vector<uint64_t> Ids() const;
  // Usage: no such member, or it is retired.
  absl::StatusOr<ProcessState> StateOfMember(uint64_t id);

  // --- Brokers
  // ---------------------------------------------------------------- So many
  // more brokers, of this program. They are not formatted yet.
  absl::Status AddBrokers(int32_t count, const std::string& brokerd);
  // The flags that all brokers get beside their own, from their next start.
  absl::Status SetBrokerFlags(const std::vector<std::string>& flags);
  // Runs brokerd --format, which keeps this broker's data and refuses any
  // other. With `bootstrap`, it also creates the znodes.
  absl::Status FormatBroker(int32_t id, bool bootstrap);
  // As for members.
  absl::Status StartBroker(int32_t id);
  absl::Status StopBrokers(const std::vector<int32_t>& ids);
  // Other ports for a broker that does not run.
  absl::Status ChooseOtherBrokerPorts(int32_t id);
  absl::Status SetBrokerd(const std::string& brokerd);
  std::optional<EndedMember> FindEndedBroker(const std::vector<int32_t>& ids);
  std::vector<int32_t> BrokerIds() const;

  const std::string& directory() const { return directory_; }
  const ClusterFile& file() const { return file_; }

 private:
  LocalCluster(std::string directory, LockFile lock, ClusterFile file)
      : directory_(std::move(directory)),
        lock_(std::move(lock)),
        file_(std::move(file)) {}

  std::vector<std::string> ArgumentsOf(const ClusterMember& member) const;
  absl::StatusOr<ClusterMember*> FindMember(uint64_t id);
  std::vector<std::string> ArgumentsOf(const ClusterBroker& broker) const;
  // Usage: no such broker.
  absl::StatusOr<ClusterBroker*> FindBroker(int32_t id);
  // Holds `port`, or any port that the cluster does not use if it is 0.
  absl::StatusOr<std::string> ChooseAddress(uint16_t port = 0);
  // Runs the node's program in its directory and records the process.
  absl::Status Launch(const ClusterNode& node,
                      std::vector<std::string> arguments);
  // Whether an address is a member's, retired ones too, or a broker's.
  bool IsGiven(const std::string& address) const;
  // REQUIRES: none runs, !HoldsEnsemble().
  absl::Status DeleteData();
  absl::Status ChoosePorts(uint16_t base_port,
                           const std::vector<ClusterMember*>& members);
  absl::Status Save() const { return SaveCluster(directory_, file_); }

  std::string directory_;  // without symbolic links
  LockFile lock_;
  ClusterFile file_;
  // Held until their member is started, by address.
  std::map<std::string, HeldPort> ports_;
};

// Returns Unreachable, with the command that starts it, if `directory` holds a
// cluster whose members are all stopped, and no other command is changing it.
// With `or_brokers`, a running broker is enough.
absl::Status CheckClusterRuns(const std::string& directory,
                              bool or_brokers = false);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_LOCAL_CLUSTER_H_
