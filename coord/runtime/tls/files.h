// TlsFiles: the three PEM files that secure a program's connections.

#ifndef QUORATE_COORD_RUNTIME_TLS_FILES_H_
#define QUORATE_COORD_RUNTIME_TLS_FILES_H_

#include <string>

namespace quorate {

// All three, or none for plaintext. They are read again when they change.
struct TlsFiles {
  std::string cert = {};  // followed by its intermediate certificates, if any
  std::string key = {};
  std::string ca = {};  // one or more certificates to trust

  bool empty() const { return cert.empty() && key.empty() && ca.empty(); }
  bool operator==(const TlsFiles&) const = default;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_FILES_H_
