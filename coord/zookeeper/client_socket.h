// ClientSocket: moves bytes between one socket and its Connection.
//
// Lives on the port's thread, for as long as its owner or a pending operation
// holds it.

#ifndef QUORATE_COORD_ZOOKEEPER_CLIENT_SOCKET_H_
#define QUORATE_COORD_ZOOKEEPER_CLIENT_SOCKET_H_

#include <asio/ip/tcp.hpp>
#include <asio/ssl.hpp>
#include <asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/zookeeper/protocol/connection.h"

namespace quorate::zookeeper {

class ClientSocket : public std::enable_shared_from_this<ClientSocket> {
 public:
  class Owner {
   public:
    virtual ~Owner() = default;
    // Takes the client's certificates, or why the TLS handshake has failed.
    // Returns whether the client may proceed.
    virtual bool OnHandshake(ClientSocket& client,
                             const absl::StatusOr<std::string>& chain) = 0;
    // The client has sent a four-letter word, and waits for AnswerWord().
    virtual void OnWord(ClientSocket& client) = 0;
    // The port is full. The client waits for Advance().
    virtual void OnPortFull(ClientSocket& client) = 0;
    virtual void OnClosed(ClientSocket& client) = 0;

    ConnectionContext context;
    std::chrono::milliseconds idle_timeout = {};
    size_t unsent_bytes = 0;  // of all clients
  };

  ClientSocket(Owner& owner, replica::ConnectionId id,
               asio::ip::tcp::socket socket,
               const asio::ip::tcp::endpoint& peer);

  // Without `tls`, the client speaks in plaintext.
  void Start(asio::ssl::context* tls);
  // Does whatever has become possible: parsing, writing, reading, closing. Call
  // it after a change to connection().
  void Advance();
  void AnswerWord(const std::string& text);
  // Closes the socket at once.
  void Abort(const absl::Status& reason);

  bool uses_tls() const { return tls_ != nullptr; }
  replica::ConnectionId id() const { return id_; }
  const asio::ip::tcp::endpoint& peer() const { return peer_; }
  Connection& connection() { return connection_; }
  size_t unsent_bytes() const { return unsent_bytes_; }

 private:
  void OnHandshake(const asio::error_code& error);
  void Parse();
  void Read();
  void Write();
  void CountUnsent();
  void StartTimeout();

  Owner& owner_;
  const replica::ConnectionId id_;
  const asio::ip::tcp::endpoint peer_;
  asio::ip::tcp::socket socket_;
  std::unique_ptr<asio::ssl::stream<asio::ip::tcp::socket&>> tls_;
  asio::steady_timer timeout_;
  Connection connection_;

  std::vector<char> input_;
  size_t input_begin_ = 0;  // the bytes in between are not parsed yet
  size_t input_end_ = 0;
  size_t read_bytes_ = 0;  // by the last read
  bool is_reading_ = false;
  bool has_eof_ = false;

  std::string writing_;  // empty unless a write is in flight
  size_t unsent_bytes_ = 0;
  bool has_asked_word_ = false;
  bool is_closing_ = false;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_CLIENT_SOCKET_H_
