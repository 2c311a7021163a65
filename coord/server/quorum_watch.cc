#include "coord/server/quorum_watch.h"

#include <chrono>
#include <future>
#include <memory>

#include "absl/time/time.h"
#include "coord/consensus/life_cycle/addresses.h"
#include "coord/consensus/life_cycle/readiness.h"
#include "coord/consensus/state/core_state.h"
#include "coord/replica/replica.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::server {
namespace {

// In election timeouts: members that report no quorum for a shorter time may
// only be electing a leader.
constexpr int64_t kElectionsWithoutQuorum = 8;

}  // namespace

QuorumWatch::QuorumWatch(rpc::ReplicaHost& host, const Gatekeeper& gatekeeper)
    : host_(host), probe_(gatekeeper), thread_([this] { Run(); }) {}

QuorumWatch::~QuorumWatch() {
  stop_.Signal();
  thread_.join();
}

std::optional<QuorumWatch::Question> QuorumWatch::NextQuestion() {
  const auto answer = std::make_shared<std::promise<Question>>();
  std::future<Question> question = answer->get_future();
  host_.Post([answer](replica::Replica& replica) {
    const consensus::CoreState& core = replica.core();
    answer->set_value({consensus::AwaitsVote(core),
                       consensus::KnownAddresses(core),
                       core.options().election_ms, core.options().listen_ms});
  });
  while (question.wait_for(std::chrono::milliseconds(50)) !=
         std::future_status::ready) {
    if (IsStopped()) return std::nullopt;
  }
  return question.get();
}

void QuorumWatch::Run() {
  int64_t doubt_us = MonotonicUs();  // when a quorum was last possible
  while (const std::optional<Question> question = NextQuestion()) {
    if (!question->awaits_vote) return;
    const rpc::QuorumProbe::Answers answers =
        probe_.Ask(question->addresses, 4 * question->election_ms,
                   [this] { return IsStopped(); });
    const bool may_have_quorum = !answers.serving.empty() || answers.was_denied;
    if (may_have_quorum) doubt_us = MonotonicUs();
    const int64_t needed_ms =
        answers.has_member ? kElectionsWithoutQuorum * question->election_ms
                           : question->listen_ms;
    const bool lack =
        !may_have_quorum && MonotonicUs() - doubt_us >= needed_ms * 1'000;
    if (IsStopped()) return;
    host_.Post([lack](replica::Replica& replica) {
      replica.ReportOthersLackQuorum(lack);
    });
    if (stop_.WaitForSignal(absl::Milliseconds(question->election_ms))) return;
  }
}

}  // namespace quorate::server
