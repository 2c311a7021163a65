// Sessions whose voters were replaced while they ran, and whose member then
// fails. The addresses of deleted machines are silent.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/client/endpoint_rotation.h"
#include "coord/client/session.h"
#include "coord/client/session_core.h"
#include "coord/client/testing/core_harness.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.pb.h"
#include "tests/support/test_seed.h"

namespace quorate::client {
namespace {

using AddressList = std::vector<std::string>;

AddressList Machines(int first, int count, const char* prefix = "member") {
  AddressList addresses;
  for (int i = first; i < first + count; ++i)
    addresses.push_back(absl::StrCat(prefix, i, ":7000"));
  return addresses;
}

CoreOptions OptionsWith(AddressList given, bool only_endpoints = false) {
  CoreOptions options = HarnessOptions();
  options.endpoints = std::move(given);
  options.only_endpoints = only_endpoints;
  return options;
}

// A session, and the addresses that it can reach.
struct Fleet {
  Fleet(const CoreOptions& options, uint64_t seed)
      : harness(options, seed), timeout_ms(options.timeout_ms) {}

  // The ensemble names `voters`, and the session moves to one of `reachable`.
  void Settle(const AddressList& voters, const AddressList& reachable) {
    serving = {reachable.begin(), reachable.end()};
    coord::v1::ServerMessage update;
    for (const std::string& voter : voters)
      update.mutable_voters()->add_addresses(voter);
    if (IsConnected()) harness.Give(update);
    while (harness.attempt == 0 || !serving.contains(harness.endpoint)) {
      harness.BreakConnection();
      harness.AdvanceToConnect();
    }
    if (IsConnected()) return;
    coord::v1::ServerMessage welcome = CoreHarness::WelcomeMessage(1);
    *welcome.mutable_welcome()->mutable_voters() = update.voters();
    harness.Give(welcome);
    harness.core.SubmitRead(Exists{"/"}, Consistency::kLinearizable);
    harness.Pump();
    harness.Refuse("NoNode", /*not_taken=*/false, absl::StatusCode::kNotFound,
                   1);
  }

  // Starts with machines 1 to `size`, and replaces the first `count` in turn.
  AddressList Replace(int size, int count) {
    for (int first = 1; first <= count + 1; ++first)
      Settle(Machines(first, size), Machines(first, size));
    return Machines(count + 1, size);
  }

  bool IsConnected() const {
    return harness.core.state() == SessionState::kConnected;
  }

  // The session's member falls silent. The serving addresses refuse the session
  // for the first `election_ms`.
  bool SurvivesFailure(int64_t election_ms = 0) {
    const int64_t elected_ms = harness.now_ms + election_ms;
    serving.erase(harness.endpoint);
    while (harness.core.state() != SessionState::kExpired) {
      const bool serves = serving.contains(harness.endpoint);
      if (harness.attempt == 0 ||
          !(serves || refusing.contains(harness.endpoint))) {
        harness.Advance(harness.core.NextTick() - harness.now_ms);
      } else if (serves && harness.now_ms >= elected_ms) {
        return true;
      } else {
        harness.BreakConnection();
      }
    }
    return false;
  }

  // Whether it would survive that without skipping any turn, by always trying
  // the next endpoint among those with the fewest failures.
  bool WouldSurviveInTurn() const {
    using Endpoint = EndpointRotation::Endpoint;
    std::vector<Endpoint> ring = harness.core.endpoints().endpoints();
    auto at = std::ranges::find(ring, harness.endpoint, &Endpoint::address);
    for (int64_t left_ms = timeout_ms / 3; left_ms > 0;) {
      ++at->failures;
      std::rotate(ring.begin(), at + 1, ring.end());
      at = std::ranges::min_element(ring, {}, &Endpoint::failures);
      left_ms -= 2 * HarnessOptions().min_backoff_ms;
      if (at->address != harness.endpoint && serving.contains(at->address))
        return left_ms > 0;
      if (!refusing.contains(at->address))
        left_ms -= std::max<int64_t>(timeout_ms / std::ssize(ring), 1'000);
    }
    return false;
  }

  CoreHarness harness;
  const int64_t timeout_ms;
  std::set<std::string> serving;
  std::set<std::string> refusing;  // All other addresses are silent.
};

void OnManyFleets(
    const std::function<void(int size, int replaced, uint64_t seed)>& play) {
  SeededRandom random(TestSeed());
  for (const int size : {3, 5}) {
    for (int replaced = 1; replaced <= size; ++replaced) {
      SCOPED_TRACE(absl::StrCat(replaced, " of ", size, " replaced"));
      for (int i = 0; i < 100 && !testing::Test::HasFailure(); ++i)
        play(size, replaced, random.Next());
    }
  }
}

TEST(SessionReplacement, TriesTheVotersBeforeDeletedMachines) {
  OnManyFleets([](int size, int replaced, uint64_t seed) {
    Fleet fleet(OptionsWith(Machines(1, size)), seed);
    fleet.Replace(size, replaced);
    EXPECT_TRUE(fleet.SurvivesFailure());
  });
}

TEST(SessionReplacement, PrefersVotersThatHaveEachFailedBefore) {
  OnManyFleets([](int size, int replaced, uint64_t seed) {
    Fleet fleet(OptionsWith(Machines(1, size)), seed);
    const AddressList voters = fleet.Replace(size, replaced);
    for (const std::string& voter : voters) fleet.Settle(voters, {voter});
    fleet.Settle(voters, voters);
    EXPECT_TRUE(fleet.SurvivesFailure());
  });
}

TEST(SessionReplacement, ReturnsToTheVotersAfterAnElection) {
  OnManyFleets([](int size, int replaced, uint64_t seed) {
    Fleet fleet(OptionsWith(Machines(1, size)), seed);
    fleet.Replace(size, replaced);
    // A crash just before a ping leaves the session the least time.
    fleet.harness.Advance(fleet.timeout_ms / 3 - 1);
    fleet.refusing = {fleet.harness.endpoint};
    EXPECT_TRUE(fleet.SurvivesFailure(/*election_ms=*/3'000));
  });
}

TEST(SessionReplacement, ForgetsNoGivenAddress) {
  OnManyFleets([](int size, int replaced, uint64_t seed) {
    Fleet fleet(OptionsWith(Machines(1, size)), seed);
    const AddressList voters = fleet.Replace(size, replaced);
    fleet.refusing = {voters.begin(), voters.end()};
    fleet.serving = {Machines(1, replaced)[seed % replaced]};
    EXPECT_TRUE(fleet.SurvivesFailure());
  });
}

// The given list may be outdated, and may have other names for the members. A
// firewall hides some addresses, and the deleted machines may refuse.
TEST(SessionReplacement, LosesNoSessionThatPlainTurnsWouldKeep) {
  int compared = 0;
  OnManyFleets([&](int size, int replaced, uint64_t seed) {
    SeededRandom random(seed);
    AddressList given;
    for (int id = 1; id <= size; ++id) {
      const char* prefix = random.Below(3) == 0 ? "name" : "member";
      given.push_back(Machines(id, 1, prefix).front());
    }
    Fleet fleet(OptionsWith(given), seed);
    for (int first = 1 + static_cast<int>(random.Below(replaced));
         first <= replaced + 1; ++first) {
      AddressList reachable = Machines(first, size, "name");
      absl::c_copy(Machines(first, size), std::back_inserter(reachable));
      fleet.Settle(Machines(first, size), reachable);
    }
    for (const std::string& address : given) {
      if (!fleet.serving.contains(address) && random.Below(2) == 0)
        fleet.refusing.insert(address);
    }
    for (const std::string& voter : Machines(replaced + 1, size)) {
      if (random.Below(2) == 0) fleet.serving.erase(voter);
    }
    if (!fleet.WouldSurviveInTurn()) return;
    ++compared;
    EXPECT_TRUE(fleet.SurvivesFailure());
  });
  EXPECT_GT(compared, 100);
}

TEST(SessionReplacement, ChangesNothingWithOnlyEndpoints) {
  OnManyFleets([](int size, int replaced, uint64_t seed) {
    const AddressList given = Machines(1, size);
    const auto attempts = [&](const AddressList& voters) {
      Fleet fleet(OptionsWith(given, /*only_endpoints=*/true), seed);
      fleet.Settle(given, given);
      fleet.Settle(voters, given);
      fleet.harness.BreakConnection();
      fleet.harness.Advance(fleet.timeout_ms);
      return fleet.harness.endpoints_tried;
    };
    EXPECT_EQ(attempts(Machines(replaced + 1, size)), attempts(given));
  });
}

}  // namespace
}  // namespace quorate::client
