// SASL DIGEST-MD5 as ZooKeeper's clients speak it, by Cyrus SASL.

#ifndef QUORATE_COORD_ZOOKEEPER_SASL_H_
#define QUORATE_COORD_ZOOKEEPER_SASL_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/zookeeper/protocol/login.h"

namespace quorate::zookeeper {

// Passwords by user name.
using SaslUsers = std::map<std::string, std::string, std::less<>>;

// Parses lines of "user:password", blank lines and comments that start with
// "#". An error names the line, but never repeats it.
absl::StatusOr<SaslUsers> ParseSaslUsers(absl::string_view text);

// Returns a function that starts an exchange with one client, or an error if
// the system's library lacks the mechanism. Use all exchanges on one thread.
absl::StatusOr<std::function<std::unique_ptr<SaslExchange>()>> MakeSaslServer(
    SaslUsers users);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_SASL_H_
