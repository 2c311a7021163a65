// Resolves host names with the system's resolver.

#ifndef QUORATE_COORD_RUNTIME_RESOLVE_H_
#define QUORATE_COORD_RUNTIME_RESOLVE_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {

// What a caller gets once a name server has said that a name which had an
// address does not exist. That address may now belong to another ensemble.
enum class DeletedName {
  kFails,
  // Only for a caller that checks the ensemble's id, and moves on if it is
  // wrong.
  kKeepsAddress,
};

// Whether `endpoint` is a HOST:PORT whose host is not an IP address.
bool HasHostName(const std::string& endpoint);

// Returns the addresses of `endpoint`, a HOST:PORT, as IP:PORT and in the
// system's order of preference. The error names the host. Blocks.
absl::StatusOr<std::vector<std::string>> Resolve(const std::string& endpoint);

// Marks an error as the answer that the name does not exist, as opposed to a
// look-up that got no answer.
absl::Status AsUnknownName(absl::Status error);
bool IsUnknownName(const absl::Status& error);

// Returns those of a name's addresses of whose family it has several; a single
// server often has one of each.
std::vector<std::string> EachServerAmong(
    const std::vector<std::string>& addresses);

// The same for the addresses of `endpoint`. Returns none if the name cannot be
// resolved. Blocks.
std::vector<std::string> EachServerOf(const std::string& endpoint);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_RESOLVE_H_
