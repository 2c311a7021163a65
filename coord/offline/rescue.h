// Rescue: makes a member that is left of a lost ensemble the first one of a new
// ensemble, with its data (rule 23).
//
//   auto member = StoppedMember::Open(files, directory, {}, nullptr);
//   ... show member->findings(), ask the operator ...
//   status = member->Rescue(fresh);
//
// Offline: the directory is locked from Open() on. What a rescue means, and
// what it can lose, is told in coord/consensus/life_cycle/rescue.h.

#ifndef QUORATE_COORD_OFFLINE_RESCUE_H_
#define QUORATE_COORD_OFFLINE_RESCUE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/life_cycle/rescue.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/replica/recovery.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/write_ahead_log.h"

namespace quorate::replica {

// What is in the directory, for the operator to judge by.
struct RescueFindings {
  MemberKey member;
  EnsembleId ensemble;   // none: it belongs to none
  bool removed = false;  // from that ensemble
  bool refused = false;  // by it, as the disk lacks what was acknowledged
  bool copied = false;   // the directory was copied here, or restored
  consensus::ConfigurationPtr configuration;  // the newest; nullptr: none
  consensus::Epoch accepted_epoch = 0;
  consensus::Zxid snapshot;  // none: there is none
  consensus::Zxid last;
  uint64_t log_records = 0;
  uint64_t znodes_in_snapshot = 0;

  // Null unless the member is in the configuration.
  const consensus::Member* Self() const;
  // A leader of a later epoch than that of the last record was followed or
  // voted for: it may have committed what is not here.
  bool MaySurelyLack() const {
    return accepted_epoch > last.epoch() && configuration != nullptr &&
           configuration->members().size() > 1;
  }
};

class StoppedMember {
 public:
  // Takes the directory as a start does: locks it, repairs what a crash may
  // leave, checks all of it, loads the snapshot. Changes nothing else. Errors
  // as those of MemberStorage::Open() and Recover(). `files` must outlive the
  // result. A copy is taken, too: rescued, it is of an ensemble of its own,
  // whatever becomes of the original.
  static absl::StatusOr<std::unique_ptr<StoppedMember>> Open(
      storage::FileSystem& files, absl::string_view directory,
      const storage::LogOptions& options, const LoadProgress& progress);

  const RescueFindings& findings() const { return findings_; }

  // OK: Rescue() would do it. FailedPrecondition and others as
  // consensus::RescueMember(), with `fresh` any id that was drawn.
  absl::Status Check(EnsembleId fresh) const;

  // Does it, durably. Whenever a crash comes, the directory is as it was, or
  // that of the rescued member. Errors as Check(), or of storage. Once only.
  // No client can resume its session afterwards; see RevokeSessions().
  absl::Status Rescue(
      EnsembleId fresh,
      const std::optional<consensus::Drill>& drill = std::nullopt);

 private:
  StoppedMember(std::unique_ptr<storage::MemberStorage> storage,
                Recovered recovered, RescueFindings findings)
      : storage_(std::move(storage)),
        recovered_(std::move(recovered)),
        findings_(std::move(findings)) {}

  std::unique_ptr<storage::MemberStorage> storage_;
  Recovered recovered_;
  RescueFindings findings_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_OFFLINE_RESCUE_H_
