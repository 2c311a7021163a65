#include "coord/client/endpoint_rotation.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/seeded_random.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::client {
namespace {

TEST(EndpointRotation, ChecksWhatAnEndpointIs) {
  for (const char* good : {"a:1", "127.0.0.1:65535", "[::1]:7400"}) {
    EXPECT_TRUE(CheckEndpoint(good).ok()) << good;
  }
  for (const char* bad : {"", "a", "a:", ":1", "a:0", "a:65536", "a:x"}) {
    EXPECT_EQ(CheckEndpoint(bad).code(), absl::StatusCode::kInvalidArgument)
        << bad;
  }
  EXPECT_FALSE(CheckEndpoints({}).ok());
  EXPECT_FALSE(CheckEndpoints({"a:1", "b"}).ok());
}

TEST(EndpointRotation, BeginsAtRandom) {
  std::set<std::string> first;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    SeededRandom random(seed);
    first.insert(
        EndpointRotation({"a:1", "b:1", "c:1"}, 10, 100, random).current());
  }
  EXPECT_EQ(first.size(), 3U);
}

TEST(EndpointRotation, KeepsAnAddressThatItTriesLast) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    SeededRandom random(seed);
    EndpointRotation rotation({"a:1", "b:1", "c:1"}, 10, 100, random);
    rotation.TryLast({"b:1"});
    for (int i = 0; i < 2; ++i) {
      EXPECT_NE(rotation.current(), "b:1");
      rotation.Failed(absl::UnavailableError("refused"));
    }
    EXPECT_EQ(rotation.current(), "b:1");
  }
}

TEST(EndpointRotation, JitterFillsWhatDoublesUpToABound) {
  SeededRandom random(1);
  for (const auto& [step, bound] : std::vector<std::pair<int64_t, int64_t>>{
           {0, 10}, {1, 20}, {3, 80}, {4, 100}, {1'000'000, 100}}) {
    int64_t highest = 0;
    int64_t lowest = bound;
    for (int i = 0; i < 2'000; ++i) {
      const int64_t pause = FullJitter(10, 100, step, random);
      highest = std::max(highest, pause);
      lowest = std::min(lowest, pause);
    }
    EXPECT_EQ(highest, bound) << step;
    EXPECT_EQ(lowest, 0) << step;
  }
}

TEST(EndpointRotation, GivesEachReasonOnce) {
  SeededRandom random(1);
  EndpointRotation rotation({"a:1", "b:1", "c:1"}, 10, 100, random);
  for (const char* reason : {"wrong", "down", "wrong"})
    rotation.Failed(absl::UnavailableError(reason));
  EXPECT_THAT(rotation.Describe(),
              testing::MatchesRegex(".:1, .:1: wrong; .:1: down"));
}

TEST(EndpointRotation, SuccessBeginsAnew) {
  SeededRandom random(1);
  EndpointRotation rotation({"a:1"}, 10, 1'000'000, random);
  for (int i = 0; i < 20; ++i) rotation.Failed(absl::UnavailableError("no"));
  EXPECT_EQ(rotation.failures(), 20);
  EXPECT_THAT(rotation.Describe(), testing::HasSubstr("a:1: no"));
  rotation.Succeeded();
  EXPECT_LE(rotation.Failed(absl::UnavailableError("no")), 10);
}

std::vector<std::string> AddressesOf(const EndpointRotation& rotation) {
  std::vector<std::string> addresses;
  for (const auto& endpoint : rotation.endpoints()) {
    addresses.push_back(endpoint.address);
  }
  return addresses;
}

// The next one, when the one in use has failed.
std::string Next(EndpointRotation& rotation) {
  rotation.Failed(absl::UnavailableError("no"));
  return rotation.current();
}

TEST(EndpointRotation, WhatTheEnsembleNamesReplacesWhatItHasNamedBefore) {
  SeededRandom random(1);
  EndpointRotation rotation({"a:1", "b:1"}, 10, 100, random);
  rotation.Learn({"b:1", "c:1"});
  EXPECT_THAT(AddressesOf(rotation),
              testing::UnorderedElementsAre("a:1", "b:1", "c:1"));
  while (rotation.current() != "c:1") Next(rotation);
  // In use, so it stays, though the ensemble does not name it any more.
  rotation.Learn({"d:1"});
  EXPECT_EQ(rotation.current(), "c:1");
  EXPECT_THAT(AddressesOf(rotation),
              testing::UnorderedElementsAre("a:1", "b:1", "c:1", "d:1"));
  // From a member that does not say, or says nonsense.
  rotation.Learn({});
  rotation.Learn({"e:1", "nonsense"});
  EXPECT_THAT(rotation.named(), testing::ElementsAre("d:1"));
  while (rotation.current() != "d:1") Next(rotation);
  rotation.Learn({"d:1"});
  EXPECT_EQ(rotation.current(), "d:1");
  EXPECT_THAT(AddressesOf(rotation),
              testing::UnorderedElementsAre("a:1", "b:1", "d:1"));
}

// A session has no time to lose with members that are gone for ever.
TEST(EndpointRotation, WhoHasFailedIsTriedAfterWhoHasNot) {
  SeededRandom random(1);
  EndpointRotation rotation({"a:1", "b:1"}, 10, 100, random);
  rotation.Learn({"c:1", "d:1", "e:1"});
  Next(rotation);
  const std::string in_use = Next(rotation);
  rotation.Succeeded();
  const std::string second = Next(rotation);
  const std::string third = Next(rotation);
  EXPECT_THAT((std::vector{in_use, second, third}),
              testing::UnorderedElementsAre("c:1", "d:1", "e:1"));
  std::set<std::string> others;
  for (int i = 0; i < 3; ++i) others.insert(Next(rotation));
  EXPECT_THAT(others, testing::UnorderedElementsAre("a:1", "b:1", in_use));
}

}  // namespace
}  // namespace quorate::client
