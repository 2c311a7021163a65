#include "coord/runtime/tls/role_map.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace quorate {
namespace {

constexpr char kHost[] = "host";
constexpr char kAny[] = "any";

// A star stands for a part of one label of a host name, or segment of a URI.
bool MatchesPattern(absl::string_view name, absl::string_view pattern) {
  const size_t star = pattern.find('*');
  if (star == pattern.npos) return name == pattern;
  return absl::ConsumePrefix(&name, pattern.substr(0, star)) &&
         absl::ConsumeSuffix(&name, pattern.substr(star + 1)) &&
         !name.empty() && name.find_first_of("./") == name.npos;
}

bool NamesHost(const std::string& name, const std::string& host) {
  return name == "DNS:" + absl::AsciiStrToLower(host) || name == "IP:" + host;
}

}  // namespace

absl::StatusOr<RoleMap> RoleMap::Parse(absl::string_view text) {
  RoleMap map;
  for (const absl::string_view rule :
       absl::StrSplit(text, ';', absl::SkipWhitespace())) {
    const auto error = [rule](absl::string_view expected) {
      return absl::InvalidArgumentError(
          absl::StrCat("--tls-roles: expected ", expected, "; found \"",
                       absl::Utf8SafeCEscape(rule), "\""));
    };
    const std::pair<absl::string_view, absl::string_view> sides =
        absl::StrSplit(rule, absl::MaxSplits('=', 1));
    const absl::string_view role = absl::StripAsciiWhitespace(sides.first);
    const bool has_id = absl::StrContains(role, ':');
    const Principal named =
        Principal::Named(absl::StrCat(role, has_id ? "" : ":1"), "");
    if (role != "client" &&
        named.role < (has_id ? Role::kBroker : Role::kOperator)) {
      return error(
          "member, broker, operator, monitor, client, member:ID or broker:ID "
          "before the \"=\"");
    }
    std::string pattern(absl::StripAsciiWhitespace(sides.second));
    const std::pair<std::string, std::string> name =
        absl::StrSplit(pattern, absl::MaxSplits(':', 1));
    const std::string kind = absl::AsciiStrToUpper(name.first);
    if ((pattern != kHost && pattern != kAny) || role != "member") {
      if ((kind != "CN" && kind != "DNS" && kind != "IP" && kind != "URI") ||
          name.second.empty() || std::ranges::count(pattern, '*') > 1) {
        return error(
            "member=host, member=any, or a name after CN:, DNS:, IP: or URI: "
            "with at most "
            "one *");
      }
      pattern = absl::StrCat(
          kind, ":",
          kind == "DNS" ? absl::AsciiStrToLower(name.second) : name.second);
    }
    if (absl::StrContains(pattern, '=') && kind != "CN" && kind != "URI")
      return error("\";\" between two rules");
    if (kind == "IP" && absl::StrContains(pattern, '/'))
      return error("one address after IP:, or a * for one of its parts");
    Rule parsed = {named.role, {}, std::move(pattern)};
    if (has_id) parsed.id = named.id;
    if (const std::string why = map.WhatOverrides(parsed); !why.empty())
      return error(absl::StrCat("a rule that can apply, but ", why));
    map.rules_.push_back(std::move(parsed));
  }
  return map;
}

std::string RoleMap::WhatOverrides(const Rule& rule) const {
  if (absl::string_view name = rule.pattern;
      absl::ConsumePrefix(&name, "CN:")) {
    const Principal named =
        Principal::Named(absl::StrReplaceAll(name, {{"*", "1"}}), "");
    if (named.role != Role::kClient &&
        (named.role != rule.role || rule.id.value_or(named.id) != named.id)) {
      return "no rule changes the role that a common name states (to shut such "
             "a certificate out, replace the CA)";
    }
  }
  for (const Rule& earlier : rules_) {
    if (earlier.pattern != kAny &&
        !MatchesPattern(rule.pattern, earlier.pattern))
      continue;
    if (earlier.role == rule.role && earlier.id == rule.id) break;
    return "an earlier one matches the same certificates (put the narrower "
           "rule first)";
  }
  return "";
}

Principal RoleMap::Apply(Principal holder,
                         absl::Span<const std::string> member_hosts) const {
  if (holder.role != Role::kClient) return holder;
  // An application may run on a member's host, and have its name.
  const bool calls_itself_client =
      std::ranges::any_of(holder.names, [](const std::string& name) {
        return absl::StartsWith(name, "CN:client:");
      });
  for (const Rule& rule : rules_) {
    if (rule.pattern == kHost && calls_itself_client) continue;
    const auto matches = [&](const std::string& name) {
      if (rule.pattern != kHost) return MatchesPattern(name, rule.pattern);
      return std::ranges::any_of(member_hosts, [&](const std::string& host) {
        return NamesHost(name, host);
      });
    };
    if (rule.pattern != kAny && std::ranges::none_of(holder.names, matches))
      continue;
    holder.role = rule.role;
    holder.id = rule.id.value_or(0);
    holder.has_any_id = !rule.id && rule.role >= Role::kBroker;
    if (rule.id) holder.name = absl::StrCat(*rule.id);
    break;
  }
  return holder;
}

}  // namespace quorate
