// Which ensemble, brokers or local cluster a command acts on.
//
// --endpoints, --brokers or --dir switches all three variables off. What
// remains must name one ensemble, which one_ensemble.h decides.

#ifndef QUORATE_TOOLS_QUORATE_DESTINATION_H_
#define QUORATE_TOOLS_QUORATE_DESTINATION_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/runtime/tls/files.h"
#include "tools/cluster/cluster_file.h"

namespace quorate::tools {

inline constexpr char kDefaultEndpoint[] = "127.0.0.1:7400";

// A flag or a variable that names servers.
struct Setting {
  bool IsSet() const { return !value.empty(); }

  std::string name;
  std::string value;
  bool is_variable = false;
};

// Whether `lists` have only addresses of that cluster's members or brokers.
bool AreMembersOf(const std::vector<std::string>& lists,
                  const ClusterFile& cluster);
bool AreBrokersOf(const std::vector<std::string>& lists,
                  const ClusterFile& cluster);

struct Destination {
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

  void ReadVariables();

  // The flag, or the variable unless a flag has switched it off. These are
  // pure.
  Setting MembersSetting() const;
  Setting BrokersSetting() const;
  Setting DirectorySetting() const;
  // Whether QUORATE_DIR holds no cluster, while another variable names servers.
  // It then names nothing, because it may have outlived its cluster.
  bool HasStaleDirectory() const;

  // The local cluster that Members() takes its addresses from, or "".
  std::string ClusterOfMembers() const;
  bool UsesDefault() const;

  // These return Usage if nothing is named, a list is malformed, or --endpoints
  // names something else, and Local if a directory holds no such cluster.

  // The list of members, or else those of the local cluster or the default.
  absl::StatusOr<std::vector<std::string>> Members() const;
  // `lists`, or else the list of brokers, or those of the local cluster. An
  // empty result means that the ensemble of Members() is to be asked.
  absl::StatusOr<std::vector<std::string>> Brokers(
      const std::vector<std::string>& lists) const;
  // The first of --dir and QUORATE_DIR, for a command for a local cluster.
  absl::StatusOr<std::string> Directory() const;

  // The flags. What they leave open comes from the local cluster that the
  // command acts on, or without one from the variables.
  TlsFiles Tls() const;

  // The flags above, quoted, and each after a space. A printed command ends in
  // them, so that it goes where this one went.
  std::string Flags() const;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_DESTINATION_H_
