#include "tools/zookeeper/settings.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/utf8.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools::zk {
namespace {

constexpr absl::string_view kPropertyPrefix = "zookeeper.";

Settings::Value Extract(Properties& properties, const std::string& key) {
  const auto node = properties.extract(key);
  return node ? Settings::Value(node.mapped()) : std::nullopt;
}

Properties ExtractAll(Properties& properties, absl::string_view prefix) {
  Properties taken;
  auto next = properties.lower_bound(std::string(prefix));
  while (next != properties.end() && absl::StartsWith(next->first, prefix))
    taken.insert(properties.extract(next++));
  return taken;
}

}  // namespace

absl::StatusOr<Properties> ReadProperties(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string bytes, ReadFile(path, kMaxSettingsBytes));
  absl::StatusOr<Properties> properties = ParseProperties(bytes);
  if (properties.ok()) return properties;
  return UsageError(absl::StrCat(path, ": ", properties.status().message()));
}

absl::Status CheckPasswordFile(absl::string_view setting,
                               const std::string& value) {
  const bool is_path = value.starts_with('/') &&
                       value.find_first_of("/.", 1) != std::string::npos;
  if (is_path || FileExists(value)) return absl::OkStatus();
  return UsageError(absl::StrCat(
      setting,
      ": expected the name of a file, but cannot find one; the value is "
      "not shown, because it may be a password"));
}

std::string Printable(absl::string_view text) {
  constexpr size_t kMaxBytes = 200;
  return absl::Utf8SafeCHexEscape(CleanUtf8(text, kMaxBytes));
}

Settings::Value Settings::Take(const std::string& key) {
  return Extract(file_, key);
}

absl::StatusOr<int32_t> Settings::TakeNumber(const std::string& key,
                                             int32_t otherwise) {
  const Value text = Take(key);
  if (!text) return otherwise;
  if (int32_t number = 0; absl::SimpleAtoi(*text, &number)) return number;
  return UsageError(absl::StrCat(key, ": expected a whole number; found \"",
                                 Printable(*text), "\""));
}

bool Settings::TakeBool(const std::string& key, bool otherwise) {
  const Value text = Take(key);
  return text ? absl::EqualsIgnoreCase(*text, "true") : otherwise;
}

Properties Settings::TakeAll(absl::string_view prefix) {
  return ExtractAll(file_, prefix);
}

Settings::Value Settings::TakeProperty(const std::string& key) {
  const Value flag = TakeJvmFlag(absl::StrCat(kPropertyPrefix, key));
  const Value line = Take(key);
  return line ? line : flag;
}

bool Settings::TakeBoolProperty(const std::string& key) {
  return absl::EqualsIgnoreCase(TakeProperty(key).value_or(""), "true");
}

Properties Settings::TakeProperties(absl::string_view prefix) {
  Properties taken = TakeAll(prefix);
  for (const auto& [name, value] :
       ExtractAll(jvm_, absl::StrCat(kPropertyPrefix, prefix))) {
    taken.emplace(name.substr(kPropertyPrefix.size()), value);
  }
  return taken;
}

Settings::Value Settings::TakeJvmFlag(const std::string& name) {
  return Extract(jvm_, name);
}

Settings::Value Settings::Expand(absl::string_view text) const {
  std::string expanded;
  while (true) {
    const size_t begin = text.find("${");
    const size_t end = text.find('}', begin);
    if (end == text.npos) return absl::StrCat(expanded, text);
    const std::string name(text.substr(begin + 2, end - begin - 2));
    const auto flag = all_jvm_.find(name);
    if (flag == all_jvm_.end() && name != "/") return std::nullopt;
    absl::StrAppend(&expanded, text.substr(0, begin),
                    name == "/" ? name : flag->second);
    text.remove_prefix(end + 1);
  }
}

std::vector<std::string> Settings::Remaining() const {
  std::vector<std::string> names;
  for (const auto& [key, value] : file_) names.push_back(key);
  for (const auto& [name, value] : jvm_) {
    if (absl::StartsWith(name, kPropertyPrefix) ||
        absl::StartsWith(name, "znode.")) {
      names.push_back("-D" + name);
    }
  }
  return names;
}

}  // namespace quorate::tools::zk
