#include "coord/storage/snapshot_writer.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/byte_codec.h"
#include "coord/base/check.h"
#include "coord/base/checksum.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/snapshot_format.h"
#include "coord/storage/snapshot_reader.h"

namespace quorate::storage {
namespace {

// Little enough that a sync of the log never waits for long behind it.
constexpr uint64_t kWriteOutBytes = 256 << 10;

std::string WithChecksum(absl::string_view payload, uint64_t sum) {
  std::string bytes(payload);
  PutU64(&bytes, sum);
  return bytes;
}

absl::Status CopyDurably(const File& from, absl::string_view path, File& to) {
  ASSIGN_OR_RETURN(const uint64_t size, from.Size());
  for (uint64_t at = 0; at < size; at += kWriteOutBytes) {
    const size_t bytes = std::min(kWriteOutBytes, size - at);
    ASSIGN_OR_RETURN(const std::string piece,
                     ReadExactly(from, path, at, bytes));
    RETURN_IF_ERROR(to.Write(at, piece));
    RETURN_IF_ERROR(AsFinal(to.WriteOut(at, bytes)));
  }
  return AsFinal(to.SyncData());
}

}  // namespace

absl::StatusOr<std::unique_ptr<SnapshotWriter>> SnapshotWriter::Begin(
    FileSystem& files, absl::string_view path, const SnapshotHeader& header) {
  if (absl::Status s = files.Remove(path); !s.ok() && !absl::IsNotFound(s)) {
    return s;
  }
  absl::StatusOr<std::unique_ptr<File>> file =
      files.Open(path, OpenMode::kCreate);
  if (!file.ok()) return file.status();
  auto writer =
      absl::WrapUnique(new SnapshotWriter(files, path, *std::move(file)));
  const std::string bytes = EncodeSnapshotHeader(header);
  writer->info_.zxid = header.zxid;
  writer->key_ = writer->chain_ = SnapshotKey(bytes);
  if (absl::Status s = writer->Write(0, bytes); !s.ok()) return s;
  return writer;
}

absl::Status SnapshotWriter::Note(const absl::Status& status) {
  const StorageErrorKind kind = StorageErrorOf(status).kind;
  if (!status.ok() && kind != StorageErrorKind::kDiskFull &&
      kind != StorageErrorKind::kMisuse && broken_.ok()) {
    broken_ = status;
  }
  return status;
}

absl::Status SnapshotWriter::Write(uint64_t offset, absl::string_view bytes) {
  if (absl::Status s = Note(file_->Write(offset, bytes)); !s.ok()) return s;
  const uint64_t end = offset + bytes.size();
  if (end - written_out_ < kWriteOutBytes) return absl::OkStatus();
  const uint64_t begin = std::exchange(written_out_, end);
  absl::Status s = Note(AsFinal(file_->WriteOut(begin, end - begin)));
  between_();
  return s;
}

absl::Status SnapshotWriter::Append(absl::string_view data) {
  QUORATE_CHECK(!finished_);
  if (!broken_.ok()) return broken_;
  // Nothing of this object changes before all is written.
  std::string rest;
  rest.reserve(kBlockBytes);
  rest = rest_;
  uint64_t blocks = blocks_;
  uint64_t chain = chain_;
  const uint64_t size = data.size();
  while (rest.size() + data.size() >= kBlockPayloadBytes) {
    const size_t taken = kBlockPayloadBytes - rest.size();
    rest.append(data.data(), taken);
    data.remove_prefix(taken);
    const uint64_t sum = BlockChecksum(rest, key_, blocks);
    PutU64(&rest, sum);
    absl::Status s = Write(BlockOffset(blocks), rest);
    if (!s.ok()) return s;
    chain = ChainChecksum(chain, sum);
    ++blocks;
    rest.clear();
  }
  rest.append(data.data(), data.size());
  rest_ = std::move(rest);
  blocks_ = blocks;
  chain_ = chain;
  info_.size_bytes += size;
  return absl::OkStatus();
}

absl::Status SnapshotWriter::WriteEnd(absl::string_view meta) {
  std::string end;
  uint64_t chain = chain_;
  if (!rest_.empty()) {
    const uint64_t sum = BlockChecksum(rest_, key_, blocks_);
    chain = ChainChecksum(chain, sum);
    end = WithChecksum(rest_, sum);
  }
  const uint64_t meta_sum = MetaChecksum(meta, key_);
  end += WithChecksum(meta, meta_sum);
  const SnapshotFooter footer{.content_bytes = info_.size_bytes,
                              .meta_bytes = meta.size(),
                              .chain = ChainChecksum(chain, meta_sum)};
  end += EncodeSnapshotFooter(footer, key_);
  if (absl::Status s = Write(BlockOffset(blocks_), end); !s.ok()) return s;
  return Note(AsFinal(file_->SyncData()));
}

absl::Status SnapshotWriter::Finish(absl::string_view meta) {
  QUORATE_CHECK(!finished_);
  if (!broken_.ok()) return broken_;
  if (meta.size() > kMaxSnapshotMetaBytes) {
    return MisuseError(absl::StrCat("meta data of ", meta.size(),
                                    " bytes; at most ", kMaxSnapshotMetaBytes));
  }
  if (absl::Status s = WriteEnd(meta); !s.ok()) return s;
  absl::StatusOr<std::unique_ptr<SnapshotReader>> reader =
      SnapshotReader::Open(files_, path_);
  if (absl::IsNotFound(reader.status())) {
    RETURN_IF_ERROR(Note(Undelete()));
    reader = SnapshotReader::Open(files_, path_);
  }
  if (!reader.ok()) return Note(reader.status());
  if (absl::Status s = Note((*reader)->Verify(between_)); !s.ok()) return s;
  if ((*reader)->info().size_bytes != info_.size_bytes ||
      (*reader)->info().meta != meta) {
    return Note(DamagedError(
        path_, 0, "the data read back differs from the data written"));
  }
  info_.meta = std::string(meta);
  finished_ = true;
  return absl::OkStatus();
}

// A cleaning job may take the file for a leftover. It is still open here, so
// its content can be copied. REQUIRES: all of it has been written.
absl::Status SnapshotWriter::Undelete() const {
  ASSIGN_OR_RETURN(const std::unique_ptr<File> copy,
                   files_.Open(path_, OpenMode::kCreate));
  absl::Status copied = CopyDurably(*file_, path_, *copy);
  if (copied.ok()) return copied;
  // A partial copy must never get the final name.
  const absl::Status removed = files_.Remove(path_);
  return removed.ok() || absl::IsNotFound(removed) ? copied : AsFinal(removed);
}

absl::Status SnapshotWriter::RenameTo(absl::string_view to) const {
  QUORATE_CHECK(finished_);
  if (absl::Status s = files_.Rename(path_, to); !absl::IsNotFound(s)) return s;
  RETURN_IF_ERROR(Undelete());
  ASSIGN_OR_RETURN(const std::unique_ptr<SnapshotReader> reader,
                   SnapshotReader::Open(files_, path_));
  RETURN_IF_ERROR(reader->Verify());
  return files_.Rename(path_, to);
}

absl::Status SnapshotWriter::Discard() { return files_.Remove(path_); }

}  // namespace quorate::storage
