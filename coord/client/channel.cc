#include "coord/client/channel.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "coord/client/error_detail.h"
#include "coord/runtime/address_book.h"
#include "coord/runtime/grpc/channel.h"
#include "coord/runtime/resolve.h"
#include "grpc/grpc.h"
#include "grpc/support/time.h"
#include "grpcpp/alarm.h"
#include "grpcpp/channel.h"
#include "grpcpp/support/channel_arguments.h"
#include "grpcpp/support/status.h"

namespace quorate::client {
namespace {

// Keeps a channel that nobody uses any more until its attempt to connect is
// decided. gRPC before 1.52 forgets to close a connection whose channel goes
// while the server, being stopped or cut off, has not said its first word
// (https://github.com/grpc/grpc/pull/32071).
class Abandoned {
 public:
  static void Keep(std::shared_ptr<grpc::Channel> channel) {
    (new Abandoned(std::move(channel)))->Look();
  }

 private:
  static constexpr int64_t kLookMs = 200;

  explicit Abandoned(std::shared_ptr<grpc::Channel> channel)
      : channel_(std::move(channel)) {}

  void Look() {
    if (channel_->GetState(/*try_to_connect=*/false) !=
        GRPC_CHANNEL_CONNECTING) {
      delete this;
      return;
    }
    const gpr_timespec next =
        gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                     gpr_time_from_millis(kLookMs, GPR_TIMESPAN));
    alarm_.Set(next, [this](bool) { Look(); });
  }

  const std::shared_ptr<grpc::Channel> channel_;
  grpc::Alarm alarm_;
};

struct Used {
  explicit Used(std::shared_ptr<grpc::Channel> c) : channel(std::move(c)) {}
  ~Used() { Abandoned::Keep(std::move(channel)); }
  Used(const Used&) = delete;
  Used& operator=(const Used&) = delete;

  std::shared_ptr<grpc::Channel> channel;
};

}  // namespace

std::shared_ptr<grpc::Channel> NewChannel(const std::string& endpoint,
                                          grpc::ChannelArguments arguments,
                                          const TlsCredentials* tls,
                                          ChannelKind kind,
                                          DeletedName deleted) {
  const AddressBook::Addresses resolved =
      AddressBook::Get()
          .Await(endpoint, AddressBook::kFreshMs, deleted)
          .value_or(AddressBook::Addresses());
  auto used = std::make_shared<Used>(
      MakeResolvedChannel(endpoint, resolved, kind, tls, std::move(arguments)));
  grpc::Channel* const channel = used->channel.get();
  return std::shared_ptr<grpc::Channel>(std::move(used), channel);
}

absl::Status FromGrpc(const grpc::Status& status) {
  return StatusOfCall(static_cast<int32_t>(status.error_code()),
                      status.error_message(), status.error_details());
}

}  // namespace quorate::client
