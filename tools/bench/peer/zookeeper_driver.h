// ZooKeeperDriver: sessions with ZooKeeper by its own protocol, many on a
// thread: one socket each, one epoll for all, and one write for all requests
// that are queued.

#ifndef QUORATE_TOOLS_BENCH_PEER_ZOOKEEPER_DRIVER_H_
#define QUORATE_TOOLS_BENCH_PEER_ZOOKEEPER_DRIVER_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tools/bench/driver.h"

namespace quorate::tools {

struct ZooKeeperDriverOptions {
  std::vector<std::string> endpoints;  // "127.0.0.1:2181"; sessions take turns
  int32_t session_timeout_ms = 10'000;
  // Not empty: every other operation of a multi creates a znode whose path
  // begins like this. A session deletes its znodes before it closes.
  std::string created_prefix;
  // A watch also covers these znodes, and a set also changes them, in one txn.
  // The events of such a txn count as one.
  std::vector<std::string> also_watched;
};

// A linearizable read is a sync() and a read behind it. A session whose
// connection breaks is resumed at the next member, as ZooKeeper's clients do.
DriverFactory MakeZooKeeperDrivers(const ZooKeeperDriverOptions& options);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_PEER_ZOOKEEPER_DRIVER_H_
