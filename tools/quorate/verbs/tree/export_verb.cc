// export

#include <cstddef>
#include <memory>
#include <ostream>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/tree/tree.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"
#include "tools/subtree/acl_rules.h"
#include "tools/subtree/live_subtree.h"
#include "tools/subtree/saved_tree.h"
#include "tools/subtree/subtree_json.h"

namespace quorate::tools {
namespace {

struct ExportOptions {
  std::string path;
  std::string snapshot;
  bool no_acl = false;
};

absl::Status CheckNotMasked(const client::Create& znode) {
  if (!HasHiddenDigests(znode.acl)) return absl::OkStatus();
  return WithHint(
      KindError(
          absl::StatusCode::kPermissionDenied, "NoAuth",
          absl::StrCat("the ACL of ", znode.path, ", ", FormatAcl(znode.acl),
                       ", could not be imported again. Only a user with the "
                       "admin permission sees its digests; to export without "
                       "ACLs, pass --no-acl")),
      kHiddenDigestsHint);
}

absl::StatusOr<Subtree> ReadLive(Context& context, const ExportOptions& options,
                                 size_t& ephemerals) {
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  ASSIGN_OR_RETURN(Subtree subtree,
                   LiveSubtree(context.console(), *session, options.path,
                               context.timeout(), ephemerals));
  for (client::Create& znode : subtree) {
    if (options.no_acl) znode.acl.clear();
    RETURN_IF_ERROR(CheckNotMasked(znode));
  }
  return subtree;
}

absl::StatusOr<Subtree> ReadSaved(const Console& console,
                                  const ExportOptions& options,
                                  size_t& ephemerals) {
  ASSIGN_OR_RETURN(const std::unique_ptr<tree::StateMachine> state,
                   LoadSavedTree(console, options.snapshot, options.path));
  Subtree subtree = SavedSubtree(state->tree(), options.path, ephemerals);
  if (options.no_acl) {
    for (client::Create& znode : subtree) znode.acl.clear();
  }
  return subtree;
}

absl::Status Run(Context& context, const ExportOptions& options) {
  RETURN_IF_ERROR(CheckPath(options.path));
  const Console& console = context.console();
  size_t ephemerals = 0;
  ASSIGN_OR_RETURN(const Subtree subtree,
                   options.snapshot.empty()
                       ? ReadLive(context, options, ephemerals)
                       : ReadSaved(console, options, ephemerals));
  if (subtree.empty()) {
    return UsageError(options.path + " is ephemeral, and cannot be exported");
  }
  console.out << FormatSubtree(subtree, console.json) << std::flush;
  if (ephemerals > 0) {
    console.Warn(absl::StrCat("ephemeral znodes were left out: ", ephemerals));
  }
  return absl::OkStatus();
}

}  // namespace

void AddExportVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<ExportOptions>();
  line.AddVerb("export",
               "print a subtree as it was at one moment, as JSON with its ACLs "
               "and counters, but without ephemeral znodes and /zookeeper")
      .Positional("PATH", &options->path, "the root of the subtree")
      .Flag("--no-acl", &options->no_acl, "leave out the ACLs")
      .Option("--snapshot", &options->snapshot, "FILE",
              "read a saved snapshot instead of the ensemble")
      .Example("quorate export /app > app.json")
      .Example("quorate export /app --snapshot old.snap | quorate import")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
