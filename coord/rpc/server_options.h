// What a Server is told, and what it counts.

#ifndef QUORATE_COORD_RPC_SERVER_OPTIONS_H_
#define QUORATE_COORD_RPC_SERVER_OPTIONS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace quorate::rpc {

// Longest message of a client or a peer; see ServerOptions.
inline constexpr size_t kMaxMessageBytes = 20 << 20;

struct ServerOptions {
  // Where it listens, "host:port". Port 0: any free one.
  std::string listen_address;
  // All addresses on which the member listens, for status.
  std::vector<std::string> ports;
  // Where it serves metrics, for status; empty if it does not.
  std::string metrics_address;
  // See consensus::HardState::first_id.
  uint64_t first_id = 0;
  // Restarts a member that is stopped in a conflict; see Resume in admin.proto.
  std::function<void(bool rejoin)> resume = nullptr;
  // What the program calls itself, for status.
  std::string version;
  // Longest message taken from a client or a peer; a longer one fails its
  // stream with ResourceExhausted. At least what the tree allows in one
  // request.
  size_t max_message_bytes = kMaxMessageBytes;
  // Memory for the messages that clients have begun to send; see Uploads.
  size_t max_upload_bytes = 256 << 20;
  // What gRPC may hold beyond that: the members' messages, and what arrives
  // between two checks.
  size_t spare_bytes = 384 << 20;
  // A stream of a client that has not said hello after this time is ended.
  int64_t hello_timeout_ms = 10'000;
  // Another call whose request has not come after this time, or twice that at
  // most, is ended. A long request over a slow line takes a while.
  int64_t request_timeout_ms = 60'000;
  // A server that shuts down gives the calls that it has taken so long to be
  // answered. Nobody could tell later what became of their writes.
  int64_t call_patience_ms = 2'000;
  // Bytes that may wait to be sent to one peer; older ones are dropped first.
  size_t max_peer_bytes = 64 << 20;
};

// What was counted since the start, or is now; for metrics.
struct ServerStats {
  uint64_t frames_in = 0;
  uint64_t frames_out = 0;
  uint64_t sessions_open = 0;  // streams, now
  uint64_t calls = 0;
  uint64_t malformed = 0;  // messages that could not be translated
  uint64_t peer_batches_in = 0;
  uint64_t peer_batches_out = 0;
  uint64_t peer_dropped = 0;  // messages that could not be sent
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_SERVER_OPTIONS_H_
