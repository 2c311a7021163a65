#include "coord/zookeeper/protocol/words.h"

#include <algorithm>
#include <cmath>
#include <variant>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "coord/tree/path.h"

namespace quorate::zookeeper {
namespace {

// Clients choose their features by the ZooKeeper release at the start.
std::string Version(const PortSummary& port) {
  return absl::StrCat(
      "3.8.0-quorate-", port.release, ", built on ",
      absl::FormatTime("%m/%d/%Y %H:%M UTC", port.built, absl::UTCTimeZone()));
}

std::string Summary(const ReplicaSummary& replica, const Stats& stats) {
  return absl::StrFormat(
      "Latency min/avg/max: %d/%.4f/%d\nReceived: %d\nSent: %d\n"
      "Connections: %d\nOutstanding: %d\nZxid: 0x%x\nMode: %s\nNode count: "
      "%d\n",
      stats.latency.min_us / 1000, stats.latency.AverageMs(),
      stats.latency.max_us / 1000, stats.received, stats.sent,
      stats.connections, stats.outstanding, replica.zxid.value(), replica.mode,
      replica.counters.znodes);
}

std::string SessionDetails(const ClientSummary& client, int64_t offset_ms) {
  const ClientStats& stats = client.stats;
  const char* operation = "SESS";
  for (const NamedOpcode& known : kRequestOpcodes) {
    if (known.opcode == stats.opcode) operation = known.abbreviation;
  }
  const Latency& latency = stats.latency;
  return absl::StrFormat(
      ",sid=0x%x,lop=%s,est=%d,to=%d,lcxid=0x%x,lzxid=0x%x,lresp=%d,llat=%d,"
      "minlat=%d,avglat=%.0f,maxlat=%d",
      stats.session, operation, client.accepted_ms + offset_ms,
      stats.timeout_ms, stats.xid, stats.zxid.value(),
      stats.replied_us / 1000 + offset_ms, latency.last_us / 1000,
      latency.min_us / 1000, std::floor(latency.AverageMs()),
      latency.max_us / 1000);
}

std::string Clients(const PortSummary& port, bool in_detail) {
  std::string text;
  for (const ClientSummary& client : port.clients) {
    const bool has_details = in_detail && client.stats.session != 0;
    absl::StrAppendFormat(
        &text, " /%s[1](queued=%d,recved=%d,sent=%d%s)\n", client.address,
        client.outstanding, client.stats.received, client.stats.sent,
        has_details ? SessionDetails(client, port.clock_offset_ms) : "");
  }
  return text + "\n";
}

// Anybody may ask, so it names only znodes that anybody may list. It runs on
// the replica's thread, so its length is bounded.
std::string Dump(const tree::StateMachine& state) {
  constexpr size_t kMaxBytes = 1 << 20;
  const tree::Tree& tree = state.tree();
  std::string sessions;
  std::string ephemerals;
  size_t owners = 0;
  size_t path_bytes = 0;
  const auto is_full = [&] { return sessions.size() + path_bytes > kMaxBytes; };
  for (const auto& [id, session] : state.sessions().sessions()) {
    if (is_full()) break;
    absl::StrAppendFormat(&sessions, "0x%x\t%dms\n", id.value,
                          session->timeout_ms);
    const tree::Tree::PathSet* paths = tree.EphemeralsOf(id);
    if (paths == nullptr) continue;
    ++owners;
    absl::StrAppendFormat(&ephemerals, "0x%x:\n", id.value);
    for (const std::string& path : *paths) {
      if (is_full()) break;
      path_bytes += path.size();
      if (tree::Permits(*tree.AclOf(*tree.Find(path)->parent()), tree::kRead,
                        {}))
        absl::StrAppend(&ephemerals, "\t", path, "\n");
    }
  }
  return absl::StrCat(
      "SessionTracker dump:\nGlobal Sessions(",
      state.sessions().sessions().size(), "):\n", sessions,
      "ephemeral nodes dump:\nSessions with Ephemerals (", owners, "):\n",
      ephemerals,
      is_full() ? "The rest is left out; use `quorate dump`.\n" : "");
}

std::string Monitor(const ReplicaSummary& replica, const PortSummary& port) {
  std::string text;
  const auto add = [&text](absl::string_view key, const absl::AlphaNum& value) {
    absl::StrAppend(&text, "zk_", key, "\t", value, "\n");
  };
  add("version", Version(port));
  add("server_state", replica.mode);
  add("uptime", port.uptime_ms);
  add("avg_latency", absl::StrFormat("%.4f", port.stats.latency.AverageMs()));
  add("min_latency", port.stats.latency.min_us / 1000);
  add("max_latency", port.stats.latency.max_us / 1000);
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
  add("quorum_size", replica.voters);
  for (const Duration& each : port.durations) {
    const double total_ms = static_cast<double>(each.total_us) / 1000;
    const auto count = static_cast<double>(std::max<uint64_t>(each.count, 1));
    add("avg_" + each.name, absl::StrFormat("%.4f", total_ms / count));
    add("cnt_" + each.name, each.count);
    add("sum_" + each.name, each.total_us / 1000);
  }
  if (replica.mode == "leader") {
    // Solr compares this with the followers and observers that it can ask.
    const bool lists_observers = absl::StrContains(replica.config, "observer;");
    add("followers", replica.synced_followers +
                         (lists_observers ? replica.synced_observers : 0));
    add("pending_syncs", replica.pending_syncs);
    add("leader_uptime", replica.leader_uptime_ms);
    add("learners", replica.learners);
    add("synced_followers", replica.synced_followers);
    add("synced_observers", replica.synced_observers);
  }
  return text;
}

std::string Settings(const ReplicaSummary& replica, const PortSummary& port) {
  std::string text = absl::StrFormat(
      "clientPort=%d\nsecureClientPort=%d\ndataDir=%s\ndataLogDir=%s\n"
      "tickTime=%d\nmaxClientCnxns=%d\nminSessionTimeout=%d\n"
      "maxSessionTimeout=%d\nserverId=%d\n",
      port.port, port.secure_port, port.directory, port.directory,
      port.heartbeat_ms, port.max_connections_per_address, port.min_session_ms,
      port.max_session_ms, replica.id.value);
  if (replica.mode == "standalone") return text;
  return absl::StrCat(text, "quorumPort=",
                      replica.address.substr(replica.address.rfind(':') + 1),
                      "\npeerType=", replica.mode == "observer" ? 1 : 0,
                      "\nmembership: \n", replica.config);
}

}  // namespace

ReplicaSummary::ReplicaSummary(const replica::Replica& replica,
                               absl::string_view word, bool may_stand_alone)
    : id(replica.core().key().id),
      zxid(replica.state().applied()),
      counters(replica.counters()),
      ephemerals(replica.state().tree().CountEphemerals()),
      data_bytes(replica.state().tree().root().subtree_bytes()),
      config(replica.state().tree().Find(tree::kConfigPath)->data()),
      address(replica.core().options().address),
      dump(word == "dump" ? Dump(replica.state()) : ""),
      voters(replica.core().configuration().voters().size()) {
  if (replica.IsReadOnly()) mode = "read-only";
  if (!replica.IsServing()) return;
  const consensus::Core& core = replica.core();
  const consensus::Configuration& members = core.configuration();
  mode = members.IsVoter(core.key()) ? "follower" : "observer";
  const auto* leader = std::get_if<consensus::Leader>(&core.role());
  if (leader == nullptr) return;
  mode = may_stand_alone && members.members().size() == 1 ? "standalone"
                                                          : "leader";
  pending_syncs = leader->reads.size();
  leader_uptime_ms = core.now_ms() - leader->since_ms;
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
  if (word == "isro" && replica.mode == "read-only") return "ro";
  if (word == "isro") return replica.mode.empty() ? "null" : "rw";
  if (word == "envi")
    return "Environment:\nzookeeper.version=" + Version(port) + "\n";
  if (word == "srvr") return if_serving(heading + Summary(replica, port.stats));
  if (word == "stat") {
    return if_serving(heading + "Clients:\n" + Clients(port, false) +
                      Summary(replica, port.stats));
  }
  if (word == "cons") return if_serving(Clients(port, true));
  if (word == "dump") return if_serving(replica.dump);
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
                      "cons, dump, mntr, conf or wchs\n");
}

}  // namespace quorate::zookeeper
