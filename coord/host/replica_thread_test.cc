// Who drives the replica: in order, one at a time, and to the end.

#include "coord/host/replica_thread.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/ids.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/output.h"
#include "coord/host/host.h"
#include "coord/host/timings.h"
#include "coord/replica/client_message.h"
#include "coord/replica/options.h"
#include "coord/replica/output.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/replica.h"
#include "coord/replica/testing/disk.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

using Work = rpc::ReplicaHost::Work;

class Nobody : public rpc::DeliverySink, public rpc::PeerSink {
 public:
  void Deliver(std::vector<replica::Delivery>) override {}
  void Send(std::vector<consensus::Envelope>) override {}
  void Send(std::vector<replica::PeerEnvelope>) override {}
};

constexpr char kAddress[] = "127.0.0.1:1";

// Asks in vain to be admitted.
replica::Options Stranger() {
  replica::Options options;
  options.core.address = kAddress;
  options.core.seeds = {"127.0.0.1:2"};
  return options;
}

class ReplicaThreadTest : public testing::Test {
 protected:
  ReplicaThreadTest() {
    replica::MemoryDisk disk({MemberId{1}, Incarnation{2}});
    thread_ = std::make_unique<ReplicaThread>(
        std::make_unique<replica::Replica>(Stranger(), disk.Recover(), 3), 1,
        10'000'000, timings_);
  }

  void Start() {
    ReplicaOutlets outlets;
    outlets.jobs = [](const std::vector<replica::Job>&) {};
    outlets.deliveries = &nobody_;
    outlets.peers = &nobody_;
    outlets.events = [](const std::vector<consensus::Event>&) {};
    outlets.serving = [](bool) {};
    outlets.paused = [](int64_t) {};
    outlets.joining = [](const std::string&) {};
    outlets.stopped = [](const absl::Status&) {};
    thread_->Start(std::move(outlets));
  }

  void Lend(Work work) {
    std::vector<Work> works;
    works.push_back(std::move(work));
    thread_->Queue(std::move(works));
    thread_->RunQueued(4);
  }

  Timings timings_;
  Nobody nobody_;
  std::unique_ptr<ReplicaThread> thread_;
};

TEST_F(ReplicaThreadTest, RunsTheWorksOfEachInOrderAndOneAtATime) {
  constexpr int kWorks = 20'000;
  Start();
  // Not atomic: the thread sanitizer sees whether turns overlap.
  int done[2] = {0, 0};
  std::promise<void> all[2];
  const auto work = [&](int who, int i) {
    return [&, who, i](replica::Replica&) {
      EXPECT_EQ(done[who], i);
      if (++done[who] == kWorks) all[who].set_value();
    };
  };
  std::thread lender([&] {
    for (int i = 0; i < kWorks; ++i) Lend(work(0, i));
  });
  for (int i = 0; i < kWorks; ++i) thread_->Post(work(1, i));
  lender.join();
  for (std::promise<void>& each : all) each.get_future().wait();
}

TEST_F(ReplicaThreadTest, WhoHasQueuedAWorkMayRunIt) {
  Start();
  std::atomic<bool> lent = false;
  // Not when it is about to tick.
  while (!lent) {
    Lend([&lent, self = std::this_thread::get_id()](replica::Replica&) {
      if (std::this_thread::get_id() == self) lent = true;
    });
  }
}

TEST_F(ReplicaThreadTest, WhatIsQueuedDuringATurnNeedsNobodyToWakeIt) {
  Start();
  std::promise<void> begun;
  std::promise<void> go_on;
  std::promise<void> ran;
  thread_->Post([&](replica::Replica&) {
    begun.set_value();
    go_on.get_future().wait();
  });
  begun.get_future().wait();
  Lend([&](replica::Replica&) { ran.set_value(); });
  go_on.set_value();
  ran.get_future().wait();
}

TEST_F(ReplicaThreadTest, StopsAfterATurnThatAnotherThreadTakes) {
  Start();
  std::promise<void> begun;
  std::atomic<bool> ended = false;
  std::thread lender([&] {
    Lend([&](replica::Replica&) {
      begun.set_value();
      std::this_thread::yield();
      ended = true;
    });
  });
  begun.get_future().wait();
  thread_->Stop();
  EXPECT_TRUE(ended);
  lender.join();
  thread_->Post([](replica::Replica&) { ADD_FAILURE() << "it has stopped"; });
  Lend([](replica::Replica&) { ADD_FAILURE() << "it has stopped"; });
}

TEST_F(ReplicaThreadTest, WorksWaitForTheStart) {
  std::promise<void> ran;
  Lend([&](replica::Replica&) { ran.set_value(); });
  std::future<void> done = ran.get_future();
  EXPECT_EQ(done.wait_for(std::chrono::seconds(0)),
            std::future_status::timeout);
  Start();
  done.wait();
}

}  // namespace
}  // namespace quorate::server
