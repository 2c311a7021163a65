// StatusPage: what /metrics, /livez and /readyz answer.

#ifndef QUORATE_BROKER_SERVER_STATUS_PAGE_H_
#define QUORATE_BROKER_SERVER_STATUS_PAGE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "broker/data/data_options.h"
#include "broker/image/cluster_image.h"

namespace quorate::broker {

struct StatusFacts {
  BrokerId id = kNoBroker;
  bool is_unsafe = false;
  bool is_registered = false;
  bool is_id_taken = false;  // by a broker that may be dead
  bool is_controller = false;
  bool is_disk_full = false;
  uint64_t elections_won = 0;
  // As controller: partitions with less than all replicas in sync.
  uint64_t under_replicated = 0;
  uint64_t stale_controller = 0;  // commands that were refused
  uint64_t wrong_ensemble = 0;
  std::shared_ptr<const ClusterImage> image = {};  // nullptr: none yet
  uint64_t offline_replicas = 0;
  uint64_t set_aside_bytes = 0;
  Traffic traffic = {};
  std::optional<uint64_t> disk_free_bytes = {};
  int64_t certificate_expiry = 0;  // in Unix time; 0 without TLS
};

// Empty: it is ready to serve; else what it waits for. Not for room on its
// disk, as it serves reads without.
std::string WhatItWaitsFor(const StatusFacts& facts);

// /readyz of a broker that waits for nothing.
std::string RenderReady(const StatusFacts& facts);

// In Prometheus' text format, version 0.0.4.
std::string RenderMetrics(const StatusFacts& facts);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_STATUS_PAGE_H_
