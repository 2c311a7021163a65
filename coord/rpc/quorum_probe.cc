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

constexpr int kProbeTimeoutMs = 2'000;
constexpr absl::Duration kProbePause = absl::Milliseconds(200);

// A leader goes on for a while after it has lost its quorum, so only voters
// that it has heard within `recent_ms` count.
bool HasHeardQuorum(const coord::v1::MembersResponse& response,
                    int64_t recent_ms) {
  int lead = 0;  // of those heard over the others
  int outgoing_lead = 0;
  for (const coord::v1::MemberInfo& member : response.members()) {
    const int vote =
        member.has_last_heard_ms() && member.last_heard_ms() < recent_ms ? 1
                                                                         : -1;
    if (member.voter()) lead += vote;
    if (member.outgoing_voter()) outgoing_lead += vote;
  }
  return lead > 0 && (!response.joint() || outgoing_lead > 0);
}

bool ReportsQuorum(PeerChannel& channel, EnsembleId ensemble,
                   int64_t recent_ms) {
  grpc::ClientContext context;
  context.set_deadline(
      gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                   gpr_time_from_millis(kProbeTimeoutMs, GPR_TIMESPAN)));
  grpc::ByteBuffer request;
  coord::v1::MembersRequest members;
  members.set_ask_leader(true);
  SerializeToBuffer(members, request).IgnoreError();
  grpc::CompletionQueue queue;
  grpc::GenericStub stub(channel.Get());
  const auto call = stub.PrepareUnaryCall(
      &context, "/quorate.coord.v1.Admin/Members", request, &queue);
  grpc::ByteBuffer bytes;
  grpc::Status status;
  call->StartCall();
  call->Finish(&bytes, &status, &status);
  void* tag = nullptr;
  bool ok = false;
  queue.Next(&tag, &ok);
  channel.Ended(status);
  coord::v1::MembersResponse response;
  return status.ok() && ParseBuffer(bytes, response).ok() &&
         HasHeardQuorum(response, recent_ms) &&
         (ensemble.IsNone() ||
          response.ensemble_id() == EncodeEnsembleId(ensemble));
}

}  // namespace

bool AwaitQuorum(const QuorumProbe& probe, const Gatekeeper& gatekeeper) {
  std::list<PeerChannel> channels;
  for (const std::string& address : probe.addresses) {
    channels.emplace_back(address, ChannelKind::kBetweenMembers, gatekeeper);
  }
  const int64_t begin_us = MonotonicUs();
  // The caller has been silent for longer than this, so it is never counted.
  const auto elapsed_ms = [begin_us] {
    return (MonotonicUs() - begin_us) / 1'000;
  };
  const auto reports_quorum = [&](PeerChannel& channel) {
    return ReportsQuorum(channel, probe.ensemble, elapsed_ms() / 2);
  };
  while (!channels.empty() && elapsed_ms() < probe.timeout_ms) {
    absl::SleepFor(kProbePause);
    if (std::ranges::any_of(channels, reports_quorum)) return true;
  }
  return false;
}

}  // namespace quorate::rpc
