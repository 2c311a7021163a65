// Links: all that stands between the nodes of a site, to be cut, slowed down,
// and healed while the nodes talk.
//
// A link is directed: what is set for (1, 2) happens to the bytes that go from
// node 1 to node 2, whoever has opened the connection. A new connection needs
// both directions. Bytes never get lost from the middle of a living connection,
// as TCP sends them again: whatever is held back arrives later, in order, or
// the connection is reset.
//
// Errors are Local: the machine has no port, or a command of the system has
// failed. Thread-safe; each call returns when it has taken effect.

#ifndef QUORATE_TESTS_FAULTS_LINKS_LINKS_H_
#define QUORATE_TESTS_FAULTS_LINKS_LINKS_H_

#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tests/faults/links/node.h"

namespace quorate::faults {

// What happens to bytes on their way. As made: nothing.
struct LinkState {
  // They are swallowed silently, as by a firewall that drops: neither end is
  // told anything.
  bool cut = false;
  int64_t latency_ms = 0;  // one way; to 10,000
  int64_t jitter_ms = 0;   // up to so much more, differently for each piece
  // Of the segments; each costs the connection the time until TCP sends it
  // again. To 500,000.
  uint32_t loss_per_million = 0;
  int64_t bytes_per_second = 0;  // of all connections together; 0: no limit

  bool operator==(const LinkState&) const = default;
};

class Links {
 public:
  // Where a node's server is.
  struct Place {
    // All are "HOST:PORT".
    std::string listen;     // where it listens
    std::string direct;     // where this program reaches it past all links
    std::string advertise;  // where everybody reaches it over links
    // Its second port, for ZooKeeper's protocol, behind the same links.
    std::string zookeeper_listen;
    std::string zookeeper_advertise;
  };

  virtual ~Links() = default;

  // A node with a server, for ever. REQUIRES: it is new, and not kClients.
  virtual absl::StatusOr<Place> AddNode(Node node) = 0;

  // Calls `start`, which starts the process of a node, where that node lives:
  // what the calling thread starts meanwhile is there. Returns what it returns.
  virtual absl::Status StartIn(Node node,
                               absl::FunctionRef<absl::Status()> start) = 0;

  // From now on, also for what is on its way. REQUIRES: `state` is in range.
  // FailedPrecondition: links of this kind can do nothing of what it asks for.
  virtual absl::Status Set(Node from, Node to, const LinkState& state) = 0;

  // Resets all connections between two nodes, in the middle of what they are
  // sending.
  virtual absl::Status Reset(Node one, Node other) = 0;

  // As with a stale name: new connections to the advertised addresses of `node`
  // lead to `instead`, or nowhere if that is kClients. Open connections stay.
  // Passing `node` ends it. FailedPrecondition: links of this kind cannot.
  virtual absl::Status Misdirect(Node node, Node instead) = 0;

  // Returns a new address for `node` to advertise. Members can no longer
  // connect to the old one; clients and brokers, whose lists are fixed, still
  // can. FailedPrecondition: links of this kind cannot.
  virtual absl::StatusOr<std::string> Readdress(Node node) = 0;

  // Every link is as it was made.
  virtual absl::Status Heal() = 0;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_LINKS_LINKS_H_
