// Bootstrap: the znodes that a cluster of brokers begins with.

#ifndef QUORATE_BROKER_CONTROLLER_BOOTSTRAP_H_
#define QUORATE_BROKER_CONTROLLER_BOOTSTRAP_H_

#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::broker {

// What a session with these options makes belongs to the brokers, who alone
// have the credential; others may read it. Without one, znodes inherit the ACL
// of /broker.
void ActAsBroker(const std::vector<client::Credential>& credentials,
                 client::SessionOptions& options);

// For a cluster whose brokers all have certificates: brokers and operators may
// do everything, and others may read.
client::Acl AclByRoles();

// For who has the credential, before it makes anything. FailedPrecondition:
// everybody, or every broker, may change /broker. So brokers without the
// credential may become controller, and could not write what this one has made.
// Other errors: ask again.
absl::Status CheckOwned(client::Session& session);

// FailedPrecondition: one of the znodes is missing, or /broker has another
// format. Blocks.
absl::Status CheckZnodes(client::Session& session);

// Makes all of them in one multi, or checks them if one exists. Blocks. An
// empty `acl` means the session's default.
absl::Status MakeZnodes(client::Session& session, const client::Acl& acl = {});

// Makes those that are missing, a missing controller epoch as zero, producer
// ids from a random block on. For --unsafe-no-ensemble-pin alone: it cures what
// must not be cured silently.
absl::Status MakeMissingZnodes(client::Session& session);

// One of them is not there: what that means and what to do.
absl::Status MissingZnodeError(absl::string_view path,
                               const client::Session& session);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_BOOTSTRAP_H_
