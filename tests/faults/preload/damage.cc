#include "tests/faults/preload/damage.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"

namespace quorate::faults {
namespace {

using storage::SystemError;

struct Victim {
  std::string path;
  uint64_t size_bytes = 0;

  // For people, who know whose it is.
  std::string name() const { return std::filesystem::path(path).filename(); }
};

bool IsOf(Part part, const std::string& name) {
  if (part == Part::kBrokerLog) return name.ends_with(".log");
  return part == Part::kLog ? storage::ParseSegmentName(name).has_value()
                            : storage::ParseSnapshotName(name).has_value();
}

absl::StatusOr<Victim> Choose(const std::string& directory, Part part,
                              SeededRandom& random) {
  std::vector<Victim> victims;
  std::error_code error;
  for (const auto& entry :
       std::filesystem::directory_iterator(directory, error)) {
    std::error_code gone;
    const uint64_t size_bytes = entry.file_size(gone);
    if (gone || size_bytes == 0 || !IsOf(part, entry.path().filename())) {
      continue;
    }
    victims.push_back({entry.path(), size_bytes});
  }
  if (error) return SystemError("opendir", directory, error.value());
  if (victims.empty()) {
    return absl::NotFoundError(absl::StrCat(
        directory, " has no ", part == Part::kSnapshots ? "snapshot" : "log",
        " to damage"));
  }
  std::sort(victims.begin(), victims.end(),
            [](const Victim& a, const Victim& b) { return a.path < b.path; });
  return victims[random.Below(victims.size())];
}

// Reads and writes one file.
class Patient {
 public:
  explicit Patient(std::string path)
      : path_(std::move(path)), fd_(open(path_.c_str(), O_RDWR | O_CLOEXEC)) {}
  Patient(const Patient&) = delete;
  Patient& operator=(const Patient&) = delete;
  ~Patient() {
    if (fd_ >= 0) close(fd_);
  }

  std::string Sector(uint64_t index) const {
    std::string bytes(storage::kSectorBytes, '\0');
    const ssize_t got = pread(fd_, bytes.data(), bytes.size(),
                              static_cast<off_t>(index * bytes.size()));
    bytes.resize(got > 0 ? static_cast<size_t>(got) : 0);
    return bytes;
  }
  absl::Status Write(uint64_t offset, char byte) const {
    if (pwrite(fd_, &byte, 1, static_cast<off_t>(offset)) == 1) {
      return absl::OkStatus();
    }
    return SystemError("pwrite", path_, errno);
  }
  absl::Status Cut(uint64_t size_bytes) const {
    if (ftruncate(fd_, static_cast<off_t>(size_bytes)) == 0) {
      return absl::OkStatus();
    }
    return SystemError("ftruncate", path_, errno);
  }

 private:
  const std::string path_;
  const int fd_;
};

// Sectors that hold something: a log is filled with zeros beforehand.
std::vector<uint64_t> UsedSectors(const Patient& file, uint64_t size_bytes) {
  std::vector<uint64_t> used;
  for (uint64_t i = 0; i * storage::kSectorBytes < size_bytes; ++i) {
    const std::string bytes = file.Sector(i);
    if (bytes.find_first_not_of('\0') != std::string::npos) used.push_back(i);
  }
  return used;
}

}  // namespace

absl::StatusOr<std::string> FlipBits(const std::string& directory, Part part,
                                     uint64_t seed) {
  SeededRandom random(seed);
  const absl::StatusOr<Victim> victim = Choose(directory, part, random);
  if (!victim.ok()) return victim.status();
  const Patient file(victim->path);
  const std::vector<uint64_t> used = UsedSectors(file, victim->size_bytes);
  if (used.empty()) {
    return absl::NotFoundError(absl::StrCat(victim->path, " holds only zeros"));
  }
  const uint64_t sector = used[random.Below(used.size())];
  std::string bytes = file.Sector(sector);
  // Different bits: none is flipped back.
  std::set<uint64_t> bits;
  for (uint64_t left = 1 + random.Below(8); left > 0; --left) {
    bits.insert(random.Below(bytes.size() * 8));
  }
  for (const uint64_t bit : bits) {
    const uint64_t offset = sector * storage::kSectorBytes + bit / 8;
    bytes[bit / 8] = static_cast<char>(bytes[bit / 8] ^ (1 << bit % 8));
    const absl::Status status = file.Write(offset, bytes[bit / 8]);
    if (!status.ok()) return status;
  }
  return absl::StrCat("flipped ", bits.size(), " bits in the sector at byte ",
                      sector * storage::kSectorBytes, " of ", victim->name());
}

absl::StatusOr<std::string> CutShort(const std::string& directory, Part part,
                                     uint64_t seed) {
  SeededRandom random(seed);
  const absl::StatusOr<Victim> victim = Choose(directory, part, random);
  if (!victim.ok()) return victim.status();
  const uint64_t size_bytes = random.Below(victim->size_bytes);
  const absl::Status status = Patient(victim->path).Cut(size_bytes);
  if (!status.ok()) return status;
  return absl::StrCat("cut ", victim->name(), " from ", victim->size_bytes,
                      " to ", size_bytes, " bytes");
}

}  // namespace quorate::faults
