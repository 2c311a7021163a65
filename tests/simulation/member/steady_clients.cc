#include "tests/simulation/member/steady_clients.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/replica/replica.h"
#include "coord/tree/error.h"

namespace quorate::simulation {

SteadyClients::SteadyClients(Ensemble& ensemble) : ensemble_(ensemble) {
  for (int i = 0; i < ensemble_.size(); ++i) {
    ensemble_.member(i).SetFrontEnd(
        [this](const replica::Delivery& delivery) { Receive(delivery); });
  }
}

void SteadyClients::Add(int32_t session_ms, bool is_fenced, bool writes) {
  Client& client = clients_.emplace_back();
  client.hello.password =
      absl::StrCat("password", 10'000'000 + clients_.size());
  client.hello.timeout_ms = session_ms;
  client.hello.fenced = is_fenced;
  client.writes = writes;
  client.member = static_cast<int>(clients_.size());
}

void SteadyClients::Act() {
  for (Client& client : clients_) {
    const Micros session = client.hello.timeout_ms * kMillisecond;
    const Micros waited = world_.now() - client.asked_at;
    const Micros timeout = client.is_welcome ? session * 2 / 3 : session / 3;
    if (client.connection.IsNone()) {
      Connect(client);
    } else if (!ensemble_.member(client.member).running() ||
               (client.is_waiting && waited > timeout)) {
      Leave(client);
    } else if (!client.is_waiting && waited >= kSecond) {
      Ask(client);
    }
  }
}

bool SteadyClients::AreAllConnected() const {
  return std::ranges::all_of(clients_, &Client::is_welcome);
}

void SteadyClients::Connect(Client& client) {
  client.member = (client.member + 1) % ensemble_.size();
  if (!ensemble_.member(client.member).running()) return;
  client.connection = {++last_connection_};
  client.is_waiting = true;
  client.untaken_bytes = 0;
  client.asked_at = world_.now();
  by_connection_[client.connection] = &client;
  ensemble_.member(client.member).Feed([&](replica::Replica& replica) {
    replica.Connect(client.connection, client.hello);
  });
}

void SteadyClients::Leave(Client& client) {
  const replica::ConnectionId connection = std::exchange(client.connection, {});
  by_connection_.erase(connection);
  client.is_welcome = false;
  if (!ensemble_.member(client.member).running()) return;
  ensemble_.member(client.member).Feed([&](replica::Replica& replica) {
    replica.Disconnect(connection);
  });
}

void SteadyClients::Ask(Client& client) {
  replica::ClientRequest request = {.body = replica::Ping()};
  if (client.writes) {
    request.body = replica::WriteRequest{client.last_request_id + 1,
                                         client.last_request_id,
                                         tree::SetDataRequest{"/", "steady"}};
  }
  client.is_waiting = true;
  client.asked_at = world_.now();
  ensemble_.member(client.member).Feed([&](replica::Replica& replica) {
    replica.Sent(client.connection, std::exchange(client.untaken_bytes, 0));
    replica.Submit(client.connection, request);
  });
}

void SteadyClients::SendProbe(int member, size_t bytes) {
  SendProbe(member, tree::SetDataRequest{"/", std::string(bytes, 'x')});
}

void SteadyClients::SendProbe(int member, const tree::RequestBody& body) {
  const replica::ConnectionId call = {++last_connection_};
  probes_.insert(call);
  const replica::WriteRequest write = {.body = body};
  ensemble_.member(member).Feed([&](replica::Replica& replica) {
    replica.SubmitCall(call, {}, {}, {.body = write});
  });
}

void SteadyClients::ForgetProbes() {
  probes_.clear();
  has_probe_succeeded_ = false;
}

void SteadyClients::Receive(const replica::Delivery& delivery) {
  const auto* reply = std::get_if<replica::Reply>(&delivery.message);
  if (reply != nullptr && probes_.erase(delivery.connection) > 0) {
    has_probe_succeeded_ |= reply->status.ok();
    return;
  }
  const auto found = by_connection_.find(delivery.connection);
  if (found == by_connection_.end()) return;
  Client& client = *found->second;
  client.untaken_bytes += replica::SizeOf(delivery.message);
  if (reply != nullptr) {
    client.is_waiting = false;
    if (client.writes && !reply->not_taken) ++client.last_request_id;
  } else if (const auto* welcome =
                 std::get_if<replica::Welcome>(&delivery.message)) {
    client.hello.session = welcome->session;
    client.last_request_id = welcome->last_request_id;
    client.is_welcome = true;
    client.is_waiting = false;
  } else if (const auto* goodbye =
                 std::get_if<replica::Goodbye>(&delivery.message)) {
    if (tree::ErrorCodeOf(goodbye->status) ==
        tree::ErrorCode::kSessionExpired) {
      world_.Report("keeps_session",
                    absl::StrCat("a session of ", client.hello.timeout_ms,
                                 " ms has expired while its client called"));
    }
    by_connection_.erase(found);
    client.connection = {};
    client.is_welcome = false;
  }
}

}  // namespace quorate::simulation
