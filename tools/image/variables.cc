#include "tools/image/variables.h"

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "tools/common/failure.h"

namespace quorate::tools::image {
namespace {

// The keys whose variables differ from them only in case and punctuation.
constexpr char kPlainKeys[] =
    "4lw.commands.whitelist admin.enableServer admin.serverAddress "
    "admin.serverPort autopurge.purgeInterval autopurge.snapRetainCount "
    "client.portUnification clientPort clientPortAddress dataDir dataLogDir "
    "enforce.auth.enabled enforce.auth.schemes initLimit maxClientCnxns "
    "kerberos.removeHostFromPrincipal kerberos.removeRealmFromPrincipal "
    "maxCnxns maxSessionTimeout minSessionTimeout peerType jaasLoginRenew "
    "quorumListenOnAllIPs reconfigEnabled requireClientAuthScheme "
    "secureClientPort secureClientPortAddress serverCnxnFactory "
    "sessionRequireClientSASLAuth skipACL snapCount ssl.authProvider sslQuorum "
    "standaloneEnabled syncLimit tickTime "
    "DigestAuthenticationProvider.superDigest "
    "X509AuthenticationProvider.superUser";
// These follow both "ssl." and "ssl.quorum.".
constexpr char kTlsKeys[] =
    "ciphersuites clientAuth context.supplier.class crl enabledProtocols "
    "hostnameVerification keyStore.location keyStore.password keyStore.type "
    "ocsp protocol trustStore.location trustStore.password trustStore.type";

constexpr std::pair<const char*, const char*> kRenamed[] = {
    {"ZOO_ADMINSERVER_ENABLED", "admin.enableServer"},
    {"ZOO_ADMIN_SERVER_PORT_NUMBER", "admin.serverPort"},
    {"ZOO_AUTOPURGE_INTERVAL", "autopurge.purgeInterval"},
    {"ZOO_AUTOPURGE_RETAIN_COUNT", "autopurge.snapRetainCount"},
    {"ZOO_ENABLE_ADMIN_SERVER", "admin.enableServer"},
    {"ZOO_ENABLE_QUORUM_AUTH", "quorum.auth.serverRequireSasl"},
    {"ZOO_LISTEN_ALLIPS_ENABLED", "quorumListenOnAllIPs"},
    {"ZOO_PORT", "clientPort"},
    {"ZOO_PORT_NUMBER", "clientPort"},
    {"ZOO_TLS_QUORUM_ENABLE", "sslQuorum"},
    {"ZOO_TLS_CLIENT_AUTH", "ssl.clientAuth"},
    {"ZOO_TLS_CLIENT_KEYSTORE_FILE", "ssl.keyStore.location"},
    {"ZOO_TLS_CLIENT_KEYSTORE_PASSWORD", "ssl.keyStore.password"},
    {"ZOO_TLS_CLIENT_TRUSTSTORE_FILE", "ssl.trustStore.location"},
    {"ZOO_TLS_CLIENT_TRUSTSTORE_PASSWORD", "ssl.trustStore.password"},
    {"ZOO_TLS_CLIENT_KEYSTORE_TYPE", "ssl.keyStore.type"},
    {"ZOO_TLS_CLIENT_TRUSTSTORE_TYPE", "ssl.trustStore.type"},
    {"ZOO_TLS_QUORUM_KEYSTORE_TYPE", "ssl.quorum.keyStore.type"},
    {"ZOO_TLS_QUORUM_TRUSTSTORE_TYPE", "ssl.quorum.trustStore.type"},
    {"ZOO_TLS_QUORUM_CLIENT_AUTH", "ssl.quorum.clientAuth"},
    {"ZOO_TLS_QUORUM_KEYSTORE_FILE", "ssl.quorum.keyStore.location"},
    {"ZOO_TLS_QUORUM_KEYSTORE_PASSWORD", "ssl.quorum.keyStore.password"},
    {"ZOO_TLS_QUORUM_TRUSTSTORE_FILE", "ssl.quorum.trustStore.location"},
    {"ZOO_TLS_QUORUM_TRUSTSTORE_PASSWORD", "ssl.quorum.trustStore.password"},
};

std::vector<std::string> SplitAt(absl::string_view text, const char* marks) {
  return absl::StrSplit(text, absl::ByAnyChar(marks), absl::SkipEmpty());
}

std::string Simplified(absl::string_view name) {
  return absl::AsciiStrToLower(
      absl::StrReplaceAll(name, {{"_", ""}, {".", ""}}));
}

bool IsOneOf(absl::string_view value,
             std::initializer_list<const char*> words) {
  return std::ranges::any_of(words, [&](const char* word) {
    return absl::EqualsIgnoreCase(value, word);
  });
}

bool IsOn(absl::string_view value) {
  return IsOneOf(value, {"yes", "true", "1"});
}

// Returns the key of zoo.cfg that the variable sets, or "".
std::string KeyOf(absl::string_view name) {
  for (const auto& [variable, key] : kRenamed) {
    if (name == variable) return key;
  }
  if (absl::ConsumePrefix(&name, "ZOOKEEPER_AUTH_PROVIDER_"))
    return "authProvider." + absl::AsciiStrToLower(name);
  const bool is_literal = absl::ConsumePrefix(&name, "ZOO_CFG_");
  if (!is_literal) name.remove_prefix(name.find('_') + 1);
  std::vector<std::string> keys = SplitAt(kPlainKeys, " ");
  for (const std::string& key : SplitAt(kTlsKeys, " "))
    keys.insert(keys.end(), {"ssl." + key, "ssl.quorum." + key});
  for (const std::string& key : keys) {
    if (Simplified(key) == Simplified(name)) return key;
  }
  // Bitnami's image keeps the case of such a name.
  if (is_literal && absl::AsciiStrToUpper(name) != name)
    return absl::StrReplaceAll(name, {{"_", "."}});
  return "";
}

bool MayGuard(const std::string& name, const std::string& value) {
  if (IsOneOf(value, {"no", "false"})) return false;
  const std::string simple = Simplified(name);
  return std::ranges::any_of(
      SplitAt("acl address auth digest fips group jaas kerberos login password "
              "sasl secure server ssl tls user weight",
              " "),
      [&](const std::string& word) { return absl::StrContains(simple, word); });
}

// Hands out each of the images' variables once.
class Unread {
 public:
  explicit Unread(const Environment& environment) {
    for (const auto& [name, value] : environment) {
      // Kubernetes describes a Service named zookeeper in such variables.
      const bool is_link = absl::StrContains(name, "_SERVICE_") ||
                           absl::StrContains(name, "_TCP") ||
                           absl::StartsWith(value, "tcp://");
      if (!value.empty() && !is_link &&
          (absl::StartsWith(name, "ZOO_") ||
           absl::StartsWith(name, "ZOOKEEPER_")))
        left_.emplace(name, value);
    }
  }

  std::string Take(const std::string& name, const std::string& otherwise = "") {
    const auto node = left_.extract(name);
    return node ? node.mapped() : otherwise;
  }
  const Environment& left() const { return left_; }

 private:
  Environment left_;
};

void AddAssignment(const std::string& word, zk::Properties& zoo_cfg) {
  const std::pair<std::string, std::string> sides =
      absl::StrSplit(word, absl::MaxSplits('=', 1));
  zoo_cfg[sides.first] = sides.second;
}

void ReadServerList(Unread& unread, zk::Properties& zoo_cfg) {
  constexpr char kBlanks[] = " \t\r\n";
  const std::string list =
      unread.Take("ZOO_SERVERS", unread.Take("ZOOKEEPER_SERVERS"));
  if (absl::StrContains(list, '=')) {
    for (const std::string& word : SplitAt(list, kBlanks))
      AddAssignment(word, zoo_cfg);
    return;
  }
  // Bitnami's entries may end in "::ID"; otherwise the position is the id.
  int position = 0;
  for (const std::string& server : SplitAt(list, " \t\r\n,;")) {
    std::string id = absl::StrCat(++position);
    size_t mark = server.rfind("::");
    if (mark != server.npos && server.find(']', mark) != server.npos)
      mark = server.npos;
    if (mark != server.npos) id = server.substr(mark + 2);
    zoo_cfg["server." + id] = server.substr(0, mark);
  }
}

absl::StatusOr<std::string> ReadUsers(Unread& unread) {
  const auto users = SplitAt(unread.Take("ZOO_SERVER_USERS"), " ,;");
  const auto passwords = SplitAt(unread.Take("ZOO_SERVER_PASSWORDS"), " ,;");
  // These are for the image's own client, and for logins between servers.
  for (const char* name :
       {"ZOO_CLIENT_USER", "ZOO_CLIENT_PASSWORD", "ZOO_QUORUM_LEARNER_USER",
        "ZOO_QUORUM_LEARNER_PASSWORD", "ZOO_QUORUM_SERVER_USERS",
        "ZOO_QUORUM_SERVER_PASSWORDS"}) {
    unread.Take(name);
  }
  if (!IsOn(unread.Take("ZOO_ENABLE_AUTH"))) return "";
  if (users.empty() || users.size() != passwords.size()) {
    return UsageError(
        absl::StrCat("ZOO_ENABLE_AUTH: expected ZOO_SERVER_USERS, and as many "
                     "ZOO_SERVER_PASSWORDS; found ",
                     users.size(), " and ", passwords.size()));
  }
  std::string jaas =
      "Server { org.apache.zookeeper.server.auth.DigestLoginModule required";
  for (size_t i = 0; i < users.size(); ++i) {
    absl::StrAppend(
        &jaas, "\n  user_", users[i], "=\"",
        absl::StrReplaceAll(passwords[i], {{"\\", "\\\\"}, {"\"", "\\\""}}),
        "\"");
  }
  return jaas + ";\n};\n";
}

// Bitnami's switches, which each stand for several keys.
void ReadSwitches(Unread& unread, zk::Properties& zoo_cfg) {
  const std::string tls_port = unread.Take("ZOO_TLS_PORT_NUMBER", "3181");
  if (IsOn(unread.Take("ZOO_TLS_CLIENT_ENABLE"))) {
    zoo_cfg["secureClientPort"] = tls_port;
    zoo_cfg["clientPort"] = "2181";
    zoo_cfg["ssl.clientAuth"] = "need";
  }
  const std::string metrics_port =
      unread.Take("ZOO_PROMETHEUS_METRICS_PORT_NUMBER", "7000");
  if (IsOn(unread.Take("ZOO_ENABLE_PROMETHEUS_METRICS"))) {
    zoo_cfg["metricsProvider.className"] =
        "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";
    zoo_cfg["metricsProvider.httpPort"] = metrics_port;
  }
}

// A plaintext port is added only where the images have one too.
void AddDefaults(Variables& variables) {
  zk::Properties& zoo_cfg = variables.zoo_cfg;
  bool lists_servers = false;
  bool lists_client_ports = false;
  for (const auto& [key, value] : zoo_cfg) {
    if (!absl::StartsWith(key, "server.")) continue;
    lists_servers = true;
    lists_client_ports |= absl::StrContains(value, ';');
  }
  const bool may_be_secure_only =
      variables.vendor == Vendor::kConfluent || lists_servers;
  if (!lists_client_ports &&
      !(may_be_secure_only && zoo_cfg.contains("secureClientPort"))) {
    zoo_cfg.emplace("clientPort", "2181");
  }
  if (!lists_servers) zoo_cfg.erase("standaloneEnabled");
  if (variables.vendor != Vendor::kConfluent)
    zoo_cfg.emplace("tickTime", "2000");
}

// Confluent's and Bitnami's images do not start without one of these variables.
Vendor VendorOf(const Environment& environment, const Unread& unread) {
  if (unread.left().contains("ZOOKEEPER_CLIENT_PORT") ||
      unread.left().contains("ZOOKEEPER_SECURE_CLIENT_PORT")) {
    return Vendor::kConfluent;
  }
  for (const char* name :
       {"ALLOW_ANONYMOUS_LOGIN", "ALLOW_EMPTY_PASSWORD", "ZOO_ENABLE_AUTH"}) {
    if (!ValueOf(environment, name).empty()) return Vendor::kBitnami;
  }
  return Vendor::kOfficial;
}

absl::Status ReadJvmVariables(const Environment& environment,
                              zk::Properties& flags) {
  for (const char* name :
       {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KAFKA_HEAP_OPTS",
        "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_JMX_OPTS", "KAFKA_LOG4J_OPTS",
        "EXTRA_ARGS", "KAFKA_OPTS", "SERVER_JVMFLAGS", "JVMFLAGS",
        "_JAVA_OPTIONS"}) {
    const auto parsed = zk::ParseJvmFlags(ValueOf(environment, name));
    if (!parsed.ok())
      return UsageError(absl::StrCat(name, ": ", parsed.status().message()));
    for (const auto& [key, value] : *parsed) flags[key] = value;
  }
  return absl::OkStatus();
}

}  // namespace

std::string ValueOf(const Environment& environment, const std::string& name) {
  const auto found = environment.find(name);
  return found == environment.end() ? "" : found->second;
}

absl::StatusOr<Variables> ReadVariables(const Environment& environment) {
  Variables variables;
  RETURN_IF_ERROR(ReadJvmVariables(environment, variables.jvm_flags));
  Unread unread(environment);
  variables.is_empty = unread.left().empty() && variables.jvm_flags.empty();
  variables.vendor = VendorOf(environment, unread);
  for (const char* name : {"ZOO_MY_ID", "ZOO_SERVER_ID", "ZOOKEEPER_SERVER_ID"})
    variables.id = unread.Take(name, variables.id);
  ReadServerList(unread, variables.zoo_cfg);
  ReadSwitches(unread, variables.zoo_cfg);
  ASSIGN_OR_RETURN(variables.jaas, ReadUsers(unread));
  const std::string anonymous = ValueOf(environment, "ALLOW_ANONYMOUS_LOGIN");
  if (!anonymous.empty() && !IsOn(anonymous) && variables.jaas.empty()) {
    return UsageError(
        "ALLOW_ANONYMOUS_LOGIN is off, but there are no logins; set "
        "ZOO_ENABLE_AUTH, ZOO_SERVER_USERS and ZOO_SERVER_PASSWORDS");
  }
  const std::string extra = unread.Take("ZOO_CFG_EXTRA");
  for (const auto& [name, value] : unread.left()) {
    const std::string key = KeyOf(name);
    if (key.empty()) {
      (MayGuard(name, value) ? variables.lost_guards : variables.ignored)
          .push_back(name);
    } else if (absl::StrContains(name, "ENABLE") &&
               !absl::EndsWith(key, "Protocols")) {
      variables.zoo_cfg[key] = IsOn(value) ? "true" : "false";
    } else {
      variables.zoo_cfg[key] = value;
    }
  }
  for (const std::string& word : SplitAt(extra, " \t\r\n"))
    AddAssignment(word, variables.zoo_cfg);
  AddDefaults(variables);
  return variables;
}

bool IsIgnored(const std::string& name) {
  const absl::StatusOr<Variables> alone = ReadVariables({{name, "1"}});
  return alone.ok() && !alone->ignored.empty();
}

}  // namespace quorate::tools::image
