#include "tools/quorate/verbs/broker/queue_topic.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "coord/base/status_macros.h"
#include "tools/common/failure.h"
#include "tools/quorate/verbs/broker/broker_contact.h"

namespace quorate::tools {
namespace {

constexpr int64_t kQueueCheckMs = 1'000;

absl::StatusOr<broker::MetadataView> ProbeQueue(const LetterQueue& queue,
                                                int64_t timeout_ms) {
  ASSIGN_OR_RETURN(const auto admin,
                   broker::Admin::Create(queue.client, timeout_ms));
  return admin->Metadata();
}

}  // namespace

absl::StatusOr<QueueTopic> OpenQueueTopic(const Context& context,
                                          const std::string& dlq_topic,
                                          const std::string& dlq,
                                          IfNoQueue if_missing) {
  QueueTopic opened;
  if (dlq_topic.empty()) return opened;
  if (!dlq.empty()) return UsageError("pass --dlq or --dlq-topic, not both");
  ASSIGN_OR_RETURN(LetterQueue queue, ParseLetterQueue(context, dlq_topic));
  const bool may_fail = if_missing == IfNoQueue::kFail;
  const auto view = ProbeQueue(queue, (may_fail ? 3 : 1) * kQueueCheckMs);
  absl::Status found = view.status();
  if (view.ok()) {
    opened.ensemble_id = view->ensemble_id;
    found = FindTopic(*view, queue.topic).status();
    if (may_fail && view->is_confirmed) RETURN_IF_ERROR(found);
  }
  // Otherwise the user would not notice it before the first message fails.
  if (!found.ok()) {
    context.console().Warn(absl::StrCat(
        "dead letters cannot be stored at present: ", found.message()));
  }
  ASSIGN_OR_RETURN(opened.queue,
                   broker::TopicDlq::Create({.client = std::move(queue.client)},
                                            std::move(queue.topic)));
  return opened;
}

absl::Status CheckQueueIsNot(const Context& context,
                             const std::string& dlq_topic,
                             const QueueTopic& opened, const std::string& topic,
                             const std::string& ensemble_id) {
  if (dlq_topic.substr(0, dlq_topic.find('@')) != topic)
    return absl::OkStatus();
  std::optional<std::string> id = opened.ensemble_id;
  if (!id) {
    // The topic's own brokers have just answered, so silent ones are others.
    ASSIGN_OR_RETURN(const LetterQueue queue,
                     ParseLetterQueue(context, dlq_topic));
    const auto view = ProbeQueue(queue, context.timeout_ms());
    if (view.ok()) id = view->ensemble_id;
  }
  if (id != ensemble_id) return absl::OkStatus();
  return UsageError(
      "--dlq-topic must name another topic, or a failed message would run for "
      "ever");
}

}  // namespace quorate::tools
