// The file that `quorate import` reads.

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "tests/fuzz/fuzz.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/subtree/subtree_json.h"

namespace quorate::fuzz {
namespace {

std::vector<std::string> Seeds() {
  return {R"({"format":1,"znodes":[{"path":"/","data":"\u00e4"}]})",
          R"({"format":1,"znodes":[{"path":"/a/b","data_base64":"/w=="},
              {"path":"/a","acl":"world:anyone:r","container":true},
              {"path":"/a/c","ttl_ms":5,"data":null,"sequence":9}]})"};
}

void TestInput(absl::string_view text) {
  const absl::StatusOr<tools::Subtree> subtree = tools::ParseSubtree(text);
  if (!subtree.ok()) {
    QUORATE_CHECK(tools::ExitCodeOf(subtree.status()) ==
                  tools::ExitCode::kUsage);
    return;
  }
  const std::string written = tools::FormatSubtree(*subtree, false);
  const absl::StatusOr<tools::Subtree> again = tools::ParseSubtree(written);
  QUORATE_CHECK(again.ok() && tools::FormatSubtree(*again, false) == written);
}

const Target kTarget("subtree_json", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
