// Ephemerals: client processes hold one each and are killed or leave, while
// others look whether they are there.

#include "tests/faults/checkers/ephemerals.h"

#include <signal.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "coord/base/seeded_random.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/promptness.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/append.h"
#include "tests/faults/workloads/clients.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/holder.h"
#include "tests/faults/workloads/session_workload.h"
#include "tests/faults/workloads/stalled_clients.h"
#include "tests/faults/workloads/workload.h"
#include "tests/faults/workloads/zookeeper_session.h"
#include "tools/cluster/process.h"
#include "tools/common/atomic_file.h"
#include "tools/common/certificate_files.h"

namespace quorate::faults {
namespace {

constexpr int kHolders = 2;
constexpr size_t kMaxTaleBytes = 1 << 20;
// Looked at: the last so many znodes.
constexpr int64_t kRecent = 8;
// How late a session may end when all is calm: members look at their sessions
// now and then, and share two cores with everybody.
constexpr Micros kBound = 5'000'000;

class Ephemerals : public SessionWorkload<EphemeralHistory> {
 public:
  // With `uses_zookeeper`, the holders are ZooKeeper's C client.
  Ephemerals(Setting given, bool uses_zookeeper)
      : SessionWorkload(std::move(given), 2, 10),
        uses_zookeeper_(uses_zookeeper) {}

  void Start() override {
    for (int i = 0; i < Paced(kHolders); ++i) {
      const auto random = std::make_shared<SeededRandom>(
          setting().seed + 1'000 + static_cast<uint64_t>(i));
      holders_.Add(1, [this, random] {
        uses_zookeeper_ ? HoldByZooKeeper(*random) : LiveAndDie(*random);
      });
    }
    SessionWorkload::Start();
  }
  void Stop() override {
    holders_.Stop();
    SessionWorkload::Stop();
    Append(std::exchange(told_.operations, {}), records_.operations);
    Append(std::exchange(told_.sessions, {}), records_.sessions);
  }

  Verdict Check(const Circumstances& circumstances) override {
    records_.unrest = circumstances.unrest;
    return CheckEphemerals(records_, kBound);
  }

 private:
  std::string PathOf(int64_t i) const { return absl::StrCat(root(), "/", i); }

  absl::Status Furnish(client::Session& /*session*/) override {
    return absl::OkStatus();
  }

  // One holder, from its start to its end.
  void LiveAndDie(SeededRandom& random) {
    const int64_t number = ++last_;
    const std::string path = PathOf(number);
    const std::string log =
        absl::StrCat(setting().directory, "/holder-", number);
    std::vector<std::string> arguments =
        tools::TlsArguments(setting().site.ClientTls());
    arguments.insert(
        arguments.begin(),
        {kHoldVerb, "--endpoints",
         absl::StrJoin(setting().site.MemberEndpoints(), ","), "--path", path});
    const auto process = tools::ChildProcess::Start(
        {.executable = std::filesystem::read_symlink("/proc/self/exe"),
         .arguments = arguments,
         .working_directory = setting().directory,
         .log_path = log});
    if (!process.ok()) return;
    holders_.Wait(random.Between(1'500, 6'000));
    const bool leaves = random.Below(3) == 0;
    (void)(leaves ? (*process)->Stop(absl::Seconds(10)) : (*process)->Kill());
    (*process)->Wait(absl::InfiniteDuration());
    const Micros gone = Now();

    HolderTale tale = ReadTale(tools::ReadFile(log, kMaxTaleBytes).value_or(""),
                               path, NewClient());
    for (EphemeralSession& session : tale.sessions) session.silent = gone;
    const std::lock_guard<std::mutex> lock(mutex_);
    Append(std::move(tale.sessions), told_.sessions);
    Append(std::move(tale.operations), told_.operations);
  }

  // The holder's writes prove for how long its session was open.
  void HoldByZooKeeper(SeededRandom& random) {
    ZooKeeperSession client;
    while (!client.Connect(setting().site, tally_)) {
      if (holders_.Wait(50)) return;
    }
    EphemeralSession session = {
        .id = client.id(),
        .timeout = Micros{ZooKeeperSession::kTimeoutMs} * 1'000};
    const std::string password = client.password();
    EphemeralOperation create = {.call = Call::By(NewClient(), Now()),
                                 .action = EphemeralAction::kCreate,
                                 .path = PathOf(++last_),
                                 .session = session.id};
    const Outcome outcome = client.CreateEphemeral(create.path).outcome;
    create.call.End(outcome, Now());
    for (int64_t turns = random.Between(7, 30); turns > 0; --turns) {
      if (holders_.Wait(200)) break;
      if (!client.Connect(setting().site, tally_)) continue;
      if (client.id() != session.id) break;
      const Micros called = Now();
      if (client.SetAll({{root(), ""}}, /*fails=*/false).outcome ==
          Outcome::kOk)
        session.alive = called;
    }
    client.Close();
    if (ZooKeeperSession::HasEnded(setting().site, session.id, password))
      session.closed = Now();
    session.silent = Now();
    const std::lock_guard<std::mutex> lock(mutex_);
    told_.sessions.push_back(session);
    told_.operations.push_back(std::move(create));
  }

  absl::Status Look(client::Session& session, EphemeralOperation& look) {
    const absl::StatusOr<client::Stat> stat = session.Exists(look.path);
    if (stat.ok()) look.session = stat->ephemeral_owner;
    return client::IsError(stat.status(), "NoNode") ? absl::OkStatus()
                                                    : stat.status();
  }

  void Turn(client::Session& session, Client& client) override {
    const int64_t newest = last_;
    EphemeralOperation look = {.call = Call::By(client.number, Now()),
                               .path = PathOf(client.random.Between(
                                   std::max<int64_t>(1, newest - kRecent),
                                   std::max<int64_t>(1, newest)))};
    const absl::Status status = Look(session, look);
    End(client, look.call, status);
    if (status.ok()) client.records.operations.push_back(std::move(look));
  }

  void Collect(Client& client) override {
    Append(std::move(client.records.operations), records_.operations);
  }

  absl::Status ReadAll(client::Session& session) override {
    const int number = NewClient();
    for (int64_t i = 1; i <= last_; ++i) {
      EphemeralOperation look = {.call = Call::By(number, Now()),
                                 .path = PathOf(i)};
      const absl::Status status = Look(session, look);
      if (!status.ok()) return status;
      look.call.End(Outcome::kOk, Now());
      records_.operations.push_back(std::move(look));
    }
    return absl::OkStatus();
  }

  const bool uses_zookeeper_;
  Clients holders_;
  std::atomic<int64_t> last_ = 0;  // znode
  std::mutex mutex_;
  EphemeralHistory told_;  // by holders
};

// The same beside stalled clients, which all use one member. Healthy clients of
// ZooKeeper's protocol write and read there and elsewhere, and are timed.
class Stalls final : public Ephemerals {
 public:
  explicit Stalls(Setting given)
      : Ephemerals(std::move(given), /*uses_zookeeper=*/false),
        stalled_(root() + "/large", setting().seed) {}

  void Start() override {
    Ephemerals::Start();
    others_.Add(Paced(40), [this] {
      const auto endpoints = setting().site.ZooKeeperEndpoints();
      if (!endpoints.empty()) stalled_.TakeTurn(endpoints.front());
    });
    for (Healthy& client : healthy_) {
      others_.Add(Paced(5), [this, &client] { WriteAndRead(client); });
    }
  }
  void Stop() override {
    others_.Stop();
    stalled_.CloseAll();
    for (Healthy& client : healthy_) client.session.Close();
    Ephemerals::Stop();
  }

  Verdict Check(const Circumstances& circumstances) override {
    // First the data, which a missed deadline must not hide.
    Verdict verdict = Ephemerals::Check(circumstances);
    for (const Healthy& client : healthy_) {
      if (!verdict.ok()) break;
      verdict =
          CheckPromptness(client.calls, circumstances.unrest, kAnswerBound);
    }
    return verdict;
  }

 private:
  // The promise is one second, but here all share two cores. ZooKeeper's client
  // gives up its connection after four.
  static constexpr Micros kAnswerBound = 3'500'000;

  struct Healthy {
    ZooKeeperSession session;
    std::vector<Call> calls;
  };

  absl::Status Furnish(client::Session& session) override {
    return session
        .Write(client::Create{.path = root() + "/large",
                              .data = std::string(500'000, 'x')})
        .status();
  }

  void WriteAndRead(Healthy& client) {
    if (!client.session.Connect(setting().site, tally_)) return;
    Call call = Call::By(0, Now());
    const ZooKeeperReply reply =
        client.calls.size() % 2 == 0
            ? client.session.SetAll({{root(), std::string(40'000, 'x')}},
                                    /*fails=*/false)
            : client.session.ReadAndWatch(root());
    call.End(reply.outcome, Now());
    tally_.Add(call.called, call.returned, call.outcome);
    client.calls.push_back(call);
  }

  StalledClients stalled_;
  std::array<Healthy, 6> healthy_;
  Clients others_;  // last: its threads use what is above
};

}  // namespace

std::unique_ptr<Workload> MakeZooKeeperStalls(Setting setting) {
  return std::make_unique<Stalls>(std::move(setting));
}

std::unique_ptr<Workload> MakeEphemerals(Setting setting) {
  return absl::make_unique<Ephemerals>(std::move(setting), false);
}

std::unique_ptr<Workload> MakeZooKeeperEphemerals(Setting setting) {
  return absl::make_unique<Ephemerals>(std::move(setting), true);
}

}  // namespace quorate::faults
