#include "broker/partition/testing/partition_world.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/controller/planner.h"
#include "broker/image/broker_report.h"
#include "broker/image/cluster_image.h"
#include "broker/log/age_table.h"
#include "broker/log/epoch_table.h"
#include "broker/partition/partition_replica.h"
#include "broker/partition/producer_table.h"
#include "broker/record/record_batch.h"

namespace quorate::broker {
namespace {

constexpr BrokerId kNodes = 3;
constexpr int64_t kLagMs = 400;
constexpr int64_t kFaultyMs = 6'000;
constexpr int64_t kQuietMs = 20'000;
constexpr int64_t kFetchTimeoutMs = 150;
constexpr int64_t kRetryMs = 120;
constexpr int32_t kMinInSync = 2;
constexpr uint64_t kProducers = 3;
constexpr int32_t kValuesOfProducer = 40;
constexpr int32_t kInFlight = 5;
constexpr char kTopic[] = "t";
constexpr uint64_t kTopicId = 1;
constexpr char kDirectory[] = "dir";

ClusterState OnePartition() {
  ClusterState cluster;
  cluster.image.topics[kTopic] = {.topic_id = kTopicId,
                                  .config = {.replication_factor = kNodes,
                                             .min_insync_replicas = kMinInSync},
                                  .partitions = {PartitionState()}};
  cluster.written[kTopic] = {0};
  return cluster;
}

BatchHeader HeaderOf(uint64_t producer, int32_t sequence, int64_t offset) {
  BatchHeader header;
  header.producer_id = producer;
  header.base_sequence = sequence;
  header.record_count = 1;
  header.base_offset = offset;
  return header;
}

}  // namespace

PartitionWorld::PartitionWorld(uint64_t seed, Mutation mutation)
    : random_(seed),
      mutation_(mutation),
      cluster_(OnePartition()),
      state_(cluster_.image.topics.at(kTopic).partitions[0]) {
  for (BrokerId id = 1; id <= kNodes; ++id) {
    state_.replicas.push_back(id);
    nodes_[id].id = id;
    StartNode(nodes_[id]);
  }
  state_.isr = state_.replicas;
  state_.isr_directories.assign(kNodes, kDirectory);
  state_.leader = 1;
  state_.leader_epoch = 1;
  for (uint64_t id = 1; id <= kProducers; ++id) {
    producers_.emplace_back().id = id;
  }
}

PartitionWorld::~PartitionWorld() = default;

void PartitionWorld::Run() {
  while (now_ms_ < kFaultyMs + kQuietMs) {
    ++now_ms_;
    if (now_ms_ == kFaultyMs) Heal();
    while (!events_.empty() && events_.begin()->first <= now_ms_) {
      const std::function<void()> task = std::move(events_.begin()->second);
      events_.erase(events_.begin());
      task();
    }
    for (auto& [id, node] : nodes_) TickNode(node);
    TickController();
    TickProducers();
    if (has_faults_) TickFaults();
    const bool is_done = std::all_of(
        producers_.begin(), producers_.end(), [](const Producer& producer) {
          return producer.acknowledged.size() == kValuesOfProducer;
        });
    const bool is_whole =
        std::all_of(nodes_.begin(), nodes_.end(), [&](const auto& node) {
          return node.second.is_up &&
                 node.second.durable == nodes_.begin()->second.end() &&
                 node.second.replica->high_watermark() == node.second.end();
        });
    if (!has_faults_ && is_done && is_whole) break;
  }
  CheckEnd();
  if (violations_.empty()) ShortenLog(nodes_.begin()->second);
}

// --- Time and network -------------------------------------------------------

void PartitionWorld::At(int64_t delay_ms, std::function<void()> task) {
  events_.emplace(now_ms_ + delay_ms, std::move(task));
}

void PartitionWorld::Deliver(BrokerId to, std::function<void(Node&)> task) {
  Node& node = nodes_.at(to);
  if (!node.is_up) return;
  if (!node.is_paused) {
    task(node);
    AfterChange(node);
    return;
  }
  node.backlog.push_back([this, to, life = node.life, task = std::move(task)] {
    if (nodes_.at(to).life == life) Deliver(to, task);
  });
}

bool PartitionWorld::Passes(BrokerId from, BrokerId to) {
  if (cut_links_.contains({from, to})) return false;
  return !has_faults_ || !random_.Chance(20'000);
}

void PartitionWorld::Send(BrokerId from, BrokerId to,
                          std::function<void(Node&)> task) {
  const int copies = has_faults_ && random_.Chance(30'000) ? 2 : 1;
  for (int i = 0; i < copies; ++i) {
    if (!Passes(from, to)) continue;
    const bool is_late = has_faults_ && random_.Chance(20'000);
    At(random_.Between(1, is_late ? 900 : 8),
       [this, to, task] { Deliver(to, task); });
  }
}

// --- Nodes ------------------------------------------------------------------

void PartitionWorld::StartNode(Node& node) {
  node.is_up = true;
  node.is_paused = false;
  node.backlog.clear();
  node.life = next_number_++;
  node.is_syncing = false;
  node.fetch = 0;
  node.waiting.clear();
  node.epochs.Clear();
  node.producers.Clear();
  for (int64_t at = 0; at < node.end(); ++at) {
    const Entry& entry = node.log[static_cast<size_t>(at)];
    node.epochs.Add(entry.epoch, at);
    node.producers.Add(HeaderOf(entry.producer, entry.sequence, at));
  }
  node.checkpoint = std::min(node.checkpoint, node.durable);
  node.checked = 0;
  node.boot_ms = random_.Between(-1'000'000, 0);
  node.ages = AgeTable();
  for (const AgeMark& mark : node.stored_ages) node.ages.Add(mark);
  node.ages.TruncateTo(node.durable);
  node.replica = std::make_unique<PartitionReplica>(
      node.id, kLagMs, node.checkpoint, node.durable);
  registered_[node.id] = node.life;
}

void PartitionWorld::Crash(Node& node) {
  if (!node.is_up) return;
  ++crashes_;
  node.is_up = false;
  node.log.resize(static_cast<size_t>(node.durable));
  // The session may end before it is back, or not.
  const int64_t back_ms = random_.Between(1, 600);
  const uint64_t life = node.life;
  At(random_.Between(50, 300),
     [this, id = node.id, life] { EndSession(id, life); });
  if (has_faults_ && random_.Chance(300'000)) LoseLog(node);
  At(back_ms, [this, id = node.id] { StartNode(nodes_.at(id)); });
}

// A damaged, shortened or removed log; a broker treats them alike.
void PartitionWorld::LoseLog(Node& node) {
  // Two losses can destroy all copies of an acknowledged value, and one can
  // destroy the only copy of a value that was read but never acknowledged.
  if (recovering_ != kNoBroker ||
      (state_.eligible_may_lag && state_.IsInSync(node.id))) {
    return;
  }
  ++lost_logs_;
  recovering_ = node.id;
  node.log.clear();
  node.stored_ages.clear();
  node.durable = 0;
  node.is_offline = mutation_ != Mutation::kLossUnnoticed;
}

void PartitionWorld::Apply(Node& node, PartitionState state) {
  // As MayCopyAgain() of the data plane has it.
  if (node.is_offline &&
      (state.leader == kNoBroker || state.IsInSync(node.id) ||
       state.IsEligible(node.id))) {
    return;
  }
  node.is_offline = false;
  if (mutation_ == Mutation::kNoHold) state.eligible.clear();
  node.replica->Apply({std::move(state), kMinInSync, ""}, node.end(), now_ms_);
  // A late image may still name the node as in sync from before its loss.
  if (node.id == recovering_ && node.replica->state().IsInSync(node.id))
    recovering_ = kNoBroker;
}

void PartitionWorld::AfterChange(Node& node) {
  for (const PartitionReplica::Answer& answer : node.replica->TakeAnswers()) {
    auto waiter = node.waiting.extract(answer.id);
    if (!waiter.empty() && answer.status.ok()) {
      Acknowledge(node, waiter.mapped());
    }
  }
  CheckCommitted(node);
}

void PartitionWorld::TickNode(Node& node) {
  if (!node.is_up || node.is_paused) return;
  if (now_ms_ % 10 == node.id) {
    const auto proposal = node.replica->Propose(node.life, now_ms_);
    if (proposal) {
      const int32_t version = node.replica->state().version;
      const BrokerId id = node.id;
      const uint64_t life = node.life;
      if (Passes(id, 0)) {
        At(random_.Between(1, 20), [this, id, life, version, p = *proposal] {
          OnAlterIsr(id, life, version, p);
        });
      }
      At(100, [this, id, life, version] {
        Deliver(id, [this, life, version](Node& late) {
          if (late.life != life || late.replica->state().version != version) {
            return;
          }
          late.replica->ProposalAnswered(absl::UnavailableError(""), now_ms_);
        });
      });
    }
  }
  if (now_ms_ % 50 == 0) KeepHouse(node);
  if (random_.Chance(20'000)) Consume(node);
  BeginSync(node);
  Fetch(node);
  AfterChange(node);
}

void PartitionWorld::Append(Node& node, const Entry& entry) {
  node.epochs.Add(entry.epoch, node.end());
  node.producers.Add(HeaderOf(entry.producer, entry.sequence, node.end()));
  node.log.push_back(entry);
}

void PartitionWorld::CutTo(Node& node, int64_t offset) {
  if (offset >= node.end()) return;
  ++cuts_;
  ++node.cuts;
  node.log.resize(static_cast<size_t>(offset));
  node.durable = std::min(node.durable, offset);
  node.epochs.TruncateTo(offset);
  node.ages.TruncateTo(offset);
  node.stored_ages = node.ages.marks();
  node.producers.TruncateTo(offset);
  node.replica->Durable(node.durable);
}

void PartitionWorld::BeginSync(Node& node) {
  if (node.is_syncing || node.durable == node.end()) return;
  node.is_syncing = true;
  // With slow disks, a crash more often takes what a follower has reported.
  const bool is_slow = mutation_ == Mutation::kAckUnsynced &&
                       node.replica->role() != PartitionReplica::Role::kLeader;
  At(random_.Between(1, is_slow ? 1'000 : 40),
     [this, id = node.id, life = node.life, end = node.end(),
      cuts = node.cuts] {
       Deliver(id, [life, end, cuts](Node& synced) {
         if (synced.life != life) return;
         synced.is_syncing = false;
         if (synced.cuts != cuts) return;
         synced.durable = std::max(synced.durable, end);
         synced.replica->Durable(synced.durable);
       });
     });
}

void PartitionWorld::Fetch(Node& node) {
  const bool asks_early = mutation_ == Mutation::kAckUnsynced;
  if (node.replica->role() != PartitionReplica::Role::kFollower ||
      node.replica->state().leader == kNoBroker ||
      (node.durable != node.end() && !asks_early) ||
      (node.fetch != 0 && now_ms_ < node.fetch_until)) {
    return;
  }
  node.fetch = next_number_++;
  node.fetch_until = now_ms_ + kFetchTimeoutMs;
  const FollowerFetch fetch{node.id, node.life, node.replica->leader_epoch(),
                            node.end(), node.epochs.last_epoch()};
  Send(node.id, node.replica->state().leader,
       [this, fetch, number = node.fetch](Node& leader) {
         OnFetch(leader, fetch, number);
       });
}

void PartitionWorld::OnFetch(Node& leader, const FollowerFetch& fetch,
                             uint64_t number) {
  FetchReply reply;
  FollowerFetch asked = fetch;
  if (mutation_ == Mutation::kNoDivergence) asked.last_fetched_epoch = -1;
  const auto parted = leader.replica->OnFollowerFetch(asked, leader.epochs, 0,
                                                      leader.end(), now_ms_);
  reply.status = parted.status();
  if (parted.ok()) reply.divergence = *parted;
  reply.high_watermark = leader.replica->high_watermark();
  if (parted.ok() && !reply.divergence) {
    const AgeMark span = AgesNow(leader).SpanFrom(
        fetch.offset,
        std::min(leader.durable, fetch.offset + random_.Between(1, 4)),
        /*error_ms=*/100);
    reply.age_ms = span.age_ms;
    for (int64_t at = fetch.offset; at < span.end_offset; ++at) {
      reply.entries.push_back(leader.log[static_cast<size_t>(at)]);
    }
  }
  Send(leader.id, fetch.replica_id, [this, fetch, number, reply](Node& node) {
    OnReply(node, fetch, number, reply);
  });
}

void PartitionWorld::OnReply(Node& node, const FollowerFetch& asked,
                             uint64_t number, const FetchReply& reply) {
  if (node.fetch == number) node.fetch = 0;
  // As Replica::TakeFetched() has it; doubled and late replies come here, too.
  if (node.life != asked.broker_epoch ||
      node.replica->role() != PartitionReplica::Role::kFollower ||
      node.replica->leader_epoch() != asked.leader_epoch ||
      node.end() != asked.offset ||
      node.epochs.last_epoch() != asked.last_fetched_epoch) {
    return;
  }
  if (reply.divergence) {
    const auto cut =
        node.replica->CutFor(*reply.divergence, node.epochs, node.end());
    if (!cut.ok()) {
      Violate("lost");
      return;
    }
    CutTo(node, cut->offset);
    if (cut->whole) node.replica->OnReset(cut->offset);
    return;
  }
  if (!reply.status.ok()) return;
  for (const Entry& entry : reply.entries) {
    if (entry.epoch < node.epochs.last_epoch()) {
      Violate("apart");
      return;
    }
    Append(node, entry);
  }
  if (!reply.entries.empty()) AgesNow(node).Add({node.end(), reply.age_ms});
  node.replica->OnLeaderHighWatermark(reply.high_watermark);
}

void PartitionWorld::OnProduce(Node& node, uint64_t producer,
                               int32_t sequence) {
  if (!node.replica->CheckProduce(/*by_all=*/true).ok()) return;
  Waiter waiter{producer, sequence, node.end()};
  int64_t end_offset = node.end() + 1;
  auto held = node.producers.Check(HeaderOf(producer, sequence, 0));
  if (mutation_ == Mutation::kNoSequenceCheck) held = std::nullopt;
  if (!held.ok()) return;
  if (held->has_value()) {
    waiter.offset = (*held)->base_offset;
    end_offset = (*held)->end_offset;
  } else {
    Append(node, {producer, sequence, node.replica->leader_epoch(), now_ms_});
  }
  if (mutation_ == Mutation::kAckAtOnce) {
    Acknowledge(node, waiter);
    return;
  }
  const uint64_t id = next_number_++;
  node.waiting[id] = waiter;
  node.replica->Await(id, end_offset, /*by_all=*/true);
}

void PartitionWorld::Acknowledge(Node& node, const Waiter& waiter) {
  const Entry& entry = node.log[static_cast<size_t>(waiter.offset)];
  promised_[waiter.offset] = entry;
  if (!Passes(node.id, 0)) return;
  At(random_.Between(1, 10), [this, waiter] {
    Producer& producer = producers_[waiter.producer - 1];
    producer.open.erase(waiter.sequence);
    if (producer.acknowledged.insert(waiter.sequence).second) ++acknowledged_;
  });
}

// --- Ages and the consumer --------------------------------------------------

AgeTable& PartitionWorld::AgesNow(Node& node) const {
  node.ages.AdvanceTo(mutation_ == Mutation::kWallClock
                          ? now_ms_ + node.wall_skew_ms
                          : now_ms_ - node.boot_ms);
  return node.ages;
}

void PartitionWorld::KeepHouse(Node& node) {
  node.checkpoint = node.replica->high_watermark();
  if (random_.Chance(10'000))
    node.wall_skew_ms = random_.Between(-100'000, 100'000);
  AgesNow(node).Add({node.durable, 0});
  node.stored_ages = node.ages.marks();
  for (const AgeMark& mark : node.stored_ages) {
    const Entry& last = node.log.at(static_cast<size_t>(mark.end_offset - 1));
    if (mark.age_ms > now_ms_ - last.appended_ms) Violate("too old");
  }
}

std::optional<EpochTable::End> PartitionWorld::FindLoss(
    const Node& node, const ReadPosition& position) const {
  return node.replica->FindLoss(
      position.offset,
      mutation_ == Mutation::kNoReadEpoch ? -1 : position.epoch, node.epochs,
      node.end());
}

// The consumer reads from any replica that takes itself for the leader.
void PartitionWorld::Consume(const Node& node) {
  if (!node.replica->CheckLeader(-1).ok()) return;
  const ReadPosition last = positions_.back();
  if (FindLoss(node, last)) Violate("false alarm");
  const int64_t end = node.replica->high_watermark();
  if (last.offset > end) return;
  positions_.push_back({random_.Between(last.offset, end),
                        std::max(last.epoch, node.replica->leader_epoch())});
}

// Only a prefix of one log survives, leads, and may grow past its old end.
void PartitionWorld::ShortenLog(Node& node) {
  const int64_t kept = random_.Between(0, node.end());
  node.log.resize(static_cast<size_t>(kept));
  node.durable = kept;
  StartNode(node);
  const int32_t epoch = state_.leader_epoch + 1;
  node.is_offline = false;
  Apply(node, {.replicas = {node.id},
               .leader = node.id,
               .leader_epoch = epoch,
               .isr = {node.id}});
  for (int64_t left = random_.Between(0, 200); left > 0; --left) {
    node.epochs.Add(epoch, node.end());
    node.log.push_back({.epoch = epoch});
  }
  for (const ReadPosition& position : positions_) {
    const std::optional<EpochTable::End> loss = FindLoss(node, position);
    if (position.offset <= kept) {
      if (loss) Violate("false alarm");
    } else if (!loss || loss->end_offset != kept) {
      Violate("skipped");
    }
  }
}

// --- Controller -------------------------------------------------------------

bool PartitionWorld::IsRegistered(BrokerId id, uint64_t life) const {
  const auto found = registered_.find(id);
  return found != registered_.end() && found->second == life;
}

void PartitionWorld::EndSession(BrokerId id, uint64_t life) {
  if (IsRegistered(id, life)) registered_.erase(id);
}

void PartitionWorld::Write(PartitionState next) {
  if (state_.IsEligible(next.leader)) ++eligible_elections_;
  state_ = std::move(next);
  ++state_.version;
  cluster_.written[kTopic] = {next_number_++};
  PushImage();
}

void PartitionWorld::PushImage() {
  for (const auto& [id, broker] : cluster_.image.brokers) {
    // A broker refuses images that do not name its broker epoch.
    Send(0, id, [this, state = state_, life = broker.broker_epoch](Node& node) {
      if (node.life != life) return;
      Apply(node, state);
      BrokerReport report;
      if (node.is_offline) report.lost_logs.emplace(kTopicId, 0);
      if (!Passes(node.id, 0)) return;
      // One delay for all: a broker's answers do not overtake each other.
      At(5, [this, from = node.id, life, report] {
        const auto known = cluster_.image.brokers.find(from);
        if (known == cluster_.image.brokers.end() ||
            known->second.broker_epoch != life) {
          return;
        }
        cluster_.unheard.erase(from);
        cluster_.reports[from] = report;
      });
    });
  }
}

void PartitionWorld::TickController() {
  if (now_ms_ % 25 != 0) return;
  auto& brokers = cluster_.image.brokers;
  std::erase_if(brokers, [this](const auto& broker) {
    return !IsRegistered(broker.first, broker.second.broker_epoch);
  });
  for (const auto& [id, life] : registered_) {
    if (!brokers.emplace(id, BrokerInfo{id, "", life, kDirectory}).second)
      continue;
    cluster_.unheard.insert(id);
    cluster_.reports.erase(id);
  }
  cluster_.resigning.clear();
  const bool is_bored = has_faults_ && random_.Chance(20'000);
  if (is_bored) cluster_.resigning.insert(state_.leader);
  for (PartitionChange& change : PlanLeaders(cluster_)) {
    Write(std::move(change.state));
  }
  if (mutation_ == Mutation::kUncleanElection &&
      (is_bored || state_.leader == kNoBroker)) {
    ElectAnybody();
  }
  // Images are sent until they are acknowledged.
  if (now_ms_ % 100 == 25) PushImage();
}

void PartitionWorld::ElectAnybody() {
  const auto id = static_cast<BrokerId>(random_.Between(1, kNodes));
  if (!cluster_.CanServe(id) || state_.IsInSync(id)) return;
  Write({.replicas = state_.replicas,
         .leader = id,
         .leader_epoch = state_.leader_epoch + 1,
         .isr = {id},
         .version = state_.version,
         .isr_directories = {kDirectory}});
}

void PartitionWorld::OnAlterIsr(BrokerId from, uint64_t life, int32_t version,
                                const PartitionReplica::Proposal& proposal) {
  // Here each version has the next leader epoch.
  const absl::StatusOr<std::optional<PartitionState>> decided =
      DecideIsr(cluster_, {.broker = from,
                           .broker_epoch = life,
                           .topic = kTopic,
                           .topic_id = kTopicId,
                           .leader_epoch = version + 1,
                           .version = version,
                           .isr = proposal.isr,
                           .isr_broker_epochs = proposal.broker_epochs,
                           .eligible_may_lag = proposal.eligible_may_lag});
  if (const auto next = decided.value_or(std::nullopt)) Write(*next);
  if (!Passes(0, from)) return;
  At(random_.Between(1, 20),
     [this, from, life, version, refused = decided.status(), state = state_] {
       Deliver(from, [this, life, version, refused, state](Node& node) {
         if (node.life != life || node.replica->state().version != version)
           return;
         node.replica->ProposalAnswered(refused, now_ms_);
         if (refused.ok()) Apply(node, state);
       });
     });
}

// --- Producers and faults ---------------------------------------------------

void PartitionWorld::TickProducers() {
  for (Producer& producer : producers_) {
    // Leaders remember so many of its batches.
    const int32_t oldest = producer.open.empty() ? producer.next_new
                                                 : producer.open.begin()->first;
    const bool may_begin = producer.next_new < oldest + kInFlight &&
                           producer.next_new < kValuesOfProducer &&
                           (!has_faults_ || random_.Chance(30'000));
    if (may_begin) producer.open[producer.next_new++] = now_ms_;
    for (auto& [sequence, retry_ms] : producer.open) {
      if (retry_ms > now_ms_) continue;
      retry_ms = now_ms_ + kRetryMs;
      // Mostly whom metadata names; sometimes anybody.
      BrokerId to = state_.leader;
      if (to == kNoBroker || (has_faults_ && random_.Chance(100'000))) {
        to = static_cast<BrokerId>(random_.Between(1, kNodes));
      }
      Send(0, to, [this, id = producer.id, at = sequence](Node& node) {
        OnProduce(node, id, at);
      });
    }
  }
}

void PartitionWorld::TickFaults() {
  if (random_.Chance(1'500)) {
    Crash(nodes_.at(static_cast<BrokerId>(random_.Between(1, kNodes))));
  }
  if (random_.Chance(1'000)) {
    const auto id = static_cast<BrokerId>(random_.Between(1, kNodes));
    Node& node = nodes_.at(id);
    if (!node.is_up || node.is_paused) return;
    node.is_paused = true;
    const uint64_t life = node.life;
    // Long enough, at times, to be taken for dead.
    const int64_t pause_ms = random_.Between(20, 1'200);
    if (pause_ms > 500) {
      At(400, [this, id, life] { EndSession(id, life); });
    }
    At(pause_ms, [this, id, life] {
      Node& back = nodes_.at(id);
      if (back.life != life) return;
      back.is_paused = false;
      const std::vector<std::function<void()>> backlog =
          std::exchange(back.backlog, {});
      for (const auto& task : backlog) task();
      // Its session is over: it begins again.
      if (!registered_.contains(id)) {
        At(30, [this, id, life] {
          if (nodes_.at(id).life == life) Crash(nodes_.at(id));
        });
      }
    });
  }
  if (random_.Chance(2'000)) {
    const auto to = static_cast<BrokerId>(random_.Between(1, kNodes));
    const auto from = static_cast<BrokerId>(random_.Between(0, kNodes));
    const std::pair<BrokerId, BrokerId> link(from, to);
    cut_links_.insert(link);
    At(random_.Between(50, 900), [this, link] { cut_links_.erase(link); });
  }
}

void PartitionWorld::Heal() {
  has_faults_ = false;
  cut_links_.clear();
}

// --- Checks -----------------------------------------------------------------

void PartitionWorld::Violate(const std::string& what) {
  violations_.insert(what);
}

// What lies below a high watermark is the same everywhere, for ever.
void PartitionWorld::CheckCommitted(Node& node) {
  const int64_t high_watermark = node.replica->high_watermark();
  for (; node.checked < high_watermark; ++node.checked) {
    if (node.checked >= node.end()) {
      Violate("lost");
      return;
    }
    const Entry& entry = node.log[static_cast<size_t>(node.checked)];
    const auto [at, is_new] = committed_.emplace(node.checked, entry);
    if (at->second != entry) Violate("two values");
  }
}

void PartitionWorld::CheckEnd() {
  for (const Producer& producer : producers_) {
    if (producer.acknowledged.size() != kValuesOfProducer) Violate("stuck");
  }
  const Node& first = nodes_.begin()->second;
  for (const auto& [id, node] : nodes_) {
    if (node.log != first.log) Violate("apart");
  }
  for (const auto& [offset, entry] : promised_) {
    if (offset >= first.end() ||
        first.log[static_cast<size_t>(offset)] != entry) {
      Violate("lost");
    }
  }
  std::map<uint64_t, int32_t> next;
  std::set<std::pair<uint64_t, int32_t>> seen;
  for (const Entry& entry : first.log) {
    if (!seen.emplace(entry.producer, entry.sequence).second) {
      Violate("duplicated");
    } else if (entry.sequence != next[entry.producer]) {
      Violate("order");
    }
    next[entry.producer] = std::max(next[entry.producer], entry.sequence + 1);
  }
}

}  // namespace quorate::broker
