#include "tools/drill/outage/scene.h"

#include <algorithm>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "tools/common/atomic_file.h"
#include "tools/drill/coordd_stage.h"
#include "tools/drill/outage/broker_stage.h"
#include "tools/drill/outage/effects.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/feeder.h"
#include "tools/drill/outage/mailroom.h"
#include "tools/drill/outage/watcher.h"
#include "tools/drill/patience.h"
#include "tools/drill/record.h"
#include "tools/drill/runner.h"
#include "tools/drill/schedule.h"
#include "tools/drill/stage.h"

namespace quorate::tools {
namespace {

// Ends a demo that would never end, on the busiest machine.
constexpr absl::Duration kLongest = absl::Minutes(2);
constexpr absl::Duration kRestartPatience = absl::Minutes(1);
// How long writing the input takes if nothing else decides, and how many lines
// are written a second at least.
constexpr double kPassSeconds = 20;
constexpr double kLeastPerSecond = 20;

double PaceOf(const Input& input) {
  return std::max(kLeastPerSecond,
                  static_cast<double>(input.lines.size()) / kPassSeconds);
}

}  // namespace

Scene::Scene(const Production& production, Mode mode, std::string directory)
    : production_(production),
      mode_(mode),
      directory_(std::move(directory)),
      schedule_(Quick()),
      plan_(PlanOf(schedule_, production.seed)) {}

// The clients end before the brokers, and these before the members.
Scene::~Scene() {
  watcher_.reset();
  if (feeder_ != nullptr) feeder_->Stop();
  mailroom_.reset();
  feeders_.clear();
  brokers_.reset();
}

absl::Status Scene::Raise() {
  const Patience& patience = production_.patience;
  ASSIGN_OR_RETURN(members_, MakeCoorddStage(mode_, directory_ + "/members",
                                             production_.coordd, patience,
                                             production_.timeline));
  runner_ = std::make_unique<Runner>(schedule_, plan_, mode_, *members_,
                                     patience, production_.timeline, record_);
  RETURN_IF_ERROR(runner_->Found());
  RETURN_IF_ERROR(RaiseBrokers());

  MailroomOptions options{.directory = directory_ + "/clients",
                          .topic = kTopic,
                          .unsafe = mode_ == Mode::kLists};
  RETURN_IF_ERROR(MakeDirectories(options.directory));
  options.should_stop = [&patience] {
    return !patience.Wait(absl::ZeroDuration()).ok();
  };
  for (const auto& [id, address] : brokers_->addresses()) {
    options.brokers.push_back(address);
  }
  mailroom_ = std::make_unique<Mailroom>(std::move(options));
  RETURN_IF_ERROR(mailroom_->Open());
  return AwaitWhole(/*with_topic=*/true);
}

absl::Status Scene::RaiseBrokers() {
  ASSIGN_OR_RETURN(
      brokers_, BrokerStage::Make(directory_ + "/brokers", production_.brokerd,
                                  kBrokers, mode_ == Mode::kRules));
  RETURN_IF_ERROR(brokers_->Format(Endpoints(1, kOldMembers)));
  watcher_ = std::make_unique<Watcher>(*members_, brokers_->addresses(), kTopic,
                                       production_.timeline);
  // The first one is to be the controller.
  for (const int id : brokers_->Ids()) {
    RETURN_IF_ERROR(brokers_->Start(id, Endpoints(1, kOldMembers)));
    RETURN_IF_ERROR(AwaitBelief(id).status());
  }
  RETURN_IF_ERROR(AwaitWhole(/*with_topic=*/false));
  production_.timeline.Say(absl::StrCat("brokers 1 2 3 are serving; broker ",
                                        Controller(), " is the controller"));
  return absl::OkStatus();
}

std::vector<std::string> Scene::Endpoints(uint64_t first, uint64_t last) const {
  std::vector<std::string> endpoints;
  for (uint64_t id = first; id <= last; ++id) {
    endpoints.push_back(members_->AddressOf(id));
  }
  return endpoints;
}

absl::StatusOr<Belief> Scene::AwaitBelief(int id) {
  Belief belief;
  absl::Status ended;
  const absl::Status status = production_.patience.Until(
      [&] {
        belief = watcher_->Brokers()[id].belief;
        ended = brokers_->CheckAll();
        return belief.whom != 0 || !ended.ok();
      },
      kRestartPatience, absl::StrCat("broker ", id, " to find a controller"));
  if (!ended.ok()) return ended;
  if (!status.ok()) return status;
  return belief;
}

absl::StatusOr<Belief> Scene::RestartBroker(
    int id, const std::vector<std::string>& endpoints) {
  absl::Status status = brokers_->Stop(id);
  // Nothing of its former life is taken for the new one's.
  if (status.ok()) {
    status = production_.patience.Until(
        [&] { return watcher_->Brokers()[id].belief.state == "down"; },
        kRestartPatience, absl::StrCat("broker ", id, " to stop"));
  }
  if (status.ok()) status = brokers_->Start(id, endpoints);
  if (!status.ok()) return status;
  return AwaitBelief(id);
}

absl::Status Scene::AwaitWhole(bool with_topic) {
  absl::Status ended;
  std::map<int, BrokerLook> looks;
  const auto is_whole = [&] {
    ended = brokers_->CheckAll();
    if (!ended.ok()) return true;
    looks = watcher_->Brokers();
    if (looks.empty()) return false;
    controller_ = static_cast<int>(looks.begin()->second.belief.whom);
    return controller_ != 0 &&
           std::all_of(looks.begin(), looks.end(), [&](const auto& one) {
             const BrokerLook& look = one.second;
             return look.belief.whom == controller_ &&
                    look.brokers.size() == static_cast<size_t>(kBrokers) &&
                    (!with_topic || look.topic_whole);
           });
  };
  RETURN_IF_ERROR(production_.patience.Until(
      is_whole, kLongest,
      with_topic ? "all replicas of every partition to be in sync"
                 : "all brokers to agree on one controller"));
  other_brokers_ = brokers_->Ids();
  std::erase(other_brokers_, controller_);
  std::ranges::stable_sort(other_brokers_, {},
                           [&](int id) { return looks[id].leads; });
  return ended;
}

absl::Status Scene::SendImpatiently() {
  RETURN_IF_ERROR(mailroom_->DivertToImpatientProducer());
  return production_.patience.Until(
      [&] { return mailroom_->HaveDivertedEnded(); }, kLongest,
      "the writes of the impatient producer to end");
}

absl::Status Scene::WithholdAcknowledgement() {
  // The producer finds the leaders and connects while every broker answers.
  RETURN_IF_ERROR(SendImpatiently());
  // This broker leads at most one of the two partitions.
  const int id = other_brokers_.front();
  RETURN_IF_ERROR(brokers_->Signal(id, SIGSTOP));
  Mark(absl::StrCat("to show a duplicate, the drill freezes broker ", id,
                    ", so writes are stored but not acknowledged"));
  absl::Status status = SendImpatiently();
  status.Update(brokers_->Signal(id, SIGCONT));
  RETURN_IF_ERROR(status);
  Mark(absl::StrCat("a producer gives up and dead-letters them; broker ", id,
                    " resumes, and they arrive after all"));
  return absl::OkStatus();
}

absl::Status Scene::AwaitDuplicate(int64_t before) {
  const absl::Status status = production_.patience.Until(
      [&] { return mailroom_->Duplicates() > before; }, kLongest,
      "the consumer to skip a duplicate");
  act_->queue.duplicates = mailroom_->Duplicates() - before;
  return absl::IsCancelled(status) ? status : absl::OkStatus();
}

void Scene::BeginAct(ActFacts& act) {
  production_.timeline.Introduce(
      absl::StrCat("Act ", act.number, ": ", act.title), act.story);
  act_ = &act;
  act.begin_ms = production_.timeline.NowMs();
  first_event_ = production_.timeline.entries().size();
  // What was seen while it was raised belongs to no act.
  watcher_->Reset();
  const Timeline& timeline = production_.timeline;
  feeders_.push_back(std::make_unique<Feeder>(
      FeedOptions{.input = production_.input,
                  .act = act.number,
                  .topic = kTopic,
                  .per_second = PaceOf(production_.input),
                  .producers = mailroom_->Senders(),
                  .now_ms = [&timeline] { return timeline.NowMs(); }}));
  feeder_ = feeders_.back().get();
}

void Scene::Mark(const std::string& text) {
  MarkAll({{production_.timeline.NowMs(), text}});
}

void Scene::MarkAll(const std::vector<TimelineEntry>& marks) {
  for (const TimelineEntry& mark : marks) InsertByTime(mark, act_->marks);
  production_.timeline.Highlight(marks);
}

absl::Status Scene::FinishWrites() {
  feeder_->Finish();
  absl::Status status = production_.patience.Until(
      [&] { return feeder_->HasSentAll(); }, kLongest, "every line to be sent");
  if (!status.ok()) return status;
  feeder_->Stop();
  return production_.patience.Until(
      [&] { return feeder_->ended() == feeder_->sent(); }, kLongest,
      "every write to complete");
}

absl::Status Scene::AwaitProcessed(const ActFacts& act) {
  const int64_t expected = SentIn(act);
  absl::Status status = production_.patience.Until(
      [&] {
        return CountEffects(mailroom_->database(), act.number) >= expected;
      },
      kLongest,
      absl::StrCat("all ", expected, " messages of act ", act.number,
                   " to be processed"));
  const absl::Status trouble = mailroom_->ConsumerTrouble();
  if (status.ok() || trouble.ok()) return status;
  return absl::Status(
      status.code(),
      absl::StrCat(status.message(),
                   "; last error of the consumer: ", trouble.message()));
}

absl::Status Scene::AwaitFlow() {
  const int64_t sent = feeder_->sent();
  const int64_t now_ms = production_.timeline.NowMs();
  const auto flows = [&] {
    const auto is_old = [&](const WriteFact& write) {
      return write.sent_ms <= now_ms;
    };
    return std::ranges::count_if(feeder_->writes(), is_old) >= sent &&
           CountEffects(mailroom_->database(), act_->number) > 0;
  };
  return production_.patience.Until(flows, kLongest,
                                    "the first messages to be processed");
}

absl::Status Scene::AwaitEvidence(const std::vector<OutageClaim>& claims) {
  const auto is_shown = [&] {
    act_->writes = feeder_->writes();
    watcher_->CopyTo(*act_);
    act_->end_ms = production_.timeline.NowMs();
    return std::ranges::all_of(
        claims, [&](OutageClaim claim) { return Judge(claim, *act_).met; });
  };
  const absl::Status status =
      production_.patience.Until(is_shown, kLongest, "evidence");
  return absl::IsCancelled(status) ? status : absl::OkStatus();
}

absl::Status Scene::EndAct(const std::vector<OutageClaim>& final_state) {
  ActFacts& act = *act_;
  feeder_->Stop();
  const absl::Status awaited = AwaitEvidence(final_state);
  for (const MetadataSample& sample : act.metadata) {
    for (const int id : sample.new_leaders) {
      InsertByTime(
          {sample.at_ms,
           absl::StrCat("the controller hands a partition to broker ", id,
                        "; writes to its former leader are retried")},
          act.marks);
    }
  }
  act.record = record_;
  const absl::StatusOr<ProcessedFacts> processed = Processed(act);
  if (processed.ok()) act.processed = *processed;
  const std::vector<TimelineEntry>& entries = production_.timeline.entries();
  act.events.assign(entries.begin() + static_cast<std::ptrdiff_t>(first_event_),
                    entries.end());
  act_ = nullptr;
  feeder_ = nullptr;
  return awaited.ok() ? processed.status() : awaited;
}

int64_t Scene::SentIn(const ActFacts& act) const {
  return act_ == &act ? feeder_->sent()
                      : static_cast<int64_t>(act.writes.size());
}

absl::StatusOr<ProcessedFacts> Scene::Processed(const ActFacts& act) const {
  return ReadEffects(mailroom_->database(), production_.input, act.number,
                     SentIn(act));
}

}  // namespace quorate::tools
