// BorrowedSocket: a connection that belongs to a library, which may close it at
// any time without notice. Thread-safe.

#ifndef QUORATE_COORD_RUNTIME_BORROWED_SOCKET_H_
#define QUORATE_COORD_RUNTIME_BORROWED_SOCKET_H_

#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"

namespace quorate {

// Removes the "%eth0" of a link-local address, which libraries spell in
// different ways.
std::string WithoutZone(absl::string_view peer);

class BorrowedSocket {
 public:
  // `descriptor` must stay open during the call.
  explicit BorrowedSocket(int descriptor);

  // Once the socket is closed, this may name another file.
  int descriptor() const { return descriptor_; }
  // The other end, as "192.0.2.1:1234" or "[::1]:1234"; "" if it had gone.
  const std::string& peer() const { return peer_; }

  bool IsOpen() const;
  // The owner then sees the end of input. Returns false if it was closed.
  bool ShutDown() const;

 private:
  int descriptor_;
  uint64_t cookie_;
  std::string peer_;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_BORROWED_SOCKET_H_
