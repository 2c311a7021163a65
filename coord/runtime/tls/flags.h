// --tls-cert, --tls-key and --tls-ca, alike in all programs.

#ifndef QUORATE_COORD_RUNTIME_TLS_FLAGS_H_
#define QUORATE_COORD_RUNTIME_TLS_FLAGS_H_

#include <cstdint>
#include <memory>

#include "absl/status/statusor.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/tls/credentials.h"
#include "coord/runtime/tls/files.h"
#include "coord/runtime/tls/principal.h"

namespace quorate {

void AddTlsFlags(Verb& verb, TlsFiles& files);

// Adds --tls-allow-plaintext, which only servers have.
void AddAllowPlaintextFlag(Verb& verb, bool& allows_plaintext);

// Opens a server's files and checks that they are valid for `role`, and for
// `id` unless that is 0. Returns null for empty `files`.
absl::StatusOr<std::shared_ptr<TlsSource>> OpenServerTls(const TlsFiles& files,
                                                         Role role,
                                                         uint64_t id);

// For a server that learns its id from its directory. `source` may be null.
absl::Status CheckOwnCertificate(const TlsSource* source, uint64_t id);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_FLAGS_H_
