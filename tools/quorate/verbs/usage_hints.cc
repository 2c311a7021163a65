#include "tools/quorate/verbs/usage_hints.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

using WordList = std::vector<std::string>;

// The commands and options that destroy or remove something for good. A user
// has to spell them correctly: "did you mean" never offers one.
constexpr absl::string_view kDestructive[] = {"delete",
                                              "deleteall",
                                              "rescue",
                                              "retire",
                                              "cluster replace",
                                              "cluster shrink",
                                              "dlq drop",
                                              "group delete",
                                              "group reset",
                                              "member remove",
                                              "member replace",
                                              "quota delete",
                                              "session end",
                                              "snapshot restore",
                                              "topic delete",
                                              "zookeeper go-back",
                                              "delete --recursive",
                                              "dlq drop --all",
                                              "import --overwrite",
                                              "member change --remove",
                                              "member resume --rejoin",
                                              "snapshot save --force",
                                              "undo --overwrite",
                                              "zookeeper go-back --force"};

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
    {"check", "quorate bench"},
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
    {"--cert", "--tls-cert FILE"},
    {"--key", "--tls-key FILE"},
    {"--command-timeout", "--timeout TIME"},
    {"--dial-timeout", "--timeout TIME"},
};

// The error for `word` from a command `path` that has only these subcommands.
absl::Status ErrorAmongCommands(const WordList& path, const WordList& names,
                                const std::string& word) {
  std::string full_name = "quorate";
  for (const std::string& name : path) absl::StrAppend(&full_name, " ", name);
  CommandLine line(full_name, "");
  for (const std::string& name : names) line.AddVerb(name, "");
  return line.Parse({word}).status();
}

// The error for `word` from a command `path` that has only these options.
absl::Status ErrorAmongOptions(const WordList& path, const WordList& names,
                               const std::string& word) {
  CommandLine line("quorate", "");
  std::vector<Verb> verbs = {line.global()};
  for (const std::string& name : path)
    verbs.push_back(verbs.back().AddVerb(name, ""));
  // The command's own options come first, then each parent's after its --help.
  bool unused = false;
  for (size_t i = 1; i < names.size(); ++i) {
    if (names[i] == "--help") {
      verbs.pop_back();
    } else {
      verbs.back().Flag(names[i], &unused, "");
    }
  }
  WordList arguments = path;
  arguments.push_back(word);
  return line.Parse(arguments).status();
}

// CommandLine suggests the nearest of all names, and does not report which
// command it had reached. So this finds the command whose names give the same
// error, and asks again without the destructive ones.
absl::Status WithoutDestructiveSuggestion(const CommandLine& line,
                                          const absl::Status& status,
                                          const std::string& word) {
  const bool is_option = word.starts_with('-');
  const auto error_among = is_option ? ErrorAmongOptions : ErrorAmongCommands;
  std::set<WordList> tried;
  for (const absl::string_view destructive : kDestructive) {
    WordList path = absl::StrSplit(destructive, ' ');
    if (path.back().starts_with('-') != is_option) continue;
    path.pop_back();
    if (!tried.insert(path).second) continue;
    WordList names = is_option ? line.OptionNames(path) : line.VerbNames(path);
    if (error_among(path, names, word) != status) continue;
    std::erase_if(names, [&](const std::string& name) {
      WordList full = path;
      full.push_back(name);
      return std::ranges::count(kDestructive, absl::StrJoin(full, " ")) > 0;
    });
    return error_among(path, names, word);
  }
  return status;
}

std::string HintForWord(const std::string& word) {
  if (word == "demote" || word == "--demote") {
    return "voters cannot be demoted; to move the leadership away from one, "
           "use quorate member transfer";
  }
  WordList hints;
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

absl::Status WithUsageHint(const CommandLine& line,
                           const absl::Status& status) {
  const std::string word = UnknownWordIn(status);
  if (word.empty()) return status;
  const absl::Status safe = WithoutDestructiveSuggestion(line, status, word);
  const std::string hint = HintForWord(word);
  return hint.empty() ? safe : WithHint(safe, hint);
}

}  // namespace quorate::tools
