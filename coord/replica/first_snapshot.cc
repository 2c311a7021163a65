#include "coord/replica/first_snapshot.h"

#include <cstddef>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/bytes.h"
#include "coord/base/status_macros.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/sessions/password.h"
#include "coord/storage/member_storage.h"
#include "coord/tree/snapshot/snapshot.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/txn/txn.h"
#include "coord/tree/txn/txn_codec.h"

namespace quorate::replica {
namespace {

absl::Status ReplayRecord(const consensus::Record& record,
                          tree::StateMachine& state) {
  if (record.kind != consensus::RecordKind::kTxn) {
    return state.Skip(record.zxid);
  }
  ASSIGN_OR_RETURN(const tree::Txn txn, tree::DecodeTxn(*record.payload));
  return state.Apply(record.zxid, txn).status();
}

}  // namespace

void RevokeSessions(tree::StateMachine& state) {
  state.ReplacePasswords(RevokedPassword());
}

absl::StatusOr<consensus::SnapshotMeta> InstallFirstSnapshot(
    storage::MemberStorage& storage, tree::StateMachine& state,
    consensus::ConfigurationPtr configuration) {
  constexpr size_t kWriteBytes = size_t{1} << 20;
  consensus::SnapshotMeta meta;
  meta.zxid = meta.configuration_zxid = state.applied();
  meta.configuration = std::move(configuration);
  tree::Snapshot snapshot(state);
  for (std::string piece; snapshot.Next(kWriteBytes, piece); piece.clear()) {
    storage::Batch batch;
    batch.snapshot_pieces.push_back(
        {meta.zxid, meta.size_bytes, MakeBytes(piece)});
    RETURN_IF_ERROR(storage.Write(batch));
    meta.size_bytes += piece.size();
  }
  storage::Batch install;
  install.install_snapshot = {.zxid = meta.zxid,
                              .meta = EncodeSnapshotMeta(meta),
                              .size_bytes = meta.size_bytes};
  RETURN_IF_ERROR(storage.Write(install));
  RETURN_IF_ERROR(storage.Sync());
  RETURN_IF_ERROR(storage.Settle());
  return meta;
}

absl::Status StoreRescue(storage::MemberStorage& storage,
                         consensus::DurableState& rescued,
                         tree::StateMachine& state) {
  for (const consensus::Record& record : rescued.log) {
    if (record.zxid <= state.applied()) continue;
    if (const absl::Status status = ReplayRecord(record, state); !status.ok()) {
      return absl::DataLossError(absl::StrCat("record ", ToString(record.zxid),
                                              ": ", status.message()));
    }
  }
  RevokeSessions(state);
  ASSIGN_OR_RETURN(
      rescued.snapshot,
      InstallFirstSnapshot(storage, state, rescued.log.back().configuration));
  rescued.log.clear();
  rescued.log_base = state.applied();
  return absl::OkStatus();
}

}  // namespace quorate::replica
