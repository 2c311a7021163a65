// Volume: prepares a pod's data directory before its member starts.
//
// The chart's members only ever join. An ensemble begins here instead, on the
// first pod's volume, and only while there is no founding record.
//
// Blocks; not thread-safe.

#ifndef QUORATE_TOOLS_KUBERNETES_VOLUME_H_
#define QUORATE_TOOLS_KUBERNETES_VOLUME_H_

#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/base/ids.h"
#include "coord/runtime/file_system.h"
#include "tools/cluster/replace_check.h"
#include "tools/common/console.h"
#include "tools/kubernetes/release.h"
#include "tools/provision/ensemble.h"

namespace quorate::tools::kubernetes {

inline constexpr char kDataDirectory[] = "/data/coordd";

class Volume {
 public:
  struct Options {
    std::string directory;
    std::string snapshot = {};  // to found from; empty: an empty tree
    bool require_tls = false;
    AskMembers ask = {};
    // How long a volume with data waits for the API server.
    absl::Duration api_timeout = absl::Seconds(10);
  };

  // `console` and `release` must outlive it.
  Volume(const Console& console, Release& release, Options options);

  // Returns OK once the member may start, and otherwise what it waits for. It
  // can be repeated, also after a crash at any point.
  absl::Status Prepare();

 private:
  absl::Status FollowRecord(const std::optional<FoundingRecord>& record);
  bool MayStartWithoutRecord();
  // Keeps the member from starting until the record allows it, also if the pod
  // restarts while the API server is away.
  absl::Status Hold();
  bool HasDamagedState();
  // Returns "" if the directory belongs to no ensemble.
  absl::StatusOr<std::string> ReadEnsemble();
  absl::StatusOr<Answers> AskOtherPods();
  absl::Status Found();
  absl::StatusOr<EnsembleId> MakeFirstMember(const std::string& directory);
  absl::Status Rescue(FoundingRecord record);
  absl::Status Rename(const std::string& from, const std::string& to);

  const Console& console_;
  Release& release_;
  const Options options_;
  const std::unique_ptr<storage::FileSystem> files_;
  const std::string hold_path_;
  const absl::Time api_deadline_;
};

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_VOLUME_H_
