// Timeline: how the members and the network changed in a run, for its chart.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_TIMELINE_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_TIMELINE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "coord/consensus/membership/rule.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::scenarios {

struct MemberLook {
  enum class Kind {
    kDown,
    kPaused,
    kStopped,
    kJoining,
    kLeaderless,
    kLearner,
    kFollower,
    kLeader
  };

  Kind kind = Kind::kDown;
  int leader = -1;  // the index of the member that it follows, or its own
  bool has_full_disk = false;
  std::vector<int> cut_from = {};  // in at least one direction

  bool operator==(const MemberLook&) const = default;
};

// The voters that a leader counts.
struct QuorumLook {
  int leader = -1;
  std::vector<uint64_t> voters;
  std::vector<uint64_t> old_voters;  // empty unless the configuration is joint
  size_t working = 0;  // how many of `voters` run and can store a write

  bool operator==(const QuorumLook&) const = default;
};

struct Timeline {
  // A frame holds until the next one.
  struct Frame {
    simulation::Micros at = 0;
    std::vector<MemberLook> members;  // by index
    // One for each leader. While there is none, the previous ones remain.
    std::vector<QuorumLook> quorums;
  };
  struct RefusedRequest {
    simulation::Micros at = 0;
    consensus::Refusal refusal;
  };

  // Adds a frame if anything has changed.
  void Sample(const simulation::Cluster& cluster);

  std::vector<std::string> names;  // of the members, by index
  std::vector<Frame> frames;
  std::vector<RefusedRequest> refusals;
  simulation::Micros end = 0;
};

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_TIMELINE_H_
