// Reads Java's own format for key stores, JKS, without Java.

#ifndef QUORATE_TOOLS_ZOOKEEPER_JKS_H_
#define QUORATE_TOOLS_ZOOKEEPER_JKS_H_

#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "tools/zookeeper/key_store.h"

namespace quorate::tools::zk {

inline constexpr absl::string_view kJksMagic = "\xfe\xed\xfe\xed";

// Returns the first key and all certificates. As in Java, the certificates can
// be read without a password. Local: it is damaged, or the password is wrong.
absl::StatusOr<KeyStore> ParseJks(absl::string_view bytes,
                                  const std::string& password);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_JKS_H_
