#include "tools/common/words.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/hex.h"
#include "coord/runtime/utf8.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

constexpr size_t kShownBytes = 80;

class Splitter {
 public:
  Splitter(absl::string_view line, std::vector<std::string>& warnings)
      : rest_(line), warnings_(warnings) {}

  absl::StatusOr<std::vector<std::string>> Run() {
    std::vector<std::string> words;
    while (true) {
      rest_ = absl::StripLeadingAsciiWhitespace(rest_);
      if (rest_.empty() || rest_[0] == '#') {
        CheckComment(!words.empty());
        return words;
      }
      absl::StatusOr<std::string> word = Word();
      if (!word.ok()) return word.status();
      words.push_back(*std::move(word));
    }
  }

 private:
  char Take() {
    const char c = rest_[0];
    rest_.remove_prefix(1);
    return c;
  }

  void CheckComment(bool follows_words) {
    const bool looks_like_data =
        follows_words && rest_.size() > 1 && !absl::ascii_isspace(rest_[1]);
    if (looks_like_data ||
        absl::StrContains(absl::StripAsciiWhitespace(rest_), '\r')) {
      warnings_.push_back(absl::StrCat(
          Printable(rest_, kShownBytes),
          " is ignored as a comment; if it is data, put it in single quotes"));
    }
  }

  absl::StatusOr<std::string> Word() {
    const absl::string_view typed = rest_;
    bool has_quoted_part = false;
    bool has_plain_part = false;
    bool has_needless_escape = false;
    std::string word;
    while (!rest_.empty() && !absl::ascii_isspace(rest_[0])) {
      const char c = Take();
      absl::Status status;
      has_quoted_part |= c == '\'' || c == '"';
      if (c == '\'') {
        status = SingleQuoted(word);
      } else if (c == '"') {
        status = DoubleQuoted(word);
      } else if (c == '\\') {
        if (rest_.empty()) return UsageError("nothing follows the last \\");
        has_needless_escape |= !absl::StrContains(" \t'\"\\#", rest_[0]);
        word.push_back(Take());
      } else {
        has_plain_part = true;
        word.push_back(c);
      }
      if (!status.ok()) return status;
    }
    // As in {"rate":5} and C:\Users, but not in --acl="...".
    if (has_needless_escape ||
        (has_quoted_part && has_plain_part && !absl::StartsWith(typed, "--"))) {
      const size_t size = typed.size() - rest_.size();
      warnings_.push_back(absl::StrCat(
          CleanUtf8(typed.substr(0, size), kShownBytes), " is read as ",
          CleanUtf8(word, kShownBytes),
          "; to keep its quotes and backslashes, put it in single quotes"));
    }
    return word;
  }

  absl::Status SingleQuoted(std::string& word) {
    const size_t end = rest_.find('\'');
    if (end == absl::string_view::npos) {
      return UsageError("a ' is not closed");
    }
    absl::StrAppend(&word, rest_.substr(0, end));
    rest_.remove_prefix(end + 1);
    return absl::OkStatus();
  }

  absl::Status DoubleQuoted(std::string& word) {
    while (!rest_.empty()) {
      const char c = Take();
      if (c == '"') return absl::OkStatus();
      if (c != '\\') {
        word.push_back(c);
        continue;
      }
      const absl::Status status = Escape(word);
      if (!status.ok()) return status;
    }
    return UsageError("a \" is not closed");
  }

  absl::Status Escape(std::string& word) {
    if (rest_.empty()) return UsageError("a \" is not closed");
    const char c = Take();
    switch (c) {
      case '"':
      case '\\':
        word.push_back(c);
        return absl::OkStatus();
      case 'n':
        word.push_back('\n');
        return absl::OkStatus();
      case 't':
        word.push_back('\t');
        return absl::OkStatus();
      case 'r':
        word.push_back('\r');
        return absl::OkStatus();
      case 'x':
        if (rest_.size() >= 2 && absl::ascii_isxdigit(rest_[0]) &&
            absl::ascii_isxdigit(rest_[1])) {
          word += HexToBytes(rest_.substr(0, 2));
          rest_.remove_prefix(2);
          return absl::OkStatus();
        }
        return UsageError("\\x needs two hexadecimal digits");
      default:
        return UsageError(absl::StrCat("unknown escape \\", std::string(1, c),
                                       "; inside \"...\" the escapes are \\\" "
                                       "\\\\ \\n \\t \\r and \\xHH"));
    }
  }

  absl::string_view rest_;
  std::vector<std::string>& warnings_;
};

}  // namespace

absl::StatusOr<std::vector<std::string>> SplitWords(
    absl::string_view line, std::vector<std::string>* warnings) {
  std::vector<std::string> ignored;
  return Splitter(line, warnings == nullptr ? ignored : *warnings).Run();
}

std::string QuoteWord(absl::string_view text) {
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(c) || absl::StrContains("%+,-./:=@_", c);
  };
  if (!text.empty() && std::ranges::all_of(text, is_plain))
    return std::string(text);
  return absl::StrCat("'", absl::StrReplaceAll(text, {{"'", "'\\''"}}), "'");
}

}  // namespace quorate::tools
