#include "tests/faults/preload/lose_unsynced.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"
#include "tests/faults/preload/undo_format.h"
#include "tests/faults/preload/undo_notes.h"

namespace quorate::faults {
namespace {

using storage::kSectorBytes;
using storage::SystemError;

uint64_t InodeAt(const std::string& path) {
  struct stat found = {};
  return lstat(path.c_str(), &found) == 0 ? found.st_ino : 0;
}

// The directory and all that is in it, by inode.
std::map<uint64_t, std::string> Paths(const std::string& directory) {
  std::map<uint64_t, std::string> paths = {{InodeAt(directory), directory}};
  std::error_code error;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(directory, error)) {
    paths[InodeAt(entry.path())] = entry.path();
  }
  return paths;
}

// Whether the disk has lost one thing or another.
class Chance {
 public:
  explicit Chance(uint64_t seed) : random_(seed) {
    constexpr uint64_t kShares[] = {1'000'000, 100'000, 500'000, 900'000};
    per_million_ = kShares[seed % 4];
  }
  bool IsLost() { return random_.Chance(per_million_); }

 private:
  SeededRandom random_;
  uint64_t per_million_;
};

class Undoer {
 public:
  Undoer(const std::string& control_path, const UndoNotes& notes, uint64_t seed)
      : control_path_(control_path), notes_(notes), chance_(seed) {}

  absl::StatusOr<Loss> Run() {
    paths_ = Paths(notes_.directory);
    absl::Status status;
    for (auto note = notes_.notes.rbegin();
         note != notes_.notes.rend() && status.ok(); ++note) {
      if (IsName(note->record)) status = UndoName(*note);
    }
    paths_ = Paths(notes_.directory);
    for (auto note = notes_.notes.rbegin();
         note != notes_.notes.rend() && status.ok(); ++note) {
      if (!IsName(note->record)) status = UndoData(*note);
    }
    if (!status.ok()) return status;
    return loss_;
  }

 private:
  // Of a file, as the disk has it for certain, or by chance.
  struct Settled {
    std::vector<bool> sectors;
    uint64_t end = 0;  // behind the last byte
  };

  static bool IsName(const UndoRecord& record) {
    return record.kind == UndoKind::kCreate ||
           record.kind == UndoKind::kRename || record.kind == UndoKind::kRemove;
  }

  // File systems keep the changes to a directory in order: the newest are lost.
  absl::Status UndoName(const UndoNote& note) {
    const uint64_t inode = note.record.inode;
    if (settled_directories_.contains(inode)) return absl::OkStatus();
    const auto directory = paths_.find(inode);
    if (directory == paths_.end()) return absl::OkStatus();
    if (!note.may_be_lost || !chance_.IsLost()) {
      settled_directories_.insert(inode);
      return absl::OkStatus();
    }
    const std::string name =
        absl::StrCat(directory->second, "/", note.payload.c_str());
    const std::string kept =
        absl::StrCat(control_path_, kKeptInfix, note.record.kept);
    ++loss_.names;
    if (note.record.kind == UndoKind::kCreate) return Remove(name);
    // The process was killed before it did what it had written down.
    if (InodeAt(name) != 0) {
      --loss_.names;
      return absl::OkStatus();
    }
    if (note.record.kind == UndoKind::kRemove) return Move(kept, name);
    const std::string to = absl::StrCat(
        directory->second, "/",
        note.payload.c_str() + std::strlen(note.payload.c_str()) + 1);
    const absl::Status moved = Move(to, name);
    return moved.ok() && note.record.kept != 0 ? Move(kept, to) : moved;
  }

  absl::Status UndoData(const UndoNote& note) {
    const auto path = paths_.find(note.record.inode);
    if (path == paths_.end()) return absl::OkStatus();
    Settled& settled = settled_[note.record.inode];
    const int fd = open(path->second.c_str(), O_RDWR | O_CLOEXEC);
    // The file was deleted, and a new directory has its inode.
    if (fd < 0 && errno == EISDIR) return absl::OkStatus();
    if (fd < 0) return SystemError("open", path->second, errno);
    errno = 0;
    const bool is_done = note.record.kind == UndoKind::kGrow
                             ? UndoGrowth(fd, note, settled)
                             : UndoWrite(fd, note, settled);
    const int error = errno;
    close(fd);
    return is_done ? absl::OkStatus()
                   : SystemError("undo", path->second, error);
  }

  bool UndoGrowth(int fd, const UndoNote& note, Settled& settled) {
    const UndoRecord& record = note.record;
    if (!note.may_be_lost || !chance_.IsLost()) {
      settled.end = std::max(settled.end, record.old_size + record.length);
    }
    return CutBack(fd, record, settled);
  }

  // Part by part, as the sectors divide it.
  bool UndoWrite(int fd, const UndoNote& note, Settled& settled) {
    const UndoRecord& record = note.record;
    const uint64_t end = record.offset + record.length;
    const uint64_t sectors = (end + kSectorBytes - 1) / kSectorBytes;
    if (settled.sectors.size() < sectors) settled.sectors.resize(sectors);
    for (uint64_t at = record.offset; at < end;) {
      const uint64_t sector = at / kSectorBytes;
      const uint64_t next = std::min(end, (sector + 1) * kSectorBytes);
      if (settled.sectors[sector]) {
        // A newer write of it has reached the disk, and this one with it.
      } else if (!note.may_be_lost || !chance_.IsLost()) {
        settled.sectors[sector] = true;
        settled.end = std::max(settled.end, next);
      } else {
        std::string old(next - at, '\0');
        const uint64_t from = at - record.offset;
        if (from < note.payload.size()) {
          note.payload.copy(old.data(), old.size(), from);
        }
        if (pwrite(fd, old.data(), old.size(), static_cast<off_t>(at)) !=
            static_cast<ssize_t>(old.size())) {
          return false;
        }
        ++loss_.sectors;
      }
      at = next;
    }
    return CutBack(fd, record, settled);
  }

  // The file was shorter before, and nothing behind its old end is left.
  static bool CutBack(int fd, const UndoRecord& record,
                      const Settled& settled) {
    struct stat found = {};
    if (settled.end > record.old_size) return true;
    if (fstat(fd, &found) != 0) return false;
    const auto old_size = static_cast<off_t>(record.old_size);
    return found.st_size <= old_size || ftruncate(fd, old_size) == 0;
  }

  static absl::Status Remove(const std::string& path) {
    if (unlink(path.c_str()) == 0 || errno == ENOENT) return absl::OkStatus();
    return SystemError("unlink", path, errno);
  }

  static absl::Status Move(const std::string& from, const std::string& to) {
    if (std::rename(from.c_str(), to.c_str()) == 0) return absl::OkStatus();
    return SystemError("rename", from, errno);
  }

  const std::string& control_path_;
  const UndoNotes& notes_;
  Chance chance_;
  Loss loss_;
  std::map<uint64_t, std::string> paths_;
  std::set<uint64_t> settled_directories_;
  std::map<uint64_t, Settled> settled_;  // by inode
};

}  // namespace

absl::StatusOr<Loss> LoseUnsynced(const std::string& control_path,
                                  uint64_t seed) {
  const std::string path = absl::StrCat(control_path, kUndoSuffix);
  const absl::StatusOr<UndoNotes> notes = ReadUndoNotes(path);
  if (!notes.ok()) return notes.status();
  const absl::StatusOr<Loss> loss = Undoer(control_path, *notes, seed).Run();
  if (!loss.ok()) return loss.status();
  const absl::Status forgotten = ForgetUnsynced(control_path);
  if (!forgotten.ok()) return forgotten;
  return loss;
}

absl::Status ForgetUnsynced(const std::string& control_path) {
  const std::filesystem::path control(control_path);
  const std::string undo =
      absl::StrCat(control.filename().string(), kUndoSuffix);
  const std::string kept =
      absl::StrCat(control.filename().string(), kKeptInfix);
  std::error_code error;
  for (const auto& entry :
       std::filesystem::directory_iterator(control.parent_path(), error)) {
    const std::string name = entry.path().filename();
    if (name != undo && !absl::StartsWith(name, kept)) continue;
    if (unlink(entry.path().c_str()) != 0) {
      return SystemError("unlink", entry.path().string(), errno);
    }
  }
  if (!error) return absl::OkStatus();
  return SystemError("opendir", control.parent_path().string(), error.value());
}

}  // namespace quorate::faults
