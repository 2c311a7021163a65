#include "tools/zookeeper/servers.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/limits.h"
#include "coord/runtime/host_port.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools::zk {
namespace {

using server::HostPort;

constexpr char kWildcard[] = "0.0.0.0";
constexpr char kLoopback[] = "127.0.0.1";
constexpr uint16_t kStandalonePort = 7400;

struct ClientPorts {
  std::optional<HostPort> plain;
  std::optional<HostPort> secure;
};

struct Server {
  HostPort address;  // with the quorum port
  bool is_observer = false;
  ClientPorts clients;
};
using Servers = std::map<int64_t, Server>;

// Spells each host in one way, because all founders need the same list.
absl::StatusOr<HostPort> MakeAddress(absl::string_view subject,
                                     absl::string_view host,
                                     absl::string_view port) {
  std::string name = absl::AsciiStrToLower(
      absl::StripSuffix(absl::StripPrefix(host, "["), "]"));
  in6_addr bits = {};
  std::array<char, INET6_ADDRSTRLEN> text = {};
  if (inet_pton(AF_INET6, name.c_str(), &bits) == 1)
    name = inet_ntop(AF_INET6, &bits, text.data(), text.size());
  if (name == "::") name = kWildcard;  // Java listens on both families.
  if (absl::StrContains(name, ':')) name = absl::StrCat("[", name, "]");
  absl::StatusOr<HostPort> address = server::ParseHostPort(
      absl::StrCat(name, ":", absl::StripPrefix(port, "+")));
  if (address.ok() && address->port != 0) return address;
  return UsageError(absl::StrCat(
      subject, ": expected a host and a port from 1 to 65535; found \"",
      Printable(host), "\" and \"", Printable(port), "\""));
}

std::vector<absl::string_view> SplitAtColons(absl::string_view text) {
  const size_t colon =
      text.find(':', absl::StartsWith(text, "[") ? text.find(']') : 0);
  if (colon == text.npos) return {text};
  std::vector<absl::string_view> parts =
      absl::StrSplit(text.substr(colon + 1), ':');
  parts.insert(parts.begin(), text.substr(0, colon));
  while (parts.size() > 1 && parts.back().empty()) parts.pop_back();
  return parts;
}

absl::StatusOr<Server> ParseServer(const std::string& key,
                                   absl::string_view value, Plan& plan) {
  const absl::Status malformed = UsageError(absl::StrCat(
      key, ": expected HOST:PORT:PORT[:observer][;[HOST:]PORT]; found \"",
      Printable(value), "\""));
  std::vector<absl::string_view> sides = absl::StrSplit(value, ';');
  sides.resize(3);
  if (absl::StrContains(sides[0], '|')) {
    plan.Add(Verdict::kWarning, key,
             "a member has one address, so only the first is used; check that "
             "it is the first on every machine");
  }
  const auto parts = SplitAtColons(sides[0].substr(0, sides[0].find('|')));
  if (parts.size() < 2 || parts.size() > 4) return malformed;
  const std::string role =
      parts.size() == 4 ? absl::AsciiStrToLower(parts[3]) : "participant";
  if (role != "participant" && role != "observer") return malformed;
  Server server;
  server.is_observer = role == "observer";
  ASSIGN_OR_RETURN(server.address, MakeAddress(key, parts[0], parts[1]));
  if (parts.size() > 2)
    RETURN_IF_ERROR(MakeAddress(key, parts[0], parts[2]).status());
  for (const auto& [side, port] :
       {std::pair(sides[1], &server.clients.plain),
        std::pair(sides[2], &server.clients.secure)}) {
    if (side.empty()) continue;
    const auto client = SplitAtColons(side);
    if (client.size() > 2) return malformed;
    ASSIGN_OR_RETURN(
        *port, MakeAddress(key, client.size() == 2 ? client[0] : kWildcard,
                           client.back()));
  }
  return server;
}

absl::StatusOr<Servers> ParseServers(Settings& settings, Plan& plan) {
  for (const char* prefix : {"group", "weight"}) {
    for (const auto& [key, value] : settings.TakeAll(prefix)) {
      plan.Add(Verdict::kBreaks, Printable(key),
               "Quorate has no hierarchical quorums: any majority of the "
               "voters decides. Check that it survives the loss of a site");
    }
  }
  Servers servers;
  constexpr absl::string_view kPrefix = "server.";
  for (const auto& [key, value] : settings.TakeAll(kPrefix)) {
    int64_t id = 0;
    if (!absl::SimpleAtoi(key.substr(kPrefix.size()), &id) || id < 0 ||
        servers.contains(id)) {
      return UsageError(absl::StrCat(
          "expected server.ID, with another number of at least 0 in each "
          "line; found ",
          Printable(key)));
    }
    ASSIGN_OR_RETURN(servers[id], ParseServer(key, value, plan));
  }
  return servers;
}

absl::StatusOr<Servers> ReadServers(Settings& settings, Plan& plan) {
  const Settings::Value path = settings.Take("dynamicConfigFile");
  if (!path) return ParseServers(settings, plan);
  ASSIGN_OR_RETURN(Properties lines, ReadProperties(AbsolutePath(*path)));
  Settings dynamic(std::move(lines), {});
  ASSIGN_OR_RETURN(Servers servers, ParseServers(dynamic, plan));
  dynamic.Take("version");
  for (const Settings* each : {&dynamic, &settings}) {
    for (const std::string& key : each->Remaining()) {
      if (each == &settings && !absl::StartsWith(key, "server.")) continue;
      return UsageError(
          absl::StrCat("expected all server.ID lines, and nothing else, in ",
                       Printable(*path), "; found ", Printable(key),
                       each == &settings ? " in zoo.cfg" : " there"));
    }
  }
  plan.Add(Verdict::kCarried, "dynamicConfigFile",
           absl::StrCat("the servers were read from ", Printable(*path)));
  return servers;
}

absl::StatusOr<int64_t> ReadOwnId(const std::string& path,
                                  const Servers& servers) {
  ASSIGN_OR_RETURN(const std::string text, ReadText(path, kMaxSettingsBytes));
  const std::string line = text.substr(0, text.find_first_of("\r\n"));
  if (int64_t id = 0; absl::SimpleAtoi(line, &id) && servers.contains(id))
    return id;
  return UsageError(absl::StrCat(
      path, ": expected the ID of one of the server.ID lines; found \"",
      Printable(line), "\""));
}

absl::Status ConvertDirectories(Settings& settings, Plan& plan) {
  for (const auto& [key, directory] :
       {std::pair("dataDir", &plan.zookeeper.data),
        std::pair("dataLogDir", &plan.zookeeper.log)}) {
    const std::string path = settings.Take(key).value_or("");
    if (path.empty()) continue;
    *directory = AbsolutePath(path);
    if (path.front() == '/') continue;
    plan.Add(Verdict::kWarning, key,
             absl::StrCat("the path is relative, and was taken as ",
                          Printable(*directory),
                          "; run this command in ZooKeeper's working "
                          "directory"));
  }
  if (!plan.zookeeper.data.empty()) return absl::OkStatus();
  return UsageError(absl::StrCat(plan.options.zoo_cfg,
                                 ": expected a zoo.cfg; found no dataDir"));
}

// `ports` are those of this server's own line, which take precedence.
absl::Status ConvertClientPorts(Settings& settings, ClientPorts ports,
                                bool is_advertised, Plan& plan) {
  for (const auto& [key, port] :
       {std::pair<std::string, std::optional<HostPort>*>("clientPort",
                                                         &ports.plain),
        {"secureClientPort", &ports.secure}}) {
    const std::string number = settings.Take(key).value_or("0");
    const std::string host = settings.Take(key + "Address").value_or(kWildcard);
    if (*port || number == "0") continue;
    ASSIGN_OR_RETURN(*port,
                     MakeAddress(key, host.empty() ? kLoopback : host, number));
  }
  if (!ports.plain && !ports.secure) {
    return UsageError(absl::StrCat(
        plan.options.zoo_cfg,
        ": expected clientPort, secureClientPort, or a client port in this "
        "server's server.ID line; found none"));
  }
  plan.plain_port = ports.plain;
  plan.secure_port = ports.secure;
  for (std::optional<HostPort>* port : {&plan.plain_port, &plan.secure_port}) {
    if (*port && (*port)->IsWildcard()) (*port)->host = kLoopback;
  }
  plan.client_address = ports.plain ? *ports.plain : *ports.secure;
  plan.Set(ports.plain ? "clientPort" : "secureClientPort", "zookeeper-listen",
           plan.client_address.ToString());
  if (ports.plain && ports.secure) {
    plan.Set("secureClientPort", "zookeeper-secure-listen",
             ports.secure->ToString());
  }
  // Curator would replace its connect string by addresses that are new there.
  if (!is_advertised) plan.Set("", "zookeeper-advertise", "off");
  return absl::OkStatus();
}

absl::Status ConvertStandalone(Plan& plan) {
  // ZooKeeper had no such port, so it stays closed unless the operator asks.
  const bool is_local = plan.options.host.empty();
  ASSIGN_OR_RETURN(
      plan.address,
      MakeAddress("--host", is_local ? kLoopback : plan.options.host,
                  absl::StrCat(kStandalonePort)));
  const HostPort listen = {plan.address.IsLoopback() ? kLoopback : kWildcard,
                           kStandalonePort};
  plan.voters = {plan.address};
  plan.voter_ids = {1};
  plan.hosts = {plan.address.host};
  plan.Set("", "zookeeper-standalone", "true");
  plan.Set("", "id", "1");
  plan.Set("", "listen", listen.ToString());
  plan.Set("", "advertise", plan.address.ToString());
  plan.Set("a standalone server", "founders", "1=" + plan.address.ToString());
  return absl::OkStatus();
}

// Above ZooKeeper's usual ids, so that it is the same on a machine whose file
// lacks an observer.
int64_t SubstituteForZero(const Servers& servers) {
  int64_t id = 256;
  while (servers.contains(id)) ++id;
  return id;
}

void ConvertMembers(const Servers& servers, int64_t own, Plan& plan) {
  std::map<int64_t, std::string> founders;
  std::vector<std::string> seeds;
  std::set<std::string> seen;
  for (const auto& [id, server] : servers) {
    const std::string key = absl::StrCat("server.", id);
    const std::string address = server.address.ToString();
    const int64_t member = id == 0 ? SubstituteForZero(servers) : id;
    if (id == 0) {
      plan.Add(Verdict::kWarning, key,
               absl::StrCat("Quorate has no id 0, so this server becomes "
                            "member ",
                            member));
    }
    if (id == own) {
      plan.id = member;
      plan.Set("myid", "id", absl::StrCat(member));
    }
    if (server.address.IsWildcard()) {
      plan.Add(Verdict::kBreaks, key,
               "its host is a wildcard, but all members need the same list of "
               "addresses. Pass this machine's name, as the other servers list "
               "it, with --host");
    } else if (!seen.insert(address).second) {
      plan.Add(Verdict::kBreaks, key,
               absl::StrCat("another server also has the address ", address));
    }
    (server.is_observer ? plan.learners : plan.voters)
        .push_back(server.address);
    if (server.is_observer) continue;
    founders[member] = address;
    seeds.push_back(address);
    plan.voter_ids.push_back(member);
    if (id == own) continue;
    const HostPort clients = server.clients.plain.value_or(
        server.clients.secure.value_or(plan.client_address));
    plan.other_client_addresses.push_back({server.address.host, clients.port});
  }
  if (founders.empty() || founders.size() > consensus::kMaxVoters ||
      plan.learners.size() > consensus::kMaxLearners) {
    plan.Add(Verdict::kBreaks, "server.ID",
             absl::StrCat("expected 1 to ", consensus::kMaxVoters,
                          " participants and at most ", consensus::kMaxLearners,
                          " observers; found ", founders.size(), " and ",
                          plan.learners.size()));
  }
  if (!plan.is_voter) {
    plan.Set("participants", "join", absl::StrJoin(seeds, ","));
    return plan.Set("", "observer", "true");
  }
  plan.Set("participants", "founders",
           absl::StrJoin(founders, ",", absl::PairFormatter("=")));
  if (plan.learners.size() > consensus::Limits().max_learners) {
    plan.Set("observers", "limit",
             absl::StrCat("max_learners=", plan.learners.size()));
  }
}

enum class Spelling : uint8_t { kAddress, kShortName, kFullName };

Spelling SpellingOf(const std::string& host) {
  if (absl::StrContains(host, ':') ||
      host.find_first_not_of("0123456789.") == host.npos)
    return Spelling::kAddress;
  return absl::StrContains(host, '.') ? Spelling::kFullName
                                      : Spelling::kShortName;
}

// All founders need the same list. A list that mixes spellings usually names
// its own server in another way than the rest, and so differs on each machine.
// Addresses are the one spelling that every machine can find by itself.
void SpellAlike(Servers& servers, Plan& plan) {
  std::set<Spelling> spellings;
  for (const auto& [id, server] : servers) {
    plan.hosts.insert(server.address.host);
    if (!server.is_observer) spellings.insert(SpellingOf(server.address.host));
  }
  if (plan.options.keeps_host_names) return;
  if (spellings.size() == 1 && !plan.options.lists_ip_addresses) return;
  for (auto& [id, server] : servers) {
    if (server.address.IsWildcard()) continue;
    const std::string address = plan.options.resolve(server.address.host);
    const bool is_shadowed =
        HostPort{address}.IsLoopback() &&
        std::ranges::any_of(servers, [&](const auto& other) {
          return !HostPort{plan.options.resolve(other.second.address.host)}
                      .IsLoopback();
        });
    if (!address.empty() && !is_shadowed) {
      server.address.host = address;
      plan.hosts.insert(address);
    } else if (!server.is_observer) {
      plan.Add(Verdict::kBreaks, absl::StrCat("server.", id),
               absl::StrCat("expected an address of ",
                            Printable(server.address.host),
                            " that all servers can reach; found ",
                            address.empty() ? "none" : address,
                            ". Correct /etc/hosts, or pass this machine's "
                            "address with --host"));
    }
  }
  plan.Add(Verdict::kWarning, "server.ID",
           "the members are listed by IP address, so that all machines agree; "
           "pass --ip-addresses on any machine that does not report this");
}

absl::Status ConvertEnsemble(Settings& settings, Servers servers, int64_t own,
                             Plan& plan) {
  HostPort& address = servers.at(own).address;
  HostPort listen = address;
  if (settings.TakeBool("quorumListenOnAllIPs")) listen.host = kWildcard;
  if (!plan.options.host.empty()) {
    ASSIGN_OR_RETURN(address, MakeAddress("--host", plan.options.host,
                                          absl::StrCat(address.port)));
  }
  SpellAlike(servers, plan);
  plan.address = address;
  plan.is_voter = !servers.at(own).is_observer;
  plan.Set(absl::StrCat("server.", own), "listen", listen.ToString());
  plan.Set("", "advertise", address.ToString());
  ConvertMembers(servers, own, plan);
  return absl::OkStatus();
}

}  // namespace

absl::Status ConvertServers(Settings& settings, Plan& plan) {
  RETURN_IF_ERROR(ConvertDirectories(settings, plan));
  ASSIGN_OR_RETURN(const Servers servers, ReadServers(settings, plan));
  const bool may_stand_alone = settings.TakeBool("standaloneEnabled", true);
  if (servers.empty() && !may_stand_alone) {
    return UsageError(
        "expected server.ID lines, as standaloneEnabled is false; found none");
  }
  const bool is_standalone =
      servers.empty() || (may_stand_alone && servers.size() == 1);
  const absl::StatusOr<int64_t> own =
      ReadOwnId(plan.zookeeper.data + "/myid", servers);
  if (!is_standalone) RETURN_IF_ERROR(own.status());
  const ClientPorts listed =
      own.ok() ? servers.at(*own).clients : ClientPorts();
  plan.Set("", "dir", plan.options.directory);
  RETURN_IF_ERROR(ConvertClientPorts(settings, listed,
                                     !is_standalone && listed.plain, plan));
  RETURN_IF_ERROR(is_standalone
                      ? ConvertStandalone(plan)
                      : ConvertEnsemble(settings, servers, *own, plan));
  if (plan.client_address.IsWildcard()) plan.client_address.host = kLoopback;
  if (!plan.is_voter) return absl::OkStatus();
  plan.Set("dataDir", "from-zookeeper", plan.zookeeper.data);
  if (!plan.zookeeper.log.empty())
    plan.Set("dataLogDir", "from-zookeeper-logs", plan.zookeeper.log);
  return absl::OkStatus();
}

}  // namespace quorate::tools::zk
