// Poller: the sockets of one thread, in one epoll.

#ifndef QUORATE_TOOLS_BENCH_NET_POLLER_H_
#define QUORATE_TOOLS_BENCH_NET_POLLER_H_

#include <sys/epoll.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

namespace quorate::tools {

class Poller {
 public:
  // Who has a socket, and is told of it from within Poll().
  class Listener {
   public:
    virtual void OnEvents(uint32_t events) = 0;  // of epoll

   protected:
    ~Listener() = default;
  };

  Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;
  ~Poller();

  // Begins to watch the socket `fd` for `events`.
  void Add(int fd, uint32_t events, Listener& listener);
  // Watches it for other events.
  void Change(int fd, uint32_t events, Listener& listener);
  // Tells `listener` that there was an error, in the next Poll().
  void TellError(Listener& listener);
  // Nothing more is told to `listener`. Its socket goes by being closed.
  void Forget(const Listener& listener);

  // Waits until something has happened, at the latest until `until` on the
  // clock of MonotonicNs(), and tells what has.
  void Poll(int64_t until);

 private:
  const int epoll_;
  std::vector<epoll_event> found_;
  size_t found_count_ = 0;  // while they are told
  std::deque<Listener*> errors_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_NET_POLLER_H_
