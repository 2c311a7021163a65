#include "tools/zookeeper/plan.h"

#include <netdb.h>

#include <array>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"

namespace quorate::tools::zk {
namespace {

constexpr char kHidden[] = "(hidden)";

// The quotes of a configuration file know no escapes.
void AppendQuoted(std::string* out, const std::string& value) {
  const char* quote = absl::StrContains(value, '"') ? "'" : "\"";
  absl::StrAppend(out, quote, value, quote);
}

}  // namespace

void Plan::Set(absl::string_view source, const std::string& name,
               const std::string& value, bool is_secret) {
  if (value.find_first_of("\r\n\0", 0, 3) != value.npos ||
      (absl::StrContains(value, '"') && absl::StrContains(value, '\''))) {
    return Add(Verdict::kBreaks, name,
               "coordd.conf cannot hold a value with a line break or with both "
               "kinds of quotes; change the value");
  }
  auto flag = std::ranges::find(flags, name, &Flag::name);
  if (flag == flags.end()) flag = flags.insert(flag, {name, {}, is_secret});
  flag->values.push_back(value);
  if (source.empty()) return;
  Add(Verdict::kCarried, source,
      absl::StrCat(name, " = ", is_secret ? kHidden : value));
}

std::string Plan::Get(const std::string& name) const {
  const auto flag = std::ranges::find(flags, name, &Flag::name);
  return flag == flags.end() ? "" : flag->values.front();
}

std::string Plan::Config(bool shows_secrets) const {
  std::string text =
      "# Written by `quorate zookeeper convert`; `man coordd` lists all "
      "flags.\n";
  for (const Flag& flag : flags) {
    const std::string values =
        flag.is_secret && !shows_secrets
            ? kHidden
            : absl::StrJoin(flag.values, ", ", AppendQuoted);
    absl::StrAppend(&text, flag.name, " = ",
                    flag.values.size() > 1 ? "[" + values + "]" : values, "\n");
  }
  return text;
}

std::string Plan::AddFile(absl::string_view suffix, std::string content,
                          bool is_secret) {
  files.push_back(
      {absl::StrCat(absl::StripSuffix(options.out, ".conf"), suffix),
       std::move(content), is_secret});
  return files.back().path;
}

std::string ResolveHost(const std::string& host) {
  addrinfo* found = nullptr;
  if (getaddrinfo(host.c_str(), nullptr, nullptr, &found) != 0) return "";
  std::set<std::pair<bool, std::string>> addresses;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    std::array<char, NI_MAXHOST> text = {};
    if (getnameinfo(each->ai_addr, each->ai_addrlen, text.data(), text.size(),
                    nullptr, 0, NI_NUMERICHOST) == 0) {
      addresses.emplace(each->ai_family != AF_INET, text.data());
    }
  }
  freeaddrinfo(found);
  return addresses.empty() ? "" : addresses.begin()->second;
}

std::string AbsolutePath(const std::string& path) {
  std::error_code ignored;
  std::filesystem::path absolute;
  // A ".." stays, because what it means depends on symbolic links.
  for (const auto& part : std::filesystem::absolute(path, ignored)) {
    if (!part.empty() && part != ".") absolute /= part;
  }
  return absolute.string();
}

}  // namespace quorate::tools::zk
