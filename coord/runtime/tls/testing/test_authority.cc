#include "coord/runtime/tls/testing/test_authority.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/check.h"

namespace quorate {

TestAuthority::TestAuthority()
    : directory_(std::filesystem::temp_directory_path() / "quorate-ca-XXXXXX"),
      authority_(
          MakeAuthority("test CA", absl::Now() + absl::Hours(24)).value()) {
  QUORATE_CHECK(mkdtemp(directory_.data()) != nullptr);
  std::ofstream(directory_ + "/ca.pem") << authority_.cert;
}

TestAuthority::~TestAuthority() { std::filesystem::remove_all(directory_); }

TlsFiles TestAuthority::Issue(const std::string& name,
                              absl::Duration valid_for) const {
  const CertificateAndKey issued =
      IssueCertificate(authority_, name, {"localhost", "127.0.0.1"},
                       absl::Now() + valid_for)
          .value();
  const std::string stem = directory_ + "/" + name;
  std::ofstream(stem + ".pem") << issued.cert;
  std::ofstream(stem + ".key") << issued.key;
  return {stem + ".pem", stem + ".key", directory_ + "/ca.pem"};
}

}  // namespace quorate
