// MetadataCalls: asks several brokers for metadata at once, so that a silent
// one delays no other.
//
// Use it from one thread.

#ifndef QUORATE_BROKER_CLIENT_METADATA_CALLS_H_
#define QUORATE_BROKER_CLIENT_METADATA_CALLS_H_

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/client/cluster.h"

namespace quorate::broker {

// The call that asks one broker for metadata, and stores the result in
// `answer`.
BrokerCall MetadataCall(const Cluster& cluster, MetadataAnswer& answer);

class MetadataCalls {
 public:
  struct Result {
    std::string address;
    absl::StatusOr<MetadataAnswer> answer;
    std::string ensemble_id = {};  // also of a broker that is not ready
  };

  // `cluster` must outlive it.
  MetadataCalls(Cluster& cluster, int64_t deadline_ms)
      : cluster_(cluster), deadline_ms_(deadline_ms) {}
  MetadataCalls(const MetadataCalls&) = delete;
  MetadataCalls& operator=(const MetadataCalls&) = delete;
  // Cancels the calls in flight.
  ~MetadataCalls();

  // Starts a call and returns true, unless this address was asked before.
  bool Start(const std::string& address);
  // Waits for the next call to end. Returns nothing if all have ended, or once
  // `until_ms` has passed.
  std::optional<Result> Next(std::optional<int64_t> until_ms);
  // Asks `addresses`, and returns their ensemble's id, or "" if none has an
  // image. After the first image, it waits at most a second for the other
  // addresses. WrongEnsemble: there are several ensembles.
  // Call it before Next(), which then returns the same answers.
  absl::StatusOr<std::string> FindEnsemble(
      const std::vector<std::string>& addresses);

 private:
  void Ask(const std::string& address);

  Cluster& cluster_;
  const int64_t deadline_ms_;
  std::set<std::string> asked_;
  size_t taken_ = 0;
  std::vector<std::thread> threads_;

  std::mutex mutex_;
  std::condition_variable ended_;
  // All below is guarded by mutex_.
  std::set<grpc::ClientContext*> in_flight_;
  std::deque<Result> results_;
  bool is_cancelled_ = false;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_METADATA_CALLS_H_
