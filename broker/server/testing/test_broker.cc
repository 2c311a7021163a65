#include "broker/server/testing/test_broker.h"

#include <grpcpp/grpcpp.h>

#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/error/error_wire.h"
#include "broker/image/cluster_image.h"
#include "broker/image/image_codec.h"
#include "broker/record/record_batch.h"
#include "coord/base/check.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "proto/broker/v1/broker.grpc.pb.h"
#include "proto/broker/v1/broker.pb.h"
#include "proto/broker/v1/control.grpc.pb.h"
#include "proto/broker/v1/control.pb.h"
#include "proto/broker/v1/topics.grpc.pb.h"
#include "proto/broker/v1/topics.pb.h"

namespace quorate::broker {
namespace {

// Only a failing test waits so long.
constexpr absl::Duration kPatience = absl::Seconds(30);

std::shared_ptr<grpc::Channel> Connect(const std::string& address) {
  // A connection of its own: an old one may not know yet that it is broken.
  grpc::ChannelArguments own;
  own.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  return grpc::CreateCustomChannel(address, grpc::InsecureChannelCredentials(),
                                   own);
}

// Makes one call on a new connection.
template <typename Stub, typename Request, typename Response>
absl::StatusOr<Response> Call(const std::string& address,
                              grpc::Status (Stub::*method)(grpc::ClientContext*,
                                                           const Request&,
                                                           Response*),
                              const Request& request = {}) {
  Stub stub(Connect(address));
  grpc::ClientContext context;
  context.set_deadline(absl::ToChronoTime(absl::Now() + kPatience));
  Response response;
  const grpc::Status status = (stub.*method)(&context, request, &response);
  if (!status.ok()) return FromGrpc(status);
  return response;
}

absl::Status AppendValues(absl::string_view batches,
                          std::vector<std::string>& values) {
  while (!batches.empty()) {
    const absl::StatusOr<BatchHeader> header = ReadBatchHeader(batches);
    if (!header.ok()) return header.status();
    absl::StatusOr<std::vector<Record>> records =
        DecodeBatch(batches.substr(0, header->size_bytes));
    if (!records.ok()) return records.status();
    for (Record& record : *records) values.push_back(std::move(record.value));
    batches.remove_prefix(header->size_bytes);
  }
  return absl::OkStatus();
}

}  // namespace

std::string BrokerdProgram() {
  const char* sources = std::getenv("TEST_SRCDIR");
  const char* workspace = std::getenv("TEST_WORKSPACE");
  QUORATE_CHECK(sources != nullptr && workspace != nullptr);
  return absl::StrCat(sources, "/", workspace, "/broker/server/brokerd");
}

TestBroker::TestBroker(BrokerId id, std::vector<std::string> endpoints,
                       std::string program)
    : TestServer(std::move(program)),
      id_(id),
      endpoints_(std::move(endpoints)) {}

int TestBroker::Format(const std::vector<std::string>& more) {
  std::vector<std::string> flags = {"--format", "--id", absl::StrCat(id_),
                                    "--endpoints",
                                    absl::StrJoin(endpoints_, ",")};
  flags.insert(flags.end(), more.begin(), more.end());
  Run(std::move(flags));
  return process().Wait();
}

int TestBroker::Bootstrap(std::vector<std::string> more) {
  const auto admin =
      client::AdminClient::Create({.endpoints = endpoints_}).value();
  std::string id;
  QUORATE_CHECK(server::Eventually([&] {
    id = admin->Members().value_or(coord::v1::MembersResponse()).ensemble_id();
    return !id.empty();
  }));
  more.insert(more.end(),
              {"--bootstrap", "--ensemble", absl::BytesToHexString(id)});
  return Format(more);
}

void TestBroker::Start(const std::vector<std::string>& more) {
  std::vector<std::string> flags = {
      "--endpoints", absl::StrJoin(endpoints_, ","), "--session-timeout-ms",
      absl::StrCat(session_timeout_ms_)};
  flags.insert(flags.end(), more.begin(), more.end());
  Serve(std::move(flags));
}

absl::StatusOr<TopicState> TestBroker::CreateTopic(const std::string& name,
                                                   int32_t partitions) const {
  v1::CreateTopicRequest request;
  request.set_name(name);
  request.set_partitions(partitions);
  ASSIGN_OR_RETURN(const auto response,
                   Call(address(), &v1::Topics::Stub::CreateTopic, request));
  return FromProto(response.topic());
}

absl::Status TestBroker::DeleteTopic(const std::string& name) const {
  v1::DeleteTopicRequest request;
  request.set_name(name);
  return Call(address(), &v1::Topics::Stub::DeleteTopic, request).status();
}

absl::Status TestBroker::ApplyImage(const ClusterImage& image) const {
  v1::ApplyImageRequest request;
  *request.mutable_image() = ToProto(image);
  return Call(address(), &v1::Control::Stub::ApplyImage, request).status();
}

absl::StatusOr<uint64_t> TestBroker::InitProducer() const {
  ASSIGN_OR_RETURN(const auto response,
                   Call(address(), &v1::Broker::Stub::InitProducer));
  return response.producer_id();
}

absl::StatusOr<bool> TestBroker::MayBeOld() const {
  ASSIGN_OR_RETURN(const auto response,
                   Call(address(), &v1::Broker::Stub::Metadata));
  return response.lost_ensemble();
}

absl::StatusOr<int64_t> TestBroker::Produce(const std::string& topic,
                                            int32_t partition,
                                            uint64_t producer_id,
                                            int32_t sequence,
                                            const std::string& value) const {
  BatchHeader header;
  header.producer_id = producer_id;
  header.base_sequence = sequence;
  const absl::StatusOr<std::string> batch =
      EncodeBatch(header, {{.timestamp_ms = 1, .value = value}});
  if (!batch.ok()) return batch.status();
  v1::ProduceRequest request;
  request.set_acks(v1::ACKS_ALL);
  request.set_timeout_ms(5'000);
  v1::PartitionBatch& part = *request.add_batches();
  part.set_topic(topic);
  part.set_partition(partition);
  part.set_batch(*batch);
  ASSIGN_OR_RETURN(const auto response,
                   Call(address(), &v1::Broker::Stub::Produce, request));
  QUORATE_CHECK(response.results_size() == 1);
  const v1::ProduceResult& result = response.results(0);
  if (result.has_error()) return FromWire(result.error());
  return result.base_offset();
}

absl::StatusOr<std::vector<std::string>> TestBroker::Fetch(
    const std::string& topic, int32_t partition) const {
  v1::FetchRequest request;
  request.set_replica_id(-1);
  request.set_max_bytes(1 << 20);
  v1::FetchPartition& part = *request.add_partitions();
  part.set_topic(topic);
  part.set_partition(partition);
  part.set_leader_epoch(-1);
  part.set_last_fetched_epoch(-1);
  ASSIGN_OR_RETURN(const auto response,
                   Call(address(), &v1::Broker::Stub::Fetch, request));
  QUORATE_CHECK(response.results_size() == 1);
  if (response.results(0).has_error()) {
    return FromWire(response.results(0).error());
  }
  std::vector<std::string> values;
  if (absl::Status s = AppendValues(response.results(0).batches(), values);
      !s.ok()) {
    return s;
  }
  return values;
}

}  // namespace quorate::broker
