#include "coord/runtime/units.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"

namespace quorate {
namespace {

struct TimeUnit {
  const char* names;
  absl::Duration length;
};
// Lower case only: some programs take "M" for months, and others for minutes.
constexpr TimeUnit kTimeUnits[] = {
    {"ns", absl::Nanoseconds(1)},
    {"us", absl::Microseconds(1)},
    {"ms msec millisecond milliseconds", absl::Milliseconds(1)},
    {"s sec secs second seconds", absl::Seconds(1)},
    {"m min mins minute minutes", absl::Minutes(1)},
    {"h hr hrs hour hours", absl::Hours(1)},
    {"d day days", absl::Hours(24)},
    {"w week weeks", absl::Hours(24 * 7)}};

// Longer than any use, and close to an overflow as nanoseconds.
constexpr absl::Duration kLongestTime = absl::Hours(24 * 366 * 100);

// Removes the longest prefix of bytes that match, and the blanks after it.
template <typename Matches>
absl::string_view Take(absl::string_view& text, Matches matches) {
  const absl::string_view taken = text.substr(
      0, std::find_if_not(text.begin(), text.end(), matches) - text.begin());
  text = absl::StripLeadingAsciiWhitespace(text.substr(taken.size()));
  return taken;
}

std::optional<double> TakeNumber(absl::string_view& text) {
  const absl::string_view digits =
      Take(text, [](char c) { return absl::ascii_isdigit(c) || c == '.'; });
  double number = 0;
  if (!absl::SimpleAtod(digits, &number)) return std::nullopt;
  return number;
}

std::optional<absl::Duration> TakeTimeUnit(absl::string_view& text) {
  const absl::string_view word = Take(text, absl::ascii_isalpha);
  for (const TimeUnit& unit : kTimeUnits) {
    for (const absl::string_view name : absl::StrSplit(unit.names, ' ')) {
      if (name == word) return unit.length;
    }
  }
  return std::nullopt;
}

std::optional<absl::Duration> ParseTimeWithUnits(absl::string_view text) {
  absl::Duration sum;
  do {
    const std::optional<double> number = TakeNumber(text);
    const std::optional<absl::Duration> unit = TakeTimeUnit(text);
    if (!number || !unit) return std::nullopt;
    sum += *unit * *number;
  } while (!text.empty());
  if (sum > kLongestTime) return std::nullopt;
  return sum;
}

std::optional<int64_t> ParseMilliseconds(absl::string_view text) {
  const std::optional<absl::Duration> time = ParseTimeWithUnits(text);
  if (!time || *time % absl::Milliseconds(1) != absl::ZeroDuration()) {
    return std::nullopt;
  }
  return absl::ToInt64Milliseconds(*time);
}

std::optional<double> BytesIn(const std::string& unit) {
  if (unit == "b" || unit == "byte" || unit == "bytes") return 1;
  if (unit.empty()) return std::nullopt;
  const size_t prefix = absl::string_view("kmgt").find(unit[0]);
  if (prefix == absl::string_view::npos) return std::nullopt;
  const std::string rest = unit.substr(1);
  if (rest == "b") return std::pow(1000, prefix + 1);
  if (rest.empty() || rest == "i" || rest == "ib") {
    return std::pow(1024, prefix + 1);
  }
  return std::nullopt;
}

std::optional<int64_t> ParseSize(absl::string_view text) {
  const std::optional<double> number = TakeNumber(text);
  const std::optional<double> unit = BytesIn(absl::AsciiStrToLower(text));
  // Above 2^53 a double is not exact.
  if (!number || !unit || *number * *unit > 0x1p53) return std::nullopt;
  return std::llround(*number * *unit);
}

}  // namespace

std::optional<absl::Duration> ParseTime(absl::string_view text) {
  double seconds = 0;
  if (!absl::SimpleAtod(text, &seconds)) {
    return ParseTimeWithUnits(absl::StripPrefix(text, "+"));
  }
  if (!(seconds >= 0) || absl::Seconds(seconds) > kLongestTime) {
    return std::nullopt;
  }
  return absl::Seconds(seconds);
}

Unit UnitOfName(absl::string_view name) {
  if (absl::EndsWith(name, "-ms") || absl::EndsWith(name, "_ms")) {
    return Unit::kMilliseconds;
  }
  return absl::EndsWithIgnoreCase(name, "bytes") ? Unit::kBytes : Unit::kNone;
}

std::optional<int64_t> ParseQuantity(absl::string_view text, Unit unit) {
  int64_t number = 0;
  if (std::all_of(text.begin(), text.end(), absl::ascii_isdigit) &&
      absl::SimpleAtoi(text, &number)) {
    return number;
  }
  if (unit == Unit::kMilliseconds) return ParseMilliseconds(text);
  if (unit == Unit::kBytes) return ParseSize(text);
  return std::nullopt;
}

absl::string_view DescribeQuantity(Unit unit) {
  if (unit == Unit::kMilliseconds) {
    return "a number of milliseconds (or a time such as 10s)";
  }
  if (unit == Unit::kBytes) {
    return "a number of bytes (or a size such as 64MiB)";
  }
  return "a whole number";
}

}  // namespace quorate
