#include "tools/common/atomic_file.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>
#include <tuple>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/text_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

absl::Status WriteAll(int fd, const std::string& path,
                      absl::string_view content) {
  while (!content.empty()) {
    const ssize_t written = write(fd, content.data(), content.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return SystemError(absl::StrCat("write ", path), errno);
    content.remove_prefix(written);
  }
  if (fsync(fd) != 0) return SystemError(absl::StrCat("sync ", path), errno);
  return absl::OkStatus();
}

bool IsStandardStream(const struct stat& file) {
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    struct stat stream;
    if (fstat(fd, &stream) == 0 && stream.st_dev == file.st_dev &&
        stream.st_ino == file.st_ino)
      return true;
  }
  return false;
}

// A rename would replace /dev/stdout itself, instead of writing through it.
absl::Status CheckReplaceable(const std::string& path) {
  struct stat name;
  struct stat target;
  if (lstat(path.c_str(), &name) != 0 || stat(path.c_str(), &target) != 0)
    return absl::OkStatus();
  const std::string what = absl::StrCat("cannot write ", path);
  if (S_ISDIR(target.st_mode)) return SystemError(what, EISDIR);
  const bool is_stream = S_ISLNK(name.st_mode) && IsStandardStream(target);
  if (S_ISREG(target.st_mode) && !is_stream) return absl::OkStatus();
  return LocalError(
      absl::StrCat(what, ": expected a regular file, found ",
                   is_stream ? "a link to this command's own input or output"
                             : "a device, a pipe or a socket",
                   "; choose another name"));
}

// Applies FileAccess::kShared to a new file; `model` names its owner. Errors
// are ignored, because some file systems have no modes or owners.
void ShareNewFile(int fd, const std::string& model) {
  fchmod(fd, 0644);
  struct stat owner = {};
  if (geteuid() == 0 && stat(model.c_str(), &owner) == 0)
    std::ignore = fchown(fd, owner.st_uid, owner.st_gid);
}

// As long as it lives, Ctrl-C waits: it would leave a temporary file behind. A
// program that has other threads by then may still end from it.
class HeldInterrupt {
 public:
  HeldInterrupt() {
    sigset_t held;
    sigemptyset(&held);
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
      sigaddset(&held, number);
    }
    pthread_sigmask(SIG_BLOCK, &held, &before_);
  }
  HeldInterrupt(const HeldInterrupt&) = delete;
  HeldInterrupt& operator=(const HeldInterrupt&) = delete;
  ~HeldInterrupt() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

 private:
  sigset_t before_;
};

}  // namespace

absl::StatusOr<std::string> ReadFile(const std::string& path,
                                     size_t max_bytes) {
  const bool is_input = path == "-";
  const std::string name = is_input ? "standard input" : path;
  const int fd =
      is_input ? STDIN_FILENO : open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return SystemError(absl::StrCat("cannot read ", name), errno);
  const absl::Cleanup closer = [fd, is_input] {
    if (!is_input) close(fd);
  };
  std::string content;
  char buffer[64 << 10];
  while (true) {
    const ssize_t got = read(fd, buffer, sizeof(buffer));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return SystemError(absl::StrCat("cannot read ", name), errno);
    if (got == 0) return content;
    content.append(buffer, got);
    if (content.size() > max_bytes) {
      return LocalError(absl::StrCat(name, " is too large: at most ", max_bytes,
                                     " bytes are accepted"));
    }
  }
}

absl::StatusOr<std::string> ReadText(const std::string& path,
                                     size_t max_bytes) {
  ASSIGN_OR_RETURN(const std::string bytes, ReadFile(path, max_bytes));
  absl::StatusOr<std::string> text = DecodeText(bytes);
  if (text.ok()) return text;
  return UsageError(absl::StrCat(path == "-" ? "standard input" : path, ": ",
                                 text.status().message()));
}

bool FileExists(const std::string& path) {
  struct stat found;
  return stat(path.c_str(), &found) == 0;
}

absl::Status WriteFileAtomically(const std::string& path,
                                 absl::string_view content, FileAccess access) {
  RETURN_IF_ERROR(CheckReplaceable(path));
  const HeldInterrupt held;
  std::string temporary = absl::StrCat(path, ".XXXXXX");
  const int fd = mkostemp(temporary.data(), O_CLOEXEC);
  if (fd < 0) return SystemError(absl::StrCat("cannot write ", path), errno);
  if (access == FileAccess::kShared)
    ShareNewFile(fd, FileExists(path) ? path : DirectoryOf(path));
  absl::Status status = WriteAll(fd, temporary, content);
  if (close(fd) != 0 && status.ok()) {
    status = SystemError(absl::StrCat("close ", temporary), errno);
  }
  if (status.ok() && rename(temporary.c_str(), path.c_str()) != 0) {
    status = SystemError(absl::StrCat("rename to ", path), errno);
  }
  if (!status.ok()) {
    unlink(temporary.c_str());
    return status;
  }
  return SyncDirectory(DirectoryOf(path));
}

absl::Status CheckCanWrite(const std::string& path) {
  RETURN_IF_ERROR(CheckReplaceable(path));
  const HeldInterrupt held;
  const std::string what = absl::StrCat("cannot write ", path);
  std::string temporary = absl::StrCat(path, ".XXXXXX");
  const int fd = mkostemp(temporary.data(), O_CLOEXEC);
  if (fd < 0) return SystemError(what, errno);
  close(fd);
  unlink(temporary.c_str());
  return absl::OkStatus();
}

absl::Status CheckNotDash(absl::string_view argument, absl::string_view path) {
  if (path != "-") return absl::OkStatus();
  return UsageError(absl::StrCat(
      argument,
      ": expected a path, found -, but this cannot be written to standard "
      "output; choose another name, or pass ./- to use that one"));
}

absl::Status SyncDirectory(const std::string& directory) {
  const int fd = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0)
    return SystemError(absl::StrCat("cannot open ", directory), errno);
  const int result = fsync(fd);
  const int error = errno;
  close(fd);
  if (result != 0) return SystemError(absl::StrCat("sync ", directory), error);
  return absl::OkStatus();
}

absl::Status MakeDirectories(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (error) return SystemError("cannot create " + path, error.value());
  return absl::OkStatus();
}

std::string DirectoryOf(const std::string& path) {
  const size_t slash = path.rfind('/');
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : path.substr(0, slash);
}

bool LockFile::IsHeld(const std::string& path) {
  const Fd probe(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return probe.get() >= 0 && flock(probe.get(), LOCK_SH | LOCK_NB) != 0 &&
         errno == EWOULDBLOCK;
}

absl::StatusOr<LockFile> LockFile::Lock(const std::string& path,
                                        FileAccess access) {
  const bool is_shared = access == FileAccess::kShared;
  if (is_shared) {
    // An existing name is left alone, because it may be a link to any file.
    const Fd created(
        open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
    if (created.get() >= 0) ShareNewFile(created.get(), DirectoryOf(path));
  }
  LockFile lock;
  lock.fd_ = Fd(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  // A disk that fails is often made read-only; what runs can still be stopped.
  // Reading is also enough to lock another user's file.
  if (const int error = errno;
      lock.fd_.get() < 0 &&
      (error == EROFS || (is_shared && error == EACCES))) {
    lock.fd_ = Fd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (lock.fd_.get() < 0 && errno == ENOENT) errno = error;
  }
  if (lock.fd_.get() < 0)
    return SystemError(absl::StrCat("cannot open ", path), errno);
  while (flock(lock.fd_.get(), LOCK_EX) != 0) {
    if (errno != EINTR) return SystemError(absl::StrCat("lock ", path), errno);
  }
  return lock;
}

}  // namespace quorate::tools
