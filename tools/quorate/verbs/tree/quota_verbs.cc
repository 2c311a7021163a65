// quota get, quota set, quota delete: over the znodes of ZooKeeper's quotas,
// see coord/tree/quota.h.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "coord/tree/path.h"
#include "coord/tree/quota.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/tree/ensure_znode.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

absl::Status CheckQuotaPath(const std::string& path) {
  RETURN_IF_ERROR(CheckPath(path));
  if (path == tree::kRootPath || tree::IsAtOrBelow(path, tree::kSystemPath)) {
    return UsageError(absl::StrCat("there is no quota on ", path,
                                   "; set one on a znode below /"));
  }
  return absl::OkStatus();
}

// As ZooKeeper writes them.
std::string FormatLimits(const tree::QuotaLimits& limits) {
  std::vector<std::string> parts;
  parts.push_back(absl::StrCat("count=", limits.count));
  parts.push_back(absl::StrCat("bytes=", limits.bytes));
  std::string text = absl::StrJoin(parts, ",");
  if (limits.bytes_hard != -1 || limits.count_hard != -1) {
    absl::StrAppend(&text, "=;byteHardLimit=", limits.bytes_hard,
                    ";countHardLimit=", limits.count_hard);
  }
  return text;
}

absl::Status CheckExists(Context& context, const std::string& path) {
  return context.ReadAs<client::Stat>(client::Exists{path}).status();
}

// `status` of a request for the znodes of a quota. If they are missing, what
// the user has asked for: there is no quota, or not even the znode.
absl::Status SayNoQuota(Context& context, const std::string& path,
                        const absl::Status& status) {
  if (status.ok() || KindOf(status) != "NoNode") return status;
  RETURN_IF_ERROR(CheckExists(context, path));
  return client::MakeError(absl::StatusCode::kNotFound,
                           absl::StrCat("no quota on ", path),
                           {.kind = "NoQuota", .path = path});
}

struct StoredLimits {
  tree::QuotaLimits limits;
  int32_t version = 0;  // of their znode
};

// NoNode: there is none.
absl::StatusOr<StoredLimits> ReadLimits(Context& context,
                                        const std::string& path) {
  ASSIGN_OR_RETURN(const client::Data data,
                   context.ReadAs<client::Data>(
                       client::GetData{tree::QuotaLimitsPath(path)}));
  const std::optional<tree::QuotaLimits> limits =
      tree::ParseQuotaLimits(data.data);
  if (!limits) {
    return absl::DataLossError(
        absl::StrCat("invalid quota \"", Printable(data.data, 200), "\" on ",
                     path, "; set it again with quorate quota set"));
  }
  return StoredLimits{*limits, data.stat.version};
}

std::string LimitText(int64_t limit) {
  return limit < 0 ? "no limit" : absl::StrCat(limit);
}

absl::Status RunGet(Context& context, const std::string& path) {
  RETURN_IF_ERROR(CheckQuotaPath(path));
  const absl::StatusOr<StoredLimits> stored = ReadLimits(context, path);
  if (!stored.ok()) return SayNoQuota(context, path, stored.status());
  const tree::QuotaLimits& limits = stored->limits;
  ASSIGN_OR_RETURN(const client::Data stats,
                   context.ReadAs<client::Data>(
                       client::GetData{tree::QuotaStatsPath(path)}));
  // What is used is written in the same words as what is allowed.
  const tree::QuotaLimits used =
      tree::ParseQuotaLimits(stats.data).value_or(tree::QuotaLimits());
  const Console& console = context.console();
  if (console.json) {
    console.Print({{"path", path},
                   {"count",
                    {{"used", used.count},
                     {"soft", limits.count},
                     {"hard", limits.count_hard}}},
                   {"bytes",
                    {{"used", used.bytes},
                     {"soft", limits.bytes},
                     {"hard", limits.bytes_hard}}}});
    return absl::OkStatus();
  }
  Table table({"", "USED", "SOFT LIMIT", "HARD LIMIT"});
  table.Add({"znodes", absl::StrCat(used.count), LimitText(limits.count),
             LimitText(limits.count_hard)});
  table.Add({"bytes", absl::StrCat(used.bytes), LimitText(limits.bytes),
             LimitText(limits.bytes_hard)});
  table.Print(console);
  return absl::OkStatus();
}

struct SetOptions {
  std::string path;
  std::optional<int64_t> count;
  std::optional<int64_t> bytes;
  std::optional<int64_t> count_hard;
  std::optional<int64_t> bytes_hard;
};

// Keeps the limits that `options` leave out. BadVersion or NodeExists: another
// client has written the quota since this one read it.
absl::Status UpdateLimits(Context& context, const SetOptions& options) {
  const absl::StatusOr<StoredLimits> stored = ReadLimits(context, options.path);
  if (!stored.ok() && KindOf(stored.status()) != "NoNode")
    return stored.status();
  tree::QuotaLimits limits = stored.value_or(StoredLimits()).limits;
  limits.count = options.count.value_or(limits.count);
  limits.bytes = options.bytes.value_or(limits.bytes);
  limits.count_hard = options.count_hard.value_or(limits.count_hard);
  limits.bytes_hard = options.bytes_hard.value_or(limits.bytes_hard);
  const std::string path = tree::QuotaLimitsPath(options.path);
  const std::string data = FormatLimits(limits);
  if (stored.ok())
    return context.Write(client::SetData{path, data, stored->version}).status();
  RETURN_IF_ERROR(EnsureParents(context, path));
  return context.Write(client::Create{.path = path, .data = data}).status();
}

absl::Status RunSet(Context& context, const SetOptions& options) {
  RETURN_IF_ERROR(CheckQuotaPath(options.path));
  if (!options.count && !options.bytes && !options.count_hard &&
      !options.bytes_hard) {
    return UsageError(
        "no limit given; pass --count, --bytes, --hard-count or --hard-bytes");
  }
  RETURN_IF_ERROR(CheckExists(context, options.path));
  const absl::Time deadline = absl::Now() + context.timeout();
  absl::Status status;
  do {
    status = UpdateLimits(context, options);
  } while ((client::IsError(status, "BadVersion") ||
            client::IsError(status, "NodeExists")) &&
           absl::Now() < deadline);
  RETURN_IF_ERROR(status);
  // ZooKeeper's command line also creates the znode that shows what is used.
  RETURN_IF_ERROR(EnsureZnode(context, tree::QuotaStatsPath(options.path), ""));
  return RunGet(context, options.path);
}

// Deletes the limits, what is used, and what then leads nowhere.
absl::Status RunDelete(Context& context, const std::string& path) {
  RETURN_IF_ERROR(CheckQuotaPath(path));
  const absl::Status status =
      context.Write(client::Delete{.path = tree::QuotaLimitsPath(path)})
          .status();
  if (!status.ok()) return SayNoQuota(context, path, status);
  std::string rest = tree::QuotaStatsPath(path);
  while (rest != tree::kQuotaPath) {
    const absl::Status deleted =
        context.Write(client::Delete{.path = rest}).status();
    const std::string kind = deleted.ok() ? "" : KindOf(deleted);
    // Another quota is below it.
    if (kind == "NotEmpty") break;
    if (!deleted.ok() && kind != "NoNode") return deleted;
    rest = std::string(tree::ParentPath(rest));
  }
  if (context.console().json) {
    context.console().Print({{"path", path}, {"deleted", true}});
  }
  return absl::OkStatus();
}

}  // namespace

void AddQuotaVerbs(CommandLine& line, Context& context) {
  Verb group = line.AddVerb("quota", "limit the size of a subtree");
  auto get_path = std::make_shared<std::string>();
  group.AddVerb("get", "print the limits and the current usage")
      .Positional("PATH", get_path.get(), "the root of the subtree")
      .Example("quorate quota get /jobs")
      .Does([get_path, &context] { return RunGet(context, *get_path); });
  auto options = std::make_shared<SetOptions>();
  group
      .AddVerb("set",
               "set the given limits and keep the others; -1 means no limit")
      .Positional("PATH", &options->path, "the root of the subtree")
      .Option("--count", Number{&options->count, -1}, "N",
              "soft limit on the number of znodes; reported, not enforced")
      .Option("--bytes", Number{&options->bytes, -1}, "N",
              "soft limit on bytes of data; reported, not enforced")
      .Option("--hard-count", Number{&options->count_hard, -1}, "N",
              "hard limit on the number of znodes; writes that exceed it fail")
      .Option("--hard-bytes", Number{&options->bytes_hard, -1}, "N",
              "hard limit on bytes of data; writes that exceed it fail")
      .Example("quorate quota set /jobs --hard-count 1000 --bytes 1000000")
      .Does([options, &context] { return RunSet(context, *options); });
  auto delete_path = std::make_shared<std::string>();
  group.AddVerb("delete", "remove all limits")
      .Positional("PATH", delete_path.get(), "the root of the subtree")
      .Example("quorate quota delete /jobs")
      .Does(
          [delete_path, &context] { return RunDelete(context, *delete_path); });
}

}  // namespace quorate::tools
