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

// Otherwise nobody would notice it before the first message fails.
void WarnIfQueueIsMissing(const Console& console, const LetterQueue& queue) {
  const auto admin = broker::Admin::Create(queue.client, kQueueCheckMs);
  if (!admin.ok()) return;
  const absl::StatusOr<broker::MetadataView> view = (*admin)->Metadata();
  if (view.ok() && view->image.topics.contains(queue.topic)) return;
  console.Warn(absl::StrCat(
      "dead letters cannot be stored at present: ",
      (view.ok() ? FindTopic(*view, queue.topic).status() : view.status())
          .message()));
}

}  // namespace

absl::StatusOr<std::shared_ptr<broker::TopicDlq>> OpenQueueTopic(
    const Context& context, const std::string& dlq_topic,
    const std::string& dlq) {
  if (dlq_topic.empty()) return std::shared_ptr<broker::TopicDlq>();
  if (!dlq.empty()) {
    return UsageError("pass --dlq or --dlq-topic, not both");
  }
  ASSIGN_OR_RETURN(LetterQueue queue, ParseLetterQueue(context, dlq_topic));
  WarnIfQueueIsMissing(context.console(), queue);
  return broker::TopicDlq::Create({.client = std::move(queue.client)},
                                  std::move(queue.topic));
}

absl::StatusOr<bool> ProbeQueueTopic(const Context& context,
                                     const std::string& dlq_topic) {
  ASSIGN_OR_RETURN(const LetterQueue queue,
                   ParseLetterQueue(context, dlq_topic));
  ASSIGN_OR_RETURN(const auto admin,
                   broker::Admin::Create(queue.client, 3 * kQueueCheckMs));
  const absl::StatusOr<broker::MetadataView> view = admin->Metadata();
  if (view.ok() && view->is_confirmed)
    RETURN_IF_ERROR(FindTopic(*view, queue.topic).status());
  return view.ok();
}

absl::Status CheckQueueIsNot(const Context& context,
                             const std::string& dlq_topic,
                             const std::string& topic,
                             const std::string& ensemble_id) {
  if (dlq_topic.substr(0, dlq_topic.find('@')) != topic)
    return absl::OkStatus();
  ASSIGN_OR_RETURN(const LetterQueue queue,
                   ParseLetterQueue(context, dlq_topic));
  ASSIGN_OR_RETURN(const auto admin,
                   broker::Admin::Create(queue.client, context.timeout_ms()));
  // The topic's own brokers have just answered, so silent ones are others.
  const absl::StatusOr<broker::MetadataView> view = admin->Metadata();
  if (!view.ok() || view->ensemble_id != ensemble_id) return absl::OkStatus();
  return UsageError(
      "--dlq-topic must name another topic, or a failed message would run for "
      "ever");
}

}  // namespace quorate::tools
