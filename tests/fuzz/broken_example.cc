// A target with a bug: what its decoder takes, its encoder does not give back.
// replay_test.sh shows with it that the driver can fail.

#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

std::vector<std::string> Seeds() { return {"ab", "abcdefgh"}; }

void TestInput(absl::string_view text) {
  const bool is_lost = text.size() > 2 && text.substr(0, 2) == "ab" &&
                       text.find('\xff') != absl::string_view::npos;
  QUORATE_CHECK(!is_lost);
}

const Target kTarget("broken_example", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
