#include "coord/offline/rescue.h"

#include <memory>
#include <optional>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/consensus/life_cycle/rescue.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/replica/first_snapshot.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/recovery.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/member_storage.h"

namespace quorate::replica {
namespace {

using consensus::DurableState;
using storage::MemberStorage;

RescueFindings FindingsOf(const Recovered& recovered) {
  const DurableState& state = recovered.durable;
  RescueFindings findings;
  findings.member = {state.hard_state.member, state.hard_state.incarnation};
  findings.ensemble = state.hard_state.ensemble;
  findings.removed = state.hard_state.removed;
  findings.refused = !state.hard_state.refusal.empty();
  findings.accepted_epoch = state.hard_state.accepted_epoch;
  findings.configuration = consensus::NewestConfiguration(state);
  if (state.snapshot.has_value()) {
    findings.snapshot = state.snapshot->zxid;
    findings.znodes_in_snapshot = recovered.state->tree().size();
  }
  findings.last = consensus::LastZxid(state);
  findings.log_records = state.log.size();
  return findings;
}

}  // namespace

const consensus::Member* RescueFindings::Self() const {
  return configuration == nullptr ? nullptr : configuration->Find(member);
}

absl::StatusOr<std::unique_ptr<StoppedMember>> StoppedMember::Open(
    storage::FileSystem& files, absl::string_view directory,
    const storage::LogOptions& options, const LoadProgress& progress) {
  absl::StatusOr<storage::OpenedStorage> opened = MemberStorage::Open(
      files, directory, options, storage::Copies::kTakenForRescue);
  if (!opened.ok()) return opened.status();
  absl::StatusOr<Recovered> recovered =
      Recover(*opened->storage, std::move(opened->state), progress);
  if (!recovered.ok()) return recovered.status();
  RescueFindings findings = FindingsOf(*recovered);
  findings.copied = opened->storage->is_copy();
  return absl::WrapUnique(new StoppedMember(
      std::move(opened->storage), *std::move(recovered), std::move(findings)));
}

absl::Status StoppedMember::Check(EnsembleId fresh) const {
  return consensus::RescueMember(recovered_.durable, fresh).status();
}

absl::Status StoppedMember::Rescue(
    EnsembleId fresh, const std::optional<consensus::Drill>& drill) {
  absl::StatusOr<DurableState> rescued =
      consensus::RescueMember(std::move(recovered_.durable), fresh, drill);
  if (!rescued.ok()) return rescued.status();
  consensus::HardState& hard_state = rescued->hard_state;
  hard_state.accepted_epoch =
      consensus::EpochAfterGap(hard_state.accepted_epoch, fresh);
  // This one write decides; whatever opens the directory after a crash does the
  // rest (Recover).
  absl::Status status = storage_->Rescue(
      {.ensemble = fresh, .bytes = EncodeHardState(hard_state)});
  if (!status.ok()) return status;
  return StoreRescue(*storage_, *rescued, *recovered_.state);
}

}  // namespace quorate::replica
