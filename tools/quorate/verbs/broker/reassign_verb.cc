// topic reassign

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/topic_partition.h"
#include "broker/image/cluster_image.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

using broker::BrokerId;
using Moves = std::map<int32_t, std::vector<BrokerId>>;

constexpr absl::Duration kPollInterval = absl::Milliseconds(200);

struct ReassignOptions {
  std::string topic;
  std::optional<int64_t> partition;
  std::optional<int64_t> from;
  std::optional<int64_t> to;
  std::string replicas;
  bool no_wait = false;
};

// The selected partitions that do not have their wanted replicas yet.
absl::StatusOr<Moves> PlanMoves(const ReassignOptions& options,
                                const broker::TopicState& topic) {
  ASSIGN_OR_RETURN(const auto partitions,
                   SelectPartitions(options.topic, topic, options.partition));
  Moves moves;
  for (const broker::TopicPartition& one : partitions) {
    const std::vector<BrokerId>& present =
        topic.partitions[static_cast<size_t>(one.partition)].replicas;
    std::vector<BrokerId> wanted = present;
    if (options.from) {
      wanted.resize(static_cast<size_t>(topic.config.replication_factor));
      const auto old = std::ranges::find(wanted, *options.from);
      if (old != wanted.end() && std::ranges::count(wanted, *options.to) > 0) {
        return UsageError(absl::StrCat(
            "broker ", *options.to, " already has a replica of ", ToString(one),
            "; choose another broker, or one partition with --partition"));
      }
      if (old != wanted.end()) *old = static_cast<BrokerId>(*options.to);
    } else {
      ASSIGN_OR_RETURN(wanted, ParseBrokerIds("--replicas", options.replicas));
    }
    if (wanted != present) moves[one.partition] = wanted;
  }
  return moves;
}

absl::Status AwaitMoves(Context& context, broker::Admin& admin,
                        const std::string& name, const Moves& moves) {
  const absl::Time deadline =
      absl::Now() + context.timeout(absl::InfiniteDuration());
  const Interrupt interrupt;
  Progress progress(context.console(), "waiting for the new replicas");
  size_t left = moves.size();
  do {
    // The controller finishes the move whether or not a broker answers here.
    const absl::StatusOr<broker::MetadataView> view = admin.Metadata();
    if (!view.ok()) continue;
    RETURN_IF_ERROR(FindTopic(*view, name).status());
    left =
        static_cast<size_t>(std::ranges::count_if(moves, [&](const auto& move) {
          const broker::PartitionState* state =
              view->image.Find(name, move.first);
          return state == nullptr || state->replicas != move.second;
        }));
    if (left == 0) return absl::OkStatus();
    progress.Update(
        absl::StrCat("waiting for the new replicas of ", left, " partitions"));
  } while (absl::Now() < deadline && !interrupt.Wait(kPollInterval));
  return WithHint(
      TimeoutError(
          absl::StrCat(left, left == 1 ? " partition has" : " partitions have",
                       " not been moved yet")),
      absl::StrCat("the controller continues; watch quorate topic describe ",
                   name));
}

absl::Status Run(Context& context, const ReassignOptions& options) {
  if (options.from.has_value() == !options.replicas.empty()) {
    return UsageError("pass either --from and --to, or --replicas");
  }
  ASSIGN_OR_RETURN(const broker::MetadataView view, NewestView(context));
  ASSIGN_OR_RETURN(const broker::TopicState topic,
                   FindTopic(view, options.topic));
  ASSIGN_OR_RETURN(const Moves moves, PlanMoves(options, topic));
  if (!moves.empty()) {
    ASSIGN_OR_RETURN(const auto admin, BrokerAdmin(context));
    RETURN_IF_ERROR(WithProgress(
        context.console(), "waiting for the controller",
        [&] { return admin->Reassign(options.topic, topic.topic_id, moves); }));
    if (!options.no_wait) {
      RETURN_IF_ERROR(AwaitMoves(context, *admin, options.topic, moves));
    }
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
