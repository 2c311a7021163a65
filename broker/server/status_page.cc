#include "broker/server/status_page.h"

#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "broker/image/cluster_image.h"
#include "coord/runtime/process_stats.h"

namespace quorate::broker {
namespace {

class Page {
 public:
  void Gauge(absl::string_view name, absl::string_view help, uint64_t value) {
    Begin(name, help, "gauge");
    absl::StrAppend(&text_, name, " ", value, "\n");
  }
  void Counter(absl::string_view name, absl::string_view help,
               const absl::AlphaNum& value) {
    Begin(name, help, "counter");
    absl::StrAppend(&text_, name, " ", value, "\n");
  }
  void Begin(absl::string_view name, absl::string_view help,
             absl::string_view type) {
    absl::StrAppend(&text_, "# HELP ", name, " ", help, "\n# TYPE ", name, " ",
                    type, "\n");
  }
  void Line(absl::string_view name_and_labels, uint64_t value) {
    absl::StrAppend(&text_, name_and_labels, " ", value, "\n");
  }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

struct Led {
  uint64_t partitions = 0;
  uint64_t under_replicated = 0;
};

Led CountLed(const ClusterImage& image, BrokerId id) {
  Led led;
  for (const auto& [name, topic] : image.topics) {
    for (const PartitionState& state : topic.partitions) {
      if (state.leader != id) continue;
      ++led.partitions;
      led.under_replicated += state.isr.size() < state.replicas.size() ? 1 : 0;
    }
  }
  return led;
}

void AddData(const StatusFacts& facts, Page& page) {
  page.Gauge(
      "quorate_broker_replicas_offline",
      "Number of the broker's replicas whose logs are damaged or missing.",
      facts.offline_replicas);
  page.Gauge("quorate_broker_set_aside_bytes",
             "Size of the logs that the broker has set aside, in bytes.",
             facts.set_aside_bytes);
  if (facts.disk_free_bytes) {
    page.Gauge("quorate_broker_disk_free_bytes",
               "Free space on the file system of the broker's directory, in "
               "bytes.",
               *facts.disk_free_bytes);
  }
  page.Counter("quorate_broker_records_in_total",
               "Number of records appended for producers.",
               facts.traffic.records_in);
  page.Counter("quorate_broker_bytes_in_total",
               "Size of the batches appended for producers, in bytes.",
               facts.traffic.bytes_in);
  page.Counter("quorate_broker_records_out_total",
               "Number of records sent to consumers.",
               facts.traffic.records_out);
  page.Counter("quorate_broker_bytes_out_total",
               "Size of the batches sent to consumers, in bytes.",
               facts.traffic.bytes_out);
}

void AddProcess(const StatusFacts& facts, Page& page) {
  if (facts.certificate_expiry != 0)
    page.Gauge("quorate_tls_certificate_expiry_timestamp_seconds",
               "When the TLS certificate or its CA expires, in Unix time.",
               facts.certificate_expiry);
  const server::ProcessStats process = server::ReadProcessStats();
  page.Gauge("quorate_broker_resident_memory_bytes",
             "Resident memory of the broker process, in bytes.",
             process.resident_bytes);
  page.Gauge("process_resident_memory_bytes",
             "Resident memory of the process, in bytes.",
             process.resident_bytes);
  page.Counter("process_cpu_seconds_total",
               "CPU time that the process has used, in seconds.",
               absl::StrFormat("%.3f", process.cpu_seconds));
  page.Gauge("process_open_fds",
             "Number of file descriptors that the process has open.",
             process.open_files);
}

}  // namespace

std::string WhatItWaitsFor(const StatusFacts& facts) {
  if (!facts.is_registered && facts.is_id_taken) {
    return "the session of a former broker of this id has to end first";
  }
  if (!facts.is_registered) return "not registered with the ensemble";
  if (facts.image == nullptr)
    return "no cluster image has been received from a controller";
  if (!facts.image->brokers.contains(facts.id)) {
    return "the controller has not seen its registration";
  }
  return "";
}

std::string RenderReady(const StatusFacts& facts) {
  return facts.is_disk_full ? "ok; the disk is full, so writes are refused\n"
                            : "ok\n";
}

std::string RenderMetrics(const StatusFacts& facts) {
  Page page;
  page.Gauge("quorate_broker_unsafe",
             "1 if the broker runs with --unsafe-no-ensemble-pin, which can "
             "lose data, else 0.",
             facts.is_unsafe ? 1 : 0);
  page.Gauge("quorate_broker_ready", "1 if the broker is ready, else 0.",
             WhatItWaitsFor(facts).empty() ? 1 : 0);
  page.Gauge("quorate_broker_registered",
             "1 if the broker is registered, else 0.",
             facts.is_registered ? 1 : 0);
  page.Gauge("quorate_broker_is_controller",
             "1 if the broker is the controller, else 0.",
             facts.is_controller ? 1 : 0);
  page.Gauge("quorate_broker_disk_full",
             "1 if the broker refuses writes because its disk is full, else 0.",
             facts.is_disk_full ? 1 : 0);
  page.Counter("quorate_broker_elections_won_total",
               "Number of controller elections won by the broker.",
               facts.elections_won);
  constexpr absl::string_view kRefused =
      "quorate_broker_refused_commands_total";
  page.Begin(kRefused,
             "Number of controller commands that the broker has refused, by "
             "error kind.",
             "counter");
  page.Line(absl::StrCat(kRefused, "{kind=\"StaleController\"}"),
            facts.stale_controller);
  page.Line(absl::StrCat(kRefused, "{kind=\"WrongEnsemble\"}"),
            facts.wrong_ensemble);
  page.Gauge("quorate_controller_partitions_under_replicated",
             "On the controller, this is the number of partitions in the "
             "cluster that have a replica out of sync.",
             facts.under_replicated);
  const ClusterImage none;
  const ClusterImage& image = facts.image == nullptr ? none : *facts.image;
  const Led led = CountLed(image, facts.id);
  page.Gauge("quorate_broker_partitions_led",
             "Number of partitions that the broker leads.", led.partitions);
  page.Gauge("quorate_broker_partitions_under_replicated",
             "Number of partitions that the broker leads and that have a "
             "replica out of sync.",
             led.under_replicated);
  page.Gauge("quorate_broker_controller_epoch",
             "Controller epoch of the broker's newest cluster image, or 0 if "
             "it has none.",
             static_cast<uint64_t>(image.controller.controller_epoch));
  page.Gauge("quorate_broker_controller_id",
             "Id of the controller that sent the broker's newest cluster "
             "image, or 0 if it has none.",
             image.version == 0
                 ? 0
                 : static_cast<uint64_t>(image.controller.broker_id));
  page.Gauge("quorate_broker_image_version",
             "Version of the broker's newest cluster image, counted within its "
             "controller epoch.",
             image.version);
  page.Gauge("quorate_broker_brokers",
             "Number of brokers in the newest cluster image.",
             image.brokers.size());
  AddData(facts, page);
  AddProcess(facts, page);
  return page.text();
}

}  // namespace quorate::broker
