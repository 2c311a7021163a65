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

FencedWriter::FencedWriter(Leadership leadership, client::Session& session,
                           std::function<void()> wake)
    : leadership_(std::move(leadership)),
      session_(session),
      wake_(std::move(wake)) {}

client::Multi FencedWriter::WithFence(std::vector<client::MultiOp> ops) const {
  ops.insert(ops.begin(),
             client::Check{kControllerEpochPath, leadership_.fence_version});
  return {std::move(ops)};
}

absl::StatusOr<client::WriteResult> FencedWriter::Write(
    std::vector<client::MultiOp> ops) {
  absl::StatusOr<client::WriteResult> written =
      session_.Write(WithFence(std::move(ops)));
  verdict_->Record(written.status());
  return written;
}

void FencedWriter::AsyncWrite(std::vector<client::MultiOp> ops,
                              client::Callback<client::WriteResult> done) {
  session_.AsyncWrite(
      WithFence(std::move(ops)),
      [verdict = verdict_, wake = wake_,
       done = std::move(done)](absl::StatusOr<client::WriteResult> written) {
        verdict->Record(written.status());
        if (!written.ok()) wake();
        done(std::move(written));
      });
}

void FencedWriter::Verdict::Record(const absl::Status& written) {
  if (IsFencedOff(written)) deposed_reason = "the controller epoch has changed";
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
  verdict_->deposed_reason = reason;
}

const char* FencedWriter::deposed_reason() const {
  if (const char* reason = verdict_->deposed_reason) return reason;
  const client::SessionState state = session_.state();
  const bool has_ended = state == client::SessionState::kExpired ||
                         state == client::SessionState::kClosed;
  return has_ended ? "the session is over" : nullptr;
}

}  // namespace quorate::broker
