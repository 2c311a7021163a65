#include "tools/quorate/destination.h"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/common/words.h"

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

template <typename Server>
bool AreAmong(const Addresses& lists, const std::vector<Server>& servers) {
  const absl::StatusOr<Addresses> addresses = ParseLists(lists);
  return addresses.ok() &&
         std::ranges::all_of(*addresses, [&](const std::string& address) {
           return std::ranges::count(servers, address, &Server::address) > 0;
         });
}

bool AreMembersIn(const Addresses& lists, const std::string& directory) {
  return AreMembersOf(lists, LoadCluster(directory).value_or(ClusterFile()));
}

Setting SettingOf(const Destination& all, Setting flag, const char* variable,
                  const std::optional<std::string>& value) {
  if (!all.endpoints.empty() || !all.brokers.empty() || !all.directory.empty())
    return flag;
  return {variable, value.value_or(""), /*is_variable=*/true};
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

bool AreMembersOf(const Addresses& lists, const ClusterFile& cluster) {
  return AreAmong(lists, cluster.members);
}

bool AreBrokersOf(const Addresses& lists, const ClusterFile& cluster) {
  return AreAmong(lists, cluster.brokers);
}

void Destination::ReadVariables() {
  endpoints_variable = Variable("QUORATE_ENDPOINTS");
  brokers_variable = Variable("QUORATE_BROKERS");
  directory_variable = Variable("QUORATE_DIR");
  tls_variables = {Variable("QUORATE_TLS_CERT").value_or(""),
                   Variable("QUORATE_TLS_KEY").value_or(""),
                   Variable("QUORATE_TLS_CA").value_or("")};
  tls_variables.roles = Variable("QUORATE_TLS_ROLES").value_or("");
}

Setting Destination::MembersSetting() const {
  return SettingOf(*this, {"--endpoints", absl::StrJoin(endpoints, ",")},
                   "QUORATE_ENDPOINTS", endpoints_variable);
}

Setting Destination::BrokersSetting() const {
  return SettingOf(*this, {"--brokers", absl::StrJoin(brokers, ",")},
                   "QUORATE_BROKERS", brokers_variable);
}

Setting Destination::DirectorySetting() const {
  return SettingOf(*this, {"--dir", directory}, "QUORATE_DIR",
                   directory_variable);
}

bool Destination::HasStaleDirectory() const {
  const Setting local = DirectorySetting();
  return local.IsSet() && local.is_variable &&
         (MembersSetting().IsSet() || BrokersSetting().IsSet()) &&
         !FileExists(ClusterFilePath(local.value));
}

std::string Destination::ClusterOfMembers() const {
  if (!endpoints.empty()) return "";
  if (!directory.empty()) return directory;
  if (!endpoints_variable.value_or("").empty()) return "";
  return directory_variable.value_or("");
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
    const std::vector<std::string>& lists) const {
  if (!lists.empty()) return ParseLists(lists);
  if (const Setting list = BrokersSetting(); list.IsSet())
    return ParseLists({list.value});
  if (DirectorySetting().IsSet() && !HasStaleDirectory() && Directory().ok())
    return BrokersOf(DirectorySetting().value);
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
  if (endpoints.empty() || AreMembersIn(endpoints, local)) return local;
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
                     AreMembersIn({list}, *local))) {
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

std::string Destination::Flags() const {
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
  return flags;
}

}  // namespace quorate::tools
