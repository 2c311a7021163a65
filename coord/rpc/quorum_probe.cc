#include "coord/rpc/quorum_probe.h"

#include <algorithm>
#include <cstdint>
#include <list>
#include <string>

#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/rpc/byte_buffer.h"
#include "coord/rpc/codec/ids_codec.h"
#include "coord/runtime/grpc/peer_channel.h"
#include "coord/runtime/monotonic_clock.h"
#include "grpc/support/time.h"
#include "grpcpp/client_context.h"
#include "grpcpp/completion_queue.h"
#include "grpcpp/generic/generic_stub.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::rpc {
namespace {

constexpr int kStatusTimeoutMs = 2'000;
constexpr absl::Duration kProbePause = absl::Milliseconds(200);

bool ServesEnsemble(PeerChannel& channel, EnsembleId ensemble) {
  grpc::ClientContext context;
  context.set_deadline(
      gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                   gpr_time_from_millis(kStatusTimeoutMs, GPR_TIMESPAN)));
  grpc::ByteBuffer request;
  SerializeToBuffer(coord::v1::StatusRequest(), request).IgnoreError();
  grpc::CompletionQueue queue;
  grpc::GenericStub stub(channel.Get());
  const auto call = stub.PrepareUnaryCall(
      &context, "/quorate.coord.v1.Admin/Status", request, &queue);
  grpc::ByteBuffer bytes;
  grpc::Status status;
  call->StartCall();
  call->Finish(&bytes, &status, &status);
  void* tag = nullptr;
  bool ok = false;
  queue.Next(&tag, &ok);
  channel.Ended(status);
  coord::v1::StatusResponse response;
  return status.ok() && ParseBuffer(bytes, response).ok() &&
         response.serving() &&
         (ensemble.IsNone() ||
          response.ensemble_id() == EncodeEnsembleId(ensemble));
}

}  // namespace

bool AwaitQuorum(const QuorumProbe& probe, const Gatekeeper& gatekeeper) {
  std::list<PeerChannel> channels;
  for (const std::string& address : probe.addresses) {
    channels.emplace_back(address, ChannelKind::kBetweenMembers, gatekeeper);
  }
  const auto serves = [&](PeerChannel& channel) {
    return ServesEnsemble(channel, probe.ensemble);
  };
  const int64_t until_us = MonotonicUs() + probe.timeout_ms * 1'000;
  while (!channels.empty() && MonotonicUs() < until_us) {
    const auto serving = std::ranges::find_if(channels, serves);
    if (serving == channels.end()) {
      absl::SleepFor(kProbePause);
      continue;
    }
    absl::SleepFor(absl::Milliseconds(probe.steady_ms));
    if (serves(*serving)) return true;
  }
  return false;
}

}  // namespace quorate::rpc
