#include "coord/server/metrics.h"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/output.h"
#include "coord/host/timings.h"
#include "coord/replica/replica.h"
#include "coord/rpc/server_options.h"
#include "coord/runtime/histogram.h"
#include "coord/runtime/process_stats.h"
#include "coord/server/event_log.h"
#include "coord/server/replica_facts.h"
#include "coord/tree/format.h"
#include "coord/version/version.h"
#include "prometheus/client_metric.h"
#include "prometheus/metric_family.h"
#include "prometheus/metric_type.h"
#include "prometheus/text_serializer.h"

namespace quorate::server {
namespace {

using consensus::EventKind;
using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;

constexpr double kSecondsPerUs = 1e-6;

using Labels = std::vector<std::pair<std::string, std::string>>;

ClientMetric MakeMetric(const Labels& labels) {
  ClientMetric metric;
  for (const auto& [name, value] : labels)
    metric.label.push_back({name, value});
  return metric;
}

// Collects the families of one answer.
class Page {
 public:
  template <typename Number>
  void Gauge(const char* name, const char* help, Number value,
             const Labels& labels = {}) {
    ClientMetric metric = MakeMetric(labels);
    metric.gauge.value = static_cast<double>(value);
    Family(name, help, MetricType::Gauge).metric.push_back(metric);
  }

  template <typename Number>
  void Counter(const char* name, const char* help, Number value,
               const Labels& labels = {}) {
    ClientMetric metric = MakeMetric(labels);
    metric.counter.value = static_cast<double>(value);
    Family(name, help, MetricType::Counter).metric.push_back(metric);
  }

  void Add(const char* name, const char* help,
           const server::Histogram& histogram, double unit,
           const Labels& labels = {}) {
    ClientMetric metric = MakeMetric(labels);
    uint64_t count = 0;
    for (size_t i = 0; i < server::Histogram::kBuckets; ++i) {
      count += histogram.count(i);
      metric.histogram.bucket.push_back(
          {count, static_cast<double>(uint64_t{1} << i) * unit});
    }
    count += histogram.count(server::Histogram::kBuckets);
    metric.histogram.bucket.push_back(
        {count, std::numeric_limits<double>::infinity()});
    metric.histogram.sample_count = count;
    metric.histogram.sample_sum = static_cast<double>(histogram.sum()) * unit;
    Family(name, help, MetricType::Histogram).metric.push_back(metric);
  }

  std::string Render() const {
    return prometheus::TextSerializer().Serialize(families_);
  }

 private:
  MetricFamily& Family(const char* name, const char* help, MetricType type) {
    // Metrics of one family follow each other.
    if (families_.empty() || families_.back().name != name) {
      families_.push_back({name, help, type, {}});
    }
    return families_.back();
  }

  std::vector<MetricFamily> families_;
};

void AddMember(const ReplicaFacts& facts, Page& page) {
  page.Gauge("quorate_member_info",
             "The labels identify this member; the value is always 1.", 1,
             {{"ensemble", ToString(facts.ensemble)},
              {"member", ToString(facts.key.id)},
              {"incarnation", ToString(facts.key.incarnation)},
              {"version", Release()}});
  for (const char* role : {"joining", "founding", "learner", "follower",
                           "candidate", "leader", "stopped"}) {
    page.Gauge(
        "quorate_role",
        "1 for the current role of this member, and 0 for the other roles.",
        facts.role == role ? 1 : 0, {{"role", role}});
  }
  for (const auto& [kind, is_seen] :
       {std::pair("ensemble", facts.ensemble_conflict),
        std::pair("history", facts.history_conflict)}) {
    page.Gauge(
        "quorate_conflict",
        "1 if this member has met a related ensemble, or another history in "
        "its own, within the last minute, or is stopped for that.",
        is_seen ? 1 : 0, {{"kind", kind}});
  }
  page.Gauge("quorate_serving", "1 if this member serves clients, else 0.",
             facts.serving ? 1 : 0);
  page.Gauge("quorate_unsafe_static_membership",
             "1 if this member runs with --unsafe-static-membership, which is "
             "UNSAFE, else 0.",
             facts.unsafe ? 1 : 0);
  page.Gauge("quorate_leader_id",
             "Member id of the leader, or 0 if no leader is known.",
             facts.leader.value);
  page.Gauge("quorate_epoch", "Newest epoch that this member has accepted.",
             facts.epoch);
  page.Gauge("quorate_election_timeout_seconds",
             "The current election timeout. It exceeds --election-ms after "
             "members that seemed to have failed were only slow.",
             static_cast<double>(facts.election_timeout_ms) / 1000);
  page.Gauge("quorate_configuration_version",
             "Version of this member's newest configuration.",
             facts.configuration_version);
  page.Gauge("quorate_configuration_joint",
             "1 if the newest configuration is joint, else 0.",
             facts.joint ? 1 : 0);
  page.Gauge("quorate_members",
             "Number of members in the newest configuration, by kind.",
             facts.voters, {{"kind", "voter"}});
  page.Gauge("quorate_members",
             "Number of members in the newest configuration, by kind.",
             facts.learners, {{"kind", "learner"}});
  page.Gauge(
      "quorate_disk_full",
      "1 if this member refuses writes because its disk is full, else 0.",
      facts.disk_full ? 1 : 0);
  for (size_t rule = 1; rule < facts.refusals.size(); ++rule) {
    page.Counter(
        "quorate_refusals_total",
        "Number of messages and membership changes that this member has "
        "refused, by rule.",
        facts.refusals[rule],
        {{"rule", std::to_string(rule)},
         {"name", std::string(RuleName(static_cast<consensus::Rule>(rule)))}});
  }
}

void AddLeader(const LeaderFacts& facts, Page& page) {
  page.Gauge("quorate_failures_tolerated",
             "On the leader, the number of further voters that can fail before "
             "the quorum is lost.",
             facts.failures_tolerated);
  page.Gauge("quorate_learners_unfit",
             "On the leader, the number of learners that are too silent, too "
             "far behind or too slow to be promoted.",
             facts.learners_unfit);
}

// Epoch and counter apart: as one number they do not fit into a double.
void AddPositions(const ReplicaFacts& facts, Page& page) {
  const struct {
    const char* name;
    consensus::Zxid zxid;
  } kPositions[] = {{"last", facts.last},
                    {"durable", facts.durable},
                    {"commit", facts.commit},
                    {"applied", facts.applied},
                    {"snapshot", facts.snapshot}};
  for (const auto& position : kPositions) {
    page.Gauge("quorate_zxid_epoch",
               "Epoch of the zxid at each position in this member's log.",
               position.zxid.epoch(), {{"position", position.name}});
  }
  for (const auto& position : kPositions) {
    page.Gauge("quorate_zxid_counter",
               "Counter of the zxid at each position in this member's log.",
               position.zxid.counter(), {{"position", position.name}});
  }
}

void AddCounters(const replica::Counters& counters, Page& page) {
  page.Counter("quorate_txns_applied_total",
               "Number of transactions that this member has applied.",
               counters.txns);
  page.Counter("quorate_writes_total",
               "Number of transactions that this member has applied for its "
               "own clients.",
               counters.writes);
  page.Counter("quorate_reads_total",
               "Number of reads that this member has answered, by kind.",
               counters.reads_linearizable, {{"kind", "linearizable"}});
  page.Counter("quorate_reads_total",
               "Number of reads that this member has answered, by kind.",
               counters.reads_local, {{"kind", "local"}});
  page.Counter("quorate_watch_events_total",
               "Number of watch events that this member has sent.",
               counters.watch_events);
  page.Counter(
      "quorate_not_taken_total",
      "Number of requests that this member has asked clients to send again.",
      counters.not_taken);
  page.Counter("quorate_duplicates_total",
               "Number of writes that were recognised as duplicates.",
               counters.duplicates);
  page.Counter("quorate_sessions_expired_total",
               "Number of sessions that this member has expired as the leader.",
               counters.sessions_expired);
  page.Counter("quorate_snapshots_total",
               "Number of snapshots at this member, by outcome.",
               counters.snapshots_taken, {{"what", "taken"}});
  page.Counter("quorate_snapshots_total",
               "Number of snapshots at this member, by outcome.",
               counters.snapshots_installed, {{"what", "installed"}});
  page.Counter("quorate_snapshots_total",
               "Number of snapshots at this member, by outcome.",
               counters.snapshots_failed, {{"what", "failed"}});
  page.Gauge("quorate_connections",
             "Number of client connections to this member.",
             counters.connections);
  page.Gauge("quorate_sessions", "Number of open sessions in the ensemble.",
             counters.sessions);
  page.Gauge("quorate_watches", "Number of watches set at this member.",
             counters.watches);
  page.Gauge("quorate_znodes", "Number of znodes in the tree.",
             counters.znodes);
  page.Gauge("quorate_waiting_requests",
             "Number of client requests that this member has not answered yet.",
             counters.waiting_requests);
  page.Gauge("quorate_waiting_bytes",
             "Size of the unanswered client requests, in bytes.",
             counters.waiting_bytes);
}

void AddTreeSize(const replica::Counters& counters, Page& page) {
  page.Gauge("quorate_tree_bytes", "Estimated memory of the tree, in bytes.",
             counters.tree_bytes);
  page.Gauge(
      "quorate_tree_limit_bytes",
      "Size beyond which the tree may not grow, in bytes. The leader reports "
      "the lowest limit of the voters, and another member its own.",
      counters.max_tree_bytes);
}

void AddEvents(const EventLog& events, Page& page) {
  const struct {
    const char* name;
    EventKind kind;
  } kKinds[] = {{"campaign", EventKind::kCampaign},
                {"became_leader", EventKind::kBecameLeader},
                {"became_follower", EventKind::kBecameFollower},
                {"configuration", EventKind::kConfiguration},
                {"change_accepted", EventKind::kChangeAccepted},
                {"change_refused", EventKind::kChangeRefused},
                {"auto_promote", EventKind::kAutoPromote},
                {"auto_remove", EventKind::kAutoRemove},
                {"sync_diff", EventKind::kSyncDiff},
                {"sync_trunc", EventKind::kSyncTrunc},
                {"sync_snapshot", EventKind::kSyncSnapshot}};
  for (const auto& kind : kKinds) {
    page.Counter("quorate_consensus_events_total",
                 "Number of consensus events at this member, by event.",
                 events.count(kind.kind), {{"event", kind.name}});
  }
}

void AddTimings(const Timings& timings, Page& page) {
  const struct {
    const char* stage;
    const server::Histogram* histogram;
  } kStages[] = {{"queue", &timings.queue_us},
                 {"turn", &timings.turn_us},
                 {"apply", &timings.apply_us},
                 {"log", &timings.log_us},
                 {"quorum", &timings.quorum_us}};
  for (const auto& stage : kStages) {
    page.Add("quorate_stage_seconds",
             "Time spent in each stage, in seconds. The stages are queue (a "
             "task waits for the replica thread), turn (one iteration of that "
             "thread), apply (the part of a turn that applies and answers "
             "committed transactions), log (a batch becomes durable) and "
             "quorum (the leader's proposals are committed).",
             *stage.histogram, kSecondsPerUs, {{"stage", stage.stage}});
  }
  page.Add("quorate_fsync_seconds",
           "Time to write and sync a group of batches to the log, in seconds.",
           timings.fsync_us, kSecondsPerUs);
  page.Add("quorate_group_batches",
           "Number of batches that one sync made durable.",
           timings.group_batches, 1);
  page.Add("quorate_turn_works",
           "Number of tasks in one iteration of the replica thread.",
           timings.turn_works, 1);
  page.Add("quorate_snapshot_seconds",
           "Time that this member needs to take a snapshot, in seconds.",
           timings.snapshot_us, kSecondsPerUs);
}

void AddServer(const rpc::ServerStats& stats, Page& page) {
  page.Counter("quorate_frames_total",
               "Number of frames on client streams, by direction.",
               stats.frames_in, {{"direction", "in"}});
  page.Counter("quorate_frames_total",
               "Number of frames on client streams, by direction.",
               stats.frames_out, {{"direction", "out"}});
  page.Gauge("quorate_streams", "Number of open client streams.",
             stats.sessions_open);
  page.Counter("quorate_calls_total",
               "Number of client calls made without a session.", stats.calls);
  page.Counter("quorate_malformed_total",
               "Number of malformed messages that this member has received.",
               stats.malformed);
  page.Counter(
      "quorate_peer_batches_total",
      "Number of message batches exchanged with other members, by direction.",
      stats.peer_batches_in, {{"direction", "in"}});
  page.Counter(
      "quorate_peer_batches_total",
      "Number of message batches exchanged with other members, by direction.",
      stats.peer_batches_out, {{"direction", "out"}});
  page.Counter("quorate_peer_dropped_total",
               "Number of messages to other members that could not be sent.",
               stats.peer_dropped);
}

void AddZooKeeper(const zookeeper::Stats& stats, Page& page) {
  for (size_t i = 0; i < stats.requests.size(); ++i) {
    page.Counter("quorate_zookeeper_requests_total",
                 "Requests on the ZooKeeper port, by opcode.",
                 stats.requests[i],
                 {{"opcode", zookeeper::kRequestOpcodes[i].name}});
  }
  page.Gauge("quorate_zookeeper_connections",
             "Open connections to the ZooKeeper port.", stats.connections);
  page.Gauge("quorate_zookeeper_outstanding_requests",
             "Unanswered requests on the ZooKeeper port.", stats.outstanding);
  page.Counter(
      "quorate_zookeeper_refused_connections_total",
      "Connections to the ZooKeeper port that exceeded the limit per address.",
      stats.refused_connections);
  page.Counter("quorate_zookeeper_malformed_total",
               "Malformed frames and unknown opcodes on the ZooKeeper port.",
               stats.malformed);
}

}  // namespace

std::string RenderMetrics(const MetricsInput& input) {
  Page page;
  page.Gauge("quorate_up",
             "1 if the replica thread responds, else 0. While it is 0, many "
             "other metrics are missing.",
             input.replica ? 1 : 0);
  if (input.replica) {
    AddMember(*input.replica, page);
    if (input.replica->as_leader) AddLeader(*input.replica->as_leader, page);
    AddPositions(*input.replica, page);
    AddCounters(input.replica->counters, page);
    AddTreeSize(input.replica->counters, page);
    page.Gauge("quorate_high_sequence_znodes",
               "Number of znodes, up to 100, that this member has seen give a "
               "child a sequence number of at least 2,000,000,000, or a "
               "negative one. Its log names them.",
               input.replica->high_sequence_znodes);
  }
  AddEvents(*input.events, page);
  AddTimings(*input.timings, page);
  if (input.server) AddServer(*input.server, page);
  if (input.replica) {
    page.Gauge("quorate_data_format",
               "The newest data format that the member writes.",
               tree::kNewestFormat);
  }
  if (input.zookeeper) AddZooKeeper(*input.zookeeper, page);
  if (input.certificate_expiry) {
    page.Gauge("quorate_tls_certificate_expiry_timestamp_seconds",
               "The earliest expiry of a TLS certificate or CA, in Unix time.",
               *input.certificate_expiry);
  }
  if (input.disk_free_bytes) {
    page.Gauge("quorate_disk_free_bytes",
               "Free space on the file system of the data directory, in bytes.",
               *input.disk_free_bytes);
    page.Gauge(
        "quorate_history_bytes",
        "Size of the history, which is given up when the disk fills, in bytes.",
        input.history_bytes);
  }
  page.Gauge("process_resident_memory_bytes",
             "Resident memory of the process, in bytes.",
             input.process.resident_bytes);
  page.Counter("process_cpu_seconds_total",
               "CPU time that the process has used, in seconds.",
               input.process.cpu_seconds);
  page.Gauge("process_open_fds",
             "Number of file descriptors that the process has open.",
             input.process.open_files);
  return page.Render();
}

}  // namespace quorate::server
