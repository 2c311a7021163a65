// SteadyClients: clients that do all that they can to keep their sessions.
//
// Like real ones, they ping, give up a connection that does not answer, and try
// the members in turn. An expired session violates "keeps_session". They
// replace the members' front ends.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_STEADY_CLIENTS_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_STEADY_CLIENTS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>

#include "coord/replica/client_message.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/member/ensemble.h"

namespace quorate::simulation {

class SteadyClients {
 public:
  // `ensemble` must have begun, and must outlive this.
  explicit SteadyClients(Ensemble& ensemble);

  void Add(int32_t session_ms, bool is_fenced, bool writes);
  // Lets each client act once.
  void Act();
  bool AreAllConnected() const;

  // Sends a write without a session to a running member.
  void SendProbe(int member, size_t bytes);
  void SendProbe(int member, const tree::RequestBody& body);
  // Probes sent so far no longer count for HasProbeSucceeded().
  void ForgetProbes();
  bool HasProbeSucceeded() const { return has_probe_succeeded_; }

 private:
  struct Client {
    replica::Hello hello;
    bool writes = false;
    int member = 0;
    replica::ConnectionId connection;  // none: it is to connect
    bool is_welcome = false;
    bool is_waiting = false;
    int64_t last_request_id = 0;
    size_t untaken_bytes = 0;
    Micros asked_at = 0;
  };

  void Receive(const replica::Delivery& delivery);
  void Connect(Client& client);
  void Leave(Client& client);
  void Ask(Client& client);

  Ensemble& ensemble_;
  EnsembleWorld& world_ = ensemble_.world();
  std::deque<Client> clients_;
  std::map<replica::ConnectionId, Client*> by_connection_;
  std::set<replica::ConnectionId> probes_;
  bool has_probe_succeeded_ = false;
  uint64_t last_connection_ = 0;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_STEADY_CLIENTS_H_
