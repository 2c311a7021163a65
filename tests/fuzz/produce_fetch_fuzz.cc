// What producers, consumers and followers ask a broker, and what they make of
// its answer.
//
//   input = which:u8 bytes
//     0: ProduceRequest  1: FetchRequest  2: FetchResponse to Asked()

#include <cstddef>
#include <iterator>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "broker/data/requests.h"
#include "broker/error/broker_error.h"
#include "broker/record/record_batch.h"
#include "broker/rpc/data_codec.h"
#include "coord/base/check.h"
#include "proto/broker/v1/broker.pb.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

namespace v1 = broker::v1;
using broker::ErrorKind;

template <typename Proto>
bool Parse(absl::string_view bytes, Proto& proto) {
  return proto.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

template <typename Proto>
std::string Wire(char which, const Proto& proto) {
  std::string bytes(1, which);
  QUORATE_CHECK(proto.AppendToString(&bytes));
  return bytes;
}

void CheckProduce(absl::string_view bytes) {
  v1::ProduceRequest request;
  if (!Parse(bytes, request)) return;
  const absl::StatusOr<broker::ProduceParts> parts =
      broker::FromProto(&request);
  if (!parts.ok()) {
    QUORATE_CHECK(broker::Is(parts.status(), ErrorKind::kBadRequest));
    return;
  }
  // All that is appended is whole, and has a place in the answer.
  broker::ProduceReply reply;
  for (const broker::ProduceBatch& batch : parts->query.batches) {
    QUORATE_CHECK(broker::VerifyBatch(batch.batch).ok());
    reply.results.push_back({.of = batch.of, .base_offset = 7});
  }
  v1::ProduceResponse response;
  broker::ToProto(reply, request, *parts, &response);
  QUORATE_CHECK(response.results_size() == request.batches_size());
  size_t taken = 0;
  for (int i = 0; i < response.results_size(); ++i) {
    const v1::ProduceResult& result = response.results(i);
    QUORATE_CHECK(result.topic() == request.batches(i).topic());
    QUORATE_CHECK(result.partition() == request.batches(i).partition());
    QUORATE_CHECK(result.has_error() == (result.base_offset() != 7));
    if (!result.has_error()) ++taken;
  }
  QUORATE_CHECK(taken == reply.results.size());
}

void CheckFetch(absl::string_view bytes) {
  v1::FetchRequest request;
  if (!Parse(bytes, request)) return;
  const absl::StatusOr<broker::FetchQuery> query = broker::FromProto(request);
  if (!query.ok()) {
    QUORATE_CHECK(broker::Is(query.status(), ErrorKind::kBadRequest));
    return;
  }
  v1::FetchRequest encoded;
  broker::ToProto(*query, &encoded);
  const absl::StatusOr<broker::FetchQuery> again = broker::FromProto(encoded);
  QUORATE_CHECK(again.ok());
  v1::FetchRequest same;
  broker::ToProto(*again, &same);
  QUORATE_CHECK(same.SerializeAsString() == encoded.SerializeAsString());
}

broker::FetchQuery Asked() {
  return {.replica_id = 2,
          .broker_epoch = 9,
          .max_wait_ms = 500,
          .max_bytes = 1 << 20,
          .partitions = {{.of = {"a", 0}, .offset = 5, .leader_epoch = 3},
                         {.of = {"b", 7}, .last_fetched_epoch = 2}}};
}

void CheckFetched(absl::string_view bytes) {
  const broker::FetchQuery query = Asked();
  v1::FetchResponse response;
  if (!Parse(bytes, response)) return;
  const absl::StatusOr<broker::FetchReply> reply =
      broker::FromProto(query, &response);
  if (!reply.ok()) {
    QUORATE_CHECK(absl::IsDataLoss(reply.status()));
    return;
  }
  QUORATE_CHECK(reply->results.size() == query.partitions.size());
  for (size_t i = 0; i < reply->results.size(); ++i) {
    const broker::PartitionReply& one = reply->results[i];
    QUORATE_CHECK(one.of == query.partitions[i].of);
    QUORATE_CHECK(one.high_watermark >= 0 && one.log_start_offset >= 0);
    QUORATE_CHECK(!one.divergence || one.divergence->end_offset >= 0);
  }
}

std::string Batch() {
  const absl::StatusOr<std::string> batch =
      broker::EncodeBatch({}, {{.timestamp_ms = 5, .key = "k", .value = "v"}});
  QUORATE_CHECK(batch.ok());
  return *batch;
}

std::vector<std::string> Seeds() {
  v1::ProduceRequest produce;
  produce.set_timeout_ms(1'000);
  for (const char* topic : {"a", "b", "no topic"}) {
    v1::PartitionBatch& part = *produce.add_batches();
    part.set_topic(topic);
    part.set_partition(1);
    part.set_batch(Batch());
  }
  v1::FetchRequest fetch;
  broker::ToProto(Asked(), &fetch);
  v1::FetchResponse fetched;
  broker::ToProto(
      {.results = {{.of = {"a", 0},
                    .leader_epoch = 3,
                    .high_watermark = 6,
                    .log_start_offset = 1,
                    .batches = Batch()},
                   {.of = {"b", 7},
                    .status = broker::BrokerError(ErrorKind::kNotLeader, "no"),
                    .divergence = broker::Divergence{2, 4}}}},
      &fetched);
  return {Wire(0, produce), Wire(0, v1::ProduceRequest()), Wire(1, fetch),
          Wire(1, v1::FetchRequest()), Wire(2, fetched)};
}

void TestInput(absl::string_view input) {
  Choices choices(input);
  constexpr void (*kChecks[])(absl::string_view) = {CheckProduce, CheckFetch,
                                                    CheckFetched};
  const auto check = kChecks[choices.Byte() % std::size(kChecks)];
  check(choices.rest());
}

const Target kTarget("produce_fetch", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
