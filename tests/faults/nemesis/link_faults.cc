// Faults of links: who does not hear whom, or hears it late.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/base/status_macros.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"

namespace quorate::faults {
namespace {

using Nodes = std::vector<Node>;
// Directed: from, to.
using Pairs = std::vector<std::pair<Node, Node>>;

constexpr LinkState kCut = {.cut = true};

Pairs From(const Nodes& from, const Nodes& to) {
  Pairs pairs;
  for (const Node one : from) {
    for (const Node other : to) {
      if (one != other) pairs.emplace_back(one, other);
    }
  }
  return pairs;
}

Pairs Between(const Nodes& some, const Nodes& others) {
  Pairs pairs = From(some, others);
  const Pairs back = From(others, some);
  pairs.insert(pairs.end(), back.begin(), back.end());
  return pairs;
}

absl::Status SetAll(Stage& stage, const Pairs& pairs, const LinkState& state) {
  for (const auto& [from, to] : pairs) {
    const absl::Status set = stage.site.links().Set(from, to, state);
    if (!set.ok()) return set;
  }
  return absl::OkStatus();
}

absl::StatusOr<Begun> Begin(Stage& stage, Pairs pairs, const LinkState& state,
                            std::string what) {
  if (pairs.empty()) return absl::FailedPreconditionError("nobody to strike");
  const absl::Status set = SetAll(stage, pairs, state);
  if (!set.ok()) return set;
  return Begun{.what = std::move(what), .end = [&stage, pairs] {
                 return SetAll(stage, pairs, LinkState());
               }};
}

// --- Cuts --------------------------------------------------------------------

absl::StatusOr<Begun> LeaderAlone(Stage& stage, SeededRandom& /*random*/) {
  const Node alone = stage.Leader();
  if (alone == kClients)
    return absl::FailedPreconditionError("no member leads");
  // Clients and brokers still reach it: they must not believe it.
  return Begin(stage, Between({alone}, stage.Members()), kCut,
               absl::StrCat(stage.Title(alone), " is cut from all members"));
}

absl::StatusOr<Begun> OneWay(Stage& stage, SeededRandom& random) {
  const Node one = stage.AnyMember(random);
  const bool hears = random.Below(2) == 0;
  return Begin(
      stage,
      hears ? From({one}, stage.Members()) : From(stage.Members(), {one}), kCut,
      absl::StrCat(stage.Title(one),
                   hears ? " is heard by no member" : " hears no member"));
}

absl::StatusOr<Begun> CutOff(Stage& stage, SeededRandom& random) {
  const Node one = stage.AnyMember(random);
  Nodes others = MembersAndBrokers(stage.site);
  others.push_back(kClients);
  return Begin(stage, Between({one}, others), kCut,
               absl::StrCat(stage.Title(one), " is cut from everybody"));
}

absl::StatusOr<Begun> Bridge(Stage& stage, SeededRandom& random) {
  const Nodes all = Stage::Shuffled(stage.Members(), random);
  if (all.size() < 3) return absl::FailedPreconditionError("too few members");
  const size_t half = 1 + (all.size() - 1) / 2;
  const Nodes left(all.begin() + 1, all.begin() + static_cast<int>(half));
  const Nodes right(all.begin() + static_cast<int>(half), all.end());
  return Begin(stage, Between(left, right), kCut,
               absl::StrCat("only ", stage.Title(all[0]),
                            " hears both halves of the ensemble"));
}

absl::StatusOr<Begun> Halves(Stage& stage, SeededRandom& random) {
  Nodes all = MembersAndBrokers(stage);
  Nodes sides[2];
  std::string names;
  for (const Node node : all) {
    const uint64_t side = random.Below(2);
    sides[side].push_back(node);
    if (side == 0)
      absl::StrAppend(&names, names.empty() ? "" : ", ", NameOf(node));
  }
  return Begin(stage, Between(sides[0], sides[1]), kCut,
               absl::StrCat("cut from the others: ", names));
}

absl::StatusOr<Begun> ClientsCut(Stage& stage, SeededRandom& random) {
  const Node one = stage.AnyMember(random);
  return Begin(stage, Between({one}, {kClients}), kCut,
               absl::StrCat(stage.Title(one), " is cut from all clients"));
}

absl::StatusOr<Begun> BrokerCut(Stage& stage, SeededRandom& random) {
  const Node one = stage.AnyBroker(random);
  const bool from_members = random.Below(2) == 0;
  return Begin(stage,
               Between({one}, from_members ? stage.site.Members()
                                           : stage.site.Brokers()),
               kCut,
               absl::StrCat(NameOf(one), " is cut from all ",
                            from_members ? "members" : "other brokers"));
}

// Among all that run, so that also a broker may be heard by a member that it
// does not hear, or a client's request may arrive whose answer does not.
absl::StatusOr<Begun> OneLink(Stage& stage, SeededRandom& random) {
  Nodes all = MembersAndBrokers(stage);
  all.push_back(kClients);
  const Pairs pairs = From(all, all);
  if (pairs.empty()) return absl::FailedPreconditionError("nobody to strike");
  const auto [from, to] = pairs[random.Below(pairs.size())];
  return Begin(stage, {{from, to}}, kCut,
               absl::StrCat("nothing gets from ", stage.Title(from), " to ",
                            stage.Title(to)));
}

// --- Bad links ---------------------------------------------------------------

Pairs Everywhere(const Stage& stage) {
  Nodes all = MembersAndBrokers(stage.site);
  Pairs pairs = From(all, all);
  const Pairs clients = Between(all, {kClients});
  pairs.insert(pairs.end(), clients.begin(), clients.end());
  return pairs;
}

absl::StatusOr<Begun> Slow(Stage& stage, SeededRandom& random) {
  const LinkState state = {.latency_ms = random.Between(5, 120),
                           .jitter_ms = random.Between(0, 100)};
  return Begin(stage, Everywhere(stage), state,
               absl::StrCat("every link takes ", state.latency_ms, " to ",
                            state.latency_ms + state.jitter_ms, " ms"));
}

absl::StatusOr<Begun> Lossy(Stage& stage, SeededRandom& random) {
  const auto percent = static_cast<uint32_t>(random.Between(1, 15));
  return Begin(stage, Everywhere(stage),
               {.latency_ms = 1, .loss_per_million = percent * 10'000},
               absl::StrCat("every link loses ", percent, " %"));
}

absl::StatusOr<Begun> Narrow(Stage& stage, SeededRandom& random) {
  const Node one = stage.AnyMember(random);
  const int64_t rate = random.Between(5, 100) * 1'000;
  return Begin(stage, Between({one}, stage.site.Members()),
               {.bytes_per_second = rate},
               absl::StrCat("links of ", stage.Title(one), " carry ",
                            rate / 1'000, " KB/s"));
}

absl::StatusOr<Begun> NarrowForClients(Stage& stage, SeededRandom& random) {
  const int64_t rate = random.Between(200, 2'000) * 1'000;
  return Begin(
      stage, Between({kClients}, stage.site.Members()),
      {.bytes_per_second = rate},
      absl::StrCat("the clients' links carry ", rate / 1'000, " KB/s"));
}

absl::StatusOr<Begun> Resets(Stage& stage, SeededRandom& random) {
  const auto again = [&stage, own = std::make_shared<SeededRandom>(
                                  random.Next())]() -> absl::Status {
    const Pairs pairs = Everywhere(stage);
    const auto& [one, other] = pairs[own->Below(pairs.size())];
    return stage.site.links().Reset(one, other);
  };
  return Begun{.what = "connections are reset in the middle of what they say",
               .again = again};
}

// The names of some members lead to the next member, or nowhere. Their
// connections are reset, so that peers connect while that lasts.
absl::StatusOr<Begun> StaleNames(Stage& stage, SeededRandom& random) {
  const std::vector<Node> members = Stage::Shuffled(stage.Members(), random);
  if (members.size() < 2) {
    return absl::FailedPreconditionError("too few members run");
  }
  Links& links = stage.site.links();
  const size_t count = 1 + random.Below(members.size());
  std::string what;
  for (size_t i = 0; i < count; ++i) {
    const Node instead =
        random.Below(3) == 0 ? kClients : members[(i + 1) % members.size()];
    RETURN_IF_ERROR(links.Misdirect(members[i], instead));
    for (const Node peer : members) {
      RETURN_IF_ERROR(links.Reset(members[i], peer));
    }
    absl::StrAppend(&what, i == 0 ? "" : "; ", "the name of ",
                    NameOf(members[i]), " leads ",
                    instead == kClients ? "nowhere" : "to " + NameOf(instead));
  }
  return Begun{.what = what, .end = [&links, members] {
                 absl::Status status;
                 for (const Node node : members) {
                   status.Update(links.Misdirect(node, node));
                 }
                 return status;
               }};
}

FaultKind OnLinks(const char* name, int64_t min_ms, int64_t max_ms) {
  return {
      .name = name, .lane = Lane::kLinks, .min_ms = min_ms, .max_ms = max_ms};
}

}  // namespace

std::vector<Fault> LinkFaults() {
  return {{OnLinks("leader-alone", 2'000, 9'000),
           "the leader is cut from the other members, not from clients", false,
           LeaderAlone},
          {OnLinks("one-way", 2'000, 8'000),
           "a member is not heard, or hears nothing", false, OneWay},
          {OnLinks("cut-off", 2'000, 9'000), "a member is cut from everybody",
           false, CutOff},
          {OnLinks("bridge", 3'000, 9'000),
           "two halves that hear each other only through one member", false,
           Bridge},
          {OnLinks("halves", 2'000, 7'000),
           "members and brokers are cut in two at random", false, Halves},
          {OnLinks("clients-cut", 2'000, 8'000),
           "a member is cut from all clients", false, ClientsCut},
          {OnLinks("broker-cut", 2'000, 9'000),
           "a broker is cut from the members, or from the other brokers", true,
           BrokerCut},
          {OnLinks("one-link", 2'000, 9'000),
           "one link between any two is cut, in one direction", false, OneLink},
          {OnLinks("slow-links", 3'000, 9'000),
           "every link has latency and jitter", false, Slow},
          {OnLinks("lossy-links", 3'000, 8'000), "every link loses segments",
           false, Lossy},
          {OnLinks("narrow-links", 3'000, 8'000),
           "the links of one member carry little", false, Narrow},
          {OnLinks("narrow-client-links", 3'000, 8'000),
           "the clients' links carry little", false, NarrowForClients},
          {OnLinks("resets", 2'000, 6'000),
           "connections are reset in the middle of a frame", false, Resets},
          {OnLinks("stale-names", 2'000, 6'000),
           "names of members lead to another member, or nowhere", false,
           StaleNames}};
}

}  // namespace quorate::faults
