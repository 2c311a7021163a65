// Scene: one ensemble with its brokers, producers, dead letter queue and
// consumer, as the acts need them. Everything ends with it.
//
// Errors: Local, Timeout, Cancelled (the user wants to stop). Not thread-safe.

#ifndef QUORATE_TOOLS_DRILL_OUTAGE_SCENE_H_
#define QUORATE_TOOLS_DRILL_OUTAGE_SCENE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/drill/outage/broker_stage.h"
#include "tools/drill/outage/claims.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/feeder.h"
#include "tools/drill/outage/input.h"
#include "tools/drill/outage/mailroom.h"
#include "tools/drill/outage/watcher.h"
#include "tools/drill/patience.h"
#include "tools/drill/record.h"
#include "tools/drill/runner.h"
#include "tools/drill/schedule.h"
#include "tools/drill/stage.h"
#include "tools/drill/timeline.h"

namespace quorate::tools {

inline constexpr int kBrokers = 3;
inline constexpr char kTopic[] = "lines";

// What all scenes share; outlives them.
struct Production {
  const Patience& patience;
  Timeline& timeline;
  const Input& input;
  std::string coordd = {};
  std::string brokerd = {};
  uint64_t seed = 0;
};

class Scene {
 public:
  // `mode`: kLists with brokers that are not pinned, or kRules with pinned
  // ones. `directory` is there and empty.
  Scene(const Production& production, Mode mode, std::string directory);
  Scene(const Scene&) = delete;
  Scene& operator=(const Scene&) = delete;
  ~Scene();

  // Three members, three brokers, a topic, a consumer; all of it serves.
  absl::Status Raise();

  // --- Acts ------------------------------------------------------------------
  // From now on lines are written, and what is seen goes into `act`, whose
  // number is set; it must live until EndAct().
  void BeginAct(ActFacts& act);
  // Waits until all writes sent so far have ended and the consumer has started
  // to process them.
  absl::Status AwaitFlow();
  // A moment for the charts and the timeline; see Timeline::Highlight().
  void Mark(const std::string& text);
  // The same for moments that were found out afterwards.
  void MarkAll(const std::vector<TimelineEntry>& marks);
  // Brings the lanes of the act up to date.
  void UpdateLanes() { watcher_->CopyTo(*act_); }
  // Goes on until every line was sent and every write has ended.
  absl::Status FinishWrites();
  // Waits until the consumer has processed all that it can be expected to.
  absl::Status AwaitProcessed(const ActFacts& act);
  // Keeps the act running until its writes and lanes show all of `claims`.
  // Giving up after a long time is not an error: the findings will report it.
  absl::Status AwaitEvidence(const std::vector<OutageClaim>& claims);
  // Puts what was seen into the act, also if it was cut short. The act ends at
  // the first poll that shows all of `final_state`.
  absl::Status EndAct(const std::vector<OutageClaim>& final_state = {});
  // What the consumer's database says of an act, now.
  absl::StatusOr<ProcessedFacts> Processed(const ActFacts& act) const;

  // --- What is done to it ----------------------------------------------------
  Runner& runner() { return *runner_; }
  Stage& members() { return *members_; }
  Mailroom& mailroom() { return *mailroom_; }
  const Record& record() const { return record_; }

  // "host:port" of members `first` to `last`.
  std::vector<std::string> Endpoints(uint64_t first, uint64_t last) const;
  // The controller, and the other brokers ordered by the number of partitions
  // they lead, fewest first. Both are as of the last AwaitWhole().
  int Controller() const { return controller_; }
  const std::vector<int>& OtherBrokers() const { return other_brokers_; }
  // Waits until all brokers obey one controller, know each other, and every
  // partition has all its replicas in sync.
  absl::Status AwaitWhole(bool with_topic);
  // Restarts a broker as an operator does, with these entries, and waits until
  // it has a controller: what it believes then.
  absl::StatusOr<Belief> RestartBroker(
      int id, const std::vector<std::string>& endpoints);
  // Pauses a follower until a producer has given up on a message. The leader
  // has stored that message, so it becomes a dead letter and arrives all the
  // same.
  absl::Status WithholdAcknowledgement();
  // Waits until the consumer has skipped a duplicate, and counts those since
  // `before`. Giving up is not an error: the findings will report it.
  absl::Status AwaitDuplicate(int64_t before);

 private:
  absl::Status RaiseBrokers();
  absl::Status SendImpatiently();
  absl::StatusOr<Belief> AwaitBelief(int id);
  // Messages of an act that were sent.
  int64_t SentIn(const ActFacts& act) const;

  const Production& production_;
  const Mode mode_;
  const std::string directory_;
  const Schedule schedule_;
  const Plan plan_;
  Record record_;
  std::unique_ptr<Stage> members_;
  std::unique_ptr<Runner> runner_;
  std::unique_ptr<BrokerStage> brokers_;
  std::unique_ptr<Watcher> watcher_;
  std::unique_ptr<Mailroom> mailroom_;
  int controller_ = 0;
  std::vector<int> other_brokers_;
  // Of the act that is played.
  ActFacts* act_ = nullptr;
  Feeder* feeder_ = nullptr;
  size_t first_event_ = 0;
  // Of all acts: a producer may tell of a message late.
  std::vector<std::unique_ptr<Feeder>> feeders_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_OUTAGE_SCENE_H_
