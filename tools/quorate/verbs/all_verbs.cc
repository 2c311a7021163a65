#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/base/status_macros.h"
#include "coord/client/auth_file.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/text_file.h"
#include "coord/runtime/tls/flags.h"
#include "tools/common/failure.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/container/container_verbs.h"
#include "tools/quorate/verbs/verbs.h"
#include "tools/quorate/verbs/zookeeper/zookeeper_verbs.h"

namespace quorate::tools {
namespace {

struct VerbGroup {
  const char* names;  // of the verbs that need no other group, between spaces
  void (*add)(CommandLine& line, Context& context);
};

constexpr VerbGroup kVerbGroups[] = {
    {"create get set put delete del rm deleteall stat sync", AddTreeVerbs},
    {"ls", AddListVerb},
    {"du", AddDuVerb},
    {"multi", AddMultiVerb},
    {"watch", AddWatchVerb},
    {"export", AddExportVerb},
    {"import", AddImportVerb},
    {"undo", AddUndoVerb},
    {"lock elect", AddLockVerbs},
    {"acl", AddAclVerbs},
    {"quota", AddQuotaVerbs},
    {"who session dump", AddSessionVerbs},
    {"init", AddInitVerb},
    {"status", AddStatusVerb},
    {"health", AddHealthVerb},
    {"member", AddMemberVerbs},
    {"snapshot", AddSnapshotVerbs},
    {"zookeeper", AddZooKeeperVerbs},
    {"rescue", AddRescueVerb},
    {"retire", AddRetireVerb},
    {"data", AddDataVerbs},
    {"wal", AddWalVerbs},
    {"cluster", AddClusterVerbs},
    {"cert", AddCertVerbs},
    {"container", AddContainerVerbs},
    {"topic", AddTopicVerbs},
    {"produce", AddProduceVerb},
    {"consume", AddConsumeVerb},
    {"process", AddProcessVerb},
    {"dlq", AddDlqVerbs},
    {"group", AddGroupVerbs},
    {"broker controller", AddBrokerVerbs},
    {"bench", AddBenchVerb},
    {"drill", AddDrillVerb},
    // The help describes all the other verbs.
    {"", AddHelpVerbs},
};

}  // namespace

void AddGlobalOptions(CommandLine& line, Context& context) {
  GlobalOptions& options = context.options();
  Verb& global = line.global();
  global.Flag("--json", &options.json, "print results and errors as JSON");
  if (context.in_shell()) return;
  global.Option("--timeout", &options.timeout, "TIME",
                "timeout of each request, such as 5s or 500ms (default 10s; "
                "30s for requests to the controller, 1m for consume)");
  global.Option(
      "--endpoints", &options.endpoints, "HOST:PORT,...",
      "members to connect to (default: QUORATE_ENDPOINTS, or 127.0.0.1:7400)");
  global.Flag("--only-endpoints", &options.only_endpoints,
              "keep sessions away from the members' own addresses, as behind a "
              "balancer");
  global.Option("--dir", &options.directory, "DIR",
                "directory of a local cluster (default: QUORATE_DIR)");
  global.Option(
      "--pin-file", &options.pin_file, "FILE",
      "record the ensemble id and the highest zxid seen in FILE; later calls "
      "refuse another ensemble or a member with older data");
  global.Option("--auth", &options.auth, "SCHEME:SECRET",
                "authenticate as digest:USER:PASSWORD; may be repeated");
  global.Option("--auth-file", &options.auth_file, "FILE",
                "the same from a file, which keeps the password out of the "
                "process list");
  AddTlsFlags(global, options.tls);
}

absl::Status ReadAuthOptions(Context& context) {
  GlobalOptions& options = context.options();
  for (const std::string& auth : options.auth) {
    if (!auth.ends_with('\r')) continue;
    context.console().Warn(
        "the password of --auth ends in a carriage return; to read it from a "
        "file, use --auth-file");
  }
  if (options.auth_file.empty()) return absl::OkStatus();
  if (const absl::Status named = CheckFileName(options.auth_file); !named.ok())
    return UsageError(absl::StrCat("--auth-file: ", named.message()));
  ASSIGN_OR_RETURN(const auto read, client::ReadAuthFile(options.auth_file));
  for (const client::Credential& credential : read) {
    options.auth.push_back(credential.scheme + ":" + credential.secret);
  }
  return absl::OkStatus();
}

void AddAllVerbs(CommandLine& line, Context& context) {
  for (const VerbGroup& group : kVerbGroups) group.add(line, context);
}

void AddVerbsFor(const std::vector<std::string>& arguments, CommandLine& line,
                 Context& context) {
  const std::optional<std::string> word = line.FirstWord(arguments);
  for (const VerbGroup& group : kVerbGroups) {
    for (const auto name :
         absl::StrSplit(group.names, ' ', absl::SkipEmpty())) {
      if (word == std::string(name)) return group.add(line, context);
    }
  }
  AddAllVerbs(line, context);
}

}  // namespace quorate::tools
