// TestBroker: a brokerd process of a test, with a directory and ports of its
// own, and how to ask it.

#ifndef QUORATE_BROKER_SERVER_TESTING_TEST_BROKER_H_
#define QUORATE_BROKER_SERVER_TESTING_TEST_BROKER_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/image/cluster_image.h"
#include "coord/server/testing/test_server.h"

namespace quorate::broker {

using server::Eventually;

// Where brokerd is.
std::string BrokerdProgram();

class TestBroker : public server::TestServer {
 public:
  TestBroker(BrokerId id, std::vector<std::string> endpoints,
             std::string program = BrokerdProgram());

  BrokerId id() const { return id_; }

  // Runs brokerd --format to its end: its exit code.
  int Format(const std::vector<std::string>& more = {});
  // The same with --bootstrap, and the id of the ensemble that answers.
  int Bootstrap(std::vector<std::string> more = {});
  // Starts brokerd; another one of this object's is killed.
  void Start(const std::vector<std::string>& more = {});
  // Other members from the next start on.
  void SetEndpoints(std::vector<std::string> endpoints) {
    endpoints_ = std::move(endpoints);
  }
  // Another one from the next start on; 2000 at first.
  void SetSessionTimeoutMs(int32_t ms) { session_timeout_ms_ = ms; }

  // One call to this broker.
  absl::StatusOr<TopicState> CreateTopic(const std::string& name,
                                         int32_t partitions) const;
  absl::Status DeleteTopic(const std::string& name) const;
  absl::Status ApplyImage(const ClusterImage& image) const;
  // A record with acks=all by an idempotent producer: its offset.
  absl::StatusOr<int64_t> Produce(const std::string& topic, int32_t partition,
                                  uint64_t producer_id, int32_t sequence,
                                  const std::string& value) const;
  // The values of all records below the high watermark, in order.
  absl::StatusOr<std::vector<std::string>> Fetch(const std::string& topic,
                                                 int32_t partition) const;
  absl::StatusOr<uint64_t> InitProducer() const;
  // Whether it says of its metadata that it may be old.
  absl::StatusOr<bool> MayBeOld() const;

 private:
  const BrokerId id_;
  std::vector<std::string> endpoints_;
  int32_t session_timeout_ms_ = 2'000;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_TESTING_TEST_BROKER_H_
