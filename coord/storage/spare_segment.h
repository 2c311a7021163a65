// SpareSegment: prepares the file of the next log segment ahead of time.
//
// A sync need not write metadata if the file was written before. The file of a
// segment that the log has given up is so already, and is used again. If there
// is none, a new one is allocated and filled with zeros. That is as much
// writing as the log itself does; in one go it would hold up the log's syncs,
// so it is done in pieces, in step with the log. For large frames the metadata
// costs less than the zeros, so only small ones count.
//
// Thread-safe: one thread prepares while the log's goes on writing, and has to
// wait for it only if it needs the file before it is ready.

#ifndef QUORATE_COORD_STORAGE_SPARE_SEGMENT_H_
#define QUORATE_COORD_STORAGE_SPARE_SEGMENT_H_

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/log_format.h"

namespace quorate::storage {

class SpareSegment {
 public:
  // `files` must outlive it.
  SpareSegment(FileSystem& files, absl::string_view directory,
               uint64_t segment_bytes);

  // Fills and syncs up to `max_bytes` more; does nothing if it is whole.
  // kDiskFull: what was prepared is given back, and a later call begins anew.
  // Any other error is final.
  absl::Status Prepare(uint64_t max_bytes);

  // Small frames take so much of the log's present segment. The next one is to
  // be whole when they fill half of it.
  void Follow(uint64_t small_frame_bytes);
  // It is as far as it has to be by now. Does not wait for a preparation under
  // way.
  bool IsPrepared() const { return prepared_ >= wanted_; }

  // The log has given up this segment, and Keep() may have its file.
  void Offer(const std::string& path, const SegmentHeader& header);
  // Keeps the file for the next spare segment: then its name is gone, durably.
  // False, with nothing done, if it was not offered, is not fit for that, or
  // one is kept already.
  absl::StatusOr<bool> Keep(const std::string& path);
  // The same for a file that has been renamed since it was offered.
  absl::StatusOr<bool> Keep(const std::string& path,
                            const std::string& offered_as);

  // Prepares what is missing, and gives the file, still under path(), to
  // `use`, which renames it. The next Prepare() begins anew. `stale_key` is for
  // the segment's header. The file has `size` bytes, at least the usual number.
  // If `use` returns NotFound, it is called again with a new file.
  absl::Status Use(uint64_t size,
                   absl::FunctionRef<absl::Status(std::unique_ptr<File> file,
                                                  uint64_t stale_key)>
                       use);
  const std::string& path() const { return path_; }

 private:
  // With mutex_ held.
  absl::Status Fill(uint64_t max_bytes);
  absl::Status WriteZerosUpTo(uint64_t goal);
  absl::Status Create();
  absl::Status TakeKept();
  absl::Status GiveBack(const absl::Status& cause);

  // 0: it was not offered.
  uint64_t TakeOffer(const std::string& path);

  FileSystem& files_;
  const std::string directory_;
  const std::string path_;
  const std::string kept_path_;
  const uint64_t segment_bytes_;
  // Of its own, as the log's thread must not wait for a preparation.
  std::mutex offered_mutex_;
  std::map<std::string, uint64_t> offered_;  // stale keys, by path
  std::atomic<uint64_t> wanted_;
  std::atomic<uint64_t> prepared_ = 0;  // filled and synced
  std::mutex mutex_;
  // The others are guarded by mutex_.
  std::unique_ptr<File> file_;
  uint64_t stale_key_ = 0;  // of file_
  uint64_t filled_ = 0;
  std::unique_ptr<File> kept_;
  uint64_t kept_key_ = 0;
};

}  // namespace quorate::storage

#endif  // QUORATE_COORD_STORAGE_SPARE_SEGMENT_H_
