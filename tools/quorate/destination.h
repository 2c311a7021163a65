// Which ensemble, brokers or local cluster a command acts on.
//
// --endpoints, --brokers or --dir switches all three variables off. What
// remains must name one ensemble, which one_ensemble.h decides.

#ifndef QUORATE_TOOLS_QUORATE_DESTINATION_H_
#define QUORATE_TOOLS_QUORATE_DESTINATION_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/client/session.h"
#include "coord/runtime/tls/files.h"

namespace quorate::tools {

inline constexpr char kDefaultEndpoint[] = "127.0.0.1:7400";

// What the user has given.
struct DestinationOptions {
  // The flags; empty if absent. Each string may be a list.
  std::vector<std::string> endpoints = {};
  std::vector<std::string> brokers = {};  // only some commands take it
  std::string directory = {};
  std::string pin_file = {};
  TlsFiles tls = {};

  // QUORATE_ENDPOINTS, QUORATE_BROKERS and QUORATE_DIR, if they are set.
  std::optional<std::string> endpoints_variable = {};
  std::optional<std::string> brokers_variable = {};
  std::optional<std::string> directory_variable = {};
  // QUORATE_TLS_CERT, QUORATE_TLS_KEY and QUORATE_TLS_CA.
  TlsFiles tls_variables = {};
  std::string parent_variable = {};  // QUORATE_PARENT_ENSEMBLE

  void ReadVariables();
  // A command under lock, elect or process inherits the variables that a flag
  // has overridden. These bind it to `ensemble_id` until it changes one of
  // those.
  std::map<std::string, std::optional<std::string>> VariablesForChild(
      const std::string& ensemble_id) const;

  // The flags above, quoted, and each after a space. A printed command ends in
  // them, so that it goes where this one went.
  std::string Flags() const;
};

// A flag or a variable that names servers.
struct Setting {
  bool IsSet() const { return !value.empty(); }
  // Returns "unset QUORATE_DIR", or "omit --dir".
  std::string Removal() const {
    return (is_variable ? "unset " : "omit ") + name;
  }

  std::string name = {};
  std::string value = {};
  bool is_variable = false;
  bool is_local = false;  // a list of only the named local cluster's servers
};

// Where those options lead. An error fails only a command that needs the field.
struct Destination {
  // The flags, or else the variables.
  Setting members = {};
  Setting brokers = {};
  Setting directory = {};
  // A QUORATE_DIR that holds no cluster, while another variable names servers.
  // It may have outlived its cluster, so it is left out of `directory`.
  std::string stale_directory = {};

  // The list of members, or else those of the local cluster or the default.
  absl::StatusOr<std::vector<std::string>> member_addresses;
  std::string cluster_of_members = {};  // set if they are the local cluster's
  bool uses_default = false;
  // The list of brokers, or else those of the local cluster. If it is empty,
  // the members are to be asked.
  absl::StatusOr<std::vector<std::string>> broker_addresses;
  // The first of --dir and QUORATE_DIR, for a command for a local cluster.
  absl::StatusOr<std::string> local_cluster;

  // The id that VariablesForChild() has bound this command to, or "".
  std::string parent_ensemble = {};
  std::string pin_file = {};
  absl::StatusOr<client::Pin> pin = client::Pin();
  // The id of the ensemble in `directory`, or "" if that is unknown.
  absl::StatusOr<std::string> directory_ensemble = std::string();

  // The flags. What they leave open comes from the local cluster that the
  // command acts on, or without one from the variables.
  TlsFiles tls = {};
  bool has_tls_variables = false;
};

// Reads the pin file and the local cluster, and asks no server.
Destination ResolveDestination(const DestinationOptions& options);

// Adds a hint if `status` is an error of TLS files that variables have named.
absl::Status NameTlsVariables(const Destination& destination,
                              const absl::Status& status);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_DESTINATION_H_
