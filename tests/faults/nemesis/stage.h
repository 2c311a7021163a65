// Stage: what faults strike, and who is what there at the moment.
//
// For the one thread that starts and stops the site's processes.

#ifndef QUORATE_TESTS_FAULTS_NEMESIS_STAGE_H_
#define QUORATE_TESTS_FAULTS_NEMESIS_STAGE_H_

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/seeded_random.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/steward.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {

class Stage {
 public:
  Stage(Site& its_site, Steward& its_steward)
      : site(its_site), steward(its_steward) {}

  Site& site;
  Steward& steward;
  // Nodes whose processes live on through all faults, so that their leaks can
  // be seen.
  std::set<Node> spared = {};
  // Nodes that may end by themselves, as their disk fails.
  std::set<Node> excused = {};

  // Those that run and belong to the ensemble.
  std::vector<Node> Members() const;
  std::vector<Node> Brokers() const;  // that run
  // kClients: none of them says so.
  Node Leader() const;

  // The leader in half of all cases, if there is one. kClients: nobody runs.
  Node AnyMember(SeededRandom& random) const;
  Node AnyBroker(SeededRandom& random) const;
  // The same, for what ends its process: none that is spared.
  Node MortalMember(SeededRandom& random) const;
  Node MortalBroker(SeededRandom& random) const;
  std::vector<Node> Mortals(std::vector<Node> nodes) const;
  // Starts those that do not run and have their data.
  absl::Status Start(const std::vector<Node>& nodes);
  // Cuts its power. That leaves no unsynced write which a later power cut would
  // undo on another disk.
  absl::Status SwitchOff(Node node, uint64_t seed);
  // Sets every link that leads from a node of `from` to another one of `to`.
  absl::Status SetLinks(const std::vector<Node>& from,
                        const std::vector<Node>& to, const LinkState& state);
  // In random order.
  static std::vector<Node> Shuffled(std::vector<Node> nodes,
                                    SeededRandom& random);
  // "leader 2", "member 3", "broker 1", "clients".
  std::string Title(Node node) const;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_NEMESIS_STAGE_H_
