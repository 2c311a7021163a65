#include "broker/server/tls_requirement.h"

#include <cstdint>
#include <functional>
#include <utility>

#include "proto/coord/v1/admin.pb.h"

namespace quorate::broker {
namespace {

constexpr int64_t kPollMs = 1'000;

}  // namespace

TlsRequirement::TlsRequirement(client::AdminOptions options,
                               std::function<void(bool)> on_answer)
    : options_(std::move(options)), on_answer_(std::move(on_answer)) {
  timer_.Run([this] { Poll(); });
}

void TlsRequirement::Poll() {
  timer_.After(kPollMs, [this] { Poll(); });
  if (admin_ == nullptr)
    admin_ = client::AdminClient::Create(options_).value_or(nullptr);
  if (admin_ == nullptr) return;
  const auto members = admin_->Members();
  if (!members.ok() || members->ensemble_id() != options_.pin.ensemble_id)
    return;
  // A member that lags must not reopen the port.
  const bool required = members->limits().require_tls();
  if (required || members->from_leader()) on_answer_(required);
}

}  // namespace quorate::broker
