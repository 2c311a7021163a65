#include "tests/scenarios/player/trial_write.h"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <map>

#include "coord/base/bytes.h"
#include "coord/base/zxid.h"
#include "tests/scenarios/player/rule_switch.h"

namespace quorate::scenarios {
namespace {

using consensus::Zxid;
using simulation::Cluster;
using simulation::Micros;

constexpr Micros kRetryInterval = 10 * simulation::kMillisecond;

std::optional<Micros> WriteWithRetries(Cluster& cluster, Micros timeout,
                                       absl::FunctionRef<bool(int)> is_asked) {
  std::map<int, Zxid> accepted;  // by member
  const auto is_acknowledged = [&] {
    return std::ranges::any_of(accepted, [&](const auto& write) {
      const Zxid applied = cluster.member(write.first).applied().zxid;
      return applied.epoch() == write.second.epoch() && applied >= write.second;
    });
  };
  const Micros began = cluster.now();
  while (cluster.now() - began < timeout) {
    for (int i = 0; i < cluster.size(); ++i) {
      if (!cluster.IsUp(i) || !is_asked(i)) continue;
      const bool is_pending = accepted.contains(i) &&
                              accepted[i].epoch() == cluster.core(i).epoch();
      if (is_pending) continue;
      const auto zxid = cluster.Propose(i, MakeBytes("trial"));
      if (zxid.ok()) accepted[i] = *zxid;
    }
    if (cluster.RunUntil(is_acknowledged, kRetryInterval))
      return cluster.now() - began;
  }
  return std::nullopt;
}

// A verdict must never rest on a trial that did not take place.
[[noreturn]] void ExitWithoutVerdict() {
  std::fputs("the judge could not try a write in a child process\n", stderr);
  std::exit(EXIT_FAILURE);
}

}  // namespace

std::optional<Micros> TimeOfTrialWrite(Cluster& cluster, Micros timeout,
                                       absl::FunctionRef<bool(int)> is_asked) {
  int ends[2];
  const pid_t child = pipe(ends) == 0 ? fork() : -1;
  if (child < 0) ExitWithoutVerdict();
  constexpr Micros kNever = -1;
  Micros time = kNever;
  if (child == 0) {
    cluster.DropChecks();
    try {
      time = WriteWithRetries(cluster, timeout, is_asked).value_or(kNever);
    } catch (const RunAborted&) {
      time = kNever;
    }
    _exit(write(ends[1], &time, sizeof(time)) < 0 ? EXIT_FAILURE : 0);
  }
  close(ends[1]);
  const bool has_answered = read(ends[0], &time, sizeof(time)) == sizeof(time);
  close(ends[0]);
  waitpid(child, nullptr, 0);
  if (!has_answered) ExitWithoutVerdict();
  return time == kNever ? std::nullopt : std::optional(time);
}

}  // namespace quorate::scenarios
