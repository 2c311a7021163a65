// The file that `quorate outage` plays, as lines.

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/base/check.h"
#include "tests/fuzz/fuzz.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/drill/outage/input.h"

namespace quorate::fuzz {
namespace {

std::vector<std::string> Seeds() {
  using std::string_literals::operator""s;
  return {"one\n\ntwo\n", "one\ntwo", "\n", "", "a\0b\r\n\xff"s};
}

void TestInput(absl::string_view bytes) {
  const std::string content(bytes);
  const absl::StatusOr<tools::Input> input = tools::ParseInput("file", content);
  if (!input.ok()) {
    QUORATE_CHECK(tools::ExitCodeOf(input.status()) == tools::ExitCode::kLocal);
    return;
  }
  QUORATE_CHECK(!input->lines.empty());
  QUORATE_CHECK(input->lines.size() <= tools::kMaxInputLines);
  for (const std::string& line : input->lines) {
    QUORATE_CHECK(line.size() <= tools::kMaxLineBytes);
    QUORATE_CHECK(line.find('\n') == std::string::npos);
  }
  // The outage is judged by this: the lines are the whole file.
  QUORATE_CHECK(input->bytes == bytes.size() &&
                input->digest == tools::Sha256(content));
  QUORATE_CHECK(tools::DigestOf(input->lines, input->ends_with_newline) ==
                input->digest);
}

const Target kTarget("outage_input", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
