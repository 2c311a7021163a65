#include "tools/cluster/cluster_ensembles.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/ids.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/hex.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/hard_state_file.h"
#include "tools/cluster/cluster_file.h"

namespace quorate::tools {

std::map<EnsembleId, std::vector<uint64_t>> EnsemblesOf(
    const std::string& directory, const ClusterFile& cluster) {
  const std::unique_ptr<storage::FileSystem> files =
      storage::MakePosixFileSystem();
  std::map<EnsembleId, std::vector<uint64_t>> ensembles;
  for (const ClusterMember* member : cluster.Present()) {
    const auto slot = storage::ReadHardState(
        *files, MemberDataDirectory(directory, member->id));
    // One that was not founded yet, or has not joined, belongs to none.
    if (!slot.ok() || slot->state.ensemble.IsNone()) continue;
    ensembles[slot->state.ensemble].push_back(member->id);
  }
  return ensembles;
}

std::string EnsembleIn(const std::string& directory) {
  if (directory.empty()) return "";
  const auto all =
      EnsemblesOf(directory, LoadCluster(directory).value_or(ClusterFile()));
  return all.size() == 1 ? HexToBytes(ToString(all.begin()->first)) : "";
}

std::string DescribeSplit(const std::string& directory,
                          const ClusterFile& cluster) {
  const auto ensembles = EnsemblesOf(directory, cluster);
  if (ensembles.size() < 2) return "";
  const std::string each = absl::StrJoin(
      ensembles, "; ", [](std::string* out, const auto& ensemble) {
        absl::StrAppend(out, "ensemble ", ToString(ensemble.first), ": member ",
                        absl::StrJoin(ensemble.second, ", "));
      });
  return absl::StrCat(
      "the members of ", directory, " belong to different ensembles: ", each,
      ". Only one can stay: run quorate cluster down --dir ", directory,
      ", then move away the directories of the unwanted members (", directory,
      "/member-N)");
}

}  // namespace quorate::tools
