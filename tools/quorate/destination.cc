#include "tools/quorate/destination.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/hex.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/tls/credentials.h"
#include "tools/cluster/cluster_ensembles.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/common/words.h"
#include "tools/quorate/pin_file.h"

namespace quorate::tools {
namespace {

using Addresses = std::vector<std::string>;

constexpr char kParentVariable[] = "QUORATE_PARENT_ENSEMBLE";

std::optional<std::string> Variable(const char* name) {
  const char* value = std::getenv(name);
  if (value == nullptr) return std::nullopt;
  return value;
}

// Follows the ensemble's id in kParentVariable.
std::string ListOfVariables(const DestinationOptions& given) {
  return absl::StrCat(";", given.endpoints_variable.value_or(""), ";",
                      given.brokers_variable.value_or(""), ";",
                      given.directory_variable.value_or(""));
}

// Returns each address once.
absl::StatusOr<Addresses> ParseList(const std::string& list) {
  ASSIGN_OR_RETURN(const Addresses parsed, server::ParseEndpoints(list));
  Addresses all;
  for (const std::string& address : parsed) {
    if (std::ranges::count(all, address) == 0) all.push_back(address);
  }
  return all;
}

template <typename Server>
bool AreAmong(const std::string& list, const std::vector<Server>& servers) {
  const absl::StatusOr<Addresses> addresses = ParseList(list);
  return addresses.ok() &&
         std::ranges::all_of(*addresses, [&](const std::string& address) {
           return std::ranges::count(servers, address, &Server::address) > 0;
         });
}

bool AreMembersIn(const std::string& list, const std::string& directory) {
  return AreAmong(list, LoadCluster(directory).value_or(ClusterFile()).members);
}

absl::StatusOr<Addresses> MembersIn(const std::string& directory) {
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadCluster(directory));
  return cluster.MemberAddresses();
}

absl::StatusOr<Addresses> BrokersIn(const std::string& directory) {
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadCluster(directory));
  if (!cluster.BrokerAddresses().empty()) return cluster.BrokerAddresses();
  return LocalError(absl::StrCat(
      directory, " has no brokers; to start some: quorate cluster up --dir ",
      directory, " --brokers 3"));
}

// The user does not see a variable in the command, so its errors name it.
absl::StatusOr<Addresses> AddressesOf(
    const Setting& setting,
    absl::StatusOr<Addresses> (*read)(const std::string&)) {
  absl::StatusOr<Addresses> found = read(setting.value);
  if (found.ok() || !setting.is_variable) return found;
  return WithHint(found.status(), "that value comes from " + setting.name);
}

// The rule of precedence.
void ChooseSettings(const DestinationOptions& given, Destination& to) {
  to.members = {"--endpoints", absl::StrJoin(given.endpoints, ",")};
  to.brokers = {"--brokers", absl::StrJoin(given.brokers, ",")};
  to.directory = {"--dir", given.directory};
  if (to.members.IsSet() || to.brokers.IsSet() || to.directory.IsSet()) return;
  const auto variable = [](const char* name, const auto& value) {
    return Setting{name, value.value_or(""), /*is_variable=*/true};
  };
  to.members = variable("QUORATE_ENDPOINTS", given.endpoints_variable);
  to.brokers = variable("QUORATE_BROKERS", given.brokers_variable);
  to.directory = variable("QUORATE_DIR", given.directory_variable);
  absl::string_view id = given.parent_variable;
  if (absl::ConsumeSuffix(&id, ListOfVariables(given)))
    to.parent_ensemble = HexToBytes(id);
}

void FindMembers(const DestinationOptions& given, Destination& to) {
  if (to.members.IsSet()) {
    to.member_addresses = AddressesOf(to.members, ParseList);
  } else if (to.directory.IsSet()) {
    to.cluster_of_members = to.directory.value;
    to.member_addresses = AddressesOf(to.directory, MembersIn);
  } else if (to.members.is_variable &&
             (given.endpoints_variable || given.directory_variable)) {
    // An empty variable was meant to name something.
    to.member_addresses = UsageError(absl::StrCat(
        "no endpoints given: ",
        given.endpoints_variable ? "QUORATE_ENDPOINTS" : "QUORATE_DIR",
        " is empty; set it, or pass --endpoints HOST:PORT,... or --dir DIR"));
  } else {
    to.uses_default = true;
    to.member_addresses = Addresses{kDefaultEndpoint};
  }
}

absl::StatusOr<Addresses> FindBrokers(const DestinationOptions& given,
                                      const Destination& to) {
  if (to.brokers.IsSet()) return AddressesOf(to.brokers, ParseList);
  if (to.directory.IsSet() && to.local_cluster.ok())
    return AddressesOf(to.directory, BrokersIn);
  if (!to.uses_default || !given.brokers_variable) return Addresses();
  return UsageError(
      "no brokers given: QUORATE_BROKERS is empty; set it, or pass --brokers "
      "HOST:PORT,... or --endpoints HOST:PORT,...");
}

// No flag switches QUORATE_DIR off here, as long as it agrees with that flag.
absl::StatusOr<std::string> FindLocalCluster(const DestinationOptions& given) {
  std::string local = given.directory.empty()
                          ? given.directory_variable.value_or("")
                          : given.directory;
  if (local.empty()) {
    return UsageError(
        "no cluster directory given; pass --dir DIR or set QUORATE_DIR. To "
        "create a cluster: quorate cluster up --dir DIR");
  }
  if (given.endpoints.empty() ||
      AreMembersIn(absl::StrJoin(given.endpoints, ","), local)) {
    return local;
  }
  return UsageError(absl::StrCat(
      "this command acts on the local cluster in ", local,
      ", but --endpoints names other members; omit --endpoints, or pass the "
      "--dir of their cluster"));
}

// A flag does not switch QUORATE_DIR off here, because it may name a server of
// that cluster.
bool UsesLocalCertificates(const DestinationOptions& given,
                           const Destination& to) {
  if (!to.local_cluster.ok()) return false;
  const std::string& local = *to.local_cluster;
  const std::string members = given.endpoints.empty() && given.directory.empty()
                                  ? given.endpoints_variable.value_or("")
                                  : "";
  if (!members.empty() && !AreMembersIn(members, local)) return false;
  return !to.brokers.IsSet() || to.directory.IsSet() ||
         given.tls_variables.empty() ||
         AreAmong(absl::StrReplaceAll(to.brokers.value,
                                      {{"localhost:", "127.0.0.1:"}}),
                  LoadCluster(local).value_or(ClusterFile()).brokers);
}

void FindTlsFiles(const DestinationOptions& given, Destination& to) {
  if (UsesLocalCertificates(given, to)) {
    to.tls = LoadCluster(*to.local_cluster, storage::Copies::kTakenForRescue)
                 .value_or(ClusterFile())
                 .tls;
  } else {
    to.tls = given.tls_variables;
    to.has_tls_variables = !to.tls.empty();
  }
  for (const auto file :
       {&TlsFiles::cert, &TlsFiles::key, &TlsFiles::ca, &TlsFiles::roles}) {
    if (!(given.tls.*file).empty()) to.tls.*file = given.tls.*file;
  }
}

// Also finds out whether the lists beside the directory are its own.
absl::StatusOr<std::string> ReadDirectory(Destination& to) {
  if (to.directory.IsSet() && (to.members.IsSet() || to.brokers.IsSet())) {
    const absl::StatusOr<ClusterFile> cluster =
        LoadCluster(to.directory.value, storage::Copies::kTakenForRescue);
    if (!cluster.ok()) {
      return WithHint(cluster.status(), "to use only the listed servers, " +
                                            to.directory.Removal());
    }
    to.members.is_local = AreAmong(to.members.value, cluster->members);
    to.brokers.is_local = AreAmong(to.brokers.value, cluster->brokers);
  }
  return EnsembleIn(to.directory.value);
}

}  // namespace

void DestinationOptions::ReadVariables() {
  endpoints_variable = Variable("QUORATE_ENDPOINTS");
  brokers_variable = Variable("QUORATE_BROKERS");
  directory_variable = Variable("QUORATE_DIR");
  tls_variables = {Variable("QUORATE_TLS_CERT").value_or(""),
                   Variable("QUORATE_TLS_KEY").value_or(""),
                   Variable("QUORATE_TLS_CA").value_or("")};
  tls_variables.roles = Variable("QUORATE_TLS_ROLES").value_or("");
  parent_variable = Variable(kParentVariable).value_or("");
}

std::map<std::string, std::optional<std::string>>
DestinationOptions::VariablesForChild(const std::string& ensemble_id) const {
  if (endpoints.empty() && brokers.empty() && directory.empty()) return {};
  return {{kParentVariable,
           absl::BytesToHexString(ensemble_id) + ListOfVariables(*this)}};
}

std::string DestinationOptions::Flags() const {
  std::string flags;
  const auto add = [&flags](const char* flag, const std::string& value) {
    if (!value.empty())
      absl::StrAppend(&flags, " ", flag, " ", QuoteWord(value));
  };
  add("--dir", directory);
  add("--endpoints", absl::StrJoin(endpoints, ","));
  add("--brokers", absl::StrJoin(brokers, ","));
  add("--pin-file", pin_file);
  add("--tls-cert", tls.cert);
  add("--tls-key", tls.key);
  add("--tls-ca", tls.ca);
  add("--tls-roles", tls.roles);
  return flags;
}

Destination ResolveDestination(const DestinationOptions& options) {
  Destination to;
  ChooseSettings(options, to);
  FindMembers(options, to);
  if (to.directory.is_variable && (to.members.IsSet() || to.brokers.IsSet()) &&
      !FileExists(ClusterFilePath(to.directory.value))) {
    to.stale_directory = std::exchange(to.directory.value, "");
  }
  to.local_cluster = FindLocalCluster(options);
  to.broker_addresses = FindBrokers(options, to);
  to.directory_ensemble = ReadDirectory(to);
  FindTlsFiles(options, to);
  to.pin_file = options.pin_file;
  if (!to.pin_file.empty()) to.pin = LoadPin(to.pin_file);
  return to;
}

absl::Status NameTlsVariables(const Destination& destination,
                              const absl::Status& status) {
  if (status.ok() || !destination.has_tls_variables ||
      TlsSource::Open(destination.tls).status() != status) {
    return status;
  }
  return WithHint(status,
                  "QUORATE_TLS_CERT, QUORATE_TLS_KEY and QUORATE_TLS_CA name "
                  "the files that no flag names");
}

}  // namespace quorate::tools
