#include "coord/server/directory.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/base/lineage.h"
#include "coord/base/status_macros.h"
#include "coord/base/unsafe_ensemble.h"
#include "coord/consensus/life_cycle/older_formats.h"
#include "coord/consensus/state/options.h"
#include "coord/offline/restore.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/recovery.h"
#include "coord/replica/successor.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/random_bits.h"
#include "coord/runtime/storage_error.h"
#include "coord/server/founders.h"
#include "coord/server/settings.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/history.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/set_aside.h"
#include "coord/zookeeper/import/marks.h"

namespace quorate::server {
namespace {

using storage::MemberStorage;
using storage::OpenedStorage;
using storage::StorageErrorKind;

absl::Status Refuse(absl::string_view what) {
  return absl::FailedPreconditionError(what);
}

// What an interrupted attempt to format leaves, and data that was set aside;
// anything else belongs to somebody.
bool MayBeOurs(absl::string_view name) {
  return name == "lock" || absl::StartsWith(name, storage::kRemovedPrefix) ||
         name == replica::kFoundingOrderName ||
         name == zookeeper::importer::kRehearsalName ||
         absl::StartsWith(name, zookeeper::importer::kImportPrefix) ||
         absl::EndsWith(name, ".tmp") || absl::StartsWith(name, "log-");
}

// It is told where its ensemble comes from.
bool HasOrder(const consensus::Options& core) {
  return core.manifest || !core.seeds.empty() || !core.static_members.empty();
}

absl::Status CheckMayFormat(storage::FileSystem& files,
                            const Settings& settings) {
  if (!HasOrder(settings.replica.core)) {
    return Refuse(
        absl::StrCat(settings.directory,
                     ": the directory was never used; create an ensemble with "
                     "--founders, or join one with --join"));
  }
  absl::StatusOr<std::vector<std::string>> names =
      files.List(settings.directory);
  if (!names.ok()) return names.status();
  // It was a member's, whatever else has been put there since.
  if (std::ranges::count(*names, storage::kDamagedName) > 0)
    return absl::OkStatus();
  for (const std::string& name : *names) {
    if (MayBeOurs(name)) continue;
    return Refuse(
        absl::StrCat(settings.directory,
                     ": expected an empty directory or a member's; found ",
                     name, "; choose another directory"));
  }
  return absl::OkStatus();
}

// Recover() reports a hard state that cannot be decoded.
consensus::HardState StateOf(MemberKey member,
                             const storage::HardState& stored) {
  auto decoded = replica::DecodeHardState(stored.ensemble, stored.bytes);
  consensus::HardState state = decoded.value_or(consensus::HardState());
  state.member = member.id;
  return state;
}

absl::Status CheckId(const Settings& settings,
                     const consensus::HardState& state) {
  const MemberId found = state.member;
  if (settings.id.IsNone() || consensus::IsKnownAs(state, settings.id))
    return absl::OkStatus();
  return Refuse(absl::StrCat(
      settings.directory, ": expected the directory of member ",
      ToString(settings.id), " (--id); found that of member ", ToString(found),
      "; give --dir its own directory, or leave --id out"));
}

// A crash between formatting and the first confirmation leaves a directory
// that has an owner and no ensemble: it, too, needs an order.
absl::Status CheckOrder(const Settings& settings, const OpenedStorage& opened) {
  if (!opened.state.hard_state.ensemble.IsNone() ||
      HasOrder(settings.replica.core)) {
    return absl::OkStatus();
  }
  return Refuse(absl::StrCat(settings.directory,
                             ": the member belongs to no ensemble yet; create "
                             "one with --founders, or join one with --join"));
}

void LogRecovered(const storage::RecoveredState& state, Logger& logger) {
  const consensus::Zxid last =
      state.log.empty() ? state.log_base : state.log.back().zxid;
  const std::string snapshot =
      state.snapshots.empty() ? "none" : ToString(state.snapshots.back().zxid);
  logger.Log(LogLevel::kInfo, "directory opened",
             {{"member", state.member.id.value},
              {"incarnation", ToString(state.member.incarnation)},
              {"ensemble", state.hard_state.ensemble.IsNone()
                               ? "none"
                               : ToString(state.hard_state.ensemble)},
              {"records", state.log.size()},
              {"last_zxid", ToString(last)},
              {"snapshot", snapshot}});
  if (state.cut_bytes != 0) {
    logger.Log(LogLevel::kWarn, "cut a torn tail that a crash left in the log",
               {{"bytes", state.cut_bytes}});
  }
  for (const std::string& name : state.removed_files) {
    logger.Log(LogLevel::kInfo, "removed a temporary file of the previous run",
               {{"file", name}});
  }
}

// How another member takes the place of one whose directory is of no use.
std::string ReplaceCommands(const Settings& settings) {
  const std::string id =
      settings.id.IsNone() ? "ID" : absl::StrCat(settings.id.value);
  return absl::StrCat(
      "; to do, only if the disk of member ", id,
      " is lost for good: quorate member remove ", id,
      " --endpoints HOST:PORT,... ; then start this member with an empty "
      "directory and --rejoin --join HOST:PORT,...");
}

absl::Status TakeNewId(storage::FileSystem& files, const Settings& settings,
                       int new_ids, Logger& logger) {
  ASSIGN_OR_RETURN(const storage::HardStateSlot old,
                   storage::ReadHardState(files, settings.directory));
  const consensus::HardState state = StateOf(old.member, old.state);
  RETURN_IF_ERROR(CheckId(settings, state));
  // The ids that release 0.3.0 accepts for this machine may all be used up.
  constexpr int kAttempts = 8;
  const MemberKey successor = {new_ids <= kAttempts
                                   ? SuccessorId(old.member.id, RandomBits())
                                   : MemberId{1 + RandomBits() % kMaxChosenId},
                               Incarnation{RandomBits()}};
  ASSIGN_OR_RETURN(
      const std::string aside,
      replica::FormatSuccessor(files, settings.directory, successor,
                               settings.log, ChooseFirstId(settings, state)));
  logger.Log(LogLevel::kWarn, "joining under a new id",
             {{"member", successor.id.value},
              {"old_member", old.member.id.value},
              {"old_data", aside.empty() ? "none" : aside}});
  if (!aside.empty()) PruneRemovedData(aside, logger);
  return absl::OkStatus();
}

absl::Status LiftStop(OpenedStorage& opened, Logger& logger) {
  storage::HardState& stored = opened.state.hard_state;
  ASSIGN_OR_RETURN(consensus::HardState state,
                   replica::DecodeHardState(stored.ensemble, stored.bytes));
  logger.Log(LogLevel::kWarn, "an operator has lifted the stop",
             {{"was", state.refusal}});
  state.refusal.clear();
  state.stop_cause = {};
  stored.bytes = replica::EncodeHardState(state);
  storage::Batch batch;
  batch.hard_state = stored;
  return opened.storage->Write(batch);
}

// Leaves out what cannot be read.
std::vector<std::filesystem::path> EntriesOf(
    const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator next(directory, error), end;
       next != end; next.increment(error)) {
    paths.push_back(next->path());
  }
  return paths;
}

uint64_t BytesOfFiles(const std::filesystem::path& directory,
                      bool (*counts)(absl::string_view name)) {
  uint64_t bytes = 0;
  for (const std::filesystem::path& path : EntriesOf(directory)) {
    std::error_code error;
    const uint64_t size = std::filesystem::file_size(path, error);
    if (!error && counts(path.filename().string())) bytes += size;
  }
  return bytes;
}

}  // namespace

uint64_t HistoryBytes(const std::string& directory) {
  return BytesOfFiles(directory, [](absl::string_view name) {
    return storage::OriginalName(name) != name;
  });
}

void PruneRemovedData(const std::string& newest, Logger& logger) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::set<std::pair<fs::file_time_type, fs::path>> older;
  for (const fs::path& path : EntriesOf(fs::path(newest).parent_path())) {
    if (absl::StartsWith(path.filename().string(), storage::kRemovedPrefix) &&
        fs::is_directory(path, error) &&
        path.filename() != fs::path(newest).filename()) {
      older.emplace(fs::last_write_time(path, error), path);
    }
  }
  for (; older.size() > 1; older.erase(older.begin())) {
    const fs::path& path = older.begin()->second;
    fs::remove_all(path, error);
    logger.Log(LogLevel::kWarn,
               error ? "cannot delete the data of an earlier member"
                     : "deleted the data of an earlier member",
               {{"directory", path.string()}});
  }
  older.emplace(fs::file_time_type::max(), newest);
  for (const auto& [time, path] : older) {
    logger.Log(LogLevel::kInfo, "keeping the data of an earlier member",
               {{"directory", path.string()},
                {"bytes", BytesOfFiles(path, storage::IsMemberData)}});
  }
}

MemberId ChooseFirstId(const Settings& settings,
                       const consensus::HardState& state) {
  if (!state.first_id.IsNone()) return state.first_id;
  std::vector<MemberId> named = {settings.id};
  if (settings.tls != nullptr)
    named.push_back({settings.tls->current()->principal().id});
  std::erase(named, MemberId());
  for (const MemberId id : named) {
    if (id != state.member && consensus::IsKnownAs(state, id)) return id;
  }
  return named.empty() ? consensus::FirstIdOf(state) : state.member;
}

absl::StatusOr<OpenedStorage> OpenDirectory(storage::FileSystem& files,
                                            const Settings& settings,
                                            Logger& logger,
                                            const Restart& restart) {
  const std::string& directory = settings.directory;
  if (absl::Status s = files.CreateDirectory(directory); !s.ok()) return s;
  if (!settings.from_zookeeper.data.empty())
    RETURN_IF_ERROR(replica::ClearUnfinishedRestore(files, directory));
  if (restart.step == Restart::Step::kJoinUnderNewId ||
      replica::AwaitsSuccessor(files, directory, settings.rejoin)) {
    RETURN_IF_ERROR(TakeNewId(files, settings, restart.new_ids, logger));
  }
  absl::StatusOr<OpenedStorage> opened =
      MemberStorage::Open(files, directory, settings.log);
  if (storage::StorageErrorOf(opened.status()).kind ==
      StorageErrorKind::kUnused) {
    if (absl::Status s = CheckMayFormat(files, settings); !s.ok()) return s;
    const bool is_unsafe = !settings.replica.core.static_members.empty();
    MemberId id = settings.id;
    if (settings.tls != nullptr &&
        !settings.tls->current()->principal().has_any_id)
      id = {settings.tls->current()->principal().id};
    const MemberKey member = {
        id.IsNone() ? ChooseMemberId(settings.replica.core, RandomBits()) : id,
        is_unsafe ? kUnsafeIncarnation : Incarnation{RandomBits()}};
    if (absl::Status s =
            replica::FormatMember(files, directory, member, settings.log);
        !s.ok()) {
      return s;
    }
    logger.Log(LogLevel::kInfo, "directory formatted",
               {{"directory", directory}, {"member", ToString(member)}});
    opened = MemberStorage::Open(files, directory, settings.log);
  }
  if (!opened.ok()) return opened.status();
  RETURN_IF_ERROR(CheckId(
      settings, StateOf(opened->state.member, opened->state.hard_state)));
  if (restart.step == Restart::Step::kResume)
    RETURN_IF_ERROR(LiftStop(*opened, logger));
  if (absl::Status s = CheckOrder(settings, *opened); !s.ok()) return s;
  LogRecovered(opened->state, logger);
  return opened;
}

std::string Explain(const absl::Status& status, const Settings& settings) {
  const StorageErrorKind kind = storage::StorageErrorOf(status).kind;
  absl::string_view advice;
  if (kind == StorageErrorKind::kIo && absl::IsNotFound(status)) {
    advice = "make its parent directory first, or correct --dir";
  } else if (kind == StorageErrorKind::kIo &&
             absl::IsPermissionDenied(status)) {
    advice = "let the user that runs coordd write there, or correct --dir";
  } else if (kind == StorageErrorKind::kDiskFull) {
    advice = "free disk space, then start the member again";
  } else if (kind != StorageErrorKind::kNone) {
    advice = Advice(kind);
  }
  const bool is_copy = kind == StorageErrorKind::kCopied;
  if (is_copy) {
    advice =
        "start the original, or move it with `quorate data move`; a copied "
        "disk counts as another member, but keep it until an ensemble serves "
        "its data";
  }
  const bool is_lost = is_copy || kind == StorageErrorKind::kDamaged;
  return absl::StrCat(status.message(), advice.empty() ? "" : "; ", advice,
                      is_lost ? ReplaceCommands(settings) : "",
                      is_copy
                          ? "; if the originals of all members are gone for "
                            "good: quorate rescue "
                          : "",
                      is_copy ? settings.directory : "");
}

}  // namespace quorate::server
