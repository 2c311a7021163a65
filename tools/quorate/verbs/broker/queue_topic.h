// The option --dlq-topic of the commands that store dead letters.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_QUEUE_TOPIC_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_QUEUE_TOPIC_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "broker/dlq/topic_dlq.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// How long after a signal a queue that is a topic may still take dead letters.
inline constexpr absl::Duration kStoreAfterSignal = absl::Seconds(5);

// Returns null without --dlq-topic, and a Usage error if --dlq is given too.
absl::StatusOr<std::shared_ptr<broker::TopicDlq>> OpenQueueTopic(
    const Context& context, const std::string& dlq_topic,
    const std::string& dlq);

// Returns whether the brokers of --dlq-topic answer, or NoTopic if they confirm
// that the queue is missing.
absl::StatusOr<bool> ProbeQueueTopic(const Context& context,
                                     const std::string& dlq_topic);

// Returns a Usage error if --dlq-topic names `topic` of that ensemble's
// brokers.
absl::Status CheckQueueIsNot(const Context& context,
                             const std::string& dlq_topic,
                             const std::string& topic,
                             const std::string& ensemble_id);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_QUEUE_TOPIC_H_
