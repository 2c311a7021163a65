// With ZOO_ENABLE_AUTH, Bitnami's image reserves the top of a new tree for its
// users. Here, the members found their ensemble from such a tree, so that it is
// never open.

#ifndef QUORATE_TOOLS_IMAGE_PROTECTED_ROOT_H_
#define QUORATE_TOOLS_IMAGE_PROTECTED_ROOT_H_

#include <set>
#include <string>

#include "absl/status/status.h"

namespace quorate::tools::image {

// Replaces `directory` by a dataDir of ZooKeeper that holds this tree. `users`
// are SASL names. Returns an error if the files cannot be written.
absl::Status WriteProtectedRoot(const std::set<std::string>& users,
                                const std::string& directory);

}  // namespace quorate::tools::image

#endif  // QUORATE_TOOLS_IMAGE_PROTECTED_ROOT_H_
