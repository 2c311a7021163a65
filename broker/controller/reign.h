// Reign: one broker's time as controller, from its election until it is
// deposed.
//
// It loads the cluster, asks the planner for leaders and ISRs, writes the
// changes, and only then publishes them to the brokers.
//
// It runs on one thread, which may block, and answers requests there.

#ifndef QUORATE_BROKER_CONTROLLER_REIGN_H_
#define QUORATE_BROKER_CONTROLLER_REIGN_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "broker/controller/cluster_store.h"
#include "broker/controller/fenced_writer.h"
#include "broker/controller/image_publisher.h"
#include "broker/controller/leadership.h"
#include "broker/controller/planner.h"
#include "broker/controller/resignations.h"
#include "broker/controller/topic_admin.h"
#include "broker/image/cluster_image.h"
#include "coord/client/session.h"
#include "coord/runtime/logger.h"

namespace quorate::broker {

class Reign {
 public:
  // `session` has won `leadership`, and must outlive the reign. Leadership
  // returns to the preferred replicas every `balance_ms`.
  Reign(const Leadership& leadership, client::Session& session,
        const PublisherOptions& options, int64_t balance_ms = 10'000);
  // Its end: requests that wait are answered, those that were carried out with
  // RequestTimedOut, others with NotController.
  ~Reign();
  Reign(const Reign&) = delete;
  Reign& operator=(const Reign&) = delete;

  // /broker/ids has changed, or may have.
  void BrokersChanged() { brokers_changed_ = true; }
  // Somebody else may be controller: looks who is.
  void Doubt();
  // Does what there is to do; to be called after everything else here, and at
  // the latest after WaitMs().
  void Work();
  int64_t WaitMs() const;
  // Somebody else is, or may be, controller: it does nothing any more.
  bool is_over() const { return writer_.is_deposed(); }
  // It gave up the office because its own address is unreachable.
  bool has_stepped_down() const { return writer_.has_stepped_down(); }

  // Requests. NotReady: it has not read everything yet. NotController: it was
  // over. RequestTimedOut: it may have been done.
  void AlterIsr(IsrRequest request, Done<PartitionState> done);
  TopicAdmin& topics() { return topics_; }
  // Answers how many were moved.
  void ElectPreferred(const Done<int32_t>& done);
  // Answers once the move has begun. Errors of PlanReassignment().
  void Reassign(const std::string& name, uint64_t topic_id,
                const Reassignment& wanted, const Reassignment& expected,
                const Done<bool>& done);
  // Answers how many remain, once the others were told.
  void Resign(BrokerId broker, uint64_t broker_epoch,
              const Done<int32_t>& done);

  // For metrics: partitions without a leader, or with less than all in sync.
  size_t under_replicated() const;

 private:
  struct PendingIsr {
    IsrRequest request;
    Done<PartitionState> done;
  };

  void Decide();
  // Reads what the store lacks. Returns false on failure.
  bool Load();
  void StepDownIfUnreachable();
  // Keeps kIsolatedPath in existence while it reaches no majority.
  void ReportIsolation();
  void DecideIsrs();

  server::Logger& logger_;
  FencedWriter writer_;
  ClusterStore store_;
  ImagePublisher publisher_;
  TopicAdmin topics_;

  Resignations resignations_;
  std::vector<PendingIsr> isrs_;
  bool brokers_changed_ = false;
  const int64_t balance_ms_;
  int64_t balance_at_ms_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_REIGN_H_
