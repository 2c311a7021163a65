#include "broker/controller/topic_admin.h"

#include <cstddef>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/controller/placement.h"
#include "broker/controller/planner.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/types.h"

namespace quorate::broker {
namespace {

// How long a request waits for the brokers to apply its own change.
constexpr int64_t kAwaitChangeMs = 10'000;
// The same for earlier changes. It is below a client's call timeout (5 s), so
// that the client learns which brokers are late before it tries again.
constexpr int64_t kAwaitEarlierMs = 3'000;

std::set<BrokerId> LeadersOf(const TopicState& topic) {
  std::set<BrokerId> leaders;
  for (const PartitionState& state : topic.partitions) {
    leaders.insert(state.leader);
  }
  return leaders;
}

}  // namespace

absl::Status TopicAdmin::Load(client::Session& session) {
  ASSIGN_OR_RETURN(const client::Data names, session.GetData(kTopicsPath));
  freed_ = FreedNames(names.data, store_.image().version + 1);
  return absl::OkStatus();
}

absl::StatusOr<TopicState> TopicAdmin::Place(const NewTopic& topic) const {
  if (absl::Status s = store_.CheckReady(); !s.ok()) return s;
  if (store_.image().topics.contains(topic.name)) {
    return BrokerError(ErrorKind::kTopicExists,
                       absl::StrCat("topic ", topic.name, " exists"));
  }
  size_t partitions = static_cast<size_t>(topic.partitions);
  for (const auto& [name, written] : store_.state().written) {
    partitions += written.size();
  }
  if (partitions > kMaxPartitions) {
    return BadRequest(absl::StrCat(
        "a cluster has at most ", kMaxPartitions,
        " partitions; with this topic it would have ", partitions));
  }
  TopicState made = {
      .config = WithDefaults(topic.config, store_.image().brokers.size())};
  if (absl::Status s = CheckConfig(made.config); !s.ok()) return s;
  absl::StatusOr<std::vector<PartitionState>> placed = PlaceReplicas(
      store_.state(), topic.partitions, made.config.replication_factor,
      made.config.min_insync_replicas);
  if (!placed.ok()) return placed.status();
  made.partitions = *std::move(placed);
  return made;
}

void TopicAdmin::Create(const NewTopic& topic, const Done<TopicState>& done) {
  if (absl::Status s = store_.CheckReady(); !s.ok()) return done(s);
  publisher_.RefreshContacts();
  std::set<BrokerId> starting = store_.state().unheard;
  for (const BrokerId id : store_.state().unreachable) starting.erase(id);
  if (starting.empty()) return CreateOnceNameIsFree(topic, done);
  // Otherwise the starting brokers would never be preferred leaders of it.
  publisher_.AwaitBrokers(std::move(starting), kAwaitEarlierMs,
                          [this, topic, done](const absl::Status&) {
                            if (store_.CheckReady().ok())
                              publisher_.RefreshContacts();
                            CreateOnceNameIsFree(topic, done);
                          });
}

void TopicAdmin::CreateOnceNameIsFree(const NewTopic& topic,
                                      const Done<TopicState>& done) {
  absl::StatusOr<TopicState> placed = Place(topic);
  if (!placed.ok()) return done(placed.status());
  std::set<BrokerId> behind = publisher_.Behind(freed_.Since(topic.name));
  if (behind.empty()) return MakeTopic(topic.name, *std::move(placed), done);
  const std::string who = absl::StrJoin(behind, ", ");
  publisher_.AwaitBrokers(
      std::move(behind), kAwaitEarlierMs,
      [this, topic, done, who, first = *placed](const absl::Status& notified) {
        if (!notified.ok() ||
            !publisher_.Behind(freed_.Since(topic.name)).empty()) {
          return done(BrokerError(
              ErrorKind::kNotReady,
              absl::StrCat(
                  "brokers ", who, " may still lead a former topic ",
                  topic.name,
                  "; stop the brokers that the controller cannot reach")));
        }
        // A broker that has left meanwhile may return, so the topic keeps its
        // replication factor.
        absl::StatusOr<TopicState> now =
            Place({topic.name, topic.partitions, first.config});
        if (Is(now.status(), ErrorKind::kNotEnoughBrokers)) now = first;
        if (!now.ok()) return done(now.status());
        MakeTopic(topic.name, *std::move(now), done);
      });
}

void TopicAdmin::MakeTopic(const std::string& name, TopicState placed,
                           const Done<TopicState>& done) {
  const absl::Status written = store_.AddTopic(name, std::move(placed));
  if (client::IsError(written, "BadArguments")) {
    return done(BadRequest(
        absl::StrCat("the topic's replicas do not fit into one request to the "
                     "ensemble; create the topic with fewer partitions: ",
                     written.message())));
  }
  if (!written.ok()) return done(store_.ReplyFor(written));
  // A leader may have left since the replicas were placed.
  store_.Commit(PlanLeaders(store_.state())).IgnoreError();
  const TopicState& made = store_.image().topics.at(name);
  logger_.Log(server::LogLevel::kInfo, "created a topic",
              {{"topic", name},
               {"topic_id", made.topic_id},
               {"partitions", made.partitions.size()}});
  publisher_.AwaitBrokers(
      LeadersOf(made), kAwaitChangeMs,
      [this, name, done](const absl::Status& notified) {
        done(notified.ok() ? WorkingTopic(name) : notified);
      },
      /*with_logs=*/true);
}

absl::StatusOr<TopicState> TopicAdmin::WorkingTopic(
    const std::string& name) const {
  const auto topic = store_.image().topics.find(name);
  if (topic != store_.image().topics.end() &&
      !LeadersOf(topic->second).contains(kNoBroker)) {
    return topic->second;
  }
  return BrokerError(ErrorKind::kRequestTimedOut,
                     "the topic was created, but not all of its partitions "
                     "have a leader");
}

void TopicAdmin::Delete(const std::string& name, uint64_t topic_id,
                        const Done<bool>& done) {
  if (absl::Status s = store_.CheckReady(); !s.ok()) return done(s);
  const auto topic = store_.image().topics.find(name);
  if (topic == store_.image().topics.end()) return AnswerNoTopic(name, done);
  if (topic_id != 0 && topic_id != topic->second.topic_id) {
    return AnswerNoTopic(absl::StrCat(name, " with id ", topic_id), done);
  }
  if (freed_.size() >= FreedNames::kMax) {
    return done(BrokerError(
        ErrorKind::kNotReady,
        absl::StrCat(
            "not all brokers have been notified of ", freed_.size(),
            " topic deletions; stop these brokers if they are unreachable: ",
            absl::StrJoin(publisher_.Behind(store_.image().version), ", "))));
  }
  std::set<BrokerId> leaders = LeadersOf(topic->second);
  freed_.Add(name, store_.image().version + 1);  // reloaded if the write fails
  const absl::Status written = store_.RemoveTopic(name, freed_.ToData());
  if (!written.ok()) return done(store_.ReplyFor(written));
  logger_.Log(server::LogLevel::kInfo, "deleted a topic", {{"topic", name}});
  // Until the leaders know, they accept records that are deleted with the
  // topic.
  publisher_.AwaitBrokers(
      std::move(leaders), kAwaitChangeMs, [done](const absl::Status& notified) {
        done(notified.ok() ? absl::StatusOr<bool>(true) : notified);
      });
}

// The topic may just have been deleted by a request whose reply was lost. Its
// leaders are no longer known, so this waits for all brokers.
void TopicAdmin::AnswerNoTopic(const std::string& what,
                               const Done<bool>& done) {
  std::set<BrokerId> all;
  for (const auto& [id, info] : store_.image().brokers) all.insert(id);
  publisher_.AwaitBrokers(
      std::move(all), kAwaitEarlierMs,
      [what, done](const absl::Status& notified) {
        const std::string none = absl::StrCat("there is no topic ", what);
        if (notified.ok()) return done(BrokerError(ErrorKind::kNoTopic, none));
        done(BrokerError(
            ErrorKind::kNotReady,
            absl::StrCat(none,
                         ", but not all brokers have been notified yet")));
      });
}

}  // namespace quorate::broker
