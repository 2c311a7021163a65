#include "tools/cluster/restore_file.h"

#include <cstddef>
#include <cstdint>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/offline/restore.h"
#include "coord/offline/saved_snapshot.h"
#include "coord/replica/record_codec.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/random_bits.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/console.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

// Of the first segment, which holds nothing but a mark; later ones are as
// coordd is told.
constexpr uint64_t kSegmentBytes = 4 << 20;

}  // namespace

EnsembleId DrawEnsembleId() {
  return {.high = server::RandomBits(), .low = server::RandomBits()};
}

absl::StatusOr<Restored> RestoreFile(const Console& console,
                                     const RestoreOrder& order) {
  const std::unique_ptr<storage::FileSystem> files =
      storage::MakePosixFileSystem();
  const absl::StatusOr<std::unique_ptr<replica::SavedSnapshotReader>> reader =
      replica::SavedSnapshotReader::Open(*files, order.file);
  if (!reader.ok()) return AsLocal(reader.status());
  const replica::SavedSnapshotInfo& info = (*reader)->info();
  const absl::StatusOr<consensus::SnapshotMeta> meta =
      replica::DecodeSnapshotMeta(info.zxid, info.size_bytes, info.meta);
  if (!meta.ok()) return AsLocal(meta.status());
  replica::RestorePlan plan;
  plan.member = {.id = {order.id}, .incarnation = {server::RandomBits()}};
  plan.address = order.address;
  plan.ensemble = DrawEnsembleId();
  plan.parent = info.ensemble;
  if (meta->configuration != nullptr) {
    plan.limits = meta->configuration->limits();
    plan.original = meta->configuration;
  }
  if (order.require_tls) plan.limits.require_tls = *order.require_tls;
  plan.zxid = info.zxid;
  plan.size_bytes = info.size_bytes;
  plan.log.segment_bytes = kSegmentBytes;
  Progress progress(console, "restoring");
  const absl::Status status = replica::RestoreMember(
      *files, order.directory, plan,
      [&](size_t max_bytes) { return (*reader)->Read(max_bytes); },
      [&](uint64_t done, uint64_t all) {
        progress.Update(absl::StrCat("restoring: ", FormatBytes(done), " of ",
                                     FormatBytes(all)));
      });
  if (!status.ok()) return AsLocal(status);
  return Restored{.ensemble = plan.ensemble,
                  .parent = plan.parent,
                  .zxid = plan.zxid,
                  .takes_over = plan.TakesOver()};
}

}  // namespace quorate::tools
