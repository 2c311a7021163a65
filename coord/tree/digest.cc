#include "coord/tree/digest.h"

#include <cstdint>

#include "absl/strings/string_view.h"
#include "coord/base/xxh3.h"

namespace quorate::tree {

uint64_t HashBytes(absl::string_view bytes) {
  return XXH3_64bits(bytes.data(), bytes.size());
}

}  // namespace quorate::tree
