#include "broker/controller/reign.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/controller/cluster_reader.h"
#include "broker/controller/freed_names.h"
#include "broker/controller/leadership.h"
#include "broker/controller/placement.h"
#include "broker/controller/planner.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::broker {
namespace {

using server::LogLevel;

// Partitions that one multi writes; data and path of each are below 4 KiB.
constexpr size_t kMaxWrites = 250;
constexpr int64_t kRetryMs = 200;
// Damage goes away by somebody's hand.
constexpr int64_t kRetryDamagedMs = 5'000;
// One line in so long for each broker that cannot be told.
constexpr int64_t kPushLogUs = 10'000'000;
// How long it may look for work without being told of any.
constexpr int64_t kIdleMs = 1'000;
// How long a request waits until brokers have been told of what it did.
constexpr int64_t kTellMs = 10'000;
// Of what was done before it: less than a client's call takes (5 s), so that it
// hears who is waited for, and no second attempt waits beside the first.
constexpr int64_t kTellFirstMs = 3'000;
constexpr int64_t kTellOfResignationMs = 2'000;

int64_t NowMs() { return MonotonicUs() / 1'000; }

absl::Status NotControllerError() {
  return BrokerError(ErrorKind::kNotController,
                     "this broker is no longer the controller");
}

absl::Status NotToldError() {
  return BrokerError(
      ErrorKind::kRequestTimedOut,
      "the change was made, but not all brokers have been notified yet");
}

std::set<BrokerId> LeadersOf(const TopicState& topic) {
  std::set<BrokerId> leaders;
  for (const PartitionState& state : topic.partitions) {
    leaders.insert(state.leader);
  }
  return leaders;
}

// Keeps the partition's znode under kEligiblePath in step with its state.
void WriteEligible(const std::string& path, const PartitionState& before,
                   const PartitionState& after,
                   std::vector<client::MultiOp>& ops) {
  if (!before.eligible.empty()) ops.push_back(client::Delete{path});
  if (!after.eligible.empty()) {
    ops.push_back(client::Create{.path = path, .data = FormatEligible(after)});
  }
}

}  // namespace

Reign::Reign(const Leadership& leadership, client::Session& session,
             ReignOutside outside)
    : leadership_(leadership),
      session_(session),
      outside_(std::move(outside)),
      balance_at_ms_(NowMs() + outside_.balance_ms),
      probe_at_ms_(NowMs() + outside_.probe_ms),
      push_failures_(kPushLogUs),
      pushers_(absl::make_unique<ImagePushers>(
          outside_.open_link, *outside_.timer,
          [this](BrokerId broker, const absl::Status& status) {
            Answered(broker, status);
          })) {
  outside_.logger->Log(
      LogLevel::kInfo, "became controller",
      {{"controller_epoch", leadership_.token.controller_epoch},
       {"token", ToString(leadership_.token.token)}});
}

Reign::~Reign() {
  is_over_ = true;
  pushers_.reset();
  if (was_told_) {
    for (LeadershipListener* listener : outside_.listeners) listener->Ended();
  }
  for (PendingIsr& pending : isrs_) pending.done(NotControllerError());
  // What these wait for is done; the next controller tells the brokers.
  for (Waiter& waiter : waiters_) waiter.done(NotToldError());
  outside_.logger->Log(
      LogLevel::kInfo, "no longer the controller",
      {{"controller_epoch", leadership_.token.controller_epoch}});
}

void Reign::Answered(BrokerId broker, const absl::Status& status) {
  outside_.wake();
  if (status.ok()) return;
  if (const auto left_out =
          push_failures_.Admit(static_cast<uint64_t>(broker), MonotonicUs())) {
    outside_.logger->Log(LogLevel::kWarn, "a broker has not taken the image",
                         {{"broker", broker},
                          {"why", std::string(status.message())},
                          {"left_out", *left_out}});
  }
  if (Is(status, ErrorKind::kStaleController)) outside_.doubt();
}

// --- Work ------------------------------------------------------------------

void Reign::Work() {
  if (!is_over_ && NowMs() >= retry_at_ms_) Decide();
  if (is_over_) return;
  freed_.Forget(pushers_->ObeyedByAll());
  AnswerWaiters();
}

void Reign::Decide() {
  if (!is_loaded_ && !Load()) return;
  if (brokers_changed_ && !RefreshBrokers()) return;
  cluster_.resigning = resignations_.Valid(cluster_.image.brokers, NowMs());
  RefreshContacts();
  StepDownIfUnreachable();
  if (CheckReady().ok()) ReportIsolation();
  if (!CheckReady().ok()) return;
  // Who has registered anew may have lost its logs: brokers are told of it only
  // together with what it may lead. If that was not written, all is read and
  // planned again before long.
  const bool is_planned = Commit(PlanLeaders(cluster_)).ok();
  DecideIsrs();
  if (is_planned && CheckReady().ok() && NowMs() >= balance_at_ms_) {
    balance_at_ms_ = NowMs() + outside_.balance_ms;
    (void)Commit(PlanPreferred(cluster_));
  }
  if (changed_ && is_planned && !is_over_) Publish();
  if (!is_over_ && NowMs() >= probe_at_ms_) {
    probe_at_ms_ = NowMs() + outside_.probe_ms;
    pushers_->Probe();
  }
}

int64_t Reign::WaitMs() const {
  int64_t until = NowMs() + kIdleMs;
  if (retry_at_ms_ != 0) until = std::min(until, retry_at_ms_);
  for (const Waiter& waiter : waiters_) {
    until = std::min(until, waiter.deadline_ms);
  }
  return std::max<int64_t>(until - NowMs(), 0);
}

bool Reign::Load() {
  absl::StatusOr<RegisteredBrokers> brokers = ReadBrokers(session_);
  absl::StatusOr<ClusterState> topics =
      brokers.ok() ? ReadTopics(session_)
                   : absl::StatusOr<ClusterState>(brokers.status());
  const absl::StatusOr<client::Data> freed =
      topics.ok() ? session_.GetData(kTopicsPath)
                  : absl::StatusOr<client::Data>(topics.status());
  if (!freed.ok()) {
    Failed(freed.status(), "cannot read the cluster");
    return false;
  }
  topics->image.version = cluster_.image.version;
  topics->image.takes_reports = true;
  cluster_ = *std::move(topics);
  freed_ = FreedNames(freed->data, cluster_.image.version + 1);
  cluster_.image.controller = leadership_.token;
  TakeBrokers(*std::move(brokers));
  if (!LoadEligible() || !ClearIsolation()) return false;
  brokers_changed_ = false;
  is_loaded_ = true;
  retry_at_ms_ = 0;
  changed_ = true;
  return true;
}

bool Reign::LoadEligible() {
  const absl::StatusOr<std::vector<std::string>> outdated =
      ReadEligible(session_, cluster_);
  if (outdated.ok()) return DeleteAll(*outdated).ok();
  if (client::IsError(outdated.status(), "NoNode")) {
    return Write({client::Create{.path = kEligiblePath}}).ok();
  }
  Failed(outdated.status(), "cannot read the eligible replicas");
  return false;
}

// The znode may be left by a former controller, or by a write that had no
// answer.
bool Reign::ClearIsolation() {
  is_isolated_ = false;
  const absl::Status found = session_.GetData(kIsolatedPath).status();
  if (found.ok()) return Write({client::Delete{kIsolatedPath}}).ok();
  if (client::IsError(found, "NoNode")) return true;
  Failed(found, "cannot read /broker/isolated_controller");
  return false;
}

bool Reign::RefreshBrokers() {
  // What changes from here on is told by another event.
  brokers_changed_ = false;
  absl::StatusOr<RegisteredBrokers> brokers = ReadBrokers(session_);
  if (!brokers.ok()) {
    Failed(brokers.status(), "cannot read the brokers");
    return false;
  }
  if (brokers->brokers == cluster_.image.brokers) return true;
  TakeBrokers(*std::move(brokers));
  changed_ = true;
  return true;
}

void Reign::TakeBrokers(RegisteredBrokers found) {
  for (const std::string& why : found.ignored) {
    outside_.logger->Log(LogLevel::kWarn,
                         "ignored an invalid broker registration",
                         {{"why", why}});
  }
  cluster_.image.brokers = std::move(found.brokers);
}

void Reign::RefreshContacts() {
  const std::set<BrokerId> known = std::exchange(cluster_.unreachable, {});
  cluster_.unheard.clear();
  cluster_.reports.clear();
  for (const auto& [id, broker] : cluster_.image.brokers) {
    ImagePushers::Contact contact = pushers_->ContactWith(broker);
    if (contact.report) {
      cluster_.reports[id] = *std::move(contact.report);
    } else {
      cluster_.unheard.insert(id);
    }
    if (!contact.silent_since_ms ||
        NowMs() - *contact.silent_since_ms < outside_.unreachable_ms) {
      continue;
    }
    cluster_.unreachable.insert(id);
    if (known.contains(id)) continue;
    outside_.logger->Log(
        LogLevel::kWarn, "a broker is unreachable",
        {{"broker", id},
         {"address", broker.address},
         {"advice", "check that it runs, and its --advertise address"}});
  }
}

// Clients and leaders could not reach this controller either.
void Reign::StepDownIfUnreachable() {
  if (!cluster_.unreachable.contains(leadership_.token.broker_id) ||
      std::ranges::none_of(cluster_.image.brokers, [this](const auto& broker) {
        return cluster_.CanServe(broker.first);
      })) {
    return;
  }
  if (!Write({client::Delete{kControllerPath}}).ok()) return;
  has_stepped_down_ = true;
  End("this broker cannot be reached at its advertised address");
}

// The controller stays in office until a broker that reaches more of the others
// replaces it. If it stepped down, brokers that are all cut off would take
// turns.
void Reign::ReportIsolation() {
  const size_t unreachable = cluster_.unreachable.size();
  const bool is_isolated =
      unreachable > 0 && 2 * unreachable >= cluster_.image.brokers.size();
  if (is_isolated == is_isolated_) return;
  client::MultiOp op = client::Delete{kIsolatedPath};
  if (is_isolated) {
    op = client::Create{
        .path = kIsolatedPath,
        .data = FormatOffice(
            {leadership_.token.broker_id, leadership_.token.controller_epoch}),
        .mode = client::CreateMode::kEphemeral};
  }
  if (!Write({std::move(op)}).ok()) return;
  is_isolated_ = is_isolated;
  if (!is_isolated) return;
  outside_.logger->Log(
      LogLevel::kWarn, "the controller reaches no majority of the brokers",
      {{"effect", "a broker that reaches a majority replaces it"}});
}

void Reign::Doubt() {
  if (is_over_) return;
  const absl::StatusOr<client::Data> office = session_.GetData(kControllerPath);
  if (office.ok() && office->stat.czxid == leadership_.token.token.czxid) {
    return;
  }
  if (office.ok() || client::IsError(office.status(), "NoNode")) {
    End("/broker/controller no longer belongs to this broker");
  } else {
    Failed(office.status(), "cannot read /broker/controller");
  }
}

// --- Writing ---------------------------------------------------------------

absl::StatusOr<client::WriteResult> Reign::Write(
    std::vector<client::MultiOp> ops) {
  ops.insert(ops.begin(),
             client::Check{kControllerEpochPath, leadership_.fence_version});
  absl::StatusOr<client::WriteResult> written =
      session_.Write(client::Multi{std::move(ops)});
  // Refused before it was tried, it has changed nothing.
  if (!written.ok() && !client::IsError(written.status(), "BadArguments")) {
    Failed(written.status(), "cannot write");
  }
  return written;
}

absl::Status Reign::Commit(const std::vector<PartitionChange>& changes) {
  for (size_t begin = 0; begin < changes.size(); begin += kMaxWrites) {
    const size_t end = std::min(begin + kMaxWrites, changes.size());
    std::vector<client::MultiOp> ops;
    for (size_t i = begin; i < end; ++i) {
      const PartitionChange& change = changes[i];
      ops.push_back(
          client::SetData{PartitionPath(change.topic, change.partition),
                          FormatPartition(change.state), change.state.version});
    }
    for (size_t i = begin; i < end; ++i) {
      const PartitionChange& change = changes[i];
      WriteEligible(
          EligiblePath(cluster_.image.topics.at(change.topic).topic_id,
                       change.partition),
          *cluster_.image.Find(change.topic, change.partition), change.state,
          ops);
    }
    const absl::StatusOr<client::WriteResult> written = Write(std::move(ops));
    if (!written.ok()) return written.status();
    for (size_t i = begin; i < end; ++i) {
      const PartitionChange& change = changes[i];
      // The first op is the check.
      const client::Stat stat = written->ops[1 + i - begin].stat.value();
      const auto partition = static_cast<size_t>(change.partition);
      PartitionState& state =
          cluster_.image.topics.at(change.topic).partitions.at(partition);
      state = change.state;
      state.version = stat.version;
      if (state.leader == kNoBroker) continue;
      cluster_.written.at(change.topic).at(partition) = stat.mzxid;
    }
    changed_ = true;
  }
  return absl::OkStatus();
}

absl::Status Reign::DeleteAll(const std::vector<std::string>& paths) {
  std::vector<client::MultiOp> ops;
  for (size_t i = 0; i < paths.size(); ++i) {
    ops.push_back(client::Delete{paths[i]});
    if (ops.size() == kMaxWrites || i + 1 == paths.size()) {
      RETURN_IF_ERROR(Write(std::exchange(ops, {})).status());
    }
  }
  return absl::OkStatus();
}

void Reign::Failed(const absl::Status& status, const char* what) {
  if (is_over_) return;
  const std::optional<client::ErrorInfo> info = client::ErrorInfoOf(status);
  // The first op of each of our multis is the check; what fails before the
  // others is it.
  if (info && !info->op_codes.empty() && info->op_codes.front() < 0 &&
      (info->kind == "BadVersion" || info->kind == "NoNode")) {
    End("another controller was elected");
    return;
  }
  const client::SessionState state = session_.state();
  if (state == client::SessionState::kExpired ||
      state == client::SessionState::kClosed) {
    End("the session is over");
    return;
  }
  outside_.logger->Log(LogLevel::kWarn, what,
                       {{"why", std::string(status.message())}});
  // What is there now? A write may have been applied, also later; a read comes
  // after it.
  is_loaded_ = false;
  retry_at_ms_ =
      NowMs() + (absl::IsDataLoss(status) ? kRetryDamagedMs : kRetryMs);
}

void Reign::End(const char* why) {
  is_over_ = true;
  outside_.logger->Log(LogLevel::kWarn, "resigning as controller",
                       {{"why", why}});
}

absl::Status Reign::AnswerFor(const absl::Status& status) const {
  const std::optional<client::ErrorInfo> info = client::ErrorInfoOf(status);
  // The multi was refused as a whole only if somebody says so.
  if (!info || info->op_codes.empty()) {
    return BrokerError(
        ErrorKind::kRequestTimedOut,
        absl::StrCat(
            "the ensemble has not answered; the change may have been made: ",
            status.message()));
  }
  if (is_over_) return NotControllerError();
  return BrokerError(ErrorKind::kNotReady,
                     absl::StrCat("the ensemble refused the change; the "
                                  "controller is rereading the cluster: ",
                                  status.message()));
}

absl::Status Reign::CheckReady() const {
  if (is_over_) return NotControllerError();
  if (is_loaded_) return absl::OkStatus();
  return BrokerError(ErrorKind::kNotReady,
                     "the controller is still reading the cluster");
}

// --- Telling ---------------------------------------------------------------

void Reign::Publish() {
  changed_ = false;
  ++cluster_.image.version;
  const auto image = std::make_shared<const ClusterImage>(cluster_.image);
  pushers_->Push(image);
  for (LeadershipListener* listener : outside_.listeners) {
    if (was_told_) {
      listener->ImageChanged(image);
    } else {
      listener->Began(leadership_, session_, image);
    }
  }
  was_told_ = true;
}

void Reign::WaitUntilTold(std::set<BrokerId> brokers, int64_t timeout_ms,
                          std::function<void(const absl::Status&)> done,
                          bool with_logs) {
  if (changed_) Publish();
  waiters_.push_back({cluster_.image.version, std::move(brokers), with_logs,
                      NowMs() + timeout_ms, std::move(done)});
}

bool Reign::WasTold(BrokerId broker, const Waiter& waiter) const {
  const auto found = cluster_.image.brokers.find(broker);
  // Who has gone is told by nobody. Who has only registered again still does
  // what it was told before.
  if (found == cluster_.image.brokers.end()) return true;
  return (waiter.with_logs ? pushers_->Acknowledged(found->second)
                           : pushers_->Obeyed(found->second)) >= waiter.version;
}

void Reign::AnswerWaiters() {
  for (auto it = waiters_.begin(); it != waiters_.end();) {
    const bool told =
        std::all_of(it->brokers.begin(), it->brokers.end(),
                    [&](BrokerId id) { return WasTold(id, *it); });
    if (!told && NowMs() < it->deadline_ms) {
      ++it;
      continue;
    }
    it->done(told ? absl::OkStatus() : NotToldError());
    it = waiters_.erase(it);
  }
}

std::set<BrokerId> Reign::Behind(uint64_t version) const {
  std::set<BrokerId> behind;
  for (const auto& [id, broker] : cluster_.image.brokers) {
    if (pushers_->Obeyed(broker) < version) behind.insert(id);
  }
  return behind;
}

// --- Requests --------------------------------------------------------------

void Reign::AlterIsr(IsrRequest request, Done<PartitionState> done) {
  if (is_over_) {
    done(NotControllerError());
    return;
  }
  isrs_.push_back({std::move(request), std::move(done)});
}

void Reign::DecideIsrs() {
  std::vector<PendingIsr> pending = std::exchange(isrs_, {});
  if (absl::Status ready = CheckReady(); !ready.ok()) {
    for (PendingIsr& isr : pending) isr.done(ready);
    return;
  }
  // Each on what those before it have left; all in one write.
  std::map<std::pair<std::string, int32_t>, PartitionChange> changes;
  std::vector<PendingIsr> written;
  for (PendingIsr& isr : pending) {
    const IsrRequest& request = isr.request;
    if (changes.contains({request.topic, request.partition})) {
      isrs_.push_back(std::move(isr));  // decided on the outcome, next time
      continue;
    }
    const absl::StatusOr<std::optional<PartitionState>> decided =
        DecideIsr(cluster_, request);
    if (!decided.ok()) {
      isr.done(decided.status());
    } else if (!decided->has_value()) {
      isr.done(*cluster_.image.Find(request.topic, request.partition));
    } else {
      changes[{request.topic, request.partition}] = {
          request.topic, request.partition, **decided};
      written.push_back(std::move(isr));
    }
  }
  std::vector<PartitionChange> list;
  for (auto& [place, change] : changes) list.push_back(std::move(change));
  const absl::Status status = Commit(list);
  for (PendingIsr& isr : written) {
    if (status.ok()) {
      isr.done(*cluster_.image.Find(isr.request.topic, isr.request.partition));
    } else {
      isr.done(AnswerFor(status));
    }
  }
  if (!isrs_.empty()) DecideIsrs();
}

absl::StatusOr<TopicState> Reign::Place(const NewTopic& topic) const {
  if (absl::Status s = CheckReady(); !s.ok()) return s;
  if (cluster_.image.topics.contains(topic.name)) {
    return BrokerError(ErrorKind::kTopicExists,
                       absl::StrCat("topic ", topic.name, " exists"));
  }
  size_t partitions = static_cast<size_t>(topic.partitions);
  for (const auto& [name, written] : cluster_.written) {
    partitions += written.size();
  }
  if (partitions > kMaxPartitions) {
    return BrokerError(
        ErrorKind::kBadRequest,
        absl::StrCat("a cluster has at most ", kMaxPartitions,
                     " partitions; with this topic it would have ",
                     partitions));
  }
  TopicState made = {
      .config = WithDefaults(topic.config, cluster_.image.brokers.size())};
  if (absl::Status s = CheckConfig(made.config); !s.ok()) return s;
  absl::StatusOr<std::vector<PartitionState>> placed =
      PlaceReplicas(cluster_, topic.partitions, made.config.replication_factor,
                    made.config.min_insync_replicas);
  if (!placed.ok()) return placed.status();
  made.partitions = *std::move(placed);
  return made;
}

void Reign::CreateTopic(const NewTopic& topic, const Done<TopicState>& done) {
  if (absl::Status s = CheckReady(); !s.ok()) return done(s);
  RefreshContacts();
  std::set<BrokerId> starting = cluster_.unheard;
  for (const BrokerId id : cluster_.unreachable) starting.erase(id);
  if (starting.empty()) return CreateTopicNow(topic, done);
  // Otherwise they would be the preferred leaders of nothing, for good.
  WaitUntilTold(std::move(starting), kTellFirstMs,
                [this, topic, done](const absl::Status&) {
                  if (!is_over_) RefreshContacts();
                  CreateTopicNow(topic, done);
                });
}

void Reign::CreateTopicNow(const NewTopic& topic,
                           const Done<TopicState>& done) {
  absl::StatusOr<TopicState> placed = Place(topic);
  if (!placed.ok()) return done(placed.status());
  std::set<BrokerId> behind = Behind(freed_.Since(topic.name));
  if (behind.empty()) return MakeTopic(topic.name, *std::move(placed), done);
  const std::string who = absl::StrJoin(behind, ", ");
  WaitUntilTold(
      std::move(behind), kTellFirstMs,
      [this, topic, done, who, first = *placed](const absl::Status& told) {
        if (!told.ok() || !Behind(freed_.Since(topic.name)).empty()) {
          return done(BrokerError(
              ErrorKind::kNotReady,
              absl::StrCat(
                  "brokers ", who, " may still lead a former topic ",
                  topic.name,
                  "; stop the brokers that the controller cannot reach")));
        }
        // It has as many replicas as if nobody had gone meanwhile: who has may
        // come back, and catches up then.
        absl::StatusOr<TopicState> now =
            Place({topic.name, topic.partitions, first.config});
        if (Is(now.status(), ErrorKind::kNotEnoughBrokers)) now = first;
        if (!now.ok()) return done(now.status());
        MakeTopic(topic.name, *std::move(now), done);
      });
}

void Reign::MakeTopic(const std::string& name, TopicState made,
                      const Done<TopicState>& done) {
  std::vector<client::MultiOp> ops;
  ops.push_back(client::Create{.path = TopicPath(name),
                               .data = FormatConfig(made.config)});
  for (size_t i = 0; i < made.partitions.size(); ++i) {
    ops.push_back(
        client::Create{.path = PartitionPath(name, static_cast<int32_t>(i)),
                       .data = FormatPartition(made.partitions[i])});
  }
  const absl::StatusOr<client::WriteResult> written = Write(std::move(ops));
  if (client::IsError(written.status(), "BadArguments")) {
    return done(BrokerError(
        ErrorKind::kBadRequest,
        absl::StrCat("the topic's replicas do not fit into one request to the "
                     "ensemble; create the topic with fewer partitions: ",
                     written.status().message())));
  }
  if (!written.ok()) return done(AnswerFor(written.status()));
  made.topic_id = written->ops[1].stat.value().czxid;
  cluster_.written[name].assign(made.partitions.size(), made.topic_id);
  cluster_.image.topics[name] = std::move(made);
  changed_ = true;
  // Who has gone since it was placed leads nothing.
  (void)Commit(PlanLeaders(cluster_));
  made = cluster_.image.topics[name];
  outside_.logger->Log(LogLevel::kInfo, "created a topic",
                       {{"topic", name},
                        {"topic_id", made.topic_id},
                        {"partitions", made.partitions.size()}});
  WaitUntilTold(
      LeadersOf(made), kTellMs,
      [this, name, done](const absl::Status& told) {
        done(told.ok() ? WorkingTopic(name) : told);
      },
      /*with_logs=*/true);
}

absl::StatusOr<TopicState> Reign::WorkingTopic(const std::string& name) const {
  const auto topic = cluster_.image.topics.find(name);
  if (topic != cluster_.image.topics.end() &&
      !LeadersOf(topic->second).contains(kNoBroker)) {
    return topic->second;
  }
  return BrokerError(ErrorKind::kRequestTimedOut,
                     "the topic was created, but not all of its partitions "
                     "have a leader");
}

void Reign::DeleteTopic(const std::string& name, uint64_t topic_id,
                        const Done<bool>& done) {
  if (absl::Status s = CheckReady(); !s.ok()) return done(s);
  const auto topic = cluster_.image.topics.find(name);
  if (topic == cluster_.image.topics.end()) return AnswerNoTopic(name, done);
  if (topic_id != 0 && topic_id != topic->second.topic_id) {
    return AnswerNoTopic(absl::StrCat(name, " with id ", topic_id), done);
  }
  if (freed_.size() >= FreedNames::kMax) {
    return done(BrokerError(
        ErrorKind::kNotReady,
        absl::StrCat(
            "not all brokers have been notified of ", freed_.size(),
            " topic deletions; stop these brokers if they are unreachable: ",
            absl::StrJoin(Behind(cluster_.image.version), ", "))));
  }
  std::vector<client::MultiOp> ops;
  for (size_t i = 0; i < topic->second.partitions.size(); ++i) {
    ops.push_back(client::Delete{PartitionPath(name, static_cast<int32_t>(i))});
    WriteEligible(EligiblePath(topic->second.topic_id, static_cast<int32_t>(i)),
                  topic->second.partitions[i], {}, ops);
  }
  ops.push_back(client::Delete{TopicPath(name)});
  freed_.Add(name, cluster_.image.version + 1);  // read again if this fails
  ops.push_back(client::SetData{kTopicsPath, freed_.ToData()});
  const absl::StatusOr<client::WriteResult> written = Write(std::move(ops));
  if (!written.ok()) return done(AnswerFor(written.status()));
  std::set<BrokerId> leaders = LeadersOf(topic->second);
  cluster_.image.topics.erase(topic);
  cluster_.written.erase(name);
  changed_ = true;
  outside_.logger->Log(LogLevel::kInfo, "deleted a topic", {{"topic", name}});
  // Until then they take records, which go with it.
  WaitUntilTold(std::move(leaders), kTellMs, [done](const absl::Status& told) {
    done(told.ok() ? absl::StatusOr<bool>(true) : told);
  });
}

// It may have been deleted just now, also by this very client, whose answer was
// lost, or by an earlier controller: who led it is not known any more.
void Reign::AnswerNoTopic(const std::string& what, const Done<bool>& done) {
  std::set<BrokerId> all;
  for (const auto& [id, info] : cluster_.image.brokers) all.insert(id);
  WaitUntilTold(
      std::move(all), kTellFirstMs, [what, done](const absl::Status& told) {
        const std::string none = absl::StrCat("there is no topic ", what);
        if (told.ok()) return done(BrokerError(ErrorKind::kNoTopic, none));
        done(BrokerError(
            ErrorKind::kNotReady,
            absl::StrCat(none,
                         ", but not all brokers have been notified yet")));
      });
}

void Reign::ElectPreferred(const Done<int32_t>& done) {
  if (absl::Status s = CheckReady(); !s.ok()) return done(s);
  const std::vector<PartitionChange> changes = PlanPreferred(cluster_);
  if (absl::Status s = Commit(changes); !s.ok()) return done(AnswerFor(s));
  done(static_cast<int32_t>(changes.size()));
}

void Reign::Reassign(const std::string& name, uint64_t topic_id,
                     const Reassignment& wanted, const Done<bool>& done) {
  if (absl::Status s = CheckReady(); !s.ok()) return done(s);
  const absl::StatusOr<std::vector<PartitionChange>> changes =
      PlanReassignment(cluster_, name, topic_id, wanted);
  if (!changes.ok()) return done(changes.status());
  if (absl::Status s = Commit(*changes); !s.ok()) return done(AnswerFor(s));
  outside_.logger->Log(LogLevel::kInfo, "began to move replicas",
                       {{"topic", name}, {"partitions", changes->size()}});
  done(true);
}

void Reign::Resign(BrokerId broker, uint64_t broker_epoch,
                   const Done<int32_t>& done) {
  if (absl::Status s = CheckReady(); !s.ok()) return done(s);
  const auto found = cluster_.image.brokers.find(broker);
  if (found == cluster_.image.brokers.end() ||
      found->second.broker_epoch != broker_epoch) {
    return done(BrokerError(
        ErrorKind::kStaleBroker,
        absl::StrCat("broker ", broker, " is not registered with broker epoch ",
                     broker_epoch)));
  }
  resignations_.Add(broker, broker_epoch, NowMs());
  cluster_.resigning.insert(broker);
  if (absl::Status s = Commit(PlanLeaders(cluster_)); !s.ok()) {
    return done(AnswerFor(s));
  }
  std::set<BrokerId> others;
  for (const auto& [id, info] : cluster_.image.brokers) {
    if (!cluster_.resigning.contains(id)) others.insert(id);
  }
  // Whoever cannot be told in time must not keep it from stopping.
  WaitUntilTold(std::move(others), kTellOfResignationMs,
                [this, broker, done](const absl::Status&) {
                  done(CountRemaining(cluster_, broker));
                });
}

size_t Reign::under_replicated() const {
  size_t count = 0;
  for (const auto& [name, topic] : cluster_.image.topics) {
    count += static_cast<size_t>(
        std::count_if(topic.partitions.begin(), topic.partitions.end(),
                      [](const PartitionState& state) {
                        return state.leader == kNoBroker ||
                               state.isr.size() < state.replicas.size();
                      }));
  }
  return count;
}

}  // namespace quorate::broker
