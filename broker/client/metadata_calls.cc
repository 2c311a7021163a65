#include "broker/client/metadata_calls.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/clock.h"
#include "broker/client/cluster.h"
#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "broker/image/cluster_image.h"
#include "broker/image/image_codec.h"
#include "coord/client/ensemble_census.h"
#include "coord/runtime/thread_limit.h"
#include "grpcpp/channel.h"
#include "grpcpp/client_context.h"
#include "grpcpp/support/status.h"
#include "proto/broker/v1/broker.grpc.pb.h"
#include "proto/broker/v1/broker.pb.h"

namespace quorate::broker {

BrokerCall MetadataCall(const Cluster& cluster, MetadataAnswer& answer) {
  return [&cluster, &answer](const std::shared_ptr<grpc::Channel>& channel,
                             grpc::ClientContext& context) {
    v1::MetadataRequest request;
    v1::MetadataResponse response;
    cluster.FillHeader(*request.mutable_header());
    grpc::Status status =
        v1::Broker::NewStub(channel)->Metadata(&context, request, &response);
    for (const auto& [key, id] : context.GetServerTrailingMetadata()) {
      if (key == kEnsembleTrailer)
        answer.ensemble_id.assign(id.data(), id.size());
    }
    if (!status.ok()) return status;
    absl::StatusOr<ClusterImage> image = FromProto(response.image());
    if (!image.ok()) return ToGrpc(image.status());
    answer = {.ensemble_id = response.ensemble_id(),
              .broker_id = response.broker_id(),
              .unsafe = response.unsafe(),
              .lost_ensemble = response.lost_ensemble(),
              .image = *std::move(image)};
    return status;
  };
}

MetadataCalls::~MetadataCalls() {
  {
    const std::scoped_lock lock(mutex_);
    is_cancelled_ = true;
    for (grpc::ClientContext* context : in_flight_) context->TryCancel();
  }
  for (std::thread& thread : threads_) thread.join();
}

bool MetadataCalls::Start(const std::string& address) {
  if (!asked_.insert(address).second) return false;
  const auto ask = [this, address] { Ask(address); };
  if (!TryToStartThread([&] { threads_.emplace_back(ask); }).ok()) ask();
  return true;
}

void MetadataCalls::Ask(const std::string& address) {
  MetadataAnswer answer;
  const absl::Status status = cluster_.CallOne(
      address, deadline_ms_,
      [&](const std::shared_ptr<grpc::Channel>& channel,
          grpc::ClientContext& context) {
        std::unique_lock lock(mutex_);
        if (is_cancelled_) return grpc::Status::CANCELLED;
        in_flight_.insert(&context);
        lock.unlock();
        grpc::Status called = MetadataCall(cluster_, answer)(channel, context);
        lock.lock();
        in_flight_.erase(&context);
        return called;
      });
  const std::scoped_lock lock(mutex_);
  const std::string ensemble_id = answer.ensemble_id;
  if (status.ok()) {
    results_.push_back({address, std::move(answer), ensemble_id});
  } else {
    results_.push_back({address, status, ensemble_id});
  }
  ended_.notify_one();
}

std::optional<MetadataCalls::Result> MetadataCalls::Next(
    std::optional<int64_t> until_ms) {
  if (taken_ == asked_.size()) return std::nullopt;
  std::unique_lock lock(mutex_);
  const auto has_result = [this] { return !results_.empty(); };
  if (!until_ms) {
    ended_.wait(lock, has_result);
  } else if (!ended_.wait_for(
                 lock, std::chrono::milliseconds(*until_ms - MonotonicMs()),
                 has_result)) {
    return std::nullopt;
  }
  ++taken_;
  Result result = std::move(results_.front());
  results_.pop_front();
  return result;
}

absl::StatusOr<std::string> MetadataCalls::FindEnsemble(
    const std::vector<std::string>& addresses) {
  client::EnsembleCensus census(addresses);
  std::vector<Result> seen;
  std::optional<int64_t> until_ms;
  std::string found;
  while (!census.awaited().empty()) {
    for (const std::string& address : census.awaited()) Start(address);
    std::optional<Result> next = Next(until_ms);
    if (!next) break;
    const Result& result = seen.emplace_back(*std::move(next));
    census.Add(result.address, result.ensemble_id);
    if (!result.answer.ok() || result.ensemble_id.size() != 16) continue;
    found = result.ensemble_id;
    // A short deadline must leave time for the request itself.
    const int64_t now_ms = MonotonicMs();
    until_ms = until_ms.value_or(
        now_ms + std::min(client::kCensusWaitMs, (deadline_ms_ - now_ms) / 2));
  }
  if (census.ensembles().size() > 1) {
    return BrokerError(ErrorKind::kWrongEnsemble,
                       "the brokers belong to " +
                           client::DescribeEnsembles(census.ensembles()) +
                           kHowToPin);
  }
  const std::scoped_lock lock(mutex_);
  taken_ -= seen.size();
  std::ranges::move(seen, std::inserter(results_, results_.begin()));
  return found;
}

}  // namespace quorate::broker
