#include "coord/host/deliveries.h"

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "coord/replica/client_message.h"

namespace quorate::rpc {
namespace {

// If an output has something for more connections, they take turns with the
// messages of peers: heartbeats must not wait until all are served.
constexpr size_t kMostAtOnce = 256;

}  // namespace

bool Deliveries::Add(replica::ConnectionId id,
                     std::shared_ptr<Receiver> receiver) {
  absl::MutexLock lock(&mutex_);
  if (!closed_) receivers_.emplace(id.value, std::move(receiver));
  return !closed_;
}

void Deliveries::Remove(replica::ConnectionId id) {
  std::shared_ptr<Receiver> last;  // dropped without the lock
  absl::MutexLock lock(&mutex_);
  const auto it = receivers_.find(id.value);
  if (it == receivers_.end()) return;
  last = std::move(it->second);
  receivers_.erase(it);
}

void Deliveries::Deliver(std::vector<replica::Delivery> deliveries) {
  std::vector<EventLoop::Task> flushes;
  std::vector<EventLoop::Task> large;
  std::vector<EventLoop::Task> news;
  {
    absl::ReaderMutexLock lock(&mutex_);
    for (replica::Delivery& delivery : deliveries) {
      const auto it = receivers_.find(delivery.connection.value);
      if (it == receivers_.end()) continue;  // it has gone
      switch (it->second->Keep(std::move(delivery.message))) {
        case Receiver::Next::kNothing:
          break;
        case Receiver::Next::kFlush:
          flushes.push_back([receiver = it->second] { receiver->Flush(); });
          break;
        case Receiver::Next::kFlushInTurn:
          large.push_back([receiver = it->second] { receiver->Flush(); });
          break;
        case Receiver::Next::kFlushIfIdle:
          news.push_back([receiver = it->second] { receiver->FlushIfIdle(); });
          break;
      }
    }
  }
  if (flushes.size() > kMostAtOnce) {
    loop_.AddBulk(EventLoop::Bulk::kAnswers, std::move(flushes));
  } else if (!flushes.empty()) {
    loop_.Add(std::move(flushes));
  }
  if (!large.empty())
    loop_.AddBulk(EventLoop::Bulk::kLargeAnswers, std::move(large));
  loop_.AddBulk(EventLoop::Bulk::kNews, std::move(news));
}

void Deliveries::Close(const absl::Status& why) {
  std::vector<std::shared_ptr<Receiver>> receivers;
  {
    absl::MutexLock lock(&mutex_);
    closed_ = true;
    for (const auto& [id, receiver] : receivers_) receivers.push_back(receiver);
  }
  for (const std::shared_ptr<Receiver>& receiver : receivers) {
    receiver->End(why);
  }
}

}  // namespace quorate::rpc
