// StatusPage: the page at / of the metrics port, and its data under /api/.
// docs/monitoring.md describes the JSON. Thread-safe.

#ifndef QUORATE_COORD_SERVER_STATUS_PAGE_H_
#define QUORATE_COORD_SERVER_STATUS_PAGE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "coord/consensus/membership/configuration.h"
#include "coord/host/host.h"
#include "coord/host/timings.h"
#include "coord/runtime/grpc/peer_channel.h"
#include "coord/runtime/http/server.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/server/status/history.h"

namespace quorate::server {

class StatusPage {
 public:
  // Runs a work on the replica's thread, or drops it if there is no replica.
  using Post = std::function<void(rpc::ReplicaHost::Work)>;

  // `timings` and `gatekeeper` must outlive the page.
  StatusPage(Post post, const Timings& timings, const Gatekeeper& gatekeeper)
      : post_(std::move(post)), timings_(timings), gatekeeper_(gatekeeper) {}

  HttpServer::Handlers Handlers();

  // Use it on the replica's thread.
  History& history() { return history_; }
  // Closes the channels to former members, which gRPC would dial for ever.
  void KeepOnly(const consensus::Configuration& members);

 private:
  using Channels = std::map<std::string, std::shared_ptr<PeerChannel>>;

  HttpAnswer Status();
  HttpAnswer Znode(const HttpQuery& query);
  // Returns a channel to each address, and closes all others.
  Channels ChannelsTo(const std::vector<std::string>& addresses);

  const Post post_;
  const Timings& timings_;
  const Gatekeeper& gatekeeper_;
  const int64_t started_ms_ = MonotonicMs();
  History history_;
  std::mutex mutex_;
  Channels channels_;  // guarded by mutex_
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_STATUS_PAGE_H_
