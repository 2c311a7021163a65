// Page: a report as one HTML page that needs nothing else: no network, no
// script. Made for a width of 1280 pixels.

#ifndef QUORATE_TOOLS_COMMON_PAGE_H_
#define QUORATE_TOOLS_COMMON_PAGE_H_

#include <string>

#include "absl/strings/string_view.h"

namespace quorate::tools {

// `style`: what its style sheet has beside that of all pages. `body` is markup.
std::string Page(absl::string_view title, absl::string_view style,
                 absl::string_view body);

// `inner` is markup.
std::string Element(absl::string_view tag, absl::string_view inner);
// A figure and what it means, as text; in <div class="tiles">.
std::string Tile(const std::string& value, absl::string_view words);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_PAGE_H_
