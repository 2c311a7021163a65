#include "tools/worker/job_locks.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "coord/client/error.h"
#include "xxhash.h"

namespace quorate::tools {
namespace {

// Equal hashes only make one job wait for another.
constexpr int64_t kBytesPerGroup = int64_t{1} << 32;
constexpr int64_t kGroupRanges = int64_t{1} << 30;

int64_t HashBelow(int64_t limit, const std::string& text) {
  return static_cast<int64_t>(XXH3_64bits(text.data(), text.size()) %
                              static_cast<uint64_t>(limit));
}

struct flock ByteRange(int16_t type, int64_t first, int64_t count) {
  struct flock range = {};
  range.l_type = type;
  range.l_start = first;
  range.l_len = count;
  return range;
}

absl::Status LockFileError(const std::string& what, int error) {
  return client::MakeError(
      absl::StatusCode::kInternal,
      absl::StrCat(what, ": ", std::generic_category().message(error)),
      {.kind = "LocalFile"});
}

}  // namespace

absl::StatusOr<std::unique_ptr<JobLocks>> JobLocks::Open(
    const std::string& database, const std::string& group) {
  // Workers may reach one database through different symbolic links.
  std::error_code error;
  const std::string real = std::filesystem::weakly_canonical(database, error);
  const std::string path = (error ? database : real) + "-jobs";
  const int fd = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0640);
  if (fd < 0) return LockFileError("cannot open " + path, errno);
  return std::unique_ptr<JobLocks>(
      new JobLocks(fd, HashBelow(kGroupRanges, group) * kBytesPerGroup));
}

JobLocks::~JobLocks() { close(fd_); }

absl::StatusOr<bool> JobLocks::TryLock(const std::string& message_id) {
  struct flock byte = ByteRange(
      F_WRLCK, first_byte_ + HashBelow(kBytesPerGroup, message_id), 1);
  if (fcntl(fd_, F_OFD_SETLK, &byte) == 0) return true;
  if (errno == EAGAIN) return false;
  return LockFileError("cannot lock a job", errno);
}

void JobLocks::UnlockAll() {
  struct flock all = ByteRange(F_UNLCK, first_byte_, kBytesPerGroup);
  fcntl(fd_, F_OFD_SETLK, &all);
}

bool JobLocks::IsAnyHeldElsewhere() const {
  struct flock all = ByteRange(F_WRLCK, first_byte_, kBytesPerGroup);
  return fcntl(fd_, F_OFD_GETLK, &all) == 0 && all.l_type != F_UNLCK;
}

}  // namespace quorate::tools
