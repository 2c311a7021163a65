#include "tests/faults/nemesis/stage.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/base/status_macros.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {
namespace {

std::vector<Node> Running(const Site& site, const std::vector<Node>& nodes) {
  std::vector<Node> running;
  for (const Node node : nodes) {
    if (site.StateOf(node) == NodeState::kRunning) running.push_back(node);
  }
  return running;
}

Node AnyOf(const std::vector<Node>& nodes, SeededRandom& random) {
  return nodes.empty() ? kClients : nodes[random.Below(nodes.size())];
}

}  // namespace

std::vector<Node> Stage::Members() const {
  return Running(site, steward.Members());
}

std::vector<Node> Stage::Brokers() const {
  return Running(site, site.Brokers());
}

Node Stage::Leader() const {
  Node leader = kClients;
  uint32_t epoch = 0;
  for (const Node member : Members()) {
    const auto status = site.LookAtMember(member);
    if (!status.ok() || status->role() != "leader") continue;
    // One that was deposed may not know yet.
    if (status->epoch() >= epoch) {
      leader = member;
      epoch = status->epoch();
    }
  }
  return leader;
}

Node Stage::AnyMember(SeededRandom& random) const {
  const bool leads = random.Below(2) == 0;
  const Node any = AnyOf(Members(), random);
  if (!leads) return any;
  const Node leader = Leader();
  return leader == kClients ? any : leader;
}

Node Stage::AnyBroker(SeededRandom& random) const {
  return AnyOf(Brokers(), random);
}

std::vector<Node> Stage::Mortals(std::vector<Node> nodes) const {
  nodes.erase(
      std::remove_if(nodes.begin(), nodes.end(),
                     [&](Node node) { return spared.count(node) != 0; }),
      nodes.end());
  return nodes;
}

Node Stage::MortalMember(SeededRandom& random) const {
  const Node any = AnyMember(random);
  return spared.count(any) == 0 ? any : AnyOf(Mortals(Members()), random);
}

Node Stage::MortalBroker(SeededRandom& random) const {
  return AnyOf(Mortals(Brokers()), random);
}

absl::Status Stage::Start(const std::vector<Node>& nodes) {
  const std::vector<Node> members = steward.Members();
  for (const Node node : nodes) {
    const NodeState state = site.StateOf(node);
    if (state == NodeState::kRunning || state == NodeState::kPaused) continue;
    if (!IsBroker(node) &&
        std::find(members.begin(), members.end(), node) == members.end()) {
      continue;
    }
    const absl::Status started = site.Start(node);
    if (!started.ok()) return started;
  }
  return absl::OkStatus();
}

absl::Status Stage::SwitchOff(Node node, uint64_t seed) {
  RETURN_IF_ERROR(site.Kill(node));
  return site.ControlOf(node).LoseUnsynced(seed).status();
}

absl::Status Stage::SetLinks(const std::vector<Node>& from,
                             const std::vector<Node>& to,
                             const LinkState& state) {
  for (const Node one : from) {
    for (const Node other : to) {
      if (one != other) RETURN_IF_ERROR(site.links().Set(one, other, state));
    }
  }
  return absl::OkStatus();
}

std::vector<Node> Stage::Shuffled(std::vector<Node> nodes,
                                  SeededRandom& random) {
  for (size_t i = nodes.size(); i > 1; --i) {
    std::swap(nodes[i - 1], nodes[random.Below(i)]);
  }
  return nodes;
}

std::string Stage::Title(Node node) const {
  // Leader() is kClients, too, if there is none.
  const bool leads = node != kClients && !IsBroker(node) && node == Leader();
  return leads ? absl::StrCat("leader ", node) : NameOf(node);
}

}  // namespace quorate::faults
