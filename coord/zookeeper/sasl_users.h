// SaslUsersFile: the users and passwords of SASL DIGEST-MD5. A thread of its
// own reads the file again every second. Thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_SASL_USERS_H_
#define QUORATE_COORD_ZOOKEEPER_SASL_USERS_H_

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/logger.h"

namespace quorate::zookeeper {

// Passwords by user name.
using SaslUsers = std::map<std::string, std::string, std::less<>>;

// Reads lines of "user:password", blank lines and comments that start with "#".
// An error names the line, but never repeats it.
absl::StatusOr<SaslUsers> ReadSaslUsers(const std::string& path);

class SaslUsersFile {
 public:
  // `users` are those that the file had at the start. `logger` must outlive
  // this.
  SaslUsersFile(std::string path, SaslUsers users, server::Logger& logger);

  // While the file cannot be used, these are the previous users.
  std::shared_ptr<SaslUsers> users() const;

 private:
  void Poll();

  const std::string path_;
  server::Logger& logger_;
  absl::Status last_read_;
  mutable std::mutex mutex_;
  std::shared_ptr<SaslUsers> users_;  // guarded by mutex_
  Executor timer_{1};                 // last, so that it stops first
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_SASL_USERS_H_
