// ZooKeeper's clients watch one znode, and read it again when it has changed.
// With many clients and a large znode, they are a herd.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/watched_reads.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/append.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/session_workload.h"
#include "tests/faults/workloads/zookeeper_session.h"

namespace quorate::faults {
namespace {

constexpr int kTurnsPerSecond = 10;

struct Crowd {
  int clients = 0;
  size_t data_bytes = 0;
  // In so many turns, on average, one of the clients changes the znode, and
  // each of them reads it without having been notified.
  uint64_t period_turns = 0;
  Readers readers = Readers::kNone;
};

class ZooKeeperWatches final
    : public SessionWorkload<WatchedReadHistory, ZooKeeperSession> {
 public:
  ZooKeeperWatches(Setting given, const Crowd& crowd)
      : SessionWorkload(std::move(given), crowd.clients, kTurnsPerSecond,
                        crowd.readers),
        crowd_(crowd),
        data_(crowd.data_bytes, 'x') {}

  Verdict Check(const Circumstances& /*circumstances*/) override {
    return CheckWatchedReads(records_);
  }

 private:
  absl::Status Furnish(client::Session& session) override {
    return session.Write(client::SetData{.path = root(), .data = data_})
        .status();
  }

  void TakeTurn(Client& client) override {
    ZooKeeperSession& session = client.memory;
    if (!session.Connect(setting().site, tally_, client.member)) return;
    auto& reads = client.records.operations;
    WatchedRead read = {.call = Call::By(client.number, Now()),
                        .session = session.id()};
    if (!client.is_reader() &&
        client.random.Below(crowd_.period_turns * crowd_.clients) == 0) {
      End(client, read.call,
          session
              .Do({.path = root(),
                   .action = RegisterAction::kSet,
                   .expected_version = -1,
                   .value = data_})
              .outcome);
    } else if (reads.empty() || reads.back().events != session.events() ||
               client.random.Below(crowd_.period_turns) == 0) {
      const ZooKeeperReply reply = session.ReadAndWatch(root());
      read.version = reply.version;
      read.events = reply.events;
      if (End(client, read.call, reply.outcome) == Outcome::kOk)
        reads.push_back(read);
    }
  }

  void Turn(client::Session& /*session*/, Client& /*client*/) override {}

  void Collect(Client& client) override {
    Append(std::move(client.records.operations), records_.operations);
    client.memory.Close();
  }

  absl::Status ReadAll(client::Session& session) override {
    return session.Exists(root()).status();
  }

  const Crowd crowd_;
  const std::string data_;
};

}  // namespace

std::unique_ptr<Workload> MakeZooKeeperWatches(Setting setting) {
  return std::make_unique<ZooKeeperWatches>(
      std::move(setting),
      Crowd{
          .clients = 4, .period_turns = 3, .readers = Readers::kAtEachMember});
}

std::unique_ptr<Workload> MakeZooKeeperHerd(Setting setting) {
  return std::make_unique<ZooKeeperWatches>(
      std::move(setting),
      Crowd{.clients = 100, .data_bytes = 200'000, .period_turns = 30});
}

}  // namespace quorate::faults
