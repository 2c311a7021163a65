#include "coord/zookeeper/import/import.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/offline/restore.h"
#include "coord/offline/saved_state.h"
#include "coord/replica/record_codec.h"
#include "coord/tree/state_machine.h"
#include "coord/zookeeper/import/convert.h"

namespace quorate::zookeeper::importer {
namespace {

// A saved snapshot needs a configuration. A restore takes its limits, and sees
// from the address that the sessions may be resumed.
std::string PlaceholderMeta(const ImportOptions& options, Zxid zxid) {
  consensus::Member member;
  member.id = {1};
  member.incarnation = {1};
  member.address = replica::kImportedAddress;
  member.voter = true;
  consensus::SnapshotMeta meta;
  meta.zxid = meta.configuration_zxid = zxid;
  meta.configuration = std::make_shared<const consensus::Configuration>(
      consensus::Configuration::Found(
          options.ensemble, {member},
          {.max_znode_bytes = static_cast<uint32_t>(options.max_znode_bytes)}));
  return replica::EncodeSnapshotMeta(meta);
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
                   Convert(std::move(database), report.zxid, progress, report,
                           options.max_znode_bytes));
  ASSIGN_OR_RETURN(
      const replica::SavedSnapshotInfo saved,
      replica::SaveState(files, options.file, *state,
                         {.ensemble = options.ensemble,
                          .zxid = report.zxid,
                          .meta = PlaceholderMeta(options, report.zxid)},
                         std::bind_front(progress, "writing")));
  report.size_bytes = saved.size_bytes;
  return report;
}

}  // namespace quorate::zookeeper::importer
