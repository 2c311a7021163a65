#include "tools/quorate/pin_file.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/client/session.h"
#include "coord/runtime/hex.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

constexpr char kMagic[] = "quorate-pin";
constexpr size_t kMaxBytes = 4096;
constexpr size_t kIdDigits = 32;

bool IsHex(absl::string_view text) {
  return text.find_first_not_of("0123456789abcdef") == absl::string_view::npos;
}

absl::StatusOr<LockFile> LockPin(const std::string& path) {
  return LockFile::Lock(absl::StrCat(path, ".lock"), FileAccess::kShared);
}

}  // namespace

std::string FormatPin(const client::Pin& pin) {
  return absl::StrCat(kMagic, " 1 ", absl::BytesToHexString(pin.ensemble_id),
                      " ", FormatZxid(pin.highest_zxid), "\n");
}

std::optional<client::Pin> ParsePin(absl::string_view text) {
  const std::vector<absl::string_view> words =
      absl::StrSplit(text, absl::ByAnyChar(" \t\r\n"), absl::SkipEmpty());
  if (words.size() != 4 || words[0] != kMagic || words[1] != "1" ||
      words[2].size() != kIdDigits || !IsHex(words[2])) {
    return std::nullopt;
  }
  const std::optional<uint64_t> zxid = ParseZxid(words[3]);
  if (!zxid) return std::nullopt;
  return client::Pin{.ensemble_id = HexToBytes(words[2]),
                     .highest_zxid = *zxid};
}

absl::StatusOr<client::Pin> LoadPin(const std::string& path) {
  if (path == "-") return UsageError("a pin file cannot be standard input");
  std::error_code error;
  const bool exists = std::filesystem::exists(path, error);
  if (error)
    return SystemError("cannot read the pin file " + path, error.value());
  if (!exists) return client::Pin();
  // Reading a pipe or a terminal could wait for ever.
  if (!std::filesystem::is_regular_file(path, error)) {
    return LocalError(absl::StrCat(
        path, " is not a regular file; choose another name for the pin file"));
  }
  const absl::StatusOr<std::string> text = ReadText(path, kMaxBytes);
  if (!text.ok()) return LocalError(text.status().message());
  const std::optional<client::Pin> pin = ParsePin(*text);
  if (!pin) {
    return LocalError(absl::StrCat(
        path, " is not a pin file; choose another file, or delete this one"));
  }
  return *pin;
}

absl::Status SavePin(const std::string& path, const client::Pin& pin) {
  if (pin.ensemble_id.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const LockFile lock, LockPin(path));
  ASSIGN_OR_RETURN(const client::Pin before, LoadPin(path));
  if (!before.ensemble_id.empty() && before.ensemble_id != pin.ensemble_id) {
    return PinnedError(absl::StrCat(
        path, " names ensemble ", absl::BytesToHexString(before.ensemble_id),
        ", but the members that answered belong to ensemble ",
        absl::BytesToHexString(pin.ensemble_id)));
  }
  client::Pin raised = pin;
  raised.highest_zxid = std::max(pin.highest_zxid, before.highest_zxid);
  if (raised == before) return absl::OkStatus();
  return WriteFileAtomically(path, FormatPin(raised), FileAccess::kShared);
}

absl::Status CheckCanCreatePin(const std::string& path) {
  if (path.empty() || FileExists(path)) return absl::OkStatus();
  RETURN_IF_ERROR(LockPin(path).status());
  return CheckCanWrite(path);
}

std::string SaveFirstPin(const Console& console, const std::string& path,
                         const std::string& ensemble_id) {
  // An existing file is not even locked, because its place may be read-only.
  const absl::Status saved = FileExists(path)
                                 ? absl::OkStatus()
                                 : SavePin(path, {.ensemble_id = ensemble_id});
  const absl::StatusOr<client::Pin> stored = LoadPin(path);
  if (stored.ok() && !stored->ensemble_id.empty()) return stored->ensemble_id;
  if (!saved.ok()) {
    console.Warn(
        absl::StrCat("the pin file was not written, so later commands may use "
                     "another ensemble: ",
                     saved.message()));
  }
  return ensemble_id;
}

}  // namespace quorate::tools
