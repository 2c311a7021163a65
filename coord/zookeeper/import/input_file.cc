#include "coord/zookeeper/import/input_file.h"

#include <snappy.h>
#include <zlib.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/base/check.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/storage_error.h"
#include "coord/zookeeper/protocol/jute.h"

namespace quorate::zookeeper::importer {
namespace {

constexpr size_t kPieceBytes = size_t{64} << 10;
// Makes zlib expect a gzip header.
constexpr int kGzipWindowBits = 16 + MAX_WBITS;
// The stream of snappy-java: this magic and two versions, then blocks that each
// follow their length. A block holds 32 KiB unless configured otherwise.
constexpr absl::string_view kSnappyMagic("\x82SNAPPY\0", 8);
constexpr size_t kSnappyHeaderBytes = 16;
constexpr size_t kMaxSnappyBlockBytes = size_t{8} << 20;

}  // namespace

uint32_t Adler32(uint32_t checksum, absl::string_view bytes) {
  if (bytes.empty()) return checksum;  // zlib starts again for a null pointer
  return static_cast<uint32_t>(adler32_z(
      checksum, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

InputFile::InputFile(std::string path, const ProgressCallback& progress)
    : path_(std::move(path)),
      activity_(absl::StrCat("reading ", path_)),
      progress_(progress) {}

InputFile::~InputFile() {
  if (gzip_ != nullptr) inflateEnd(gzip_.get());
}

absl::StatusOr<std::unique_ptr<InputFile>> InputFile::Open(
    storage::FileSystem& files, const std::string& path,
    const ProgressCallback& progress) {
  auto input = absl::WrapUnique(new InputFile(path, progress));
  ASSIGN_OR_RETURN(input->file_, files.Open(path, storage::OpenMode::kRead));
  ASSIGN_OR_RETURN(input->stored_size_, input->file_->Size());
  if (absl::EndsWith(path, ".gz")) {
    input->fill_ = &InputFile::FillFromGzip;
    input->gzip_ = std::make_unique<z_stream>();
    QUORATE_CHECK(inflateInit2(input->gzip_.get(), kGzipWindowBits) == Z_OK);
  } else if (absl::EndsWith(path, ".snappy")) {
    input->fill_ = &InputFile::FillFromSnappy;
    ASSIGN_OR_RETURN(const std::string header,
                     input->ReadStored(kSnappyHeaderBytes));
    if (!absl::StartsWith(kSnappyMagic,
                          header.substr(0, kSnappyMagic.size()))) {
      return storage::DamagedError(path, 0, "expected a snappy header");
    }
  }
  return input;
}

absl::StatusOr<absl::string_view> InputFile::Peek(size_t size) {
  while (buffer_.size() - consumed_ < size && !ended_) {
    buffer_.erase(0, std::exchange(consumed_, 0));
    RETURN_IF_ERROR((this->*fill_)());
  }
  return absl::string_view(buffer_).substr(consumed_);
}

void InputFile::Skip(size_t size) {
  QUORATE_CHECK(size <= buffer_.size() - consumed_);
  checksum_ =
      Adler32(checksum_, absl::string_view(buffer_).substr(consumed_, size));
  consumed_ += size;
  offset_ += size;
}

absl::Status InputFile::Damaged(absl::string_view detail) const {
  const bool is_compressed = fill_ != &InputFile::FillPlain;
  return storage::DamagedError(
      path_, offset_,
      absl::StrCat(detail, is_compressed
                               ? " (the offset counts decompressed bytes)"
                               : ""));
}

absl::StatusOr<std::string> InputFile::ReadStored(size_t size) {
  RETURN_IF_ERROR(progress_(activity_, stored_offset_, stored_size_));
  std::string bytes(size, '\0');
  ASSIGN_OR_RETURN(const size_t read,
                   file_->Read(stored_offset_, absl::MakeSpan(bytes)));
  bytes.resize(read);
  stored_offset_ += read;
  return bytes;
}

absl::Status InputFile::FillPlain() {
  ASSIGN_OR_RETURN(const std::string bytes, ReadStored(kPieceBytes));
  buffer_ += bytes;
  ended_ = bytes.empty();
  return absl::OkStatus();
}

absl::Status InputFile::FillFromGzip() {
  if (gzip_->avail_in == 0) {
    ASSIGN_OR_RETURN(gzip_input_, ReadStored(kPieceBytes));
    gzip_->next_in = reinterpret_cast<Bytef*>(gzip_input_.data());
    gzip_->avail_in = static_cast<uInt>(gzip_input_.size());
  }
  const size_t start = buffer_.size();
  buffer_.resize(start + kPieceBytes);
  gzip_->next_out = reinterpret_cast<Bytef*>(&buffer_[start]);
  gzip_->avail_out = kPieceBytes;
  const int result = inflate(gzip_.get(), Z_NO_FLUSH);
  buffer_.erase(start + kPieceBytes - gzip_->avail_out);
  // Z_BUF_ERROR means that the input has ended before the stream.
  ended_ = result == Z_STREAM_END || result == Z_BUF_ERROR;
  if (ended_ || result == Z_OK) return absl::OkStatus();
  return storage::DamagedError(
      path_, gzip_->total_in,
      absl::StrCat("invalid gzip data at or before this offset: ",
                   gzip_->msg != nullptr ? gzip_->msg : zError(result)));
}

absl::Status InputFile::FillFromSnappy() {
  const uint64_t start = stored_offset_;
  const auto invalid = [&] {
    return storage::DamagedError(path_, start, "invalid snappy block");
  };
  ASSIGN_OR_RETURN(const std::string prefix, ReadStored(sizeof(int32_t)));
  JuteReader reader(prefix);
  const auto stored = static_cast<uint32_t>(reader.Int());
  if (stored > kMaxSnappyBlockBytes) return invalid();
  ASSIGN_OR_RETURN(const std::string block, ReadStored(stored));
  ended_ = !reader.ok() || block.size() < stored;
  if (ended_) return absl::OkStatus();
  size_t size = 0;
  std::string bytes;
  if (!snappy::GetUncompressedLength(block.data(), block.size(), &size) ||
      size > kMaxSnappyBlockBytes ||
      !snappy::Uncompress(block.data(), block.size(), &bytes)) {
    return invalid();
  }
  buffer_ += bytes;
  return absl::OkStatus();
}

}  // namespace quorate::zookeeper::importer
