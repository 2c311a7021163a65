// InputFile: reads one of ZooKeeper's files from front to back, and
// decompresses it if its name ends in ".gz" or ".snappy".
//
// Not thread-safe. Errors are those of coord/runtime/storage_error.h and of the
// progress callback.

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_INPUT_FILE_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_INPUT_FILE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"
#include "coord/zookeeper/import/report.h"

struct z_stream_s;

namespace quorate::zookeeper::importer {

// The largest znode or txn that is read, so that a damaged length cannot fill
// the memory. ZooKeeper's default limit is 1 MiB.
inline constexpr size_t kMaxRecordBytes = size_t{128} << 20;

// Continues an Adler-32 checksum, which starts at 1.
uint32_t Adler32(uint32_t checksum, absl::string_view bytes);

class InputFile {
 public:
  // `files` and `progress` must outlive the result.
  static absl::StatusOr<std::unique_ptr<InputFile>> Open(
      storage::FileSystem& files, const std::string& path,
      const ProgressCallback& progress);
  InputFile(const InputFile&) = delete;
  InputFile& operator=(const InputFile&) = delete;
  ~InputFile();

  // Returns at least `size` of the next bytes, or all that are left. They stay
  // valid until the next Peek(). A compressed file that was cut off just ends.
  absl::StatusOr<absl::string_view> Peek(size_t size);
  // Consumes bytes that Peek() has returned.
  void Skip(size_t size);

  const std::string& path() const { return path_; }
  // The number and the Adler-32 of the consumed bytes.
  uint64_t offset() const { return offset_; }
  uint32_t checksum() const { return checksum_; }

  // Returns an error that names the file and the current offset.
  absl::Status Damaged(absl::string_view detail) const;

 private:
  InputFile(std::string path, const ProgressCallback& progress);

  // Reads `size` bytes as they are stored, or fewer at the end of the file.
  absl::StatusOr<std::string> ReadStored(size_t size);
  // Each of these appends some bytes to buffer_ or sets ended_.
  absl::Status FillPlain();
  absl::Status FillFromGzip();
  absl::Status FillFromSnappy();

  const std::string path_;
  const std::string activity_;
  const ProgressCallback& progress_;
  absl::Status (InputFile::*fill_)() = &InputFile::FillPlain;
  std::unique_ptr<storage::File> file_;
  uint64_t stored_size_ = 0;
  uint64_t stored_offset_ = 0;
  std::unique_ptr<z_stream_s> gzip_;
  std::string gzip_input_;
  std::string buffer_;
  size_t consumed_ = 0;  // of buffer_
  bool ended_ = false;
  uint64_t offset_ = 0;
  uint32_t checksum_ = 1;
};

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_INPUT_FILE_H_
