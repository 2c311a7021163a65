// Times and sizes as people write them. Pure functions.

#ifndef QUORATE_COORD_RUNTIME_UNITS_H_
#define QUORATE_COORD_RUNTIME_UNITS_H_

#include <cstdint>
#include <optional>

#include "absl/strings/string_view.h"
#include "absl/time/time.h"

namespace quorate {

// Parses "300ms", "1h30m", "7d", "2 weeks", or a number of seconds. Returns
// nullopt for anything else, and for a time below zero or above 100 years.
std::optional<absl::Duration> ParseTime(absl::string_view text);

// What a whole number counts.
enum class Unit { kNone, kMilliseconds, kBytes };

// The unit that a setting's name ends in, as in --election-ms or max_lag_bytes.
Unit UnitOfName(absl::string_view name);

// Parses decimal digits, or converts a time ("10s") or a size ("64MiB", "1 GB")
// to `unit`. kB, MB, GB and TB are powers of 1000; KiB, Ki, K and so on are
// powers of 1024. Returns nullopt for anything else, for a fraction of a
// millisecond, and for a result that does not fit.
std::optional<int64_t> ParseQuantity(absl::string_view text, Unit unit);

// Describes what ParseQuantity() accepts, for an error message.
absl::string_view DescribeQuantity(Unit unit);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_UNITS_H_
