// import

#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"
#include "tools/subtree/subtree_import.h"
#include "tools/subtree/subtree_json.h"

namespace quorate::tools {
namespace {

constexpr size_t kMaxFileBytes = 1 << 30;

struct ImportOptions {
  std::string file = "-";
  std::string to;
  bool overwrite = false;
  bool no_acl = false;
};

absl::Status Run(Context& context, const ImportOptions& options) {
  if (options.file == "-" && context.in_shell()) {
    return UsageError("the shell is reading standard input; pass a file");
  }
  ASSIGN_OR_RETURN(const std::string text,
                   ReadText(options.file, kMaxFileBytes));
  ASSIGN_OR_RETURN(Subtree subtree, ParseSubtree(text));
  if (options.no_acl) {
    for (client::Create& znode : subtree) znode.acl.clear();
  }
  if (!options.to.empty()) RETURN_IF_ERROR(MoveSubtree(subtree, options.to));
  const std::string root = subtree.front().path;
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  SubtreeImport job(*session, context.timeout(), context.console(),
                    SourceOfSubtree(std::move(subtree)));
  RETURN_IF_ERROR(job.Plan());
  RETURN_IF_ERROR(job.topics().CheckImport(*session, context.console()));
  RETURN_IF_ERROR(job.Apply(options.overwrite));
  context.console().Print(
      {{"path", root},
       {"created", job.created().size()},
       {"changed", job.changed().size()},
       {"unchanged", job.unchanged()}},
      absl::StrCat("imported ", root, ": ", job.created().size(), " created, ",
                   job.changed().size(), " changed, ", job.unchanged(),
                   " unchanged"));
  return absl::OkStatus();
}

}  // namespace

void AddImportVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<ImportOptions>();
  line.AddVerb("import",
               "create the znodes in a file written by export; it never "
               "deletes a znode")
      .OptionalPositional("FILE", &options->file,
                          "the JSON file (default: standard input)")
      .Option("--to", &options->to, "PATH",
              "put the root of the subtree here (default: where it was)")
      .Flag("--overwrite", &options->overwrite,
            "replace the data and ACL of existing znodes that differ")
      .Flag("--no-acl", &options->no_acl, "ignore the file's ACLs")
      .Example("quorate import app.json")
      .Example("quorate export /app | quorate import --to /app-copy")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
