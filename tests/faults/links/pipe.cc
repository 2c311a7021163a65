#include "tests/faults/links/pipe.h"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/string_view.h"
#include "tests/faults/links/link_timing.h"

namespace quorate::faults {
namespace {

constexpr size_t kMaxPieceBytes = 64 << 10;

bool MustWait(int error) { return error == EAGAIN || error == EWOULDBLOCK; }

}  // namespace

void Socket::Close() {
  if (fd >= 0) close(std::exchange(fd, -1));
}

void Socket::Reset() {
  const linger none = {.l_onoff = 1, .l_linger = 0};
  if (fd >= 0) setsockopt(fd, SOL_SOCKET, SO_LINGER, &none, sizeof(none));
  Close();
}

int64_t Pipe::ArrivalOf(size_t size, int64_t now_us) {
  last_arrival_us_ = std::max(last_arrival_us_, link_.ArrivalOf(size, now_us));
  return last_arrival_us_;
}

bool Pipe::BreakAtSource(int64_t now_us) {
  if (source_state_ == State::kBroken) return false;
  source_state_ = State::kBroken;
  end_arrival_us_ = ArrivalOf(0, now_us);
  return true;
}

void Pipe::ArriveBy(int64_t time_us) {
  for (Piece& piece : pieces_) {
    piece.arrival_us = std::min(piece.arrival_us, time_us);
  }
  end_arrival_us_ = std::min(end_arrival_us_, time_us);
  last_arrival_us_ = std::min(last_arrival_us_, time_us);
}

int64_t Pipe::Pump(int64_t now_us) {
  if (link_.state().cut || state_ == State::kBroken) return kNeverUs;
  Read(now_us);
  const int64_t next_us = Write(now_us);
  return MayRead() ? now_us : next_us;
}

bool Pipe::MayRead() const {
  return source_.readable && source_state_ == State::kOpen &&
         !target_is_gone_ && state_ == State::kOpen &&
         held_bytes_ < link_.Window();
}

void Pipe::Read(int64_t now_us) {
  char buffer[kMaxPieceBytes];
  while (MayRead()) {
    const size_t room = std::min(sizeof(buffer), link_.Window() - held_bytes_);
    const ssize_t got = recv(source_.fd, buffer, room, 0);
    if (got > 0) {
      const auto size = static_cast<size_t>(got);
      pieces_.push_back({std::string(buffer, size), ArrivalOf(size, now_us)});
      held_bytes_ += size;
      has_read_bytes_ = true;
    } else if (got == 0) {
      source_state_ = State::kFinished;
      end_arrival_us_ = ArrivalOf(0, now_us);
    } else if (MustWait(errno)) {
      source_.readable = false;
    } else if (errno != EINTR) {
      BreakAtSource(now_us);
    }
  }
}

int64_t Pipe::Write(int64_t now_us) {
  while (!pieces_.empty() && !target_is_gone_) {
    if (pieces_.front().arrival_us > now_us) return pieces_.front().arrival_us;
    if (!target_.writable || !WriteFirst()) return kNeverUs;
  }
  if (source_state_ == state_) return kNeverUs;
  if (end_arrival_us_ > now_us) return end_arrival_us_;
  state_ = source_state_;
  // A reset is for the whole connection, so its owner sends it.
  if (state_ == State::kFinished) shutdown(target_.fd, SHUT_WR);
  return kNeverUs;
}

bool Pipe::WriteFirst() {
  absl::string_view rest = pieces_.front().bytes;
  rest.remove_prefix(first_sent_);
  if (break_inside_) rest = rest.substr(0, rest.size() / 2);
  const ssize_t sent = send(target_.fd, rest.data(), rest.size(), MSG_NOSIGNAL);
  if (break_inside_) {
    state_ = State::kBroken;
    return false;
  }
  if (sent < 0) {
    if (MustWait(errno)) {
      target_.writable = false;
    } else if (errno != EINTR) {
      target_is_gone_ = true;
    }
    return errno == EINTR;
  }
  first_sent_ += static_cast<size_t>(sent);
  if (first_sent_ < pieces_.front().bytes.size()) return true;
  held_bytes_ -= first_sent_;
  first_sent_ = 0;
  pieces_.pop_front();
  return true;
}

}  // namespace quorate::faults
