#include "tools/zookeeper/go_back.h"

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/offline/past_state.h"
#include "coord/offline/saved_state.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"
#include "coord/storage/hard_state_file.h"
#include "coord/zookeeper/export/data_files.h"
#include "coord/zookeeper/import/marks.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/account.h"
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
    const std::string answer = Probe::Exchange({address, uses_tls}, "srvr");
    return !absl::StrContains(answer, "-quorate-") &&
           (absl::StrContains(answer, "Mode: leader") ||
            absl::StrContains(answer, "Mode: follower"));
  });
}

class WayBack {
 public:
  WayBack(const GoBackOptions& options, Plan plan,
          const importer::ProgressCallback& progress)
      : options_(options),
        plan_(std::move(plan)),
        progress_(progress),
        staged_(plan_.zookeeper.data + "/version-2.from-quorate") {}

  absl::StatusOr<GoBackReport> Run() {
    const bool is_retired = importer::IsRetired(*files_, options_.directory);
    report_.was_done = is_retired && !FileExists(staged_);
    if (report_.was_done) return report_;
    if (!options_.only_reports) RETURN_IF_ERROR(TakeDirectory());
    RETURN_IF_ERROR(CheckZooKeeperUnchanged());
    RETURN_IF_ERROR(Load());
    if (options_.only_reports) return report_;
    // The staged files are complete once the directory is retired.
    if (!is_retired) RETURN_IF_ERROR(Stage());
    if (options_.waits) RETURN_IF_ERROR(AwaitTurn());
    RETURN_IF_ERROR(importer::Retire(*files_, options_.directory));
    RETURN_IF_ERROR(Install());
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

  absl::Status CheckZooKeeperUnchanged() {
    const std::optional<consensus::Zxid> imported =
        importer::FindImportMark(*files_, options_.directory);
    if (!imported || options_.overwrites) return absl::OkStatus();
    const absl::Status unchanged =
        importer::CheckUnchanged(*files_, plan_.zookeeper, *imported);
    if (unchanged.ok()) return unchanged;
    return LocalError(
        absl::StrCat(unchanged.message(),
                     ". To keep ZooKeeper's data, move the member's directory "
                     "away and start ZooKeeper. To replace it by the member's, "
                     "stop ZooKeeper on all machines and pass --force"));
  }

  absl::Status Load() {
    RETURN_IF_ERROR(progress_("loading", 0, 1));
    if (!options_.snapshot.empty()) {
      ASSIGN_OR_RETURN(state_,
                       replica::LoadSavedSnapshot(*files_, options_.snapshot));
    } else {
      RETURN_IF_ERROR(LoadLog());
    }
    if (state_ == nullptr) {
      if (plan_.voters.size() > 1 || !plan_.is_voter) return absl::OkStatus();
      return LocalError(absl::StrCat(
          report_.lacks_data, "; pass a saved snapshot with --snapshot"));
    }
    report_.exported = DescribeExport(*state_);
    return absl::OkStatus();
  }

  absl::Status LoadLog() {
    const auto own = storage::ReadHardState(*files_, options_.directory);
    auto past = replica::RebuildState(*files_, options_.directory, {});
    if (!own.ok() || !past.ok()) {
      report_.lacks_data =
          std::string((own.ok() ? past.status() : own.status()).message());
    } else if (past->state == nullptr || past->state->applied() < past->last) {
      report_.lacks_data = "the member was still catching up";
    } else if (!past->meta.configuration->IsVoter(own->member)) {
      report_.lacks_data = "the member is no voter, so it may lack writes";
    } else if (!QuorumsOverlap(*past->meta.configuration, plan_)) {
      return LocalError(absl::StrCat(
          "a majority of the servers in ", options_.zoo_cfg,
          " may lack writes, because the members are now ",
          past->meta.configuration->Describe(), ". ", kSnapshotAdvice));
    } else {
      state_ = std::move(past->state);
    }
    return absl::OkStatus();
  }

  bool IsElectedByOwnLog() const {
    return options_.snapshot.empty() && plan_.voters.size() > 1;
  }

  absl::Status Stage() {
    std::error_code ignored;
    std::filesystem::remove_all(staged_, ignored);
    RETURN_IF_ERROR(files_->CreateDirectory(staged_));
    if (state_ == nullptr) return HandOverFiles(staged_);
    const consensus::Zxid last = state_->applied();
    if (last.epoch() + kEpochMargin >= std::numeric_limits<int32_t>::max())
      return LocalError("ZooKeeper has no epoch above " + ToString(last));
    // Rounded, so that a server which returns late, and from a later epoch,
    // does not take ZooKeeper's leader for outdated.
    constexpr auto kStep = static_cast<Epoch>(kEpochMargin / 2);
    zookeeper::exporter::Position position = {
        last, (last.epoch() / kStep + 2) * kStep};
    if (!IsElectedByOwnLog()) {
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
    if (!IsElectedByOwnLog()) return absl::OkStatus();
    if (state_ != nullptr) {
      // A server that is ahead of the elected one, by writes that were never
      // acknowledged, copies its snapshot too. But if it arrives while that one
      // is not yet serving, it is ordered to cut its log, has none, and exits.
      const auto place =
          static_cast<size_t>(std::ranges::find(plan_.voter_ids, plan_.id) -
                              plan_.voter_ids.begin());
      if (place < MajorityOf(plan_.voters.size())) return absl::OkStatus();
      return OthersServeWithin(kHeadStart).status();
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

  absl::Status Install() {
    const std::string target = plan_.zookeeper.data + "/version-2";
    for (const std::string& parent :
         {plan_.zookeeper.data, plan_.zookeeper.log}) {
      if (parent.empty() || !FileExists(parent + "/version-2")) continue;
      ASSIGN_OR_RETURN(report_.set_aside.emplace_back(),
                       SetAside(parent + "/version-2"));
    }
    // ZooKeeper creates it only if zookeeper.datadir.autocreate allows.
    if (std::error_code error;
        !plan_.zookeeper.log.empty() &&
        !std::filesystem::equivalent(plan_.zookeeper.log, plan_.zookeeper.data,
                                     error) &&
        !error) {
      const std::string logs = plan_.zookeeper.log + "/version-2";
      RETURN_IF_ERROR(files_->CreateDirectory(logs));
      RETURN_IF_ERROR(HandOverFiles(logs));
    }
    if (std::rename(staged_.c_str(), target.c_str()) != 0)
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
  GoBackReport report_;
};

}  // namespace

bool QuorumsOverlap(const consensus::Configuration& members, const Plan& plan) {
  if (members.IsJoint()) return false;
  size_t shared = 0;
  for (size_t i = 0; i < plan.voters.size(); ++i) {
    const auto stands_there = [&](const consensus::Member& member) {
      return member.voter &&
             (member.id.value == static_cast<uint64_t>(plan.voter_ids[i]) ||
              member.address == plan.voters[i].ToString());
    };
    if (std::ranges::any_of(members.members(), stands_there)) ++shared;
  }
  const size_t servers = plan.voters.size();
  const size_t voters = members.voters().size();
  return shared + MajorityOf(servers) + MajorityOf(voters) > servers + voters;
}

absl::StatusOr<GoBackReport> GoBack(
    const GoBackOptions& options, const importer::ProgressCallback& progress) {
  ASSIGN_OR_RETURN(Properties file, ReadProperties(options.zoo_cfg));
  Settings settings(std::move(file), {});
  Plan plan = {.options = {.zoo_cfg = options.zoo_cfg}};
  RETURN_IF_ERROR(ConvertServers(settings, plan));
  return WayBack(options, std::move(plan), progress).Run();
}

}  // namespace quorate::tools::zk
