#include "coord/zookeeper/kerberos_names.h"

#include <cstddef>
#include <memory>
#include <optional>
#include <regex>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "coord/tree/acl.h"

namespace quorate::zookeeper {
namespace {

// Java's patterns are ECMAScript's, except that \Q and \E quote a text. Throws
// std::regex_error.
std::regex CompileJavaPattern(absl::string_view java) {
  std::string pattern;
  bool is_quoted = false;
  while (!java.empty()) {
    if (absl::ConsumePrefix(&java, is_quoted ? "\\E" : "\\Q")) {
      is_quoted = !is_quoted;
      continue;
    }
    const size_t size = !is_quoted && java[0] == '\\' ? 2 : 1;
    if (is_quoted && absl::ascii_ispunct(java[0])) pattern += '\\';
    absl::StrAppend(&pattern, java.substr(0, size));
    java = absl::ClippedSubstr(java, size);
  }
  return std::regex(pattern);
}

absl::Status MalformedRule(const std::string& rest) {
  return absl::InvalidArgumentError(absl::StrCat(
      "expected DEFAULT or RULE:[N:FORMAT](PATTERN)s/FROM/TO/g; found \"",
      absl::CHexEscape(absl::StripAsciiWhitespace(rest).substr(0, 100)), "\""));
}

}  // namespace

struct KerberosNames::Rule {
  // `parts` are the realm, the name and perhaps the host.
  std::optional<std::string> Apply(
      const std::vector<std::string>& parts) const {
    if (parts.size() != components + 1) return std::nullopt;
    const std::string text = absl::StrReplaceAll(
        format, {{"$0", parts[0]}, {"$1", parts[1]}, {"$2", parts.back()}});
    if (match && !std::regex_match(text, *match)) return std::nullopt;
    if (!from) return text;
    return std::regex_replace(text, *from, to,
                              repeats
                                  ? std::regex_constants::format_default
                                  : std::regex_constants::format_first_only);
  }

  size_t components = 0;
  std::string format;
  std::optional<std::regex> match;
  std::optional<std::regex> from;
  std::string to;
  bool repeats = false;
};

absl::StatusOr<KerberosNames> KerberosNames::Parse(const NamingOptions& options,
                                                   std::string default_realm) {
  const std::regex syntax(
      R"(\s*(?:DEFAULT|RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?)"
      R"((?:s/([^/]*)/([^/]*)/(g)?)?)\s*)");
  KerberosNames names;
  names.options_ = options;
  names.default_realm_ = std::move(default_realm);
  std::smatch found;
  for (std::string rest = options.rules; !rest.empty();
       rest = found.suffix().str()) {
    if (!std::regex_search(rest, found, syntax,
                           std::regex_constants::match_continuous)) {
      return MalformedRule(rest);
    }
    if (!found[1].matched) {
      names.rules_.push_back(nullptr);
      continue;
    }
    const auto rule = std::make_shared<Rule>();
    if (!absl::SimpleAtoi(found.str(1), &rule->components))
      return MalformedRule(rest);
    rule->format = found.str(2);
    rule->to = absl::StrReplaceAll(found.str(5), {{"$0", "$&"}, {"\\$", "$$"}});
    rule->repeats = found[6].matched;
    try {
      if (found[3].matched) rule->match = CompileJavaPattern(found.str(3));
      if (found[4].matched) rule->from = CompileJavaPattern(found.str(4));
    } catch (const std::regex_error&) {
      return MalformedRule(rest);
    }
    names.rules_.push_back(rule);
  }
  return names;
}

absl::StatusOr<std::string> KerberosNames::NameOf(
    const std::string& principal) const {
  const std::vector<std::string> sides = absl::StrSplit(principal, '@');
  std::vector<std::string> parts = absl::StrSplit(sides.front(), '/');
  // With escaped characters, two principals could get one name.
  if (sides.size() != 2 || parts.size() > 2 || parts.front().empty() ||
      principal.find('\\') != principal.npos ||
      principal.size() > tree::kMaxAclIdBytes) {
    return absl::UnauthenticatedError(absl::StrCat(
        "expected a principal NAME[/HOST]@REALM without escaped characters; "
        "found ",
        absl::CHexEscape(principal.substr(0, 100))));
  }
  const std::string& realm = sides.back();
  parts.insert(parts.begin(), realm);
  std::optional<std::string> name;
  for (const auto& rule : rules_) {
    if (rule != nullptr) {
      name = rule->Apply(parts);
    } else if (realm == default_realm_) {
      name = parts[1];
    }
    if (name) break;
  }
  if (!name || name->find_first_of("/@") != name->npos) return principal;
  if (parts.size() == 3 && !options_.removes_host) *name += "/" + parts[2];
  if (!options_.removes_realm) *name += "@" + realm;
  return *name;
}

}  // namespace quorate::zookeeper
