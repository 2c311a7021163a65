#include "coord/zookeeper/port.h"

#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <set>
#include <thread>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "coord/credential/digest.h"
#include "coord/host/disk/background.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/idle_connections.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/process_stats.h"
#include "coord/runtime/random_bits.h"
#include "coord/runtime/rate_limiter.h"
#include "coord/runtime/tls/access.h"
#include "coord/version/version.h"
#include "coord/zookeeper/client_socket.h"
#include "coord/zookeeper/delivery_queue.h"
#include "coord/zookeeper/machine.h"
#include "coord/zookeeper/protocol/dumps.h"
#include "coord/zookeeper/protocol/words.h"
#include "coord/zookeeper/tls_context.h"

namespace quorate::zookeeper {
namespace {

using asio::ip::tcp;
using replica::ConnectionId;

// How much of the large outputs is written before the sockets are polled again.
constexpr size_t kMaxBytesInRound = size_t{1} << 20;
// After this time without a handshake, a connection yields its address's place.
constexpr int64_t kYieldPlaceMs = 1'000;
// How many socket events are handled before their requests go to the replica.
constexpr int kMaxEventsInRound = 256;
// How many turns of the replica this thread may run itself after a round.
constexpr int kMaxReplicaTurns = 4;
constexpr unsigned kMaxHandshakeThreads = 8;
constexpr auto kReclaimPeriod = std::chrono::milliseconds(100);
constexpr int64_t kLogPeriodUs = 1'000'000;

// Packages and archives keep the time at which the program was built.
absl::Time BuildTime() {
  struct stat program = {};
  (void)stat("/proc/self/exe", &program);
  return absl::FromTimeT(program.st_mtime);
}

absl::StatusOr<std::unique_ptr<Listener>> OpenListener(
    absl::string_view flag, const server::HostPort& address) {
  absl::StatusOr<std::unique_ptr<Listener>> listener = Listener::Open(address);
  if (listener.ok()) return listener;
  return absl::UnavailableError(
      absl::StrCat(flag, ": ", listener.status().message()));
}

class AsioPort final : public Port, private ClientSocket::Owner {
 public:
  AsioPort(const PortOptions& options, LoginOptions login,
           std::unique_ptr<Listener> listener,
           std::unique_ptr<Listener> secure_listener, rpc::ReplicaHost& host,
           Gatekeeper& gatekeeper, server::Logger& logger)
      : options_(options),
        port_(listener->port()),
        host_(host),
        gatekeeper_(gatekeeper),
        logger_(logger),
        listener_(std::move(listener)),
        secure_listener_(std::move(secure_listener)) {
    if (options.certificates != nullptr) {
      watcher_.emplace(
          options.certificates,
          [](const TlsCredentials&, const TlsCredentials& renewed) {
            return renewed.CheckServable();
          },
          logger);
    }
    context.login = std::move(login);
    context.derives_passwords = options.derives_passwords;
    context.max_frame_bytes = options.max_frame_bytes;
    context.max_outstanding_bytes = options.max_outstanding_bytes;
    context.max_arriving_bytes = options.max_arriving_bytes;
    context.random_bits = &server::RandomBits;
    context.on_reconfig = std::bind_front(&AsioPort::LogReconfig, this);
    idle_timeout = std::chrono::milliseconds(options.idle_timeout_ms);
    if (AsioPort::Credentials() != nullptr) {
      handshakes_.emplace(static_cast<int>(std::clamp(
          std::thread::hardware_concurrency(), 1U, kMaxHandshakeThreads)));
    }
    thread_ = std::thread([this] { Run(); });
    Listen(*listener_, options.tls);
    if (secure_listener_) Listen(*secure_listener_, options.secure_tls);
  }

  ~AsioPort() override { AsioPort::Shutdown(); }

  int port() const override { return port_; }

  std::optional<Stats> stats() override {
    const auto answer = std::make_shared<std::promise<Stats>>();
    std::future<Stats> stats = answer->get_future();
    asio::post(io_, [this, answer] { answer->set_value(context.stats); });
    if (stats.wait_for(std::chrono::seconds(2)) != std::future_status::ready)
      return std::nullopt;
    return stats.get();
  }

  std::optional<Summaries> Describe(const std::string& word) override {
    const auto answer = std::make_shared<std::promise<Summaries>>();
    std::future<Summaries> result = answer->get_future();
    Collect(word, [answer](const Summaries& all) { answer->set_value(all); });
    if (result.wait_for(std::chrono::seconds(2)) != std::future_status::ready)
      return std::nullopt;
    return result.get();
  }

  void Deliver(std::vector<replica::Delivery> deliveries) override {
    if (deliveries_.Push(std::move(deliveries))) {
      asio::post(io_, [this] { DeliverQueued(); });
    }
  }

  void SetMaxFrameBytes(size_t bytes) override {
    asio::post(io_, [this, bytes] { context.max_frame_bytes = bytes; });
  }

  void EndPlaintextConnections() override {
    if (options_.tls != TlsMode::kAsEnsemble) return;
    asio::post(io_, [this] {
      for (const auto& [id, client] : decltype(clients_)(clients_)) {
        if (!client->uses_tls())
          client->Abort(
              absl::UnauthenticatedError("the ensemble now requires TLS"));
      }
    });
  }

  void Shutdown() override {
    if (!thread_.joinable()) return;
    listener_.reset();
    secure_listener_.reset();
    asio::post(io_, [this] {
      while (!clients_.empty())
        clients_.begin()->second->Abort(absl::OkStatus());
      io_.stop();
    });
    thread_.join();
    if (handshakes_) handshakes_->Stop();
  }

 private:
  void Listen(Listener& listener, TlsMode mode) {
    const auto accept = [this, mode](bool uses_tls) -> Listener::Handler {
      return [this, mode, uses_tls](int socket) {
        AddClosableConnection(socket);
        asio::post(io_, [this, mode, uses_tls, socket] {
          Accept(socket, mode, uses_tls);
        });
      };
    };
    listener.Start(accept(false),
                   AsioPort::Credentials() != nullptr ? accept(true) : nullptr);
  }

  void Run() {
    const auto keep_running = asio::make_work_guard(io_);
    while (!io_.stopped()) {
      if (!HasWork()) io_.run_one();
      for (int i = 1; i < kMaxEventsInRound && io_.poll_one() > 0; ++i) {
      }
      WriteLargeOutputs();
      while (const std::optional<ConnectionId> id = context.NextWaiting())
        Find(*id)->Advance();
      PassInputsOn();
      if (!context.waiting.empty()) ReclaimLater();
    }
  }

  bool HasWork() const {
    return !large_outputs_.empty() || !context.inputs.empty() ||
           context.NextWaiting().has_value();
  }

  void ReclaimLater() {
    if (std::exchange(is_reclaim_due_, true)) return;
    reclaim_timer_.expires_after(kReclaimPeriod);
    reclaim_timer_.async_wait([this](const asio::error_code&) {
      is_reclaim_due_ = false;
      context.now_us = MonotonicUs();
      if (!context.waiting.IsBlocked(context.now_ms())) return;
      std::vector<const Connection*> connections;
      connections.reserve(clients_.size());
      for (const auto& [id, client] : clients_) {
        connections.push_back(&client->connection());
      }
      Connection::Reclaim(context, connections,
                          [this](ConnectionId id, const absl::Status& why) {
                            if (const auto client = Find(id))
                              client->Abort(why);
                          });
    });
  }

  void WriteLargeOutputs() {
    for (size_t bytes = 0;
         bytes < kMaxBytesInRound && !large_outputs_.empty();) {
      const std::shared_ptr<ClientSocket> client = Find(large_outputs_.front());
      large_outputs_.pop_front();
      if (client != nullptr) bytes += client->WriteInTurn();
    }
  }

  void PassInputsOn() {
    if (context.inputs.empty()) return;
    std::vector<rpc::ReplicaHost::Work> works;
    works.emplace_back([inputs = std::exchange(context.inputs, {})](
                           replica::Replica& replica) mutable {
      for (ReplicaInput& input : inputs) input.MoveInto(replica);
    });
    host_.Queue(std::move(works));
    // Replies that this thread makes itself need no pass through epoll.
    deliveries_.PromiseToTake();
    host_.RunQueued(kMaxReplicaTurns);
    DeliverQueued();
  }

  void Accept(int descriptor, TlsMode mode, bool uses_tls) {
    tcp::endpoint peer;
    auto size = static_cast<socklen_t>(peer.capacity());
    tcp::socket socket(io_);
    asio::error_code error;
    const bool is_connected = getpeername(descriptor, peer.data(), &size) == 0;
    if (is_connected) socket.assign(peer.protocol(), descriptor, error);
    if (!is_connected || error) {
      close(descriptor);
      return;
    }
    if (!MakePlaceFor(peer.address())) {
      ++context.stats.refused_connections;
      return Log(
          peer,
          absl::ResourceExhaustedError(absl::StrCat(
              "this address already has ", options_.max_connections_per_address,
              " connections; see --zookeeper-max-connections-per-address")));
    }
    ++context.stats.connections;
    const ConnectionId id = {next_id_++};
    per_address_[peer.address()].insert(id);
    Owner& owner = *this;
    const auto client = std::make_shared<ClientSocket>(
        owner, id, std::move(socket), peer,
        uses_tls ? TlsContext().native_handle() : nullptr);
    clients_[id] = client;
    Admission plaintext = {{ToString(peer)}, absl::OkStatus()};
    if (mode == TlsMode::kAsEnsemble ? gatekeeper_.requires_tls()
                                     : mode != TlsMode::kOff) {
      plaintext.verdict = absl::UnauthenticatedError(
          "expected TLS on this port; found a connection without TLS");
    }
    client->Start(plaintext);
  }

  // Returns whether the address may have another connection.
  bool MakePlaceFor(const asio::ip::address& address) {
    const auto found = per_address_.find(address);
    if (found == per_address_.end() ||
        found->second.size() != options_.max_connections_per_address)
      return true;
    for (const ConnectionId id : found->second) {
      const std::shared_ptr<ClientSocket> client = Find(id);
      if (client->connection().state() != Connection::State::kNew ||
          MonotonicMs() - client->accepted_ms() < kYieldPlaceMs)
        continue;
      client->Abort(absl::DeadlineExceededError(
          "the client sent no handshake, and another needs its place"));
      return true;
    }
    return false;
  }

  std::shared_ptr<const TlsCredentials> Credentials() const override {
    return watcher_ ? watcher_->source().current() : gatekeeper_.credentials();
  }

  asio::ssl::context& TlsContext() {
    const auto newest = Credentials();
    if (std::exchange(credentials_, newest) != newest || !tls_)
      tls_ = MakeTlsContext(*newest, options_.client_auth != ClientAuth::kNone);
    return *tls_;
  }

  void RunOnHandshakeThread(HandshakeQueue::Step step) override {
    handshake_queue_.Add(std::move(step));
    handshakes_->Run([this] {
      // Connected clients and heartbeats get the processor first.
      server::EnterBackground();
      handshake_queue_.RunNext();
    });
  }

  Admission Admit(const ClientSocket& client,
                  const absl::StatusOr<std::string>& chain) override {
    Remote remote = {ToString(client.peer()), /*uses_tls=*/true,
                     chain.value_or("")};
    absl::Status verdict;
    if (!chain.ok()) {
      verdict = gatekeeper_.Deny(kZooKeeperSession, remote, chain.status());
    } else if (!chain->empty()) {
      absl::StatusOr<Principal> holder = Credentials()->Identify(*chain);
      verdict = holder.status();
      if (holder.ok()) remote.principal = *std::move(holder);
      if (remote.principal &&
          !AccessTo(kZooKeeperSession).Allows(remote.principal->role)) {
        verdict = absl::PermissionDeniedError(
            "expected a certificate that may use znodes; found " +
            remote.principal->ToString());
      }
    } else if (options_.client_auth == ClientAuth::kNeed) {
      verdict = absl::UnauthenticatedError(
          "expected a client certificate on this port; found no certificate");
    }
    return {std::move(remote), std::move(verdict)};
  }

  std::shared_ptr<ClientSocket> Find(ConnectionId id) const {
    const auto found = clients_.find(id);
    return found == clients_.end() ? nullptr : found->second;
  }

  void DeliverQueued() {
    context.now_us = MonotonicUs();
    std::vector<std::shared_ptr<ClientSocket>> changed;
    for (const DeliveryQueue::Batch& batch : deliveries_.TakeAll()) {
      for (const replica::Delivery& delivery : batch) {
        const auto found = clients_.find(delivery.connection);
        if (found != clients_.end() &&
            found->second->Deliver(delivery.message)) {
          changed.push_back(found->second);
        }
      }
    }
    for (const auto& client : changed) client->Advance();
  }

  void OnLargeOutput(ClientSocket& client) override {
    large_outputs_.push_back(client.id());
  }

  void OnWord(ClientSocket& client) override {
    const std::string& word = client.connection().word();
    if (std::ranges::count(options_.words, "*") == 0 &&
        std::ranges::count(options_.words, word) == 0) {
      client.AnswerWord(
          word + " is not executed because it is not in the whitelist.\n");
      return;
    }
    if (NamesZnodes(word) && !options_.login.required_schemes.empty()) {
      client.AnswerWord(word + " is off, because a login is required\n");
      return;
    }
    if (word == "srst") {
      context.stats.received = context.stats.sent = 0;
      context.stats.latency = {};
    } else if (word == "crst") {
      for (const auto& [id, each] : clients_) each->connection().ResetStats();
    }
    Collect(word, [this, word, id = client.id()](const Summaries& all) {
      if (const auto asker = Find(id)) {
        asker->AnswerWord(AnswerWord(word, all.replica, all.port));
      }
    });
  }

  // Calls `then` on the port's thread. Thread-safe.
  void Collect(const std::string& word,
               const std::function<void(const Summaries&)>& then) {
    host_.Post([this, word, then](replica::Replica& replica) {
      asio::post(io_, [this, word, then,
                       summary = ReplicaSummary(replica, word,
                                                options_.appears_standalone)] {
        then({summary, Summarize(word)});
      });
    });
  }

  // Leaves out what is costly unless `word` needs it.
  PortSummary Summarize(absl::string_view word) const {
    PortSummary summary = {
        .stats = context.stats,
        .clients = {},
        .port = port_,
        .max_connections_per_address = options_.max_connections_per_address,
        .min_session_ms = options_.min_session_ms,
        .max_session_ms = options_.max_session_ms,
        .uptime_ms = MonotonicMs() - started_ms_,
        .release = Release(),
        .built = built_,
        .clock_offset_ms = absl::ToUnixMillis(absl::Now()) - MonotonicMs(),
        .secure_port =
            options_.secure_address ? options_.secure_address->port : -1,
        .directory = options_.directory,
        .heartbeat_ms = options_.heartbeat_ms};
    for (const auto& [name, histogram] : options_.timings)
      summary.durations.push_back({name, histogram->total(), histogram->sum()});
    if (rlimit files = {};
        word == "mntr" && getrlimit(RLIMIT_NOFILE, &files) == 0) {
      summary.open_files = server::ReadProcessStats().open_files;
      summary.max_open_files = files.rlim_cur;
    }
    if (word == "envi") summary.environment = environment_;
    if (word == "conf" || word == "dirs" || word == "stat")
      summary.directory_bytes = BytesOfFilesIn(options_.directory);
    if (word != "stat" && word != "cons" && word != "dump") return summary;
    for (const auto& [id, client] : clients_) {
      const Connection& connection = client->connection();
      summary.clients.push_back(
          {ToString(client->peer()), connection.outstanding(),
           client->accepted_ms(), connection.stats(), client->uses_tls()});
    }
    std::ranges::sort(summary.clients, {}, &ClientSummary::address);
    return summary;
  }

  void OnClosed(ClientSocket& client) override {
    const absl::Status& reason = client.connection().close_reason();
    if (!reason.ok() && reason == client.connection().refusal()) {
      gatekeeper_.Deny(kZooKeeperSession, client.remote(), reason)
          .IgnoreError();
    } else {
      Log(client.peer(), reason);
    }
    if (const absl::Status& login = client.connection().login_failure();
        !login.ok()) {
      gatekeeper_.Deny(kZooKeeperSession, client.remote(), login).IgnoreError();
    }
    const auto ids = per_address_.find(client.peer().address());
    ids->second.erase(client.id());
    if (ids->second.empty()) per_address_.erase(ids);
    --context.stats.connections;
    clients_.erase(client.id());
  }

  void Log(const tcp::endpoint& peer, const absl::Status& reason) {
    if (reason.ok()) return;
    const std::optional<uint64_t> skipped =
        log_limiter_.Admit(reason.raw_code(), MonotonicUs());
    if (!skipped) return;
    logger_.Log(server::LogLevel::kWarn, "closed a ZooKeeper connection",
                {{"client", ToString(peer)},
                 {"why", reason.message()},
                 {"similar", *skipped}});
  }

  void LogReconfig(const std::string& client) {
    // No connection is logged as closed with this code.
    constexpr auto kKey = static_cast<uint64_t>(absl::StatusCode::kOk);
    if (!log_limiter_.Admit(kKey, MonotonicUs())) return;
    logger_.Log(server::LogLevel::kWarn, "refused a reconfig request",
                {{"client", client},
                 {"advice",
                  "to add a server, start it and run `quorate member promote "
                  "ID`; to remove one, run `quorate member remove ID`"}});
  }

  const PortOptions options_;
  const int port_;
  const int64_t started_ms_ = MonotonicMs();
  const absl::Time built_ = BuildTime();
  const std::string environment_ = DescribeEnvironment();
  rpc::ReplicaHost& host_;
  Gatekeeper& gatekeeper_;
  server::Logger& logger_;
  std::optional<CertificateWatcher> watcher_;  // of the port's own files
  DeliveryQueue deliveries_;
  asio::io_context io_{1};

  // Used only on `thread_`.
  uint64_t next_id_ = kFirstConnectionId;
  asio::steady_timer reclaim_timer_{io_};
  bool is_reclaim_due_ = false;
  absl::flat_hash_map<ConnectionId, std::shared_ptr<ClientSocket>> clients_;
  std::map<asio::ip::address, std::set<ConnectionId>> per_address_;
  std::deque<ConnectionId> large_outputs_;             // wait for their turn
  std::shared_ptr<const TlsCredentials> credentials_;  // of `tls_`
  std::optional<asio::ssl::context> tls_;
  server::RateLimiter log_limiter_{kLogPeriodUs};
  HandshakeQueue handshake_queue_;
  std::optional<Executor> handshakes_;  // only with a certificate

  std::unique_ptr<Listener> listener_;
  std::unique_ptr<Listener> secure_listener_;
  std::thread thread_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Port>> Port::Start(const PortOptions& options,
                                                  rpc::ReplicaHost& host,
                                                  Gatekeeper& gatekeeper,
                                                  server::Logger& logger) {
  LoginOptions login = options.login;
  login.digest = &UncheckedDigestId;
  if (!options.sasl.users_file.empty() || options.sasl.kerberos != nullptr) {
    ASSIGN_OR_RETURN(login.start_sasl, MakeSaslServer(options.sasl, logger));
  }
  std::unique_ptr<Listener> secure_listener;
  if (options.secure_address) {
    ASSIGN_OR_RETURN(secure_listener, OpenListener("--zookeeper-secure-listen",
                                                   *options.secure_address));
  }
  ASSIGN_OR_RETURN(std::unique_ptr<Listener> listener,
                   OpenListener("--zookeeper-listen", options.address));
  return std::make_unique<AsioPort>(
      options, std::move(login), std::move(listener),
      std::move(secure_listener), host, gatekeeper, logger);
}

}  // namespace quorate::zookeeper
