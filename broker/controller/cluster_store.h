// ClusterStore: the controller's copy of the znodes of brokers and topics.
//
// Only the controller writes the topics, so it reads them once, and again only
// after a failure that leaves their state unknown.
//
// Not thread-safe. Calls block while they wait for the ensemble.

#ifndef QUORATE_BROKER_CONTROLLER_CLUSTER_STORE_H_
#define QUORATE_BROKER_CONTROLLER_CLUSTER_STORE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/controller/cluster_reader.h"
#include "broker/controller/fenced_writer.h"
#include "broker/controller/freed_names.h"
#include "broker/controller/planner.h"
#include "broker/image/cluster_image.h"
#include "coord/client/types.h"
#include "coord/runtime/logger.h"

namespace quorate::broker {

// The fields of ClusterState that come from the brokers' answers.
struct BrokerContacts {
  std::set<BrokerId> unheard;
  std::set<BrokerId> unreachable;
  std::set<BrokerId> unconfirmed;
  std::map<BrokerId, BrokerReport> reports;
};

class ClusterStore {
 public:
  // Both arguments must outlive the store.
  ClusterStore(FencedWriter& writer, server::Logger& logger)
      : writer_(writer), logger_(logger) {}

  const ClusterState& state() const { return cluster_; }
  const ClusterImage& image() const { return cluster_.image; }
  // The version of the first image with the present registrations.
  uint64_t brokers_version() const { return brokers_version_; }
  bool is_loaded() const { return is_loaded_; }
  // When to call Load() again after a failure, by MonotonicMs(); otherwise 0.
  int64_t retry_at_ms() const { return retry_at_ms_; }
  // Returns NotController or NotReady unless requests can be carried out.
  absl::Status CheckReady() const;

  // These read the znodes, and return false on failure.
  bool Load();
  bool RefreshBrokers();
  // Logs `what` and demands another Load(), unless `status` is OK.
  void InvalidateOnError(const absl::Status& status, const char* what);

  // These write the znodes, and then update the copy. Commit() may fail after
  // it has made some of the changes.
  absl::Status Commit(const std::vector<PartitionChange>& changes);
  absl::Status AddTopic(const std::string& name, TopicState topic);
  // `freed_names` becomes the data of /broker/topics in the same write.
  absl::Status RemoveTopic(const std::string& name, std::string freed_names);
  // Later images no longer name the other deleted topics.
  void ForgetDeletionsExcept(const FreedNames& pending);
  // Creates or deletes /broker/isolated_controller. Load() deletes it.
  absl::Status SetIsolated(bool is_isolated);
  bool is_isolated() const { return is_isolated_; }
  // Translates the failure of a write into the error for the client.
  absl::Status ReplyFor(const absl::Status& status) const;

  // The planner also needs these facts, which no znode stores.
  void SetContacts(BrokerContacts contacts);
  void SetResigning(std::set<BrokerId> brokers) {
    cluster_.resigning = std::move(brokers);
  }

  // Returns the image under a new version, or null if it has not changed.
  std::shared_ptr<const ClusterImage> TakeChangedImage();

 private:
  bool LoadEligible();
  bool ClearIsolation();
  void TakeBrokers(RegisteredBrokers found);
  absl::StatusOr<client::WriteResult> Write(std::vector<client::MultiOp> ops);
  absl::Status DeleteAll(const std::vector<std::string>& paths);

  FencedWriter& writer_;
  server::Logger& logger_;
  ClusterState cluster_;
  uint64_t brokers_version_ = 0;
  bool is_loaded_ = false;
  bool is_isolated_ = false;
  bool changed_ = false;  // since TakeChangedImage()
  int64_t retry_at_ms_ = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_CLUSTER_STORE_H_
