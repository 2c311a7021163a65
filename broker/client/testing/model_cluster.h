// ModelCluster: brokers as a ProducerCore meets them, without gRPC, threads or
// time: leaders that change and lose what was not acknowledged, messages that
// are lost, late or out of order.
//
// What it keeps is what the checks look at. Not thread-safe.

#ifndef QUORATE_BROKER_CLIENT_TESTING_MODEL_CLUSTER_H_
#define QUORATE_BROKER_CLIENT_TESTING_MODEL_CLUSTER_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "broker/client/producer_core.h"
#include "broker/client/testing/producer_history.h"
#include "broker/client/topic_partition.h"
#include "broker/image/cluster_image.h"
#include "broker/partition/producer_table.h"
#include "broker/record/record_batch.h"
#include "coord/base/seeded_random.h"

namespace quorate::broker {

class ModelCluster {
 public:
  ModelCluster(int brokers, int partitions, uint64_t seed);

  std::shared_ptr<const ClusterImage> Image() const;
  // Another leader, or none; what the old one had not acknowledged is lost, or
  // not, as chance has it.
  void ChangeLeader(int32_t partition, BrokerId leader);
  // Deletes the topic and makes it again.
  void MakeTopicAgain();
  // The partition's followers keep up, or do not: then nothing is acknowledged.
  void SetInSync(int32_t partition, bool in_sync);
  bool in_sync(int32_t partition) const;
  // What the leader of the batch's partition does with it now.
  ProduceAnswer Take(const std::string& address,
                     const ProduceCall::Batch& batch);

  // What consumers can read, and could of topics that were deleted.
  TopicLogs Logs() const;
  const std::vector<TopicLogs>& former() const { return former_; }

 private:
  struct PartitionLog {
    std::vector<Record> records = {};
    ProducerTable producers = ProducerTable();
    // Behind it: of the leader alone, batches that end there.
    int64_t committed = 0;
    std::vector<int64_t> open_ends = {};
    bool in_sync = true;

    int64_t end() const { return static_cast<int64_t>(records.size()); }
  };

  SeededRandom random_;
  ClusterImage image_;
  std::vector<PartitionLog> logs_;
  std::vector<TopicLogs> former_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_TESTING_MODEL_CLUSTER_H_
