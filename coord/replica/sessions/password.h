// Session passwords, and the hashes that the log and snapshots hold instead.
//
// A hash is as long as a password, so release 0.1.0 can still read that data.
// It is a four-byte tag followed by 96 bits of SHA-256. Passwords are random,
// so they need neither a salt nor a slow hash. A stored value without the tag
// is the password itself; see Proposer for when that is still written.

#ifndef QUORATE_COORD_REPLICA_SESSIONS_PASSWORD_H_
#define QUORATE_COORD_REPLICA_SESSIONS_PASSWORD_H_

#include <string>

#include "absl/strings/string_view.h"

namespace quorate::replica {

std::string HashPassword(absl::string_view password);

bool IsPasswordHash(absl::string_view stored);

// Returns the hash of a session's password, in whichever form it is stored.
std::string HashOfStored(const std::string& stored);

// Compares in constant time. A stored hash is not accepted as the password.
bool PasswordMatches(const std::string& stored, absl::string_view password);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_SESSIONS_PASSWORD_H_
