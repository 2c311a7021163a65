// Waiting: for whoever else is at work on a cluster, and for members that have
// just been started.

#ifndef QUORATE_TOOLS_CLUSTER_AWAIT_SERVING_H_
#define QUORATE_TOOLS_CLUSTER_AWAIT_SERVING_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/storage/hard_state_file.h"
#include "tools/cluster/cluster_context.h"
#include "tools/cluster/local_cluster.h"
#include "tools/common/console.h"
#include "tools/common/interrupt.h"

namespace quorate::tools {

// The cluster in `directory`, for a verb that changes it. Waits as long as
// another program does so, and says it. Errors as LocalCluster::Open().
absl::StatusOr<LocalCluster> OpenCluster(
    const Console& console, const std::string& directory,
    storage::Copies copies = storage::Copies::kRefused);

enum class WaitFor {
  kServing,   // each of them serves, and the ensemble answers a read; but see
              // EndOfWaitForQuorum() and FindHeldBack()
  kAnswers,   // each of them answers, whatever it is
  kAdmitted,  // each of them belongs to the ensemble
  kServingOrRemoved,  // like kServing, except for those of FindRemovedForGood()
};

// The time after which a started server only has to answer. It is a few seconds
// away in a partition, and never comes otherwise. A server that is cut off
// needs `cluster heal`, which needs the lock that the waiting command holds.
absl::Time EndOfWaitForQuorum(const LocalCluster& cluster);

// Waits for the members `ids`. Local: one has ended by itself, described in
// `ended`; the message has its last words; or `interrupt` has come, if there is
// one. Timeout: they were not ready by `deadline`.
absl::Status AwaitMembers(const Console& console, LocalCluster& cluster,
                          const std::vector<uint64_t>& ids, WaitFor what,
                          absl::Time deadline,
                          std::optional<EndedMember>* ended,
                          const Interrupt* interrupt = nullptr);

// Starts one that does not run, again if somebody else has its port for a
// moment, and waits for it for `patience`. Local, Timeout: as above.
absl::Status StartMember(const Console& console, LocalCluster& cluster,
                         uint64_t id, WaitFor what,
                         absl::Duration patience = absl::Seconds(60),
                         const Interrupt* interrupt = nullptr);

// Like OpenCluster(), but fails if the cluster has never served.
absl::StatusOr<LocalCluster> OpenFounded(const ClusterContext& context);

// The error for a member or broker that has exited by itself.
absl::Status ExitError(const std::string& name, const EndedMember& ended,
                       const std::string& log);

// The processes that AwaitReady() waits for.
struct StartingProcesses {
  std::string progress_text;
  std::function<absl::Status()> check_alive;  // an error ends the wait
  std::function<absl::Status()> check_ready;  // an error says what is missing
  absl::Duration poll_interval;
};

// Polls until the processes are ready, one exits, `interrupt` (which may be
// null) fires, or the deadline passes.
absl::Status AwaitReady(const Console& console, const std::string& directory,
                        const StartingProcesses& processes, absl::Time deadline,
                        const Interrupt* interrupt);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_AWAIT_SERVING_H_
