#include "tools/drill/outage/watcher.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "tools/cluster/port.h"
#include "tools/drill/observer.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/lanes.h"

namespace quorate::tools {
namespace {

constexpr std::chrono::milliseconds kPause(150);
constexpr int64_t kAnswerMs = 3'000;

Belief LookAtMember(Stage& members, uint64_t id) {
  if (!Listens(members.AddressOf(id))) return {};
  const View view = members.Look(id);
  if (!view.answers) return {"silent", 0, 0};
  return {view.role == "leader"     ? "leads"
          : view.role == "follower" ? "follows"
                                    : view.role,
          static_cast<int64_t>(view.leader), view.epoch};
}

bool IsWhole(const broker::TopicState& topic) {
  return !topic.partitions.empty() &&
         std::all_of(topic.partitions.begin(), topic.partitions.end(),
                     [](const broker::PartitionState& partition) {
                       return partition.leader != broker::kNoBroker &&
                              partition.isr.size() == partition.replicas.size();
                     });
}

BrokerLook LookAtBroker(int id, const std::string& address,
                        const std::string& topic) {
  BrokerLook look;
  if (!Listens(address)) return look;
  look.belief.state = "silent";
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      broker::Admin::Create({.bootstrap = {address},
                             .client_id = "watcher",
                             .call_timeout_ms = kAnswerMs},
                            kAnswerMs);
  if (!admin.ok()) return look;
  const absl::StatusOr<broker::MetadataView> view =
      (*admin)->MetadataOf(address);
  if (!view.ok()) {
    // It answers, but knows of no controller yet.
    if (broker::Is(view.status(), broker::ErrorKind::kNotReady)) {
      look.belief.state = "waits";
    }
    return look;
  }
  const broker::ControllerToken& controller = view->image.controller;
  look.belief = {controller.broker_id == id ? "controls" : "obeys",
                 controller.broker_id, controller.controller_epoch};
  for (const auto& [other, info] : view->image.brokers) {
    look.brokers.push_back(other);
  }
  const auto found = view->image.topics.find(topic);
  look.topic_known = found != view->image.topics.end();
  if (!look.topic_known) return look;
  look.topic_whole = IsWhole(found->second);
  for (const broker::PartitionState& partition : found->second.partitions) {
    if (partition.leader == id) ++look.leads;
  }
  return look;
}

}  // namespace

Watcher::Watcher(Stage& members, std::map<int, std::string> brokers,
                 std::string topic, const Timeline& timeline)
    : members_(members),
      brokers_(std::move(brokers)),
      topic_(std::move(topic)),
      timeline_(timeline) {
  Reset();
  thread_ = std::thread([this] { Run(); });
}

Watcher::~Watcher() {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    stopping_ = true;
  }
  stop_.notify_all();
  thread_.join();
}

std::map<int, BrokerLook> Watcher::Brokers() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return last_;
}

void Watcher::Reset() {
  const std::lock_guard<std::mutex> lock(mutex_);
  member_lanes_.clear();
  broker_lanes_.clear();
  samples_.clear();
  for (uint64_t id = 1; id <= kAllMembers; ++id) {
    member_lanes_.push_back({.name = absl::StrCat("member ", id)});
  }
  for (const auto& [id, address] : brokers_) {
    broker_lanes_.push_back({.name = absl::StrCat("broker ", id)});
  }
}

void Watcher::CopyTo(ActFacts& act) const {
  const std::lock_guard<std::mutex> lock(mutex_);
  act.members = member_lanes_;
  act.brokers = broker_lanes_;
  act.metadata = samples_;
  const int64_t now_ms = timeline_.NowMs();
  for (Lane& lane : act.members) EndAt(lane, now_ms);
  for (Lane& lane : act.brokers) EndAt(lane, now_ms);
}

void Watcher::Run() {
  std::unique_lock<std::mutex> lock(mutex_);
  while (!stopping_) {
    lock.unlock();
    Poll();
    lock.lock();
    stop_.wait_for(lock, kPause, [this] { return stopping_; });
  }
}

void Watcher::Poll() {
  const std::vector<std::pair<int, std::string>> brokers(brokers_.begin(),
                                                         brokers_.end());
  std::vector<Belief> beliefs(kAllMembers);
  std::vector<BrokerLook> looks(brokers.size());
  AtOnce(looks.size() + beliefs.size(), [&](size_t i) {
    if (i < looks.size()) {
      looks[i] = LookAtBroker(brokers[i].first, brokers[i].second, topic_);
    } else {
      const size_t member = i - looks.size();
      beliefs[member] = LookAtMember(members_, member + 1);
    }
  });

  const std::lock_guard<std::mutex> lock(mutex_);
  MetadataSample sample{.at_ms = timeline_.NowMs()};
  for (size_t i = 0; i < beliefs.size(); ++i) {
    AddSample(member_lanes_[i], sample.at_ms, beliefs[i]);
  }
  std::set<int64_t> controllers;
  for (size_t i = 0; i < looks.size(); ++i) {
    const BrokerLook& look = looks[i];
    const BrokerLook before = std::exchange(last_[brokers[i].first], look);
    if (look.leads > before.leads && before.topic_known)
      sample.new_leaders.push_back(brokers[i].first);
    AddSample(broker_lanes_[i], sample.at_ms, look.belief);
    if (look.belief.whom == 0) continue;
    ++sample.answers;
    controllers.insert(look.belief.whom);
    if (look.topic_known) ++sample.topic_known;
  }
  sample.different = static_cast<int>(controllers.size());
  samples_.push_back(sample);
}

}  // namespace quorate::tools
