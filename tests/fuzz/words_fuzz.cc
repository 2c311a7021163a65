// Lines of the shell, as words.

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "tests/fuzz/fuzz.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/words.h"

namespace quorate::fuzz {
namespace {
std::vector<std::string> Seeds() {
  return {"create /a 'some data' --ephemeral",
          "set /a \"with \\\" and \\x0f and \\n\" # a comment",
          "a\\ b ''",
          "'not closed",
          "\"\\x1",
          "\\"};
}

void TestInput(absl::string_view line) {
  const absl::StatusOr<std::vector<std::string>> words =
      tools::SplitWords(line);
  if (!words.ok()) {
    QUORATE_CHECK(tools::ExitCodeOf(words.status()) == tools::ExitCode::kUsage);
    return;
  }
  size_t bytes = 0;
  for (const std::string& word : *words) bytes += word.size();
  QUORATE_CHECK(bytes <= line.size());
}

const Target kTarget("words", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
