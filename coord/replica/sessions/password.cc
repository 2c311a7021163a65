#include "coord/replica/sessions/password.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <cstdint>
#include <string>

#include "absl/strings/match.h"
#include "coord/base/check.h"
#include "coord/tree/txn/txn.h"

namespace quorate::replica {
namespace {

// Not valid UTF-8, so no password that is text begins with it.
constexpr absl::string_view kHashTag = "\xffQH1";

}  // namespace

std::string HashPassword(absl::string_view password) {
  unsigned char sum[EVP_MAX_MD_SIZE];
  const int hashed = EVP_Digest(password.data(), password.size(), sum, nullptr,
                                EVP_sha256(), nullptr);
  QUORATE_CHECK(hashed == 1);
  std::string hash(kHashTag);
  hash.append(reinterpret_cast<const char*>(sum),
              tree::kSessionPasswordBytes - kHashTag.size());
  return hash;
}

bool IsPasswordHash(absl::string_view stored) {
  return absl::StartsWith(stored, kHashTag);
}

std::string HashOfStored(const std::string& stored) {
  return IsPasswordHash(stored) ? stored : HashPassword(stored);
}

std::string RevokedPassword() {
  std::string hash(kHashTag);
  hash.resize(tree::kSessionPasswordBytes, '\0');
  return hash;
}

// ZooKeeper takes the first bytes of a java.util.Random that it seeds with the
// id and a constant. Java's specification fixes that generator.
std::string DerivedPassword(tree::SessionId id) {
  constexpr uint64_t kZooKeeperSecret = 0xb3415c00;
  constexpr uint64_t kMultiplier = 0x5deece66d;
  constexpr uint64_t kIncrement = 11;
  uint64_t state =
      static_cast<uint64_t>(id.value) ^ kZooKeeperSecret ^ kMultiplier;
  std::string password;
  while (password.size() < tree::kSessionPasswordBytes) {
    state = state * kMultiplier + kIncrement;
    for (int shift = 16; shift < 48; shift += 8) {
      password.push_back(static_cast<char>(state >> shift));
    }
  }
  return password;
}

bool PasswordMatches(tree::SessionId id, const std::string& stored,
                     absl::string_view password) {
  if (absl::StartsWith(stored, kDerivedTag) && password == DerivedPassword(id))
    return true;
  const std::string expected = HashOfStored(stored);
  const std::string found = HashPassword(password);
  return expected.size() == found.size() &&
         CRYPTO_memcmp(expected.data(), found.data(), found.size()) == 0;
}

}  // namespace quorate::replica
