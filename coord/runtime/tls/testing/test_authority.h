// TestAuthority: a CA in a temporary directory.

#ifndef QUORATE_COORD_RUNTIME_TLS_TESTING_TEST_AUTHORITY_H_
#define QUORATE_COORD_RUNTIME_TLS_TESTING_TEST_AUTHORITY_H_

#include <string>

#include "absl/time/time.h"
#include "coord/runtime/tls/authority.h"
#include "coord/runtime/tls/files.h"

namespace quorate {

class TestAuthority {
 public:
  TestAuthority();
  ~TestAuthority();

  TestAuthority(const TestAuthority&) = delete;
  TestAuthority& operator=(const TestAuthority&) = delete;

  // The same name replaces its files. A negative time makes an expired one.
  TlsFiles Issue(const std::string& name,
                 absl::Duration valid_for = absl::Hours(1)) const;

 private:
  std::string directory_;
  CertificateAndKey authority_;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_TESTING_TEST_AUTHORITY_H_
