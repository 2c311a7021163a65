// Pipe: one direction of a connection through the proxy.
//
// It reads from one socket, holds the bytes for as long as the link says, and
// writes them into another, in order. It reads no more than the link's window:
// whoever sends more has to wait, as with TCP. Also the end of a stream, and
// its reset, take their time, and pass no link that is cut.
//
// Not thread-safe.

#ifndef QUORATE_TESTS_FAULTS_LINKS_PIPE_H_
#define QUORATE_TESTS_FAULTS_LINKS_PIPE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <string>

#include "tests/faults/links/link_timing.h"

namespace quorate::faults {

// A time that never comes.
inline constexpr int64_t kNeverUs = std::numeric_limits<int64_t>::max();

// A socket that does not block, and what is known of it; it closes itself.
struct Socket {
  explicit Socket(int descriptor) : fd(descriptor) {}
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket() { Close(); }

  void Close();
  // As Close(), but whoever is at the other end gets a reset.
  void Reset();

  int fd;  // -1: none
  // Until a call says that it would have to wait.
  bool readable = false;
  bool writable = false;
};

class Pipe {
 public:
  enum class State {
    kOpen,
    kFinished,  // the end of the stream has arrived
    kBroken,    // a reset has arrived: the connection is over
  };

  // All must outlive it.
  Pipe(Socket& source, Socket& target, LinkTiming& link)
      : source_(source), target_(target), link_(link) {}

  // Moves what can be moved now. Returns when there is more to do, if no socket
  // becomes ready before.
  int64_t Pump(int64_t now_us);

  State state() const { return state_; }
  bool has_read_bytes() const { return has_read_bytes_; }
  // Nobody takes what this pipe brings: the other direction has to say so.
  bool target_is_gone() const { return target_is_gone_; }

  // The source has reset the connection. False: that was known.
  bool BreakAtSource(int64_t now_us);
  // The next bytes arrive only in part, and then a reset.
  void BreakInside() { break_inside_ = true; }
  // What is on its way arrives at this time at the latest.
  void ArriveBy(int64_t time_us);

 private:
  struct Piece {
    std::string bytes;
    int64_t arrival_us = 0;
  };

  int64_t ArrivalOf(size_t size, int64_t now_us);
  bool MayRead() const;
  void Read(int64_t now_us);
  // When the next piece arrives.
  int64_t Write(int64_t now_us);
  // True if there is room for more.
  bool WriteFirst();

  Socket& source_;
  Socket& target_;
  LinkTiming& link_;
  State state_ = State::kOpen;
  State source_state_ = State::kOpen;
  int64_t end_arrival_us_ = 0;  // if the source is not open any more
  int64_t last_arrival_us_ = 0;
  std::deque<Piece> pieces_;
  size_t first_sent_ = 0;  // bytes of the first piece that were written
  size_t held_bytes_ = 0;  // of all pieces
  bool has_read_bytes_ = false;
  bool target_is_gone_ = false;
  bool break_inside_ = false;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_LINKS_PIPE_H_
