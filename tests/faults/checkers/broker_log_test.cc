#include "tests/faults/checkers/broker_log.h"

#include <cstdint>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class BrokerLogTest : public testing::Test {
 protected:
  void Send(const std::string& message, MessageEnd end, int64_t offset = -1,
            int producer = 0) {
    history_.sent.push_back({.producer = producer,
                             .message = message,
                             .topic = "t",
                             .partition = 0,
                             .end = end,
                             .offset = offset});
  }
  // Puts it behind what is in the log.
  void Store(const std::string& message) {
    history_.log.push_back({.topic = "t",
                            .partition = 0,
                            .offset = static_cast<int64_t>(history_.log.size()),
                            .message = message});
  }
  void Acknowledge(const std::string& message) {
    Send(message, MessageEnd::kAcknowledged,
         static_cast<int64_t>(history_.log.size()));
    Store(message);
  }
  Verdict Check() const { return CheckBrokerLog(history_); }

  BrokerHistory history_;
};

TEST_F(BrokerLogTest, AcceptsEveryMessageOnceOrDead) {
  Acknowledge("a");
  Acknowledge("b");
  history_.seen = history_.log;
  Send("open", MessageEnd::kOpen);
  Send("maybe", MessageEnd::kOpen);
  Store("maybe");
  Send("dead", MessageEnd::kDeadLettered);
  Send("alive", MessageEnd::kDeadLettered);
  // Its first attempt was taken after all.
  Store("alive");
  Store("alive");
  history_.letters = {
      {.message = "dead", .attempts = 3},
      {.message = "alive", .attempts = 1, .replays = 1, .replayed = true}};
  Acknowledge("c");
  EXPECT_TRUE(Check().ok()) << Check().why;
}

TEST_F(BrokerLogTest, RejectsALostMessage) {
  Acknowledge("a");
  Acknowledge("b");
  history_.log.pop_back();
  EXPECT_THAT(Check().operations, ElementsAre(1));
  EXPECT_THAT(Check().why,
              HasSubstr("an acknowledged message was lost: \"b\" of producer 0 "
                        "was acknowledged at t/0 offset 1"));
}

TEST_F(BrokerLogTest, RejectsAMessageAtAnotherOffset) {
  Acknowledge("a");
  Acknowledge("b");
  history_.sent[1].offset = 7;
  EXPECT_THAT(Check().why, HasSubstr("an acknowledged message has moved"));
  EXPECT_THAT(Check().operations, ElementsAre(1));
}

TEST_F(BrokerLogTest, RejectsAMessageThatWasReadAndIsGone) {
  Send("a", MessageEnd::kOpen);
  history_.seen = {{.topic = "t", .offset = 0, .message = "a"}};
  EXPECT_THAT(Check().operations, ElementsAre(0));
  EXPECT_THAT(Check().why, HasSubstr("lost after a consumer had read it"));
}

TEST_F(BrokerLogTest, SaysThatAReadMessageHasMovedIfTheLogStillHasIt) {
  Send("a", MessageEnd::kOpen);
  Store("a");
  history_.seen = {{.topic = "t", .offset = 1, .message = "a"}};
  EXPECT_THAT(Check().why, HasSubstr("has moved after a consumer had read it"));
}

TEST_F(BrokerLogTest, RejectsTwoMessagesAtOneOffset) {
  Acknowledge("a");
  Send("b", MessageEnd::kOpen);
  history_.seen = {{.topic = "t", .offset = 0, .message = "b"}};
  EXPECT_THAT(Check().operations, ElementsAre(0, 1));
}

TEST_F(BrokerLogTest, RejectsADuplicate) {
  Acknowledge("a");
  Store("a");
  EXPECT_THAT(Check().operations, ElementsAre(0));
  EXPECT_THAT(Check().why, HasSubstr("in the log 2 times"));
}

TEST_F(BrokerLogTest, ReportsADuplicateIfTheSecondCopyWasAcknowledged) {
  Store("a");
  Acknowledge("a");
  EXPECT_THAT(Check().why, HasSubstr("readers get a duplicate"));
}

TEST_F(BrokerLogTest, RejectsAMessageThatNobodyHasSent) {
  Store("a");
  EXPECT_THAT(Check().why, HasSubstr("no producer sent"));
}

TEST_F(BrokerLogTest, RejectsAnotherOrderThanSent) {
  Send("late", MessageEnd::kAcknowledged, 1);
  Send("other", MessageEnd::kAcknowledged, 2, /*producer=*/1);
  Send("early", MessageEnd::kAcknowledged, 0);
  Store("early");
  Store("late");
  Store("other");
  EXPECT_THAT(Check().operations, ElementsAre(0, 2));
}

TEST_F(BrokerLogTest, RejectsADeadLetterThatIsNone) {
  Send("a", MessageEnd::kDeadLettered);
  EXPECT_THAT(Check().operations, ElementsAre(0));
}

TEST_F(BrokerLogTest, RejectsAMessageThatNobodyAccountsFor) {
  Send("a", MessageEnd::kNeither);
  EXPECT_THAT(Check().operations, ElementsAre(0));
}

TEST_F(BrokerLogTest, RejectsADeadLetterLostInReplay) {
  Send("a", MessageEnd::kDeadLettered);
  history_.letters = {{.message = "a", .replays = 1, .replayed = true}};
  EXPECT_THAT(Check().operations, ElementsAre(0));
  Store("a");
  EXPECT_TRUE(Check().ok()) << Check().why;
  Store("a");
  EXPECT_THAT(Check().why, HasSubstr("in the log 2 times"));
}

TEST_F(BrokerLogTest, RejectsAnEndBeforeAnAcknowledgedMessage) {
  Acknowledge("a");
  history_.sent[0].call = {0, 1, 4, Outcome::kOk};
  history_.ends = {{Call::At(9, 3), "t", 0, 0},
                   {Call::At(9, 5), "t", 1, 0},
                   {Call::At(9, 5), "t", 0, 1}};
  EXPECT_TRUE(Check().ok()) << Check().why;
  history_.ends.back().offset = 0;
  EXPECT_THAT(Check().why, HasSubstr("missed 1 acknowledged message:"));
}

TEST_F(BrokerLogTest, CountsWhatAReaderWouldHaveMissed) {
  for (const char* message : {"a", "b", "c", "later"}) {
    Acknowledge(message);
    history_.sent.back().call = {0, 1, 4, Outcome::kOk};
  }
  history_.sent.back().call.returned = 6;
  history_.ends = {{Call::At(9, 5), "t", 0, 1}};
  EXPECT_EQ(Check().why,
            "a reader would have missed 2 acknowledged messages: a broker said "
            "that partition t/0 had nothing from offset 1 on, although message "
            "\"b\" had been acknowledged at offset 1");
  EXPECT_THAT(Check().operations, ElementsAre(1));
}

}  // namespace
}  // namespace quorate::faults
