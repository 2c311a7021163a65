// ZooKeeperSession: a session of ZooKeeper's own C client with all members in
// its connect string, and the next session when that one is over.
//
// The client never resends, so a request whose connection ends has an unknown
// outcome. Not thread-safe.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_ZOOKEEPER_SESSION_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_ZOOKEEPER_SESSION_H_

#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/registers.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/tally.h"

struct _zhandle;  // NOLINT(bugprone-reserved-identifier): the C client's name

namespace quorate::faults {

struct ZooKeeperReply {
  Outcome outcome = Outcome::kUnknown;
  RegisterAnswer answer = RegisterAnswer::kDone;
  std::string text =
      {};                // the data that was read, or the path that was created
  int32_t version = -1;  // of a read or a set
};

class ZooKeeperSession {
 public:
  using Pending = std::future<ZooKeeperReply>;

  // Returns whether there is a connection, without waiting for one. Counts in
  // `tally` if the session has moved to another member since the last call.
  bool Connect(const Site& site, Tally& tally);

  // All of these require that Connect() has just returned true.
  int64_t id() const;
  // A read is a sync followed by a local read.
  ZooKeeperReply Do(const RegisterOperation& operation);
  Pending CreateSequential(const std::string& path);

  // Gives up the session if there is no reply within ten seconds.
  ZooKeeperReply Await(Pending pending);

 private:
  struct Close {
    void operator()(_zhandle* handle) const;
  };

  std::unique_ptr<_zhandle, Close> handle_;
  Micros give_up_at_ = 0;           // unless it is connected by then
  std::optional<uint64_t> member_;  // address and port of the last connection
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_ZOOKEEPER_SESSION_H_
