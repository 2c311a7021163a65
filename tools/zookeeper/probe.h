// Probe: a small blocking client that asks a server what it shows to a caller
// without a login. It does not check the server's certificate, and sends no
// secret. Connecting makes the process ignore SIGPIPE. Not thread-safe.

#ifndef QUORATE_TOOLS_ZOOKEEPER_PROBE_H_
#define QUORATE_TOOLS_ZOOKEEPER_PROBE_H_

#include <openssl/ssl.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/zxid.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/tls/openssl.h"
#include "coord/zookeeper/protocol/opcodes.h"

namespace quorate::tools::zk {

struct ProbeTarget {
  server::HostPort address;
  bool uses_tls = false;
  std::string cert = {};  // the files to show, if any
  std::string key = {};
  int reply_timeout_s = 20;
};

class Probe {
 public:
  struct Reply {
    consensus::Zxid zxid;
    int32_t error = 0;
    std::string body;
  };

  // Returns null if no connection can be made.
  static std::unique_ptr<Probe> Connect(const ProbeTarget& target);
  // Sends `text`, and returns what comes back until the server closes.
  static std::string Exchange(const ProbeTarget& target,
                              absl::string_view text);
  // Returns null unless a ZooKeeper session opens and its requests are served.
  static std::unique_ptr<Probe> OpenSession(const ProbeTarget& target);

  ~Probe();
  Probe(const Probe&) = delete;
  Probe& operator=(const Probe&) = delete;

  // Sends one read for each path, all at once. Unavailable: the session broke.
  absl::StatusOr<std::vector<Reply>> Read(
      zookeeper::Opcode opcode, const std::vector<std::string>& paths);
  // What the server had applied when the session was opened.
  consensus::Zxid zxid() const { return zxid_; }

 private:
  explicit Probe(int socket) : socket_(socket) {}

  bool StartTls(const ProbeTarget& target);
  bool Send(absl::string_view bytes);
  // Returns fewer bytes if the server closes or falls silent.
  std::string Receive(size_t size);
  std::optional<std::string> ReceiveFrame();

  const int socket_;
  openssl::Owned<SSL, SSL_free> tls_;
  bool has_session_ = false;
  consensus::Zxid zxid_;
};

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_PROBE_H_
