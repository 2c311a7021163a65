#include "broker/server/tls_requirement.h"

#include <cstdint>
#include <functional>
#include <utility>

#include "coord/base/status_macros.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::broker {
namespace {

constexpr int64_t kPollMs = 1'000;
constexpr int64_t kRetryMs = 250;
constexpr int kFailuresBeforeWarning = 20;

}  // namespace

TlsRequirement::TlsRequirement(client::AdminOptions options,
                               server::Logger& logger,
                               std::function<void(bool)> on_answer)
    : options_(std::move(options)),
      logger_(logger),
      on_answer_(std::move(on_answer)),
      endpoints_(options_.endpoints) {
  timer_.Run([this] { Poll(); });
}

void TlsRequirement::Poll() {
  const absl::Status asked = Ask();
  failures_ = asked.ok() ? 0 : failures_ + 1;
  if (!asked.ok()) admin_ = nullptr;
  if (failures_ == kFailuresBeforeWarning) {
    logger_.Log(server::LogLevel::kWarn,
                "cannot learn whether the ensemble requires TLS",
                {{"why", asked.message()}});
  }
  timer_.After(asked.ok() ? kPollMs : kRetryMs, [this] { Poll(); });
}

absl::Status TlsRequirement::Ask() {
  if (admin_ == nullptr) {
    client::AdminOptions one = options_;
    one.endpoints = {endpoints_[turn_++ % endpoints_.size()]};
    ASSIGN_OR_RETURN(admin_, client::AdminClient::Create(std::move(one)));
  }
  ASSIGN_OR_RETURN(const auto answer, admin_->Members());
  // Any other member may lag.
  if (!answer.from_leader() ||
      answer.ensemble_id() != options_.pin.ensemble_id) {
    return absl::UnavailableError(
        "no leader of this broker's ensemble answers");
  }
  endpoints_ = options_.endpoints;
  for (const auto& member : answer.members())
    endpoints_.push_back(member.address());
  on_answer_(answer.limits().require_tls());
  return absl::OkStatus();
}

}  // namespace quorate::broker
