#include "coord/server/list_warning.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/options.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

consensus::Manifest FirstThree() {
  consensus::Manifest manifest;
  for (const uint64_t id : {1, 2, 3})
    manifest.founders.push_back({MemberId{id}, absl::StrCat("m", id, ":1")});
  return manifest;
}

// The voters of an ensemble that was founded by FirstThree().
consensus::Configuration WithVoters(const std::vector<uint64_t>& ids) {
  std::vector<consensus::Member> members;
  members.reserve(ids.size());
  for (const uint64_t id : ids) {
    members.push_back({.id = MemberId{id},
                       .incarnation = Incarnation{id},
                       .address = absl::StrCat("m", id, ":1"),
                       .voter = true});
  }
  return consensus::Configuration::Found({1, 1}, std::move(members), {},
                                         FirstThree().FoundersHash());
}

TEST(FlagAddressesTest, AreOutdatedOnceAllAreThoseOfFormerMembers) {
  struct Row {
    std::string own;
    bool has_founders;
    std::vector<std::string> join;
    bool is_outdated;
  };
  // Members 1 and 2 are gone, and 2 was never seen in a configuration.
  const consensus::Configuration before = WithVoters({1, 3, 4});
  const consensus::Configuration now = WithVoters({3, 4, 5});
  for (const Row& row :
       std::vector<Row>{{"m4:1", false, {"m1:1"}, true},
                        {"m4:1", false, {"m1:1", "m4:1"}, true},
                        {"m4:1", false, {"m1:1", "m3:1"}, false},
                        {"m4:1", false, {"alias:1"}, false},
                        {"m4:1", false, {"m1:1", "alias:1"}, false},
                        {"m4:1", false, {"m4:1"}, false},
                        {"m4:1", false, {}, false},
                        {"m4:1", true, {"m1:1"}, false},
                        {"m3:1", true, {}, false},
                        {"moved3:1", true, {"m4:1"}, false}}) {
    consensus::Options flags;
    flags.address = row.own;
    flags.seeds = row.join;
    if (row.has_founders) flags.manifest = FirstThree();
    FlagAddresses addresses(flags);
    addresses.Remember(before);
    EXPECT_FALSE(addresses.AreOutdated(before));
    addresses.Remember(now);
    EXPECT_EQ(addresses.AreOutdated(now), row.is_outdated)
        << row.own << testing::PrintToString(row.join);
  }
}

TEST(FlagAddressesTest, TheFoundersAreKnownWithoutTheirConfiguration) {
  consensus::Options flags;
  flags.address = "m4:1";
  flags.manifest = FirstThree();
  FlagAddresses addresses(flags);
  addresses.Remember(WithVoters({4, 5, 6}));
  EXPECT_TRUE(addresses.AreOutdated(WithVoters({4, 5, 6})));
}

}  // namespace
}  // namespace quorate::server
