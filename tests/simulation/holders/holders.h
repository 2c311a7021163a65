// Holders: idle sessions of the real C++ client, like those that hold locks, on
// a simulated ensemble. Their pings are spread evenly over the ping interval,
// so one fault meets every phase.

#ifndef QUORATE_TESTS_SIMULATION_HOLDERS_HOLDERS_H_
#define QUORATE_TESTS_SIMULATION_HOLDERS_HOLDERS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "coord/client/session_core.h"
#include "coord/replica/client_message.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/member/ensemble.h"

namespace quorate::simulation {

struct HolderOptions {
  int count = 0;
  int32_t session_ms = 0;
  // The time in which a holder's command is stopped; 0 without a command.
  int32_t grace_ms = 0;
  // If set, the holders can reach only this member.
  std::optional<int> member = std::nullopt;
};

class Holders {
 public:
  // Opens the sessions, which takes simulated time. `ensemble` must have begun,
  // and must not run after this object's end.
  Holders(Ensemble& ensemble, const HolderOptions& options);

  // Runs the ensemble and the holders.
  void Run(Micros time);

  int CountConnected() const;
  // Those that have given up their sessions.
  int CountLost() const;
  // Those whose session the ensemble has ended while they or their commands
  // could still rely on it.
  int CountOverlaps() const { return static_cast<int>(overlaps_.size()); }

 private:
  struct Holder {
    Holder(const client::CoreOptions& options, uint64_t seed, int64_t now_ms)
        : core(options, seed, now_ms), connected_ms(now_ms) {}

    client::SessionCore core;
    uint64_t attempt = 0;
    int member = -1;  // -1 without a connection
    replica::ConnectionId connection;
    int64_t connected_ms;  // when it last relied on its session
  };

  int64_t NowMs() const { return ensemble_.world().now() / kMillisecond; }
  void Add();
  void Step(Holder& holder);
  void Send(const Holder& holder, coord::v1::ClientFrame frame);
  void NoteOverlaps();

  Ensemble& ensemble_;
  const HolderOptions options_;
  std::deque<Holder> holders_;
  std::map<replica::ConnectionId, std::vector<replica::ServerMessage>> unread_;
  uint64_t last_connection_ = 0;
  std::set<int64_t> overlaps_;  // session ids
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_HOLDERS_HOLDERS_H_
