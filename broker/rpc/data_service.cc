#include "broker/rpc/data_service.h"

#include <grpcpp/server_context.h>
#include <grpcpp/support/server_callback.h>
#include <grpcpp/support/status.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/data/data_plane.h"
#include "broker/data/outside.h"
#include "broker/data/requests.h"
#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "broker/image/cluster_image.h"
#include "broker/image/image_codec.h"
#include "broker/rpc/checked_service.h"
#include "broker/rpc/data_codec.h"
#include "broker/rpc/ensemble_pin.h"
#include "proto/broker/v1/broker.grpc.pb.h"
#include "proto/broker/v1/broker.pb.h"

namespace quorate::broker {
namespace {

using grpc::CallbackServerContext;
using grpc::ServerUnaryReactor;

// Answers to fetches that have not been sent yet; beyond it fetches are
// refused: those of consumers, or those of followers.
constexpr int64_t kMaxUnsentBytes = 256 << 20;

OffsetKind KindOf(v1::OffsetAt at) {
  return at == v1::OFFSET_EARLIEST ? OffsetKind::kEarliest
         : at == v1::OFFSET_LATEST ? OffsetKind::kLatest
                                   : OffsetKind::kTimestamp;
}

// Counts the bytes of an answer until it is sent.
class FetchReactor final : public ServerUnaryReactor {
 public:
  explicit FetchReactor(std::atomic<int64_t>& unsent) : unsent_(unsent) {}

  void Answer(FetchReply reply, v1::FetchResponse* response) {
    for (const PartitionReply& one : reply.results) {
      bytes_ += static_cast<int64_t>(one.batches.size());
    }
    unsent_.fetch_add(bytes_);
    ToProto(std::move(reply), response);
    ServerUnaryReactor::Finish(grpc::Status::OK);
  }
  void OnDone() override {
    unsent_.fetch_sub(bytes_);
    delete this;
  }

 private:
  std::atomic<int64_t>& unsent_;
  int64_t bytes_ = 0;
};

class DataService final : public CheckedService<v1::Broker> {
 public:
  DataService(CallGate& gate, EnsemblePin pin, BrokerId id, DataPlane& data,
              ProducerIds& producer_ids, std::function<std::string()> waits_for,
              std::function<bool()> is_up_to_date)
      : CheckedService(gate),
        pin_(std::move(pin)),
        id_(id),
        data_(data),
        producer_ids_(producer_ids),
        waits_for_(std::move(waits_for)),
        is_up_to_date_(std::move(is_up_to_date)) {
    CheckRequestsOf(&DataService::Metadata, &DataService::InitProducer,
                    &DataService::Produce, &DataService::Fetch,
                    &DataService::ListOffsets);
  }

  ServerUnaryReactor* Metadata(CallbackServerContext* context,
                               const v1::MetadataRequest* request,
                               v1::MetadataResponse* response) override {
    const absl::Status checked = pin_.Check(request->header());
    if (!checked.ok()) return Finish(context, checked);
    // Asked first: the image may be newer than that, but not older.
    response->set_lost_ensemble(!is_up_to_date_());
    const std::shared_ptr<const ClusterImage> image = data_.image();
    if (image == nullptr) {
      if (!pin_.is_unsafe)
        context->AddTrailingMetadata(kEnsembleTrailer, pin_.ensemble_id);
      return Finish(context,
                    BrokerError(ErrorKind::kNotReady,
                                absl::StrCat("the broker is not serving yet: ",
                                             waits_for_())));
    }
    response->set_ensemble_id(pin_.is_unsafe
                                  ? image->controller.token.ensemble_id
                                  : pin_.ensemble_id);
    response->set_broker_id(id_);
    response->set_unsafe(pin_.is_unsafe);
    *response->mutable_image() = ToProto(*image);
    return Finish(context, absl::OkStatus());
  }

  ServerUnaryReactor* InitProducer(
      CallbackServerContext* context, const v1::InitProducerRequest* request,
      v1::InitProducerResponse* response) override {
    const absl::Status checked = pin_.Check(request->header());
    if (!checked.ok()) return Finish(context, checked);
    ServerUnaryReactor* reactor = context->DefaultReactor();
    producer_ids_.Next([reactor, response](const absl::StatusOr<uint64_t>& id) {
      if (id.ok()) response->set_producer_id(*id);
      reactor->Finish(ToGrpc(id.status()));
    });
    return reactor;
  }

  ServerUnaryReactor* Produce(CallbackServerContext* context,
                              const v1::ProduceRequest* request,
                              v1::ProduceResponse* response) override {
    const absl::Status checked = pin_.Check(request->header());
    if (!checked.ok()) return Finish(context, checked);
    // Nobody else reads it: the batches go into the log without a copy.
    absl::StatusOr<ProduceParts> made =
        FromProto(const_cast<v1::ProduceRequest*>(request));
    if (!made.ok()) return Finish(context, made.status());
    ServerUnaryReactor* reactor = context->DefaultReactor();
    auto parts = std::make_shared<ProduceParts>(*std::move(made));
    ProduceQuery query = std::move(parts->query);
    data_.Produce(std::move(query),
                  [reactor, request, response, parts](ProduceReply reply) {
                    ToProto(std::move(reply), *request, *parts, response);
                    reactor->Finish(grpc::Status::OK);
                  });
    return reactor;
  }

  ServerUnaryReactor* Fetch(CallbackServerContext* context,
                            const v1::FetchRequest* request,
                            v1::FetchResponse* response) override {
    const absl::Status checked = pin_.Check(request->header());
    if (!checked.ok()) return Finish(context, checked);
    absl::StatusOr<FetchQuery> query = FromProto(*request);
    if (!query.ok()) return Finish(context, query.status());
    std::atomic<int64_t>& unsent = query->replica_id == kNoBroker
                                       ? unsent_to_consumers_
                                       : unsent_to_followers_;
    if (unsent.load() > kMaxUnsentBytes) {
      return Finish(context,
                    BrokerError(ErrorKind::kOverloaded,
                                "too many replies are waiting to be sent"));
    }
    auto* reactor = new FetchReactor(unsent);
    data_.Fetch(*std::move(query), [reactor, response](FetchReply reply) {
      reactor->Answer(std::move(reply), response);
    });
    return reactor;
  }

  ServerUnaryReactor* ListOffsets(CallbackServerContext* context,
                                  const v1::ListOffsetsRequest* request,
                                  v1::ListOffsetsResponse* response) override {
    absl::Status checked = pin_.Check(request->header());
    if (checked.ok() && request->partitions_size() > kMaxPartitionsOfRequest) {
      checked = BadRequest(absl::StrCat(request->partitions_size(),
                                        " partitions in one request, at most ",
                                        kMaxPartitionsOfRequest));
    }
    if (!checked.ok()) return Finish(context, checked);
    for (const v1::ListOffsetsPartition& part : request->partitions()) {
      v1::ListOffsetsResult& result = *response->add_results();
      result.set_topic(part.topic());
      result.set_partition(part.partition());
      result.set_offset(-1);
      const absl::StatusOr<int64_t> offset = OffsetOf(part);
      if (offset.ok()) {
        result.set_offset(*offset);
      } else {
        *result.mutable_error() = ToWire(offset.status());
      }
    }
    return Finish(context, absl::OkStatus());
  }

 private:
  absl::StatusOr<int64_t> OffsetOf(const v1::ListOffsetsPartition& part) {
    absl::Status good = CheckPartition(part.topic(), part.partition());
    if (!good.ok()) return good;
    if (!v1::OffsetAt_IsValid(part.at())) {
      return BadRequest(absl::StrCat("offset at ", part.at(), " is unknown"));
    }
    return data_.ListOffset({part.topic(), part.partition()}, part.topic_id(),
                            KindOf(part.at()), part.timestamp_ms());
  }

  const EnsemblePin pin_;
  const BrokerId id_;
  DataPlane& data_;
  ProducerIds& producer_ids_;
  const std::function<std::string()> waits_for_;
  const std::function<bool()> is_up_to_date_;
  std::atomic<int64_t> unsent_to_consumers_{0};
  std::atomic<int64_t> unsent_to_followers_{0};
};

}  // namespace

std::unique_ptr<grpc::Service> MakeDataService(
    CallGate& gate, EnsemblePin pin, BrokerId id, DataPlane& data,
    ProducerIds& producer_ids, std::function<std::string()> waits_for,
    std::function<bool()> is_up_to_date) {
  return std::make_unique<DataService>(gate, std::move(pin), id, data,
                                       producer_ids, std::move(waits_for),
                                       std::move(is_up_to_date));
}

}  // namespace quorate::broker
