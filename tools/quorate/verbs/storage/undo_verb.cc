// undo

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/offline/past_state.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/tree/path.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/storage/last_deletion.h"
#include "tools/quorate/verbs/storage/past_tree.h"
#include "tools/quorate/verbs/storage/wal_text.h"
#include "tools/quorate/verbs/tree/saved_tree.h"
#include "tools/quorate/verbs/tree/subtree_import.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

struct UndoOptions {
  std::string path;
  std::string directory = "/var/lib/quorate/coordd";
  std::string before;
  std::string to;
  bool overwrite = false;
  bool dry_run = false;
};

absl::StatusOr<Deletion> SearchDeletion(const Console& console,
                                        const UndoOptions& options) {
  const auto records =
      WithProgress(console, "searching the log in " + options.directory, [&] {
        return replica::SelectTxns(
            *storage::MakePosixFileSystem(), options.directory,
            [&](const tree::Txn& txn) {
              const auto* create = std::get_if<tree::CreateTxn>(&txn.body);
              return Changes(txn, options.path) ||
                     (create != nullptr && create->restored &&
                      tree::IsAtOrBelow(options.path, create->path));
            });
      });
  if (!records.ok()) return AsLocal(records.status());
  std::optional<Deletion> deletion = FindLastDeletion(*records, options.path);
  if (!deletion) {
    return WithHint(
        LocalError(absl::StrCat("the log in ", options.directory,
                                " has no deletion of ", options.path)),
        "pass the znode that was deleted, or --before with a zxid or time; "
        "`quorate wal dump DATA_DIR --path PATH` lists the changes");
  }
  if (!console.json) {
    console.out << options.path << " was deleted at "
                << FormatTime(deletion->time_ms) << ", zxid "
                << ToString(deletion->first);
    if (deletion->session != 0)
      console.out << ", by session " << FormatSession(deletion->session);
    if (deletion->txns > 1) console.out << ", in " << deletion->txns << " txns";
    console.out << "\n";
  }
  if (deletion->other_txns > 0) {
    console.Warn(
        absl::StrCat("other clients wrote to the subtree during the deletion, "
                     "and those writes are not restored: ",
                     deletion->other_txns));
  }
  return *std::move(deletion);
}

// Ancestors that went with the subtree return with their own data and ACLs.
absl::Status AddMissingAncestors(Context& context, const tree::Tree& past,
                                 const std::set<std::string>& done,
                                 Subtree& subtree) {
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  for (const tree::Znode* node = past.Find(subtree.front().path)->parent();
       node != nullptr; node = node->parent()) {
    std::optional<client::Create> ancestor = SavedZnode(past, *node);
    if (!ancestor) break;
    const absl::Status found = session->Exists(ancestor->path).status();
    const bool is_missing = client::IsError(found, "NoNode");
    if (!is_missing && !client::IsError(found, "NoAuth"))
      RETURN_IF_ERROR(found);
    if (!is_missing && !done.contains(ancestor->path)) break;
    subtree.insert(subtree.begin(), *std::move(ancestor));
  }
  return absl::OkStatus();
}

void PrintUndoPaths(const Console& console, const char* action,
                    const std::vector<std::string>& paths) {
  constexpr size_t kShownPaths = 20;
  if (console.json) return;
  for (size_t i = 0; i < std::min(paths.size(), kShownPaths); ++i) {
    console.out << "  " << action << " " << Printable(paths[i]) << "\n";
  }
  if (paths.size() > kShownPaths) {
    console.out << "  " << action << " " << paths.size() - kShownPaths
                << " more\n";
  }
  console.out << std::flush;
}

absl::StatusOr<Subtree> PastSubtree(const Console& console,
                                    const tree::Tree& past,
                                    const std::string& path) {
  size_t ephemerals = 0;
  Subtree subtree = SavedSubtree(past, path, ephemerals);
  if (ephemerals > 0) {
    console.Warn(absl::StrCat("ephemeral znodes were left out: ", ephemerals));
  }
  if (!subtree.empty()) return subtree;
  return KindError(
      absl::StatusCode::kNotFound, "NoNode",
      absl::StrCat("there was no persistent znode ", path, " at that time"));
}

absl::Status RunUndo(Context& context, const UndoOptions& options) {
  RETURN_IF_ERROR(CheckPath(options.path));
  const Console& console = context.console();
  ASSIGN_OR_RETURN(replica::Cutoff cutoff, ParseCutoff(options.before));
  std::set<std::string> done;
  if (options.before.empty()) {
    ASSIGN_OR_RETURN(Deletion deletion, SearchDeletion(console, options));
    cutoff.zxid = deletion.first;
    if (!options.overwrite && options.to.empty())
      done = std::move(deletion.restored);
  }
  ASSIGN_OR_RETURN(const replica::PastState past,
                   LoadPastTree(console, options.directory, cutoff));
  ASSIGN_OR_RETURN(Subtree subtree,
                   PastSubtree(console, past.state->tree(), options.path));
  RETURN_IF_ERROR(
      options.to.empty()
          ? AddMissingAncestors(context, past.state->tree(), done, subtree)
          : MoveSubtree(subtree, options.to));
  SubtreeImport job(context, std::move(subtree), std::move(done));
  RETURN_IF_ERROR(job.Plan());
  PrintUndoPaths(console, "create", job.created());
  PrintUndoPaths(console, "overwrite", job.changed());
  if (!options.dry_run) RETURN_IF_ERROR(job.Apply(options.overwrite));
  const std::string& root = options.to.empty() ? options.path : options.to;
  const std::string zxid = ToString(past.state->applied());
  console.Print(
      {{"path", root},
       {"zxid", zxid},
       {"dry_run", options.dry_run},
       {"created", job.created().size()},
       {"changed", job.changed().size()},
       {"unchanged", job.unchanged()}},
      absl::StrCat(options.dry_run ? "would restore " : "restored ", root,
                   " as of zxid ", zxid, ": ", job.created().size(),
                   " created, ", job.changed().size(), " changed, ",
                   job.unchanged(), " unchanged"));
  return absl::OkStatus();
}

}  // namespace

void AddUndoVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<UndoOptions>();
  line.AddVerb("undo",
               "restore a deleted subtree from a member's log, with its ACLs "
               "and counters; it never deletes a znode")
      .Positional("PATH", &options->path, "the root of the subtree")
      .OptionalPositional("DATA_DIR", &options->directory,
                          "a member's data directory, which is only read "
                          "(default: /var/lib/quorate/coordd)")
      .Option("--before", &options->before, "ZXID|TIME",
              "restore the subtree as it was before this zxid or RFC 3339 time "
              "(default: before the last deletion of PATH)")
      .Option("--to", &options->to, "PATH",
              "put the root of the subtree here (default: where it was)")
      .Flag("--overwrite", &options->overwrite,
            "replace the data and ACL of existing znodes that differ")
      .Flag("--dry-run", &options->dry_run, "only show what would be done")
      .Example("quorate undo /config --dry-run")
      .Example(
          "quorate undo /config demo/member-1/data --before "
          "2026-01-31T02:15:00Z --overwrite")
      .Does([options, &context] { return RunUndo(context, *options); });
}

}  // namespace quorate::tools
