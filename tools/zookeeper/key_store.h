// Reads a Java key store or trust store, in PEM, PKCS 12 or JKS form.

#ifndef QUORATE_TOOLS_ZOOKEEPER_KEY_STORE_H_
#define QUORATE_TOOLS_ZOOKEEPER_KEY_STORE_H_

#include <string>

#include "absl/status/statusor.h"

namespace quorate::tools::zk {

struct KeyStore {
  std::string certificates;   // in PEM form; the key's own comes first
  std::string key;            // in PEM form and not encrypted; empty: none
  bool is_plain_pem = false;  // coordd can read the store itself
};

// The content decides the form, as Java reads PKCS 12 under the type JKS too.
// Only JCEKS needs Java's keytool on the PATH.
absl::StatusOr<KeyStore> ReadKeyStore(const std::string& path,
                                      const std::string& password);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_KEY_STORE_H_
