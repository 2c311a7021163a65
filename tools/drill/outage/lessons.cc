#include "tools/drill/outage/lessons.h"

#include <cstdint>
#include <iterator>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/common/markup.h"
#include "tools/drill/outage/facts.h"

namespace quorate::tools {

std::string CountOf(int64_t count, const char* noun) {
  return absl::StrCat(Grouped(count), " ", noun, count == 1 ? "" : "s");
}

std::vector<Lesson> LessonsOf(const OutageFacts& facts) {
  if (!facts.stopped.empty() || facts.acts.size() != 3) return {};
  std::vector<WriteFact> writes;
  int64_t lost = 0;
  int64_t twice = 0;
  for (const ActFacts& act : facts.acts) {
    writes.insert(writes.end(), act.writes.begin(), act.writes.end());
    lost += act.in_the_end.missing();
    twice += act.in_the_end.doubled();
  }
  const WriteSums all = SumUp(writes);
  const QueueFacts& queue = facts.acts[1].queue;
  const ActFacts& growth = facts.acts[2];
  const WriteSums during_growth = SumUp(growth.writes);
  return {
      {"Retry with exponential back-off",
       absl::StrCat("In all acts together, retries saved ",
                    Grouped(all.by_retry), " of the ",
                    CountOf(all.failed_at_first(), "write"),
                    " that failed at first.")},
      {"Keep a dead letter queue",
       absl::StrCat("The queue took ", CountOf(all.dead_lettered, "write"),
                    ", and the recovery replayed ",
                    CountOf(queue.replayed, "dead letter"), ". Of the ",
                    CountOf(all.sent(), "message"), " in the three acts, ",
                    lost, " were lost.")},
      {"Make consumers idempotent",
       absl::StrCat("The consumer skipped ",
                    CountOf(queue.duplicates, "duplicate"), ", and processed ",
                    CountOf(twice, "message"), " twice.")},
      {"Automate provisioning",
       absl::StrCat(
           "The provisioner of \"quorate cluster apply\" grew the ensemble to ",
           CountOf(std::ssize(growth.record.voters), "voter"), " through ",
           CountOf(std::ssize(growth.record.joints), "joint configuration"),
           ". In that act, ", Grouped(during_growth.dead_lettered), " of ",
           CountOf(during_growth.sent(), "write"), " were dead-lettered.")}};
}

}  // namespace quorate::tools
