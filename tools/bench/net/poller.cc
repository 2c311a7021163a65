#include "tools/bench/net/poller.h"

#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "coord/base/check.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::tools {
namespace {

// So many are told of at once, so that answers bring new requests meanwhile.
constexpr size_t kMaxEvents = 256;

void Control(int epoll, int operation, int fd, uint32_t events,
             Poller::Listener& listener) {
  epoll_event event = {};
  event.events = events;
  event.data.ptr = &listener;
  QUORATE_CHECK(epoll_ctl(epoll, operation, fd, &event) == 0);
}

}  // namespace

Poller::Poller() : epoll_(epoll_create1(EPOLL_CLOEXEC)), found_(kMaxEvents) {
  QUORATE_CHECK(epoll_ >= 0);
}

Poller::~Poller() { close(epoll_); }

void Poller::Add(int fd, uint32_t events, Listener& listener) {
  Control(epoll_, EPOLL_CTL_ADD, fd, events, listener);
}

void Poller::Change(int fd, uint32_t events, Listener& listener) {
  Control(epoll_, EPOLL_CTL_MOD, fd, events, listener);
}

void Poller::TellError(Listener& listener) { errors_.push_back(&listener); }

void Poller::Forget(const Listener& listener) {
  std::erase(errors_, &listener);
  for (size_t i = 0; i < found_count_; ++i) {
    if (found_[i].data.ptr == &listener) found_[i].data.ptr = nullptr;
  }
}

void Poller::Poll(int64_t until) {
  const int64_t left =
      errors_.empty() ? std::max<int64_t>(0, until - MonotonicNs()) : 0;
  const timespec timeout = {.tv_sec = left / 1'000'000'000,
                            .tv_nsec = left % 1'000'000'000};
  const int count = epoll_pwait2(epoll_, found_.data(), kMaxEvents, &timeout,
                                 /*sigmask=*/nullptr);
  found_count_ = static_cast<size_t>(std::max(count, 0));
  // Those that fail while these are told have their turn in the next one.
  for (size_t i = errors_.size(); i > 0 && !errors_.empty(); --i) {
    Listener* const listener = errors_.front();
    errors_.pop_front();
    listener->OnEvents(EPOLLERR);
  }
  for (size_t i = 0; i < found_count_; ++i) {
    auto* const listener = static_cast<Listener*>(found_[i].data.ptr);
    if (listener != nullptr) listener->OnEvents(found_[i].events);
  }
  found_count_ = 0;
}

}  // namespace quorate::tools
