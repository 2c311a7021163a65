#include "broker/controller/reign.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/error/broker_error.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::broker {
namespace {

// Silent brokers and expired resignations cause no event, so Work() polls.
constexpr int64_t kWorkIntervalMs = 1'000;
constexpr int64_t kTellOfResignationMs = 2'000;

}  // namespace

Reign::Reign(const Leadership& leadership, client::Session& session,
             const PublisherOptions& options, int64_t balance_ms)
    : logger_(*options.logger),
      writer_(leadership, session, options.wake),
      store_(writer_, logger_),
      publisher_(store_, writer_, options),
      topics_(store_, publisher_, logger_),
      balance_ms_(balance_ms),
      balance_at_ms_(MonotonicMs() + balance_ms) {
  logger_.Log(server::LogLevel::kInfo, "became controller",
              {{"controller_epoch", leadership.token.controller_epoch},
               {"token", ToString(leadership.token.token)}});
}

Reign::~Reign() {
  if (const char* why = writer_.deposed_reason()) {
    logger_.Log(server::LogLevel::kWarn, "resigning as controller",
                {{"why", why}});
  }
  // The waiting requests must not write any more.
  writer_.Depose("the broker is stopping");
  publisher_.Stop();
  for (PendingIsr& pending : isrs_) pending.done(store_.CheckReady());
  logger_.Log(server::LogLevel::kInfo, "no longer the controller",
              {{"controller_epoch", writer_.token().controller_epoch}});
}

void Reign::Work() {
  if (!is_over() && MonotonicMs() >= store_.retry_at_ms()) Decide();
  if (is_over()) return;
  topics_.ReleaseNames();
  publisher_.AnswerWaiters();
}

void Reign::Decide() {
  if (!Load()) return;
  store_.SetResigning(
      resignations_.Valid(store_.image().brokers, MonotonicMs()));
  publisher_.RefreshContacts();
  StepDownIfUnreachable();
  if (store_.CheckReady().ok()) ReportIsolation();
  if (!store_.CheckReady().ok()) return;
  const bool is_planned = store_.Commit(PlanLeaders(store_.state())).ok();
  DecideIsrs();
  if (is_planned && store_.CheckReady().ok() &&
      MonotonicMs() >= balance_at_ms_) {
    balance_at_ms_ = MonotonicMs() + balance_ms_;
    store_.Commit(PlanPreferred(store_.state())).IgnoreError();
  }
  if (is_over()) return;
  // A broker that has registered again may have lost its logs, so no image may
  // name it before the plan for its partitions is written.
  if (is_planned) publisher_.Publish();
  publisher_.ProbeIfDue();
}

bool Reign::Load() {
  const bool brokers_changed = std::exchange(brokers_changed_, false);
  if (store_.is_loaded()) return !brokers_changed || store_.RefreshBrokers();
  if (!store_.Load()) return false;
  store_.InvalidateOnError(topics_.Load(writer_.session()),
                           "cannot read the cluster");
  return store_.CheckReady().ok();
}

int64_t Reign::WaitMs() const {
  int64_t until = publisher_.NextDeadlineMs(MonotonicMs() + kWorkIntervalMs);
  if (store_.retry_at_ms() != 0) until = std::min(until, store_.retry_at_ms());
  return std::max<int64_t>(until - MonotonicMs(), 0);
}

void Reign::Doubt() {
  store_.InvalidateOnError(writer_.CheckOffice(),
                           "cannot read /broker/controller");
}

// Clients and leaders could not reach this controller either.
void Reign::StepDownIfUnreachable() {
  if (!store_.state().unreachable.contains(writer_.token().broker_id) ||
      std::ranges::none_of(store_.image().brokers, [this](const auto& broker) {
        return store_.state().CanServe(broker.first);
      })) {
    return;
  }
  store_.InvalidateOnError(
      writer_.StepDown(
          "this broker cannot be reached at its advertised address"),
      "cannot write");
}

// The controller stays in office until a broker that reaches more of the others
// replaces it. If it stepped down, brokers that are all cut off would take
// turns.
void Reign::ReportIsolation() {
  const size_t unreachable = store_.state().unreachable.size();
  const bool is_isolated =
      unreachable > 0 && 2 * unreachable >= store_.image().brokers.size();
  if (is_isolated == store_.is_isolated()) return;
  if (!store_.SetIsolated(is_isolated).ok() || !is_isolated) return;
  logger_.Log(server::LogLevel::kWarn,
              "the controller reaches no majority of the brokers",
              {{"effect", "a broker that reaches a majority replaces it"}});
}

void Reign::AlterIsr(IsrRequest request, Done<PartitionState> done) {
  if (is_over()) return done(store_.CheckReady());
  isrs_.push_back({std::move(request), std::move(done)});
}

void Reign::DecideIsrs() {
  std::vector<PendingIsr> pending = std::exchange(isrs_, {});
  if (absl::Status ready = store_.CheckReady(); !ready.ok()) {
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
        DecideIsr(store_.state(), request);
    if (!decided.ok()) {
      isr.done(decided.status());
    } else if (!decided->has_value()) {
      isr.done(*store_.image().Find(request.topic, request.partition));
    } else {
      changes[{request.topic, request.partition}] = {
          request.topic, request.partition, **decided};
      written.push_back(std::move(isr));
    }
  }
  std::vector<PartitionChange> list;
  for (auto& [place, change] : changes) list.push_back(std::move(change));
  const absl::Status status = store_.Commit(list);
  for (PendingIsr& isr : written) {
    if (status.ok()) {
      isr.done(*store_.image().Find(isr.request.topic, isr.request.partition));
    } else {
      isr.done(store_.ReplyFor(status));
    }
  }
  if (!isrs_.empty()) DecideIsrs();
}

void Reign::ElectPreferred(const Done<int32_t>& done) {
  if (absl::Status s = store_.CheckReady(); !s.ok()) return done(s);
  const std::vector<PartitionChange> changes = PlanPreferred(store_.state());
  if (absl::Status s = store_.Commit(changes); !s.ok())
    return done(store_.ReplyFor(s));
  done(static_cast<int32_t>(changes.size()));
}

void Reign::Reassign(const std::string& name, uint64_t topic_id,
                     const Reassignment& wanted, const Reassignment& expected,
                     const Done<bool>& done) {
  if (absl::Status s = store_.CheckReady(); !s.ok()) return done(s);
  const absl::StatusOr<std::vector<PartitionChange>> changes =
      PlanReassignment(store_.state(), name, topic_id, wanted, expected);
  if (!changes.ok()) return done(changes.status());
  if (absl::Status s = store_.Commit(*changes); !s.ok())
    return done(store_.ReplyFor(s));
  logger_.Log(server::LogLevel::kInfo, "began to move replicas",
              {{"topic", name}, {"partitions", changes->size()}});
  done(true);
}

void Reign::Resign(BrokerId broker, uint64_t broker_epoch,
                   const Done<int32_t>& done) {
  if (absl::Status s = store_.CheckReady(); !s.ok()) return done(s);
  const auto found = store_.image().brokers.find(broker);
  if (found == store_.image().brokers.end() ||
      found->second.broker_epoch != broker_epoch) {
    return done(BrokerError(
        ErrorKind::kStaleBroker,
        absl::StrCat("broker ", broker, " is not registered with broker epoch ",
                     broker_epoch)));
  }
  resignations_.Add(broker, broker_epoch, MonotonicMs());
  store_.SetResigning(
      resignations_.Valid(store_.image().brokers, MonotonicMs()));
  if (absl::Status s = store_.Commit(PlanLeaders(store_.state())); !s.ok()) {
    return done(store_.ReplyFor(s));
  }
  std::set<BrokerId> others;
  for (const auto& [id, info] : store_.image().brokers) {
    if (!store_.state().resigning.contains(id)) others.insert(id);
  }
  // Whoever cannot be told in time must not keep it from stopping.
  publisher_.AwaitBrokers(std::move(others), kTellOfResignationMs,
                          [this, broker, done](const absl::Status&) {
                            done(CountRemaining(store_.state(), broker));
                          });
}

size_t Reign::under_replicated() const {
  size_t count = 0;
  for (const auto& [name, topic] : store_.image().topics) {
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
