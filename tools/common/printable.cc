#include "tools/common/printable.h"

#include <cstdint>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "coord/runtime/utf8.h"

namespace quorate::tools {

std::string Printable(absl::string_view bytes, size_t max_bytes) {
  const bool cut = bytes.size() > max_bytes;
  bytes = bytes.substr(0, max_bytes);
  std::string text;
  while (!bytes.empty()) {
    const size_t length = Utf8Length(bytes);
    const uint8_t first = static_cast<uint8_t>(bytes[0]);
    // U+0080 to U+009F are control characters too.
    const bool control =
        first < 0x20 || first == 0x7f ||
        (first == 0xc2 && length == 2 && static_cast<uint8_t>(bytes[1]) < 0xa0);
    if (first == '\n') {
      text += "\\n";
    } else if (first == '\t') {
      text += "\\t";
    } else if (first == '\\') {
      text += "\\\\";
    } else if (length == 0 || control) {
      absl::StrAppendFormat(&text, "\\x%02x", first);
    } else {
      absl::StrAppend(&text, bytes.substr(0, length));
      bytes.remove_prefix(length);
      continue;
    }
    bytes.remove_prefix(1);
  }
  return cut ? text + "..." : text;
}

}  // namespace quorate::tools
