#include "coord/runtime/tls/flags.h"

#include <cstdint>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"

namespace quorate {

void AddTlsFlags(Verb& verb, TlsFiles& files) {
  verb.Option("--tls-cert", &files.cert, "FILE",
              "Use TLS, with this certificate (PEM). Its common name, such as "
              "member:1 or operator:alice, decides what it may do.")
      .Option("--tls-key", &files.key, "FILE",
              "The private key of --tls-cert (PEM).")
      .Option("--tls-ca", &files.ca, "FILE",
              "The certificate authorities to trust (PEM). All three files are "
              "read again when they change.")
      .Option(
          "--tls-roles", &files.roles, "RULES",
          "Roles for certificates that would otherwise be clients, such as "
          "'member=DNS:*.q.example;operator=CN:alice'. Names are CN, DNS, IP "
          "or URI. member=host accepts the hosts of members' addresses, but "
          "never client:NAME. member=any accepts every certificate of the CA.");
}

void AddAllowPlaintextFlag(Verb& verb, bool& allows_plaintext) {
  verb.Flag("--tls-allow-plaintext", &allows_plaintext,
            "With --tls-cert: also serve callers without TLS, who may do "
            "everything, until the limit require_tls is set. Use it only to "
            "move a running ensemble to TLS.",
            /*negatable=*/true);
}

absl::StatusOr<std::shared_ptr<TlsSource>> OpenServerTls(const TlsFiles& files,
                                                         Role role,
                                                         uint64_t id) {
  ASSIGN_OR_RETURN(std::shared_ptr<TlsSource> source, TlsSource::Open(files));
  if (source == nullptr) return source;
  const auto credentials = source->current();
  if (const absl::Status valid = credentials->CheckServer(role); !valid.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat(files.cert, ": ", valid.message()));
  }
  if (id != 0) RETURN_IF_ERROR(CheckOwnCertificate(source.get(), id));
  return source;
}

absl::Status CheckOwnCertificate(const TlsSource* source, uint64_t id) {
  if (source == nullptr) return absl::OkStatus();
  const Principal own = source->current()->principal();
  if (own.MayHaveId(id)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "--tls-cert: expected the certificate of ", RoleName(own.role), ":", id,
      "; found that of ", own.ToString()));
}

}  // namespace quorate
