#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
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

using enum Command::Listing;

constexpr char kEnsemble[] = "Ensemble";
constexpr char kZnode[] = "Znode";
constexpr char kBroker[] = "Broker";
constexpr char kAccess[] = "Lock and access";
constexpr char kBackup[] = "Backup and migration";
constexpr char kOther[] = "Other";

constexpr Command kCommands[] = {
    {"cluster", kEnsemble, kDescribed, AddClusterVerbs},
    {"member", kEnsemble, kDescribed, AddMemberVerbs},
    {"drill", kEnsemble, kDescribed, AddDrillVerb},
    {"status", kEnsemble, kDescribed, AddStatusVerb},
    {"health", kEnsemble, kNamed, AddHealthVerb},
    {"init", kEnsemble, kNamed, AddInitVerb},
    {"create", kZnode, kNamed, AddTreeVerbs},
    {"get", kZnode, kDescribed, AddTreeVerbs},
    {"set", kZnode, kNamed, AddTreeVerbs},
    {"put", kZnode, kDescribed, AddTreeVerbs},
    {"delete", kZnode, kNamed, AddTreeVerbs},
    {"del", kZnode, kHidden, AddTreeVerbs},
    {"rm", kZnode, kHidden, AddTreeVerbs},
    {"deleteall", kZnode, kNamed, AddTreeVerbs},
    {"stat", kZnode, kNamed, AddTreeVerbs},
    {"sync", kZnode, kNamed, AddTreeVerbs},
    {"ls", kZnode, kNamed, AddListVerb},
    {"du", kZnode, kNamed, AddDuVerb},
    {"multi", kZnode, kDescribed, AddMultiVerb},
    {"watch", kZnode, kNamed, AddWatchVerb},
    {"export", kZnode, kNamed, AddExportVerb},
    {"import", kZnode, kNamed, AddImportVerb},
    {"undo", kZnode, kNamed, AddUndoVerb},
    {"topic", kBroker, kDescribed, AddTopicVerbs},
    {"produce", kBroker, kDescribed, AddProduceVerb},
    {"consume", kBroker, kDescribed, AddConsumeVerb},
    {"process", kBroker, kDescribed, AddProcessVerb},
    {"dlq", kBroker, kDescribed, AddDlqVerbs},
    {"group", kBroker, kNamed, AddGroupVerbs},
    {"broker", kBroker, kNamed, AddBrokerVerbs},
    {"controller", kBroker, kNamed, AddBrokerVerbs},
    {"lock", kAccess, kDescribed, AddLockVerbs},
    {"elect", kAccess, kNamed, AddLockVerbs},
    {"acl", kAccess, kNamed, AddAclVerbs},
    {"quota", kAccess, kNamed, AddQuotaVerbs},
    {"who", kAccess, kNamed, AddSessionVerbs},
    {"session", kAccess, kNamed, AddSessionVerbs},
    {"dump", kAccess, kNamed, AddSessionVerbs},
    {"cert", kAccess, kNamed, AddCertVerbs},
    {"snapshot", kBackup, kNamed, AddSnapshotVerbs},
    {"zookeeper", kBackup, kNamed, AddZooKeeperVerbs},
    {"rescue", kBackup, kNamed, AddRescueVerb},
    {"retire", kBackup, kNamed, AddRetireVerb},
    {"data", kBackup, kNamed, AddDataVerbs},
    {"wal", kBackup, kNamed, AddWalVerbs},
    {"container", kOther, kHidden, AddContainerVerbs},
    {"bench", kOther, kNamed, AddBenchVerb},
    {"help", kOther, kNamed, AddHelpVerbs},
    {"version", kOther, kNamed, AddHelpVerbs},
};

}  // namespace

absl::Span<const Command> AllCommands() { return kCommands; }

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
  for (const Command& command : kCommands) {
    if (&command == std::ranges::find(kCommands, command.add, &Command::add))
      command.add(line, context);
  }
}

void AddVerbsFor(const std::vector<std::string>& arguments, CommandLine& line,
                 Context& context) {
  const std::optional<std::string> word = line.FirstWord(arguments);
  for (const Command& command : kCommands) {
    // The help describes all the other verbs.
    if (word == command.name && command.add != AddHelpVerbs)
      return command.add(line, context);
  }
  AddAllVerbs(line, context);
}

}  // namespace quorate::tools
