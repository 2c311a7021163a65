#include "tools/kubernetes/volume.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "coord/base/ids.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/life_cycle/rescue.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/offline/rescue.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/hard_state_file.h"
#include "tools/cluster/replace_check.h"
#include "tools/cluster/restore_file.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/kubernetes/client_gate.h"

namespace quorate::tools::kubernetes {
namespace {

absl::Status RemoveAll(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (error) return SystemError("cannot remove " + path, error.value());
  return absl::OkStatus();
}

}  // namespace

Volume::Volume(const Console& console, Release& release, Options options)
    : console_(console),
      release_(release),
      options_(std::move(options)),
      files_(storage::MakePosixFileSystem()),
      hold_path_(options_.directory + ".held"),
      api_deadline_(absl::Now() + options_.api_timeout) {}

absl::Status Volume::Prepare() {
  const auto record = release_.ReadRecord();
  if (!record.ok()) {
    if (!MayStartWithoutRecord()) return record.status();
    console_.Warn(
        absl::StrCat("starting with the data on this volume, although the "
                     "founding record cannot be read: ",
                     record.status().message()));
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(FollowRecord(*record));
  return RemoveAll(hold_path_);
}

bool Volume::MayStartWithoutRecord() {
  return absl::Now() >= api_deadline_ && !FileExists(hold_path_) &&
         (HasDamagedState() || !ReadEnsemble().value_or("").empty());
}

absl::Status Volume::Hold() {
  if (FileExists(hold_path_)) return absl::OkStatus();
  return WriteFileAtomically(hold_path_, "");
}

bool Volume::HasDamagedState() {
  return absl::IsDataLoss(
      storage::ReadHardState(*files_, options_.directory).status());
}

absl::Status Volume::FollowRecord(const std::optional<FoundingRecord>& record) {
  const Pod& pod = release_.pod();
  const std::string map = "the ConfigMap " + release_.RecordName();
  if (record && !record->rescue.empty()) RETURN_IF_ERROR(Hold());
  if (record && record->rescue == pod.NameOf(pod.ordinal))
    return Rescue(*record);
  if (record && !record->rescue.empty()) {
    return LocalError(absl::StrCat(
        "waiting until the pod that the annotation quorate/rescue of ", map,
        " names is rescued; to cancel, remove that annotation"));
  }
  // coordd sets the damaged data aside once the others have a quorum.
  if (record && HasDamagedState()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::string ensemble, ReadEnsemble());
  if (!record) {
    // The hold is left from a founding whose record could not be written.
    if (!ensemble.empty()) {
      return release_.WriteRecord(
          {.ensemble = ensemble, .is_new = FileExists(hold_path_)});
    }
    return pod.ordinal == 0 ? Found() : absl::OkStatus();
  }
  if (ensemble.empty()) {
    console_.Remark(
        absl::StrCat("this volume is empty, so the member joins ensemble ",
                     record->ensemble, ". If all its volumes are lost, delete ",
                     map, " and the pods to found a new one"));
    return absl::OkStatus();
  }
  if (ensemble == record->ensemble) return absl::OkStatus();
  if (std::ranges::count(record->replaced, ensemble) > 0) {
    const std::string aside = absl::StrCat(options_.directory, ".", ensemble);
    console_.Remark("the ensemble was rescued; moving the old data to " +
                    aside);
    return Rename(options_.directory, aside);
  }
  // A majority of such volumes would serve beside the recorded ensemble.
  RETURN_IF_ERROR(Hold());
  return LocalError(absl::StrCat(
      "expected the data of ensemble ", record->ensemble, ", which ", map,
      " names; found that of ", ensemble,
      ". Delete this pod and its claim, or delete the ConfigMap if it is "
      "outdated"));
}

absl::StatusOr<std::string> Volume::ReadEnsemble() {
  if (!FileExists(options_.directory)) return "";
  const auto slot = storage::ReadHardState(*files_, options_.directory);
  if (storage::StorageErrorOf(slot.status()).kind ==
      storage::StorageErrorKind::kUnused) {
    return "";
  }
  RETURN_IF_ERROR(AsLocal(slot.status()));
  return slot->state.ensemble.IsNone() ? "" : ToString(slot->state.ensemble);
}

absl::StatusOr<Answers> Volume::AskOtherPods() {
  const Pod& pod = release_.pod();
  ASSIGN_OR_RETURN(const Wanted wanted, release_.ReadWanted());
  if (pod.ordinal >= wanted.replicas) return LocalError("this pod is leaving");
  std::vector<std::string> addresses;
  for (int ordinal = 0; ordinal < wanted.replicas; ++ordinal) {
    if (ordinal != pod.ordinal) addresses.push_back(pod.AddressOf(ordinal));
  }
  return options_.ask(addresses);
}

absl::Status Volume::Found() {
  // Release 0.3.0 kept no record, so any other volume may hold an ensemble.
  ASSIGN_OR_RETURN(const Answers answers, AskOtherPods());
  for (const auto& [address, answer] : answers) {
    if (!answer.ok() || answer->address() != address) {
      return LocalError(absl::StrCat(
          "the ensemble is founded once all pods run; waiting for ", address,
          answer.ok() ? "" : ": ", answer.status().message()));
    }
    if (!answer->ensemble_id().empty())
      return release_.WriteRecord({FormatId(answer->ensemble_id())});
  }
  RETURN_IF_ERROR(Hold());
  if (!answers.empty()) RETURN_IF_ERROR(ClientGate::Close(options_.directory));
  const std::string fresh = options_.directory + ".new";
  RETURN_IF_ERROR(RemoveAll(fresh));
  ASSIGN_OR_RETURN(const EnsembleId id, MakeFirstMember(fresh));
  const std::string ensemble = ToString(id);
  if (FileExists(options_.directory)) {
    RETURN_IF_ERROR(
        Rename(options_.directory,
               absl::StrCat(options_.directory, ".before-", ensemble)));
  }
  RETURN_IF_ERROR(Rename(fresh, options_.directory));
  console_.Remark("founded ensemble " + ensemble);
  // The member starts only after this, so a loser of the race never serves.
  return release_.WriteRecord({.ensemble = ensemble, .is_new = true});
}

absl::StatusOr<EnsembleId> Volume::MakeFirstMember(
    const std::string& directory) {
  const RestoreOrder order = {.file = options_.snapshot,
                              .directory = directory,
                              .address = release_.pod().AddressOf(0),
                              .require_tls = options_.require_tls,
                              .ask = options_.ask};
  if (order.file.empty()) return FoundWithEmptyTree(order);
  if (!FileExists(order.file)) {
    return LocalError("waiting for the snapshot " + order.file);
  }
  ASSIGN_OR_RETURN(const Restored restored, RestoreFile(console_, order));
  return restored.ensemble;
}

// If the record cannot be written, the next attempt rescues once more. That is
// harmless, because no member has run in between.
absl::Status Volume::Rescue(FoundingRecord record) {
  ASSIGN_OR_RETURN(const Answers answers, AskOtherPods());
  for (const auto& [address, answer] : answers) {
    if (answer.ok() && answer->address() == address) {
      return LocalError(absl::StrCat(
          "a rescue needs all members stopped, but one runs at ", address,
          "; delete its pod, or remove the annotation quorate/rescue"));
    }
  }
  constexpr uint64_t kSegmentBytes = uint64_t{4} << 20;
  const auto member = replica::StoppedMember::Open(
      *files_, options_.directory, {.segment_bytes = kSegmentBytes}, nullptr);
  RETURN_IF_ERROR(AsLocal(member.status()));
  const EnsembleId fresh = DrawEnsembleId();
  RETURN_IF_ERROR(AsLocal((*member)->Check(fresh)));
  const consensus::Configuration& old = *(*member)->findings().configuration;
  const Pod& pod = release_.pod();
  const std::string& old_address = (*member)->findings().Self()->address;
  // A volume from another namespace or release must not harm its original.
  std::optional<consensus::Drill> drill;
  if (pod.OrdinalOf(old_address).has_value()) {
    RETURN_IF_ERROR(CheckMayReplace(
        old, options_.ask,
        {.outcome = "not rescued",
         .instead = "To cancel, remove the annotation quorate/rescue"}));
  } else {
    drill = {.address = pod.AddressOf(pod.ordinal)};
    console_.Remark(absl::StrCat(
        "this volume comes from ", old_address,
        ", so it becomes an unrelated copy, and its original may go on "
        "serving"));
  }
  const uint32_t min_voters = old.limits().min_voters;
  RETURN_IF_ERROR(AsLocal((*member)->Rescue(fresh, drill)));
  WarnIfMinVotersLowered(console_, min_voters);
  console_.Remark("rescued as ensemble " + ToString(fresh));
  record.replaced.push_back(std::exchange(record.ensemble, ToString(fresh)));
  return release_.WriteRecord(record);
}

absl::Status Volume::Rename(const std::string& from, const std::string& to) {
  std::error_code error;
  std::filesystem::rename(from, to, error);
  if (error) return SystemError("cannot rename " + from, error.value());
  return SyncDirectory(DirectoryOf(to));
}

}  // namespace quorate::tools::kubernetes
