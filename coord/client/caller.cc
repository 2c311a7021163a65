#include "coord/client/caller.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/client/channel.h"
#include "coord/client/error.h"
#include "grpc/impl/codegen/connectivity_state.h"
#include "grpcpp/channel.h"
#include "grpcpp/client_context.h"
#include "grpcpp/support/status.h"
#include "proto/coord/v1/admin.grpc.pb.h"

namespace quorate::client {
namespace {

// Between two rounds over all endpoints.
constexpr absl::Duration kPause = absl::Milliseconds(100);
constexpr absl::Duration kLongestPause = absl::Seconds(1);
// How many members may pass a call on to the leader that they believe in.
constexpr int kMaxHops = 3;

// A member has answered that nothing was done, and that it, or another one, may
// do it later.
bool MayHelpLater(const absl::Status& status) {
  const std::optional<ErrorInfo> info = ErrorInfoOf(status);
  if (!info) return false;
  return info->kind == "NoLeader" || info->kind == "NotLeader" ||
         info->kind == "NotServing" || info->kind == "Overloaded" ||
         info->kind == "DiskFull" ||
         (info->kind == "Pinned" && info->retry_after_ms.has_value());
}

// Another member may do what this one has not done.
bool MayHelpElsewhere(const absl::Status& status) {
  if (MayHelpLater(status) || IsError(status, "Stopped")) return true;
  // gRPC ends a call that comes while a member closes as Cancelled.
  return !ErrorInfoOf(status) &&
         (absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status) ||
          absl::IsCancelled(status));
}

// gRPC reveals why a channel has failed only in the status of a call, which
// then fails at once.
absl::Status WhyNotConnected(const std::shared_ptr<grpc::Channel>& channel) {
  grpc::ClientContext context;
  context.set_deadline(absl::ToChronoTime(absl::Now() + kPause));
  coord::v1::StatusResponse ignored;
  const absl::Status status = FromGrpc(
      coord::v1::Admin::NewStub(channel)->Status(&context, {}, &ignored));
  return absl::IsUnavailable(status) ? status
                                     : absl::UnavailableError("cannot connect");
}

absl::Status AtEndpoint(absl::string_view endpoint, const absl::Status& why) {
  absl::Status status(why.code(), absl::StrCat(endpoint, ": ", why.message()));
  why.ForEachPayload([&](absl::string_view type, const absl::Cord& payload) {
    status.SetPayload(type, payload);
  });
  return status;
}

}  // namespace

absl::Status UnknownOutcomeError(absl::string_view why) {
  ErrorInfo info;
  info.kind = "UnknownOutcome";
  return MakeError(
      absl::StatusCode::kUnavailable,
      absl::StrCat("the write may or may not have been applied, as its answer "
                   "was lost (",
                   why, "); check the current state before you retry"),
      info);
}

absl::Status Caller::Connect(const std::string& endpoint, absl::Time deadline,
                             std::shared_ptr<grpc::Channel>& channel) {
  const absl::Time slow_from =
      absl::Now() + absl::Milliseconds(kAddressAttemptMs / 2);
  absl::Status status =
      TryToConnect(endpoint, deadline, ChannelKind::kClient, channel);
  const absl::Time now = absl::Now();
  if (status.ok() || now < slow_from || now >= deadline) return status;
  // The server may only have needed more time than kClient allows.
  return TryToConnect(endpoint, deadline, ChannelKind::kSlowClient, channel);
}

absl::Status Caller::TryToConnect(const std::string& endpoint,
                                  absl::Time deadline, ChannelKind kind,
                                  std::shared_ptr<grpc::Channel>& channel) {
  {
    const auto newest = tls_ ? tls_->Refreshed() : nullptr;
    absl::MutexLock lock(&mutex_);
    if (std::exchange(credentials_, newest) != newest) channels_.clear();
    std::shared_ptr<grpc::Channel>& kept = channels_[endpoint];
    if (kept == nullptr) kept = NewChannel(endpoint, {}, newest.get(), kind);
    channel = kept;
  }
  grpc_connectivity_state state = channel->GetState(/*try_to_connect=*/true);
  while (state != GRPC_CHANNEL_READY) {
    const bool failed = state == GRPC_CHANNEL_TRANSIENT_FAILURE ||
                        state == GRPC_CHANNEL_SHUTDOWN;
    if (failed ||
        !channel->WaitForStateChange(state, absl::ToChronoTime(deadline))) {
      const absl::Status why =
          failed ? WhyNotConnected(channel)
                 : absl::UnavailableError("no connection in time");
      // The next call makes a new one, which need not wait before it tries.
      absl::MutexLock lock(&mutex_);
      const auto kept = channels_.find(endpoint);
      if (kept != channels_.end() && kept->second == channel) {
        channels_.erase(kept);
      }
      return AtEndpoint(endpoint, why);
    }
    state = channel->GetState(/*try_to_connect=*/true);
  }
  return absl::OkStatus();
}

absl::Status Caller::CallOne(const std::string& endpoint, absl::Time deadline,
                             CallKind kind, const OneCall& call) {
  std::shared_ptr<grpc::Channel> channel;
  const absl::Status connected = Connect(endpoint, deadline, channel);
  if (!connected.ok()) return connected;
  grpc::ClientContext context;
  context.set_deadline(absl::ToChronoTime(deadline));
  absl::Status status = FromGrpc(call(channel, context));
  if (status.ok() || ErrorInfoOf(status)) return status;
  if (absl::IsDeadlineExceeded(status)) {
    status = absl::DeadlineExceededError("connected, but no answer in time");
  }
  // No member has answered this: the connection broke, or time ran out.
  const std::string why = absl::StrCat(endpoint, ": ", status.message());
  if (absl::StrContains(why, "message larger than max")) {
    // gRPC has refused it, and would again.
    ErrorInfo info;
    info.kind = "BadArguments";
    info.zookeeper_code = -8;
    return MakeError(absl::StatusCode::kInvalidArgument, why, info);
  }
  if (kind == CallKind::kOnce) return UnknownOutcomeError(why);
  return AtEndpoint(endpoint, status);
}

absl::Status Caller::CallAny(absl::Time deadline, CallKind kind,
                             const OneCall& call) {
  absl::Duration pause = kPause;
  for (;;) {
    std::optional<absl::Status> answered;
    std::string unreachable;
    for (size_t i = 0; i < endpoints_.size(); ++i) {
      // A member that does not answer leaves time for those after it.
      const absl::Time now = absl::Now();
      const absl::Time until =
          now + (deadline - now) / static_cast<int64_t>(endpoints_.size() - i);
      std::string endpoint = endpoints_[i];
      absl::Status status = CallOne(endpoint, until, kind, call);
      for (int hop = 0; hop < kMaxHops; ++hop) {
        const std::optional<ErrorInfo> info = ErrorInfoOf(status);
        if (!info || info->kind != "NotLeader" ||
            info->leader_address.empty() || info->leader_address == endpoint) {
          break;
        }
        endpoint = info->leader_address;
        status = CallOne(endpoint, until, kind, call);
        if (!status.ok() && !ErrorInfoOf(status)) {
          status = absl::Status(
              status.code(),
              absl::StrCat(endpoints_[i],
                           " is up, but only the leader can answer: ",
                           status.message()));
        }
      }
      if (status.ok() || !MayHelpElsewhere(status)) return status;
      if (ErrorInfoOf(status)) {
        answered = status;
      } else {
        absl::StrAppend(&unreachable, unreachable.empty() ? "" : "; ",
                        status.message());
      }
    }
    if (!answered) {
      return absl::UnavailableError(
          absl::StrCat("no endpoint answered: ", unreachable));
    }
    if (!MayHelpLater(*answered) || absl::Now() + pause >= deadline) {
      return *answered;
    }
    absl::SleepFor(pause);
    pause = std::min(pause * 2, kLongestPause);
  }
}

}  // namespace quorate::client
