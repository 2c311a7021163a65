#include "coord/runtime/tls/certificate_watcher.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"

namespace quorate {
namespace {

using server::LogLevel;

constexpr int64_t kPollMs = 1'000;
constexpr absl::Duration kLongestNotice = absl::Hours(30 * 24);
constexpr absl::Duration kWarningInterval = absl::Hours(1);

std::string ExpiryOf(const TlsCredentials& credentials) {
  return absl::FormatTime("%FT%TZ", credentials.expiry(), absl::UTCTimeZone());
}

absl::Status CheckRenewedServer(const TlsCredentials& old,
                                const TlsCredentials& renewed) {
  const Principal& self = old.principal();
  const Principal& named = renewed.principal();
  RETURN_IF_ERROR(renewed.CheckServer(self.role));
  if (named.id == self.id || named.has_any_id || self.has_any_id)
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("expected a certificate for ", self.ToString(),
                   "; found one for ", named.ToString()));
}

}  // namespace

CertificateWatcher::CertificateWatcher(std::shared_ptr<TlsSource> source,
                                       server::Logger& logger)
    : CertificateWatcher(std::move(source), &CheckRenewedServer, logger) {}

CertificateWatcher::CertificateWatcher(std::shared_ptr<TlsSource> source,
                                       Check check, server::Logger& logger)
    : source_(std::move(source)), check_(check), logger_(logger) {
  source_->StopRefreshing();
  timer_.Run([this] { Poll(); });
}

void CertificateWatcher::Poll() {
  const absl::Status reload = Reload();
  if (!reload.ok() && reload != last_reload_) {
    logger_.Log(LogLevel::kWarn,
                "the TLS files cannot be used; keeping the previous ones",
                {{"why", reload.message()}});
  }
  last_reload_ = reload;
  WarnOfExpiry();
  timer_.After(kPollMs, [this] { Poll(); });
}

absl::Status CertificateWatcher::Reload() {
  ASSIGN_OR_RETURN(const auto changed, source_->ReadChanged());
  if (changed == nullptr) return absl::OkStatus();
  RETURN_IF_ERROR(check_(*source_->current(), *changed));
  source_->Use(changed);
  next_warning_ = absl::InfinitePast();
  logger_.Log(LogLevel::kInfo, "loaded new TLS files",
              {{"expires", ExpiryOf(*changed)}});
  return absl::OkStatus();
}

void CertificateWatcher::WarnOfExpiry() {
  const auto credentials = source_->current();
  const absl::Time now = absl::Now();
  // Short-lived certificates are usually renewed after two thirds of their
  // life.
  const absl::Duration notice = std::min(
      kLongestNotice, (credentials->expiry() - credentials->issued()) / 4);
  if (now < credentials->expiry() - notice || now < next_warning_) return;
  const bool has_expired = now >= credentials->expiry();
  next_warning_ = now + kWarningInterval;
  if (!has_expired)
    next_warning_ = std::min(next_warning_, credentials->expiry());
  logger_.Log(has_expired ? LogLevel::kError : LogLevel::kWarn,
              has_expired
                  ? "the TLS certificate or its CA has expired; renew it"
                  : "the TLS certificate or its CA expires soon; renew it",
              {{"expires", ExpiryOf(*credentials)}});
}

}  // namespace quorate
