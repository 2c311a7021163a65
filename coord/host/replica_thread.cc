#include "coord/host/replica_thread.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/consensus/life_cycle/joiner.h"
#include "coord/consensus/state/core_state.h"
#include "coord/host/timings.h"
#include "coord/replica/output.h"
#include "coord/replica/replica.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::server {
namespace {

// With more to do than this, two threads are faster than one that does not
// change.
constexpr size_t kMaxLentWorks = 64;
// Turns whose proposals wait for a quorum, and are timed.
constexpr size_t kMaxProposed = 4096;

int64_t WallMs() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace

ReplicaThread::ReplicaThread(std::unique_ptr<replica::Replica> replica,
                             int64_t tick_ms, int64_t pause_ms,
                             Timings& timings)
    : replica_(std::move(replica)),
      tick_us_(std::max<int64_t>(tick_ms, 1) * 1000),
      pause_ms_(pause_ms),
      timings_(timings) {}

ReplicaThread::~ReplicaThread() { Stop(); }

void ReplicaThread::Start(ReplicaOutlets outlets) {
  outlets_ = std::move(outlets);
  ticked_us_ = MonotonicUs();
  thread_ = std::thread([this] { Run(); });
}

void ReplicaThread::Stop() {
  std::deque<Work> dropped;
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
    dropped.swap(posted_);
  }
  changed_.notify_all();
  if (!thread_.joinable()) return;
  thread_.join();
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return !busy_; });
}

void ReplicaThread::Post(std::function<void(replica::Replica&)> work) {
  std::vector<rpc::ReplicaHost::Work> works;
  works.push_back(std::move(work));
  PostAll(std::move(works));
}

void ReplicaThread::PostAll(std::vector<rpc::ReplicaHost::Work> works) {
  Queue(std::move(works));
  const std::scoped_lock lock(mutex_);
  // Whoever is at it looks again before it leaves.
  if (!busy_) changed_.notify_all();
}

void ReplicaThread::Queue(std::vector<rpc::ReplicaHost::Work> works) {
  const int64_t now_us = MonotonicUs();
  const std::scoped_lock lock(mutex_);
  if (stopping_) return;
  for (auto& work : works) posted_.push_back({std::move(work), now_us});
}

void ReplicaThread::RunQueued(int max_turns) {
  std::unique_lock lock(mutex_);
  for (int i = 0; i < max_turns; ++i) {
    if (busy_ || stopping_ || posted_.empty()) return;
    if (posted_.size() > kMaxLentWorks) break;
    TakeTurn(lock);
  }
  if (!posted_.empty()) changed_.notify_all();
}

void ReplicaThread::Run() {
  replica_->Tick(0, WallMs());
  HandOut(replica_->TakeOutput());
  std::unique_lock lock(mutex_);
  busy_ = false;
  while (AwaitTurn(lock)) TakeTurn(lock);
}

bool ReplicaThread::AwaitTurn(std::unique_lock<std::mutex>& lock) {
  while (!stopping_) {
    int64_t wait_us = tick_us_;
    if (!busy_) {
      wait_us = ticked_us_ + tick_us_ - MonotonicUs();
      if (!posted_.empty() || has_more_ || wait_us <= 0) return true;
    }
    changed_.wait_for(lock, std::chrono::microseconds(wait_us));
  }
  return false;
}

void ReplicaThread::TakeTurn(std::unique_lock<std::mutex>& lock) {
  busy_ = true;
  std::deque<Work> works;
  if (posted_.size() <= kMaxTurnWorks) {
    works.swap(posted_);
  } else {
    const auto end = posted_.begin() + kMaxTurnWorks;
    works.assign(std::make_move_iterator(posted_.begin()),
                 std::make_move_iterator(end));
    posted_.erase(posted_.begin(), end);
  }
  lock.unlock();
  RunTurn(works);
  works.clear();
  has_more_ = replica_->HasMoreOutput();
  lock.lock();
  busy_ = false;
  if (stopping_ || has_more_) changed_.notify_all();
}

void ReplicaThread::RunTurn(const std::deque<Work>& works) {
  const int64_t begin_us = MonotonicUs();
  // First, so that whoever was paused learns of it before anything else.
  if (begin_us - ticked_us_ >= tick_us_) {
    // What is left of a millisecond counts for the next tick.
    const int64_t elapsed_ms = (begin_us - ticked_us_) / 1000;
    ticked_us_ += elapsed_ms * 1000;
    if (elapsed_ms >= pause_ms_) outlets_.paused(elapsed_ms);
    replica_->Tick(elapsed_ms, WallMs());
    if (const auto* joining = replica_->core().As<consensus::Joining>())
      outlets_.joining(consensus::Joiner::DescribeCaller(*joining));
  }
  for (const Work& work : works) {
    timings_.queue_us.Observe(
        static_cast<uint64_t>(std::max<int64_t>(begin_us - work.posted_us, 0)));
    work.run(*replica_);
  }
  HandOut(TakeOutput());
  if (replica_->AppliesNext()) HandOut(TakeOutput());
  if (!works.empty()) Observe(begin_us, works.size());
}

// The replica applies while it makes its output.
replica::Output ReplicaThread::TakeOutput() {
  const consensus::Zxid applied = replica_->state().applied();
  const int64_t begin_us = MonotonicUs();
  replica::Output output = replica_->TakeOutput();
  if (replica_->state().applied() != applied) {
    timings_.apply_us.Observe(static_cast<uint64_t>(MonotonicUs() - begin_us));
  }
  return output;
}

void ReplicaThread::HandOut(replica::Output output) {
  if (!output.jobs.empty()) outlets_.jobs(std::move(output.jobs));
  if (!output.consensus_messages.empty()) {
    outlets_.peers->Send(std::move(output.consensus_messages));
  }
  if (!output.peer_messages.empty()) {
    outlets_.peers->Send(std::move(output.peer_messages));
  }
  if (!output.deliveries.empty()) {
    outlets_.deliveries->Deliver(std::move(output.deliveries));
  }
  if (!output.events.empty()) outlets_.events(output.events);
  TellState();
}

void ReplicaThread::TellState() {
  if (const absl::string_view now = replica_->Impairment();
      now != impairment_) {
    impairment_ = now;
    if (outlets_.impairment) outlets_.impairment(now);
  }
  if (const bool serving = replica_->IsServing(); serving != serving_) {
    serving_ = serving;
    outlets_.serving(serving);
  }
  if (stopped_) return;
  const absl::Status why = replica_->stop_reason();
  if (why.ok()) return;
  stopped_ = true;
  outlets_.stopped(why);
}

void ReplicaThread::Observe(int64_t begin_us, size_t works) {
  const int64_t now_us = MonotonicUs();
  timings_.turn_us.Observe(static_cast<uint64_t>(now_us - begin_us));
  timings_.turn_works.Observe(works);
  ObserveQuorum(now_us);
}

void ReplicaThread::ObserveQuorum(int64_t now_us) {
  const consensus::CoreState& core = replica_->core();
  if (!core.IsLeader()) {
    proposed_.clear();
    return;
  }
  while (!proposed_.empty() && proposed_.front().zxid <= core.commit()) {
    timings_.quorum_us.Observe(
        static_cast<uint64_t>(now_us - proposed_.front().at_us));
    proposed_.pop_front();
  }
  const consensus::Zxid last = core.log().last();
  if (last > core.commit() && proposed_.size() < kMaxProposed &&
      (proposed_.empty() || proposed_.back().zxid < last)) {
    proposed_.push_back({last, now_us});
  }
}

}  // namespace quorate::server
