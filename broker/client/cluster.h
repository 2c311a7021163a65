// Cluster: a client's way to the brokers: connections, metadata, and calls that
// are repeated until somebody carries them out.
//
// Blocks; thread-safe. Deadlines are MonotonicMs() times (clock.h).

#ifndef QUORATE_BROKER_CLIENT_CLUSTER_H_
#define QUORATE_BROKER_CLIENT_CLUSTER_H_

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/channels.h"
#include "broker/client/client_options.h"
#include "broker/client/cluster_view.h"
#include "broker/client/topic_partition.h"
#include "broker/image/cluster_image.h"
#include "coord/base/seeded_random.h"

namespace grpc {
class Channel;
class ClientContext;
class Status;
}  // namespace grpc

namespace quorate::broker {

namespace v1 {
class RequestHeader;
}  // namespace v1

// One call on a channel. The context has its deadline.
using BrokerCall =
    std::function<grpc::Status(const std::shared_ptr<grpc::Channel>& channel,
                               grpc::ClientContext& context)>;

// What a broker has said.
struct MetadataAnswer {
  std::string ensemble_id = {};  // 16 bytes
  BrokerId broker_id = kNoBroker;
  bool unsafe = false;
  bool lost_ensemble = false;
  ClusterImage image = {};
  // The controller has answered too, so the image is current.
  bool is_confirmed = false;
};

class MetadataCalls;

class Cluster {
 public:
  // InvalidArgument: no bootstrap address, one that is no "host:port", or an
  // option that is out of its range.
  static absl::StatusOr<std::shared_ptr<Cluster>> Create(ClientOptions options);

  explicit Cluster(ClientOptions options,
                   std::shared_ptr<TlsSource> tls = nullptr);
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  const ClientOptions& options() const { return options_; }
  // The newest; nullptr: none yet.
  std::shared_ptr<const ClusterImage> image() const;
  // 16 bytes; empty: none is pinned yet.
  std::string ensemble_id() const;
  // Fills in what every request begins with.
  void FillHeader(v1::RequestHeader& header) const;
  std::shared_ptr<grpc::Channel> ChannelTo(const std::string& address);

  // Asks all brokers at once, until the controller has answered, and returns
  // the newest image. If no broker has one, it returns a broker's error, or
  // Unavailable. WrongEnsemble: every broker belongs to another ensemble; or
  // one that the image lists does, and none of the pinned ensemble answers; or
  // none is pinned yet and the brokers belong to different ones.
  absl::StatusOr<std::shared_ptr<const ClusterImage>> Refresh(
      int64_t deadline_ms);
  // The same, again and again with back-off until the deadline.
  absl::StatusOr<std::shared_ptr<const ClusterImage>> RefreshUntil(
      int64_t deadline_ms);
  // The same, but it also says whether the image may be stale.
  absl::StatusOr<MetadataAnswer> AskAny(int64_t deadline_ms);
  // Asks this broker alone, and learns nothing from it.
  absl::StatusOr<MetadataAnswer> AskOne(const std::string& address,
                                        int64_t deadline_ms);

  // One call to one broker, once. `call_timeout_ms`: in place of that of the
  // options.
  absl::Status CallOne(const std::string& address, int64_t deadline_ms,
                       const BrokerCall& call,
                       std::optional<int64_t> call_timeout_ms = {});
  // Calls whoever answers, one broker after the other. WrongEnsemble: all
  // belong to another ensemble.
  absl::Status CallAny(int64_t deadline_ms, const BrokerCall& call);
  // Calls the controller: finds it, follows NotController's addresses, repeats
  // what is worth it with back-off until the deadline. `repeated`, if given:
  // whether an earlier attempt may have done already what was asked. A call
  // with its own `call_timeout_ms` goes only to a controller that has just
  // answered.
  absl::Status CallController(int64_t deadline_ms, const BrokerCall& call,
                              bool* repeated = nullptr,
                              std::optional<int64_t> call_timeout_ms = {});
  // Calls a partition's leader, as above.
  absl::Status CallLeader(const std::string& topic, int32_t partition,
                          int64_t deadline_ms, const BrokerCall& call);
  // The same, but the controller or enough replicas must first confirm that the
  // leader has not been replaced. It then has every record that was
  // acknowledged with acks=all before this call. NotReady: they do not answer.
  absl::Status CallConfirmedLeader(const TopicPartition& partition,
                                   int64_t deadline_ms, const BrokerCall& call);

  // Returns true if one round of requests confirms the leaders of all these
  // partitions. CallLeader() then reaches only those leaders or later ones.
  bool ConfirmLeaders(const std::vector<TopicPartition>& partitions,
                      int64_t deadline_ms);

  // Waits before attempt `failures` + 1. Cancelled, or DeadlineExceeded if the
  // deadline comes first; then it does not wait.
  absl::Status Pause(int failures, int64_t deadline_ms);

  // Ends the calls that are under way: they fail with Cancelled.
  void Interrupt();
  // The same, and all later calls fail likewise.
  void Cancel();

 private:
  // Whom to call. Others are there for the case that the first ones belong to
  // another ensemble.
  using Targets = std::function<absl::StatusOr<std::vector<std::string>>()>;

  // Takes over the shared pin, or else pins the one ensemble that answers
  // `calls`, if any does.
  absl::Status PinEnsemble(MetadataCalls& calls);
  // Asks the brokers for metadata, once. With `partitions`, their replicas can
  // also confirm the result.
  absl::StatusOr<MetadataAnswer> SurveyKnown(
      int64_t deadline_ms, const std::vector<TopicPartition>& partitions);
  // The same, but it searches for other brokers if none answers.
  absl::StatusOr<MetadataAnswer> Survey(
      int64_t deadline_ms, const std::vector<TopicPartition>& partitions = {});
  // Returns true if ClientOptions::find_brokers names a new address.
  bool FindNewBrokers();
  // The known brokers; each call begins with another. Unavailable: none is
  // known.
  absl::StatusOr<std::vector<std::string>> Addresses();
  // Returns the answer's error, or WrongEnsemble or BadRequest.
  absl::Status Learn(const std::string& address,
                     const absl::StatusOr<MetadataAnswer>& answer);
  // One call, also to whom a broker names in its place.
  absl::Status CallAndFollow(std::string address, int64_t deadline_ms,
                             const BrokerCall& call,
                             std::optional<int64_t> call_timeout_ms);
  // Calls whom `targets` names until it is done, not worth it, or too late.
  absl::Status CallUntil(int64_t deadline_ms, const Targets& targets,
                         const BrokerCall& call, bool* repeated,
                         std::optional<int64_t> call_timeout_ms);

  const ClientOptions options_;
  Channels channels_;

  mutable std::mutex mutex_;
  std::condition_variable cancelled_cv_;
  ClusterView view_;
  std::string responsive_;  // the broker that answered last, for CallAny()
  SeededRandom random_;
  std::set<grpc::ClientContext*> under_way_;
  uint64_t interrupts_ = 0;
  bool cancelled_ = false;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_CLUSTER_H_
