// Fd: owns a file descriptor, and closes it.

#ifndef QUORATE_TOOLS_COMMON_FD_H_
#define QUORATE_TOOLS_COMMON_FD_H_

#include <unistd.h>

#include <utility>

namespace quorate::tools {

class Fd {
 public:
  Fd() = default;
  explicit Fd(int fd) : fd_(fd) {}
  Fd(Fd&& other) noexcept : fd_(other.Release()) {}
  Fd& operator=(Fd&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~Fd() { Close(); }

  int get() const { return fd_; }
  // The caller must close the result.
  int Release() { return std::exchange(fd_, -1); }
  void Close() {
    if (fd_ >= 0) close(Release());
  }

 private:
  int fd_ = -1;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_FD_H_
