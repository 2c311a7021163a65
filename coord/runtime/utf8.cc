#include "coord/runtime/utf8.h"

#include <cstddef>
#include <string>

#include "absl/strings/string_view.h"
#include "utf8cpp/utf8.h"

namespace quorate {

size_t Utf8Length(absl::string_view text) {
  for (size_t length = 1; length <= 4 && length <= text.size(); ++length) {
    if (utf8::is_valid(text.begin(), text.begin() + length)) return length;
  }
  return 0;
}

std::string CleanUtf8(absl::string_view text, size_t max_bytes) {
  std::string clean;
  while (!text.empty()) {
    const size_t length = Utf8Length(text);
    const size_t taken = length == 0 ? 1 : length;
    if (clean.size() + taken > max_bytes) break;
    if (length == 0) {
      clean.push_back('?');
    } else {
      clean.append(text.data(), length);
    }
    text.remove_prefix(taken);
  }
  return clean;
}

}  // namespace quorate
