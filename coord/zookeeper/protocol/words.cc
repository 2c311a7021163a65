#include "coord/zookeeper/protocol/words.h"

#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "coord/tree/path.h"

namespace quorate::zookeeper {
namespace {

// Clients choose their features by the ZooKeeper release at the start.
std::string Version(const PortSummary& port) {
  return absl::StrCat("3.8.0-quorate-", port.release,
                      ", built on an unrecorded date");
}

double AverageLatencyMs(const Stats& stats) {
  if (stats.replies == 0) return 0;
  return static_cast<double>(stats.total_latency_us) / 1000 /
         static_cast<double>(stats.replies);
}

std::string Summary(const ReplicaSummary& replica, const Stats& stats) {
  return absl::StrFormat(
      "Latency min/avg/max: %d/%.4f/%d\nReceived: %d\nSent: %d\n"
      "Connections: %d\nOutstanding: %d\nZxid: 0x%x\nMode: %s\nNode count: "
      "%d\n",
      stats.min_latency_us / 1000, AverageLatencyMs(stats),
      stats.max_latency_us / 1000, stats.received, stats.sent,
      stats.connections, stats.outstanding, replica.zxid.value(), replica.mode,
      replica.counters.znodes);
}

std::string Clients(const PortSummary& port) {
  std::string text;
  for (const ClientSummary& client : port.clients) {
    absl::StrAppendFormat(&text, " /%s[1](queued=%d,recved=%d,sent=%d)\n",
                          client.address, client.outstanding, client.received,
                          client.sent);
  }
  return text + "\n";
}

std::string Monitor(const ReplicaSummary& replica, const PortSummary& port) {
  std::string text;
  const auto add = [&text](absl::string_view key, const absl::AlphaNum& value) {
    absl::StrAppend(&text, "zk_", key, "\t", value, "\n");
  };
  add("version", Version(port));
  add("server_state", replica.mode);
  add("uptime", port.uptime_ms);
  add("avg_latency", absl::StrFormat("%.4f", AverageLatencyMs(port.stats)));
  add("min_latency", port.stats.min_latency_us / 1000);
  add("max_latency", port.stats.max_latency_us / 1000);
  add("packets_received", port.stats.received);
  add("packets_sent", port.stats.sent);
  add("num_alive_connections", port.stats.connections);
  add("outstanding_requests", port.stats.outstanding);
  add("global_sessions", replica.counters.sessions);
  add("znode_count", replica.counters.znodes);
  add("watch_count", replica.counters.watches);
  add("ephemerals_count", replica.ephemerals);
  add("approximate_data_size", replica.data_bytes);
  add("open_file_descriptor_count", port.open_files);
  add("max_file_descriptor_count", port.max_open_files);
  if (replica.mode == "leader") {
    add("learners", replica.learners);
    add("synced_followers", replica.synced_followers);
    add("synced_observers", replica.synced_observers);
  }
  return text;
}

std::string Settings(const ReplicaSummary& replica, const PortSummary& port) {
  return absl::StrFormat(
      "clientPort=%d\nmaxClientCnxns=%d\nminSessionTimeout=%d\n"
      "maxSessionTimeout=%d\nserverId=%d\nmembership: \n%s",
      port.port, port.max_connections_per_address, port.min_session_ms,
      port.max_session_ms, replica.id.value, replica.config);
}

}  // namespace

ReplicaSummary::ReplicaSummary(const replica::Replica& replica)
    : id(replica.core().key().id),
      zxid(replica.state().applied()),
      counters(replica.counters()),
      ephemerals(replica.state().tree().CountEphemerals()),
      data_bytes(replica.state().tree().root().subtree_bytes()),
      config(replica.state().tree().Find(tree::kConfigPath)->data()) {
  if (!replica.IsServing()) return;
  const consensus::Core& core = replica.core();
  const consensus::Configuration& members = core.configuration();
  mode = members.IsVoter(core.key()) ? "follower" : "observer";
  const auto* leader = std::get_if<consensus::Leader>(&core.role());
  if (leader == nullptr) return;
  mode = "leader";
  for (const auto& [peer_id, peer] : leader->peers) {
    if (!consensus::IsInContact(peer.Facts(core.log()), members.limits(),
                                core.now_ms()))
      continue;
    ++learners;
    if (peer.state != consensus::Progress::State::kStreaming) continue;
    ++(members.IsVoter(peer.key) ? synced_followers : synced_observers);
  }
}

std::string AnswerWord(absl::string_view word, const ReplicaSummary& replica,
                       const PortSummary& port) {
  const auto if_serving = [&replica](const std::string& text) -> std::string {
    if (!replica.mode.empty()) return text;
    return "This ZooKeeper instance is not currently serving requests\n";
  };
  const std::string heading = "Zookeeper version: " + Version(port) + "\n";
  if (word == "ruok") return "imok";
  if (word == "isro") return replica.mode.empty() ? "null" : "rw";
  if (word == "envi")
    return "Environment:\nzookeeper.version=" + Version(port) + "\n";
  if (word == "srvr") return if_serving(heading + Summary(replica, port.stats));
  if (word == "stat") {
    return if_serving(heading + "Clients:\n" + Clients(port) +
                      Summary(replica, port.stats));
  }
  if (word == "cons") return if_serving(Clients(port));
  if (word == "mntr") return if_serving(Monitor(replica, port));
  if (word == "conf") return if_serving(Settings(replica, port));
  if (word == "wchs") {
    const replica::Counters& counters = replica.counters;
    return if_serving(absl::StrFormat(
        "%d connections watching %d paths\nTotal watches:%d\n",
        counters.watching_sessions, counters.watched_paths, counters.watches));
  }
  return absl::StrCat(word,
                      " is not supported; use ruok, isro, envi, srvr, stat, "
                      "cons, mntr, conf or wchs\n");
}

}  // namespace quorate::zookeeper
