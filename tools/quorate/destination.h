// Which ensemble, brokers or local cluster a command acts on.
//
// A flag always beats a variable. A command that cannot use the flag that was
// given is refused, instead of acting on what a variable names.

#ifndef QUORATE_TOOLS_QUORATE_DESTINATION_H_
#define QUORATE_TOOLS_QUORATE_DESTINATION_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/runtime/tls/files.h"

namespace quorate::tools {

inline constexpr char kDefaultEndpoint[] = "127.0.0.1:7400";

struct Destination {
  // The flags; empty if absent. Each string may be a list.
  std::vector<std::string> endpoints;
  std::string directory;
  TlsFiles tls;

  // QUORATE_ENDPOINTS, QUORATE_BROKERS and QUORATE_DIR, if they are set.
  std::optional<std::string> endpoints_variable;
  std::optional<std::string> brokers_variable;
  std::optional<std::string> directory_variable;
  // QUORATE_TLS_CERT, QUORATE_TLS_KEY and QUORATE_TLS_CA.
  TlsFiles tls_variables;

  void ReadVariables();

  // The local cluster that Members() takes its addresses from, or "".
  std::string ClusterOfMembers() const;
  // The local cluster to which the brokers of Brokers(flag) must belong, or "".
  std::string ClusterOfBrokers(const std::vector<std::string>& flag) const;
  bool UsesDefault() const;

  // These return Usage if nothing is named, a list is malformed, or --endpoints
  // names something else, and Local if a directory holds no such cluster.

  // The first of --endpoints, --dir, QUORATE_ENDPOINTS, QUORATE_DIR and the
  // default.
  absl::StatusOr<std::vector<std::string>> Members() const;
  // The first of `flag` (--brokers), --dir, QUORATE_BROKERS and QUORATE_DIR.
  // An empty list means that the ensemble of Members() is to be asked.
  absl::StatusOr<std::vector<std::string>> Brokers(
      const std::vector<std::string>& flag) const;
  // The first of --dir and QUORATE_DIR.
  absl::StatusOr<std::string> Directory() const;

  // The flags. What they leave open comes from the local cluster that the
  // command acts on, or without one from the variables.
  TlsFiles Tls() const;

  // A warning if QUORATE_ENDPOINTS and QUORATE_DIR name different ensembles and
  // no flag decides between them; otherwise "".
  std::string ConflictOfVariables() const;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_DESTINATION_H_
