#include "tools/zookeeper/jks.h"

#include <openssl/crypto.h>
#include <openssl/pkcs12.h>
#include <openssl/sha.h>
#include <openssl/x509.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/runtime/tls/openssl.h"
#include "tools/common/failure.h"

namespace quorate::tools::zk {
namespace {

constexpr size_t kHashBytes = SHA_DIGEST_LENGTH;

// Reads big-endian fields. After the end of the input, all are empty or zero.
class JksReader {
 public:
  explicit JksReader(absl::string_view input) : rest_(input) {}

  absl::string_view Take(size_t size) {
    ok_ = ok_ && size <= rest_.size();
    const absl::string_view taken = rest_.substr(0, ok_ ? size : 0);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  uint32_t Number(size_t size = 4) {
    uint32_t number = 0;
    for (const char byte : Take(size))
      number = number << 8 | static_cast<uint8_t>(byte);
    return number;
  }
  absl::string_view Bytes() { return Take(Number()); }
  void SkipText() { Take(Number(2)); }
  bool ok() const { return ok_; }

 private:
  absl::string_view rest_;
  bool ok_ = true;
};

template <typename T>
T* FromDer(T* (*parse)(T**, const unsigned char**, long),
           absl::string_view der) {
  const auto* next = reinterpret_cast<const unsigned char*>(der.data());
  return parse(nullptr, &next, static_cast<long>(der.size()));
}

std::string Sha1Of(const std::string& input) {
  std::string hash(kHashBytes, '\0');
  SHA1(reinterpret_cast<const unsigned char*>(input.data()), input.size(),
       reinterpret_cast<unsigned char*>(hash.data()));
  return hash;
}

std::string ToUtf16BigEndian(const std::string& text) {
  int size = 0;
  unsigned char* wide = OPENSSL_utf82uni(text.c_str(), -1, nullptr, &size);
  if (wide == nullptr) return "";
  std::string bytes(wide, wide + size - 2);  // without the terminator
  OPENSSL_free(wide);
  return bytes;
}

// A protected key is a salt, the key XORed with a chain of hashes, and a
// checksum. Returns it in PEM form, or "".
std::string UnprotectKey(absl::string_view der, const std::string& secret) {
  const openssl::Owned<X509_SIG, X509_SIG_free> wrapper(
      FromDer(d2i_X509_SIG, der));
  if (wrapper == nullptr) return "";
  const ASN1_OCTET_STRING* octets = nullptr;
  X509_SIG_get0(wrapper.get(), nullptr, &octets);
  const unsigned char* begin = ASN1_STRING_get0_data(octets);
  const std::string data(begin, begin + ASN1_STRING_length(octets));
  if (data.size() < 2 * kHashBytes) return "";
  std::string mask = data.substr(0, kHashBytes);
  std::string plain = data.substr(kHashBytes, data.size() - 2 * kHashBytes);
  for (size_t i = 0; i < plain.size(); ++i) {
    if (i % kHashBytes == 0) mask = Sha1Of(absl::StrCat(secret, mask));
    plain[i] = static_cast<char>(plain[i] ^ mask[i % kHashBytes]);
  }
  if (!absl::EndsWith(data, Sha1Of(secret + plain))) return "";
  const openssl::Key key(FromDer(d2i_AutoPrivateKey, plain));
  return key == nullptr ? "" : openssl::ToPem(*key);
}

}  // namespace

absl::StatusOr<KeyStore> ParseJks(absl::string_view bytes,
                                  const std::string& password) {
  constexpr uint32_t kVersion = 2;
  constexpr uint32_t kKeyEntry = 1;
  constexpr char kChecksumSalt[] = "Mighty Aphrodite";
  const absl::Status damaged =
      LocalError("it is damaged, or the password is wrong");
  if (bytes.size() < kHashBytes) return damaged;
  const absl::string_view body = bytes.substr(0, bytes.size() - kHashBytes);
  const std::string secret = ToUtf16BigEndian(password);
  if (!password.empty() &&
      !absl::EndsWith(bytes, Sha1Of(absl::StrCat(secret, kChecksumSalt, body))))
    return damaged;
  JksReader reader(body);
  if (reader.Take(kJksMagic.size()) != kJksMagic || reader.Number() != kVersion)
    return damaged;
  KeyStore store;
  std::string others;
  for (uint32_t left = reader.Number(); left > 0 && reader.ok(); --left) {
    const bool has_key = reader.Number() == kKeyEntry;
    reader.SkipText();             // the alias
    reader.Take(sizeof(int64_t));  // the time
    const std::string key = has_key ? UnprotectKey(reader.Bytes(), secret) : "";
    const bool is_own = !key.empty() && store.key.empty();
    if (is_own) store.key = key;
    for (uint32_t chain = has_key ? reader.Number() : 1; chain > 0; --chain) {
      reader.SkipText();  // the type
      const openssl::Certificate next(FromDer(d2i_X509, reader.Bytes()));
      if (next == nullptr) return damaged;
      (is_own ? store.certificates : others) += openssl::ToPem(*next);
    }
  }
  if (!reader.ok()) return damaged;
  store.certificates += others;
  return store;
}

}  // namespace quorate::tools::zk
