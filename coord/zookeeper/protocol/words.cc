#include "coord/zookeeper/protocol/words.h"

#include <algorithm>
#include <cmath>
#include <utility>
#include <variant>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "coord/consensus/life_cycle/readiness.h"
#include "coord/consensus/membership/displacement.h"
#include "coord/tree/path.h"
#include "coord/zookeeper/protocol/dumps.h"

namespace quorate::zookeeper {
namespace {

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

std::string ConnectionsDump(const PortSummary& port) {
  std::string text = absl::StrCat("Connections dump:\nConnections Sets (1)/(",
                                  port.clients.size(), "):\n");
  for (const ClientSummary& client : port.clients) {
    absl::StrAppendFormat(&text, "\tip: /%s sessionId: 0x%x\n", client.address,
                          client.stats.session);
  }
  return text;
}

std::string PeerState(const std::string& mode) {
  if (mode == "leader") return "leading - broadcast";
  if (mode == "follower") return "following - broadcast";
  return mode == "observer" ? "observing - broadcast" : "looking";
}

void AddTraffic(const Stats& stats, std::vector<Figure>& table) {
  using enum Figure::Kind;
  table.insert(table.end(),
               {{"bytes_received_count", stats.received_bytes, kCounter},
                {"response_bytes", stats.sent_bytes, kCounter},
                {"connection_request_count", stats.handshakes, kCounter},
                {"connection_rejected", stats.refused_connections, kCounter},
                {"auth_failed_count", stats.failed_logins}});
  for (const auto& [name, latency] :
       {std::pair("readlatency", stats.read_latency),
        std::pair("updatelatency", stats.update_latency)}) {
    table.insert(
        table.end(),
        {{absl::StrCat("avg_", name), latency.AverageMs(), kOther},
         {absl::StrCat("min_", name), latency.min_us / 1000, kOther},
         {absl::StrCat("max_", name), latency.max_us / 1000, kOther},
         {absl::StrCat("cnt_", name), latency.replies, kOther},
         {absl::StrCat("sum_", name), latency.total_us / 1000, kOther}});
  }
}

std::string Monitor(const ReplicaSummary& replica, const PortSummary& port) {
  std::string text;
  for (const Figure& figure : Figures(replica, port)) {
    absl::StrAppend(&text, "zk_", figure.name, "\t", figure.Text(), "\n");
  }
  return text;
}

std::string Settings(const ReplicaSummary& replica, const PortSummary& port) {
  std::string text = absl::StrFormat(
      "clientPort=%d\nsecureClientPort=%d\ndataDir=%s\ndataDirSize=%d\n"
      "dataLogDir=%s\ndataLogSize=%d\ntickTime=%d\nmaxClientCnxns=%"
      "d\nminSessionTimeout=%d\n"
      "maxSessionTimeout=%d\nclientPortListenBacklog=-1\nserverId=%d\n",
      port.port, port.secure_port, port.directory, port.directory_bytes,
      port.directory, port.directory_bytes, port.heartbeat_ms,
      port.max_connections_per_address, port.min_session_ms,
      port.max_session_ms, replica.id.value);
  if (replica.mode == "standalone") return text;
  // Elections use the same port as everything else between members.
  const std::string member_port =
      replica.address.substr(replica.address.rfind(':') + 1);
  return absl::StrCat(text, "syncLimit=", replica.election_ticks,
                      "\nelectionPort=", member_port,
                      "\nquorumPort=", member_port,
                      "\npeerType=", replica.mode == "observer" ? 1 : 0,
                      "\nmembership: \n", replica.config);
}

}  // namespace

// Clients choose their features by the ZooKeeper release at the start.
std::string ReportedVersion(const PortSummary& port) {
  return absl::StrCat(
      "3.8.0-quorate-", port.release, ", built on ",
      absl::FormatTime("%m/%d/%Y %H:%M UTC", port.built, absl::UTCTimeZone()));
}

std::string Figure::Text() const {
  if (const auto* real = std::get_if<double>(&value))
    return absl::StrFormat("%.4f", *real);
  return std::visit([](const auto& each) { return absl::StrCat(each); }, value);
}

std::vector<Figure> Figures(const ReplicaSummary& replica,
                            const PortSummary& port) {
  using enum Figure::Kind;
  std::vector<Figure> table;
  const auto add = [&table](std::string name, decltype(Figure::value) value,
                            Figure::Kind kind = Figure::Kind::kGauge) {
    table.push_back({std::move(name), std::move(value), kind});
  };
  add("version", ReportedVersion(port), kOther);
  add("server_state", replica.mode, kOther);
  if (replica.mode != "standalone")
    add("peer_state", PeerState(replica.mode), kOther);
  add("uptime", port.uptime_ms);
  add("avg_latency", port.stats.latency.AverageMs());
  add("min_latency", port.stats.latency.min_us / 1000);
  add("max_latency", port.stats.latency.max_us / 1000);
  add("packets_received", port.stats.received);
  add("packets_sent", port.stats.sent);
  add("num_alive_connections", port.stats.connections);
  add("outstanding_requests", port.stats.outstanding);
  add("global_sessions", replica.counters.sessions);
  add("local_sessions", 0);
  add("stale_sessions_expired", replica.counters.sessions_expired, kCounter);
  add("commit_count", replica.counters.txns, kCounter);
  add("snapshot_error_count", replica.counters.snapshots_failed, kCounter);
  // A member stops at its first mismatch.
  add("digest_mismatches_count", 0, kCounter);
  add("znode_count", replica.counters.znodes);
  add("watch_count", replica.counters.watches);
  add("ephemerals_count", replica.ephemerals);
  add("approximate_data_size", replica.data_bytes);
  add("open_file_descriptor_count", port.open_files);
  add("max_file_descriptor_count", port.max_open_files);
  add("quorum_size", replica.voters);
  AddTraffic(port.stats, table);
  for (const Duration& each : port.durations) {
    const double total_ms = static_cast<double>(each.total_us) / 1000;
    const auto count = static_cast<double>(std::max<uint64_t>(each.count, 1));
    add("avg_" + each.name, total_ms / count, kOther);
    add("cnt_" + each.name, each.count, kOther);
    add("sum_" + each.name, each.total_us / 1000, kOther);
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
    add("synced_non_voting_followers", 0);
    add("synced_observers", replica.synced_observers);
  }
  return table;
}

ReplicaSummary::ReplicaSummary(const replica::Replica& replica,
                               absl::string_view word, bool may_stand_alone)
    : id(replica.core().key().id),
      leader_id(replica.core().leader()),
      withholds_ruok(consensus::WithholdsRuok(replica.core())),
      how_to_get_vote(consensus::HowToGetVote(replica.core())),
      zxid(replica.state().applied()),
      counters(replica.counters()),
      ephemerals(replica.state().tree().CountEphemerals()),
      data_bytes(replica.state().tree().root().subtree_bytes()),
      config(replica.state().tree().Find(tree::kConfigPath)->data()),
      address(replica.core().options().address),
      dump(NamesZnodes(word) ? DumpFor(word, replica) : ""),
      voters(replica.core().configuration().voters().size()),
      election_ticks(replica.core().options().election_ms /
                     replica.core().options().heartbeat_ms) {
  if (consensus::AwaitsVote(replica.core())) return;
  if (replica.IsReadOnly()) mode = "read-only";
  if (!replica.IsServing()) return;
  const consensus::CoreState& core = replica.core();
  const consensus::Configuration& members = core.configuration();
  if (const auto* found = members.Find(leader_id))
    leader_address = found->address;
  mode = members.IsVoter(core.key()) ? "follower" : "observer";
  const auto* leader = std::get_if<consensus::Leader>(&core.role());
  if (leader == nullptr) return;
  mode = may_stand_alone && members.members().size() == 1 ? "standalone"
                                                          : "leader";
  pending_syncs = leader->reads.size();
  leader_uptime_ms = core.now_ms() - leader->since_ms;
  for (const auto& [peer_id, peer] : leader->peers) {
    const consensus::MemberFacts facts = peer.Facts(core.log());
    const bool stands_in =
        !members.IsVoter(peer.key) && !facts.is_observer &&
        consensus::DisplacedVoter(members, *members.Find(peer_id)) != nullptr;
    if (stands_in ||
        !consensus::IsInContact(facts, members.limits(), core.now_ms())) {
      continue;
    }
    ++learners;
    if (peer.state != consensus::Progress::State::kStreaming) continue;
    ++(members.IsVoter(peer.key) ? synced_followers : synced_observers);
  }
}

std::string AnswerWord(absl::string_view word, const ReplicaSummary& replica,
                       const PortSummary& port) {
  const auto if_serving = [&replica](const std::string& text) -> std::string {
    if (!replica.mode.empty()) return text;
    return absl::StrCat(kNotServingText, "\n");
  };
  const auto heading = [&port] {
    return "Zookeeper version: " + ReportedVersion(port) + "\n";
  };
  if (word == "ruok" && !replica.withholds_ruok) return "imok";
  // Operators read the answers to these two, and tools parse the others.
  if ((word == "ruok" || word == "srvr") && !replica.how_to_get_vote.empty()) {
    return absl::StrCat(kNotServingText, "\nIt is ", replica.how_to_get_vote,
                        "\n");
  }
  if (word == "ruok") return if_serving("");
  if (word == "isro" && replica.mode == "read-only") return "ro";
  if (word == "isro") return replica.mode.empty() ? "null" : "rw";
  if (word == "envi")
    return "Environment:\nzookeeper.version=" + ReportedVersion(port) + "\n" +
           port.environment;
  if (word == "srvr")
    return if_serving(heading() + Summary(replica, port.stats));
  if (word == "stat") {
    return if_serving(heading() + "Clients:\n" + Clients(port, false) +
                      Summary(replica, port.stats));
  }
  if (word == "cons") return if_serving(Clients(port, true));
  if (word == "dump") return if_serving(replica.dump + ConnectionsDump(port));
  if (NamesZnodes(word)) return if_serving(replica.dump);
  if (word == "dirs") {
    return if_serving(absl::StrFormat("datadir_size: %d\nlogdir_size: %d\n",
                                      port.directory_bytes,
                                      port.directory_bytes));
  }
  if (word == "srst") return "Server stats reset.\n";
  if (word == "crst") return "Connection stats reset.\n";
  if (word == "mntr") return if_serving(Monitor(replica, port));
  if (word == "conf") return if_serving(Settings(replica, port));
  if (word == "wchs") {
    const replica::Counters& counters = replica.counters;
    return if_serving(absl::StrFormat(
        "%d connections watching %d paths\nTotal watches:%d\n",
        counters.watching_sessions, counters.watched_paths, counters.watches));
  }
  return absl::StrCat(
      word,
      " is not supported; use ruok, isro, envi, srvr, stat, "
      "cons, dump, mntr, conf, dirs, wchs, wchc, wchp, srst or crst\n");
}

}  // namespace quorate::zookeeper
