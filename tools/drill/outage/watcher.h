// Watcher: asks every member and broker what it believes, again and again, and
// keeps their lanes. It has a thread of its own; it changes nothing.
//
// Thread-safe.

#ifndef QUORATE_TOOLS_DRILL_OUTAGE_WATCHER_H_
#define QUORATE_TOOLS_DRILL_OUTAGE_WATCHER_H_

#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tools/drill/outage/facts.h"
#include "tools/drill/stage.h"
#include "tools/drill/timeline.h"

namespace quorate::tools {

// What one broker says when it is asked.
struct BrokerLook {
  Belief belief = {};
  bool topic_known = false;
  // It is, and each of its partitions has a leader and all replicas in sync.
  bool topic_whole = false;
  int leads = 0;  // partitions of the topic, as it says itself
  std::vector<int64_t> brokers = {};  // those that are registered
};

class Watcher {
 public:
  // Begins at once. `brokers` holds "host:port" by id. `members` and `timeline`
  // must outlive it.
  Watcher(Stage& members, std::map<int, std::string> brokers, std::string topic,
          const Timeline& timeline);
  Watcher(const Watcher&) = delete;
  Watcher& operator=(const Watcher&) = delete;
  ~Watcher();

  // What every broker said last; empty before it was asked.
  std::map<int, BrokerLook> Brokers() const;

  // Discards the lanes and samples.
  void Reset();
  // Copies the lanes and samples since the last Reset() into `act`.
  void CopyTo(ActFacts& act) const;

 private:
  void Run();
  void Poll();

  Stage& members_;
  const std::map<int, std::string> brokers_;
  const std::string topic_;
  const Timeline& timeline_;
  mutable std::mutex mutex_;
  std::condition_variable stop_;
  bool stopping_ = false;
  std::vector<Lane> member_lanes_;
  std::vector<Lane> broker_lanes_;
  std::vector<MetadataSample> samples_;
  std::map<int, BrokerLook> last_;
  std::thread thread_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_OUTAGE_WATCHER_H_
