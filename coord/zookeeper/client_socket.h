// ClientSocket: moves bytes between one socket and its Connection.
//
// Lives on the port's thread, for as long as its owner or a pending operation
// holds it. Only the steps of a TLS handshake run on another thread.

#ifndef QUORATE_COORD_ZOOKEEPER_CLIENT_SOCKET_H_
#define QUORATE_COORD_ZOOKEEPER_CLIENT_SOCKET_H_

#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/runtime/idle_connections.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/zookeeper/handshake_queue.h"
#include "coord/zookeeper/protocol/connection.h"
#include "coord/zookeeper/stream.h"

namespace quorate::zookeeper {

std::string ToString(const asio::ip::tcp::endpoint& peer);

// A client's identity, and whether it may use the port.
struct Admission {
  Remote remote;
  absl::Status verdict;
};

class ClientSocket : public std::enable_shared_from_this<ClientSocket> {
 public:
  // About the most that a client reads or writes before others get a turn.
  static constexpr size_t kTurnBytes = size_t{256} << 10;

  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void RunOnHandshakeThread(HandshakeQueue::Step step) = 0;
    // Takes the client's certificates, or why the TLS handshake has failed.
    // Runs on a handshake thread.
    virtual Admission Admit(const ClientSocket& client,
                            const absl::StatusOr<std::string>& chain) = 0;
    // The client has sent a four-letter word, and waits for AnswerWord().
    virtual void OnWord(ClientSocket& client) = 0;
    // The client has much to be sent, and waits for WriteInTurn().
    virtual void OnLargeOutput(ClientSocket& client) = 0;
    virtual void OnClosed(ClientSocket& client) = 0;

    ConnectionContext context;
    std::chrono::milliseconds idle_timeout = {};
    // All clients read into this, so that an idle one needs no buffer.
    std::vector<char> read_buffer = std::vector<char>(kTurnBytes);
  };

  // Without `tls`, the client speaks in plaintext.
  ClientSocket(Owner& owner, replica::ConnectionId id,
               asio::ip::tcp::socket socket, asio::ip::tcp::endpoint peer,
               SSL_CTX* tls);

  // `plaintext` is what holds for a client without TLS.
  void Start(const Admission& plaintext);
  // Does whatever has become possible: parsing, writing, reading, closing. Call
  // it after a change to connection().
  void Advance();
  // Returns whether this is the first message since the last Advance().
  bool Deliver(const replica::ServerMessage& message);
  // Returns how many bytes it has written.
  size_t WriteInTurn();
  void AnswerWord(const std::string& text);
  // Closes the socket at once.
  void Abort(const absl::Status& reason);

  bool uses_tls() const { return stream_.uses_tls(); }
  replica::ConnectionId id() const { return id_; }
  const asio::ip::tcp::endpoint& peer() const { return peer_; }
  const Remote& remote() const { return remote_; }
  int64_t accepted_ms() const { return accepted_ms_; }
  Connection& connection() { return connection_; }

 private:
  // Calls `then` when the socket is ready for `next`.
  void Await(Stream::Next next, void (ClientSocket::*then)());
  void Handshake();
  void OnHandshakeStep(Stream::Next next, const Admission& admission);
  void Begin(const Admission& admission);
  void Read();
  // Parses what is left of earlier reads, followed by `bytes`.
  void Parse(absl::string_view bytes);
  size_t Write();
  void OnWritable();
  void OnSessionStarted();
  void FinishClosing();
  void StartProgressCheck();
  void CheckProgress();
  void StartTimeout();

  Owner& owner_;
  const replica::ConnectionId id_;
  const asio::ip::tcp::endpoint peer_;
  const int64_t accepted_ms_;
  asio::ip::tcp::socket socket_;
  Stream stream_;
  asio::steady_timer timeout_;
  asio::steady_timer progress_check_;
  Connection connection_;
  Remote remote_;

  std::atomic<bool> is_open_ = true;  // the handshake thread reads it too
  bool is_on_handshake_thread_ = false;
  bool has_begun_handshake_ = false;

  std::string input_;  // not parsed yet
  bool has_new_messages_ = false;
  bool is_reading_ = false;
  bool has_eof_ = false;

  enum class Writer : uint8_t { kIdle, kAwaitsSocket, kAwaitsTurn };
  Writer writer_ = Writer::kIdle;
  bool is_blocked_ = false;  // the last write filled the socket

  // Since the last CheckProgress(), or at that time.
  bool has_received_ = false;
  bool has_taken_bytes_ = false;
  size_t unread_bytes_ = 0;
  bool is_checking_ = false;

  std::optional<ConnectionInUse> in_use_;  // once it has a session
  bool has_asked_word_ = false;
  bool is_closing_ = false;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_CLIENT_SOCKET_H_
