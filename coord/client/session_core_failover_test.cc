// The order in which a session tries its endpoints after its member has failed,
// for all small mixes of addresses that serve, refuse or are silent.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/client/session.h"
#include "coord/client/session_core.h"
#include "coord/client/testing/core_harness.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.pb.h"
#include "tests/support/test_seed.h"

namespace quorate::client {
namespace {

constexpr int64_t kSessionMs = 9'000;
// A failure just before a ping leaves the session the least time.
constexpr int64_t kBeforePingMs = kSessionMs / 3 - 1;

// `given` and `learnt` have one letter for each address: it serves (+), refuses
// (x) or is silent (?). The session was connected to the first given one.
struct Failover {
  std::string given;
  std::string learnt;
  int64_t fails_after_ms = 0;
  bool freezes = false;  // Otherwise the connection breaks.
  // An endpoint that the ensemble names is no balancer, so all are tried in
  // turn.
  bool names_given = false;
  // What the serving addresses do at first, and for how long: until a balancer
  // has noticed the failure, or the members have restarted.
  char meanwhile = 'x';
  int64_t serves_after_ms = 0;
};

// Connects the session, and returns what each address does after the failure.
std::map<std::string, char> Connect(const Failover& failover,
                                    CoreHarness& harness) {
  std::map<std::string, char> addresses = {
      {harness.endpoint, failover.given[0]}};
  coord::v1::ServerMessage message = CoreHarness::WelcomeMessage(1);
  auto& voters = *message.mutable_welcome()->mutable_voters();
  for (const std::string& address :
       HarnessOptions(failover.given.size()).endpoints) {
    if (!addresses.contains(address))
      addresses.emplace(address, failover.given[addresses.size()]);
    if (failover.names_given) voters.add_addresses(address);
  }
  for (size_t i = 0; i < failover.learnt.size(); ++i) {
    voters.add_addresses(absl::StrCat("learnt", i, ":7000"));
    addresses[*voters.addresses().rbegin()] = failover.learnt[i];
  }
  harness.Give(message);
  return addresses;
}

// Returns the time that the session has left when it reaches a member again.
std::optional<int64_t> TimeLeftAfter(const Failover& failover, uint64_t seed) {
  CoreHarness harness(HarnessOptions(failover.given.size()), seed);
  const int64_t expires_ms = harness.now_ms + kSessionMs;
  const std::map<std::string, char> addresses = Connect(failover, harness);
  const uint64_t failed_attempt = harness.attempt;
  harness.Advance(failover.fails_after_ms);
  const int64_t serves_ms = harness.now_ms + failover.serves_after_ms;
  if (!failover.freezes) harness.BreakConnection();
  while (harness.core.state() != SessionState::kExpired) {
    char does =
        harness.attempt > failed_attempt ? addresses.at(harness.endpoint) : '?';
    if (does == '+' && harness.now_ms < serves_ms) does = failover.meanwhile;
    if (does == '+') return expires_ms - harness.now_ms;
    if (does == '?') {
      harness.Advance(harness.core.NextTick() - harness.now_ms);
    } else {
      harness.BreakConnection();
    }
  }
  return std::nullopt;
}

// Every word of `letters` with a length from 1 to `longest`.
std::vector<std::string> AllMixes(size_t longest, const std::string& letters) {
  std::vector<std::string> all = {""};
  for (size_t i = 0; all[i].size() < longest; ++i) {
    for (const char letter : letters) all.push_back(all[i] + letter);
  }
  all.erase(all.begin());
  return all;
}

TEST(SessionFailover, ReturningToABalancerLosesNoSession) {
  // The pauses between attempts are random.
  constexpr int64_t kPausesMs = 100;
  SeededRandom random(TestSeed());
  int saved = 0;
  for (const std::string& given : AllMixes(3, "+x?")) {
    for (const std::string& learnt :
         AllMixes(std::min<size_t>(5, 6 - given.size()), "+x?")) {
      if ((given + learnt).find('+') == std::string::npos) continue;
      for (Failover failover :
           {Failover{given, learnt, 0}, Failover{given, learnt, kBeforePingMs},
            Failover{given, learnt, 0, /*freezes=*/true}}) {
        const uint64_t seed = random.Next();
        const bool survives = TimeLeftAfter(failover, seed).has_value();
        failover.names_given = true;
        const int64_t left_in_turn_ms =
            TimeLeftAfter(failover, seed).value_or(0);
        EXPECT_TRUE(survives || left_in_turn_ms < kPausesMs)
            << given << " " << learnt << " after " << failover.fails_after_ms;
        if (survives && left_in_turn_ms == 0) ++saved;
      }
    }
  }
  EXPECT_GT(saved, 0) << "both runs had the same order";
}

TEST(SessionFailover, ABalancerIsReachedInTimeWhateverAFirewallHides) {
  SeededRandom random(TestSeed());
  for (const std::string& learnt : AllMixes(7, "x?")) {
    if (learnt.size() < 3) continue;
    for (const int64_t notices_ms : {0, 500, 2'000}) {
      const Failover failover = {.given = "+",
                                 .learnt = learnt,
                                 .fails_after_ms = kBeforePingMs,
                                 .serves_after_ms = notices_ms};
      EXPECT_GE(TimeLeftAfter(failover, random.Next()), 1'000)
          << learnt << " " << notices_ms;
    }
  }
}

// By default, haproxy tries a dead member for 3 s, and gives it up within 6 s.
TEST(SessionFailover, ABalancerThatWasSilentGetsALastAttempt) {
  SeededRandom random(TestSeed());
  for (const char* learnt : {"???", "?????"}) {
    for (const int64_t after_ms : {int64_t{0}, kBeforePingMs}) {
      const Failover failover = {.given = "+",
                                 .learnt = learnt,
                                 .fails_after_ms = after_ms,
                                 .meanwhile = '?',
                                 .serves_after_ms = 4'500};
      EXPECT_TRUE(TimeLeftAfter(failover, random.Next()).has_value())
          << learnt << " " << after_ms;
    }
  }
}

// All members are down, and some return while the session still has time.
TEST(SessionFailover, NoSessionExpiresBecauseItPausesTooLong) {
  SeededRandom random(TestSeed());
  for (const std::string& given : AllMixes(7, "+x")) {
    if (given.find('+') == std::string::npos) continue;
    for (const int64_t spare_ms : {300, 1'000, 3'000}) {
      const Failover failover = {.given = given,
                                 .learnt = "",
                                 .names_given = true,
                                 .serves_after_ms = kSessionMs - spare_ms};
      ASSERT_GE(TimeLeftAfter(failover, random.Next()), spare_ms / 3)
          << given << " " << spare_ms;
    }
  }
}

}  // namespace
}  // namespace quorate::client
