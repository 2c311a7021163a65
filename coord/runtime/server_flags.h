// The parts of the command line that coordd and brokerd have in common.

#ifndef QUORATE_COORD_RUNTIME_SERVER_FLAGS_H_
#define QUORATE_COORD_RUNTIME_SERVER_FLAGS_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/logger.h"

namespace quorate::server {

template <typename Settings>
struct FlagsResult {
  // If empty, the program prints `text` and exits.
  std::optional<Settings> settings;
  // The output of --help or --version, or a one-line error for stderr.
  std::string text;
  bool is_error = false;
};

// The upper bound of flags that are given in milliseconds: one day.
inline constexpr int64_t kMaxFlagMs = int64_t{24} * 60 * 60 * 1000;

// An InvalidArgument error that names the flag.
absl::Status FlagError(absl::string_view flag, absl::string_view reason);

class ServerFlags {
 public:
  ServerFlags(const std::string& program, const std::string& description,
              const std::string& footer);

  Verb& flags() { return line_.global(); }
  // Adds a flag that takes decimal digits. The help shows a positive default.
  Verb& AddNumber(const std::string& name, Number number,
                  const std::string& help);
  // Adds --config.
  void AddConfigOption(const std::string& help) { line_.AddConfigOption(help); }
  // Adds --listen, --advertise and --metrics; `listen` holds the default.
  void AddAddresses(std::string* listen);
  // Adds --log-level and --log-format.
  void AddLogging();

  // Parses the arguments, then calls `finish`, which checks `settings` and
  // fills in whatever the flags do not store there directly.
  template <typename Settings>
  FlagsResult<Settings> Parse(int argc, const char* const* argv,
                              Settings& settings,
                              const std::function<absl::Status()>& finish) {
    const absl::Status status = ParseAndFinish(argc, argv, finish);
    if (!status.ok()) return {{}, std::string(status.message()), true};
    if (!line_.help().empty()) return {{}, line_.help(), false};
    settings.log_level = ParseLogLevel(log_level_).value_or(LogLevel::kInfo);
    settings.log_format =
        log_format_ == "json" ? LogFormat::kJson : LogFormat::kText;
    return {std::move(settings), "", false};
  }

  // Checks and returns the address to advertise.
  absl::StatusOr<std::string> AdvertisedAddress(
      const std::string& listen) const;
  // Checks and returns the value of --metrics; empty if it is off.
  absl::StatusOr<std::string> MetricsAddress() const;

 private:
  absl::Status ParseAndFinish(int argc, const char* const* argv,
                              const std::function<absl::Status()>& finish);

  const std::string program_;
  CommandLine line_;
  std::string advertise_;
  std::string metrics_;
  std::string log_level_ = "info";
  std::string log_format_ = "text";
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_RUNTIME_SERVER_FLAGS_H_
