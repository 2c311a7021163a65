// du

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/rpc/codec/admin_codec.h"
#include "coord/runtime/command_line.h"
#include "coord/tree/path.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"
#include "tools/subtree/saved_tree.h"

namespace quorate::tools {
namespace {

using coord::v1::UsageRequest;
using coord::v1::UsageResponse;
using AskUsage =
    std::function<absl::StatusOr<UsageResponse>(const UsageRequest&)>;

struct DuOptions {
  std::string path = "/";
  std::string snapshot;
  int64_t depth = 1;
  int64_t limit = 20;
  bool by_count = false;
};

class UsageTable {
 public:
  UsageTable(const DuOptions& options, AskUsage ask)
      : options_(options), ask_(std::move(ask)) {}

  absl::Status Print(const Console& console) {
    RETURN_IF_ERROR(WithProgress(console, "measuring " + options_.path, [&] {
      return AddSubtree(options_.path, options_.depth);
    }));
    table_.Print(console);
    if (omitted_ > 0) {
      console.Warn(absl::StrCat("smaller subtrees were left out: ", omitted_,
                                "; --limit shows more"));
    }
    return absl::OkStatus();
  }

 private:
  using Size = UsageResponse::Subtree;

  void AddRow(const std::string& path, const Size& size) {
    table_.Add({absl::StrCat(size.znodes()), FormatBytes(size.data_bytes()),
                Printable(path)},
               {{"path", path},
                {"znodes", size.znodes()},
                {"data_bytes", size.data_bytes()}});
  }

  void KeepLargest(std::vector<Size>& sizes) {
    std::ranges::stable_sort(sizes, std::greater(), [this](const Size& size) {
      return std::pair(options_.by_count ? size.znodes() : size.data_bytes(),
                       size.znodes() + size.data_bytes());
    });
    const size_t kept = std::min<size_t>(sizes.size(), options_.limit);
    omitted_ += sizes.size() - kept;
    sizes.resize(kept);
  }

  // NOLINTNEXTLINE(misc-no-recursion): --depth is bounded.
  absl::Status AddSubtree(const std::string& path, int64_t depth) {
    UsageRequest request;
    request.set_path(path);
    std::vector<Size> largest;
    while (true) {
      ASSIGN_OR_RETURN(const UsageResponse page, ask_(request));
      if (request.after().empty()) AddRow(path, page.total());
      if (depth == 0 || page.children().empty()) break;
      largest.insert(largest.end(), page.children().begin(),
                     page.children().end());
      request.set_after(largest.back().name());
      KeepLargest(largest);
      if (!page.more()) break;
    }
    for (const Size& child : largest) {
      const std::string child_path = tree::JoinPath(path, child.name());
      if (depth == 1 || child.znodes() == 1) {
        AddRow(child_path, child);
        continue;
      }
      // The child may have been deleted meanwhile.
      const absl::Status status = AddSubtree(child_path, depth - 1);
      if (!client::IsError(status, "NoNode")) RETURN_IF_ERROR(status);
    }
    return absl::OkStatus();
  }

  const DuOptions& options_;
  const AskUsage ask_;
  Table table_{{"ZNODES", "DATA", "PATH"}};
  size_t omitted_ = 0;
};

absl::Status RunDu(Context& context, const DuOptions& options) {
  RETURN_IF_ERROR(CheckPath(options.path));
  const Console& console = context.console();
  if (options.snapshot.empty()) {
    ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
    return UsageTable(options,
                      std::bind_front(&client::AdminClient::Usage, admin))
        .Print(console);
  }
  ASSIGN_OR_RETURN(const std::unique_ptr<tree::StateMachine> state,
                   LoadSavedTree(console, options.snapshot, options.path));
  return UsageTable(options, std::bind_front(rpc::DescribeUsage,
                                             std::cref(state->tree())))
      .Print(console);
}

}  // namespace

void AddDuVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<DuOptions>();
  line.AddVerb("du",
               "print the number of znodes and the bytes of data in each "
               "subtree, largest first")
      .OptionalPositional("PATH", &options->path, "where to start (default /)")
      .Option("--depth", Number{&options->depth, 0, 1000}, "N",
              "how many levels to print below PATH (default 1)")
      .Option("--limit", Number{&options->limit, 1}, "N",
              "print only the N largest children of each znode (default 20)")
      .Flag("--by-count", &options->by_count,
            "sort by the number of znodes instead of bytes")
      .Option("--snapshot", &options->snapshot, "FILE",
              "read a saved snapshot instead of the ensemble")
      .Example("quorate du --depth 2")
      .Example("quorate du /app --by-count --snapshot backup.snap")
      .Does([options, &context] { return RunDu(context, *options); });
}

}  // namespace quorate::tools
