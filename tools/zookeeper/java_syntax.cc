#include "tools/zookeeper/java_syntax.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/text_file.h"
#include "tools/common/words.h"
#include "utf8cpp/utf8.h"

namespace quorate::tools::zk {
namespace {

constexpr absl::string_view kBlanks = " \t\f";

absl::Status LineError(size_t line, absl::string_view expected) {
  return absl::InvalidArgumentError(
      absl::StrCat("line ", line, ": expected ", expected));
}

void SkipAny(absl::string_view characters, absl::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
}

char TakeByte(absl::string_view& text) {
  const char byte = text.front();
  text.remove_prefix(1);
  return byte;
}

// The checked form would throw on the surrogates that Java's escapes can name.
void AppendUtf8(uint32_t code, std::string& out) {
  utf8::unchecked::append(code, std::back_inserter(out));
}

// Returns the character for `letter` after a backslash, if it is in `letters`.
char Unescaped(char letter, absl::string_view letters) {
  if (!absl::StrContains(letters, letter)) return letter;
  return "\a\b\f\n\r\t\v"[absl::string_view("abfnrtv").find(letter)];
}

// Consumes `text` up to the first of `stops` that is not escaped.
absl::StatusOr<std::string> TakePropertyText(absl::string_view& text,
                                             absl::string_view stops,
                                             size_t line) {
  std::string taken;
  while (!text.empty() && !absl::StrContains(stops, text.front())) {
    uint32_t code = 0;
    if (absl::ConsumePrefix(&text, "\\u")) {
      const absl::string_view digits = text.substr(0, 4);
      if (std::ranges::count_if(digits, absl::ascii_isxdigit) != 4 ||
          !absl::SimpleHexAtoi(digits, &code)) {
        return LineError(line, "four hexadecimal digits after \\u");
      }
      text.remove_prefix(digits.size());
    } else {
      char byte = TakeByte(text);
      if (byte == '\\' && !text.empty())
        byte = Unescaped(TakeByte(text), "fnrt");
      code = static_cast<uint8_t>(byte);
    }
    AppendUtf8(code, taken);
  }
  absl::StripAsciiWhitespace(&taken);
  return taken;
}

bool IsContinued(absl::string_view line) {
  const size_t kept = line.find_last_not_of('\\') + 1;
  return (line.size() - kept) % 2 == 1;
}

class JaasParser {
 public:
  explicit JaasParser(absl::string_view text) : text_(text), rest_(text) {}

  absl::StatusOr<JaasSections> Run() {
    JaasSections sections;
    for (SkipSpace(); !rest_.empty(); SkipSpace()) {
      ASSIGN_OR_RETURN(const std::string name,
                       Word("a section, or a comment after //"));
      if (sections.contains(name)) return Expected("each section only once");
      std::vector<LoginModule>& modules = sections[name];
      if (!Take("{")) return Expected("{ after the name of a section");
      while (!Take("}")) {
        RETURN_IF_ERROR(ReadModule(modules.emplace_back()));
      }
      if (!Take(";")) return Expected("; after }");
    }
    return sections;
  }

 private:
  absl::Status Expected(absl::string_view what) const {
    const absl::string_view read = text_.substr(0, text_.size() - rest_.size());
    return LineError(1 + std::ranges::count(read, '\n'), what);
  }

  // Java's tokenizer takes even a single slash for the start of a comment.
  void SkipSpace() {
    constexpr absl::string_view kSpace = " \t\f\v\r\n";
    for (SkipAny(kSpace, rest_); absl::ConsumePrefix(&rest_, "/");
         SkipAny(kSpace, rest_)) {
      const absl::string_view end =
          absl::ConsumePrefix(&rest_, "*") ? "*/" : "\n";
      const size_t at = rest_.find(end);
      rest_.remove_prefix(at == rest_.npos ? rest_.size() : at + end.size());
    }
  }

  bool Take(absl::string_view token) {
    SkipSpace();
    return absl::ConsumePrefix(&rest_, token);
  }

  absl::StatusOr<std::string> Word(absl::string_view what) {
    if (Take("\"")) return Quoted('"');
    if (Take("'")) return Quoted('\'');
    std::string word;
    while (!rest_.empty() &&
           (absl::ascii_isalnum(rest_[0]) || !absl::ascii_isascii(rest_[0]) ||
            absl::StrContains("$_-*.", rest_[0]))) {
      word.push_back(TakeByte(rest_));
    }
    if (word.empty()) return Expected(what);
    return word;
  }

  absl::StatusOr<std::string> Quoted(char quote) {
    std::string value;
    while (!rest_.empty() && rest_.front() != '\n') {
      const char byte = TakeByte(rest_);
      if (byte == quote) return value;
      if (byte != '\\' || rest_.empty()) {
        value.push_back(byte);
      } else if (!AtOctalDigit()) {
        value.push_back(Unescaped(TakeByte(rest_), "abfnrtv"));
      } else {
        uint32_t code = 0;
        for (int left = rest_[0] <= '3' ? 3 : 2; left > 0 && AtOctalDigit();
             --left) {
          code = 8 * code + (TakeByte(rest_) - '0');
        }
        AppendUtf8(code, value);
      }
    }
    return Expected("a closing quote");
  }

  bool AtOctalDigit() const {
    return !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '7';
  }

  absl::Status ReadModule(LoginModule& module) {
    ASSIGN_OR_RETURN(module.class_name, Word("a login module or }"));
    RETURN_IF_ERROR(Word("\"required\" after the login module").status());
    while (!Take(";")) {
      ASSIGN_OR_RETURN(const std::string name, Word("an option or ;"));
      if (!Take("=")) return Expected("= after the name of an option");
      ASSIGN_OR_RETURN(module.options[name], Word("a value in quotes"));
    }
    return absl::OkStatus();
  }

  const absl::string_view text_;
  absl::string_view rest_;
};

}  // namespace

absl::StatusOr<Properties> ParseProperties(absl::string_view bytes) {
  RETURN_IF_ERROR(CheckEncoding(bytes));
  const std::vector<std::string> lines = absl::StrSplit(
      absl::StrReplaceAll(bytes, {{"\r\n", "\n"}, {"\r", "\n"}}), '\n');
  Properties properties;
  std::string joined;
  for (size_t number = 1; number <= lines.size(); ++number) {
    absl::string_view line = lines[number - 1];
    SkipAny(kBlanks, line);
    if (joined.empty() && (line.empty() || line[0] == '#' || line[0] == '!'))
      continue;
    absl::StrAppend(&joined, line);
    if (IsContinued(line)) {
      joined.pop_back();
      if (number < lines.size()) continue;
    }
    absl::string_view rest = joined;
    ASSIGN_OR_RETURN(const std::string key,
                     TakePropertyText(rest, "=: \t\f", number));
    SkipAny(kBlanks, rest);
    if (!absl::ConsumePrefix(&rest, "=")) absl::ConsumePrefix(&rest, ":");
    ASSIGN_OR_RETURN(properties[key], TakePropertyText(rest, "", number));
    joined.clear();
  }
  return properties;
}

absl::StatusOr<Properties> ParseJvmFlags(absl::string_view line) {
  const absl::StatusOr<std::vector<std::string>> words =
      SplitWords(absl::StrReplaceAll(line, {{"\\\n", " "}, {"\n", " "}}));
  if (!words.ok()) {
    return absl::InvalidArgumentError(
        "expected words as a shell takes them; found an open quote or an "
        "invalid escape");
  }
  Properties properties;
  for (absl::string_view word : *words) {
    if (!absl::ConsumePrefix(&word, "-D")) continue;
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(word, absl::MaxSplits('=', 1));
    properties[parts.first] = parts.second;
  }
  return properties;
}

absl::StatusOr<JaasSections> ParseJaas(absl::string_view text) {
  return JaasParser(text).Run();
}

}  // namespace quorate::tools::zk
