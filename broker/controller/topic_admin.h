// TopicAdmin: creates and deletes topics for the controller. It answers a
// request once the topic's leaders have applied the change.
//
// Not thread-safe. The errors are those of Reign's requests.

#ifndef QUORATE_BROKER_CONTROLLER_TOPIC_ADMIN_H_
#define QUORATE_BROKER_CONTROLLER_TOPIC_ADMIN_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/controller/cluster_store.h"
#include "broker/controller/freed_names.h"
#include "broker/controller/image_publisher.h"
#include "coord/client/session.h"
#include "coord/runtime/logger.h"

namespace quorate::broker {

template <typename T>
using Done = std::function<void(absl::StatusOr<T>)>;

struct NewTopic {
  std::string name = {};
  int32_t partitions = 0;
  TopicConfig config = {};  // zeros: defaults
};

class TopicAdmin {
 public:
  // All arguments must outlive it.
  TopicAdmin(ClusterStore& store, ImagePublisher& publisher,
             server::Logger& logger)
      : store_(store), publisher_(publisher), logger_(logger) {}

  // Reads the names of deleted topics. Call it whenever the store has loaded.
  absl::Status Load(client::Session& session);
  // Frees the names whose deletion all brokers have applied.
  void ReleaseNames() {
    freed_.Forget(publisher_.ObeyedByAll());
    store_.ForgetDeletionsExcept(freed_);
  }

  // Also fails with NotReady if a broker may still lead a former topic of that
  // name.
  void Create(const NewTopic& topic, const Done<TopicState>& done);
  // A `topic_id` of 0 matches any topic of that name.
  void Delete(const std::string& name, uint64_t topic_id,
              const Done<bool>& done);

 private:
  // Returns the topic as it would be created now.
  absl::StatusOr<TopicState> Place(const NewTopic& topic) const;
  void CreateOnceNameIsFree(const NewTopic& topic,
                            const Done<TopicState>& done);
  void MakeTopic(const std::string& name, TopicState placed,
                 const Done<TopicState>& done);
  // Returns the topic if each of its partitions has a leader.
  absl::StatusOr<TopicState> WorkingTopic(const std::string& name) const;
  void AnswerNoTopic(const std::string& what, const Done<bool>& done);

  ClusterStore& store_;
  ImagePublisher& publisher_;
  server::Logger& logger_;
  FreedNames freed_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_TOPIC_ADMIN_H_
