#include "tools/zookeeper/key_store.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>
#include <openssl/x509.h>

#include <string>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/tls/openssl.h"
#include "tools/cluster/process.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/jks.h"
#include "tools/zookeeper/scratch_directory.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {
namespace {

absl::StatusOr<KeyStore> ParsePemStore(const std::string& text, BIO& input,
                                       std::string password) {
  KeyStore store;
  for (const openssl::Certificate& each : openssl::ParseCertificates(text))
    store.certificates += openssl::ToPem(*each);
  store.is_plain_pem = !absl::StrContains(text, "ENCRYPTED");
  if (!absl::StrContains(text, "PRIVATE KEY")) return store;
  const openssl::Key key(
      PEM_read_bio_PrivateKey(&input, nullptr, nullptr, password.data()));
  if (key == nullptr)
    return LocalError("its key is damaged, or the password is wrong");
  store.key = openssl::ToPem(*key);
  return store;
}

absl::StatusOr<KeyStore> ParsePkcs12Store(BIO& input,
                                          const std::string& password) {
  const openssl::Owned<PKCS12, PKCS12_free> file(
      d2i_PKCS12_bio(&input, nullptr));
  if (file == nullptr)
    return LocalError("expected PEM or PKCS 12; convert it with keytool");
  // Java 8 encrypts certificates with RC2.
  const openssl::Owned<OSSL_PROVIDER, OSSL_PROVIDER_unload> legacy(
      OSSL_PROVIDER_try_load(nullptr, "legacy", /*retain_fallbacks=*/1));
  EVP_PKEY* key = nullptr;
  X509* own = nullptr;
  STACK_OF(X509)* others = nullptr;
  if (PKCS12_parse(file.get(), password.c_str(), &key, &own, &others) != 1)
    return LocalError("it is damaged, or the password is wrong or missing");
  KeyStore store;
  if (key != nullptr) store.key = openssl::ToPem(*openssl::Key(key));
  if (own != nullptr)
    store.certificates = openssl::ToPem(*openssl::Certificate(own));
  while (X509* next = sk_X509_shift(others))
    store.certificates += openssl::ToPem(*openssl::Certificate(next));
  sk_X509_free(others);
  return store;
}

// Writes the store as PKCS 12, and returns the password of that copy.
absl::StatusOr<std::string> ConvertJceks(const std::string& path,
                                         const std::string& password,
                                         const std::string& copy) {
  // A trust store can be read without its password. keytool then asks for it,
  // and finds its input empty. It insists on one for the copy.
  std::string copy_password = password.empty() ? "private" : password;
  std::vector<std::string> arguments = {"keytool",
                                        "-importkeystore",
                                        "-noprompt",
                                        "-srckeystore",
                                        path,
                                        "-destkeystore",
                                        copy,
                                        "-deststoretype",
                                        "PKCS12",
                                        "-deststorepass:env",
                                        "STORE_PASSWORD"};
  if (!password.empty())
    arguments.insert(arguments.end(), {"-srcstorepass:env", "STORE_PASSWORD"});
  RETURN_IF_ERROR(
      ChildProcess::Run({.executable = "/usr/bin/env",
                         .arguments = arguments,
                         .environment = {"STORE_PASSWORD=" + copy_password},
                         .log_path = copy + ".log"},
                        absl::Minutes(2)));
  return copy_password;
}

}  // namespace

absl::StatusOr<KeyStore> ReadKeyStore(const std::string& path,
                                      const std::string& password) {
  ASSIGN_OR_RETURN(const std::string bytes, ReadFile(path, kMaxSettingsBytes));
  if (absl::StartsWith(bytes, "\xce\xce\xce\xce")) {
    ASSIGN_OR_RETURN(const auto scratch, ScratchDirectory::Create());
    const std::string copy = scratch->path() + "/store.p12";
    const auto copy_password = ConvertJceks(path, password, copy);
    if (copy_password.ok()) return ReadKeyStore(copy, *copy_password);
    return LocalError(absl::StrCat(
        copy_password.status().message(),
        "; convert the store with `keytool -importkeystore -srckeystore ",
        Printable(path), " -destkeystore store.p12 -deststoretype PKCS12`"));
  }
  const absl::Cleanup clear_errors = [] { ERR_clear_error(); };
  const openssl::Owned<BIO, BIO_free> input(
      BIO_new_mem_buf(bytes.data(), static_cast<int>(bytes.size())));
  absl::StatusOr<KeyStore> store = absl::StartsWith(bytes, kJksMagic)
                                       ? ParseJks(bytes, password)
                                   : absl::StrContains(bytes, "-----BEGIN ")
                                       ? ParsePemStore(bytes, *input, password)
                                       : ParsePkcs12Store(*input, password);
  if (store.ok() && !store->certificates.empty()) return store;
  return LocalError(absl::StrCat(
      Printable(path), ": ",
      store.ok() ? "expected certificates; found none, or a damaged one"
                 : store.status().message()));
}

}  // namespace quorate::tools::zk
