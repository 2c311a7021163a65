// ZooKeeperSession: a session of ZooKeeper's own C client with all members in
// its connect string, and the next session when that one is over.
//
// The client never resends, so a request whose connection ends has an unknown
// outcome. Not thread-safe.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_ZOOKEEPER_SESSION_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_ZOOKEEPER_SESSION_H_

#include <atomic>
#include <cstdint>
#include <future>
#include <map>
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
  int64_t events = 0;    // of ReadAndWatch(): events() when the reply arrived
};

class ZooKeeperSession {
 public:
  static constexpr int kTimeoutMs = 6'000;  // as in Workload::Options()

  using Pending = std::future<ZooKeeperReply>;

  // Returns whether there is a connection, without waiting for one. Counts in
  // `tally` if the session has moved to another member since the last call.
  // If `only` is a member, a new session connects to no other.
  bool Connect(const Site& site, Tally& tally, Node only = kClients);

  // All of these require that Connect() has just returned true.
  int64_t id() const;
  std::string password() const;
  // A read is a sync followed by a local read.
  ZooKeeperReply Do(const RegisterOperation& operation);
  Pending CreateSequential(const std::string& path);
  ZooKeeperReply CreateEphemeral(const std::string& path);
  ZooKeeperReply ReadAndWatch(const std::string& path);
  // Sets the data of these paths in one multi. If `fails`, it ends with a check
  // that cannot hold.
  ZooKeeperReply SetAll(const std::map<std::string, std::string>& values,
                        bool fails);

  // Counts the notifications of all sessions so far.
  int64_t events() const { return *events_; }
  // Asks to end the session, which expires if the request is lost.
  void Close() { handle_.reset(); }
  // Returns true if a member refuses to resume this session, which is the only
  // proof of its end: the C client does not report the answer to a close. Asks
  // again to end a session that it can resume.
  static bool HasEnded(const Site& site, int64_t id,
                       const std::string& password);

  // Gives up the session if there is no reply within ten seconds.
  ZooKeeperReply Await(Pending pending);

 private:
  struct Closer {
    void operator()(_zhandle* handle) const;
  };

  std::unique_ptr<std::atomic<int64_t>> events_ =
      std::make_unique<std::atomic<int64_t>>(0);
  std::unique_ptr<_zhandle, Closer> handle_;
  Micros give_up_at_ = 0;           // unless it is connected by then
  std::optional<uint64_t> member_;  // address and port of the last connection
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_ZOOKEEPER_SESSION_H_
