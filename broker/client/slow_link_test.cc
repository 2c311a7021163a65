// A slow link makes work slow, not impossible. The pure cores of the producer,
// the consumer and the session run over a simulated link.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/client/fetch_core.h"
#include "broker/client/producer_core.h"
#include "broker/image/cluster_image.h"
#include "broker/record/record_batch.h"
#include "coord/client/session_core.h"
#include "coord/client/testing/core_harness.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.pb.h"

namespace quorate::broker {
namespace {

constexpr int64_t kStepMs = 10;
constexpr int64_t kBytesPerStep = 1'250;  // 1 Mbit/s
constexpr char kProducerName[] = "0123456789abcdef0123456789abcdef";

struct Load {
  int items = 0;
  size_t item_bytes = 0;
  int partitions = 1;
  int brokers = 1;
  int64_t megabits = 1;  // a second
  int64_t round_trip_ms = 0;
};

// Calls share the link equally, as the streams of a connection do.
class SharedLink {
 public:
  using Done = std::function<void(const absl::Status&)>;

  explicit SharedLink(const Load& load = {}) : load_(load) {}

  void Start(size_t bytes, int64_t deadline_ms, Done done) {
    calls_.push_back({static_cast<int64_t>(bytes), load_.round_trip_ms,
                      deadline_ms, std::move(done)});
  }
  void Step(int64_t now_ms) {
    const int64_t sending = std::ranges::count_if(
        calls_, [](const Call& call) { return call.bytes > 0; });
    calls_.remove_if([&](Call& call) {
      if (call.bytes > 0) {
        call.bytes -= load_.megabits * kBytesPerStep / sending;
      } else {
        call.distance_ms -= kStepMs;
      }
      const bool is_answered = call.bytes <= 0 && call.distance_ms <= 0;
      if (!is_answered && now_ms < call.deadline_ms) return false;
      call.done(is_answered ? absl::OkStatus()
                            : absl::DeadlineExceededError("no answer"));
      return true;
    });
  }

 private:
  struct Call {
    int64_t bytes = 0;
    int64_t distance_ms = 0;
    int64_t deadline_ms = 0;
    Done done;
  };
  const Load load_;
  std::list<Call> calls_;
};

// The leaders take turns, beginning with broker `first`.
std::shared_ptr<const ClusterImage> ImageFor(const Load& load, int first = 1) {
  auto image = std::make_shared<ClusterImage>();
  image->version = first;
  image->topics["t"].config.max_batch_bytes = 1 << 20;
  for (int p = 0; p < load.partitions; ++p) {
    const BrokerId id = first + p % load.brokers;
    image->brokers[id] = {.id = id, .address = absl::StrCat("b", id, ":1")};
    image->topics["t"].partitions.push_back(
        {.replicas = {id}, .leader = id, .isr = {id}});
  }
  return image;
}

// Each of these returns how many items have crossed the link by `end_ms`.

int Produce(const Load& load, int64_t end_ms) {
  ProducerCore core({}, kProducerName, /*dead_letters=*/false, /*seed=*/1, 0);
  core.OnImage(ImageFor(load), 0);
  core.OnProducerId(1, 0, 0);
  const Record record = {.value = std::string(load.item_bytes, 'v')};
  for (int i = 0; i < load.items; ++i) {
    EXPECT_TRUE(core.Send({"t", i % load.partitions, record}, 0, 0).ok());
  }
  SharedLink link(load);
  int acknowledged = 0;
  for (int64_t now = 0; now < end_ms && core.unsettled() > 0; now += kStepMs) {
    link.Step(now);
    const ProducerOutput output = core.TakeOutput(now, now);
    if (output.refresh_metadata) core.OnImage(ImageFor(load), now);
    for (const ToldDelivery& told : output.deliveries) {
      acknowledged += told.delivery.cause.ok() ? 1 : 0;
    }
    for (const ProduceCall& call : output.calls) {
      size_t bytes = 0;
      for (const auto& batch : call.batches) bytes += batch.bytes->size();
      link.Start(bytes, now + call.timeout_ms, [&, call](const auto& status) {
        core.OnProduced(call.id, status,
                        std::vector<ProduceAnswer>(call.batches.size()), now,
                        now);
      });
    }
  }
  return acknowledged;
}

// Each item is a batch. The first one is sent whatever its size.
std::string BatchesFor(const FetchCall& call, const Load& load) {
  const std::string batch =
      *EncodeBatch({}, {{.value = std::string(load.item_bytes, 'v')}});
  std::string batches;
  for (int64_t offset = call.partitions[0].offset;
       offset < load.items &&
       (batches.empty() || batches.size() + batch.size() <= call.max_bytes);
       ++offset) {
    std::string placed = batch;
    StampBatch(&placed, offset, /*leader_epoch=*/0);
    batches += placed;
  }
  return batches;
}

int Consume(const Load& load, int64_t end_ms) {
  FetchCore core({}, /*seed=*/1);
  core.Assign({{{"t", 0}, 0}});
  SharedLink link;
  int consumed = 0;
  for (int64_t now = 0; now < end_ms && consumed < load.items; now += kStepMs) {
    link.Step(now);
    consumed += static_cast<int>(core.TakeRecords(SIZE_MAX).size());
    const FetchOutput output = core.TakeOutput(now);
    if (output.refresh_metadata) core.OnImage(ImageFor(load), now);
    for (const FetchCall& call : output.calls) {
      const std::string batches = BatchesFor(call, load);
      link.Start(batches.size(), now + call.timeout_ms,
                 [&, id = call.id, batches](const absl::Status& status) {
                   core.OnFetched(id, status, {{.batches = batches}}, now);
                 });
    }
  }
  return consumed;
}

// A member behind a link that buffers everything. It answers each frame with
// one frame, in which a read counts as `read_bytes`.
class DistantMember {
 public:
  explicit DistantMember(size_t read_bytes) : read_bytes_(read_bytes) {}

  void Receive(const coord::v1::ClientFrame& frame, int64_t now_ms) {
    size_t bytes = frame.ByteSizeLong();
    coord::v1::ServerFrame answer;
    if (frame.has_hello()) {
      answers_.clear();
      *answer.add_messages() = client::CoreHarness::WelcomeMessage(1);
      auto* welcome = answer.mutable_messages(0)->mutable_welcome();
      welcome->set_max_outstanding(1'000);
      welcome->set_max_outstanding_bytes(16 << 20);
      welcome->set_last_request_id(last_write_);
    }
    for (const coord::v1::Request& request : frame.requests()) {
      coord::v1::Reply* reply = answer.add_messages()->mutable_reply();
      reply->set_tag(request.tag());
      reply->set_zxid(1);
      if (request.has_read()) bytes += read_bytes_;
      last_write_ = std::max(last_write_, request.write().request_id());
    }
    const int64_t free_ms = answers_.empty() ? now_ms : answers_.back().first;
    answers_.emplace_back(
        free_ms + static_cast<int64_t>(bytes) * kStepMs / kBytesPerStep,
        answer);
  }

  std::optional<coord::v1::ServerFrame> TakeAnswer(int64_t now_ms) {
    if (answers_.empty() || answers_.front().first > now_ms) return {};
    coord::v1::ServerFrame answer = std::move(answers_.front().second);
    answers_.pop_front();
    return answer;
  }

 private:
  const size_t read_bytes_;
  int64_t last_write_ = 0;
  std::deque<std::pair<int64_t, coord::v1::ServerFrame>> answers_;
};

template <bool kWrites>
int Pipeline(const Load& load, int64_t end_ms) {
  client::SessionCore core(client::HarnessOptions(), /*seed=*/1, 0);
  for (int i = 0; i < load.items; ++i) {
    if (kWrites) {
      core.SubmitWrite(
          client::SetData{"/a", std::string(load.item_bytes, 'v')});
    } else {
      core.SubmitRead(client::GetData{"/a"},
                      client::Consistency::kLinearizable);
    }
  }
  DistantMember member(load.item_bytes);
  uint64_t attempt = 0;
  for (int64_t now = 0; now < end_ms && core.queued() > 0; now += kStepMs) {
    while (const auto answer = member.TakeAnswer(now)) {
      core.OnFrame(attempt, *answer, now);
    }
    core.Tick(now);
    if (core.state() == client::SessionState::kExpired) return 0;
    const client::CoreOutput output = core.TakeOutput();
    if (output.connect) attempt = output.connect->attempt;
    while (const auto frame = core.NextFrame(now)) member.Receive(*frame, now);
  }
  return load.items - static_cast<int>(core.queued());
}

TEST(SlowLinkTest, ABacklogThatFitsTheLinkArrivesAtAnyDistance) {
  constexpr int64_t kItemBytes = 20'000;
  for (const int64_t megabits : {1, 2, 4, 1'000}) {
    for (const int64_t round_trip_ms : {0, 600, 2'000, 4'000}) {
      // Four round trips open the window. Two thirds of the rest are used.
      const int64_t sending_ms = (30'000 - 4 * round_trip_ms) * 2 / 3;
      const int64_t bytes = std::min<int64_t>(
          megabits * kBytesPerStep * sending_ms / kStepMs, 6'000'000);
      for (const int brokers : {1, 3}) {
        const Load load = {.items = static_cast<int>(bytes / kItemBytes),
                           .item_bytes = kItemBytes,
                           .partitions = 6,
                           .brokers = brokers,
                           .megabits = megabits,
                           .round_trip_ms = round_trip_ms};
        EXPECT_EQ(Produce(load, 30'000), load.items)
            << megabits << " Mbit/s, " << round_trip_ms << " ms, " << brokers
            << " brokers";
      }
    }
  }
}

TEST(SlowLinkTest, AllWorkGetsDone) {
  const struct {
    const char* name;
    int (*run)(const Load& load, int64_t end_ms);
    Load load;
  } cases[] = {
      {"produce", Produce, {2'500, 1'000}},
      {"produce to 12 partitions", Produce, {2'500, 1'000, 12}},
      {"produce to 3 brokers", Produce, {2'000, 1'000, 3, 3}},
      {"produce large messages", Produce, {2, 1'000'000}},
      {"consume", Consume, {20, 100'000}},
      {"consume large batches", Consume, {3, 1'000'000}},
      {"write", Pipeline<true>, {200, 10'000}},
      {"write large znodes", Pipeline<true>, {8, 300'000}},
      {"read", Pipeline<false>, {200, 10'000}},
      {"read large znodes", Pipeline<false>, {8, 300'000}},
  };
  for (const auto& each : cases) {
    EXPECT_EQ(each.run(each.load, 45'000), each.load.items) << each.name;
  }
}

TEST(SlowLinkTest, ALongerTimeoutKeepsNoBatchAtAFrozenBroker) {
  ProducerCore core({.linger_ms = 0}, kProducerName, false, /*seed=*/1, 0);
  core.OnImage(ImageFor({}), 0);
  core.OnProducerId(1, 0, 0);
  ASSERT_TRUE(core.Send({.topic = "t"}, 0, 0).ok());
  SharedLink frozen;
  // Broker 2 takes over after the second attempt has begun.
  for (int64_t now = 0; now < 10'500; now += kStepMs) {
    frozen.Step(now);
    const ProducerOutput output = core.TakeOutput(now, now);
    if (output.refresh_metadata) {
      core.OnImage(ImageFor({}, now < 8'000 ? 1 : 2), now);
    }
    for (const ProduceCall& call : output.calls) {
      if (call.address == "b2:1") return;
      frozen.Start(1 << 30, now + call.timeout_ms,
                   [&, id = call.id](const absl::Status& status) {
                     core.OnProduced(id, status, {}, now, now);
                   });
    }
  }
  FAIL() << "the batch was not sent to the new leader";
}

TEST(SlowLinkTest, AConsumerAsksForMoreOnceTheLinkIsFastAgain) {
  const Load load = {.items = 1, .item_bytes = 1};
  FetchCore core({}, /*seed=*/1);
  core.Assign({{{"t", 0}, 0}});
  core.OnImage(ImageFor(load), 0);
  const FetchCall first = core.TakeOutput(0).calls.at(0);
  core.OnFetched(first.id, absl::DeadlineExceededError(""), {}, 5'500);
  const FetchCall second = core.TakeOutput(7'000).calls.at(0);
  EXPECT_LT(second.max_bytes, first.max_bytes);
  core.OnFetched(second.id, absl::OkStatus(),
                 {{.batches = BatchesFor(second, load)}}, 7'010);
  const FetchCall third = core.TakeOutput(7'010).calls.at(0);
  EXPECT_EQ(third.max_bytes, first.max_bytes);
  EXPECT_EQ(third.timeout_ms, first.timeout_ms);
}

}  // namespace
}  // namespace quorate::broker
