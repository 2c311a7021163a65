// Makes arbitrary bytes safe to show on a terminal or a page.

#ifndef QUORATE_TOOLS_COMMON_PRINTABLE_H_
#define QUORATE_TOOLS_COMMON_PRINTABLE_H_

#include <cstddef>
#include <string>

#include "absl/strings/string_view.h"

namespace quorate::tools {

// On one line: control characters and bytes that are no UTF-8 as \n, \t, \\ or
// \x0f; cut behind `max_bytes`, with "...".
std::string Printable(absl::string_view bytes, size_t max_bytes = 1 << 20);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_PRINTABLE_H_
