// SessionWorkload: a workload whose clients all do alike, each with a session,
// a number and a history of its own.
//
// A client that writes is soon stuck at a member that is cut off, or leaves it.
// A workload can therefore give each member a reader: a client that stays with
// that member and never writes.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_SESSION_WORKLOAD_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_SESSION_WORKLOAD_H_

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "coord/base/seeded_random.h"
#include "coord/client/session.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/json_lines.h"
#include "tests/faults/links/node.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/clients.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/outcome.h"
#include "tests/faults/workloads/steady_session.h"
#include "tests/faults/workloads/workload.h"

namespace quorate::faults {

struct Nothing {};

enum class Readers { kNone, kAtEachMember };

// `Records` is one of the checkers' histories; `Memory` is what else a client
// remembers from turn to turn.
template <typename Records, typename Memory = Nothing>
class SessionWorkload : public Workload {
 public:
  SessionWorkload(Setting given, int clients, double turns_per_second,
                  Readers readers = Readers::kNone)
      : Workload(std::move(given)),
        count_(clients),
        turns_per_second_(turns_per_second),
        readers_(readers) {}

  absl::Status Prepare() final {
    const absl::Status made = MakeRoot();
    if (!made.ok()) return made;
    const auto session = client::Session::Open(LastOptions());
    return session.ok() ? Furnish(**session) : session.status();
  }

  void Start() override {
    began_ = Now();
    for (int i = 0; i < count_; ++i) AddClient(kClients);
    if (readers_ == Readers::kNone) return;
    // Members may join at any time.
    reader_starter_.Add(2, [this, known = std::set<Node>()]() mutable {
      for (const Node member : setting().site.Members()) {
        if (known.insert(member).second) AddClient(member);
      }
    });
  }

  void Stop() override {
    reader_starter_.Stop();
    clients_.Stop();
    for (const std::unique_ptr<Client>& client : all_) {
      Collect(*client);
      client->session.End();
    }
  }

  absl::Status Finish() final {
    const auto session = client::Session::Open(LastOptions());
    return session.ok() ? ReadAll(**session) : session.status();
  }

  std::string History() const final { return ToJson(records_); }

 protected:
  struct Client {
    SteadySession session;
    SeededRandom random;
    // Changes when it cannot know what became of a call: that may still take
    // effect, and nobody has two calls under way.
    int number = 0;
    Node member = kClients;  // of a reader
    Records records = {};
    Memory memory = {};

    bool is_reader() const { return member != kClients; }
  };

  // Makes what must be there before the clients begin.
  virtual absl::Status Furnish(client::Session& session) = 0;
  // One operation, recorded in `client`; on the client's own thread.
  virtual void Turn(client::Session& session, Client& client) = 0;
  // Calls Turn() if there is a session. Clients of another protocol override
  // it.
  virtual void TakeTurn(Client& client) {
    client::Session* session = client.session.Get();
    if (session != nullptr) Turn(*session, client);
  }
  // Moves a client's records to records_, after its last turn.
  virtual void Collect(Client& client) = 0;
  // The last reads, recorded in records_.
  virtual absl::Status ReadAll(client::Session& session) = 0;

  // Ends a call of `client` that has returned with `status`.
  Outcome End(Client& client, Call& call, const absl::Status& status) {
    return End(client, call, OutcomeOf(status));
  }
  Outcome End(Client& client, Call& call, Outcome outcome) {
    call.End(outcome, Now());
    call.member = client.member;
    tally_.Add(call.called, call.returned, call.outcome);
    if (call.outcome == Outcome::kUnknown && !client.is_reader()) {
      client.number = NewClient();
    }
    return call.outcome;
  }
  Micros began() const { return began_; }  // Start()

  Records records_;

 private:
  // Adds a reader at `member`, or an ordinary client for kClients.
  void AddClient(Node member) {
    const auto options = [this, member] {
      return member == kClients ? Options() : OptionsAt(member);
    };
    all_.push_back(absl::WrapUnique(
        new Client{.session = SteadySession(options),
                   .random = SeededRandom(setting().seed + all_.size()),
                   .number = NewClient(),
                   .member = member}));
    clients_.Add(Paced(turns_per_second_), [this, client = all_.back().get()] {
      if (client->is_reader() && setting().site.PidOf(client->member) == 0) {
        client->session.End();
      } else {
        TakeTurn(*client);
      }
    });
  }

  const int count_;
  const double turns_per_second_;
  const Readers readers_;
  Micros began_ = 0;
  std::vector<std::unique_ptr<Client>> all_;
  Clients clients_;
  Clients reader_starter_;  // last: its thread adds to the two above
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_SESSION_WORKLOAD_H_
