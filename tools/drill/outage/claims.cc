#include "tools/drill/outage/claims.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tools/common/markup.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/lanes.h"

namespace quorate::tools {
namespace {

std::string Share(int64_t part, int64_t of) {
  const double percent =
      of == 0 ? 0 : 100.0 * static_cast<double>(part) / static_cast<double>(of);
  return absl::StrFormat("%d of %d (%.1f %%)", part, of, percent);
}

// "3", "1 and 3"; "none".
std::string Ids(const std::set<int64_t>& ids) {
  return ids.empty() ? "none" : absl::StrJoin(ids, " and ");
}

bool AllAnswered(const MetadataSample& sample, const ActFacts& act) {
  return sample.answers == static_cast<int>(act.brokers.size());
}

Evidence TwoControllers(const ActFacts& act) {
  const int64_t contested = ContestedMs(act.brokers, "controls");
  return {contested >= kContestedMs,
          absl::StrCat("brokers ", Ids(EverIn(act.brokers, "controls")),
                       ", for ", AsSeconds(contested))};
}

Evidence ConflictingMetadata(const ActFacts& act) {
  int64_t different = 0;
  int64_t lacking = 0;
  for (const MetadataSample& sample : act.metadata) {
    if (sample.different < 2) continue;
    ++different;
    if (sample.topic_known < sample.answers) ++lacking;
  }
  return {different > 0 && lacking > 0,
          absl::StrCat(different, " of ", act.metadata.size(), " polls; in ",
                       lacking, " of them a broker did not know the topic")};
}

// Claims that some writes, or all, ended with one of the outcomes.
template <bool kAll, Outcome... kOutcomes>
Evidence Writes(const ActFacts& act) {
  const WriteSums sums = SumUp(act.writes);
  const int64_t count = (sums.Of(kOutcomes) + ...);
  return {count > 0 && (!kAll || count == sums.sent()),
          Share(count, sums.sent())};
}
template <Outcome... kOutcomes>
constexpr auto kSomeWrites = Writes<false, kOutcomes...>;
template <Outcome... kOutcomes>
constexpr auto kEveryWrite = Writes<true, kOutcomes...>;

Evidence NoneTwice(const ActFacts& act) {
  const ProcessedFacts& seen = act.processed;
  return {seen.effects > 0 && seen.doubled() == 0 && seen.strange == 0,
          absl::StrCat(seen.effects, " rows for ", seen.distinct, " messages")};
}

Evidence OneAgain(const ActFacts& act) {
  const std::set<int64_t> leaders = AtTheEnd(act.members);
  const std::set<int64_t> controllers = AtTheEnd(act.brokers);
  const bool met = leaders.size() == 1 && !leaders.contains(0) &&
                   controllers.size() == 1 && !controllers.contains(0);
  return {met, absl::StrCat("member ", Ids(leaders), " leads, and broker ",
                            Ids(controllers), " is the controller")};
}

Evidence OneController(const ActFacts& act) {
  std::set<int64_t> named = EverIn(act.brokers, "obeys");
  named.merge(EverIn(act.brokers, "controls"));
  int64_t different = 0;
  for (const MetadataSample& sample : act.metadata) {
    if (sample.different > 1) ++different;
  }
  const bool asked = std::any_of(
      act.metadata.begin(), act.metadata.end(),
      [&](const MetadataSample& sample) { return AllAnswered(sample, act); });
  return {asked && different == 0 && named.size() == 1,
          absl::StrCat("broker ", Ids(named), "; conflicting answers in ",
                       different, " of ", act.metadata.size(), " polls")};
}

Evidence QueueDrained(const ActFacts& act) {
  const QueueFacts& queue = act.queue;
  return {queue.taken > 0 && queue.replayed == queue.taken && queue.left == 0,
          absl::StrCat(queue.replayed, " of ", queue.taken, " replayed, ",
                       queue.left, " left")};
}

Evidence DuplicateSkipped(const ActFacts& act) {
  return {act.queue.duplicates > 0,
          absl::StrCat(act.queue.duplicates, " of ", act.queue.replayed,
                       " replayed messages")};
}

Evidence JointSteps(const ActFacts& act) {
  const std::vector<JointConfiguration>& joints = act.record.joints;
  const auto steps = std::ranges::count_if(joints, [](const auto& joint) {
    return joint.new_voters.size() == joint.old_voters.size() + 1;
  });
  return {
      joints.size() == kAllMembers - kOldMembers && steps == std::ssize(joints),
      absl::StrCat(steps, " of ", joints.size(),
                   " joint configurations added one voter")};
}

Evidence ExactlyOnce(const ActFacts& act) {
  const ProcessedFacts& end = act.in_the_end;
  const bool met = end.expected > 0 && end.effects == end.expected &&
                   end.distinct == end.expected && end.strange == 0 &&
                   !end.digest.empty() && end.digest == end.expected_digest;
  return {met,
          absl::StrCat(end.effects, " rows for ", end.distinct, " messages, ",
                       end.expected, " expected; ", end.missing(), " missing, ",
                       end.doubled(), " duplicated; SHA-256 ",
                       end.digest.substr(0, 12), "..., expected ",
                       end.expected_digest.substr(0, 12), "...")};
}

// The longest time between two acknowledgements, the ends of the act included.
Evidence WritesGoOn(const ActFacts& act) {
  std::vector<int64_t> times;
  for (const WriteFact& write : act.writes) {
    if (write.outcome == Outcome::kAtOnce ||
        write.outcome == Outcome::kByRetry) {
      times.push_back(write.done_ms);
    }
  }
  std::sort(times.begin(), times.end());
  int64_t longest = 0;
  for (size_t i = 1; i < times.size(); ++i) {
    longest = std::max(longest, times[i] - times[i - 1]);
  }
  return {times.size() > 1 && longest < kLongestPauseMs,
          absl::StrCat(times.size(), " acknowledged; longest gap ",
                       AsSeconds(longest))};
}

constexpr ClaimRow<OutageClaim, ActFacts> kClaims[] = {
    {OutageClaim::kTwoControllers, "two-controllers",
     "two brokers act as controller at the same time", TwoControllers},
    {OutageClaim::kConflictingMetadata, "conflicting-metadata",
     "different brokers give clients conflicting metadata",
     ConflictingMetadata},
    {OutageClaim::kWritesFailed, "writes-failed", "some writes fail at first",
     kSomeWrites<Outcome::kByRetry, Outcome::kDeadLettered, Outcome::kFailed>},
    {OutageClaim::kSavedByRetry, "saved-by-retry",
     "some of them are saved by a retry", kSomeWrites<Outcome::kByRetry>},
    {OutageClaim::kDeadLettered, "dead-lettered",
     "others go to the dead letter queue", kSomeWrites<Outcome::kDeadLettered>},
    {OutageClaim::kNoneFailed, "none-failed",
     "every write is acknowledged or dead-lettered",
     kEveryWrite<Outcome::kAtOnce, Outcome::kByRetry, Outcome::kDeadLettered>},
    {OutageClaim::kNoneTwice, "none-twice", "no message is processed twice",
     NoneTwice},
    {OutageClaim::kOneAgain, "one-again",
     "all members agree on one leader, and all brokers on one controller",
     OneAgain},
    {OutageClaim::kQueueDrained, "queue-drained",
     "every dead letter is replayed and acknowledged", QueueDrained},
    {OutageClaim::kDuplicateSkipped, "duplicate-skipped",
     "the consumer skips a replayed message that had arrived after all",
     DuplicateSkipped},
    {OutageClaim::kJointSteps, "joint-steps",
     "each new voter is added through a joint configuration of its own",
     JointSteps},
    {OutageClaim::kExactlyOnce, "exactly-once",
     "in the end every line is processed exactly once", ExactlyOnce},
    {OutageClaim::kOneController, "one-controller",
     "all brokers agree on one controller throughout", OneController},
    {OutageClaim::kNeverDeadLettered, "never-dead-lettered",
     "every write is acknowledged, at once or after a retry",
     kEveryWrite<Outcome::kAtOnce, Outcome::kByRetry>},
    {OutageClaim::kWritesGoOn, "writes-go-on",
     "the brokers accept writes throughout", WritesGoOn},
};

}  // namespace

Finding Judge(OutageClaim claim, const ActFacts& act) {
  return JudgeByTable(kClaims, claim, act);
}

}  // namespace quorate::tools
