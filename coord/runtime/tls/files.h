// TlsFiles: the three PEM files that secure a program's connections.

#ifndef QUORATE_COORD_RUNTIME_TLS_FILES_H_
#define QUORATE_COORD_RUNTIME_TLS_FILES_H_

#include <memory>
#include <string>

namespace quorate {

class TlsSource;

// All three, or none for plaintext. They are read again when they change.
struct TlsFiles {
  std::string cert = {};  // followed by its intermediate certificates, if any
  std::string key = {};
  std::string ca = {};  // one or more certificates to trust
  // Set in a server, whose clients must use only files that it has checked.
  std::shared_ptr<TlsSource> source = nullptr;
  // As --tls-roles, for servers whose common name has no role.
  std::string roles = {};
  std::string own_host = {};  // of a member, for the rule member=host

  bool empty() const { return cert.empty() && key.empty() && ca.empty(); }
  bool operator==(const TlsFiles&) const = default;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_FILES_H_
