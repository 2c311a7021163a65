// CertificateWatcher: picks up a server's renewed files, and warns before its
// certificate expires. It has a thread of its own, because it reads the disk.

#ifndef QUORATE_COORD_RUNTIME_TLS_CERTIFICATE_WATCHER_H_
#define QUORATE_COORD_RUNTIME_TLS_CERTIFICATE_WATCHER_H_

#include <memory>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/tls/credentials.h"

namespace quorate {

class CertificateWatcher {
 public:
  // Returns why renewed files must not be used.
  using Check = absl::Status (*)(const TlsCredentials& old,
                                 const TlsCredentials& renewed);

  // `logger` must outlive the watcher. Without a check, renewed files must be
  // for the same member or broker.
  CertificateWatcher(std::shared_ptr<TlsSource> source, server::Logger& logger);
  CertificateWatcher(std::shared_ptr<TlsSource> source, Check check,
                     server::Logger& logger);

  const TlsSource& source() const { return *source_; }

 private:
  void Poll();
  absl::Status Reload();
  void WarnOfExpiry();

  const std::shared_ptr<TlsSource> source_;
  const Check check_;
  server::Logger& logger_;
  absl::Status last_reload_;
  absl::Time next_warning_ = absl::InfinitePast();
  Executor timer_{1};  // last, so that it stops first
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_CERTIFICATE_WATCHER_H_
