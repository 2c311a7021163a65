// Monitor: what /metrics, /commands/, /livez and /readyz answer, while the
// parts that they ask come and go.
//
// Thread-safe.

#ifndef QUORATE_COORD_SERVER_MONITOR_H_
#define QUORATE_COORD_SERVER_MONITOR_H_

#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "coord/host/host.h"
#include "coord/host/timings.h"
#include "coord/rpc/server.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/http/server.h"
#include "coord/server/event_log.h"
#include "coord/zookeeper/port.h"

namespace quorate::server {

class Monitor {
 public:
  // All must outlive this. `directory` is where the member's data is.
  Monitor(const Timings& timings, const EventLog& events,
          storage::FileSystem& files, absl::string_view directory,
          const Gatekeeper& gatekeeper)
      : timings_(timings),
        events_(events),
        files_(files),
        directory_(directory),
        gatekeeper_(gatekeeper) {}

  // Before Attach() and after Detach(): why the member is not ready.
  void SetPhase(absl::string_view phase);
  // The member runs: from now on these are asked, until Detach().
  void Attach(rpc::ReplicaHost& host, const rpc::Server& server,
              zookeeper::Port* zookeeper = nullptr);
  // Returns when none of them is in use any more.
  void Detach(absl::string_view phase);

  HttpServer::Handlers MetricsHandlers();
  // The same, and /commands/.
  HttpServer::Handlers AdminHandlers(bool has_zookeeper_port);
  // Drops `work` unless the member runs.
  void Post(rpc::ReplicaHost::Work work);

 private:
  std::optional<zookeeper::Summaries> Describe(const std::string& word);
  HttpAnswer Metrics();
  HttpAnswer Live();
  HttpAnswer Ready();
  HttpAnswer AreYouOk();

  const Timings& timings_;
  const EventLog& events_;
  storage::FileSystem& files_;
  const std::string directory_;
  const Gatekeeper& gatekeeper_;
  // Held while the parts are asked; the answers are bounded in time.
  absl::Mutex mutex_;
  std::string phase_ ABSL_GUARDED_BY(mutex_) = "starting";
  rpc::ReplicaHost* host_ ABSL_GUARDED_BY(mutex_) = nullptr;
  const rpc::Server* server_ ABSL_GUARDED_BY(mutex_) = nullptr;
  zookeeper::Port* zookeeper_ ABSL_GUARDED_BY(mutex_) = nullptr;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_MONITOR_H_
