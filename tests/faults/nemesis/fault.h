// Fault: one way in which a machine, a disk or a network fails.

#ifndef QUORATE_TESTS_FAULTS_NEMESIS_FAULT_H_
#define QUORATE_TESTS_FAULTS_NEMESIS_FAULT_H_

#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/base/seeded_random.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"

namespace quorate::faults {

inline constexpr absl::Duration kStopTimeout = absl::Seconds(15);

// All nodes of a Site, or the running nodes of a Stage. Members come first.
template <typename SiteOrStage>
std::vector<Node> MembersAndBrokers(const SiteOrStage& source) {
  std::vector<Node> nodes = source.Members();
  for (const Node broker : source.Brokers()) nodes.push_back(broker);
  return nodes;
}

// A fault that has begun.
struct Begun {
  std::string what = {};  // for people: "leader 2 hears nobody"
  // Ends it. nullptr: there is nothing to end.
  std::function<absl::Status()> end = nullptr;
  // Called some times a second while it lasts. nullptr: nothing to do.
  std::function<absl::Status()> again = nullptr;
  // It affects one broker only, and the others are a majority that must serve.
  bool spares_majority = false;
  // It cuts one broker from the other brokers, but not from the ensemble.
  bool isolates_broker = false;
  bool restarts_all_brokers = false;
};

struct Fault {
  FaultKind kind = {};
  std::string what = {};  // for the help
  bool needs_brokers = false;
  // FailedPrecondition: it would be too much now, or there is nobody to strike.
  std::function<absl::StatusOr<Begun>(Stage& stage, SeededRandom& random)>
      begin = nullptr;
  // Called once, after the founding and before any client or broker starts.
  std::function<absl::Status(Stage& stage)> prepare = nullptr;
  bool only_if_named = false;
};

std::vector<Fault> LinkFaults();
std::vector<Fault> ProcessFaults();
std::vector<Fault> DiskFaults();
std::vector<Fault> ClockFaults();
std::vector<Fault> BrokerLogFaults();
std::vector<Fault> BrokerOutages();
std::vector<Fault> MemberFaults();  // who belongs to the ensemble, and its data
std::vector<Fault> JointFaults();
std::vector<Fault> ImageFaults();

const std::vector<Fault>& AllFaults();

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_NEMESIS_FAULT_H_
