// A leader cannot measure the lag of a member that is behind its log in memory,
// so it adds a placeholder that exceeds every limit. The API and JSON carry the
// sum, but no text may present it as a lag.

#ifndef QUORATE_COORD_BASE_UNKNOWN_LAG_H_
#define QUORATE_COORD_BASE_UNKNOWN_LAG_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace quorate {

inline constexpr uint64_t kUnknownLagRecords = 1'000'000;
inline constexpr uint64_t kUnknownLagBytes = uint64_t{1} << 40;

constexpr bool IsLagUnknown(uint64_t lag_bytes) {
  return lag_bytes >= kUnknownLagBytes;
}

// Returns the numbers of a refusal that are fit for printing.
inline std::vector<std::pair<std::string, int64_t>> WithoutUnknownLag(
    std::vector<std::pair<std::string, int64_t>> numbers) {
  const auto is_placeholder = [](const auto& number) {
    return number.first == "lag_bytes" &&
           IsLagUnknown(static_cast<uint64_t>(number.second));
  };
  if (std::any_of(numbers.begin(), numbers.end(), is_placeholder)) {
    std::erase_if(numbers, [](const auto& number) {
      return number.first == "lag_records" || number.first == "lag_bytes";
    });
  }
  return numbers;
}

}  // namespace quorate

#endif  // QUORATE_COORD_BASE_UNKNOWN_LAG_H_
