// The option --dlq-topic of the commands that store dead letters.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_QUEUE_TOPIC_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_QUEUE_TOPIC_H_

#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "broker/dlq/topic_dlq.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// How long after a signal a queue that is a topic may still take dead letters.
inline constexpr absl::Duration kStoreAfterSignal = absl::Seconds(5);

struct QueueTopic {
  std::shared_ptr<broker::TopicDlq> queue = {};  // null without --dlq-topic
  std::optional<std::string> ensemble_id = {};   // if its brokers have answered
};

// What to do if the brokers confirm that the queue's topic is missing.
enum class IfNoQueue { kWarn, kFail };

// Returns a Usage error if --dlq is given too.
absl::StatusOr<QueueTopic> OpenQueueTopic(const Context& context,
                                          const std::string& dlq_topic,
                                          const std::string& dlq,
                                          IfNoQueue if_missing);

// Returns a Usage error if --dlq-topic, which was opened as `opened`, names
// `topic` of that ensemble's brokers.
absl::Status CheckQueueIsNot(const Context& context,
                             const std::string& dlq_topic,
                             const QueueTopic& opened, const std::string& topic,
                             const std::string& ensemble_id);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_QUEUE_TOPIC_H_
