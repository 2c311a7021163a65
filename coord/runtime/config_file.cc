#include "coord/runtime/config_file.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"

namespace quorate {
namespace {

class Parser {
 public:
  explicit Parser(absl::string_view text) : rest_(text) {}

  absl::StatusOr<std::vector<ConfigEntry>> Run() {
    std::vector<ConfigEntry> entries;
    for (SkipEmptyLines(); !rest_.empty(); SkipEmptyLines()) {
      entry_ = {.line = line_, .name = "", .values = {}};
      // INI files may name their only section.
      if (absl::StartsWithIgnoreCase(rest_, "[default]")) {
        TakeUntil("\n");
        continue;
      }
      RETURN_IF_ERROR(ReadEntry());
      entries.push_back(std::move(entry_));
    }
    return entries;
  }

 private:
  absl::Status Error(absl::string_view reason) const {
    return absl::InvalidArgumentError(
        absl::StrCat("line ", entry_.line, ": ", entry_.name,
                     entry_.name.empty() ? "" : ": ", reason));
  }

  absl::Status Expected(absl::string_view what, absl::string_view found) const {
    found = found.substr(0, found.find('\n')).substr(0, 80);
    // A password may follow a colon, as in the lines of a file of users.
    const size_t colon = found.find(':');
    const bool is_cut = colon != absl::string_view::npos;
    return Error(absl::StrCat("expected ", what, ", found \"",
                              absl::CHexEscape(found.substr(0, colon)),
                              is_cut ? ":...\"" : "\""));
  }

  bool AtOneOf(absl::string_view characters) const {
    return !rest_.empty() && absl::StrContains(characters, rest_[0]);
  }
  bool AtLineEnd() const { return rest_.empty() || AtOneOf("\n#;"); }

  absl::string_view TakeUntil(absl::string_view stops) {
    const absl::string_view taken = rest_.substr(0, rest_.find_first_of(stops));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  void Skip(absl::string_view characters) {
    while (AtOneOf(characters)) rest_.remove_prefix(1);
  }
  void SkipBlanks() { Skip(" \t\r"); }

  void SkipEmptyLines() {
    for (SkipBlanks(); AtOneOf("\n#;"); SkipBlanks()) {
      TakeUntil("\n");
      if (absl::ConsumePrefix(&rest_, "\n")) ++line_;
    }
  }

  absl::Status ReadEntry() {
    const absl::string_view line = rest_;
    Skip("\"'");
    const absl::string_view name = TakeUntil(" \t\r\n=#\"'");
    Skip("\"' \t\r");
    const bool is_name =
        !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
          return absl::ascii_isalnum(c) || c == '-' || c == '_' || c == '.';
        });
    if (!is_name || !(AtLineEnd() || AtOneOf("="))) {
      return Expected("NAME = VALUE", line);
    }
    entry_.name = std::string(name);
    if (!absl::ConsumePrefix(&rest_, "=")) return absl::OkStatus();
    SkipBlanks();
    // The error about the next line would show a part of the key.
    if (absl::StartsWith(rest_, "-----BEGIN")) {
      return Error("expected the name of a file, found a PEM file's content");
    }
    if (AtList()) {
      RETURN_IF_ERROR(ReadList());
    } else if (AtOneOf("\"'")) {
      for (; AtOneOf("\"'"); Skip(" \t,")) RETURN_IF_ERROR(ReadQuoted());
    } else {
      RETURN_IF_ERROR(ReadUnquoted(""));
    }
    SkipBlanks();
    return AtLineEnd() ? absl::OkStatus()
                       : Expected("the end of the line", rest_);
  }

  // Not at an IPv6 address, such as [::1]:7400.
  bool AtList() const {
    return AtOneOf("[") &&
           rest_.substr(std::min(rest_.find_first_of("]\"'\n"), rest_.size()),
                        2) != "]:";
  }

  absl::Status ReadList() {
    rest_.remove_prefix(1);
    for (SkipEmptyLines(); !absl::ConsumePrefix(&rest_, "]");
         SkipEmptyLines()) {
      if (rest_.empty()) return Error("the [ is not closed");
      if (absl::ConsumePrefix(&rest_, ",")) continue;
      RETURN_IF_ERROR(AtOneOf("\"'") ? ReadQuoted() : ReadUnquoted(",]"));
    }
    return absl::OkStatus();
  }

  absl::Status ReadQuoted() {
    const std::string quote(1, rest_[0]);
    rest_.remove_prefix(1);
    entry_.values.emplace_back(TakeUntil(quote + "\n"));
    if (absl::ConsumePrefix(&rest_, quote)) return absl::OkStatus();
    return Error(absl::StrCat("the ", quote, " is not closed"));
  }

  absl::Status ReadUnquoted(absl::string_view stops) {
    const absl::string_view start = rest_;
    absl::string_view value = TakeUntil(absl::StrCat("\n#", stops));
    if (const size_t comment = std::min(value.find(" ;"), value.find("\t;"));
        comment != absl::string_view::npos) {
      value = value.substr(0, comment);
      rest_ = start.substr(comment);
    }
    if (AtOneOf("#") && !value.empty() && !absl::ascii_isspace(value.back())) {
      return Error(
          "a # directly after a value is ambiguous; put the value in quotes, "
          "or a blank before the comment");
    }
    // U+2000 to U+203F and U+00A0, which come with text from a web page.
    if (absl::StartsWith(value, "\xe2\x80") ||
        absl::StrContains(value, "\xc2\xa0")) {
      return Error(
          "found a typographic quote or a non-breaking space; use \" and "
          "ordinary blanks");
    }
    entry_.values.emplace_back(absl::StripAsciiWhitespace(value));
    return absl::OkStatus();
  }

  absl::string_view rest_;
  int line_ = 1;
  ConfigEntry entry_;
};

}  // namespace

absl::StatusOr<std::vector<ConfigEntry>> ParseConfigFile(
    absl::string_view text) {
  return Parser(text).Run();
}

}  // namespace quorate
