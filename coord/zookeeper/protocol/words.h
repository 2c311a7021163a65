// ZooKeeper's four-letter words: commands that monitoring tools send instead of
// a handshake, and that are answered with text.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_WORDS_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_WORDS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "coord/replica/replica.h"
#include "coord/zookeeper/protocol/stats.h"

namespace quorate::zookeeper {

// What the words report about the replica. Copied on the replica's thread.
struct ReplicaSummary {
  // Leaves out what is costly unless `word` needs it.
  ReplicaSummary(const replica::Replica& replica, absl::string_view word,
                 bool may_stand_alone);

  MemberId id;
  MemberId leader_id;  // none if it is not known
  std::string leader_address;
  std::string mode;  // as ZooKeeper names it; empty if not serving
  // For these two, see consensus/life_cycle/readiness.h.
  bool withholds_ruok = false;
  std::string how_to_get_vote;
  consensus::Zxid zxid;
  replica::Counters counters;
  size_t ephemerals = 0;
  uint64_t data_bytes = 0;
  std::string config;   // the data of /zookeeper/config
  std::string address;  // of the member
  std::string dump;     // see dumps.h
  size_t voters = 0;
  int64_t election_ticks = 0;  // the election timeout, in heartbeats
  // On the leader: the other members that are in contact, and those of them
  // that receive its log.
  size_t learners = 0;
  size_t synced_followers = 0;
  size_t synced_observers = 0;
  size_t pending_syncs = 0;
  int64_t leader_uptime_ms = 0;
};

struct ClientSummary {
  std::string address;
  size_t outstanding = 0;
  int64_t accepted_ms = 0;
  ClientStats stats;
  bool uses_tls = false;
};

// How often something took place, and for how long in all.
struct Duration {
  std::string name;
  uint64_t count = 0;
  uint64_t total_us = 0;
};

// What the words report about the port and the process.
struct PortSummary {
  Stats stats;
  std::vector<ClientSummary> clients;
  int port = 0;
  size_t max_connections_per_address = 0;
  int32_t min_session_ms = 0;
  int32_t max_session_ms = 0;
  int64_t uptime_ms = 0;
  std::string release = {};
  absl::Time built = {};
  int64_t clock_offset_ms = 0;  // turns the port's times into those since 1970
  int secure_port = -1;         // -1: none
  std::string directory = {};
  int64_t heartbeat_ms = 0;
  std::vector<Duration> durations = {};
  uint64_t open_files = 0;
  uint64_t max_open_files = 0;
  uint64_t directory_bytes = 0;
  std::string environment = {};  // lines of NAME=VALUE
};

// One row of the table that "mntr" reports.
struct Figure {
  // kOther is a text, or follows from a Duration.
  enum class Kind : uint8_t { kGauge, kCounter, kOther };

  std::string Text() const;

  std::string name;
  std::variant<int64_t, uint64_t, double, std::string> value;
  Kind kind = Kind::kGauge;
};

inline constexpr char kNotServingText[] =
    "This ZooKeeper instance is not currently serving requests";

std::vector<Figure> Figures(const ReplicaSummary& replica,
                            const PortSummary& port);
std::string ReportedVersion(const PortSummary& port);

std::string AnswerWord(absl::string_view word, const ReplicaSummary& replica,
                       const PortSummary& port);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_WORDS_H_
