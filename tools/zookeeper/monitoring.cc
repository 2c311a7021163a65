#include "tools/zookeeper/monitoring.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/probe.h"
#include "tools/zookeeper/tuning.h"

namespace quorate::tools::zk {
namespace {

constexpr char kAdminFlag[] = "zookeeper-admin-listen";
constexpr char kAdminSubject[] = "the AdminServer";

absl::StatusOr<server::HostPort> HttpAddress(const Settings::Value& host,
                                             const std::string& port) {
  const std::string name = host.value_or("0.0.0.0");
  const bool is_bare = absl::StrContains(name, ':') && !name.starts_with('[');
  return server::ParseHostPort(
      absl::StrCat(is_bare ? "[" + name + "]" : name, ":", port));
}

absl::Status ConvertPrometheus(Settings& settings, Plan& plan) {
  constexpr char kClass[] = "metricsProvider.className";
  const std::string provider = settings.Take(kClass).value_or("");
  if (provider.empty() ||
      provider.starts_with("org.apache.zookeeper.metrics.impl."))
    return absl::OkStatus();
  if (!provider.ends_with(".PrometheusMetricsProvider")) {
    plan.Add(Verdict::kWarning, kClass,
             "Quorate cannot run this class, so its metrics go away; set "
             "zookeeper-metrics-listen for Prometheus");
    return absl::OkStatus();
  }
  if (!settings.TakeAll("metricsProvider.ssl.").empty()) {
    plan.Add(Verdict::kWarning, "metricsProvider.ssl",
             "Prometheus's port goes away, because it would lose its TLS; set "
             "metrics, which serves HTTPS with the member's certificate");
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const int32_t port,
                   settings.TakeNumber("metricsProvider.httpPort", 7000));
  const auto address = HttpAddress(settings.Take("metricsProvider.httpHost"),
                                   absl::StrCat(port));
  if (!address.ok())
    return UsageError(
        "metricsProvider: expected a valid httpHost and httpPort");
  plan.Set("metricsProvider.httpPort", "zookeeper-metrics-listen",
           address->ToString());
  plan.Add(Verdict::kWarning, kClass,
           "the main metrics keep their names; jvm_*, quantiles and the "
           "metrics of ZooKeeper's internal queues go away");
  return absl::OkStatus();
}

void ConvertAdminServer(Settings& settings, Plan& plan) {
  if (settings.TakeProperty("admin.enableServer") == "false") return;
  const std::string port =
      settings.TakeProperty("admin.serverPort").value_or("8080");
  const auto address =
      HttpAddress(settings.TakeProperty("admin.serverAddress"), port);
  const auto warn = [&](absl::string_view text) {
    plan.Add(Verdict::kWarning, kAdminSubject,
             absl::StrCat("port ", Printable(port), " ", text));
  };
  if (!address.ok() || address->port == 0) {
    return warn(
        "goes away, because its address is not a fixed host and port; set "
        "zookeeper-admin-listen");
  }
  if (settings.TakeBoolProperty("admin.forceHttps")) {
    return warn(
        "goes away, because it would lose its TLS; set metrics, which serves "
        "/commands/ over HTTPS with the member's certificate");
  }
  plan.Set(kAdminSubject, kAdminFlag, address->ToString());
  warn(
      "keeps the commands ruok, mntr, srvr, stat, conf, leader and isro; the "
      "others go away");
  if (settings.TakeBoolProperty("admin.portUnification"))
    warn("no longer accepts HTTPS");
  if (settings.TakeProperty("admin.commandURL").value_or("/commands") !=
      "/commands")
    warn("has its commands below /commands, whatever admin.commandURL says");
}

}  // namespace

absl::Status ConvertMonitoring(Settings& settings, Plan& plan) {
  RETURN_IF_ERROR(ConvertPrometheus(settings, plan));
  ConvertAdminServer(settings, plan);
  // A local agent needs no setting, so this is always reported.
  const Settings::Value port =
      settings.TakeJvmFlag("com.sun.management.jmxremote.port");
  plan.Add(port ? Verdict::kWarning : Verdict::kIgnored,
           port ? "JMX on port " + Printable(*port) : "JMX",
           "it goes away, and so do Java agents such as the JMX exporter; use "
           "mntr or zookeeper-metrics-listen");
  return absl::OkStatus();
}

void KeepWordsOfOldRelease(absl::string_view srvr, Plan& plan) {
  if (plan.has_whitelist) return;
  std::vector<absl::string_view> parts;
  if (absl::ConsumePrefix(&srvr, "Zookeeper version: "))
    parts = absl::StrSplit(srvr, absl::ByAnyChar(".-,"));
  parts.resize(3);
  std::array<int, 3> release = {};
  for (size_t i = 0; i < release.size(); ++i) {
    if (absl::SimpleAtoi(parts[i], &release.at(i))) continue;
    return plan.Add(Verdict::kWarning, "four-letter words",
                    "ZooKeeper's release is unknown, so the default of 3.5 "
                    "applies, which is srvr. For 3.4, which answers more, set "
                    "4lw.commands.whitelist");
  }
  if (release >= std::array{3, 5, 0}) return;
  AllowWords("the default of ZooKeeper 3.4",
             "conf,cons,crst,dump,envi,isro,mntr,ruok,srst,stat,wchs", plan);
  // Release 3.4.10 turned these two off.
  if (release < std::array{3, 4, 10})
    AllowWords("the default before 3.4.10", "wchc,wchp", plan);
}

void DropUnusedAdminPort(Plan& plan) {
  auto address = server::ParseHostPort(plan.Get(kAdminFlag));
  if (!address.ok() || !plan.plain_port ||
      !absl::StrContains(Probe::Exchange({*plan.plain_port}, "srvr"), "Mode:"))
    return;
  if (address->IsWildcard()) address->host = "127.0.0.1";
  if (absl::StrContains(
          Probe::Exchange({*address}, "GET /commands/ruok HTTP/1.0\r\n\r\n"),
          "\"ruok\""))
    return;
  std::erase_if(plan.flags,
                [](const Plan::Flag& flag) { return flag.name == kAdminFlag; });
  std::erase_if(plan.findings, [](const Finding& finding) {
    return finding.subject == kAdminSubject;
  });
  plan.Add(Verdict::kIgnored, kAdminSubject,
           absl::StrCat("ZooKeeper does not answer /commands/ruok on port ",
                        address->port, ", so the member leaves it closed; set ",
                        kAdminFlag, " to open it"));
}

}  // namespace quorate::tools::zk
