#include "coord/runtime/file_system.h"

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/runtime/storage_error.h"

namespace quorate::storage {

absl::StatusOr<std::string> ReadExactly(const File& file,
                                        absl::string_view path, uint64_t offset,
                                        size_t size) {
  std::string bytes(size, '\0');
  const absl::Status status = ReadExactly(
      file, path, offset, absl::MakeSpan(bytes.data(), bytes.size()));
  if (!status.ok()) return status;
  return bytes;
}

absl::Status ReadExactly(const File& file, absl::string_view path,
                         uint64_t offset, absl::Span<char> out) {
  const absl::StatusOr<size_t> read = file.Read(offset, out);
  if (!read.ok()) return read.status();
  if (*read == out.size()) return absl::OkStatus();
  return DamagedError(path, offset + *read,
                      absl::StrCat("the file ends here; expected ",
                                   offset + out.size(), " bytes or more"));
}

}  // namespace quorate::storage
