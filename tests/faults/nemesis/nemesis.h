// Nemesis: plays a schedule of faults on a stage, and heals what is left.
//
// For the one thread that starts and stops the site's processes.

#ifndef QUORATE_TESTS_FAULTS_NEMESIS_NEMESIS_H_
#define QUORATE_TESTS_FAULTS_NEMESIS_NEMESIS_H_

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/ephemerals.h"
#include "tests/faults/checkers/trouble.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"

namespace quorate::faults {

// What became of a scheduled fault.
struct FaultRecord {
  std::string fault = {};
  std::string what = {};  // whom it struck; or why it did not begin
  bool struck = false;
  Micros begin = 0;
  Micros end = 0;
  // See Begun.
  bool spares_majority = false;
  bool isolates_broker = false;
  bool restarts_all_brokers = false;
};

class Nemesis {
 public:
  using Tell = std::function<void(const std::string& line)>;

  // `tell` is told of everything that happens, as it happens.
  Nemesis(Stage& stage, Tell tell) : stage_(stage), tell_(std::move(tell)) {}

  // Until `length`, or until `should_stop`. Faults that have begun go on. If a
  // required fault is late, the rest of the schedule is delayed as much.
  void Play(const std::vector<ScheduledFault>& schedule, absl::Duration length,
            const std::function<bool()>& should_stop);

  // Ends all faults, and waits until all nodes serve and the ensemble has its
  // size again. An error: they do not within `patience`, so liveness is lost.
  absl::Status Heal(absl::Duration patience,
                    const std::function<bool()>& should_stop);

  const std::vector<FaultRecord>& records() const { return records_; }
  // When something was at fault, or put right, or had only just been.
  const std::vector<Unrest>& unrest() const { return unrest_; }
  // Processes that ended without a reason, and faults that went wrong.
  const std::vector<Trouble>& troubles() const { return troubles_; }

 private:
  struct Active {
    size_t record = 0;
    Begun begun = {};
    Micros until = 0;
  };

  // Returns whether the fault has struck.
  bool BeginOne(const ScheduledFault& fault);
  // Tries the fault until it strikes, for a limited time.
  bool Insist(ScheduledFault fault, const std::function<bool()>& should_stop);
  void EndOne(Active& active);
  // What has to be done all the time: faults that go on, the steward, the dead.
  void Attend(bool with_steward);
  void NoteDeaths();
  void NoteUnrest(Micros since);
  absl::Status AwaitAll(Micros deadline,
                        const std::function<bool()>& should_stop);

  Stage& stage_;
  const Tell tell_;
  std::vector<Active> active_;
  std::vector<FaultRecord> records_;
  std::vector<Unrest> unrest_;
  std::set<Node> dead_;  // noted, and not started again since
  std::vector<Trouble> troubles_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_NEMESIS_NEMESIS_H_
