// Settings: a ZooKeeper server's zoo.cfg and JVM flags. Taking a setting
// removes it, so that the report can list those that nothing has converted.
//
// Not thread-safe.

#ifndef QUORATE_TOOLS_ZOOKEEPER_SETTINGS_H_
#define QUORATE_TOOLS_ZOOKEEPER_SETTINGS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "tools/zookeeper/java_syntax.h"

namespace quorate::tools::zk {

inline constexpr size_t kMaxSettingsBytes = size_t{1} << 20;

// Errors name the file.
absl::StatusOr<Properties> ReadProperties(const std::string& path);

// Usage: `setting` should name a file with a password, but its value is neither
// a file nor a path such as /run/secrets/x. It may be the password itself, so
// the message leaves it out.
absl::Status CheckPasswordFile(absl::string_view setting,
                               const std::string& value);

// Returns `text` in a form that is safe to print.
std::string Printable(absl::string_view text);

class Settings {
 public:
  using Value = std::optional<std::string>;

  Settings(Properties file, Properties jvm)
      : file_(std::move(file)), jvm_(jvm), all_jvm_(std::move(jvm)) {}

  // A key that only zoo.cfg can set.
  Value Take(const std::string& key);
  // Usage: the value is not a whole number.
  absl::StatusOr<int32_t> TakeNumber(const std::string& key, int32_t otherwise);
  bool TakeBool(const std::string& key, bool otherwise = false);
  // All such keys that begin with `prefix`.
  Properties TakeAll(absl::string_view prefix);

  // The system property zookeeper.KEY, which the key in zoo.cfg overrides.
  Value TakeProperty(const std::string& key);
  bool TakeBoolProperty(const std::string& key);
  // All such properties that begin with `prefix`, without "zookeeper.".
  Properties TakeProperties(absl::string_view prefix);

  // A system property that only the JVM's flags can set.
  Value TakeJvmFlag(const std::string& name);
  // Replaces each ${NAME} by that flag. Returns nullopt if one is not set.
  Value Expand(absl::string_view text) const;

  // The keys that are left, and the names of ZooKeeper's flags after "-D".
  std::vector<std::string> Remaining() const;

 private:
  Properties file_;
  Properties jvm_;
  const Properties all_jvm_;
};

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_SETTINGS_H_
