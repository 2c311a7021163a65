// The rules of auth_to_local, and the principal that they are applied to.

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/zookeeper/kerberos_names.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

// The principal is on the first line, and the rules follow.
std::vector<std::string> Seeds() {
  return {
      "ann@HOME\nDEFAULT",
      "ann@FAR\nRULE:[1:$1@$0](.*@\\QFAR\\E)s/@.*/-far/ DEFAULT",
      "hbase/a@HOME\nRULE:[2:$1;$2](h[a-z]+;.)s/([ab])/$1\\$/g\nRULE:[1:$1]"};
}

void TestInput(absl::string_view input) {
  const std::pair<std::string, std::string> lines =
      absl::StrSplit(input, absl::MaxSplits('\n', 1));
  const auto& [principal, rules] = lines;
  const auto names = zookeeper::KerberosNames::Parse(
      {.rules = rules, .removes_host = true, .removes_realm = true}, "HOME");
  if (!names.ok()) {
    QUORATE_CHECK(absl::IsInvalidArgument(names.status()));
    return;
  }
  const auto name = names->NameOf(principal);
  if (!name.ok()) {
    QUORATE_CHECK(absl::IsUnauthenticated(name.status()));
    return;
  }
  // No rule can make a client pass for another full principal.
  QUORATE_CHECK(*name == principal ||
                name->find_first_of("/@") == std::string::npos);
}

const Target kTarget("kerberos_names", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
