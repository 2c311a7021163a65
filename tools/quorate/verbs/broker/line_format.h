// LineFormat: turns the lines of produce's input into records, and notices
// where the result is probably not what was meant. Not thread-safe.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_LINE_FORMAT_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_LINE_FORMAT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace quorate::tools {

// The value of --key-separator, in which \t stands for a tab.
std::string ParseKeySeparator(const std::string& text);

class LineFormat {
 public:
  struct Parts {
    std::optional<std::string> key;
    std::string value;
  };

  // An empty `key_separator` means that lines have no keys.
  explicit LineFormat(const std::string& key_separator)
      : separator_(ParseKeySeparator(key_separator)) {}

  // Drops a byte order mark before the first line, and keeps all other bytes.
  // Returns a Usage error if the first line is in UTF-16.
  absl::StatusOr<Parts> Split(std::string line);

  // About the lines so far.
  std::vector<std::string> Warnings() const;

 private:
  struct Lines {
    int64_t count = 0;
    int64_t first = 0;
  };
  void Count(Lines& lines) const;

  const std::string separator_;
  int64_t number_ = 0;
  Lines without_key_;
  Lines with_carriage_return_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_LINE_FORMAT_H_
