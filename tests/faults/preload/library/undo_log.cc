#include "tests/faults/preload/library/undo_log.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <iterator>

#include "tests/faults/preload/library/next.h"
#include "tests/faults/preload/library/settings.h"
#include "tests/faults/preload/undo_format.h"

namespace quorate::faults {
namespace {

constexpr uint64_t kNone = ~uint64_t{0};
// What is not needed any more is given back to the disk in pieces of this.
constexpr uint64_t kPunchBytes = 4 << 20;

// A file or directory of which something is not durable.
struct Dirty {
  uint64_t inode;
  uint64_t first;  // a position at or before its first record that counts
  uint64_t last;   // position of its last record
  bool failed;     // a sync of it has: it is so for ever
};

struct State {
  int fd = -1;
  uint64_t start = kFirstUndoRecord;
  uint64_t end = kFirstUndoRecord;
  uint64_t kept = 0;  // files were kept under the numbers up to this
  Dirty dirty[4096] = {};
  size_t dirty_count = 0;
  uint64_t under_way[256] = {};  // positions of changes; 0: a free slot
  int syncs_under_way = 0;
};

constinit State state;  // guarded by mutex
constinit pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

class Lock {
 public:
  Lock() { pthread_mutex_lock(&mutex); }
  ~Lock() { pthread_mutex_unlock(&mutex); }
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;
};

[[noreturn]] void GiveUp(const char* what) {
  dprintf(STDERR_FILENO, "libfaulty.so: notes for %s: %s: %s\n",
          TheSettings().directory, what, std::strerror(errno));
  _exit(126);
}

void KeptPath(uint64_t number, char (&path)[PATH_MAX]) {
  std::snprintf(path, PATH_MAX, "%s%s%llu", TheSettings().control_path,
                kKeptInfix, static_cast<unsigned long long>(number));
}

uint64_t FirstUnderWay() {
  uint64_t first = kNone;
  for (const uint64_t position : state.under_way) {
    if (position != 0) first = std::min(first, position);
  }
  return first;
}

Dirty* FindDirty(uint64_t inode) {
  for (size_t i = 0; i < state.dirty_count; ++i) {
    if (state.dirty[i].inode == inode) return &state.dirty[i];
  }
  return nullptr;
}

void Forget(Dirty* dirty) {
  if (dirty != nullptr) *dirty = state.dirty[--state.dirty_count];
}

// What a record means for what is not durable.
void Observe(const UndoRecord& record, uint64_t position) {
  state.kept = std::max(state.kept, record.kept);
  Dirty* dirty = FindDirty(record.inode);
  if (record.kind == UndoKind::kSyncFailed) {
    if (dirty != nullptr) dirty->failed = true;
    return;
  }
  if (record.kind == UndoKind::kSynced) {
    if (dirty == nullptr || dirty->failed) return;
    if (dirty->last < record.offset) return Forget(dirty);
    dirty->first = std::max(dirty->first, record.offset);
    return;
  }
  if (dirty == nullptr) {
    if (state.dirty_count == std::size(state.dirty)) GiveUp("too many files");
    dirty = &state.dirty[state.dirty_count++];
    *dirty = {record.inode, position, position, false};
  }
  dirty->last = position;
  // The data of a file without a name is nobody's, and a new file's inode may
  // have been another's.
  if (record.file != 0) Forget(FindDirty(record.file));
}

void WriteHeader() {
  UndoHeader header = {};
  header.start = state.start;
  std::strcpy(header.directory, TheSettings().directory);
  if (QUORATE_NEXT(pwrite)(state.fd, &header, sizeof(header), 0) !=
      sizeof(header)) {
    GiveUp("pwrite");
  }
}

// Begins anew if nothing is left to undo, and nobody holds a position.
void MaybeReset() {
  if (state.dirty_count != 0 || state.syncs_under_way != 0 ||
      state.end == kFirstUndoRecord || FirstUnderWay() != kNone) {
    return;
  }
  if (ftruncate(state.fd, kFirstUndoRecord) != 0) GiveUp("ftruncate");
  state.end = kFirstUndoRecord;
  if (state.start != kFirstUndoRecord) {
    state.start = kFirstUndoRecord;
    WriteHeader();
  }
  for (; state.kept > 0; --state.kept) {
    char path[PATH_MAX];
    KeptPath(state.kept, path);
    QUORATE_NEXT(unlink)(path);
  }
}

// A directory that was wiped has nothing to do with the notes.
bool IsEmpty(const char* path) {
  DIR* const directory = opendir(path);
  if (directory == nullptr) return true;
  int entries = 0;
  while (entries < 3 && readdir(directory) != nullptr) ++entries;
  closedir(directory);
  return entries < 3;  // "." and ".."
}

// Takes up the notes of the process before: what it has not synced is no safer
// for a restart.
void Open() {
  char path[PATH_MAX];
  std::snprintf(path, PATH_MAX, "%s%s", TheSettings().control_path,
                kUndoSuffix);
  state.fd = QUORATE_NEXT(open)(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (state.fd < 0) GiveUp("open");
  UndoHeader header = {};
  if (pread(state.fd, &header, sizeof(header), 0) == sizeof(header)) {
    state.start = state.end = header.start;
  }
  struct stat found = {};
  if (fstat(state.fd, &found) != 0) GiveUp("fstat");
  UndoRecord record = {};
  while (pread(state.fd, &record, sizeof(record),
               static_cast<off_t>(state.end)) == sizeof(record) &&
         EndOf(state.end, record) <= static_cast<uint64_t>(found.st_size)) {
    Observe(record, state.end);
    state.end = EndOf(state.end, record);
  }
  if (IsEmpty(TheSettings().directory)) state.dirty_count = 0;
  WriteHeader();
  MaybeReset();
}

void OpenOnce() {
  static constinit pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, Open);
}

void Append(const UndoRecord& record, const void* payload) {
  const uint64_t zero = 0;
  const size_t padding = static_cast<size_t>(EndOf(0, record) - sizeof(record) -
                                             record.payload_bytes);
  const iovec parts[] = {
      {const_cast<UndoRecord*>(&record), sizeof(record)},
      {const_cast<void*>(payload), static_cast<size_t>(record.payload_bytes)},
      {const_cast<uint64_t*>(&zero), padding}};
  const uint64_t end = EndOf(state.end, record);
  if (pwritev(state.fd, parts, 3, static_cast<off_t>(state.end)) !=
      static_cast<ssize_t>(end - state.end)) {
    GiveUp("pwritev");
  }
  Observe(record, state.end);
  state.end = end;
}

size_t Begin(uint64_t position) {
  for (size_t slot = 0; slot < std::size(state.under_way); ++slot) {
    if (state.under_way[slot] != 0) continue;
    state.under_way[slot] = position;
    return slot;
  }
  GiveUp("too many writes at once");
}

bool IsZero(const char* data, size_t size) {
  return size == 0 ||
         (data[0] == 0 && std::memcmp(data, data + 1, size - 1) == 0);
}

// Notes are given back to the disk once no file needs them.
void Trim() {
  uint64_t first = std::min(state.end, FirstUnderWay());
  for (size_t i = 0; i < state.dirty_count; ++i) {
    first = std::min(first, state.dirty[i].first);
  }
  if (first < state.start + kPunchBytes) return;
  // A record is never cut: `first` is where one begins.
  state.start = first;
  WriteHeader();
  fallocate(state.fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
            kFirstUndoRecord, static_cast<off_t>(first - kFirstUndoRecord));
}

// Writes down what a piece of a file is now. Pieces of zeros, as a log that is
// filled with them beforehand, take no room.
void NotePiece(int fd, const UndoRecord& write) {
  char old[32 << 10];
  UndoRecord record = write;
  ssize_t got = 0;
  if (record.offset < record.old_size) {
    got = pread(fd, old, static_cast<size_t>(record.length),
                static_cast<off_t>(record.offset));
    if (got < 0) GiveUp("pread");
  }
  if (!IsZero(old, static_cast<size_t>(got))) {
    record.payload_bytes = static_cast<uint64_t>(got);
  }
  Append(record, old);
}

}  // namespace

Change::~Change() {
  const Lock lock;
  state.under_way[slot_] = 0;
}

Change BeforeWrite(int fd, uint64_t inode, uint64_t offset, uint64_t length,
                   uint64_t old_size) {
  constexpr uint64_t kPiece = 32 << 10;
  OpenOnce();
  const Lock lock;
  const size_t slot = Begin(state.end);
  UndoRecord record = {.kind = UndoKind::kWrite, .inode = inode};
  record.old_size = old_size;
  const uint64_t end = offset + length;
  while (offset < end) {
    // What is behind the old end was nothing: one record tells.
    const uint64_t piece =
        offset < old_size ? std::min(kPiece, std::min(end, old_size) - offset)
                          : end - offset;
    record.offset = offset;
    record.length = piece;
    NotePiece(fd, record);
    offset += piece;
  }
  return Change(slot);
}

Change BeforeGrowth(uint64_t inode, uint64_t length, uint64_t old_size) {
  OpenOnce();
  const Lock lock;
  const size_t slot = Begin(state.end);
  UndoRecord record = {.kind = UndoKind::kGrow, .inode = inode};
  record.length = length;
  record.old_size = old_size;
  Append(record, nullptr);
  return Change(slot);
}

Change BeforeNameChange(UndoKind kind, uint64_t directory, uint64_t file,
                        const char* path, const char* names, size_t size) {
  OpenOnce();
  const Lock lock;
  const size_t slot = Begin(state.end);
  UndoRecord record = {.kind = kind, .payload_bytes = size, .inode = directory};
  record.file = file;
  if (file != 0) record.kept = state.kept + 1;
  Append(record, names);
  if (file != 0) {
    char kept[PATH_MAX];
    KeptPath(record.kept, kept);
    if (link(path, kept) != 0) GiveUp("link");
  }
  return Change(slot);
}

void AfterCreate(uint64_t directory, uint64_t file, const char* name) {
  OpenOnce();
  const Lock lock;
  UndoRecord record = {.kind = UndoKind::kCreate,
                       .payload_bytes = std::strlen(name) + 1,
                       .inode = directory};
  record.file = file;
  Append(record, name);
}

uint64_t SyncBegins() {
  OpenOnce();
  const Lock lock;
  ++state.syncs_under_way;
  return std::min(state.end, FirstUnderWay());
}

void SyncEnded(uint64_t inode, uint64_t begin, bool is_good) {
  const Lock lock;
  --state.syncs_under_way;
  if (FindDirty(inode) == nullptr) return;
  UndoRecord record = {
      .kind = is_good ? UndoKind::kSynced : UndoKind::kSyncFailed,
      .inode = inode};
  record.offset = begin;
  Append(record, nullptr);
  MaybeReset();
  Trim();
}

}  // namespace quorate::faults
