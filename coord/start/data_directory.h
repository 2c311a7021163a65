// DataDirectory: gathers the facts for PlanStart() from a member's files, and
// carries out its plans on them.

#ifndef QUORATE_COORD_START_DATA_DIRECTORY_H_
#define QUORATE_COORD_START_DATA_DIRECTORY_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/replica/recovery.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"
#include "coord/start/plan/start_plan.h"
#include "coord/storage/member_storage.h"

namespace quorate::start {

struct LoadedData {
  StartPlan plan;  // the last one, which opened the data
  std::unique_ptr<storage::MemberStorage> storage;
  replica::Recovered recovered;
};

// Not thread-safe.
class DataDirectory {
 public:
  struct Options {
    std::string path;
    storage::LogOptions log = {};
    MemberId id = {};  // the flag --id; may be none
    std::optional<MemberId> certificate_id = {};
    bool founds_from_zookeeper = false;

    AskPeers ask_peers = {};
    std::function<uint64_t()> random_bits = {};
    std::function<void(absl::string_view)> on_phase = [](auto) {};
    // Receives the path of a new subdirectory removed-*.
    std::function<void(const std::string&)> on_removed = [](const auto&) {};
  };

  // `logger` must outlive this, and `files` the loaded data too.
  DataDirectory(storage::FileSystem& files, Options options,
                server::Logger& logger)
      : files_(files), options_(std::move(options)), logger_(logger) {}

  // The caller sets the flags and the restart in `facts`. Blocks while it asks
  // the peers. Returns the errors of MemberStorage and replica::Recover(), and
  // FailedPrecondition for another member's directory, for one that holds other
  // files, and for an empty member that can neither found nor join.
  absl::StatusOr<LoadedData> Load(StartFacts facts);

 private:
  absl::Status ReadStoredState(StartFacts& facts);
  void AskToRejoin(const Question& question, StartFacts& facts);
  void AskAboutDamage(const absl::Status& damage, const Question& question,
                      StartFacts& facts);
  absl::Status SetDamageAside(StartFacts& facts);
  absl::Status TakeNewId(const StartFacts& facts);
  absl::Status Format(const consensus::Options& core);
  absl::StatusOr<LoadedData> Open(const StartPlan& plan);
  absl::StatusOr<replica::Recovered> Recover(storage::OpenedStorage& opened);

  storage::FileSystem& files_;
  const Options options_;
  server::Logger& logger_;
};

}  // namespace quorate::start

#endif  // QUORATE_COORD_START_DATA_DIRECTORY_H_
