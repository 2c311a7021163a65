// The files and flags of a ZooKeeper server that `zookeeper convert` reads.

#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "tests/fuzz/fuzz.h"
#include "tools/zookeeper/java_syntax.h"
#include "tools/zookeeper/jks.h"

namespace quorate::fuzz {
namespace {

std::vector<std::string> Seeds() {
  return {"# a\r\ndataDir : /z\\u00fc\\\n  k\nserver.1=[::1]\\:1:2;3\n",
          "/* a */ S { // b\n a.B required c=\"\\101\\\"\" d='e' f=g; };",
          "java -Da=b '-Dc=d e' \\\n -Df",
          // A JKS store with one protected key, and no certificate.
          absl::HexStringToBytes("feedfeed000000020000000100000001000161"
                                 "0000000000000000"
                                 "00000033"
                                 "3031300306012a042a") +
              std::string(66, '\0')};
}

void TestInput(absl::string_view input) {
  if (const auto properties = tools::zk::ParseProperties(input);
      properties.ok()) {
    for (const auto& [key, value] : *properties)
      QUORATE_CHECK(key.size() + value.size() <= 2 * input.size());
  }
  const auto sections = tools::zk::ParseJaas(input);
  QUORATE_CHECK(sections.ok() ||
                absl::StartsWith(sections.status().message(), "line "));
  const auto flags = tools::zk::ParseJvmFlags(input);
  QUORATE_CHECK(flags.ok() || absl::IsInvalidArgument(flags.status()));
  const auto store = tools::zk::ParseJks(input, "");
  QUORATE_CHECK(!store.ok() || absl::StartsWith(input, tools::zk::kJksMagic));
}

const Target kTarget("java_syntax", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
