#include "coord/zookeeper/import/import.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/offline/saved_snapshot.h"
#include "coord/replica/record_codec.h"
#include "coord/tree/snapshot/snapshot.h"
#include "coord/tree/state_machine.h"
#include "coord/zookeeper/import/convert.h"

namespace quorate::zookeeper::importer {
namespace {

constexpr size_t kPieceBytes = size_t{1} << 20;

// A saved snapshot needs a configuration. A restore takes only its limits.
std::string PlaceholderMeta(EnsembleId ensemble, Zxid zxid) {
  consensus::Member member;
  member.id = {1};
  member.incarnation = {1};
  member.address = "imported-from-zookeeper:2181";
  member.voter = true;
  consensus::SnapshotMeta meta;
  meta.zxid = meta.configuration_zxid = zxid;
  meta.configuration = std::make_shared<const consensus::Configuration>(
      consensus::Configuration::Found(ensemble, {member}, {}));
  return replica::EncodeSnapshotMeta(meta);
}

absl::Status ForEachPiece(
    tree::StateMachine& state,
    absl::FunctionRef<absl::Status(absl::string_view)> take) {
  tree::Snapshot snapshot(state);
  for (std::string piece; snapshot.Next(kPieceBytes, piece); piece.clear()) {
    RETURN_IF_ERROR(take(piece));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Report> Import(storage::FileSystem& files,
                              const ImportOptions& options,
                              const ProgressCallback& progress) {
  Report report;
  ASSIGN_OR_RETURN(
      Database database,
      RecoverDatabase(files, options.directories, progress, report));
  ASSIGN_OR_RETURN(const std::unique_ptr<tree::StateMachine> state,
                   Convert(std::move(database), report.zxid, progress, report));
  // The file states its size first. Encoding twice saves a copy in memory.
  RETURN_IF_ERROR(ForEachPiece(*state, [&](absl::string_view piece) {
    report.size_bytes += piece.size();
    return progress("writing", 0, report.size_bytes);
  }));
  ASSIGN_OR_RETURN(
      const std::unique_ptr<replica::SavedSnapshotWriter> writer,
      replica::SavedSnapshotWriter::Begin(
          files, options.file,
          {.ensemble = options.ensemble,
           .zxid = report.zxid,
           .size_bytes = report.size_bytes,
           .meta = PlaceholderMeta(options.ensemble, report.zxid)}));
  uint64_t written = 0;
  const auto write = [&](absl::string_view piece) {
    RETURN_IF_ERROR(writer->Append(piece));
    written += piece.size();
    return progress("writing", written, report.size_bytes);
  };
  RETURN_IF_ERROR(ForEachPiece(*state, write));
  RETURN_IF_ERROR(writer->Finish());
  return report;
}

}  // namespace quorate::zookeeper::importer
