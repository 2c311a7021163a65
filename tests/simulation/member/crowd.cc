#include "tests/simulation/member/crowd.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/replica/client_message.h"
#include "coord/replica/replica.h"
#include "coord/tree/acl.h"
#include "tests/simulation/member/ensemble.h"
#include "tests/simulation/member/ensemble_options.h"

namespace quorate::simulation {
namespace {

using replica::Replica;

constexpr Micros kStep = 50 * kMillisecond;
constexpr Micros kLength = 12 * kSecond;
constexpr Micros kAnswerBound = kSecond;
constexpr Micros kExpiryBound = kSecond;
constexpr int32_t kDyingSessionMs = 3'000;
constexpr int kLargeZnodes = 8;
constexpr size_t kLargeBytes = 300'000;
constexpr size_t kSmallBytes = 100'000;

enum class Kind : uint8_t {
  kHealthy,  // asks for little, and takes every answer at once
  kFrozen,   // asks for much and pings, but takes nothing
  kSlow,     // asks for much, and takes it byte by byte
  kDying,    // holds a lock, and falls silent with its connection open
};

struct Client {
  Kind kind = Kind::kHealthy;
  int member = 0;
  bool is_fenced = false;
  Micros dies_at = 0;

  replica::ConnectionId connection = {};  // none: it is to connect
  bool is_welcome = false;
  int64_t writes = 0;
  int unanswered = 0;
  std::deque<size_t> untaken = {};  // the sizes of messages
  Micros asked_at = 0;
  Micros answered_at = 0;
  bool has_lock = false;
  bool has_lost_lock = false;
};

EnsembleOptions CrowdOptions(uint64_t seed) {
  EnsembleOptions options;
  options.seed = seed;
  options.member.log.segment_bytes = 4 << 20;
  options.member.replica.zookeeper_address = "0.0.0.0:2181";
  options.member.replica.max_unsent_bytes = 3 * kLargeBytes;
  return options;
}

tree::CreateRequest Create(std::string path, size_t bytes,
                           tree::CreateMode mode) {
  return {std::move(path), std::string(bytes, 'x'), tree::OpenAcl(), mode};
}

class Crowd {
 public:
  Crowd(uint64_t seed, CrowdSabotage sabotage)
      : ensemble_(CrowdOptions(seed)), sabotage_(sabotage) {}

  CrowdResult Run() {
    ensemble_.Begin();
    for (int i = 0; i < ensemble_.size(); ++i) {
      ensemble_.member(i).SetFrontEnd(
          [this](const replica::Delivery& delivery) { Receive(delivery); });
    }
    Wait(5 * kSecond);
    Furnish();
    AddClients(Kind::kHealthy, 6);
    AddClients(Kind::kFrozen, world_.random.Between(0, 60));
    AddClients(Kind::kSlow, world_.random.Between(0, 30));
    AddClients(Kind::kDying, 6);
    for (const Micros end = world_.now() + kLength;
         world_.now() < end && world_.violations.empty(); Wait(kStep)) {
      for (Client& client : clients_) Act(client);
    }
    result_.violations = world_.violations;
    return result_;
  }

 private:
  void Wait(Micros time) { world_.scheduler.RunUntil(world_.now() + time); }

  void Furnish() {
    for (int i = 0; i <= kLargeZnodes; ++i) {
      const bool is_small = i == kLargeZnodes;
      const replica::WriteRequest write = {
          .body = Create(is_small ? "/small" : absl::StrCat("/", i),
                         is_small ? kSmallBytes : kLargeBytes,
                         tree::CreateMode::kPersistent)};
      ensemble_.member(0).Feed([&](Replica& replica) {
        replica.SubmitCall({++last_connection_}, {}, {}, {.body = write});
      });
      Wait(kStep);
    }
  }

  void AddClients(Kind kind, int64_t count) {
    for (; count > 0; --count) {
      clients_.push_back(
          {.kind = kind,
           .member = static_cast<int>(world_.random.Below(3)),
           .is_fenced = world_.OneIn(2),
           .dies_at = world_.now() + world_.random.Between(1, 5) * kSecond});
    }
  }

  void Receive(const replica::Delivery& delivery) {
    const auto found = by_connection_.find(delivery.connection);
    if (found == by_connection_.end()) return;
    Client& client = *found->second;
    client.untaken.push_back(replica::SizeOf(delivery.message));
    if (const auto* reply = std::get_if<replica::Reply>(&delivery.message)) {
      --client.unanswered;
      client.answered_at = world_.now();
      if (client.kind != Kind::kHealthy) return;
      ++result_.healthy_answers;
      if (!reply->status.ok()) {
        world_.Report("isolation", reply->status.ToString());
      }
    } else if (const auto* goodbye =
                   std::get_if<replica::Goodbye>(&delivery.message)) {
      if (client.kind == Kind::kHealthy) {
        world_.Report("isolation", goodbye->status.ToString());
      }
      if (goodbye->is_too_slow) ++result_.stalled_clients_closed;
      by_connection_.erase(found);
      if (client.kind != Kind::kDying) client.connection = {};
    } else {
      client.is_welcome = true;
    }
  }

  // A client that was closed comes back, and does the same again.
  void Connect(Client& client) {
    client = {.kind = client.kind,
              .member = client.member,
              .is_fenced = client.is_fenced,
              .dies_at = client.dies_at,
              .connection = {++last_connection_}};
    by_connection_[client.connection] = &client;
    replica::Hello hello;
    hello.password = absl::StrCat("password", 10'000'000 + last_connection_);
    hello.timeout_ms = client.kind == Kind::kDying ? kDyingSessionMs : 30'000;
    hello.fenced = hello.reports_partial_messages = client.is_fenced;
    ensemble_.member(client.member).Feed([&](Replica& replica) {
      replica.Connect(client.connection, hello);
    });
  }

  void Ask(Client& client, decltype(replica::ClientRequest::body) body) {
    ++client.unanswered;
    client.asked_at = world_.now();
    ensemble_.member(client.member).Feed([&](Replica& replica) {
      replica.Submit(client.connection, {.body = std::move(body)});
    });
  }
  void Read(Client& client, std::string path) {
    Ask(client, replica::ReadRequest{true, replica::GetData{std::move(path)}});
  }
  void Write(Client& client, tree::RequestBody body) {
    const int64_t number = ++client.writes;
    Ask(client, replica::WriteRequest{number, number - 1, std::move(body)});
  }

  // Takes `count` whole messages, and a part of the next.
  void Take(Client& client, size_t count) {
    size_t bytes = 0;
    for (; count > 0 && !client.untaken.empty(); --count) {
      bytes += client.untaken.front();
      client.untaken.pop_front();
    }
    ensemble_.member(client.member).Feed([&](Replica& replica) {
      replica.Sent(client.connection, bytes);
    });
  }

  void Act(Client& client) {
    if (client.connection.IsNone()) {
      Connect(client);
    } else if (client.is_welcome && client.kind == Kind::kHealthy) {
      ActHealthy(client);
    } else if (client.is_welcome && client.kind == Kind::kDying) {
      ActDying(client);
    } else if (client.is_welcome) {
      ActStalled(client);
    }
  }

  void ActHealthy(Client& client) {
    if (sabotage_ != CrowdSabotage::kHideProgress) Take(client, SIZE_MAX);
    if (client.unanswered > 0) {
      if (world_.now() - client.asked_at <= kAnswerBound) return;
      world_.Report("isolation", "a healthy client has waited for a second");
    } else if (world_.OneIn(2)) {
      Read(client, "/small");
    } else if (world_.OneIn(4)) {
      Write(client, tree::SetDataRequest{"/", "small"});
    } else {
      Ask(client, replica::Ping());
    }
  }

  void ActStalled(Client& client) {
    if (client.kind == Kind::kSlow) Take(client, world_.OneIn(60) ? 1 : 0);
    if (client.unanswered < 3) {
      Read(client, absl::StrCat("/", world_.random.Below(kLargeZnodes)));
    } else if (world_.OneIn(40)) {
      Ask(client, replica::Ping());
    }
  }

  void ActDying(Client& client) {
    const std::string lock = absl::StrCat("/lock", client.connection.value);
    if (client.writes == 0) {
      Write(client, Create(lock, 0, tree::CreateMode::kEphemeral));
    } else if (world_.now() < client.dies_at) {
      Take(client, SIZE_MAX);
      Ask(client, replica::Ping());
    } else if (client.asked_at < client.dies_at) {
      Read(client, "/small");  // its last word
    } else if (sabotage_ == CrowdSabotage::kKeepDeadAlive) {
      ensemble_.member(client.member).Feed([&](Replica& replica) {
        replica.KeepAlive(client.connection);
      });
      Take(client, 0);
    }
    CheckLock(client, lock);
  }

  // A client counts on its session from its last answer on.
  void CheckLock(Client& client, const std::string& lock) {
    const tree::Tree& tree =
        ensemble_.member(client.member).replica().state().tree();
    const Micros timeout = kDyingSessionMs * kMillisecond;
    if (tree.Find(lock) != nullptr) {
      client.has_lock = true;
      if (world_.now() >
          client.asked_at + kAnswerBound + timeout + kExpiryBound) {
        world_.Report("ends_on_time", lock + " has outlived its session");
      }
    } else if (client.has_lock && !std::exchange(client.has_lost_lock, true)) {
      ++result_.sessions_ended;
      if (world_.now() + kStep < client.answered_at + timeout) {
        world_.Report("ends_on_time", lock + " has gone too early");
      }
    }
  }

  Ensemble ensemble_;
  EnsembleWorld& world_ = ensemble_.world();
  const CrowdSabotage sabotage_;
  std::deque<Client> clients_;
  std::map<replica::ConnectionId, Client*> by_connection_;
  uint64_t last_connection_ = 0;
  CrowdResult result_;
};

}  // namespace

CrowdResult RunCrowd(uint64_t seed, CrowdSabotage sabotage) {
  return std::make_unique<Crowd>(seed, sabotage)->Run();
}

}  // namespace quorate::simulation
