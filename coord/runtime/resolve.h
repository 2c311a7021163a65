// Resolves a name that stands for several servers.

#ifndef QUORATE_COORD_RUNTIME_RESOLVE_H_
#define QUORATE_COORD_RUNTIME_RESOLVE_H_

#include <string>
#include <vector>

namespace quorate {

// Returns the addresses of `endpoint`, a HOST:PORT, if it has several of one
// family; a single server often has one of each. Returns none if the name
// cannot be resolved. Blocks.
std::vector<std::string> EachServerOf(const std::string& endpoint);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_RESOLVE_H_
