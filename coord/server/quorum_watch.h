// QuorumWatch: while a member awaits its vote, asks the addresses that it knows
// whether an ensemble has a quorum. `ruok` depends on the answer; see
// coord/consensus/life_cycle/readiness.h.

#ifndef QUORATE_COORD_SERVER_QUORUM_WATCH_H_
#define QUORATE_COORD_SERVER_QUORUM_WATCH_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include "absl/time/time.h"
#include "coord/host/host.h"
#include "coord/rpc/quorum_probe.h"
#include "coord/runtime/stop_latch.h"
#include "coord/runtime/tls/gatekeeper.h"

namespace quorate::server {

class QuorumWatch {
 public:
  // Starts a thread, which ends once the member votes. `host` must be running,
  // and both arguments must outlive this.
  QuorumWatch(rpc::ReplicaHost& host, const Gatekeeper& gatekeeper);
  ~QuorumWatch();
  QuorumWatch(const QuorumWatch&) = delete;
  QuorumWatch& operator=(const QuorumWatch&) = delete;

 private:
  struct Question {
    bool awaits_vote = false;
    std::set<std::string> addresses;
    int64_t election_ms = 0;
    int64_t listen_ms = 0;
  };

  void Run();
  bool IsStopped() { return stop_.WaitForSignal(absl::ZeroDuration()); }
  // Returns nothing if the watch is stopped meanwhile.
  std::optional<Question> NextQuestion();

  rpc::ReplicaHost& host_;
  rpc::QuorumProbe probe_;
  StopLatch stop_;
  std::thread thread_;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_QUORUM_WATCH_H_
