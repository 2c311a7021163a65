// ls
//
// What may not be read is marked, and the rest is listed all the same.

#include <cstddef>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "coord/tree/path.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

struct ListOptions {
  std::string path = "/";
  bool recursive = false;
  bool stat = false;
  bool local = false;
};

constexpr char kNoAuth[] = "NoAuth";
// Znodes that a message names.
constexpr size_t kMaxNamed = 10;

class Lister {
 public:
  Lister(Context& context, const ListOptions& options)
      : context_(context),
        options_(options),
        consistency_(options.local ? client::Consistency::kLocal
                                   : client::Consistency::kLinearizable) {}

  absl::Status Run() {
    absl::Status status = Walk(options_.path, 0);
    if (options_.stat && !context_.console().json) {
      table_.Print(context_.console());
    }
    context_.console().out << std::flush;
    return status.ok() ? Unreadable() : status;
  }

 private:
  // Prints what is below `path`. A znode that goes meanwhile is skipped, but
  // not the one that was asked for.
  absl::Status Walk(const std::string& path, int depth) {
    const absl::StatusOr<client::Children> children =
        context_.ReadAs<client::Children>(client::GetChildren{path},
                                          consistency_);
    if (!children.ok()) {
      const bool gone = depth > 0 && KindOf(children.status()) == "NoNode";
      return gone ? absl::OkStatus() : children.status();
    }
    for (const std::string& name : children->names) {
      const std::string child = tree::JoinPath(path, name);
      absl::Status status = Show(child, name);
      if (status.ok() && options_.recursive) status = Walk(child, depth + 1);
      if (KindOf(status) == kNoAuth) {
        if (unreadable_++ < kMaxNamed) named_.push_back(Printable(child));
      } else if (!status.ok()) {
        return status;
      }
    }
    return absl::OkStatus();
  }

  absl::Status Unreadable() const {
    if (unreadable_ == 0) return absl::OkStatus();
    std::string which = absl::StrJoin(named_, ", ");
    if (unreadable_ > named_.size()) {
      absl::StrAppend(&which, " and ", unreadable_ - named_.size(), " more");
    }
    return KindError(
        absl::StatusCode::kPermissionDenied, kNoAuth,
        absl::StrCat("the list is incomplete: you have no permission to read ",
                     which));
  }

  // NoAuth: it is marked.
  absl::Status Show(const std::string& path, const std::string& name) {
    const Console& console = context_.console();
    const std::string& shown = options_.recursive ? path : name;
    if (!options_.stat) {
      console.out << (console.json ? Dump({{"path", path}}) : Printable(shown))
                  << "\n";
      return absl::OkStatus();
    }
    const absl::StatusOr<client::Stat> stat =
        context_.ReadAs<client::Stat>(client::Exists{path}, consistency_);
    if (!stat.ok()) {
      const std::string kind = KindOf(stat.status());
      if (kind == kNoAuth && console.json) {
        console.out << Dump({{"path", path}, {"error", kind}}) << "\n";
      } else if (kind == kNoAuth) {
        table_.Add({Printable(shown), "", "", "", "", "may not be read"});
        table_.PaintLast(Colour::kYellow);
      }
      return kind == "NoNode" ? absl::OkStatus() : stat.status();
    }
    if (console.json) {
      console.out << Dump({{"path", path}, {"stat", StatJson(*stat)}}) << "\n";
    } else {
      table_.Add({Printable(shown), absl::StrCat(stat->version),
                  FormatBytes(stat->data_length),
                  absl::StrCat(stat->num_children), FormatTime(stat->mtime_ms),
                  FormatOwner(stat->ephemeral_owner)});
    }
    return absl::OkStatus();
  }

  Context& context_;
  const ListOptions& options_;
  const client::Consistency consistency_;
  Table table_{{"NAME", "VERSION", "DATA", "CHILDREN", "MODIFIED", "KIND"}};
  size_t unreadable_ = 0;
  std::vector<std::string> named_;  // the first of them
};

}  // namespace

void AddListVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<ListOptions>();
  line.AddVerb("ls", "list the children of a znode")
      .OptionalPositional("PATH", &options->path, "the znode (default /)")
      .Flag("-r,-R,--recursive", &options->recursive,
            "list all descendants, with full paths")
      .Flag("-s,--stat", &options->stat, "also print versions, sizes and times")
      .Flag("--local", &options->local, kLocalHelp)
      .Example("quorate ls /")
      .Example("quorate ls --recursive --stat /jobs")
      .Does([options, &context] {
        RETURN_IF_ERROR(CheckPath(options->path));
        return Lister(context, *options).Run();
      });
}

}  // namespace quorate::tools
