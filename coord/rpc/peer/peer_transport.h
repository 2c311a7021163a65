// PeerTransport: sends what the replica has for its peers.

#ifndef QUORATE_COORD_RPC_PEER_PEER_TRANSPORT_H_
#define QUORATE_COORD_RPC_PEER_PEER_TRANSPORT_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/consensus/state/message.h"
#include "coord/host/host.h"
#include "coord/replica/peer_message.h"
#include "coord/rpc/codec/peer_codec.h"
#include "coord/rpc/context.h"
#include "coord/rpc/loop.h"
#include "coord/rpc/peer/peer_link.h"

namespace quorate::rpc {

// Thread-safe. The link for messages to each other member stays open, and its
// name stays in the AddressBook, so that an election needs neither a look-up
// nor a new connection. Other links are closed when they were not used for a
// minute.
class PeerTransport : public PeerSink,
                      public std::enable_shared_from_this<PeerTransport> {
 public:
  static std::shared_ptr<PeerTransport> Make(std::shared_ptr<Context> context);
  explicit PeerTransport(std::shared_ptr<Context> context)
      : context_(std::move(context)) {}

  void Send(std::vector<consensus::Envelope> messages) override;
  void Send(std::vector<replica::PeerEnvelope> messages) override;

  // A stream of the member at `address` has ended. The replica is told if
  // nobody serves there; whatever came on that stream is behind it by then.
  void Probe(const std::string& address) ABSL_LOCKS_EXCLUDED(mutex_);

  // Ends all streams, and sends nothing any more.
  void Shutdown() ABSL_LOCKS_EXCLUDED(mutex_);

 private:
  struct Key {
    std::string address;
    PeerMethod method = PeerMethod::kMessages;

    auto operator<=>(const Key&) const = default;
  };

  // Addresses of members.
  struct LinkSample {
    std::set<std::string> connected;
    std::set<std::string> unreachable;  // without a connection for some seconds
  };

  // nullptr: shut down, or too many addresses.
  std::shared_ptr<PeerLink> LinkTo(const Key& key) ABSL_LOCKS_EXCLUDED(mutex_);
  // Keeps a message, and adds what flushes it, if need be.
  void Keep(AnyEnvelope envelope, PeerMethod method,
            std::vector<Loop::Task>& flushes);
  void Overtake(consensus::Envelope heartbeat,
                std::vector<Loop::Task>& flushes);
  // Reads chunks of snapshots on the disk's thread, then keeps them.
  void SendChunks(std::vector<consensus::Envelope> chunks)
      ABSL_LOCKS_EXCLUDED(mutex_);
  void ReadChunks(std::vector<consensus::Envelope> chunks)
      ABSL_LOCKS_EXCLUDED(mutex_);
  void FollowMembersLater();
  // `members` has the addresses of the other members.
  void FollowMembers(const std::set<std::string>& members)
      ABSL_LOCKS_EXCLUDED(mutex_);
  void RememberOnly(const std::set<std::string>& members)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Call it every second.
  LinkSample SampleLinks() ABSL_LOCKS_EXCLUDED(mutex_);
  void CloseIdle() ABSL_LOCKS_EXCLUDED(mutex_);
  void CountDropped() { context_->counts.peer_dropped.fetch_add(1); }

  const std::shared_ptr<Context> context_;
  absl::Mutex mutex_;
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
  std::map<Key, std::shared_ptr<PeerLink>> links_ ABSL_GUARDED_BY(mutex_);
  // When each other member was last seen connected, by its address.
  std::map<std::string, int64_t> members_ ABSL_GUARDED_BY(mutex_);
  size_t chunks_waiting_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_PEER_PEER_TRANSPORT_H_
