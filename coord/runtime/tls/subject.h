// The names by which a certificate knows its holder.

#ifndef QUORATE_COORD_RUNTIME_TLS_SUBJECT_H_
#define QUORATE_COORD_RUNTIME_TLS_SUBJECT_H_

#include <openssl/x509.h>

#include <cstddef>
#include <string>

#include "coord/runtime/tls/principal.h"

namespace quorate {

inline constexpr size_t kMaxSubjectBytes = 1024;  // the longest id in an ACL

// Reads the holder from a certificate, which need not be valid. Only the common
// name decides the role; see RoleMap.
Principal NamedBy(const X509& certificate);

// Returns what Java's X500Principal.getName() does, and so ZooKeeper.
std::string ToJavaForm(const X509_NAME& name);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_SUBJECT_H_
