// A user's program, written against the headers and labels of release 0.2.0.
// Do not adapt it to a change: if it stops building, users' programs do too.
//
// Usage: tls_program MEMBER CERTIFICATE KEY CA
//
// Prints the data of /app.

#include <iostream>
#include <memory>
#include <type_traits>
#include <utility>

#include "tests/compatibility/installed_headers.inc"

static_assert(std::is_constructible_v<quorate::CertificateWatcher,
                                      std::shared_ptr<quorate::TlsSource>,
                                      quorate::server::Logger&>);

int main(int argc, char** argv) {
  QUORATE_CHECK(argc == 5);
  QUORATE_CHECK(quorate::DigestId("user:password").ok());
  quorate::client::SessionOptions options;
  options.endpoints = {argv[1]};
  options.tls = {.cert = argv[2], .key = argv[3], .ca = argv[4]};
  const auto session = quorate::client::Session::Open(std::move(options));
  QUORATE_CHECK(session.ok());
  const auto app = (*session)->GetData("/app");
  QUORATE_CHECK(app.ok());
  std::cout << app->data << '\n';
}
