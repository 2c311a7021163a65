#include "coord/tree/ip_range.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

// The tree is pure and may not link the socket library, which has inet_pton().
namespace quorate::tree {
namespace {

// The 4 or 16 bytes of an address.
using Address = std::optional<std::string>;

struct Range {
  std::string address;
  size_t bits = 0;
};

// Digits only: no sign and no space, as SimpleAtoi would allow.
std::optional<size_t> ParseNumber(absl::string_view text, size_t max) {
  size_t value = 0;
  if (text.size() > 3 ||
      !std::all_of(text.begin(), text.end(), absl::ascii_isdigit) ||
      !absl::SimpleAtoi(text, &value) || value > max) {
    return std::nullopt;
  }
  return value;
}

Address ParseV4(absl::string_view text) {
  std::string bytes;
  for (const absl::string_view part : absl::StrSplit(text, '.')) {
    const std::optional<size_t> byte = ParseNumber(part, 255);
    if (!byte) return std::nullopt;
    bytes.push_back(static_cast<char>(*byte));
  }
  if (bytes.size() != 4) return std::nullopt;
  return bytes;
}

// Parses the hexadecimal groups on one side of "::".
Address ParseGroups(absl::string_view text) {
  std::string bytes;
  if (text.empty()) return bytes;
  for (const absl::string_view part : absl::StrSplit(text, ':')) {
    uint32_t group = 0;
    if (part.size() > 4 ||
        !std::all_of(part.begin(), part.end(), absl::ascii_isxdigit) ||
        !absl::SimpleHexAtoi(part, &group)) {
      return std::nullopt;
    }
    bytes.push_back(static_cast<char>(group >> 8));
    bytes.push_back(static_cast<char>(group));
  }
  return bytes;
}

Address ParseV6(absl::string_view text) {
  constexpr size_t kBytes = 16;
  const size_t gap = text.find("::");
  const bool has_gap = gap != absl::string_view::npos;
  const Address head = ParseGroups(text.substr(0, gap));
  const Address tail = ParseGroups(has_gap ? text.substr(gap + 2) : "");
  if (!head || !tail) return std::nullopt;
  const size_t given = head->size() + tail->size();
  if (has_gap ? given >= kBytes : given != kBytes) return std::nullopt;
  return *head + std::string(kBytes - given, '\0') + *tail;
}

Address ParseAddress(absl::string_view text) {
  return absl::StrContains(text, ':') ? ParseV6(text) : ParseV4(text);
}

std::optional<Range> ParseRange(absl::string_view text) {
  const size_t slash = text.find('/');
  const Address address = ParseAddress(text.substr(0, slash));
  if (!address) return std::nullopt;
  const size_t all_bits = 8 * address->size();
  if (slash == absl::string_view::npos) return Range{*address, all_bits};
  const std::optional<size_t> bits =
      ParseNumber(text.substr(slash + 1), all_bits);
  if (!bits) return std::nullopt;
  return Range{*address, *bits};
}

}  // namespace

bool IsIpRange(absl::string_view text) { return ParseRange(text).has_value(); }

bool IpRangeContains(absl::string_view range, absl::string_view address) {
  const std::optional<Range> granted = ParseRange(range);
  const Address bytes = ParseAddress(address);
  if (!granted || !bytes || bytes->size() != granted->address.size()) {
    return false;
  }
  for (size_t bit = 0; bit < granted->bits; ++bit) {
    const int difference = granted->address[bit / 8] ^ (*bytes)[bit / 8];
    if ((difference & (0x80 >> (bit % 8))) != 0) return false;
  }
  return true;
}

}  // namespace quorate::tree
