#include "broker/server/auth_file.h"

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/client/session.h"
#include "coord/runtime/text_file.h"

namespace quorate::broker {

absl::StatusOr<client::Credential> ReadAuthFile(const std::string& path) {
  constexpr size_t kMaxBytes = 64 << 10;
  ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path, kMaxBytes));
  const std::vector<absl::string_view> lines =
      absl::StrSplit(text, '\n', absl::SkipWhitespace());
  absl::string_view secret = lines.size() == 1 ? lines[0] : "";
  if (!absl::ConsumePrefix(&secret, "digest:") ||
      !absl::StrContains(secret, ':') || secret.front() == ':') {
    return absl::InvalidArgumentError(
        absl::StrCat(path, ": expected one line, digest:USER:PASSWORD"));
  }
  return client::Credential{.scheme = "digest", .secret = std::string(secret)};
}

}  // namespace quorate::broker
