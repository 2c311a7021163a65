// The rule that all names which a command was given must name one ensemble.
// It is pure: destination.h reads the files, and ensemble_evidence.h asks the
// servers.

#ifndef QUORATE_TOOLS_QUORATE_ONE_ENSEMBLE_H_
#define QUORATE_TOOLS_QUORATE_ONE_ENSEMBLE_H_

#include <map>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "tools/quorate/destination.h"

namespace quorate::tools {

// The servers to which a command sends its requests.
enum class ServerKind { kMembers, kBrokers };

// What the servers of a list have said. An id has 16 bytes.
struct ServerAnswers {
  // With `needs_all`, the result is empty if a server is silent.
  std::set<std::string> Ensembles(bool needs_all) const;

  std::map<std::string, std::string> ensemble_at = {};  // "" if it has none
  bool has_silent = false;
};

// What is known beyond the files of a Destination. An empty id is unknown.
struct EnsembleEvidence {
  std::string declaration = {};
  ServerAnswers members = {};
  // The ensembles of the listed brokers, if none of them is silent.
  std::set<std::string> brokers = {};
};

// Returns the id of the only ensemble that the command may use, or "" if no
// file names one. Servers can contradict a name, but they never choose.
// Returns a Pinned error, which says what to unset, if two names disagree, or
// the error of a file that cannot be read.
absl::StatusOr<std::string> FindOneEnsemble(
    const Destination& destination, ServerKind target,
    const EnsembleEvidence& evidence = {});

// Of all other names, only its parent's flag binds a command for a local
// cluster. Returns a Pinned error for any other cluster, also for a new one.
// REQUIRES: `destination` has a local cluster.
absl::Status CheckLocalClusterIsParents(const Destination& destination);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_ONE_ENSEMBLE_H_
