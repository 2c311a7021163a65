#include "coord/version/version.h"

#include <string>

#include "coord/base/version.h"

namespace quorate {
namespace {

// packaging/stamp fills this section in a copy of the linked program, so a new
// commit changes nothing that Bazel builds or tests. It is volatile because
// the compiler must not assume that it is still empty.
[[gnu::section(".quorate_commit")]] const volatile char kCommit[64] = {};

}  // namespace

std::string Release() { return kVersion; }

std::string SourceCommit() {
  std::string commit;
  for (const char letter : kCommit) {
    if (letter != '\0') commit += letter;
  }
  return commit;
}

std::string VersionLine(const std::string& program) {
  const std::string line = program + " " + Release();
  const std::string commit = SourceCommit();
  return commit.empty() ? line : line + " (commit " + commit + ")";
}

}  // namespace quorate
