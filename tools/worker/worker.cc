#include "tools/worker/worker.h"

#include <algorithm>
#include <utility>

#include "absl/time/clock.h"
#include "broker/client/admin.h"
#include "broker/processor/former_log.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/monotonic_clock.h"
#include "tools/common/failure.h"
#include "tools/worker/backlog_watch.h"
#include "tools/worker/group_offsets.h"
#include "tools/worker/job_runner.h"

namespace quorate::tools {
namespace {

constexpr int64_t kFirstJobBackoffMs = 1'000;
// This outlasts the session of a killed member, which delays a join.
constexpr int64_t kLastCommitMs = 15'000;

class Worker {
 public:
  Worker(broker::IdempotentProcessor& processor, broker::Admin& admin,
         const Backlog& backlog, const Interrupt& interrupt,
         WorkerOptions options)
      : processor_(processor),
        backlog_(backlog),
        interrupt_(interrupt),
        options_(std::move(options)),
        group_(processor, admin, options_.follows_group) {}

  absl::StatusOr<bool> Run() {
    broker::RunOptions run = options_.run;
    if (options_.jobs != nullptr && !options_.follows_group)
      RETURN_IF_ERROR(CheckNotBehind());
    ReportExpired();
    run.after_poll = [this](const broker::Consumer& consumer,
                            bool has_records) {
      if (options_.follows_group && options_.until_end)
        FollowGroup(consumer, has_records);
      return options_.run.after_poll(consumer, has_records);
    };
    run.should_stop = [this, rest = WatchBacklog()]() mutable {
      if (interrupt_.HasCome()) return true;
      return options_.until_end &&
             (rest.IsDone() ||
              rest.IsStalled(Activity(), options_.stall_timeout, absl::Now()));
    };
    RETURN_IF_ERROR(options_.jobs != nullptr
                        ? RunJobs(std::move(run))
                        : broker::RunProcessor(processor_, std::move(run)));
    // `rest` may have seen positions of a transaction that was rolled back.
    return !options_.until_end || WatchBacklog().IsDone();
  }

 private:
  // A worker with the wrong database must not commit a job before it is
  // refused, because the group would then be ahead of the right one too.
  absl::Status CheckNotBehind() {
    if (!backlog_.starts.empty()) group_.Refresh();
    broker::FormerLog log(
        processor_.sources(),
        {.client = options_.run.consumer.client, .group = processor_.group()},
        [this] { return interrupt_.HasCome(); });
    for (const auto& [partition, start] : backlog_.starts) {
      RETURN_IF_ERROR(
          group_.Add(backlog_.topic_id, partition, group_.Committed(partition))
              .status());
      absl::Status status = group_.FindStart(partition, start, log).status();
      if (KindOf(status) == kGroupIsAhead) return status;
      if (interrupt_.HasCome()) break;
    }
    group_.Clear();
    return absl::OkStatus();
  }

  // The run may end before the consumer meets these gaps.
  void ReportExpired() {
    if (options_.follows_group && !backlog_.expired.empty()) group_.Refresh();
    for (broker::PositionReset gap : backlog_.expired) {
      if (options_.follows_group)
        gap.missing = std::max(gap.missing, group_.Committed(gap.partition));
      if (gap.missing < gap.next) options_.run.consumer.on_reset(gap);
    }
  }

  absl::Status RunJobs(broker::RunOptions run) {
    run.retry_ms = kFirstJobBackoffMs;
    JobRunner runner(processor_, group_, *options_.jobs, run);
    RETURN_IF_ERROR(runner.Open());
    absl::Status status = runner.Run();
    // The group can lack finished jobs after a crash, or if the last one has
    // ended during a rebalance. Only a member can commit them.
    if (status.ok() && options_.until_end && WatchBacklog().IsDone()) {
      status = runner.CommitUntil(
          [this, deadline_ms = MonotonicMs() + kLastCommitMs] {
            return interrupt_.HasCome() || MonotonicMs() > deadline_ms ||
                   !group_.Refresh() ||
                   std::ranges::all_of(backlog_.ends, [this](const auto& end) {
                     return group_.Committed(end.first) >= end.second;
                   });
          });
    }
    RETURN_IF_ERROR(runner.Close());
    return status;
  }

  BacklogWatch WatchBacklog() {
    return BacklogWatch(
        backlog_.ends, [this](const broker::TopicPartition& where) {
          const auto position = processor_.Position(backlog_.topic_id, where);
          const bool follows = trusts_group_ && !group_.MayBeOutdated(where);
          return std::max(position.ok() ? position->value_or(0) : 0,
                          follows ? group_.Committed(where) : 0);
        });
  }

  // Learns what the workers with other databases have finished. It asks the
  // controller only when that delays no job of the backlog.
  void FollowGroup(const broker::Consumer& consumer, bool has_records) {
    const auto is_in_backlog = [this](const auto& next) {
      const auto end = backlog_.ends.find(next.first);
      return end != backlog_.ends.end() && next.second < end->second;
    };
    if (has_records && std::ranges::any_of(consumer.Positions(), is_in_backlog))
      return;
    // A leader's first answer shows whether its log has lost records below the
    // group's offset.
    const GroupOffsets::Offsets own = consumer.HighWatermarks();
    const bool is_reading =
        consumer.Obstacle().ok() && own.size() == consumer.Assignment().size();
    if (!(is_reading || trusts_group_) || !group_.Refresh()) return;
    trusts_group_ = true;
    if (!is_reading) return;
    others_activity_ +=
        std::ranges::count_if(backlog_.ends, [&](const auto& end) {
          return !own.contains(end.first) &&
                 group_.Committed(end.first) < end.second;
        });
  }

  // Returns a number that changes for as long as any of the group's workers is
  // at work, even if its jobs take long or fail.
  int64_t Activity() {
    const broker::ProcessorStats& stats = processor_.stats();
    const int64_t records =
        stats.processed + stats.duplicates + others_activity_;
    if (options_.jobs == nullptr) return records;
    if (options_.jobs->locks().IsAnyHeldElsewhere()) return MonotonicMs();
    auto version = processor_.db().Prepare("PRAGMA data_version");
    const bool is_known = version.ok() && version->Step().ok();
    return records + stats.failures + (is_known ? version->Int(0) : 0);
  }

  broker::IdempotentProcessor& processor_;
  const Backlog& backlog_;
  const Interrupt& interrupt_;
  const WorkerOptions options_;
  GroupOffsets group_;
  bool trusts_group_ = false;
  int64_t others_activity_ = 0;  // grows while they own unfinished partitions
};

}  // namespace

absl::StatusOr<bool> RunWorker(broker::IdempotentProcessor& processor,
                               const Backlog& backlog,
                               const Interrupt& interrupt,
                               WorkerOptions options) {
  ASSIGN_OR_RETURN(
      const auto admin,
      broker::Admin::Create(options.run.consumer.client, kSilentBrokerMs));
  return Worker(processor, *admin, backlog, interrupt, std::move(options))
      .Run();
}

}  // namespace quorate::tools
