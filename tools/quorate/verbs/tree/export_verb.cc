// export

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <ostream>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/tree/path.h"
#include "coord/tree/tree.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/tree/pipeline.h"
#include "tools/quorate/verbs/tree/saved_tree.h"
#include "tools/quorate/verbs/tree/subtree_json.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

struct ExportOptions {
  std::string path;
  std::string snapshot;
  bool no_acl = false;
};

// Reads a subtree level by level.
class Exporter {
 public:
  Exporter(const Pipeline& pipeline, const ExportOptions& options)
      : pipeline_(pipeline), options_(options) {}

  absl::StatusOr<Subtree> Run(const Console& console) {
    Progress progress(console, "reading " + options_.path);
    next_level_ = {options_.path};
    while (!next_level_.empty()) {
      const std::vector<std::string> level = std::exchange(next_level_, {});
      // The three answers about one znode arrive one after the other.
      const auto make = [&](size_t i) -> client::Read {
        if (i % 3 == 0) return client::GetData{level[i / 3]};
        if (i % 3 == 1) return client::GetAcl{level[i / 3]};
        return client::GetChildren{level[i / 3]};
      };
      const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> got) {
        if (i % 3 == 0) {
          progress.Update(absl::StrCat("read ", subtree_.size(), " znodes"));
          znode_ = {.path = level[i / 3]};
          skip_ = false;
        }
        skip_ |= client::IsError(got.status(), "NoNode") &&
                 znode_.path != options_.path;
        if (skip_) return absl::OkStatus();
        return got.ok() ? Take(*got) : got.status();
      };
      RETURN_IF_ERROR(pipeline_.Read(3 * level.size(), make, take));
    }
    SortSubtree(subtree_);
    return std::move(subtree_);
  }

  size_t ephemerals() const { return ephemerals_; }

 private:
  absl::Status Take(client::ReadResult& result) {
    if (auto* data = std::get_if<client::Data>(&result)) {
      znode_.data = std::move(data->data);
      znode_.restoration = client::Restoration{.version = data->stat.version,
                                               .aversion = data->stat.aversion,
                                               .null_data = data->null_data};
      skip_ = !SetKind(data->stat.ephemeral_owner, znode_);
      if (skip_) ++ephemerals_;
    } else if (const auto* acl = std::get_if<client::AclAndStat>(&result)) {
      if (!options_.no_acl) return TakeAcl(acl->acl);
    } else if (const auto* children = std::get_if<client::Children>(&result)) {
      for (const std::string& name : children->names) {
        std::string child = tree::JoinPath(znode_.path, name);
        if (child != tree::kSystemPath) next_level_.push_back(std::move(child));
      }
      if (znode_.restoration) {
        znode_.restoration->sequence = SequenceOf(children->stat);
      }
      subtree_.push_back(std::move(znode_));
    }
    return absl::OkStatus();
  }

  absl::Status TakeAcl(const client::Acl& acl) {
    znode_.acl = acl;
    const auto is_masked = [](const client::AclEntry& entry) {
      return entry.scheme == "digest" && absl::EndsWith(entry.id, ":x");
    };
    if (std::ranges::none_of(acl, is_masked)) return absl::OkStatus();
    return KindError(
        absl::StatusCode::kPermissionDenied, "NoAuth",
        absl::StrCat("the ACL of ", znode_.path, ", ", FormatAcl(acl),
                     ", could not be imported again. Only a user with the "
                     "admin permission sees its digests; to export without "
                     "ACLs, pass --no-acl"));
  }

  const Pipeline& pipeline_;
  const ExportOptions& options_;
  Subtree subtree_;
  std::vector<std::string> next_level_;
  client::Create znode_;  // the one whose answers are arriving
  bool skip_ = false;     // it is ephemeral, or was deleted meanwhile
  size_t ephemerals_ = 0;
};

absl::StatusOr<Subtree> ReadLive(Context& context, const ExportOptions& options,
                                 size_t& ephemerals) {
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  const Pipeline pipeline(*session, context.timeout());
  Exporter exporter(pipeline, options);
  absl::StatusOr<Subtree> subtree = exporter.Run(context.console());
  ephemerals = exporter.ephemerals();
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
               "print a subtree as JSON, with its ACLs and counters, but "
               "without ephemeral znodes and /zookeeper")
      .Positional("PATH", &options->path, "the root of the subtree")
      .Flag("--no-acl", &options->no_acl, "leave out the ACLs")
      .Option("--snapshot", &options->snapshot, "FILE",
              "read a saved snapshot instead of the ensemble")
      .Example("quorate export /app > app.json")
      .Example("quorate export /app --snapshot old.snap | quorate import")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
