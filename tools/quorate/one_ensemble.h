// The rule that all names which a command was given must name one ensemble.
// It is pure: ensemble_evidence.h finds out what each name stands for.

#ifndef QUORATE_TOOLS_QUORATE_ONE_ENSEMBLE_H_
#define QUORATE_TOOLS_QUORATE_ONE_ENSEMBLE_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "tools/quorate/destination.h"

namespace quorate::tools {

// The servers to which a command sends its requests.
enum class ServerKind { kMembers, kBrokers };

// What the servers of a list have said. An id has 16 bytes.
struct ServerAnswers {
  std::map<std::string, std::string> ensemble_at = {};  // "" if it has none
  bool has_silent = false;
};

// What is known about each name. An empty id is unknown.
struct EnsembleEvidence {
  // Whether a local cluster is named beside a list, and whether that list has
  // only addresses of that cluster.
  bool directory_has_cluster = false;
  bool members_are_local = false;
  bool brokers_are_local = false;

  std::string directory = {};
  std::string pin_file = {};
  std::string declaration = {};
  ServerAnswers members = {};
  ServerAnswers brokers = {};
};

// Returns the id of the only ensemble that the command may use, or "" if no
// file names one. Servers can contradict a name, but they never choose.
// Returns a Pinned error, which says what to unset, if two names disagree.
absl::StatusOr<std::string> FindOneEnsemble(const Destination& destination,
                                            ServerKind target,
                                            const EnsembleEvidence& evidence);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_ONE_ENSEMBLE_H_
