#include "tests/scenarios/player/recorder.h"

#include <cstddef>

#include "absl/strings/str_cat.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/state/core_state.h"
#include "tests/scenarios/player/rule_switch.h"

namespace quorate::scenarios {
namespace {

using consensus::Rule;

// Between events, a run is sampled this often.
constexpr simulation::Micros kSampleInterval = 50 * simulation::kMillisecond;

}  // namespace

Recorder::Recorder(Recording& run, simulation::Cluster& cluster,
                   const simulation::ClusterOptions& options)
    : run_(run),
      cluster_(cluster),
      election_timeout_(options.core.election_ms * simulation::kMillisecond),
      judge_(cluster, options) {
  // The checks assume the rules, and some only restate them.
  if (!run_.without.empty()) cluster_.DropChecks();
}

void Recorder::OnMemberAdded(const std::string& name) {
  run_.timeline.names.push_back(name);
}

void Recorder::OnApply(int member, const simulation::AppliedState& before,
                       const consensus::Record& record) {
  judge_.OnApply(member, before, record);
  next_sample_ = 0;
}

void Recorder::OnRefusal(const consensus::Refusal& refusal) {
  if (refusal.rule == Rule::kNone) return;
  run_.timeline.refusals.push_back({cluster_.now(), refusal});
  if (NeedsStaticLists(run_.without) && refusal.rule == Rule::kOneTruth)
    NoteUnfairness("static lists refused the change");
  NoteRuleActed(refusal.rule, "refused the request");
}

void Recorder::OnDamagedDisk(int member) {
  NoteRuleActed(Rule::kBadStorage,
                "stopped member " + run_.timeline.names[member]);
}

void Recorder::OnTrace(const simulation::TraceLine& line) {
  if (!run_.without.empty()) AbortEndlessElections();
  if (line.kind == simulation::TraceKind::kEvent) CheckRulesAreOff(line.member);
  if (line.at >= next_sample_ || line.kind == simulation::TraceKind::kEvent ||
      line.kind == simulation::TraceKind::kDisk) {
    Sample();
  }
}

void Recorder::Sample() {
  judge_.Sample();
  run_.timeline.Sample(cluster_);
  next_sample_ = cluster_.now() + kSampleInterval;
}

// Without rule 19, members can depose each other every few milliseconds, and a
// simulated minute would take many real ones.
void Recorder::AbortEndlessElections() {
  constexpr uint64_t kMostCampaignsPerTimeout = 100;
  const uint64_t campaigns = cluster_.statistics().campaigns;
  if (cluster_.now() - campaigns_counted_at_ > election_timeout_) {
    campaigns_counted_at_ = cluster_.now();
    campaigns_before_ = campaigns;
  }
  if (campaigns - campaigns_before_ > kMostCampaignsPerTimeout) {
    throw RunAborted{absl::StrCat("members began over ",
                                  kMostCampaignsPerTimeout,
                                  " elections within one election timeout")};
  }
}

// Some rules are only partly behind their guards.
void Recorder::CheckRulesAreOff(int member) {
  const consensus::CoreState& core = cluster_.core(member);
  const std::string& name = run_.timeline.names[member];
  if (core.IsStopped())
    NoteRuleActed(core.stop_reason()->rule, "stopped member " + name);
  for (const Rule rule : run_.without) {
    if (core.outbox().refusals()[static_cast<size_t>(rule)] > 0)
      NoteRuleActed(rule, "made member " + name + " refuse something");
  }
}

void Recorder::NoteRuleActed(Rule rule, absl::string_view action) {
  if (!run_.without.contains(rule)) return;
  NoteUnfairness(absl::StrCat("rule ", static_cast<int>(rule),
                              " cannot be switched off completely: it ",
                              action));
}

void Recorder::NoteUnfairness(absl::string_view why) {
  if (!run_.unfairness.empty()) return;
  run_.unfairness = absl::StrCat(why, " at line ", run_.commands.back().number);
  const ClientExperience so_far = judge_.SoFar();
  if (FirstHarm(so_far)) run_.fair_harm = DescribeHarm(so_far);
}

}  // namespace quorate::scenarios
