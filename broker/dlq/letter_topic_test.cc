// The letters of a topic: one cluster has them, another one was to have the
// messages.

#include "broker/dlq/letter_topic.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/client/message_id.h"
#include "broker/client/producer.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/dlq/cut_letter.h"
#include "broker/dlq/replay.h"
#include "broker/dlq/topic_dlq.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/record/record_batch.h"
#include "coord/client/error.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

using client::IsError;

class LetterTopicTest : public testing::Test {
 protected:
  // Letters 0 to `count` - 1, for topic "t".
  void Fill(int count, int partitions = 1) {
    spare_.AddTopic("dead", partitions);
    std::vector<DeadLetter> letters;
    for (int i = 0; i < count; ++i) letters.push_back(Letter(i));
    const absl::Status put = Queue()->Put(letters);
    ASSERT_TRUE(put.ok()) << put;
  }
  static DeadLetter Letter(int number) {
    const std::string id = absl::StrCat("id-", number);
    return {.message_id = id,
            .topic = "t",
            .partition = 0,
            .record = {.timestamp_ms = 5,
                       .key = absl::StrCat("key-", number),
                       .value = std::to_string(number),
                       .headers = {{std::string(kMessageIdHeader), id}}},
            .cause = "NoTopic",
            .attempts = 2};
  }
  ProducerOptions OptionsFor(const FakeCluster& cluster) {
    return {.client = {.bootstrap = cluster.Addresses(), .max_backoff_ms = 50},
            .limits = {.delivery_timeout_ms = 2'000, .unknown_topic_ms = 100}};
  }
  std::unique_ptr<TopicDlq> Queue() {
    return *TopicDlq::Create(OptionsFor(spare_), "dead");
  }
  std::unique_ptr<Producer> NewProducer() {
    return *Producer::Create(OptionsFor(main_));
  }
  LetterTopic Letters() { return {{.bootstrap = spare_.Addresses()}, "dead"}; }
  absl::StatusOr<ReplayResult> Replay(const ReplayOptions& options = {}) {
    return Letters().Replay(*NewProducer(), *Queue(), options);
  }
  std::vector<std::string> Values() {
    std::vector<std::string> values;
    for (const Record& record : main_.Log({"t", 0})) {
      values.push_back(record.value);
    }
    return values;
  }

  FakeCluster main_{1};
  FakeCluster spare_{1, "ensemble-id-0002"};
};

TEST_F(LetterTopicTest, NewLettersInThePlaceOfLostOnesAreNotSkipped) {
  main_.AddTopic("t", 1);
  Fill(2);
  for (const bool drops : {false, true}) {
    ASSERT_EQ(drops ? *Letters().DropAll() : Replay()->done, drops ? 3 : 2);
    spare_.ShortenLog({"dead", 0}, 0);
    ASSERT_TRUE(Queue()->Put({Letter(7), Letter(8), Letter(9)}).ok());
    for (const absl::Status& refused :
         {Replay().status(), Letters().Count().status(),
          Letters().DropAll().status()}) {
      EXPECT_TRUE(Is(refused, ErrorKind::kOffsetOutOfRange)) << refused;
      EXPECT_TRUE(
          std::string(refused.message()).ends_with("--partition 0 --to 0`"))
          << refused;
    }
    const auto admin = *Admin::Create({.bootstrap = spare_.Addresses()});
    ASSERT_TRUE(
        admin->CommitOffsets("quorate-dlq-dead", {{{"dead", 0}, 0}}, {}, true)
            .ok());
    EXPECT_EQ(Letters().Count()->waiting, 3);
  }
}

TEST_F(LetterTopicTest, NoCallWaitsForEverForAPartitionThatCannotBeRead) {
  Fill(1);
  spare_.Inject(FakeCluster::Method::kFetch,
                {.before = BrokerError(ErrorKind::kNoLeader, "none")});
  LetterTopic letters({.bootstrap = spare_.Addresses(), .call_timeout_ms = 200},
                      "dead");
  absl::Status ends[3];
  {
    const std::jthread read([&, own = letters]() mutable {
      ends[0] = own.Read(false, [](const TopicLetter&) { return true; });
    });
    const std::jthread get(
        [&, own = letters]() mutable { ends[1] = own.Get(0, 0).status(); });
    ends[2] = letters.Replay(*NewProducer(), *Queue(), {}).status();
  }
  for (const absl::Status& end : ends) EXPECT_TRUE(IsWorthRetry(end)) << end;
}

TEST_F(LetterTopicTest, ReadsAndSendsAgainOnce) {
  Fill(30, 3);
  main_.AddTopic("t", 1);
  std::set<std::string> read;
  ASSERT_TRUE(Letters()
                  .Read(false,
                        [&](const TopicLetter& letter) {
                          EXPECT_FALSE(letter.done);
                          return read.insert(letter.letter.message_id).second;
                        })
                  .ok());
  EXPECT_EQ(read.size(), 30u);
  const auto result = Replay({.page = 7});
  ASSERT_TRUE(result.ok()) << result.status();
  EXPECT_EQ(result->done, 30);
  const std::vector<Record> log = main_.Log({"t", 0});
  EXPECT_EQ(log.size(), 30u);
  for (const Record& record : log)
    EXPECT_EQ(read.count(MessageIdOf(record)), 1);
  EXPECT_EQ(Replay()->done, 0);
  EXPECT_EQ(Letters().Count()->waiting, 0);
  EXPECT_EQ(Letters().Count()->done, 30);
  size_t done = 0;
  ASSERT_TRUE(Letters()
                  .Read(true,
                        [&](const TopicLetter& letter) {
                          done += letter.done;
                          return true;
                        })
                  .ok());
  EXPECT_EQ(done, 30u);
}

TEST_F(LetterTopicTest, GoesOnBehindWhatRetentionHasTaken) {
  Fill(10);
  main_.AddTopic("t", 1);
  EXPECT_EQ(Replay({.filter = {.limit = 2}})->done, 2);
  spare_.SetLogStart({"dead", 0}, 5);
  const auto result = Replay();
  ASSERT_TRUE(result.ok()) << result.status();
  EXPECT_EQ(result->done, 5);
}

TEST_F(LetterTopicTest, GoesOnWhereItWasInterrupted) {
  Fill(10);
  main_.AddTopic("t", 1);
  EXPECT_EQ(Replay({.filter = {.limit = 3}})->done, 3);
  int asked = 0;
  const auto second =
      Replay({.page = 2, .should_stop = [&asked] { return ++asked > 3; }});
  EXPECT_TRUE(second->stopped);
  EXPECT_LT(second->done, 7);
  EXPECT_EQ(Letters().Count()->waiting, 7 - second->done);
  EXPECT_EQ(Replay()->done, 7 - second->done);
  EXPECT_EQ(Values(), (std::vector<std::string>{"0", "1", "2", "3", "4", "5",
                                                "6", "7", "8", "9"}));
}

TEST_F(LetterTopicTest, WhatFailsAgainWaitsBehindTheOthers) {
  Fill(3);
  main_.AddTopic("t", 1);
  main_.SetLeader({"t", 0}, kNoBroker);
  // Nothing can be delivered for now: all stays as it is.
  const auto none = Replay();
  ASSERT_TRUE(none.ok()) << none.status();
  EXPECT_EQ(none->failed, 3);
  EXPECT_TRUE(Is(none->first_failure, ErrorKind::kNoLeader));
  EXPECT_EQ(spare_.Log({"dead", 0}).size(), 3u);
  // One for a topic that there is not.
  DeadLetter other = Letter(3);
  other.topic = "u";
  ASSERT_TRUE(Queue()->Put({other, Letter(4)}).ok());
  main_.SetLeader({"t", 0}, 1);
  const auto result = Replay();
  ASSERT_TRUE(result.ok()) << result.status();
  EXPECT_EQ(result->done, 4);
  EXPECT_EQ(result->failed, 1);
  EXPECT_EQ(Letters().Count()->waiting, 1);
  const auto letter = Letters().Get(0, 5);
  ASSERT_TRUE(letter.ok()) << letter.status();
  EXPECT_EQ(letter->letter.message_id, "id-3");
  EXPECT_EQ(letter->letter.topic, "u");
  EXPECT_GE(letter->letter.attempts, 2);
  EXPECT_FALSE(letter->done);
}

TEST_F(LetterTopicTest, LettersWithoutATopicHoldUpNoOthers) {
  Fill(3);  // there is no "t"
  std::vector<DeadLetter> others;
  for (int i = 3; i < 6; ++i) {
    others.push_back(Letter(i));
    others.back().topic = "u";
  }
  ASSERT_TRUE(Queue()->Put(others).ok());
  main_.AddTopic("u", 1);
  const auto result = Replay({.page = 3});
  ASSERT_TRUE(result.ok()) << result.status();
  EXPECT_EQ(result->done, 3);
  EXPECT_EQ(result->failed, 3);
  EXPECT_EQ(Letters().Count()->waiting, 3);
  // If the only destination is wrong, the first page says so.
  const auto nowhere = Replay({.to_topic = "v", .page = 1});
  ASSERT_TRUE(nowhere.ok()) << nowhere.status();
  EXPECT_EQ(nowhere->failed, 1);
  EXPECT_EQ(spare_.Log({"dead", 0}).size(), 9u);
}

TEST_F(LetterTopicTest, WhatWasCutIsNoMessage) {
  Fill(1);
  main_.AddTopic("t", 1);
  ASSERT_TRUE(Queue()->Put({CutLetter(Letter(1), /*kept_bytes=*/1)}).ok());
  const auto result = Replay();
  ASSERT_TRUE(result.ok()) << result.status();
  EXPECT_EQ(result->failed, 1);
  EXPECT_TRUE(Is(result->first_failure, ErrorKind::kTooLarge))
      << result->first_failure;
  EXPECT_EQ(Values(), std::vector<std::string>{"0"});
  EXPECT_EQ(Letters().Count()->waiting, 1);
}

// A queue that has room for others.
class RefusingQueue final : public DeadLetterQueue {
 public:
  absl::Status Put(const std::vector<DeadLetter>&) override {
    return absl::InvalidArgumentError("one of them is too large");
  }
  std::vector<absl::Status> PutEach(
      const std::vector<DeadLetter>& letters) override {
    std::vector<absl::Status> each(letters.size());
    each.back() = Put(letters);
    return each;
  }
};

TEST_F(LetterTopicTest, WhatCannotBePutBehindKeepsOnlyWhatIsBehindIt) {
  spare_.AddTopic("dead", 1);
  main_.AddTopic("t", 1);
  std::vector<DeadLetter> letters;
  for (int i = 0; i < 6; ++i) letters.push_back(Letter(i));
  letters[1].topic = letters[3].topic = "u";  // there is none
  ASSERT_TRUE(Queue()->Put(letters).ok());
  RefusingQueue queue;  // it takes the first of these two
  const absl::Status replayed =
      Letters().Replay(*NewProducer(), queue, {}).status();
  EXPECT_TRUE(absl::IsInvalidArgument(replayed)) << replayed;
  EXPECT_EQ(Letters().Count()->waiting, 3);
  main_.AddTopic("u", 1);
  EXPECT_EQ(Replay()->done, 3);
  EXPECT_EQ(Values(), (std::vector<std::string>{"0", "2", "4", "5", "4", "5"}));
}

TEST_F(LetterTopicTest, TwoReplaysSendEachLetterOnce) {
  Fill(200, 4);
  main_.AddTopic("t", 1);
  int64_t other_done = 0;
  std::thread other([&] {
    const auto result = Replay({.page = 5});
    EXPECT_TRUE(result.ok()) << result.status();
    if (result.ok()) other_done = result->done;
  });
  const auto result = Replay({.page = 5});
  other.join();
  ASSERT_TRUE(result.ok()) << result.status();
  EXPECT_EQ(result->done + other_done, 200);
  EXPECT_EQ(Values().size(), 200u);
}

TEST_F(LetterTopicTest, EndsOnceTheLettersAreGone) {
  Fill(5);
  main_.AddTopic("t", 1);
  int asked = 0;
  const auto result = Replay({.should_stop = [&] {
    if (++asked == 1) {
      spare_.RemoveTopic("dead");
      spare_.AddTopic("dead", 1);
      EXPECT_TRUE(Queue()->Put({Letter(7)}).ok());
      // The real coordinator sees by itself that there is another topic.
      spare_.ForgetMembers("quorate-dlq-dead");
    }
    return asked > 100;  // else it would not end
  }});
  ASSERT_TRUE(result.ok()) << result.status();
  EXPECT_FALSE(result->stopped);
  EXPECT_EQ(result->done, 0);
  EXPECT_EQ(Replay()->done, 1);
  EXPECT_EQ(Values(), std::vector<std::string>{"7"});
}

// What was to be read up to an end that the new topic may never reach.
TEST_F(LetterTopicTest, ReadingEndsIfTheTopicIsMadeAgain) {
  for (const bool one : {false, true}) {
    Fill(5);
    std::atomic<int> fetches = 0;
    spare_.SetFaultHook([&](FakeCluster::Method method, BrokerId) {
      if (method != FakeCluster::Method::kFetch) return FakeCluster::Fault();
      const int number = ++fetches;
      // The second time, so that this ends in any case.
      if (number == 1 || number == 20) spare_.RemoveTopic("dead");
      if (number == 1) spare_.AddTopic("dead", 1);
      return FakeCluster::Fault();
    });
    const absl::Status read =
        one ? Letters().Get(0, 0).status()
            : Letters().Read(false, [](const TopicLetter&) { return true; });
    EXPECT_TRUE(Is(read, ErrorKind::kNoTopic)) << read;
    EXPECT_LT(fetches, 20);
    spare_.SetFaultHook(nullptr);
    spare_.RemoveTopic("dead");
  }
}

TEST_F(LetterTopicTest, DropsFromTheBeginning) {
  Fill(5);
  EXPECT_TRUE(IsError(Letters().Drop(0, 1), "NotFirst"));
  EXPECT_TRUE(IsError(Letters().Drop(0, 5), "NoLetter"));
  EXPECT_TRUE(IsError(Letters().Drop(1, 0), "NoLetter"));
  EXPECT_TRUE(IsError(Letters().Get(0, 5).status(), "NoLetter"));
  EXPECT_TRUE(Letters().Drop(0, 0).ok());
  EXPECT_TRUE(Letters().Drop(0, 0).ok()) << "it is done";
  EXPECT_EQ(Letters().Count()->waiting, 4);
  EXPECT_EQ(*Letters().DropAll(), 4);
  EXPECT_EQ(*Letters().DropAll(), 0);
  main_.AddTopic("t", 1);
  EXPECT_EQ(Replay()->done, 0);
}

TEST_F(LetterTopicTest, DropsNothingOfATopicThatWasMadeAgain) {
  for (const bool one : {false, true}) {
    Fill(5);
    // The last moment: it is known what is to be dropped.
    spare_.SetFaultHook([&](FakeCluster::Method method, BrokerId) {
      if (method == FakeCluster::Method::kCommitOffsets) {
        spare_.RemoveTopic("dead");
        spare_.AddTopic("dead", 1);
      }
      return FakeCluster::Fault();
    });
    const absl::Status dropped =
        one ? Letters().Drop(0, 0) : Letters().DropAll().status();
    EXPECT_TRUE(Is(dropped, ErrorKind::kNoTopic)) << dropped;
    spare_.SetFaultHook(nullptr);
    ASSERT_TRUE(Queue()->Put({Letter(7)}).ok());
    EXPECT_EQ(Letters().Count()->waiting, 1);
    spare_.RemoveTopic("dead");
  }
}

TEST_F(LetterTopicTest, ARecordThatIsNoLetterIsPassedOverByHand) {
  Fill(1);
  main_.AddTopic("t", 1);
  const auto producer = *Producer::Create(OptionsFor(spare_));
  ASSERT_TRUE(
      producer->SendAndWait({.topic = "dead", .record = {.value = "x"}}).ok());
  ASSERT_TRUE(Queue()->Put({Letter(2)}).ok());
  const absl::Status broken = Replay().status();
  EXPECT_TRUE(IsError(broken, "NoDeadLetter")) << broken;
  EXPECT_EQ(Values(), std::vector<std::string>{"0"});
  ASSERT_TRUE(Letters().Drop(0, 1).ok());
  EXPECT_EQ(Replay()->done, 1);
  EXPECT_EQ(Values(), (std::vector<std::string>{"0", "2"}));
  std::string listed;
  const absl::Status read = Letters().Read(true, [&](const TopicLetter& one) {
    listed += one.letter.record.value;
    return true;
  });
  EXPECT_TRUE(read.ok()) << read;
  EXPECT_EQ(listed, "02");
}

TEST_F(LetterTopicTest, ReportsExpiredLettersUntilTheyArePassedOver) {
  Fill(10);
  main_.AddTopic("t", 1);
  LetterTopic letters = Letters();
  std::string lost;
  letters.OnExpired([&](const PositionReset& gap) {
    lost = absl::StrCat(gap.missing, "-", gap.next);
  });
  spare_.SetLogStart({"dead", 0}, 1);
  EXPECT_EQ(letters.Count()->waiting, 9);
  EXPECT_EQ(lost, "0-1");
  EXPECT_EQ(Replay({.filter = {.limit = 2}})->done, 2);
  spare_.SetLogStart({"dead", 0}, 10);
  EXPECT_EQ(letters.Replay(*NewProducer(), *Queue(), {})->done, 0);
  EXPECT_EQ(lost, "3-10");
  lost.clear();
  EXPECT_EQ(letters.Count()->waiting, 0);
  EXPECT_EQ(lost, "");
}

}  // namespace
}  // namespace quorate::broker
