// Restore: makes a member of a new ensemble out of a saved snapshot.
//
// For when an ensemble is lost as a whole, or a copy of its state is wanted
// elsewhere. The member is the only voter of an ensemble with a fresh id that
// names the old one as its parent (rule 23): members and clients of the old one
// refuse it, and clients must be told to follow. Others join it as learners. No
// client can resume its session, unless the snapshot was made from ZooKeeper's
// files.
//
// Offline: the directory must be in no one's use. May take as long as reading
// and writing the snapshot does.

#ifndef QUORATE_COORD_OFFLINE_RESTORE_H_
#define QUORATE_COORD_OFFLINE_RESTORE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/limits.h"
#include "coord/replica/recovery.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/member_storage.h"

namespace quorate::replica {

// The address of the only member in a snapshot that was made from ZooKeeper's
// files. Released files are recognised by it, so it must not change.
inline constexpr char kImportedAddress[] = "imported-from-zookeeper:2181";

struct RestorePlan {
  MemberKey member;          // with a freshly drawn incarnation
  std::string address;       // where its peers and clients will reach it
  EnsembleId ensemble;       // 128 random bits drawn for this call
  EnsembleId parent;         // the ensemble that the snapshot is of
  consensus::Limits limits;  // min_voters counts as 1
  consensus::Zxid zxid;      // of the snapshot
  uint64_t size_bytes = 0;   // of its content
  storage::LogOptions log;
  // The snapshot's configuration; may be null. See TakesOver().
  consensus::ConfigurationPtr original = nullptr;
  bool drill = false;

  // Whether `address` is one of the original's, and this is no drill. The
  // restored ensemble then replaces the original, whose members stop when they
  // reach this one. Otherwise it is an unrelated copy; see consensus::Drill.
  bool TakesOver() const;
  // Whether the snapshot is of an ensemble that may have gone on afterwards.
  // ZooKeeper's files are imported only once it has stopped.
  bool MayLackWrites() const;
};

// A file of this name in a founder's directory lets it found an ensemble from
// ZooKeeper's data. It is lost with the disk, so old data never comes back.
inline constexpr char kFoundingOrderName[] = "found-from-zookeeper";

// The next bytes of the content, at most so many; "" at its end.
using ContentSource =
    std::function<absl::StatusOr<std::string>(size_t max_bytes)>;

// Makes `directory`, which is empty or missing (its parent must be there) or in
// which restoring was interrupted, the member's. The content is read once,
// loaded and checked, and the copy read back, before the member can be started.
//
// InvalidArgument: the plan makes no sense, or the content is no snapshot.
// DataLoss: the content is not the snapshot that the plan says, or damaged.
// Unimplemented: a newer program wrote it. FailedPrecondition: the directory is
// not empty. An error of the source or of storage. After any error nothing is
// left that could be started.
absl::Status RestoreMember(storage::FileSystem& files,
                           absl::string_view directory, const RestorePlan& plan,
                           const ContentSource& content,
                           const LoadProgress& progress);

// Founds an ensemble in the storage of the founder with the newest copy of
// earlier data (consensus::Founding::agreed). `founder` is its hard state. An
// error leaves the directory as an unfinished restore.
absl::Status FoundFromCopy(storage::MemberStorage& storage,
                           const consensus::HardState& founder,
                           consensus::ConfigurationPtr configuration,
                           tree::StateMachine& state);

// Empties the directory if one of the two was interrupted in it.
absl::Status ClearUnfinishedRestore(storage::FileSystem& files,
                                    absl::string_view directory);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_OFFLINE_RESTORE_H_
