// What the wire costs: protos made, serialised, parsed and taken apart.
//
//   bazel run //coord/rpc/codec:codec_benchmark

#include <google/protobuf/arena.h>

#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "benchmark/benchmark.h"
#include "coord/base/bytes.h"
#include "coord/base/check.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/message.h"
#include "coord/replica/client_message.h"
#include "coord/rpc/codec/client_codec.h"
#include "coord/rpc/codec/peer_codec.h"
#include "coord/rpc/codec/reply_codec.h"
#include "proto/coord/v1/coord.pb.h"
#include "proto/coord/v1/peer.pb.h"

namespace quorate::rpc {
namespace {

namespace v1 = coord::v1;
using google::protobuf::Arena;

constexpr size_t kValueBytes = 100;

consensus::Envelope ProposalsOf(int64_t records) {
  consensus::Proposals proposals;
  proposals.epoch = 1;
  const Bytes payload = MakeBytes(std::string(kValueBytes + 60, 'x'));
  for (int64_t i = 0; i < records; ++i) {
    proposals.records.push_back(
        {consensus::Zxid(1, static_cast<uint32_t>(i + 1)),
         consensus::RecordKind::kTxn, payload, nullptr});
  }
  return {{1, 2}, {{1}, {11}}, "host1:1", {2}, "host2:1", std::move(proposals)};
}

std::string Encode(const consensus::Envelope& envelope) {
  Arena arena;
  auto* batch = Arena::CreateMessage<v1::PeerBatch>(&arena);
  PutSender(SenderOf(envelope), *batch);
  QUORATE_CHECK(PutEnvelope(envelope, *batch).ok());
  return batch->SerializeAsString();
}

void BM_EncodeProposals(benchmark::State& state) {
  const consensus::Envelope envelope = ProposalsOf(state.range(0));
  for (auto _ : state) benchmark::DoNotOptimize(Encode(envelope));
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(BM_EncodeProposals)->ArgName("records")->Arg(1)->Arg(64)->Arg(1024);

void BM_DecodeProposals(benchmark::State& state) {
  const std::string bytes = Encode(ProposalsOf(state.range(0)));
  for (auto _ : state) {
    Arena arena;
    auto* batch = Arena::CreateMessage<v1::PeerBatch>(&arena);
    QUORATE_CHECK(batch->ParseFromString(bytes));
    QUORATE_CHECK(TakeBatch(*batch, "host2:1").ok());
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(BM_DecodeProposals)->ArgName("records")->Arg(1)->Arg(64)->Arg(1024);

// A frame of a client's writes.
void BM_DecodeRequests(benchmark::State& state) {
  v1::ClientFrame frame;
  for (int64_t i = 1; i <= state.range(0); ++i) {
    v1::Request& request = *frame.add_requests();
    request.set_tag(i);
    request.mutable_write()->set_request_id(i);
    v1::SetData& set = *request.mutable_write()->mutable_set_data();
    set.set_path(absl::StrCat("/bench/key-", i));
    set.set_data(std::string(kValueBytes, 'x'));
  }
  const std::string bytes = frame.SerializeAsString();
  for (auto _ : state) {
    Arena arena;
    auto* parsed = Arena::CreateMessage<v1::ClientFrame>(&arena);
    QUORATE_CHECK(parsed->ParseFromString(bytes));
    for (v1::Request& request : *parsed->mutable_requests()) {
      QUORATE_CHECK(TakeRequest(request).ok());
    }
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(BM_DecodeRequests)->ArgName("writes")->Arg(1)->Arg(64);

// A frame of answers to writes.
void BM_EncodeReplies(benchmark::State& state) {
  for (auto _ : state) {
    Arena arena;
    auto* frame = Arena::CreateMessage<v1::ServerFrame>(&arena);
    for (int64_t i = 1; i <= state.range(0); ++i) {
      replica::Reply reply;
      reply.tag = i;
      reply.zxid = consensus::Zxid(1, static_cast<uint32_t>(i));
      PutServerMessage(std::move(reply), *frame->add_messages());
    }
    benchmark::DoNotOptimize(frame->SerializeAsString());
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(BM_EncodeReplies)->ArgName("answers")->Arg(1)->Arg(64);

}  // namespace
}  // namespace quorate::rpc
