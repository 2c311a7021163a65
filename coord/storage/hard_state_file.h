// HardStateFile: the little that must never go back, such as the vote.
//
// Two slots of one sector each take turns, so that a write is one sector in
// place and one fdatasync: it happens whole or not at all, and never touches
// the state before it. Both slots are always valid; any other is damage.
//
// The file remembers which file and directory it was written in. If it is found
// elsewhere, somebody has copied the directory, and the copy is refused: it
// could vote twice (rule 4). A copy of the whole disk cannot be told. Only a
// rescue may take a copy: in the ensemble that it mints nobody knows another.
//
// Not thread-safe.

#ifndef QUORATE_COORD_STORAGE_HARD_STATE_FILE_H_
#define QUORATE_COORD_STORAGE_HARD_STATE_FILE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/owner.h"

namespace quorate::storage {

inline constexpr size_t kMaxHardStateBytes = 400;

// What the layer above wants kept. `ensemble` stands beside the opaque bytes
// because every file carries it; none until the member belongs to one.
struct HardState {
  EnsembleId ensemble;
  std::string bytes;

  bool operator==(const HardState&) const = default;
};

// Whether a copy may be opened. Whatever is written to one, it stays a copy
// until it is rescued.
enum class Copies : uint8_t { kRefused, kTakenForRescue };

// One valid slot of the file.
struct HardStateSlot {
  uint64_t sequence = 0;  // grows by one with each write
  MemberKey member;
  HardState state;
  // The ensemble that the member belonged to before it was rescued; none: it
  // never was.
  EnsembleId parent = {};
  FileIdentity directory;  // where it was written
  FileIdentity file;
};

// True if `found` is the file that was recorded as `written`. Birth times count
// only if both are known: a file system may begin or cease to report them.
bool IsSameFile(const FileIdentity& written, const FileIdentity& found);

// The content of a new file that holds `slot`, with its sequence started again.
std::string EncodeHardStateFile(HardStateSlot slot);

// Reads the newer slot; for inspection. kUnused: no file. kDamaged, kVersion.
absl::StatusOr<HardStateSlot> ReadHardState(FileSystem& files,
                                            absl::string_view directory);

class HardStateFile {
 public:
  // Makes the file, durably and whole or not at all. kMisuse: too long.
  static absl::Status Create(FileSystem& files, absl::string_view directory,
                             MemberKey member, const HardState& state);

  // As ReadHardState(), and kCopied. `files` must outlive the result.
  static absl::StatusOr<std::unique_ptr<HardStateFile>> Open(
      FileSystem& files, absl::string_view directory,
      Copies copies = Copies::kRefused);

  MemberKey member() const { return slot_.member; }
  const HardState& state() const { return slot_.state; }
  EnsembleId parent() const { return slot_.parent; }
  bool is_copy() const {
    return !IsSameFile(slot_.directory, directory_) ||
           !IsSameFile(slot_.file, identity_);
  }
  Owner owner() const {
    return {slot_.state.ensemble, slot_.member, !slot_.parent.IsNone()};
  }

  // Whether Write() would refuse `state` with kMisuse.
  absl::Status Check(const HardState& state, bool has_data = true) const;

  // Makes `state` durable with one sync. kMisuse: too long, or of another
  // ensemble than before, though the member `has_data` of that. kDiskFull:
  // refused before the sync, the old state stands. After any other error every
  // later call returns the same, unless `state` was the stored one already.
  absl::Status Write(const HardState& state, bool has_data = true);

  // The same for a member that is rescued: `state` is of a fresh ensemble, and
  // the one before becomes its parent, in the same write. A copy is none from
  // then on. kMisuse: there is no ensemble before, or it is no other one; and
  // as Write().
  absl::Status Rescue(const HardState& state);

 private:
  HardStateFile(std::unique_ptr<File> file, HardStateSlot slot,
                FileIdentity directory, FileIdentity identity)
      : file_(std::move(file)),
        slot_(std::move(slot)),
        directory_(directory),
        identity_(identity) {}

  absl::Status WriteSlot(const HardStateSlot& slot);
  // Writes the slot behind the newer one.
  absl::Status WriteNext(HardStateSlot slot);

  std::unique_ptr<File> file_;
  HardStateSlot slot_;  // the newer one
  // Where the file is, whatever the slot says.
  const FileIdentity directory_;
  const FileIdentity identity_;
  absl::Status broken_;
};

}  // namespace quorate::storage

#endif  // QUORATE_COORD_STORAGE_HARD_STATE_FILE_H_
