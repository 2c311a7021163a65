// PeerChannel: the channel from one member or broker to another.
//
// While calls fail, a second channel resolves the name again, every second, and
// takes over once it is connected. gRPC alone would wait up to two minutes to
// ask for a name that was missing, and would stay connected to the wrong server
// for ever. The first channel is used meanwhile, so no name server is needed
// to reach a known address. Between members, a new channel needs none either if
// the AddressBook knows the name, as it does for each current member.
//
// A server with a certificate uses TLS. Until TLS is required, it falls back to
// plaintext if TLS fails while plaintext connects, as the other may have no
// certificate yet. TLS is still tried meanwhile, and takes over once it
// connects: a server with TLS also serves plaintext, so no call would fail to
// show that it was restarted or that a certificate was corrected. Thread-safe.

#ifndef QUORATE_COORD_RUNTIME_GRPC_PEER_CHANNEL_H_
#define QUORATE_COORD_RUNTIME_GRPC_PEER_CHANNEL_H_

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "coord/runtime/grpc/channel.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "grpcpp/channel.h"
#include "grpcpp/support/status.h"

namespace quorate {

class PeerChannel {
 public:
  // `gatekeeper` must outlive every call but Ended().
  PeerChannel(std::string address, ChannelKind kind,
              const Gatekeeper& gatekeeper)
      : address_(std::move(address)), kind_(kind), gatekeeper_(gatekeeper) {}

  // The channel for the next call.
  std::shared_ptr<grpc::Channel> Get();
  // Report every call. Returns whether the next one falls back to plaintext.
  bool Ended(const grpc::Status& status);

  // Whether calls that are still open must end, because they are in plaintext
  // and TLS now works or is required.
  bool MustLeavePlaintext();
  // Whether the name has got other addresses since the last Get().
  bool HasMoved();
  // Whether the channel of the last Get() has a connection.
  bool IsConnected();

  const std::string& address() const { return address_; }

 private:
  // Replaces outdated channels, and ends a fallback that is not needed.
  void Refresh();
  void ReadAddressBook();
  // To the known addresses, if there are any.
  std::shared_ptr<grpc::Channel> Make();
  // To the addresses that the name has now.
  std::shared_ptr<grpc::Channel> MakeSuccessor();

  const std::string address_;
  const ChannelKind kind_;
  const Gatekeeper& gatekeeper_;

  std::mutex mutex_;
  std::shared_ptr<grpc::Channel> channel_;
  std::shared_ptr<grpc::Channel> successor_;
  std::shared_ptr<const TlsCredentials> credentials_;  // of both
  std::shared_ptr<grpc::Channel> plaintext_;  // a probe, then the fallback
  bool is_reachable_ = false;                 // by that probe
  std::vector<std::string> known_addresses_;
  bool has_moved_ = false;
  int64_t made_ms_ = 0;
  bool has_failed_ = false;
  bool may_fall_back_ = false;
  bool falls_back_ = false;
  bool gave_plaintext_ = false;  // in the last Get()
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_PEER_CHANNEL_H_
