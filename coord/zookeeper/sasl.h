// SASL DIGEST-MD5 and GSSAPI as ZooKeeper's clients speak it, by Cyrus SASL.

#ifndef QUORATE_COORD_ZOOKEEPER_SASL_H_
#define QUORATE_COORD_ZOOKEEPER_SASL_H_

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "coord/runtime/logger.h"
#include "coord/zookeeper/kerberos.h"
#include "coord/zookeeper/protocol/login.h"
#include "coord/zookeeper/sasl_users.h"

namespace quorate::zookeeper {

struct SaslOptions {
  std::string users_file;                    // empty: DIGEST-MD5 is refused
  SaslUsers users;                           // of that file, at the start
  std::shared_ptr<const Kerberos> kerberos;  // null: GSSAPI is refused
};

// Names the package to install if the system's library lacks a mechanism.
absl::Status CheckSaslLibrary(const SaslOptions& options);

// Returns a function that starts an exchange with one client, or an error if
// the system's library lacks a mechanism. Use all exchanges on one thread.
absl::StatusOr<std::function<std::unique_ptr<SaslExchange>()>> MakeSaslServer(
    const SaslOptions& options, server::Logger& logger);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_SASL_H_
