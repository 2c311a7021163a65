#include "coord/server/monitor.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "coord/host/host.h"
#include "coord/rpc/server.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/http/server.h"
#include "coord/runtime/json.h"
#include "coord/runtime/process_stats.h"
#include "coord/server/directory.h"
#include "coord/server/metrics.h"
#include "coord/server/replica_facts.h"
#include "coord/zookeeper/monitoring.h"
#include "coord/zookeeper/protocol/words.h"

namespace quorate::server {
namespace {

// How long the replica's thread is waited for.
constexpr absl::Duration kPatience = absl::Seconds(2);
constexpr absl::Duration kLivePatience = absl::Seconds(5);

HttpAnswer NotReady(absl::string_view why) {
  return {503, absl::StrCat(why, "\n")};
}

// Whoever looks at an unsafe member is told.
absl::string_view Mark(const ReplicaFacts& facts) {
  return facts.unsafe ? "; UNSAFE: static membership" : "";
}

bool IsReadOnly(zookeeper::Port* port) {
  if (port == nullptr) return false;
  const std::optional<zookeeper::Summaries> all = port->Describe("isro");
  return all && all->replica.mode == "read-only";
}

}  // namespace

void Monitor::SetPhase(absl::string_view phase) {
  const absl::MutexLock lock(&mutex_);
  phase_ = std::string(phase);
}

void Monitor::Attach(rpc::ReplicaHost& host, const rpc::Server& server,
                     zookeeper::Port* zookeeper) {
  const absl::MutexLock lock(&mutex_);
  host_ = &host;
  server_ = &server;
  zookeeper_ = zookeeper;
}

void Monitor::Detach(absl::string_view phase) {
  const absl::MutexLock lock(&mutex_);
  phase_ = std::string(phase);
  host_ = nullptr;
  server_ = nullptr;
  zookeeper_ = nullptr;
}

void Monitor::Post(rpc::ReplicaHost::Work work) {
  const absl::MutexLock lock(&mutex_);
  if (host_ != nullptr) host_->Post(std::move(work));
}

HttpServer::Handlers Monitor::MetricsHandlers() {
  return {{"/metrics", [this](const HttpQuery&) { return Metrics(); }},
          {"/livez", [this](const HttpQuery&) { return Live(); }},
          {"/readyz", [this](const HttpQuery&) { return Ready(); }}};
}

HttpServer::Handlers Monitor::AdminHandlers(bool has_zookeeper_port) {
  HttpServer::Handlers handlers = MetricsHandlers();
  handlers.insert(
      {"/commands/ruok", [this](const HttpQuery&) { return AreYouOk(); }});
  if (!has_zookeeper_port) return handlers;
  for (const zookeeper::AdminCommand& command : zookeeper::AdminCommands()) {
    for (const std::string& name : command.names) {
      // As in ZooKeeper, only the key "error" reports a failure.
      handlers["/commands/" + name] = [this, command](const HttpQuery&) {
        return HttpAnswer{200, command.Answer(Describe(command.word)),
                          "application/json"};
      };
    }
  }
  return handlers;
}

std::optional<zookeeper::Summaries> Monitor::Describe(const std::string& word) {
  const absl::MutexLock lock(&mutex_);
  if (zookeeper_ == nullptr) return std::nullopt;
  return zookeeper_->Describe(word);
}

// What ZooKeeper's admin server answers, for probes that expect it.
HttpAnswer Monitor::AreYouOk() {
  const absl::MutexLock lock(&mutex_);
  const std::optional<ReplicaFacts> facts =
      host_ == nullptr ? std::nullopt : AskForFacts(*host_, kLivePatience);
  if (facts && !facts->withholds_ruok) {
    // As in ZooKeeper, the status stays 200 without a quorum. Otherwise
    // liveness probes would restart the members that are left.
    const bool serves = facts->serving || IsReadOnly(zookeeper_);
    const Json answer = {
        {"command", "ruok"},
        {"error", serves ? Json() : Json(zookeeper::kNotServingText)}};
    return {200, answer.dump(), "application/json"};
  }
  return {503, R"({"command":"ruok","error":"this member is not back yet"})",
          "application/json"};
}

HttpAnswer Monitor::Metrics() {
  MetricsInput input;
  input.timings = &timings_;
  input.events = &events_;
  input.process = ReadProcessStats();
  if (const auto own = gatekeeper_.credentials())
    input.certificate_expiry = absl::ToUnixSeconds(own->expiry());
  {
    const absl::MutexLock lock(&mutex_);
    if (host_ != nullptr) {
      input.replica = AskForFacts(*host_, kPatience);
      input.server = server_->stats();
      if (zookeeper_ != nullptr) input.zookeeper = zookeeper_->stats();
    }
    if (const auto shown = zookeeper_ ? zookeeper_->Credentials() : nullptr) {
      const int64_t expiry = absl::ToUnixSeconds(shown->expiry());
      input.certificate_expiry =
          std::min(expiry, input.certificate_expiry.value_or(expiry));
    }
  }
  if (const absl::StatusOr<uint64_t> free = files_.FreeBytes(directory_);
      free.ok()) {
    input.disk_free_bytes = *free;
    input.history_bytes = HistoryBytes(directory_);
  }
  std::string text = RenderMetrics(input);
  if (input.replica && input.zookeeper) {
    if (const auto all = Describe("mntr"))
      text += zookeeper::RenderMetrics(*all);
  }
  return {200, std::move(text)};
}

HttpAnswer Monitor::Live() {
  const absl::MutexLock lock(&mutex_);
  if (host_ != nullptr && !AskForFacts(*host_, kLivePatience)) {
    return NotReady("the replica's thread does not answer");
  }
  return {200, "alive\n"};
}

HttpAnswer Monitor::Ready() {
  const absl::MutexLock lock(&mutex_);
  if (host_ == nullptr) return NotReady(phase_);
  const std::optional<ReplicaFacts> facts = AskForFacts(*host_, kPatience);
  if (!facts) return NotReady("the replica's thread does not answer");
  if (!facts->stop_reason.ok()) {
    return NotReady(
        absl::StrCat("stopped: ", facts->stop_reason.message(), Mark(*facts)));
  }
  if (!facts->impairment.empty()) {
    return NotReady(
        absl::StrCat("not serving: ", facts->impairment, Mark(*facts)));
  }
  if (!facts->serving) {
    return NotReady(absl::StrCat(
        "not serving: ", facts->role,
        facts->leader.IsNone()
            ? ", no leader known"
            : ", loading a snapshot or out of contact with its leader",
        facts->waits_for.empty() ? "" : "; ", facts->waits_for, Mark(*facts)));
  }
  if (!facts->how_to_get_vote.empty())
    return NotReady("serving, but " + facts->how_to_get_vote);
  return {200, absl::StrCat("serving", Mark(*facts), "\n")};
}

}  // namespace quorate::server
