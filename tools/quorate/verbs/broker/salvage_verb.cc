// broker salvage

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/dlq/spool.h"
#include "broker/log/log_list.h"
#include "broker/log/stored_log.h"
#include "broker/salvage/salvage.h"
#include "broker/server/directory.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/fd.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

struct SalvageOptions {
  std::vector<std::string> paths;
  std::string spool;
};

struct SalvageSources {
  std::vector<broker::StoredLog> logs;
  std::vector<Fd> locks;  // keep the brokers from starting
};

// Unlike a broker's own lock, this one works on a read-only directory or a
// copy.
absl::StatusOr<Fd> LockStoppedBroker(const std::string& directory) {
  const std::string path = storage::JoinPath(directory, broker::kLockFile);
  Fd lock(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (lock.get() < 0 && errno == ENOENT) return lock;
  if (lock.get() >= 0 && ::flock(lock.get(), LOCK_SH | LOCK_NB) == 0) {
    return lock;
  }
  if (errno != EWOULDBLOCK) return SystemError(path, errno);
  return LocalError(absl::StrCat(
      "a broker is running in ", directory,
      ", and may acknowledge more messages; stop it, and then try again"));
}

absl::Status CheckSpoolIsOutside(const std::string& spool,
                                 const std::string& path) {
  const auto as_folder = [](const std::string& name) {
    std::error_code ignored;
    const auto absolute = std::filesystem::absolute(name, ignored);
    return (std::filesystem::weakly_canonical(absolute, ignored) / "").string();
  };
  if (!absl::StartsWith(as_folder(spool), as_folder(path))) {
    return absl::OkStatus();
  }
  return UsageError(absl::StrCat("--dlq: expected a file outside of ", path,
                                 "; found ", spool));
}

absl::Status AddSalvageSource(const Console& console,
                              storage::FileSystem& files,
                              const std::string& path,
                              SalvageSources& sources) {
  const auto set_aside = broker::FindSetAsideLog(files, path);
  if (set_aside.ok()) {
    sources.logs.push_back(*set_aside);
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(files.List(path).status());
  std::error_code ignored;
  const bool has_owner = std::filesystem::exists(
      storage::JoinPath(path, broker::kOwnerFile), ignored);
  absl::StatusOr<Fd> lock = LockStoppedBroker(path);
  ASSIGN_OR_RETURN(const auto logs, broker::FindBrokerLogs(files, path));
  if (!has_owner && logs.empty()) {
    return LocalError(absl::StrCat(
        "expected a broker's directory, which has a file ", broker::kOwnerFile,
        ", or one of the folders in its data/set-aside; found ", path,
        ". In a local cluster, the directory is DIR/broker-N/data"));
  }
  RETURN_IF_ERROR(lock.status());
  sources.locks.push_back(*std::move(lock));
  sources.logs.insert(sources.logs.end(), logs.begin(), logs.end());
  const std::string others =
      broker::SetAsideDirectory(broker::LogDirectory(path));
  if (!storage::EntriesOf(others).empty()) {
    console.Warn(absl::StrCat("the logs in ", others,
                              " are salvaged only if you name their folders"));
  }
  return absl::OkStatus();
}

void PrintSalvagedLog(const Console& console, const broker::StoredLog& log,
                      const broker::SalvagedLog& result) {
  Json json = {{"topic", log.topic},
               {"partition", log.partition},
               {"folder", log.folder},
               {"records", result.records},
               {"added", result.added},
               {"next_offset", result.next_offset},
               {"complete", result.damage.ok()}};
  std::string text = absl::StrCat(broker::LogName(log.topic, log.partition),
                                  ": ", result.records, " read, ", result.added,
                                  " added as dead letters");
  if (!result.damage.ok()) {
    json["damage"] = std::string(result.damage.message());
    json["end_offset"] = result.extent.end_offset;
    json["missing"] = Json::array();
    std::vector<std::string> ranges;
    for (const broker::OffsetRange& range : result.missing) {
      json["missing"].push_back({{"first", range.first}, {"last", range.last}});
      ranges.push_back(absl::StrCat(range.first, " to ", range.last));
    }
    if (!ranges.empty()) {
      absl::StrAppend(&text, "; offsets ", absl::StrJoin(ranges, ", "),
                      " were NOT saved");
    }
    if (ranges.empty() || result.extent.end_offset < 0) {
      absl::StrAppend(&text, "; records may be MISSING");
    }
    absl::StrAppend(&text, ": ", result.damage.message());
  }
  console.Print(json, absl::Utf8SafeCHexEscape(text));
}

absl::StatusOr<broker::SalvagedLog> SalvageWithProgress(
    const Console& console, storage::FileSystem& files,
    const broker::StoredLog& log, broker::SpoolDlq& spool) {
  const std::string title = "salvaging " + absl::CHexEscape(broker::LogName(
                                               log.topic, log.partition));
  Progress progress(console, title);
  int64_t shown_ms = 0;
  return broker::SalvageLog(
      files, log, spool, [&](const broker::SalvagedLog& so_far) {
        // Without a terminal, each update is a line.
        if (MonotonicMs() < shown_ms + 1'000) return;
        shown_ms = MonotonicMs();
        progress.Update(absl::StrCat(title, ": ", so_far.records, " records"));
      });
}

absl::Status RunSalvage(const Console& console, const SalvageOptions& options) {
  RETURN_IF_ERROR(CheckNotDash("--dlq", options.spool));
  const auto files = storage::MakePosixFileSystem();
  SalvageSources sources;
  for (const std::string& path : options.paths) {
    const absl::Status found = AddSalvageSource(console, *files, path, sources);
    if (!found.ok()) return LocalError(found.message());
    RETURN_IF_ERROR(CheckSpoolIsOutside(options.spool, path));
  }
  // The replica that reaches furthest back must come first, to keep the order.
  std::multimap<int64_t, broker::StoredLog> by_start;
  for (const broker::StoredLog& log : sources.logs) {
    const auto extent = broker::MeasureLog(*files, log);
    by_start.emplace(extent.ok() ? extent->start_offset : 0, log);
  }
  // At a limit, the spool would forget replayed letters, and take them again.
  const broker::SpoolOptions unlimited = {
      .max_bytes = std::numeric_limits<int64_t>::max()};
  ASSIGN_OR_RETURN(const auto spool,
                   broker::SpoolDlq::Open(options.spool, unlimited));
  int64_t damaged = 0;
  bool skipped_replayed = false;
  for (const auto& [start_offset, log] : by_start) {
    ASSIGN_OR_RETURN(const broker::SalvagedLog result,
                     SalvageWithProgress(console, *files, log, *spool));
    PrintSalvagedLog(console, log, result);
    if (!result.damage.ok()) ++damaged;
    if (result.replayed > 0) skipped_replayed = true;
  }
  if (skipped_replayed) {
    console.Warn(absl::StrCat(
        "some records were skipped, because ", options.spool,
        " has replayed them before. If their topics have lost them since, "
        "salvage into a new file, and replay only that one"));
  }
  RETURN_IF_ERROR(spool->Checkpoint());
  ASSIGN_OR_RETURN(const broker::SpoolStats stats, spool->Stats());
  console.Remark(absl::StrCat("dead letters waiting in ", options.spool, ": ",
                              stats.waiting));
  if (stats.waiting > 0) {
    console.Remark(absl::StrCat(
        "next: create their topics if need be, and run `quorate dlq replay "
        "--spool ",
        options.spool,
        " --brokers HOST:PORT,...`. That sends every topic in the file, unless "
        "you add --topic"));
  }
  if (damaged == 0) return absl::OkStatus();
  return WithHint(
      LocalError(absl::StrCat(damaged, " of ", sources.logs.size(),
                              " logs could not be read completely")),
      "what was read is saved; keep the files, and salvage another replica "
      "into the same spool if there is one");
}

}  // namespace

void AddSalvageVerb(Verb& group, Context& context) {
  auto options = std::make_shared<SalvageOptions>();
  group
      .AddVerb("salvage",
               "copy the records of a stopped broker into a spool, from which "
               "`dlq replay` sends them. It needs no ensemble, changes nothing "
               "in PATH, and adds no record twice")
      .Positional("PATH", &options->paths,
                  "a stopped broker's data directory, or the folder of a log "
                  "that was set aside. A pattern such as orders-* can match "
                  "other topics too, so then replay with --topic")
      .Option("--dlq,--spool", &options->spool, "FILE",
              "the spool of dead letters; it is created if it is missing. Keep "
              "it off the disk of a running broker, which deletes the logs "
              "that it has set aside when space runs short")
      .Require("--dlq")
      .Example("quorate broker salvage /var/lib/brokerd --dlq salvaged.db")
      .Example(
          "quorate broker salvage /var/lib/brokerd/data/set-aside/orders-* "
          "--dlq salvaged.db")
      .Example("quorate dlq replay --spool salvaged.db --topic orders")
      .Does([options, &context] {
        return RunSalvage(context.console(), *options);
      });
}

}  // namespace quorate::tools
