#include "tools/quorate/verbs/usage_hints.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/command_line.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

using Counterpart = std::pair<absl::string_view, absl::string_view>;

constexpr Counterpart kZkCliWords[] = {
    {"getAcl", "quorate acl get PATH"},
    {"setAcl", "quorate acl set PATH ACL"},
    {"addauth", "quorate --auth digest:USER:PASSWORD, or --auth-file FILE"},
    {"-w", "quorate watch PATH"},
    {"addWatch", "quorate watch PATH"},
    {"-server", "--endpoints HOST:PORT, with the gRPC port (default 7400)"},
    {"connect", "--endpoints HOST:PORT, with the gRPC port (default 7400)"},
    {"setquota", "quorate quota set"},
    {"listquota", "quorate quota get"},
    {"delquota", "quorate quota delete"},
    {"getAllChildrenNumber", "quorate du PATH"},
    {"getEphemerals", "quorate who PATH"},
    {"config", "quorate member list"},
    {"reconfig", "quorate member"},
};

constexpr Counterpart kEtcdctlWords[] = {
    {"endpoint", "quorate status or quorate health"},
    {"alarm", "quorate health"},
    {"txn", "quorate multi"},
    {"move-leader", "quorate member transfer ID"},
    {"lease",
     "quorate create --ttl TIME PATH, or create --ephemeral in the shell"},
    {"--lease",
     "quorate create --ttl TIME PATH, or create --ephemeral in the shell"},
    {"auth", "quorate acl get PATH and quorate acl set PATH ACL"},
    {"user", "quorate acl get PATH and quorate acl set PATH ACL"},
    {"role", "quorate acl get PATH and quorate acl set PATH ACL"},
    {"--prefix",
     "quorate ls -R PATH, quorate export PATH or quorate watch -r PATH"},
    {"--keys-only", "quorate ls -R PATH"},
    {"--print-value-only", "quorate get PATH"},
    {"--consistency", "--local, if the read may be stale"},
    {"--peer-urls",
     "quorate member add HOST:PORT or quorate member update ID HOST:PORT"},
    {"--learner", "quorate member add HOST:PORT, which always adds a learner"},
    {"-w", "--json"},
    {"--write-out", "--json"},
    {"--user", "--auth digest:USER:PASSWORD, or --auth-file FILE"},
    {"--cacert", "--tls-ca FILE"},
    {"--cert", "--tls-cert FILE and --tls-key FILE"},
    {"--command-timeout", "--timeout TIME"},
    {"--dial-timeout", "--timeout TIME"},
};

// Other hints advise these, but the shell takes them only when it starts.
constexpr absl::string_view kStartOptions[] = {
    "--auth",           "--auth-file", "--dir",      "--endpoints",
    "--only-endpoints", "--pin-file",  "--timeout",  "--tls-ca",
    "--tls-cert",       "--tls-key",   "--tls-roles"};

std::string HintForWord(const std::string& word) {
  if (word == "demote" || word == "--demote") {
    return "voters cannot be demoted; to move the leadership away from one, "
           "use quorate member transfer";
  }
  std::vector<std::string> hints;
  for (const auto& [theirs, ours] : kZkCliWords) {
    if (theirs == word)
      hints.push_back(absl::StrCat("for zkCli's ", theirs, ", use ", ours));
  }
  for (const auto& [theirs, ours] : kEtcdctlWords) {
    if (theirs == word)
      hints.push_back(absl::StrCat("for etcdctl's ", theirs, ", use ", ours));
  }
  return absl::StrJoin(hints, "; ");
}

}  // namespace

absl::Status WithUsageHint(const absl::Status& status) {
  const std::string word = UnknownWordIn(status);
  // The parser would suggest dump.
  if (word == "demo") {
    return UsageError(
        "unknown command \"demo\"; did you mean quorate drill outage?");
  }
  const std::string hint = HintForWord(word);
  return hint.empty() ? status : WithHint(status, hint);
}

absl::Status WithShellUsageHint(const absl::Status& status) {
  const std::string word = UnknownWordIn(status);
  if (!absl::c_linear_search(kStartOptions, word)) return WithUsageHint(status);
  return WithHint(status, absl::StrCat("pass ", word,
                                       " to quorate when you start the shell"));
}

}  // namespace quorate::tools
