// Reads a whole number from a JSON file that a person or a template wrote.

#ifndef QUORATE_TOOLS_COMMON_WHOLE_NUMBER_H_
#define QUORATE_TOOLS_COMMON_WHOLE_NUMBER_H_

#include <cstdint>
#include <optional>

#include "coord/runtime/json.h"

namespace quorate::tools {

// Templates write 1 as "1" or 1.0 too. Returns nothing for any other value, and
// for an ambiguous one: "010" may be octal, and a large float may be rounded.
std::optional<int64_t> WholeNumberOf(const Json& json);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_WHOLE_NUMBER_H_
