// Port: the front end that speaks ZooKeeper's client protocol.
//
// One thread serves all connections. It passes everything that it has read in
// one round to the replica together, and writes once to each client that the
// replica has answered. Large outputs take turns, and TLS handshakes have
// threads of their own. Thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_PORT_H_
#define QUORATE_COORD_ZOOKEEPER_PORT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/host/host.h"
#include "coord/runtime/histogram.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/zookeeper/protocol/stats.h"
#include "coord/zookeeper/protocol/words.h"
#include "coord/zookeeper/sasl.h"

namespace quorate::zookeeper {

// What a port demands of its clients.
enum class TlsMode : uint8_t { kAsEnsemble, kOff, kOn, kMutual };

// Whether a TLS client is asked for a certificate, as with ssl.clientAuth.
enum class ClientAuth : uint8_t { kNone, kWant, kNeed };

struct PortOptions {
  server::HostPort address;
  TlsMode tls = TlsMode::kAsEnsemble;
  // A second port, for TLS only.
  std::optional<server::HostPort> secure_address = {};
  TlsMode secure_tls = TlsMode::kMutual;
  ClientAuth client_auth = ClientAuth::kNeed;
  // The certificate and the CAs for clients; null: those of the member.
  std::shared_ptr<TlsSource> certificates = nullptr;
  LoginOptions login = {};  // without its functions
  SaslOptions sasl = {};
  uint64_t max_connections_per_address = 60;  // 0: no limit
  size_t max_frame_bytes = consensus::kDefaultZnodeBytes;
  // For these two, see ConnectionContext.
  size_t max_outstanding_bytes = size_t{64} << 20;
  size_t max_arriving_bytes = size_t{128} << 20;
  // Hands out the passwords with which ZooKeeper could resume the sessions.
  bool derives_passwords = false;
  std::vector<std::string> words = {"*"};  // those that are answered
  // What the words report about the member.
  bool appears_standalone = false;
  std::string directory = {};
  int64_t heartbeat_ms = 0;
  // The replica's bounds, which the word "conf" reports.
  int32_t min_session_ms = 0;
  int32_t max_session_ms = 0;
  // What the word "mntr" reports, in microseconds. They must outlive the port.
  std::map<std::string, const server::Histogram*> timings = {};
  // How long a client may take to send its handshake, and to read the last
  // bytes of a connection that is closing.
  int64_t idle_timeout_ms = 10'000;
};

struct Summaries {
  ReplicaSummary replica;
  PortSummary port;
};

class Port : public rpc::DeliverySink {
 public:
  // The last three arguments must outlive the port.
  static absl::StatusOr<std::unique_ptr<Port>> Start(const PortOptions& options,
                                                     rpc::ReplicaHost& host,
                                                     Gatekeeper& gatekeeper,
                                                     server::Logger& logger);

  // The ids of this port's connections differ from those of the gRPC port.
  static constexpr uint64_t kFirstConnectionId = uint64_t{1} << 63;
  static bool Owns(replica::ConnectionId id) {
    return id.value >= kFirstConnectionId;
  }

  virtual int port() const = 0;
  // Returns the certificate that the port shows, or null without TLS.
  virtual std::shared_ptr<const TlsCredentials> Credentials() const = 0;
  // Returns nullopt if the port's thread does not answer in time.
  virtual std::optional<Stats> stats() = 0;
  // Returns what the four-letter word would report, or nullopt in the same
  // case.
  virtual std::optional<Summaries> Describe(const std::string& word) = 0;

  // Follows the ensemble's max_znode_bytes.
  virtual void SetMaxFrameBytes(size_t bytes) = 0;
  // Call it once the gatekeeper requires TLS.
  virtual void EndPlaintextConnections() = 0;
  // Closes the port and its connections, and returns when its thread no longer
  // uses the host. Destroy the port only after the host has stopped.
  virtual void Shutdown() = 0;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PORT_H_
