#include "coord/zookeeper/import/data_directory.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/zookeeper/import/block.h"
#include "coord/zookeeper/import/input_file.h"
#include "coord/zookeeper/import/log_file.h"
#include "coord/zookeeper/import/snapshot_file.h"

namespace quorate::zookeeper::importer {
namespace {

// ZooKeeper's zxids are positive Java longs.
constexpr consensus::Epoch kMaxEpoch = std::numeric_limits<int32_t>::max();

struct NamedFile {
  Zxid zxid;
  std::string path;

  bool operator<(const NamedFile& other) const {
    return std::tie(zxid, path) < std::tie(other.zxid, other.path);
  }
};

absl::Status WithAdvice(const absl::Status& status, absl::string_view advice) {
  if (!absl::IsDataLoss(status)) return status;
  return absl::DataLossError(absl::StrCat(status.message(), "; ", advice));
}

class DirectoryReader {
 public:
  DirectoryReader(storage::FileSystem& files, const ProgressCallback& progress,
                  Report& report)
      : files_(files), progress_(progress), report_(report) {}

  // Returns the directory that holds the files.
  std::string Resolve(const std::string& directory) {
    const std::string inner = storage::JoinPath(directory, "version-2");
    return absl::IsNotFound(files_.List(inner).status()) ? directory : inner;
  }

  // A backup has no logs that could complete it.
  absl::StatusOr<Recovery> ReadBackup(const std::string& path) {
    ASSIGN_OR_RETURN(Recovery recovery, ReadSnapshot({Zxid(), path}));
    recovery.applied = recovery.newest_seen;
    report_.snapshot = path;
    report_.warnings.emplace_back(
        "a single snapshot lacks all later writes, and may hold only a part of "
        "those made while it was taken; import the dataDir if you have it");
    return recovery;
  }

  absl::StatusOr<Recovery> ReadNewestSnapshot(
      const std::string& directory, const std::string& log_directory) {
    ASSIGN_OR_RETURN(const std::vector<NamedFile> snapshots,
                     List(directory, "snapshot."));
    if (snapshots.empty()) return StartEmpty(directory, log_directory);
    Zxid unfinished;  // ZooKeeper had applied this txn
    for (size_t i = snapshots.size() - 1;; --i) {
      const NamedFile& snapshot = snapshots[i];
      absl::StatusOr<Recovery> recovery = ReadSnapshot(snapshot);
      if (recovery.ok()) {
        report_.snapshot = snapshot.path;
        recovery->newest_seen = std::max(recovery->newest_seen, unfinished);
        return recovery;
      }
      const absl::string_view message = recovery.status().message();
      if (!absl::IsOutOfRange(recovery.status())) {
        return WithAdvice(recovery.status(),
                          "import another server's files, or move this file "
                          "away to use an older snapshot and its logs");
      }
      if (i == 0) {
        return absl::DataLossError(absl::StrCat(
            message,
            "; there is no older snapshot, so import another server's files"));
      }
      report_.warnings.push_back(absl::StrCat(
          "used an older snapshot instead of an incomplete one: ", message));
      // No txn has the counter 0.
      if (snapshot.zxid.counter() != 0) {
        unfinished = std::max(unfinished, snapshot.zxid);
      }
    }
  }

  absl::Status ReplayLogs(const std::string& directory, bool must_exist,
                          bool is_from_zoo_cfg, Recovery& recovery) {
    ASSIGN_OR_RETURN(const std::vector<NamedFile> logs,
                     List(directory, "log."));
    if (logs.empty() && must_exist) {
      return absl::FailedPreconditionError(absl::StrCat(
          directory, " has no file log.ZXID; ",
          is_from_zoo_cfg
              ? "check dataDir and dataLogDir"
              : "pass the dataLogDir of zoo.cfg with --log-dir. If the server "
                "really has no logs, pass its dataDir there"));
    }
    for (size_t i = 0; i < logs.size(); ++i) {
      // A log is named after its first txn.
      if (i + 1 < logs.size() &&
          logs[i + 1].zxid.value() <= recovery.applied.value() + 1) {
        continue;
      }
      ASSIGN_OR_RETURN(const std::unique_ptr<InputFile> input,
                       InputFile::Open(files_, logs[i].path, progress_));
      RETURN_IF_ERROR(WithAdvice(ReplayLogFile(*input, recovery, report_),
                                 "import another server's files"));
    }
    if (recovery.newest_seen <= recovery.applied) return absl::OkStatus();
    return absl::FailedPreconditionError(absl::StrFormat(
        "the snapshots show zxid 0x%x, but %s and the logs in %s are complete "
        "only up to 0x%x; check %s, or import another server's files",
        recovery.newest_seen.value(), report_.snapshot, directory,
        recovery.applied.value(),
        is_from_zoo_cfg ? "dataDir and dataLogDir" : "--log-dir"));
  }

  absl::StatusOr<Zxid> Rank(const std::string& data, const std::string& log) {
    ASSIGN_OR_RETURN(const consensus::Epoch epoch,
                     ReadEpoch(data, "currentEpoch"));
    ASSIGN_OR_RETURN(const std::vector<NamedFile> snapshots,
                     List(data, "snapshot."));
    ASSIGN_OR_RETURN(std::vector<NamedFile> logs, List(log, "log."));
    const bool has_logs = !logs.empty();
    Zxid logged;
    for (; logged.IsNone() && !logs.empty(); logs.pop_back()) {
      ASSIGN_OR_RETURN(const std::unique_ptr<InputFile> input,
                       InputFile::Open(files_, logs.back().path, progress_));
      ASSIGN_OR_RETURN(logged, LastZxidOf(*input));
    }
    if (snapshots.empty()) RETURN_IF_ERROR(StartEmpty(data, log).status());
    // The logs may have been lost, and then the epoch proves nothing.
    if (!has_logs) return snapshots.back().zxid;
    return std::max({logged, Zxid(epoch, 0),
                     snapshots.empty() ? Zxid() : snapshots.back().zxid});
  }

  // Returns 0 for a standalone server, which has no such file.
  absl::StatusOr<consensus::Epoch> ReadEpoch(const std::string& directory,
                                             absl::string_view name) {
    constexpr size_t kMaxBytes = 32;
    const auto input =
        InputFile::Open(files_, storage::JoinPath(directory, name), progress_);
    if (absl::IsNotFound(input.status())) return 0;
    RETURN_IF_ERROR(input.status());
    ASSIGN_OR_RETURN(const absl::string_view text, (*input)->Peek(kMaxBytes));
    consensus::Epoch epoch = 0;
    if (absl::SimpleAtoi(text, &epoch)) return epoch;
    return (*input)->Damaged(
        "expected a decimal number; import another server's files");
  }

 private:
  // ZooKeeper 3.4 writes no snapshot before it has logged many txns.
  absl::StatusOr<Recovery> StartEmpty(const std::string& directory,
                                      const std::string& log_directory) {
    ASSIGN_OR_RETURN(const std::vector<NamedFile> logs,
                     List(log_directory, "log."));
    // A standalone server begins in epoch 0, and an ensemble in epoch 1.
    if (logs.empty() ||
        (logs[0].zxid != Zxid(0, 1) && logs[0].zxid != Zxid(1, 1))) {
      return absl::FailedPreconditionError(absl::StrCat(
          directory,
          " has no file snapshot.ZXID, and no log begins with the server's "
          "first txn; pass the dataDir of zoo.cfg"));
    }
    Recovery recovery;
    StoredZnode empty;
    empty.data = "";
    empty.acl = std::make_shared<tree::Acl>(tree::OpenAcl());
    for (const char* path : {"/", "/zookeeper", "/zookeeper/quota"})
      recovery.database.Put(path, empty);
    report_.snapshot = "none";
    return recovery;
  }

  // Returns the files named PREFIX, a zxid and perhaps a suffix, oldest first.
  absl::StatusOr<std::vector<NamedFile>> List(const std::string& directory,
                                              absl::string_view prefix) {
    ASSIGN_OR_RETURN(const std::vector<std::string> names,
                     files_.List(directory));
    std::vector<NamedFile> found;
    for (const std::string& name : names) {
      absl::string_view rest = name;
      if (name == kBlockingLog || !absl::ConsumePrefix(&rest, prefix)) continue;
      rest = absl::StripSuffix(absl::StripSuffix(rest, ".gz"), ".snappy");
      uint64_t zxid = 0;
      if (!absl::SimpleHexAtoi(rest, &zxid)) continue;
      found.push_back(
          {Zxid::FromValue(zxid), storage::JoinPath(directory, name)});
    }
    std::sort(found.begin(), found.end());
    return found;
  }

  absl::StatusOr<Recovery> ReadSnapshot(const NamedFile& file) {
    ASSIGN_OR_RETURN(const std::unique_ptr<InputFile> input,
                     InputFile::Open(files_, file.path, progress_));
    return ReadSnapshotFile(*input, file.zxid);
  }

  storage::FileSystem& files_;
  const ProgressCallback& progress_;
  Report& report_;
};

void CompareDigest(const Recovery& recovery, Report& report) {
  if (!recovery.digest) return;
  if (*recovery.digest == recovery.database.Digest()) {
    report.digest = DigestCheck::kMatches;
    return;
  }
  // No error: ZooKeeper's digest of a path that is not ASCII depends on the
  // locale of its JVM, and ZooKeeper itself only logs a mismatch.
  report.digest = DigestCheck::kDiffers;
  report.warnings.emplace_back(
      "the tree does not match the digest that ZooKeeper logged, so a log may "
      "be missing; compare the counts with ZooKeeper's, or import another "
      "server's files. Paths that are not ASCII can also cause this");
}

}  // namespace

absl::StatusOr<Zxid> RankFiles(storage::FileSystem& files,
                               const Directories& directories) {
  const ProgressCallback silent = [](auto...) { return absl::OkStatus(); };
  Report ignored;
  DirectoryReader reader(files, silent, ignored);
  const std::string data = reader.Resolve(directories.data);
  return reader.Rank(
      data, directories.log.empty() ? data : reader.Resolve(directories.log));
}

absl::StatusOr<Database> RecoverDatabase(storage::FileSystem& files,
                                         const Directories& directories,
                                         const ProgressCallback& progress,
                                         Report& report) {
  DirectoryReader reader(files, progress, report);
  const std::string data = reader.Resolve(directories.data);
  const std::string logs =
      directories.log.empty() ? data : reader.Resolve(directories.log);
  consensus::Epoch epoch = 0;
  Recovery recovery;
  if (!files.List(directories.data).ok() &&
      files.Open(directories.data, storage::OpenMode::kRead).ok()) {
    if (!directories.log.empty()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "expected a dataDir beside a directory of logs; found the file ",
          directories.data));
    }
    ASSIGN_OR_RETURN(recovery, reader.ReadBackup(directories.data));
  } else {
    ASSIGN_OR_RETURN(epoch, reader.ReadEpoch(data, "acceptedEpoch"));
    ASSIGN_OR_RETURN(recovery, reader.ReadNewestSnapshot(data, logs));
    // ZooKeeper always creates version-2, so without that the path is wrong.
    const bool must_exist =
        (directories.log.empty() || logs != data) &&
        !(directories.may_lack_logs && logs.ends_with("/version-2"));
    RETURN_IF_ERROR(reader.ReplayLogs(logs, must_exist,
                                      directories.may_lack_logs, recovery));
  }
  CompareDigest(recovery, report);
  if (files
          .Open(storage::JoinPath(data, kBlockingSnapshot),
                storage::OpenMode::kRead)
          .ok()) {
    report.warnings.emplace_back(
        "a member has taken over these files, so they lack any write that its "
        "ensemble has made");
  }
  report.last_zxid = recovery.applied;
  // Clients may have seen an epoch that has no txn. Quorate reserves epoch 0,
  // which a standalone ZooKeeper uses, for founding.
  report.zxid = std::max({recovery.applied, Zxid(epoch, 0), Zxid(1, 0)});
  if (report.zxid.epoch() > kMaxEpoch - 1) {
    return absl::FailedPreconditionError(absl::StrCat(
        data, " is at epoch ", report.zxid.epoch(),
        ", and ZooKeeper's clients accept no higher one; import another "
        "server's files"));
  }
  return std::move(recovery.database);
}

}  // namespace quorate::zookeeper::importer
