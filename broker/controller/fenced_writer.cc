#include "broker/controller/fenced_writer.h"

#include <optional>
#include <utility>

#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"

namespace quorate::broker {
namespace {

// Whether a multi has failed at its first op, which checks the epoch.
bool IsFencedOff(const absl::Status& status) {
  const std::optional<client::ErrorInfo> info = client::ErrorInfoOf(status);
  return info && !info->op_codes.empty() && info->op_codes.front() < 0 &&
         (info->kind == "BadVersion" || info->kind == "NoNode");
}

}  // namespace

FencedWriter::FencedWriter(Leadership leadership, client::Session& session)
    : leadership_(std::move(leadership)), session_(session) {}

client::Multi FencedWriter::WithFence(std::vector<client::MultiOp> ops) const {
  ops.insert(ops.begin(),
             client::Check{kControllerEpochPath, leadership_.fence_version});
  return {std::move(ops)};
}

absl::StatusOr<client::WriteResult> FencedWriter::Write(
    std::vector<client::MultiOp> ops) {
  absl::StatusOr<client::WriteResult> written =
      session_.Write(WithFence(std::move(ops)));
  if (IsFencedOff(written.status())) Depose("another controller was elected");
  return written;
}

absl::Status FencedWriter::CheckOffice() {
  if (is_deposed()) return absl::OkStatus();
  const absl::StatusOr<client::Data> office = session_.GetData(kControllerPath);
  if (!office.ok() && !client::IsError(office.status(), "NoNode")) {
    return office.status();
  }
  if (!office.ok() || office->stat.czxid != token().token.czxid) {
    Depose("/broker/controller no longer belongs to this broker");
  }
  return absl::OkStatus();
}

absl::Status FencedWriter::StepDown(const char* reason) {
  RETURN_IF_ERROR(Write({client::Delete{kControllerPath}}).status());
  has_stepped_down_ = true;
  Depose(reason);
  return absl::OkStatus();
}

void FencedWriter::Depose(const char* reason) {
  if (deposed_reason_ == nullptr) deposed_reason_ = reason;
}

const char* FencedWriter::deposed_reason() const {
  if (deposed_reason_ != nullptr) return deposed_reason_;
  const client::SessionState state = session_.state();
  const bool has_ended = state == client::SessionState::kExpired ||
                         state == client::SessionState::kClosed;
  return has_ended ? "the session is over" : nullptr;
}

}  // namespace quorate::broker
