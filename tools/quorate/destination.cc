#include "tools/quorate/destination.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

using Addresses = std::vector<std::string>;

std::optional<std::string> Variable(const char* name) {
  const char* value = std::getenv(name);
  if (value == nullptr) return std::nullopt;
  return value;
}

// Returns each endpoint once.
absl::StatusOr<Addresses> ParseLists(const std::vector<std::string>& lists) {
  Addresses all;
  for (const std::string& list : lists) {
    ASSIGN_OR_RETURN(const Addresses endpoints, server::ParseEndpoints(list));
    for (const std::string& endpoint : endpoints) {
      if (std::ranges::count(all, endpoint) == 0) all.push_back(endpoint);
    }
  }
  return all;
}

bool AreMembersOf(const std::vector<std::string>& lists,
                  const std::string& directory) {
  const absl::StatusOr<Addresses> endpoints = ParseLists(lists);
  const absl::StatusOr<ClusterFile> cluster = LoadCluster(directory);
  if (!endpoints.ok() || !cluster.ok()) return false;
  return std::ranges::all_of(*endpoints, [&](const std::string& endpoint) {
    return std::ranges::count(cluster->members, endpoint,
                              &ClusterMember::address) > 0;
  });
}

absl::StatusOr<Addresses> BrokersOf(const std::string& directory) {
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadCluster(directory));
  Addresses endpoints = cluster.BrokerAddresses();
  if (endpoints.empty()) {
    return LocalError(absl::StrCat(
        directory, " has no brokers; to start some: quorate cluster up --dir ",
        directory, " --brokers 3"));
  }
  return endpoints;
}

}  // namespace

void Destination::ReadVariables() {
  endpoints_variable = Variable("QUORATE_ENDPOINTS");
  brokers_variable = Variable("QUORATE_BROKERS");
  directory_variable = Variable("QUORATE_DIR");
  tls_variables = {Variable("QUORATE_TLS_CERT").value_or(""),
                   Variable("QUORATE_TLS_KEY").value_or(""),
                   Variable("QUORATE_TLS_CA").value_or("")};
  tls_variables.roles = Variable("QUORATE_TLS_ROLES").value_or("");
}

std::string Destination::ClusterOfMembers() const {
  if (!endpoints.empty()) return "";
  if (!directory.empty()) return directory;
  if (!endpoints_variable.value_or("").empty()) return "";
  return directory_variable.value_or("");
}

std::string Destination::ClusterOfBrokers(const Addresses& flag) const {
  const bool has_list =
      !flag.empty() ||
      (endpoints.empty() && !brokers_variable.value_or("").empty());
  return directory.empty() && has_list ? "" : Directory().value_or("");
}

// An empty variable was meant to name something, so the default is not used.
bool Destination::UsesDefault() const {
  return endpoints.empty() && directory.empty() && !endpoints_variable &&
         !directory_variable;
}

absl::StatusOr<Addresses> Destination::Members() const {
  if (UsesDefault()) return Addresses{kDefaultEndpoint};
  if (!endpoints.empty()) return ParseLists(endpoints);
  if (const std::string local = ClusterOfMembers(); !local.empty()) {
    ASSIGN_OR_RETURN(const ClusterFile cluster, LoadCluster(local));
    return cluster.MemberAddresses();
  }
  const std::string list = endpoints_variable.value_or("");
  if (!list.empty()) return ParseLists({list});
  return UsageError(absl::StrCat(
      "no endpoints given: ",
      endpoints_variable ? "QUORATE_ENDPOINTS" : "QUORATE_DIR",
      " is empty; set it, or pass --endpoints HOST:PORT,... or --dir DIR"));
}

absl::StatusOr<Addresses> Destination::Brokers(
    const std::vector<std::string>& flag) const {
  if (!flag.empty()) return ParseLists(flag);
  const std::string list = brokers_variable.value_or("");
  if (endpoints.empty() && directory.empty() && !list.empty()) {
    return ParseLists({list});
  }
  const absl::StatusOr<std::string> local = Directory();
  if (local.ok()) return BrokersOf(*local);
  if (!UsesDefault() || !brokers_variable) return Addresses();
  return UsageError(
      "no brokers given: QUORATE_BROKERS is empty; set it, or pass --brokers "
      "HOST:PORT,... or --endpoints HOST:PORT,...");
}

absl::StatusOr<std::string> Destination::Directory() const {
  std::string local =
      directory.empty() ? directory_variable.value_or("") : directory;
  if (local.empty()) {
    return UsageError(
        "no cluster directory given; pass --dir DIR or set QUORATE_DIR. To "
        "create a cluster: quorate cluster up --dir DIR");
  }
  if (endpoints.empty() || AreMembersOf(endpoints, local)) return local;
  return UsageError(absl::StrCat(
      "this command acts on the local cluster in ", local,
      ", but --endpoints names other members; omit --endpoints, or pass the "
      "--dir of their cluster"));
}

TlsFiles Destination::Tls() const {
  TlsFiles files = tls_variables;
  const absl::StatusOr<std::string> local = Directory();
  const std::string list = endpoints_variable.value_or("");
  if (local.ok() && (!endpoints.empty() || !ClusterOfMembers().empty() ||
                     AreMembersOf({list}, *local))) {
    files = LoadCluster(*local, storage::Copies::kTakenForRescue)
                .value_or(ClusterFile())
                .tls;
  }
  for (const auto file :
       {&TlsFiles::cert, &TlsFiles::key, &TlsFiles::ca, &TlsFiles::roles}) {
    if (!(tls.*file).empty()) files.*file = tls.*file;
  }
  return files;
}

std::string Destination::ConflictOfVariables() const {
  const std::string list = endpoints_variable.value_or("");
  const std::string local = directory_variable.value_or("");
  if (!endpoints.empty() || !directory.empty() || list.empty() ||
      local.empty() || AreMembersOf({list}, local)) {
    return "";
  }
  return absl::StrCat(
      "QUORATE_ENDPOINTS does not name members of the cluster in QUORATE_DIR (",
      local,
      "). Commands for members use the former, and commands for brokers and "
      "local clusters the latter; unset one of them");
}

}  // namespace quorate::tools
