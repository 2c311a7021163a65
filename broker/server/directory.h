// Directory: the data directory of a broker: for whom it was formatted, and
// what must not be forgotten between two lives.
//
//   broker.json       who: broker, ensemble, and an id of this directory
//   pin               the highest zxid that was seen (rule 22)
//   controller-token  of the newest controller, see fence.h
//   lock              held as long as a brokerd uses it
//   data/             the logs
//   logs              the list of them, see broker/log/log_list.h
//
// Errors say what was expected, what was found, and what to do.

#ifndef QUORATE_BROKER_SERVER_DIRECTORY_H_
#define QUORATE_BROKER_SERVER_DIRECTORY_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/image/cluster_image.h"
#include "coord/client/session.h"
#include "coord/runtime/file_system.h"

namespace quorate::broker {

struct Owner {
  BrokerId id = kNoBroker;
  std::string ensemble_id = {};   // 16 bytes
  std::string directory_id = {};  // 32 hexadecimal digits

  bool operator==(const Owner&) const = default;
};

// Returns true if `directory` is that of this broker and ensemble, and false if
// it is missing or empty. FailedPrecondition if it is another's, or holds other
// files. Writes nothing.
absl::StatusOr<bool> IsFormatted(storage::FileSystem& files,
                                 const std::string& directory, BrokerId id,
                                 const std::string& ensemble_id);

// Creates and formats `directory`, unless IsFormatted() returns true or fails.
// It calls `prepare` under the directory's lock, and formats only if that
// succeeds.
absl::Status FormatDirectory(
    storage::FileSystem& files, const std::string& directory, BrokerId id,
    const std::string& ensemble_id,
    const std::function<absl::Status()>& prepare = absl::OkStatus);

// Returns the owner without locking the directory. Fails like Directory::Open.
absl::StatusOr<Owner> ReadOriginalOwner(storage::FileSystem& files,
                                        const std::string& directory);

// The name of the file that records the owner, and its content in the directory
// with the identity `place`.
inline constexpr char kOwnerFile[] = "broker.json";
std::string FormatOwnerFile(const Owner& owner, storage::FileIdentity place);

inline constexpr char kLockFile[] = "lock";

class Directory {
 public:
  // Locks it. NotFound: it was never formatted. Unavailable: another process
  // has it. FailedPrecondition: it was copied. DataLoss: a file is not as it
  // was written. `files` must outlive the result.
  static absl::StatusOr<std::unique_ptr<Directory>> Open(
      storage::FileSystem& files, const std::string& directory);

  const std::string& path() const { return path_; }
  const Owner& owner() const { return owner_; }
  // As of the last life.
  const client::Pin& pin() const { return pin_; }
  // One caller at a time.
  absl::Status SavePin(const client::Pin& pin);
  // Ties the directory to another ensemble, durably. See broker/adopt.
  absl::Status SetEnsemble(const std::string& ensemble_id);

 private:
  Directory(storage::FileSystem& files, std::string path)
      : files_(files), path_(std::move(path)) {}

  storage::FileSystem& files_;
  const std::string path_;
  std::unique_ptr<storage::FileLock> lock_;
  Owner owner_;
  client::Pin pin_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_DIRECTORY_H_
