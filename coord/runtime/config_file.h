// The syntax of a configuration file:
//
//   # A comment; one may also begin with a semicolon.
//   dir = "/var/lib/quorate"   # Quotes are optional, and know no escapes.
//   limit = ["dead_ms=5s", "min_voters=3"]
//
// Neither a TOML nor an INI library reads all the files that CLI11 accepted,
// and CLI11 itself cuts quoted values at "#" and does not count lines.

#ifndef QUORATE_COORD_RUNTIME_CONFIG_FILE_H_
#define QUORATE_COORD_RUNTIME_CONFIG_FILE_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace quorate {

struct ConfigEntry {
  int line = 0;  // from 1
  std::string name;
  std::vector<std::string> values;  // none for a name alone
};

// Takes the result of DecodeText(). Errors are InvalidArgument and begin with
// "line N: ".
absl::StatusOr<std::vector<ConfigEntry>> ParseConfigFile(
    absl::string_view text);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_CONFIG_FILE_H_
