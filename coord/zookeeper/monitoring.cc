#include "coord/zookeeper/monitoring.h"

#include <cstdint>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "coord/runtime/host_port.h"
#include "coord/zookeeper/protocol/words.h"

namespace quorate::zookeeper {
namespace {

Json MonitorJson(const Summaries& all) {
  Json json;
  for (const Figure& figure : Figures(all.replica, all.port)) {
    std::visit([&](const auto& value) { json[figure.name] = value; },
               figure.value);
  }
  return json;
}

Json ReadOnlyJson(const Summaries& all) {
  return {{"read_only", all.replica.mode == "read-only"}};
}

Json ServerJson(const Summaries& all) {
  const Json table = MonitorJson(all);
  Json stats = {{"last_processed_zxid", all.replica.zxid.value()},
                {"num_alive_client_connections", all.port.stats.connections},
                {"data_dir_size", all.port.directory_bytes},
                {"log_dir_size", all.port.directory_bytes}};
  for (const char* name : {"packets_sent", "packets_received", "server_state",
                           "outstanding_requests", "min_latency", "avg_latency",
                           "max_latency", "uptime", "auth_failed_count"}) {
    stats[name] = table.at(name);
  }
  Json json = ReadOnlyJson(all);
  json["version"] = table.at("version");
  json["server_stats"] = std::move(stats);
  json["node_count"] = all.replica.counters.znodes;
  return json;
}

Json StatsJson(const Summaries& all) {
  Json json = ServerJson(all);
  json["connections"] = Json::array();
  json["secure_connections"] = Json::array();
  for (const ClientSummary& client : all.port.clients) {
    json[client.uses_tls ? "secure_connections" : "connections"].push_back(
        {{"remote_socket_address", client.address},
         {"outstanding_requests", client.outstanding},
         {"packets_received", client.stats.received},
         {"packets_sent", client.stats.sent}});
  }
  return json;
}

Json ConfigurationJson(const Summaries& all) {
  return {{"client_port", all.port.port},
          {"data_dir", all.port.directory},
          {"data_log_dir", all.port.directory},
          {"tick_time", all.port.heartbeat_ms},
          {"max_client_cnxns", all.port.max_connections_per_address},
          {"min_session_timeout", all.port.min_session_ms},
          {"max_session_timeout", all.port.max_session_ms},
          {"server_id", all.replica.id.value},
          {"client_port_listen_backlog", -1}};
}

Json LeaderJson(const Summaries& all) {
  const auto address = server::ParseHostPort(all.replica.leader_address);
  if (!address.ok()) return {{"error", "no leader is known"}};
  return {{"is_leader", all.replica.leader_id == all.replica.id},
          {"leader_id", all.replica.leader_id.value},
          {"leader_ip", address->host}};
}

}  // namespace

std::string AdminCommand::Answer(
    const std::optional<Summaries>& summaries) const {
  Json json = summaries && !summaries->replica.mode.empty()
                  ? describe(*summaries)
                  : Json{{"error", kNotServingText}};
  json["command"] = names.front();
  if (!json.contains("error")) json["error"] = nullptr;
  // Scripts search these answers line by line, for ZooKeeper's spacing.
  return absl::StrReplaceAll(json.dump(/*indent=*/2),
                             {{"\\\"", "\\\""}, {"\": ", "\" : "}});
}

std::vector<AdminCommand> AdminCommands() {
  return {{{"monitor", "mntr"}, "mntr", &MonitorJson},
          {{"server_stats", "srvr"}, "dirs", &ServerJson},
          {{"stats", "stat"}, "stat", &StatsJson},
          {{"configuration", "conf", "config"}, "srvr", &ConfigurationJson},
          {{"leader", "lead"}, "srvr", &LeaderJson},
          {{"is_read_only", "isro"}, "srvr", &ReadOnlyJson}};
}

std::string RenderMetrics(const Summaries& summaries) {
  std::string text;
  const bool serves = !summaries.replica.mode.empty();
  for (const Figure& figure : Figures(summaries.replica, summaries.port)) {
    if (figure.kind == Figure::Kind::kOther) continue;
    // Dashboards count the servers that serve by the presence of a gauge.
    if (figure.kind == Figure::Kind::kGauge && !serves) continue;
    absl::StrAppend(
        &text, "# TYPE ", figure.name,
        figure.kind == Figure::Kind::kGauge ? " gauge\n" : " counter\n",
        figure.name, " ", figure.Text(), "\n");
  }
  const auto add = [&text](const std::string& name, uint64_t count,
                           auto total_us) {
    absl::StrAppendFormat(
        &text, "# TYPE %s summary\n%s_count %d\n%s_sum %.3f\n", name, name,
        count, name, static_cast<double>(total_us) / 1000);
  };
  for (const Duration& each : summaries.port.durations)
    add(each.name, each.count, each.total_us);
  const Stats& stats = summaries.port.stats;
  add("readlatency", stats.read_latency.replies, stats.read_latency.total_us);
  add("updatelatency", stats.update_latency.replies,
      stats.update_latency.total_us);
  return text;
}

}  // namespace quorate::zookeeper
