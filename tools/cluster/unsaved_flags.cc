#include "tools/cluster/unsaved_flags.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/runtime/text_file.h"

namespace quorate::tools {
namespace {

bool IsMisplacedSecret(const std::string& option, const std::string& value) {
  constexpr std::array kEndings = {"-tls-key", "-tls-cert",   "-tls-ca",
                                   "-keytab",  "-sasl-users", "-auth-file",
                                   "--config"};
  const auto ends_with = [&option](const char* ending) {
    return absl::EndsWith(option, ending);
  };
  return std::ranges::any_of(kEndings, ends_with) && !CheckFileName(value).ok();
}

}  // namespace

std::string DescribeUnsavedFlags(const std::vector<std::string>& flags) {
  std::string text =
      "; none of these flags was saved, so pass the correct ones again:";
  std::string previous;
  for (const std::string& word : flags) {
    const std::pair<std::string, std::string> sides =
        absl::StrSplit(word, absl::MaxSplits('=', 1));
    if (IsMisplacedSecret(previous, word)) {
      absl::StrAppend(&text, " FILE");
    } else if (IsMisplacedSecret(sides.first, sides.second)) {
      absl::StrAppend(&text, " ", sides.first, "=FILE");
    } else {
      absl::StrAppend(&text, " ", word);
    }
    previous = word;
  }
  return text;
}

}  // namespace quorate::tools
