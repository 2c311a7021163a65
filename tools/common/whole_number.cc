#include "tools/common/whole_number.h"

#include <cmath>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/runtime/json.h"

namespace quorate::tools {

std::optional<int64_t> WholeNumberOf(const Json& json) {
  if (json.is_number_integer()) {
    const int64_t value = json.get<int64_t>();
    if (json.is_number_unsigned() && value < 0) return std::nullopt;
    return value;
  }
  if (json.is_number()) {
    constexpr double kFirstInexact = 0x1p53;
    const double value = json.get<double>();
    if (std::abs(value) >= kFirstInexact || value != std::floor(value))
      return std::nullopt;
    return static_cast<int64_t>(value);
  }
  if (!json.is_string()) return std::nullopt;
  const std::string text = json.get<std::string>();
  const absl::string_view digits =
      absl::StripSuffix(absl::StripAsciiWhitespace(text), ".0");
  int64_t value = 0;
  if (!absl::SimpleAtoi(digits, &value) || absl::StrCat(value) != digits)
    return std::nullopt;
  return value;
}

}  // namespace quorate::tools
