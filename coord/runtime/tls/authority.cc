#include "coord/runtime/tls/authority.h"

#include <arpa/inet.h>
#include <openssl/bn.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509v3.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/tls/openssl.h"
#include "coord/runtime/tls/principal.h"

namespace quorate {
namespace {

using Extensions = std::vector<std::pair<int, std::string>>;

constexpr absl::Duration kClockSkew = absl::Minutes(5);
constexpr int kSerialBits = 127;

absl::StatusOr<std::string> AlternativeName(const std::string& host) {
  in6_addr address;
  if (inet_pton(AF_INET, host.c_str(), &address) == 1 ||
      inet_pton(AF_INET6, host.c_str(), &address) == 1)
    return "IP:" + host;
  if (!host.empty() &&
      absl::AsciiStrToLower(host).find_first_not_of(
          "abcdefghijklmnopqrstuvwxyz0123456789.-_*") == std::string::npos)
    return "DNS:" + host;
  return absl::InvalidArgumentError(absl::StrCat(
      "expected a host name or an IP address, without a port; found \"",
      absl::CHexEscape(host), "\""));
}

// Without an issuer, the certificate signs itself.
absl::StatusOr<CertificateAndKey> Sign(const std::string& name,
                                       absl::Time expiry,
                                       const Extensions& extensions,
                                       X509* issuer, EVP_PKEY* issuer_key) {
  const openssl::Key key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  const openssl::Certificate owned(X509_new());
  X509* const made = owned.get();
  if (X509_NAME_add_entry_by_NID(
          X509_get_subject_name(made), NID_commonName, MBSTRING_UTF8,
          reinterpret_cast<const unsigned char*>(name.data()),
          static_cast<int>(name.size()), -1, 0) != 1) {
    ERR_clear_error();
    return absl::InvalidArgumentError(
        absl::StrCat("expected a name of 1 to 64 characters; found \"",
                     absl::CHexEscape(name), "\""));
  }
  if (issuer == nullptr) {
    issuer = made;
    issuer_key = key.get();
  }
  const openssl::Owned<BIGNUM, BN_free> serial(BN_new());
  bool ok = key != nullptr && X509_set_version(made, X509_VERSION_3) == 1 &&
            BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ONE,
                    BN_RAND_BOTTOM_ANY) == 1 &&
            BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(made)) !=
                nullptr &&
            ASN1_TIME_set(X509_getm_notBefore(made),
                          absl::ToTimeT(absl::Now() - kClockSkew)) != nullptr &&
            ASN1_TIME_set(X509_getm_notAfter(made), absl::ToTimeT(expiry)) !=
                nullptr &&
            X509_set_issuer_name(made, X509_get_subject_name(issuer)) == 1 &&
            X509_set_pubkey(made, key.get()) == 1;
  X509V3_CTX context = {};
  X509V3_set_ctx(&context, issuer, made, nullptr, nullptr, 0);
  for (const auto& [kind, value] : extensions) {
    const openssl::Owned<X509_EXTENSION, X509_EXTENSION_free> extension(
        X509V3_EXT_nconf_nid(nullptr, &context, kind, value.c_str()));
    ok = ok && extension != nullptr &&
         X509_add_ext(made, extension.get(), -1) == 1;
  }
  // No digest is named, so that the issuer's key chooses one that it can use.
  if (ok && X509_sign(made, issuer_key, nullptr) > 0)
    return CertificateAndKey{openssl::ToPem(*made), openssl::ToPem(*key)};
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return absl::InternalError(absl::StrCat("cannot make a certificate: ",
                                          absl::NullSafeStringView(reason)));
}

}  // namespace

absl::StatusOr<CertificateAndKey> MakeAuthority(const std::string& name,
                                                absl::Time expiry) {
  return Sign(name, expiry,
              {{NID_basic_constraints, "critical,CA:TRUE"},
               {NID_key_usage, "critical,keyCertSign,cRLSign"},
               {NID_subject_key_identifier, "hash"}},
              nullptr, nullptr);
}

absl::StatusOr<CertificateAndKey> IssueCertificate(
    const CertificateAndKey& authority, const std::string& name,
    const std::vector<std::string>& hosts, absl::Time expiry) {
  const std::vector<openssl::Certificate> issuers =
      openssl::ParseCertificates(authority.cert);
  const openssl::Key key = openssl::ParseKey(authority.key);
  if (issuers.empty() || key == nullptr ||
      X509_check_ca(issuers.front().get()) == 0 ||
      X509_check_private_key(issuers.front().get(), key.get()) != 1) {
    ERR_clear_error();
    return absl::InvalidArgumentError(
        "expected a CA's certificate and its unencrypted key, both in PEM "
        "form");
  }
  // Servers that share a wildcard name get their role from --tls-roles.
  bool is_server = Principal::Named(name, "").role >= Role::kBroker;
  for (const std::string& host : hosts) is_server |= host.starts_with("*.");
  Extensions extensions = {
      {NID_basic_constraints, "critical,CA:FALSE"},
      {NID_key_usage, "critical,digitalSignature"},
      {NID_ext_key_usage, is_server ? "serverAuth,clientAuth" : "clientAuth"},
      {NID_subject_key_identifier, "hash"},
      {NID_authority_key_identifier, "keyid,issuer"}};
  std::vector<std::string> names;
  for (const std::string& host : hosts) {
    ASSIGN_OR_RETURN(names.emplace_back(), AlternativeName(host));
  }
  if (!names.empty())
    extensions.emplace_back(NID_subject_alt_name, absl::StrJoin(names, ","));
  return Sign(name, expiry, extensions, issuers.front().get(), key.get());
}

}  // namespace quorate
