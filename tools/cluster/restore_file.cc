#include "tools/cluster/restore_file.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/offline/restore.h"
#include "coord/offline/saved_snapshot.h"
#include "coord/replica/record_codec.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/random_bits.h"
#include "coord/tree/snapshot/snapshot.h"
#include "coord/tree/state_machine.h"
#include "tools/cluster/replace_check.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/console.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

// Of the first segment, which holds nothing but a mark; later ones are as
// coordd is told.
constexpr uint64_t kSegmentBytes = 4 << 20;

replica::RestorePlan PlanFor(const RestoreOrder& order,
                             consensus::ConfigurationPtr original) {
  replica::RestorePlan plan;
  plan.member = {.id = {order.id}, .incarnation = {server::RandomBits()}};
  plan.address = order.address;
  plan.ensemble = DrawEnsembleId();
  if (original != nullptr) plan.limits = original->limits();
  if (order.require_tls) plan.limits.require_tls = *order.require_tls;
  plan.log.segment_bytes = kSegmentBytes;
  plan.original = std::move(original);
  plan.drill = order.ask == nullptr;
  return plan;
}

}  // namespace

void WarnIfMinVotersLowered(const Console& console, uint32_t before) {
  if (before <= 1) return;
  console.Warn(
      absl::StrCat("min_voters was lowered from ", before,
                   " to 1, because the new ensemble has one voter. Once it has "
                   "grown, run: quorate member limits --set min_voters=",
                   before));
}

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
  replica::RestorePlan plan = PlanFor(order, meta->configuration);
  plan.parent = info.ensemble;
  plan.zxid = info.zxid;
  plan.size_bytes = info.size_bytes;
  if (plan.TakesOver()) {
    RETURN_IF_ERROR(CheckMayReplace(
        *plan.original, order.ask,
        {.outcome = "not restored",
         .instead = "A machine that has lost its data needs no backup: start "
                    "it with an empty directory, and it heals by itself. To "
                    "practise a restore, pass --drill"}));
  }
  std::optional<Progress> progress(std::in_place, console, "restoring");
  const absl::Status status = replica::RestoreMember(
      *files, order.directory, plan,
      [&](size_t max_bytes) { return (*reader)->Read(max_bytes); },
      [&](uint64_t done, uint64_t all) {
        progress->Update(absl::StrCat("restoring: ", FormatBytes(done), " of ",
                                      FormatBytes(all)));
      });
  progress.reset();
  if (!status.ok()) return AsLocal(status);
  WarnIfMinVotersLowered(console, plan.limits.min_voters);
  return Restored{.ensemble = plan.ensemble,
                  .parent = plan.parent,
                  .zxid = plan.zxid,
                  .takes_over = plan.TakesOver(),
                  .keeps_sessions = !plan.MayLackWrites()};
}

absl::StatusOr<EnsembleId> FoundWithEmptyTree(const RestoreOrder& order) {
  replica::RestorePlan plan = PlanFor(order, nullptr);
  plan.parent = DrawEnsembleId();
  plan.zxid = consensus::Zxid(1, 0);
  tree::StateMachine state;
  RETURN_IF_ERROR(state.Skip(plan.zxid));
  std::string content;
  for (tree::Snapshot snapshot(state); snapshot.Next(kSegmentBytes, content);) {
  }
  plan.size_bytes = content.size();
  RETURN_IF_ERROR(AsLocal(replica::RestoreMember(
      *storage::MakePosixFileSystem(), order.directory, plan,
      [&](size_t) { return std::exchange(content, ""); }, nullptr)));
  return plan.ensemble;
}

}  // namespace quorate::tools
