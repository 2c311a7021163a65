// Broker log: is every message that was taken in the log once, or a dead
// letter?
//
// REPORTED:
//   - a message that was acknowledged and is not in the log, or stands at
//     another offset than was told;
//   - a message that was read by anybody and is not in the log any more;
//   - two messages seen at one offset of a partition;
//   - a message that is in the log more often than it can have been sent;
//   - a message that nobody has sent, or that stands in another partition;
//   - messages of one producer in one partition in another order than sent;
//   - a message that is accounted for by nobody: its producer has given it up
//     as a dead letter, and the queue has none; or it has ended as neither;
//   - a dead letter that was sent again with success and is not in the log;
//   - an end of a partition that omits a message acknowledged before.
// NOT SEEN: whether offsets have holes; what happened to messages whose
// producer never told how they ended.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_BROKER_LOG_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_BROKER_LOG_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/controllers.h"
#include "tests/faults/checkers/in_sync.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// As broker::DeliveryOutcome; kOpen: its callback was never called.
enum class MessageEnd { kOpen, kAcknowledged, kDeadLettered, kNeither };

// A message that a producer has taken: Send() was OK.
struct SentMessage {
  int producer = 0;
  std::string message = {};  // what is in it, unique in the history
  std::string topic = {};
  int32_t partition = -1;  // of the Delivery
  MessageEnd end = MessageEnd::kOpen;
  int64_t offset = -1;  // of kAcknowledged
  Call call = {};       // from Send() to the callback
};

struct ReadMessage {
  std::string topic = {};
  int32_t partition = 0;
  int64_t offset = 0;
  std::string message = {};
};

struct DeadMessage {
  std::string message = {};
  int32_t attempts = 0;  // DeadLetter::attempts
  // How often it was sent again from the queue, and whether the last time was
  // acknowledged.
  int32_t replays = 0;
  bool replayed = false;
};

// The confirmed end of a partition, as a client was told it.
struct PartitionEnd {
  Call call = {};
  std::string topic = {};
  int32_t partition = 0;
  int64_t offset = 0;
};

struct BrokerHistory {
  // Those of one producer in the order in which they were given to it.
  std::vector<SentMessage> sent = {};
  // What consumers have read while the run went on, in any order.
  std::vector<ReadMessage> seen = {};
  // All partitions from end to end, read after everything was healed and all
  // producers and replays had ended.
  std::vector<ReadMessage> log = {};
  std::vector<DeadMessage> letters = {};  // all that ever were in the queue
  std::vector<PartitionEnd> ends = {};
  Call last_read = {};  // of `log`
  // For CheckControllers() and CheckInSync().
  std::vector<ControllerPoll> controllers = {};
  std::vector<InSyncSet> in_sync_sets = {};
  Call in_sync_wait = {};
};

Verdict CheckBrokerLog(const BrokerHistory& history);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_BROKER_LOG_H_
