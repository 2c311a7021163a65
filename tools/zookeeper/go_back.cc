#include "tools/zookeeper/go_back.h"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/offline/past_state.h"
#include "coord/offline/restore.h"
#include "coord/offline/saved_snapshot.h"
#include "coord/offline/saved_state.h"
#include "coord/replica/record_codec.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/set_aside.h"
#include "coord/zookeeper/export/data_files.h"
#include "coord/zookeeper/import/block.h"
#include "coord/zookeeper/import/marks.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/account.h"
#include "tools/zookeeper/newest_copy.h"
#include "tools/zookeeper/probe.h"
#include "tools/zookeeper/servers.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {
namespace {

namespace importer = zookeeper::importer;
using consensus::Epoch;
using consensus::MajorityOf;

constexpr char kSnapshotAdvice[] =
    "Stop all members, write the newest one's data to a file with `quorate "
    "snapshot from-log`, and pass that file with --snapshot on every machine";
// How long a server beyond the first majority lets that majority elect.
constexpr absl::Duration kHeadStart = absl::Seconds(10);

bool ServesAsZooKeeper(const server::HostPort& address) {
  return std::ranges::any_of(std::vector{false, true}, [&](bool uses_tls) {
    // One frozen server must not use up the time for the others.
    const std::string answer = Probe::Exchange(
        {.address = address, .uses_tls = uses_tls, .reply_timeout_s = 2},
        "srvr");
    return !absl::StrContains(answer, "-quorate-") &&
           (absl::StrContains(answer, "Mode: leader") ||
            absl::StrContains(answer, "Mode: follower"));
  });
}

absl::StatusOr<Plan> ReadServerPlan(const std::string& zoo_cfg) {
  ASSIGN_OR_RETURN(Properties file, ReadProperties(zoo_cfg));
  Settings settings(std::move(file), {});
  Plan plan = {.options = {.zoo_cfg = zoo_cfg, .keeps_host_names = true}};
  RETURN_IF_ERROR(ConvertServers(settings, plan));
  return plan;
}

// Rounded, so that a server which returns late, and from a later epoch, does
// not take ZooKeeper's leader for outdated.
Epoch EpochWellAbove(Epoch epoch) {
  constexpr auto kStep = static_cast<Epoch>(kEpochMargin / 2);
  return (epoch / kStep + 2) * kStep;
}

bool IsSetAside(absl::string_view name) {
  return name == storage::kDamagedName ||
         absl::StartsWith(name, storage::kRemovedPrefix);
}

// Also true if the directory cannot be read.
bool MayHaveEntry(const std::string& directory,
                  bool (*matches)(absl::string_view)) {
  std::error_code error;
  for (const auto& entry :
       std::filesystem::directory_iterator(directory, error)) {
    if (matches(entry.path().filename().string())) return true;
  }
  return static_cast<bool>(error);
}

bool IsZooKeeperData(absl::string_view name) {
  return (absl::StartsWith(name, "snapshot.") &&
          name != importer::kBlockingSnapshot) ||
         (absl::StartsWith(name, "log.") && name != importer::kBlockingLog);
}

bool HasDataFiles(const std::string& parent) {
  const std::string directory = parent + "/version-2";
  return !parent.empty() && FileExists(directory) &&
         MayHaveEntry(directory, IsZooKeeperData);
}

// The members may be listed by address although zoo.cfg has names.
bool IsSameAddress(const std::string& member, const server::HostPort& listed,
                   const Plan& plan) {
  const auto address = server::ParseHostPort(member);
  if (!address.ok() || address->port != listed.port || listed.IsWildcard())
    return false;
  if (address->host == listed.host) return true;
  const std::string resolved = plan.options.resolve(listed.host);
  return !resolved.empty() && resolved == plan.options.resolve(address->host);
}

// Whether the snapshot is of that ensemble, or one of the two was rescued or
// restored from the other.
bool IsRelated(const replica::SavedSnapshotInfo& saved,
               const consensus::Configuration& members) {
  if (saved.ensemble == members.ensemble()) return true;
  if (!members.parent().IsNone() && saved.ensemble == members.parent())
    return true;
  const auto meta = replica::DecodeSnapshotMeta(saved.zxid, 0, saved.meta);
  return meta.ok() && meta->configuration->parent() == members.ensemble();
}

bool HasOnlyTheImport(const replica::PastState& past) {
  if (past.state == nullptr) return past.last.IsNone();
  const consensus::Configuration& members = *past.meta.configuration;
  return members.version() == 1 && members.parent().IsNone() &&
         past.last == past.meta.configuration_zxid;
}

class WayBack {
 public:
  WayBack(const GoBackOptions& options, Plan plan,
          const importer::ProgressCallback& progress)
      : options_(options),
        plan_(std::move(plan)),
        progress_(progress),
        staged_(storage::JoinPath(plan_.zookeeper.data, kStagedName)) {}

  absl::StatusOr<GoBackReport> Run() {
    const bool is_retired = importer::IsRetired(*files_, options_.directory);
    report_.was_done = is_retired && !FileExists(staged_);
    if (report_.was_done) return report_;
    if (!options_.only_reports) RETURN_IF_ERROR(TakeDirectory());
    // The staged files are complete once the directory is retired.
    if (is_retired) {
      if (!IsExchanged()) RETURN_IF_ERROR(RankZooKeeper());
      if (!options_.only_reports) RETURN_IF_ERROR(Install());
      return report_;
    }
    RETURN_IF_ERROR(RankZooKeeper());
    RETURN_IF_ERROR(Load());
    if (options_.only_reports) return report_;
    RETURN_IF_ERROR(Stage());
    if (options_.waits) RETURN_IF_ERROR(AwaitTurn());
    RETURN_IF_ERROR(report_.keeps_files ? ReleaseFiles() : BlockOldFiles());
    RETURN_IF_ERROR(importer::Retire(*files_, options_.directory));
    if (!report_.keeps_files) RETURN_IF_ERROR(Install());
    return report_;
  }

 private:
  absl::Status TakeDirectory() {
    const std::string& directory = options_.directory;
    const Account owner = AccountFor(directory);
    const std::string lock = storage::JoinPath(directory, storage::kLockName);
    // A lost disk leaves no directory, and the member must stay retired.
    const bool is_new = !FileExists(directory);
    RETURN_IF_ERROR(files_->CreateDirectory(directory));
    if (is_new) RETURN_IF_ERROR(GiveTo(owner, directory));
    auto locked = files_->Lock(lock);
    if (storage::StorageErrorOf(locked.status()).kind ==
        storage::StorageErrorKind::kLocked) {
      return LocalError(
          absl::StrCat(directory, " is in use; stop coordd first"));
    }
    ASSIGN_OR_RETURN(lock_, std::move(locked));
    RETURN_IF_ERROR(GiveTo(owner, lock));
    const absl::Status is_free = Listener::Open(plan_.client_address).status();
    if (is_free.ok()) return is_free;
    return LocalError(
        absl::StrCat("stop coordd and ZooKeeper on this machine first (",
                     is_free.message(), ")"));
  }

  absl::Status RankZooKeeper() {
    const std::optional<consensus::Zxid> imported =
        importer::FindImportMark(*files_, options_.directory);
    const absl::Status unchanged =
        imported ? importer::CheckUnchanged(*files_, plan_.zookeeper, *imported)
                 : absl::OkStatus();
    if (unchanged.ok()) {
      const auto rank = importer::RankFiles(*files_, plan_.zookeeper);
      if (absl::IsPermissionDenied(rank.status()) && !options_.only_reports)
        return rank.status();
      if (rank.ok()) copies_.zookeeper = *rank;
    }
    if (unchanged.ok() || options_.overwrites) return absl::OkStatus();
    return LocalError(absl::StrCat(unchanged.message(), ". ", BothChoices()));
  }

  std::string BothChoices() const {
    std::string steps = absl::StrCat("move ", options_.directory, " away");
    if (importer::IsBlocked(plan_.zookeeper))
      absl::StrAppend(&steps, ", ", importer::HowToUnblock(plan_.zookeeper));
    const std::string mark = options_.directory + kImageMarkSuffix;
    if (FileExists(mark)) absl::StrAppend(&steps, ", delete ", mark);
    return absl::StrCat("To keep ZooKeeper's data, ", steps,
                        " and start ZooKeeper. To replace it by the ",
                        options_.snapshot.empty() ? "member's" : "snapshot",
                        ", stop ZooKeeper on all machines and pass --force");
  }

  // Files that cannot be ranked may still hold data.
  bool MustProtectFiles() const {
    if (options_.overwrites) return false;
    if (copies_.zookeeper) return !copies_.zookeeper->IsNone();
    return HasDataFiles(plan_.zookeeper.data) ||
           HasDataFiles(plan_.zookeeper.log);
  }

  // Whether coordd has run in this directory with ZooKeeper's present files.
  bool HasTakenOverFiles() const {
    const std::optional<consensus::Zxid> imported =
        importer::FindImportMark(*files_, options_.directory);
    // Release 0.4.0 gave the rank 0 to a server without logs.
    return imported && (imported->IsNone() || !copies_.zookeeper ||
                        imported == copies_.zookeeper ||
                        importer::IsBlocked(plan_.zookeeper));
  }

  // The zxids of two histories say nothing about which one is wanted.
  absl::Status RefuseUnrelated(const std::string& source) const {
    if (!MustProtectFiles()) return absl::OkStatus();
    return LocalError(absl::StrCat(
        "expected data that continues ZooKeeper's files in ",
        plan_.zookeeper.data, "; found no proof that ", source,
        " does, so nothing was changed. ", BothChoices(),
        plan_.voters.size() > 1
            ? ". If the members on the other machines have the current data, "
              "only move the member's directory away, and repeat this command"
            : ""));
  }

  absl::Status LoadSnapshot() {
    const std::string& path = options_.snapshot;
    ASSIGN_OR_RETURN(const auto reader,
                     replica::SavedSnapshotReader::Open(*files_, path));
    if (members_ == nullptr) {
      // The block has outlived a member that has lost its disk.
      if (!HasTakenOverFiles() && !importer::IsBlocked(plan_.zookeeper))
        RETURN_IF_ERROR(RefuseUnrelated(path));
    } else if (!IsRelated(reader->info(), *members_)) {
      if (!options_.overwrites) {
        return LocalError(absl::StrCat(
            "expected a snapshot of ensemble ", ToString(members_->ensemble()),
            "; ", path, " is of ensemble ", ToString(reader->info().ensemble),
            ". To keep the member's data, leave --snapshot out. To use the "
            "snapshot instead, pass --force"));
      }
      copies_.last_write = {};
    }
    state_.reset();
    report_.lacks_data.clear();
    ASSIGN_OR_RETURN(state_, replica::LoadSavedSnapshot(*files_, path));
    copies_.snapshot = state_->applied();
    return absl::OkStatus();
  }

  absl::Status Load() {
    RETURN_IF_ERROR(progress_("loading", 0, 1));
    if (!plan_.is_voter && MustProtectFiles()) {
      // An observer's member never reads these files, so there is no proof.
      // None is needed, because ZooKeeper's leader updates them.
      report_.lacks_data = "this server is an observer";
    } else {
      RETURN_IF_ERROR(LoadLog());
      if (!options_.snapshot.empty()) RETURN_IF_ERROR(LoadSnapshot());
    }
    if (options_.overwrites && state_ != nullptr) copies_.zookeeper.reset();
    ASSIGN_OR_RETURN(const Copy copy, ChooseCopy(copies_));
    report_.keeps_files = copy == Copy::kZooKeeper;
    if (state_ != nullptr) report_.exported = DescribeExport(*state_);
    if (report_.lacks_data.empty() || plan_.voters.size() > 1 ||
        !plan_.is_voter)
      return absl::OkStatus();
    return LocalError(absl::StrCat(report_.lacks_data,
                                   "; pass a saved snapshot with --snapshot"));
  }

  // Whether the member is proved to have acknowledged no write. It must be a
  // founder on its first disk, because an empty successor proves nothing.
  bool HasAcknowledgedNothing(
      const absl::StatusOr<consensus::HardState>& own,
      const absl::StatusOr<replica::PastState>& past) const {
    const std::string& directory = options_.directory;
    if (MayHaveEntry(directory, IsSetAside)) return false;
    const bool has_order =
        FileExists(storage::JoinPath(directory, replica::kFoundingOrderName));
    if (!own.ok()) {
      // A founder leaves its mark before it talks to the others.
      return has_order && !importer::FindImportMark(*files_, directory) &&
             !MayHaveEntry(directory, storage::IsMemberData);
    }
    if (own->ensemble.IsNone()) return has_order;
    return own->manifest_hash != 0 && past.ok() && HasOnlyTheImport(*past) &&
           own->committed <= past->last;
  }

  absl::StatusOr<consensus::HardState> ReadMember() const {
    ASSIGN_OR_RETURN(const storage::HardStateSlot slot,
                     storage::ReadHardState(*files_, options_.directory));
    consensus::HardState state;
    // An import that was interrupted leaves nothing to decode.
    if (slot.state.ensemble.IsNone()) return state;
    ASSIGN_OR_RETURN(
        state, replica::DecodeHardState(slot.state.ensemble, slot.state.bytes));
    state.member = slot.member.id;
    state.incarnation = slot.member.incarnation;
    return state;
  }

  absl::Status LoadLog() {
    const absl::StatusOr<consensus::HardState> own = ReadMember();
    auto past = replica::RebuildState(*files_, options_.directory, {});
    if (copies_.zookeeper && HasAcknowledgedNothing(own, past)) {
      if (own.ok() && past.ok() && own->accepted_epoch > past->last.epoch())
        voted_in_ = own->accepted_epoch;
      return absl::OkStatus();
    }
    if (past.ok() && past->state != nullptr) {
      state_ = std::move(past->state);
      members_ = past->meta.configuration;
      copies_.member = state_->applied();
      copies_.last_write = past->last_write;
      // An imported history begins with a snapshot, not with an empty log.
      if (past->oldest.IsNone() || !HasTakenOverFiles())
        RETURN_IF_ERROR(RefuseUnrelated("the member in " + options_.directory));
    }
    if (!own.ok() || !past.ok()) {
      report_.lacks_data =
          std::string((own.ok() ? past.status() : own.status()).message());
    } else if (state_ == nullptr || state_->applied() < past->last) {
      report_.lacks_data = "the member was still catching up";
    } else if (state_->applied() < own->committed) {
      report_.lacks_data = "the member's disk has lost writes";
    } else if (!past->meta.configuration->IsVoter(
                   MemberKey{own->member, own->incarnation})) {
      report_.lacks_data = "the member is no voter, so it may lack writes";
    } else if (options_.snapshot.empty() &&
               !QuorumsOverlap(*members_, own->member, plan_)) {
      return LocalError(absl::StrCat(
          "a majority of the servers in ", options_.zoo_cfg,
          " may lack writes, because the members are now ",
          past->meta.configuration->Describe(), ". ", kSnapshotAdvice));
    }
    return absl::OkStatus();
  }

  absl::Status Stage() {
    std::error_code error;
    if (std::filesystem::remove_all(staged_, error) != 0) {
      if (error) return SystemError("cannot remove " + staged_, error.value());
      RETURN_IF_ERROR(SyncDirectory(plan_.zookeeper.data));
    }
    if (report_.keeps_files) return absl::OkStatus();
    RETURN_IF_ERROR(files_->CreateDirectory(staged_));
    if (state_ == nullptr) return HandOverFiles(staged_);
    const consensus::Zxid last = state_->applied();
    if (last.epoch() + kEpochMargin >= std::numeric_limits<int32_t>::max())
      return LocalError("ZooKeeper has no epoch above " + ToString(last));
    zookeeper::exporter::Position position = {last,
                                              EpochWellAbove(last.epoch())};
    // In an ensemble, a raised zxid could win the election against newer data.
    if (plan_.voters.size() <= 1) {
      position.accepted_epoch = last.epoch() + static_cast<Epoch>(kEpochMargin);
      position.zxid = {position.accepted_epoch, 0};
    }
    report_.exported.zxid = position.zxid;
    report_.exported.snapshot =
        absl::StrCat(plan_.zookeeper.data, "/version-2/",
                     zookeeper::exporter::SnapshotName(position.zxid));
    RETURN_IF_ERROR(zookeeper::exporter::WriteDataFiles(
        *files_, staged_, *state_, position, progress_));
    return HandOverFiles(staged_);
  }

  absl::StatusOr<bool> OthersServeWithin(absl::Duration timeout) {
    const auto& others = options_.others.empty() ? plan_.other_client_addresses
                                                 : options_.others;
    for (const absl::Time end = absl::Now() + timeout; absl::Now() < end;) {
      if (std::ranges::any_of(others, ServesAsZooKeeper)) return true;
      RETURN_IF_ERROR(progress_("waiting for ZooKeeper's other servers", 0, 0));
      absl::SleepFor(absl::Milliseconds(200));
    }
    return false;
  }

  absl::Status AwaitTurn() {
    if (!options_.snapshot.empty() || plan_.voters.size() <= 1)
      return absl::OkStatus();
    if (report_.lacks_data.empty()) {
      // A server that is ahead of the elected one, by writes that were never
      // acknowledged, copies its snapshot too. But if it arrives while that one
      // is not yet serving, it is ordered to cut its log, has none, and exits.
      // A server that keeps its files waits too, or its vote could start that
      // election without one of the first majority.
      const auto place =
          static_cast<size_t>(std::ranges::find(plan_.voter_ids, plan_.id) -
                              plan_.voter_ids.begin());
      if (place < MajorityOf(plan_.voters.size())) return absl::OkStatus();
      return OthersServeWithin(std::min(kHeadStart, options_.timeout)).status();
    }
    if (!plan_.is_voter) return absl::OkStatus();
    ASSIGN_OR_RETURN(const bool serve, OthersServeWithin(options_.timeout));
    if (serve) return absl::OkStatus();
    return TimeoutError(absl::StrCat(
        "this server must copy its data from the others (", report_.lacks_data,
        "), but none of them serves. Go back on the other machines, and repeat "
        "this command. If no majority has data: ",
        kSnapshotAdvice));
  }

  absl::Status ReleaseFiles() {
    const std::string path = plan_.zookeeper.data + "/version-2/acceptedEpoch";
    // The member that it voted for may go back later, with a zxid of that
    // epoch. ZooKeeper's next writes must rank above it.
    if (Epoch accepted = 0;
        voted_in_ &&
        absl::SimpleAtoi(ReadFile(path, 32).value_or(""), &accepted) &&
        accepted < EpochWellAbove(*voted_in_)) {
      RETURN_IF_ERROR(
          WriteFileAtomically(path, absl::StrCat(EpochWellAbove(*voted_in_))));
    }
    if (voted_in_ && FileExists(path))
      RETURN_IF_ERROR(GiveTo(AccountFor(DirectoryOf(path)), path));
    return importer::UnblockZooKeeper(plan_.zookeeper);
  }

  // A directory of another user can still be set aside as a whole.
  absl::Status BlockOldFiles() {
    const absl::Status blocked = importer::BlockZooKeeper(plan_.zookeeper);
    return absl::IsPermissionDenied(blocked) ? absl::OkStatus() : blocked;
  }

  // Whether the old files have changed places with the staged ones.
  bool IsExchanged() const {
    return FileExists(storage::JoinPath(staged_, importer::kBlockingSnapshot));
  }

  absl::Status SetLogsAside() {
    if (std::error_code error;
        plan_.zookeeper.log.empty() ||
        std::filesystem::equivalent(plan_.zookeeper.log, plan_.zookeeper.data,
                                    error) ||
        !FileExists(plan_.zookeeper.log)) {
      return absl::OkStatus();
    }
    const std::string logs = plan_.zookeeper.log + "/version-2";
    if (FileExists(logs)) {
      ASSIGN_OR_RETURN(report_.set_aside.emplace_back(), SetAside(logs));
    }
    // ZooKeeper creates it only if zookeeper.datadir.autocreate allows.
    RETURN_IF_ERROR(files_->CreateDirectory(logs));
    return HandOverFiles(logs);
  }

  // Without a directory version-2, ZooKeeper would serve an empty tree. So the
  // two are exchanged in one step, where the file system can do that.
  absl::Status Install() {
    const std::string target = plan_.zookeeper.data + "/version-2";
    if (!IsExchanged()) {
      RETURN_IF_ERROR(BlockOldFiles());
      RETURN_IF_ERROR(SetLogsAside());
    }
    const bool is_exchanged =
        IsExchanged() ||
        (FileExists(storage::JoinPath(target, importer::kBlockingSnapshot)) &&
         renameat2(AT_FDCWD, staged_.c_str(), AT_FDCWD, target.c_str(),
                   RENAME_EXCHANGE) == 0);
    if (FileExists(target)) {
      ASSIGN_OR_RETURN(const std::string old,
                       SetAside(is_exchanged ? staged_ : target, target));
      report_.set_aside.insert(report_.set_aside.begin(), old);
    }
    if (!is_exchanged && std::rename(staged_.c_str(), target.c_str()) != 0)
      return SystemError("cannot create " + target, errno);
    return SyncDirectory(plan_.zookeeper.data);
  }

  const GoBackOptions& options_;
  const Plan plan_;
  const importer::ProgressCallback& progress_;
  const std::string staged_;
  const std::unique_ptr<storage::FileSystem> files_ =
      storage::MakePosixFileSystem();
  std::unique_ptr<storage::FileLock> lock_;
  std::unique_ptr<tree::StateMachine> state_;
  consensus::ConfigurationPtr members_;  // of the member's log
  Copies copies_;
  std::optional<Epoch> voted_in_;  // of a member that acknowledged no write
  GoBackReport report_;
};

}  // namespace

bool QuorumsOverlap(const consensus::Configuration& members, MemberId own,
                    const Plan& plan) {
  if (members.IsJoint()) return false;
  std::set<uint64_t> shared;
  for (size_t i = 0; i < plan.voters.size(); ++i) {
    // A server's own line may have 0.0.0.0, and a lost disk changes the id.
    const auto stands_there = [&](const consensus::Member& member) {
      if (!member.voter) return false;
      if (plan.voter_ids[i] == plan.id && member.id == own) return true;
      return member.id.value == static_cast<uint64_t>(plan.voter_ids[i]) ||
             IsSameAddress(member.address, plan.voters[i], plan);
    };
    const auto found = std::ranges::find_if(members.members(), stands_there);
    if (found != members.members().end()) shared.insert(found->id.value);
  }
  const size_t servers = plan.voters.size();
  const size_t voters = members.voters().size();
  return shared.size() + MajorityOf(servers) + MajorityOf(voters) >
         servers + voters;
}

absl::StatusOr<GoBackReport> GoBack(
    const GoBackOptions& options, const importer::ProgressCallback& progress) {
  ASSIGN_OR_RETURN(Plan plan, ReadServerPlan(options.zoo_cfg));
  return GoBack(options, std::move(plan), progress);
}

absl::StatusOr<GoBackReport> GoBack(
    const GoBackOptions& options, Plan plan,
    const importer::ProgressCallback& progress) {
  return WayBack(options, std::move(plan), progress).Run();
}

absl::Status BlockUntilWayBack(const std::string& zoo_cfg,
                               const std::string& directory) {
  ASSIGN_OR_RETURN(const Plan plan, ReadServerPlan(zoo_cfg));
  const auto files = storage::MakePosixFileSystem();
  RETURN_IF_ERROR(files->List(directory).status());
  const auto imported = importer::FindImportMark(*files, directory);
  if (!imported || importer::IsRetired(*files, directory) ||
      importer::IsRehearsal(*files, directory)) {
    return LocalError(absl::StrCat("expected a member in ", directory,
                                   " that has taken over ZooKeeper's data and "
                                   "has not gone back; nothing was blocked"));
  }
  RETURN_IF_ERROR(importer::CheckUnchanged(*files, plan.zookeeper, *imported));
  return importer::BlockZooKeeper(plan.zookeeper);
}

}  // namespace quorate::tools::zk
