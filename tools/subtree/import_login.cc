#include "tools/subtree/import_login.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/runtime/random_bits.h"
#include "tools/common/atomic_file.h"

namespace quorate::tools {
namespace {

constexpr size_t kLoginBytes = 39;

// Does nothing if the file exists. Only its owner may read it.
void StoreLoginOnce(const std::string& path, const std::string& credential) {
  const int file =
      open(path.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600);
  if (file < 0) return;
  const bool is_written = write(file, credential.data(), credential.size()) ==
                              static_cast<ssize_t>(credential.size()) &&
                          fsync(file) == 0;
  close(file);
  if (!is_written) unlink(path.c_str());
}

}  // namespace

ImportLogin GetImportLogin() {
  const std::string fresh = absl::StrCat(
      kImportLoginPrefix, absl::Hex(server::RandomBits(), absl::kZeroPad16),
      absl::Hex(server::RandomBits(), absl::kZeroPad16));
  const char* home = std::getenv("HOME");
  if (home == nullptr) return {fresh};
  const std::string path = absl::StrCat(home, "/.quorate_import_login");
  StoreLoginOnce(path, fresh);
  const absl::StatusOr<std::string> stored = ReadFile(path, kLoginBytes);
  if (!stored.ok() || stored->size() != kLoginBytes) return {fresh};
  return {*stored, true};
}

}  // namespace quorate::tools
