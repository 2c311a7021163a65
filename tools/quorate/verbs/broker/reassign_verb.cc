// topic reassign

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/broker/replica_moves.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

using broker::BrokerId;

constexpr absl::Duration kPollInterval = absl::Milliseconds(200);
// The controller answers before it publishes the move, so an image with another
// target counts only once it has lasted this long.
constexpr absl::Duration kPublishTime = absl::Seconds(3);

struct ReassignOptions {
  std::string topic;
  std::optional<int64_t> partition;
  std::optional<int64_t> from;
  std::optional<int64_t> to;
  std::string replicas;
  bool no_wait = false;
};

// The selected partitions that do not have their wanted replicas yet.
absl::StatusOr<ReplicaMoves> PlanMoves(const ReassignOptions& options,
                                       const broker::ClusterImage& image) {
  ASSIGN_OR_RETURN(
      const auto partitions,
      SelectPartitions(options.topic, image.topics.at(options.topic),
                       options.partition));
  if (options.from) {
    return PlanReplacement(image, partitions,
                           static_cast<BrokerId>(*options.from),
                           static_cast<BrokerId>(*options.to));
  }
  ASSIGN_OR_RETURN(const auto wanted,
                   ParseBrokerIds("--replicas", options.replicas));
  ReplicaMoves moves;
  for (const broker::TopicPartition& one : partitions) {
    if (image.Find(one.topic, one.partition)->replicas != wanted)
      moves[one.partition] = wanted;
  }
  return moves;
}

absl::Status DivertedError(const std::string& name,
                           const ReplicaMoves& diverted) {
  const auto& [number, target] = *diverted.begin();
  return KindError(
      absl::StatusCode::kAborted, "TargetChanged",
      absl::StrCat("another command has reassigned partition ", number, " of ",
                   name, " to the replicas ", absl::StrJoin(target, ",")));
}

absl::Status AwaitMoves(Context& context, broker::Admin& admin,
                        const std::string& name,
                        const broker::TopicState& planned,
                        const ReplicaMoves& moves) {
  const absl::Time deadline =
      absl::Now() + context.timeout(absl::InfiniteDuration());
  const std::string hint =
      "the controller continues; watch quorate topic describe " + name;
  const Interrupt interrupt;
  Progress progress(context.console(), "waiting for the new replicas");
  MoveProgress seen = {.left = std::ssize(moves)};
  absl::Time diverted_since = absl::InfiniteFuture();
  do {
    // The controller finishes the move whether or not a broker answers here.
    const absl::StatusOr<broker::MetadataView> view = admin.Metadata();
    if (!view.ok()) continue;
    ASSIGN_OR_RETURN(seen, MeasureMoves(view->image, name, planned, moves));
    if (seen.left == 0) return absl::OkStatus();
    diverted_since = view->is_confirmed && !seen.diverted.empty()
                         ? std::min(diverted_since, absl::Now())
                         : absl::InfiniteFuture();
    if (absl::Now() >= diverted_since + kPublishTime)
      return WithHint(DivertedError(name, seen.diverted), hint);
    progress.Update(absl::StrCat("waiting for the new replicas of ", seen.left,
                                 seen.left == 1 ? " partition" : " partitions",
                                 seen.obstacles));
  } while (absl::Now() < deadline && !interrupt.Wait(kPollInterval));
  return WithHint(
      TimeoutError(absl::StrCat(
          seen.left, seen.left == 1 ? " partition has" : " partitions have",
          " not been moved yet", seen.obstacles)),
      hint);
}

// Plans the moves, and starts them. If another command has come in between, it
// plans again, so that it undoes no move that it has not seen.
absl::StatusOr<ReplicaMoves> StartMoves(Context& context,
                                        const ReassignOptions& options,
                                        broker::TopicState& topic) {
  const absl::Time deadline = absl::Now() + context.timeout();
  while (true) {
    ASSIGN_OR_RETURN(const broker::MetadataView view, NewestView(context));
    ASSIGN_OR_RETURN(topic, FindTopic(view, options.topic));
    ASSIGN_OR_RETURN(ReplicaMoves moves, PlanMoves(options, view.image));
    if (moves.empty()) return moves;
    ReplicaMoves expected;
    for (const auto& [number, wanted] : moves)
      expected[number] = TargetReplicas(view.image, {options.topic, number});
    ASSIGN_OR_RETURN(const auto admin, BrokerAdmin(context));
    absl::Status status =
        WithProgress(context.console(), "waiting for the controller", [&] {
          return admin->Reassign(options.topic, topic.topic_id, moves,
                                 expected);
        });
    if (status.ok()) return moves;
    if (!broker::Is(status, broker::ErrorKind::kTargetChanged) ||
        absl::Now() >= deadline) {
      return status;
    }
    RETURN_IF_ERROR(SleepUnlessCancelled(kPollInterval));
  }
}

absl::Status Run(Context& context, const ReassignOptions& options) {
  if (options.from.has_value() == !options.replicas.empty()) {
    return UsageError("pass either --from and --to, or --replicas");
  }
  broker::TopicState topic;
  ASSIGN_OR_RETURN(const ReplicaMoves moves,
                   StartMoves(context, options, topic));
  if (!moves.empty() && !options.no_wait) {
    ASSIGN_OR_RETURN(const auto admin, BrokerAdmin(context));
    RETURN_IF_ERROR(AwaitMoves(context, *admin, options.topic, topic, moves));
  }
  const char* done = options.no_wait ? "moving" : "moved";
  context.console().Print(
      {{"topic", options.topic}, {"done", done}, {"partitions", moves.size()}},
      absl::StrCat(done, " ", moves.size(),
                   moves.size() == 1 ? " partition of " : " partitions of ",
                   options.topic));
  return absl::OkStatus();
}

}  // namespace

void AddReassignVerb(Verb& group, Context& context) {
  constexpr int64_t kMaxId = std::numeric_limits<BrokerId>::max();
  auto options = std::make_shared<ReassignOptions>();
  AddBrokerCommand(group, context, "reassign",
                   "move replicas to other brokers; the old ones are removed "
                   "once the new ones are in sync")
      .Positional("NAME", &options->topic, "the topic")
      .Option("--from", Number{&options->from, 1, kMaxId}, "ID",
              "move the replicas of this broker, which may be dead")
      .Option("--to", Number{&options->to, 1, kMaxId}, "ID",
              "move them to this broker")
      .Option("--replicas", &options->replicas, "ID,...",
              "use exactly these brokers; the first is the preferred leader")
      .Option("--partition", Number{&options->partition, 0, 999}, "N",
              "only this partition (default: all)")
      .Flag("--no-wait", &options->no_wait,
            "return as soon as the move has begun")
      .Needs("--from", "--to")
      .Needs("--to", "--from")
      .Example("quorate topic reassign orders --from 3 --to 4")
      .Example("quorate topic reassign orders --partition 0 --replicas 4,1,2")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
