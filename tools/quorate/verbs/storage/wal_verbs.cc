// wal dump, wal verify

#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/base/status_macros.h"
#include "coord/base/zxid.h"
#include "coord/offline/inspect.h"
#include "coord/offline/past_state.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/json.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/file_names.h"
#include "coord/storage/history.h"
#include "coord/storage/log_format.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/storage/wal_text.h"
#include "tools/quorate/verbs/verbs.h"
#include "tools/subtree/last_deletion.h"

namespace quorate::tools {
namespace {

// Local: it is not a member's data directory.
absl::StatusOr<std::vector<std::string>> ListMember(
    storage::FileSystem& files, const std::string& directory) {
  absl::StatusOr<std::vector<std::string>> names = files.List(directory);
  if (!names.ok()) return AsLocal(names.status());
  for (const std::string& name : *names) {
    if (name == storage::kStateName || storage::ParseSegmentName(name)) {
      return names;
    }
  }
  return LocalError(
      absl::StrCat(directory,
                   " is not a member's data directory: it has no hard state "
                   "and no log; in a local cluster it is DIR/member-N/data"));
}

struct DumpOptions {
  std::string directory;
  std::string from;
  std::string to;
  std::string path;
};

absl::StatusOr<consensus::Zxid> ParseBound(const std::string& text,
                                           const char* option,
                                           uint64_t otherwise) {
  if (text.empty()) return consensus::Zxid::FromValue(otherwise);
  const std::optional<uint64_t> zxid = ParseZxid(text);
  if (!zxid) {
    return UsageError(absl::StrCat(option,
                                   ": expected a zxid such as 3:17 "
                                   "(epoch:counter) or 0x300000011, found \"",
                                   Printable(text, 100), "\""));
  }
  return consensus::Zxid::FromValue(*zxid);
}

void PrintEntry(const Console& console, const std::string& segment,
                uint64_t offset, const storage::LogEntry& entry) {
  const std::string text = DescribeEntry(entry);
  if (!console.json) {
    console.out << segment << ":" << offset << "  " << text << "\n";
    return;
  }
  Json json = {{"segment", segment},
               {"offset", offset},
               {"zxid", ToString(entry.record.zxid)},
               {"text", text}};
  if (const auto txn = replica::TxnOf(entry.record); txn.ok()) {
    json["time_ms"] = txn->time_ms;
    json["session"] = FormatSession(txn->session.value);
  }
  console.out << Dump(json) << "\n";
}

absl::Status RunDump(Context& context, const DumpOptions& options) {
  ASSIGN_OR_RETURN(const consensus::Zxid from,
                   ParseBound(options.from, "--from", 0));
  ASSIGN_OR_RETURN(const consensus::Zxid to,
                   ParseBound(options.to, "--to", ~uint64_t{0}));
  const std::unique_ptr<storage::FileSystem> files =
      storage::MakePosixFileSystem();
  RETURN_IF_ERROR(ListMember(*files, options.directory).status());
  if (!options.path.empty()) RETURN_IF_ERROR(CheckPath(options.path));
  const auto is_wanted = [&](const storage::LogEntry& entry) {
    // A truncation takes back records that were printed.
    if (entry.type != storage::EntryType::kRecord) {
      return options.path.empty() || entry.type != storage::EntryType::kSeal;
    }
    if (entry.record.zxid < from || entry.record.zxid > to) return false;
    if (options.path.empty()) return true;
    const absl::StatusOr<tree::Txn> txn = replica::TxnOf(entry.record);
    return txn.ok() && Changes(*txn, options.path);
  };
  const Console& console = context.console();
  const absl::Status damage = storage::ReadAllSegments(
      *files, options.directory,
      [&](const std::string& name, uint64_t offset,
          const storage::LogEntry& entry) {
        if (is_wanted(entry)) PrintEntry(console, name, offset, entry);
      },
      [&](const std::string& name) {
        console.Warn("the member has removed " + name +
                     " meanwhile, so its records may be missing here");
      });
  console.out << std::flush;
  return AsLocal(damage);
}

void PrintReport(const Console& console,
                 const storage::DirectoryReport& report) {
  const auto state = [](const absl::Status& status) {
    return status.ok() ? std::string("ok") : std::string(status.message());
  };
  if (report.hard_state.ok()) {
    console.out << "hard state  ok, ensemble "
                << ToString(report.hard_state->state.ensemble) << ", member "
                << ToString(report.hard_state->member) << "\n";
  } else {
    console.out << "hard state  " << report.hard_state.status().message()
                << "\n";
  }
  console.out << "log         " << state(report.log.status);
  if (report.log.status.ok()) {
    console.out << ", " << report.log.records << " records after "
                << ToString(report.log.base) << ", last "
                << ToString(report.log.last);
  }
  console.out << "\n\n";
  Table table({"FILE", "SYNCS", "RECORDS", "BYTES", "TORN", "STATE"});
  for (const storage::SegmentReport& segment : report.log.segments) {
    table.Add({segment.path, absl::StrCat(segment.frames),
               absl::StrCat(segment.records), FormatBytes(segment.end_bytes),
               segment.torn_bytes == 0 ? "" : FormatBytes(segment.torn_bytes),
               state(segment.status)});
    if (!segment.status.ok()) table.PaintLast(Colour::kRed);
  }
  for (const storage::SnapshotReport& snapshot : report.snapshots) {
    table.Add({snapshot.path, "", "", FormatBytes(snapshot.info.size_bytes), "",
               state(snapshot.status)});
    if (!snapshot.status.ok()) table.PaintLast(Colour::kRed);
  }
  for (const std::string& name : report.other_files) {
    const bool spare =
        name == storage::kSpareName || name == storage::kKeptName;
    table.Add({name, "", "", "", "",
               spare ? "prepared for the log"
               : storage::OriginalName(name) != name
                   ? "history; not verified"
                   : "being written, or unknown"});
  }
  table.Print(console);
}

Json ReportJson(const storage::DirectoryReport& report) {
  Json json = {{"ok", report.ok()},
               {"hard_state", report.hard_state.ok()},
               {"log", report.log.status.ok()},
               {"last_zxid", ToString(report.log.last)},
               {"records", report.log.records},
               {"segments", Json::array()},
               {"snapshots", Json::array()}};
  for (const storage::SegmentReport& segment : report.log.segments) {
    json["segments"].push_back({{"file", segment.path},
                                {"records", segment.records},
                                {"bytes", segment.end_bytes},
                                {"torn_bytes", segment.torn_bytes},
                                {"ok", segment.status.ok()},
                                {"error", segment.status.message()}});
  }
  for (const storage::SnapshotReport& snapshot : report.snapshots) {
    json["snapshots"].push_back({{"file", snapshot.path},
                                 {"zxid", ToString(snapshot.info.zxid)},
                                 {"ok", snapshot.status.ok()},
                                 {"error", snapshot.status.message()}});
  }
  return json;
}

absl::Status RunVerify(Context& context, const std::string& directory) {
  const std::unique_ptr<storage::FileSystem> files =
      storage::MakePosixFileSystem();
  RETURN_IF_ERROR(ListMember(*files, directory).status());
  const absl::StatusOr<storage::DirectoryReport> report =
      WithProgress(context.console(), absl::StrCat("reading ", directory),
                   [&] { return storage::VerifyDirectory(*files, directory); });
  if (!report.ok()) return AsLocal(report.status());
  if (context.console().json) {
    context.console().Print(ReportJson(*report));
  } else {
    PrintReport(context.console(), *report);
  }
  if (report->ok()) return absl::OkStatus();
  if (report->HasOtherVersions()) {
    return LocalError(absl::StrCat(directory,
                                   " was written by another release: see "
                                   "above. Verify it with that release"));
  }
  return LocalError(absl::StrCat(
      directory,
      " is damaged: see above. If the other members have a quorum, replace "
      "this one with a new, empty one. Otherwise keep the directory, and see "
      "'Too many members are damaged' in docs/recovery.md"));
}

}  // namespace

void AddWalVerbs(CommandLine& line, Context& context) {
  Verb group = line.AddVerb("wal", "inspect a member's data directory");
  auto dump = std::make_shared<DumpOptions>();
  group.AddVerb("dump", "print the records of the log, decoded")
      .Positional("DATA_DIR", &dump->directory, "the member's data directory")
      .Option("--from", &dump->from, "ZXID",
              "print only records at or after this zxid")
      .Option("--to", &dump->to, "ZXID",
              "print only records at or before this zxid")
      .Option("--path", &dump->path, "PATH",
              "print only transactions that change this znode or one below it")
      .Example("quorate wal dump demo/member-1/data --from 2:0")
      .Example("quorate wal dump demo/member-1/data --path /app")
      .Does([dump, &context] { return RunDump(context, *dump); });
  auto directory = std::make_shared<std::string>();
  group
      .AddVerb("verify",
               "verify every byte of the data directory without changing it")
      .Positional("DATA_DIR", directory.get(), "the member's data directory")
      .Example("quorate wal verify demo/member-1/data")
      .Does([directory, &context] { return RunVerify(context, *directory); });
}

}  // namespace quorate::tools
