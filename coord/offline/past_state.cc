#include "coord/offline/past_state.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/log/record.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/recovery.h"
#include "coord/storage/file_names.h"
#include "coord/storage/history.h"
#include "coord/storage/log_replay.h"
#include "coord/storage/snapshot_reader.h"
#include "coord/tree/txn/txn.h"
#include "coord/tree/txn/txn_codec.h"

namespace quorate::replica {
namespace {

using consensus::Zxid;
using storage::LogRecord;
using storage::LogRun;
using Runs = std::vector<LogRun>;

constexpr int kReadings = 3;

std::optional<int64_t> TimeOf(const LogRecord& record) {
  const absl::StatusOr<tree::Txn> txn = TxnOf(record);
  return txn.ok() ? std::optional(txn->time_ms) : std::nullopt;
}

// The end of a log that is being written can look damaged. Unlike damage, it
// moves on from one reading to the next. `is_enough` says whether the records
// up to a zxid suffice.
absl::StatusOr<Runs> ReadRuns(storage::FileSystem& files,
                              absl::string_view directory,
                              absl::FunctionRef<void(LogRecord&)> visit,
                              absl::FunctionRef<bool(Zxid)> is_enough) {
  std::optional<Zxid> previous;
  for (int reading = 1;; ++reading) {
    Runs runs;
    const absl::Status status =
        ReplayWithHistory(files, directory, visit, runs);
    if (status.ok() && runs.empty()) {
      return absl::DataLossError(absl::StrCat(
          directory, ": expected a member's data directory, but found no log"));
    }
    if (runs.empty()) return status;
    const Zxid last = runs.back().last();
    if (status.ok() || is_enough(last)) return runs;
    if (previous >= last) return status;
    if (reading == kReadings) return runs;
    previous = last;
  }
}

bool Holds(const LogRun& run, Zxid zxid) {
  return zxid == run.base ||
         std::ranges::binary_search(run.records, zxid, {}, &LogRecord::zxid);
}

// Which records a directory holds, and where the cutoff lies among them.
struct Index {
  Runs runs;                    // without payloads
  std::optional<Zxid> cutoff;   // none: the whole log counts
  std::optional<Zxid> earlier;  // for a time: the last txn before it
  // Paths by zxid. "" stands for the state before the first record.
  std::map<Zxid, std::string> snapshots = {{Zxid(), ""}};

  // Returns the snapshots from which `run` continues.
  std::map<Zxid, std::string> StartsOf(const LogRun& run) const {
    std::map<Zxid, std::string> starts = snapshots;
    std::erase_if(starts,
                  [&](const auto& start) { return !Holds(run, start.first); });
    return starts;
  }
};

absl::StatusOr<Index> MakeIndex(storage::FileSystem& files,
                                absl::string_view directory,
                                const Cutoff& cutoff) {
  Index index;
  index.cutoff = cutoff.zxid;
  const auto visit = [&](LogRecord& record) {
    if (cutoff.time_ms && !index.cutoff) {
      if (const std::optional<int64_t> time_ms = TimeOf(record)) {
        (time_ms < cutoff.time_ms ? index.earlier : index.cutoff) = record.zxid;
      }
    }
    record.payload = nullptr;
  };
  ASSIGN_OR_RETURN(index.runs,
                   ReadRuns(files, directory, visit, [&](Zxid last) {
                     return index.cutoff && index.cutoff <= last;
                   }));
  ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(directory));
  for (const std::string& name : names) {
    std::optional<Zxid> zxid =
        storage::ParseSnapshotName(storage::OriginalName(name));
    if (!zxid) zxid = storage::ParseReceivedName(name);
    if (zxid) index.snapshots[*zxid] = storage::JoinPath(directory, name);
  }
  return index;
}

// The records after the snapshot at `start`, up to `target`.
struct Route {
  Zxid start;
  std::string snapshot;
  Zxid target;
  Zxid run_end;
  Zxid newest_snapshot;  // of the run
};

std::optional<Route> FindRoute(const Index& index, const Cutoff& cutoff) {
  for (auto run = index.runs.rbegin(); run != index.runs.rend(); ++run) {
    Zxid target = run->last();
    if (index.cutoff) {
      if (index.cutoff <= run->base) continue;
      if (index.cutoff > target && index.cutoff->value() != target.value() + 1)
        break;
      const auto end = std::ranges::lower_bound(run->records, *index.cutoff, {},
                                                &LogRecord::zxid);
      target = end == run->records.begin() ? run->base : std::prev(end)->zxid;
    }
    // Only an earlier txn proves that the snapshot is older than a given time.
    if (cutoff.time_ms && index.earlier <= run->base) break;
    const std::map<Zxid, std::string> starts = index.StartsOf(*run);
    const auto later = starts.upper_bound(target);
    if (later == starts.begin()) break;
    const auto& [start, snapshot] = *std::prev(later);
    return Route{start, snapshot, target, run->last(), starts.rbegin()->first};
  }
  return std::nullopt;
}

Reach ReachWithoutRoute(const Index& index, const Cutoff& cutoff,
                        const PastState& past) {
  if (index.cutoff > past.last) return Reach::kAfterEnd;
  const bool is_early = cutoff.time_ms
                            ? index.earlier < past.oldest || !index.earlier
                            : index.cutoff <= past.oldest;
  return is_early ? Reach::kBeforeStart : Reach::kInGap;
}

// A session's id is the zxid that opened it, and nobody uses a session before
// that record is committed.
Zxid ProvesCommitted(const LogRecord& record) {
  const absl::StatusOr<tree::Txn> txn = TxnOf(record);
  if (!txn.ok()) return {};
  const Zxid opening =
      Zxid::FromValue(static_cast<uint64_t>(txn->session.value));
  return opening < record.zxid ? opening : Zxid();
}

absl::Status LoadStart(storage::FileSystem& files, const std::string& path,
                       PastState& past) {
  past.state = std::make_unique<tree::StateMachine>();
  if (path.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::unique_ptr<storage::SnapshotReader> reader,
                   storage::SnapshotReader::Open(files, path));
  ASSIGN_OR_RETURN(past.meta, DecodeSnapshotMeta(reader->info().zxid, 0,
                                                 reader->info().meta));
  ASSIGN_OR_RETURN(past.state, LoadState(*reader, nullptr));
  return absl::OkStatus();
}

absl::Status ApplyStored(const LogRecord& stored, PastState& past) {
  ASSIGN_OR_RETURN(const consensus::Record record, FromLogRecord(stored));
  past.meta.zxid = record.zxid;
  if (record.CarriesConfiguration()) {
    past.meta.configuration = record.configuration;
    past.meta.configuration_zxid = record.zxid;
  }
  if (record.kind != consensus::RecordKind::kTxn) {
    return past.state->Skip(record.zxid);
  }
  ASSIGN_OR_RETURN(const tree::Txn txn, TxnOf(stored));
  return past.state->Apply(record.zxid, txn).status();
}

absl::Status Follow(storage::FileSystem& files, absl::string_view directory,
                    const Route& route, const Runs& runs, PastState& past) {
  const auto run = std::ranges::find_if(runs, [&](const LogRun& each) {
    return Holds(each, route.start) && Holds(each, route.target);
  });
  if (run == runs.end()) {
    return absl::NotFoundError(
        absl::StrCat(directory, ": the member has removed the log up to ",
                     ToString(route.target), " meanwhile"));
  }
  RETURN_IF_ERROR(LoadStart(files, route.snapshot, past));
  for (const LogRecord& record : run->records) {
    if (record.zxid <= route.start || record.zxid > route.target) continue;
    if (const absl::Status status = ApplyStored(record, past); !status.ok()) {
      return absl::DataLossError(
          absl::StrCat(directory, ": record ", ToString(record.zxid),
                       " cannot be applied: ", status.message()));
    }
  }
  if (past.meta.configuration == nullptr) {
    // There is no state from before the founding.
    past.state = nullptr;
    past.reach = Reach::kBeforeStart;
    return absl::OkStatus();
  }
  // A lone member commits whatever it has written.
  const bool is_alone = past.meta.configuration->members().size() == 1;
  past.committed = std::min(
      route.target, is_alone ? route.target
                             : std::max(past.committed, route.newest_snapshot));
  return absl::OkStatus();
}

absl::StatusOr<PastState> TryRebuild(storage::FileSystem& files,
                                     absl::string_view directory,
                                     const Cutoff& cutoff) {
  ASSIGN_OR_RETURN(Index index, MakeIndex(files, directory, cutoff));
  const auto first = std::ranges::find_if(index.runs, [&](const LogRun& run) {
    return !index.StartsOf(run).empty();
  });
  if (first == index.runs.end() ||
      (!cutoff.zxid && !cutoff.time_ms &&
       index.StartsOf(index.runs.back()).empty())) {
    return absl::DataLossError(
        absl::StrCat(directory,
                     ": expected a member's data directory, with a log and a "
                     "snapshot from which it continues"));
  }
  PastState past;
  past.oldest = index.StartsOf(*first).begin()->first;
  past.last = index.runs.back().last();
  const std::optional<Route> route = FindRoute(index, cutoff);
  if (!route) {
    past.reach = ReachWithoutRoute(index, cutoff, past);
  } else if (cutoff.time_ms && !index.cutoff) {
    past.reach = Reach::kAfterEnd;
  }
  index.runs.clear();
  const Route wanted = route.value_or(Route());
  const auto visit = [&](LogRecord& record) {
    if (!past.oldest_time_ms && record.zxid > past.oldest)
      past.oldest_time_ms = TimeOf(record);
    if (record.zxid > wanted.start && record.zxid <= wanted.run_end) {
      past.committed = std::max(past.committed, ProvesCommitted(record));
    }
    if (record.zxid <= wanted.start || record.zxid > wanted.target)
      record.payload = nullptr;
  };
  ASSIGN_OR_RETURN(const Runs runs,
                   ReadRuns(files, directory, visit,
                            [&](Zxid last) { return last >= wanted.target; }));
  if (route) RETURN_IF_ERROR(Follow(files, directory, *route, runs, past));
  return past;
}

}  // namespace

absl::StatusOr<tree::Txn> TxnOf(const LogRecord& record) {
  if (record.kind != static_cast<uint8_t>(consensus::RecordKind::kTxn) ||
      record.payload == nullptr) {
    return absl::InvalidArgumentError("the record holds no txn");
  }
  return tree::DecodeTxn(*record.payload);
}

absl::StatusOr<PastState> RebuildState(storage::FileSystem& files,
                                       absl::string_view directory,
                                       const Cutoff& cutoff) {
  // A running member may rename a snapshot just before it is opened.
  for (int attempt = 1;; ++attempt) {
    absl::StatusOr<PastState> past = TryRebuild(files, directory, cutoff);
    if (!absl::IsNotFound(past.status()) || attempt == kReadings) return past;
  }
}

absl::StatusOr<std::vector<LogRecord>> SelectTxns(
    storage::FileSystem& files, absl::string_view directory,
    absl::FunctionRef<bool(const tree::Txn&)> is_wanted) {
  const auto visit = [&](LogRecord& record) {
    const absl::StatusOr<tree::Txn> txn = TxnOf(record);
    if (!txn.ok() || !is_wanted(*txn)) record.payload = nullptr;
  };
  ASSIGN_OR_RETURN(
      Runs runs, ReadRuns(files, directory, visit, [](Zxid) { return false; }));
  std::vector<LogRecord> selected;
  for (LogRun& run : runs) {
    for (LogRecord& record : run.records) {
      if (record.payload != nullptr) selected.push_back(std::move(record));
    }
  }
  return selected;
}

}  // namespace quorate::replica
