// A CA and the certificates that it issues, as files in a directory. Only their
// owner can read the keys.

#ifndef QUORATE_TOOLS_COMMON_CERTIFICATE_FILES_H_
#define QUORATE_TOOLS_COMMON_CERTIFICATE_FILES_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/runtime/tls/files.h"

namespace quorate::tools {

inline constexpr absl::Duration kAuthorityLifetime = absl::Hours(24 * 3650);
inline constexpr absl::Duration kCertificateLifetime = absl::Hours(24 * 365);

// For "member:1": member-1.pem, member-1.key and ca.pem in `directory`.
TlsFiles CertificateFiles(const std::string& directory,
                          const std::string& name);

// Creates `directory` if it is missing. Refuses to replace a CA or its key.
absl::Status InitAuthority(const std::string& directory,
                           absl::Duration lifetime = kAuthorityLifetime);

// Replaces earlier files of that name. See IssueCertificate().
absl::StatusOr<TlsFiles> IssueFiles(
    const std::string& directory, const std::string& name,
    const std::vector<std::string>& hosts,
    absl::Duration lifetime = kCertificateLifetime);

// Returns the host names and IP addresses in that file, if it can be read.
std::vector<std::string> HostsIn(const std::string& certificate);

// As flags of coordd, brokerd or quorate; none for empty files.
std::vector<std::string> TlsArguments(const TlsFiles& files);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_CERTIFICATE_FILES_H_
