#include "broker/dlq/resend.h"

#include <condition_variable>
#include <cstddef>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/client/delivery.h"
#include "broker/client/message_id.h"
#include "broker/client/producer.h"
#include "broker/dlq/cut_letter.h"
#include "broker/record/record_batch.h"

namespace quorate::broker {
namespace {

// The first of a record's headers of this name is its message id.
void SetMessageId(std::string id, Record& record) {
  for (RecordHeader& header : record.headers) {
    if (header.name != kMessageIdHeader) continue;
    header.value = std::move(id);
    return;
  }
  record.headers.push_back({.name = kMessageIdHeader, .value = std::move(id)});
}

Message MessageOf(const DeadLetter& letter, const std::string& to_topic) {
  Message message = {.topic = letter.topic, .record = letter.record};
  // It gets the present time, or a reader that seeks by time could miss it.
  message.record.timestamp_ms = 0;
  const bool is_placed_by_key =
      std::erase_if(message.record.headers, [](const RecordHeader& header) {
        return header.name == kPlacedByKeyHeader;
      }) > 0;
  if (!to_topic.empty()) {
    message.topic = to_topic;
    // One message id is one message of one topic: there it may be another's.
    if (to_topic != letter.topic) {
      SetMessageId(absl::StrCat(letter.message_id, " from ", letter.topic),
                   message.record);
    }
  } else if (letter.partition >= 0 && !is_placed_by_key) {
    message.partition = letter.partition;
  }
  return message;
}

}  // namespace

std::vector<Delivery> Resend(Producer& producer,
                             const std::vector<const DeadLetter*>& letters,
                             const std::string& to_topic) {
  std::mutex mutex;
  std::condition_variable ended;
  size_t open = letters.size();
  std::vector<Delivery> deliveries(letters.size());
  const auto end = [&](size_t i, const Delivery& delivery) {
    const std::lock_guard<std::mutex> lock(mutex);
    deliveries[i] = delivery;
    if (--open == 0) ended.notify_all();
  };
  for (size_t i = 0; i < letters.size(); ++i) {
    absl::Status sent = CheckWhole(*letters[i]);
    if (sent.ok()) {
      sent = producer.Send(
          MessageOf(*letters[i], to_topic),
          [&end, i](const Delivery& delivery) { end(i, delivery); });
    }
    if (!sent.ok()) end(i, {.cause = sent});
  }
  std::unique_lock<std::mutex> lock(mutex);
  ended.wait(lock, [&open] { return open == 0; });
  return deliveries;
}

}  // namespace quorate::broker
