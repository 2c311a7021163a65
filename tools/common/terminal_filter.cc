#include "tools/common/terminal_filter.h"

#include <atomic>
#include <cstddef>
#include <ostream>
#include <random>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/runtime/utf8.h"

namespace quorate::tools {
namespace {

std::atomic<int> active_filters = 0;

// Precedes each trusted control character. It is random, so that data cannot
// contain it.
const std::string& Marker() {
  static const std::string* const marker = [] {
    std::random_device random;
    return new std::string(absl::StrFormat("\x1b%08x%08x", random(), random()));
  }();
  return *marker;
}

std::string Escape(absl::string_view bytes) {
  std::string text;
  while (!bytes.empty()) {
    const bool trusted = absl::ConsumePrefix(&bytes, Marker());
    const size_t length = Utf8Length(bytes);
    const absl::string_view character =
        bytes.substr(0, length == 0 ? 1 : length);
    bytes.remove_prefix(character.size());
    const bool stays = trusted || character == "\n" || character == "\t";
    if (!stays && (length == 0 || character < " ")) {
      absl::StrAppendFormat(&text, "\\x%02x",
                            static_cast<unsigned char>(character[0]));
    } else if (!stays && character >= "\x7f" && character < "\xc2\xa0") {
      // JSON strings may contain these control characters, and stay valid so.
      absl::StrAppendFormat(&text, "\\u%04x",
                            static_cast<unsigned char>(character.back()));
    } else {
      absl::StrAppend(&text, character);
    }
  }
  return text;
}

}  // namespace

TerminalFilter::TerminalFilter(std::ostream& stream, bool is_terminal)
    : stream_(stream), terminal_(stream.rdbuf()) {
  if (!is_terminal) return;
  stream.rdbuf(this);
  ++active_filters;
}

TerminalFilter::~TerminalFilter() {
  if (stream_.rdbuf() != this) return;
  stream_.rdbuf(terminal_);
  --active_filters;
}

std::string TerminalFilter::Trusted(absl::string_view sequence) {
  std::string marked;
  for (const char byte : sequence) {
    if (active_filters > 0 && absl::ascii_iscntrl(byte)) marked += Marker();
    marked += byte;
  }
  return marked;
}

std::streamsize TerminalFilter::xsputn(const char* bytes,
                                       std::streamsize size) {
  const std::string text = Escape({bytes, static_cast<size_t>(size)});
  const auto text_size = static_cast<std::streamsize>(text.size());
  return terminal_->sputn(text.data(), text_size) == text_size ? size : 0;
}

TerminalFilter::int_type TerminalFilter::overflow(int_type byte) {
  if (byte == traits_type::eof()) return traits_type::not_eof(byte);
  const char character = traits_type::to_char_type(byte);
  return xsputn(&character, 1) == 1 ? byte : traits_type::eof();
}

}  // namespace quorate::tools
