// Connection: one connection from a client to a server through the proxy, with
// a pipe in each direction.
//
// The server hears of it only once both links let something pass. Not
// thread-safe.

#ifndef QUORATE_TESTS_FAULTS_LINKS_CONNECTION_H_
#define QUORATE_TESTS_FAULTS_LINKS_CONNECTION_H_

#include <netinet/in.h>

#include <cstdint>

#include "tests/faults/links/link_timing.h"
#include "tests/faults/links/pipe.h"

namespace quorate::faults {

class Connection {
 public:
  // Owns `client`, a socket that was accepted. Both sockets report to `epoll`,
  // edge-triggered, with `key` and `key` + 1. The links must outlive it.
  Connection(int client, const sockaddr_in& server, LinkTiming& to_server,
             LinkTiming& to_client, int epoll, uint64_t key);

  // What epoll said of the socket `key`.
  void OnEvents(uint64_t key, uint32_t events);

  // Moves what can be moved now. Returns when there is more to do, if epoll
  // says nothing before.
  int64_t Pump(int64_t now_us);
  // Both ends have been told so.
  bool is_over() const { return is_over_; }
  // The server has sent something.
  bool is_answered() const { return to_client_.has_read_bytes(); }

  // To be called after the state of a link has changed.
  void ArriveBy(int64_t to_server_us, int64_t to_client_us);
  // Resets the connection in the middle of the next bytes, or when none have
  // passed for a while.
  void BreakSoon(int64_t now_us);
  // Resets it at once.
  void Reset();

 private:
  // False: it cannot be told to the server yet, or never.
  bool Connect();

  const sockaddr_in server_address_;
  LinkTiming& to_server_link_;
  LinkTiming& to_client_link_;
  const int epoll_;
  const uint64_t key_;
  Socket client_;
  Socket server_{-1};
  Pipe to_server_;
  Pipe to_client_;
  bool client_has_hung_up_ = false;
  int64_t break_at_us_ = kNeverUs;
  bool is_over_ = false;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_LINKS_CONNECTION_H_
