#include "broker/server/catch_up.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "broker/image/broker_report.h"
#include "broker/image/cluster_image.h"
#include "broker/server/status_page.h"

namespace quorate::broker {

void CatchUp::Observe(BrokerId id, const ClusterImage& image,
                      const BrokerReport& report, int64_t now_ms) {
  const auto is_registered = [&](BrokerId broker) {
    return image.brokers.contains(broker);
  };
  const int64_t electing_before = std::exchange(electing_, 0);
  const bool is_first = !first_image_ms_;
  if (is_first) first_image_ms_ = now_ms;
  leaderless_ = 0;
  Partitions left;
  for (const auto& [name, topic] : image.topics) {
    int32_t number = 0;
    for (const PartitionState& state : topic.partitions) {
      const std::pair key(topic.topic_id, number++);
      if (!state.IsReplica(id) || (!is_first && !awaited_.contains(key)))
        continue;
      const int32_t first_epoch =
          is_first ? state.leader_epoch : awaited_.at(key);
      // After a crash, the first image may still have the ISR from before it.
      const bool is_current = state.leader == id ||
                              state.leader_epoch > first_epoch ||
                              now_ms >= *first_image_ms_ + kSettleMs;
      // Without a leader, the ISR still lists a broker that has lost its copy.
      if (state.leader == kNoBroker) {
        ++leaderless_;
        if (std::ranges::any_of(state.isr, is_registered)) ++electing_;
      } else if (is_current && state.IsInSync(id) &&
                 !report.lost_logs.contains(key)) {
        continue;
      }
      left[key] = first_epoch;
    }
  }
  if (electing_ > electing_before) election_deadline_ms_ = now_ms + kSettleMs;
  awaited_ = std::move(left);
}

Readiness CatchUp::Judge(const StatusFacts& facts, int64_t now_ms) const {
  const std::string obstacle = WhatItWaitsFor(facts);
  if (!obstacle.empty()) return {false, obstacle + "\n"};
  if (!first_image_ms_)
    return {false, "the first cluster image is being applied\n"};
  const int64_t left = std::ssize(awaited_) - leaderless_ +
                       (now_ms < election_deadline_ms_ ? electing_ : 0);
  std::string text(absl::StripSuffix(RenderReady(facts), "\n"));
  if (left > 0) {
    text = absl::StrCat(
        left, left == 1 ? " replica is" : " replicas are", " not in sync yet",
        facts.is_disk_full ? "; the disk is full, so nothing is copied" : "");
  }
  if (leaderless_ > 0) {
    absl::StrAppend(&text, "; ", leaderless_,
                    leaderless_ == 1 ? " partition has" : " partitions have",
                    " no leader to copy from, so do not erase another broker");
  }
  return {left == 0, text + "\n"};
}

}  // namespace quorate::broker
