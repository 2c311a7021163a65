#include "tests/faults/nemesis/nemesis.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/seeded_random.h"
#include "coord/base/status_macros.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/outcome.h"

namespace quorate::faults {
namespace {

constexpr absl::Duration kTurn = absl::Milliseconds(100);
constexpr int kTurnsPerStep = 10;   // of the steward
constexpr size_t kMostWords = 200;  // letters, of a dead process
// How long after a fault there may still be an election.
constexpr Micros kAftermath = 5'000'000;
// How long a required fault waits for the system to recover from earlier ones.
constexpr Micros kLongestDelay = 60'000'000;
// Processes that end by a signal, other than ours, have crashed.
constexpr int kBySignal = 128;
// The data directory cannot be used; see `coordd --help`.
constexpr int kDamaged = 3;

absl::Duration Until(Micros deadline) {
  return std::max(absl::Seconds(1), absl::Microseconds(deadline - Now()));
}

const Fault& Find(const std::string& name) {
  const std::vector<Fault>& all = AllFaults();
  return *std::find_if(all.begin(), all.end(), [&](const Fault& fault) {
    return fault.kind.name == name;
  });
}

}  // namespace

void Nemesis::Play(const std::vector<ScheduledFault>& schedule,
                   absl::Duration length,
                   const std::function<bool()>& should_stop) {
  Micros began = Now();
  size_t next = 0;
  int turn = 0;
  const auto is_over = [&] {
    return Now() - began >= absl::ToInt64Microseconds(length) &&
           (next == schedule.size() || !schedule[next].is_required);
  };
  while (!is_over() && !should_stop()) {
    const int64_t at_ms = (Now() - began) / 1'000;
    if (next < schedule.size() && schedule[next].begin_ms <= at_ms) {
      // A lane's next fault begins after the one before has ended: what has
      // been late makes the others late.
      const ScheduledFault& fault = schedule[next++];
      if (fault.is_required) {
        if (!Insist(fault, should_stop)) return;
        began = Now() - fault.begin_ms * 1'000;
      } else {
        BeginOne(fault);
      }
    }
    Attend(++turn % kTurnsPerStep == 0);
    absl::SleepFor(kTurn);
  }
}

bool Nemesis::Insist(ScheduledFault fault,
                     const std::function<bool()>& should_stop) {
  const Micros deadline = Now() + kLongestDelay;
  while (!BeginOne(fault)) {
    if (Now() > deadline || !troubles_.empty() || should_stop()) return false;
    records_.pop_back();
    ++fault.seed;  // Another choice of victim may work.
    for (int turn = 0; turn < kTurnsPerStep; ++turn) {
      Attend(turn == 0);
      absl::SleepFor(kTurn);
    }
  }
  return true;
}

bool Nemesis::BeginOne(const ScheduledFault& scheduled) {
  const Fault& fault = Find(scheduled.fault);
  for (Active& active : active_) {
    if (Find(records_[active.record].fault).kind.lane == fault.kind.lane) {
      EndOne(active);
    }
  }
  active_.erase(
      std::remove_if(active_.begin(), active_.end(),
                     [](const Active& active) { return active.until == 0; }),
      active_.end());
  SeededRandom random(scheduled.seed);
  FaultRecord record = {.fault = scheduled.fault, .begin = Now()};
  absl::StatusOr<Begun> begun = fault.begin(stage_, random);
  record.struck = begun.ok();
  record.spares_majority = begun.ok() && begun->spares_majority;
  record.isolates_broker = begun.ok() && begun->isolates_broker;
  record.restarts_all_brokers = begun.ok() && begun->restarts_all_brokers;
  record.what =
      begun.ok() ? begun->what : std::string(begun.status().message());
  record.end = Now();
  if (record.struck) NoteUnrest(record.begin);
  tell_(
      absl::StrCat(record.fault,
                   record.struck ? ": " : " cannot strike now: ", record.what));
  // Local errors; one that has nobody to strike is left out, no more.
  if (begun.status().code() == absl::StatusCode::kInternal) {
    troubles_.push_back(
        {absl::StrCat(record.fault, ": ", record.what), Basis::kData});
  }
  records_.push_back(std::move(record));
  if (!begun.ok()) return false;
  const Micros until = Now() + (scheduled.end_ms - scheduled.begin_ms) * 1'000;
  active_.push_back({records_.size() - 1, *std::move(begun), until});
  return true;
}

void Nemesis::EndOne(Active& active) {
  FaultRecord& record = records_[active.record];
  const Micros ending = Now();
  if (active.begun.end != nullptr) {
    const absl::Status ended = active.begun.end();
    if (!ended.ok()) {
      troubles_.push_back(
          {absl::StrCat("the fault ", record.fault,
                        " could not be ended: ", ended.message()),
           BasisOf(ended), record.begin, Now()});
    }
  }
  record.end = Now();
  NoteUnrest(ending);
  active.until = 0;
  tell_(absl::StrCat(record.fault, " is over"));
}

void Nemesis::Attend(bool with_steward) {
  for (Active& active : active_) {
    if (Now() >= active.until) {
      EndOne(active);
    } else if (active.begun.again != nullptr) {
      // It will be tried again.
      (void)active.begun.again();
    }
  }
  active_.erase(
      std::remove_if(active_.begin(), active_.end(),
                     [](const Active& active) { return active.until == 0; }),
      active_.end());
  NoteDeaths();
  if (!active_.empty() || !stage_.steward.IsWhole()) NoteUnrest(Now());
  if (with_steward) stage_.steward.Step();
}

void Nemesis::NoteUnrest(Micros since) {
  if (unrest_.empty() || unrest_.back().to < since) {
    unrest_.push_back({.from = since - kAftermath});
  }
  unrest_.back().to = Now() + kAftermath;
}

void Nemesis::NoteDeaths() {
  std::vector<Node> nodes = stage_.site.Members();
  const std::vector<Node> brokers = stage_.site.Brokers();
  nodes.insert(nodes.end(), brokers.begin(), brokers.end());
  for (const Node node : nodes) {
    const std::optional<End> end = stage_.site.EndOf(node);
    if (!end.has_value()) {
      dead_.erase(node);
      continue;
    }
    if (!dead_.insert(node).second) continue;
    const std::string words = absl::StrCat(
        NameOf(node), " has ended by itself (exit code ", end->exit_code,
        "): ", end->last_words.substr(0, kMostWords));
    tell_(words);
    const bool belongs = IsBroker(node) || !stage_.steward.MayEnd(node);
    if (end->exit_code >= kBySignal ||
        (belongs && stage_.excused.count(node) == 0)) {
      troubles_.push_back({words, Basis::kData});
    }
    // What lies on its disk is damaged, and it says so.
    if (end->exit_code == kDamaged && belongs && !IsBroker(node)) {
      stage_.steward.Lose(node);
    }
  }
}

absl::Status Nemesis::Heal(absl::Duration patience,
                           const std::function<bool()>& should_stop) {
  for (Active& active : active_) EndOne(active);
  active_.clear();
  NoteUnrest(Now());
  NoteDeaths();
  absl::Status status = stage_.site.links().Heal();
  std::vector<Node> nodes = stage_.steward.Members();
  const std::vector<Node> brokers = stage_.site.Brokers();
  nodes.insert(nodes.end(), brokers.begin(), brokers.end());
  for (const Node node : nodes) {
    stage_.site.ControlOf(node).Heal();
    if (status.ok()) status = stage_.site.Resume(node);
  }
  if (status.ok()) status = stage_.Start(nodes);
  if (status.ok()) {
    status = AwaitAll(Now() + absl::ToInt64Microseconds(patience), should_stop);
  }
  stage_.excused.clear();
  const absl::Status dismissed = stage_.steward.Dismiss();
  return status.ok() ? dismissed : status;
}

absl::Status Nemesis::AwaitAll(Micros deadline,
                               const std::function<bool()>& should_stop) {
  absl::Status serving;
  do {
    while (!stage_.steward.IsWhole()) {
      if (should_stop()) return absl::CancelledError("interrupted");
      if (Now() > deadline) {
        return absl::DeadlineExceededError(
            absl::StrCat("the ensemble has not got its size again: ",
                         stage_.steward.trouble()));
      }
      std::vector<Node> staying = stage_.steward.Members();
      std::erase_if(staying,
                    [&](Node node) { return stage_.steward.MayEnd(node); });
      RETURN_IF_ERROR(stage_.site.CheckNoneStopped(staying));
      Attend(true);
      absl::SleepFor(kTurn * 5);
    }
    serving =
        stage_.site.AwaitServing(stage_.steward.Members(), Until(deadline));
    // One that was started just now may have found its disk damaged.
    NoteDeaths();
  } while (!serving.ok() && !stage_.steward.IsWhole());
  if (!serving.ok()) return serving;
  return stage_.site.AwaitServing(stage_.site.Brokers(), Until(deadline));
}

}  // namespace quorate::faults
