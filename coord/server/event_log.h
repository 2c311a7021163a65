// EventLog: the news of consensus as log lines.
//
// What a peer can cause at will is limited to a line a minute for each rule and
// peer, the first at once. Not thread-safe, except count() and elections().

#ifndef QUORATE_COORD_SERVER_EVENT_LOG_H_
#define QUORATE_COORD_SERVER_EVENT_LOG_H_

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "coord/consensus/state/options.h"
#include "coord/consensus/state/output.h"
#include "coord/runtime/histogram.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/rate_limiter.h"

namespace quorate::server {

class EventLog {
 public:
  // `logger` must outlive this. `clock` counts microseconds.
  EventLog(Logger& logger, std::function<int64_t()> clock);

  void Write(const std::vector<consensus::Event>& events);

  // Of a member that waits to be admitted, with these options; a line a minute,
  // as nobody may ever answer. `caller` describes an ensemble that it does not
  // join, and may be empty.
  void WriteJoining(const consensus::Options& options,
                    const std::string& caller = "");

  // Events of this kind so far.
  uint64_t count(consensus::EventKind kind) const {
    return counts_[static_cast<size_t>(kind)].load(std::memory_order_relaxed);
  }

  // How long the member was without a leader each time, in microseconds.
  const Histogram& elections() const { return elections_; }

 private:
  void EndElection();
  void WriteOne(const consensus::Event& event);
  void WriteNoLeader(const consensus::Event& event);
  void WriteSync(const consensus::Event& event, const char* by);
  void WriteAutomatic(const consensus::Event& event, const char* what);
  void WriteRefusal(const consensus::Event& event);

  Logger& logger_;
  const std::function<int64_t()> clock_;
  RateLimiter refusals_;
  RateLimiter joining_;
  // When "no leader known" was last logged; nothing while a leader is known.
  std::optional<int64_t> no_leader_logged_us_;
  int64_t election_since_us_ = 0;
  Histogram elections_;
  std::array<std::atomic<uint64_t>,
             static_cast<size_t>(consensus::EventKind::kStopped) + 1>
      counts_ = {};
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_EVENT_LOG_H_
