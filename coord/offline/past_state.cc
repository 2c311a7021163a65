#include "coord/offline/past_state.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/log/record.h"
#include "coord/offline/stored_log.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/recovery.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/snapshot_reader.h"
#include "coord/tree/path.h"
#include "coord/tree/txn/txn.h"
#include "coord/tree/txn/txn_codec.h"

namespace quorate::replica {
namespace {

using consensus::Zxid;
using storage::LogRecord;

constexpr int kReadings = 3;
constexpr Zxid kNoCutoff = Zxid::FromValue(UINT64_MAX);

std::optional<int64_t> TimeOf(const LogRecord& record) {
  const absl::StatusOr<tree::Txn> txn = TxnOf(record);
  return txn.ok() ? std::optional(txn->time_ms) : std::nullopt;
}

// The end of a log that is being written can look damaged. Unlike damage, it
// moves on from one reading to the next.
LogScan ScanLiveLog(const StoredLog& log, uint64_t first,
                    StoredLog::Visitor visit, uint64_t last = UINT64_MAX) {
  std::optional<Zxid> previous;
  for (int reading = 1;; ++reading) {
    LogScan scan = log.Scan(first, visit, last);
    if (scan.status.ok() || scan.runs.empty() ||
        previous >= scan.runs.back().last())
      return scan;
    if (reading == kReadings) return {std::move(scan.runs), absl::OkStatus()};
    previous = scan.runs.back().last();
  }
}

// Finds out which records after `start` and before `cutoff` count. A snapshot
// is of committed records, so the scan can end at the next one.
LogScan IndexRecords(const StoredLog& log, Zxid start, Zxid cutoff) {
  return ScanLiveLog(
      log, log.SegmentAfter(start), [&](const LogRecord& record) {
        return record.zxid < cutoff || !log.snapshots().contains(record.zxid);
      });
}

const ZxidRun* RunWith(const LogScan& scan, Zxid zxid) {
  for (auto run = scan.runs.rbegin(); run != scan.runs.rend(); ++run) {
    if (run->Holds(zxid)) return &*run;
  }
  return nullptr;
}

struct TimeInLog {
  Zxid cutoff = kNoCutoff;  // the first txn at or after the time
  Zxid earlier;             // the last txn before it
  bool is_exact = false;    // no gap lies between them
};

absl::StatusOr<TimeInLog> FindTime(const StoredLog& log, int64_t time_ms) {
  uint64_t first = log.segments().begin()->first;
  for (const auto& [number, preceding] : log.segments()) {
    std::optional<int64_t> begins_ms;
    const auto peek = [&](const LogRecord& record) {
      begins_ms = TimeOf(record);
      return !begins_ms;
    };
    log.Scan(number, peek, number);
    if (begins_ms >= time_ms) break;
    if (begins_ms) first = number;
  }
  TimeInLog found;
  const LogScan scan = ScanLiveLog(log, first, [&](const LogRecord& record) {
    if (const std::optional<int64_t> its_ms = TimeOf(record)) {
      (*its_ms < time_ms ? found.earlier : found.cutoff) = record.zxid;
    }
    return found.cutoff == kNoCutoff;
  });
  RETURN_IF_ERROR(scan.status);
  found.is_exact =
      !scan.runs.empty() && found.earlier > scan.runs.back().base();
  return found;
}

void FindOldest(const StoredLog& log, PastState& past) {
  for (const auto& snapshot : log.snapshots()) {
    past.oldest = snapshot.first;
    past.oldest_time_ms.reset();
    const LogScan scan =
        log.Scan(log.SegmentAfter(past.oldest), [&](const LogRecord& record) {
          if (record.zxid > past.oldest) past.oldest_time_ms = TimeOf(record);
          return !past.oldest_time_ms;
        });
    if (!scan.runs.empty() && scan.runs.back().Holds(past.oldest)) return;
  }
}

Zxid FindEnd(const StoredLog& log) {
  const LogScan scan =
      log.Scan(log.SegmentAfter(Zxid::FromValue(UINT64_MAX - 1)),
               [](const LogRecord&) { return true; });
  return scan.runs.empty() ? Zxid() : scan.runs.back().last();
}

// None before data format 4.
Zxid StoredCommitPoint(storage::FileSystem& files,
                       absl::string_view directory) {
  const auto slot = storage::ReadHardState(files, directory);
  if (!slot.ok()) return {};
  const auto state = DecodeHardState(slot->state.ensemble, slot->state.bytes);
  return state.ok() ? state->committed : Zxid();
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

// Returns how far the records of `run` up to `target` are known to be
// committed.
Zxid FindCommitted(const StoredLog& log, const ZxidRun& run, Zxid stored,
                   Zxid target) {
  Zxid committed = run.Holds(stored) ? stored : Zxid();
  for (const auto& [zxid, snapshot] : log.snapshots()) {
    if (run.Holds(zxid)) committed = std::max(committed, zxid);
  }
  if (committed >= target) return target;
  // The stored point lags behind, and older data formats have none.
  log.Scan(log.SegmentAfter(committed), [&](const LogRecord& record) {
    if (run.Holds(record.zxid))
      committed = std::max(committed, ProvesCommitted(record));
    return committed < target && record.zxid != run.last();
  });
  return std::min(committed, target);
}

bool IsClientWrite(const tree::TxnBody& body) {
  if (const auto* set = std::get_if<tree::SetDataTxn>(&body))
    return set->path != tree::kConfigPath;
  return std::holds_alternative<tree::CreateTxn>(body) ||
         std::holds_alternative<tree::DeleteTxn>(body) ||
         std::holds_alternative<tree::DeleteRecursiveTxn>(body) ||
         std::holds_alternative<tree::SetAclTxn>(body) ||
         std::holds_alternative<tree::MultiTxn>(body);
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
  past.last_write = past.state->applied();
  return absl::OkStatus();
}

absl::Status ApplyStored(const LogRecord& stored, TxnObserver observe,
                         PastState& past) {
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
  observe(record.zxid, txn, past.state->tree());
  if (IsClientWrite(txn.body)) past.last_write = record.zxid;
  return past.state->Apply(record.zxid, txn).status();
}

// Applies the records of `run` that come before `cutoff`.
absl::Status Follow(const StoredLog& log, const ZxidRun& run, Zxid cutoff,
                    TxnObserver observe, PastState& past) {
  const Zxid start = past.state->applied();
  if (start == run.last()) return absl::OkStatus();
  absl::Status applied;
  bool is_done = false;
  const LogScan scan =
      log.Scan(log.SegmentAfter(start), [&](const LogRecord& record) {
        if (record.zxid <= past.state->applied() || !run.Holds(record.zxid))
          return true;
        if (record.zxid < cutoff) applied = ApplyStored(record, observe, past);
        is_done = !applied.ok() || record.zxid >= std::min(cutoff, run.last());
        return !is_done;
      });
  RETURN_IF_ERROR(scan.status);
  if (!is_done || !scan.runs.back().Holds(start)) {
    return absl::NotFoundError(
        absl::StrCat("the member has removed the log after ", ToString(start),
                     " meanwhile; try again"));
  }
  if (applied.ok()) return applied;
  return absl::DataLossError(
      absl::StrCat("record ", ToString(scan.runs.back().last()),
                   " cannot be applied: ", applied.message()));
}

// Gives `past` the state before `cutoff`, and returns the run that leads there,
// if there is one.
absl::StatusOr<std::optional<ZxidRun>> LoadBefore(storage::FileSystem& files,
                                                  const StoredLog& log,
                                                  Zxid cutoff,
                                                  PastState& past) {
  for (auto start =
           std::make_reverse_iterator(log.snapshots().lower_bound(cutoff));
       start != log.snapshots().rend(); ++start) {
    const LogScan scan = IndexRecords(log, start->first, cutoff);
    if (scan.runs.empty() || scan.runs.back().last() < cutoff)
      RETURN_IF_ERROR(scan.status);
    const ZxidRun* run = RunWith(scan, start->first);
    if (run == nullptr) continue;
    const bool reaches = cutoff == kNoCutoff
                             ? run == &scan.runs.back()
                             : cutoff.value() <= run->last().value() + 1;
    if (!reaches) break;
    const absl::Status loaded = LoadStart(files, start->second.path, past);
    if (start->second.is_history && IsFileDamage(loaded)) continue;
    RETURN_IF_ERROR(loaded);
    RETURN_IF_ERROR(Follow(log, *run, cutoff, [](const auto&...) {}, past));
    return *run;
  }
  past.state = nullptr;
  return std::nullopt;
}

absl::StatusOr<PastState> TryRebuild(storage::FileSystem& files,
                                     absl::string_view directory,
                                     const Cutoff& wanted) {
  const Zxid stored = StoredCommitPoint(files, directory);
  ASSIGN_OR_RETURN(const StoredLog log, StoredLog::Open(files, directory));
  PastState past;
  FindOldest(log, past);
  past.last = FindEnd(log);
  Zxid cutoff = wanted.zxid.value_or(kNoCutoff);
  if (wanted.time_ms && !wanted.zxid) {
    ASSIGN_OR_RETURN(const TimeInLog found, FindTime(log, *wanted.time_ms));
    if (!found.is_exact) {
      past.reach =
          found.earlier <= past.oldest ? Reach::kBeforeStart : Reach::kInGap;
      return past;
    }
    cutoff = found.cutoff;
  }
  if (cutoff == kNoCutoff && (wanted.time_ms || wanted.zxid)) {
    past.reach = Reach::kAfterEnd;
    if (wanted.zxid) return past;
  }
  ASSIGN_OR_RETURN(const std::optional<ZxidRun> run,
                   LoadBefore(files, log, cutoff, past));
  if (!run && cutoff == kNoCutoff) {
    return absl::DataLossError(
        absl::StrCat(directory,
                     ": expected a member's data directory, with a log and a "
                     "snapshot from which it continues"));
  }
  if (!run) {
    past.reach = cutoff > past.last      ? Reach::kAfterEnd
                 : cutoff <= past.oldest ? Reach::kBeforeStart
                                         : Reach::kInGap;
  } else if (past.meta.configuration == nullptr) {
    // There is no state from before the founding.
    past.state = nullptr;
    past.reach = Reach::kBeforeStart;
  } else {
    const Zxid target = past.state->applied();
    past.last = std::max(past.last, target);
    // A lone member commits whatever it has written.
    past.committed = past.meta.configuration->members().size() == 1
                         ? target
                         : FindCommitted(log, *run, stored, target);
  }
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

absl::StatusOr<std::optional<TxnPosition>> FindLastTxn(
    storage::FileSystem& files, absl::string_view directory,
    absl::FunctionRef<bool(const tree::Txn&)> is_wanted) {
  ASSIGN_OR_RETURN(const StoredLog log, StoredLog::Open(files, directory));
  Zxid kept = kNoCutoff;  // later segments have truncated the records after it
  for (auto at = log.segments().rbegin(); at != log.segments().rend(); ++at) {
    std::vector<TxnPosition> found;
    const auto visit = [&](const LogRecord& record) {
      const absl::StatusOr<tree::Txn> txn = TxnOf(record);
      if (txn.ok() && is_wanted(*txn))
        found.push_back({record.zxid, txn->time_ms});
      return true;
    };
    const LogScan scan = ScanLiveLog(log, at->first, visit, at->first);
    RETURN_IF_ERROR(scan.status);
    for (auto txn = found.rbegin(); txn != found.rend(); ++txn) {
      if (txn->zxid <= kept && RunWith(scan, txn->zxid) != nullptr) return *txn;
    }
    if (!scan.runs.empty()) kept = std::min(kept, scan.runs.front().base());
  }
  return std::nullopt;
}

absl::StatusOr<Coverage> ReplayTxns(storage::FileSystem& files,
                                    absl::string_view directory,
                                    const Cutoff& from,
                                    std::optional<Zxid> last,
                                    TxnObserver observe) {
  ASSIGN_OR_RETURN(StoredLog log, StoredLog::Open(files, directory));
  Zxid first = from.zxid.value_or(Zxid());
  if (from.time_ms) {
    ASSIGN_OR_RETURN(const TimeInLog found, FindTime(log, *from.time_ms));
    first = found.is_exact ? found.cutoff : found.earlier.Next();
  }
  first = std::max(first, consensus::kFoundingZxid);
  const Zxid cutoff = last ? last->Next() : kNoCutoff;
  const Zxid start = std::prev(log.snapshots().lower_bound(first))->first;
  const LogScan scan = IndexRecords(log, start, cutoff);
  // A running member may have renamed its snapshot during that scan.
  ASSIGN_OR_RETURN(log, StoredLog::Open(files, directory));
  const auto show = [&](Zxid zxid, const tree::Txn& txn,
                        const tree::Tree& before) {
    if (zxid >= first) observe(zxid, txn, before);
  };
  Coverage coverage = Coverage::kComplete;
  Zxid reached = start;
  for (const auto& [zxid, snapshot] : log.snapshots()) {
    const ZxidRun* run = RunWith(scan, zxid);
    if (zxid < reached || zxid >= cutoff || run == nullptr) continue;
    PastState past;
    const absl::Status loaded = LoadStart(files, snapshot.path, past);
    if (snapshot.is_history && IsFileDamage(loaded)) continue;
    RETURN_IF_ERROR(loaded);
    if (zxid > reached) coverage = Coverage::kHasGaps;
    RETURN_IF_ERROR(Follow(log, *run, cutoff, show, past));
    reached = past.state->applied();
    if (last ? reached >= *last : run == &scan.runs.back() && scan.status.ok())
      return coverage;
  }
  return Coverage::kHasGaps;
}

}  // namespace quorate::replica
