// The message id: a header that each record gets when a producer first takes
// it, and that stays with it through retries, the dead letter queue and replay.
// Whoever processes records knows by it what it has seen already: one message
// id of one topic is one message. A record that is forwarded to other topics
// may keep it.
//
// It is the producer's own random id, 32 hexadecimal digits, and a counter:
// "5d1c0f8e9a7b46d2b3c4a5968778695a-17".

#ifndef QUORATE_BROKER_CLIENT_MESSAGE_ID_H_
#define QUORATE_BROKER_CLIENT_MESSAGE_ID_H_

#include <string>

#include "broker/record/record_batch.h"

namespace quorate::broker {

inline constexpr char kMessageIdHeader[] = "quorate-message-id";
// Of a letter in a topic of dead letters: the topic that it was sent to.
inline constexpr char kLetterTopicHeader[] = "quorate-dlq-topic";
// Of a processor's dead letter whose partition was that of its key. A replay
// removes the header, and chooses the partition again.
inline constexpr char kPlacedByKeyHeader[] = "quorate-placed-by-key";

// Empty: the record has none.
inline std::string MessageIdOf(const Record& record) {
  for (const RecordHeader& header : record.headers) {
    if (header.name == kMessageIdHeader) return header.value;
  }
  return "";
}

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_MESSAGE_ID_H_
