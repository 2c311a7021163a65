#include "tools/zookeeper/tls.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/tls/credentials.h"
#include "coord/runtime/tls/files.h"
#include "coord/runtime/tls/principal.h"
#include "coord/runtime/tls/role_map.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/key_store.h"

namespace quorate::tools::zk {
namespace {

struct NamedStore {
  std::string key;  // of the setting
  std::string path;
  KeyStore content;
};

struct Stores {
  NamedStore own;
  NamedStore trusted;
};

// `name` is such as "ssl.quorum.keyStore".
absl::StatusOr<NamedStore> TakeStore(Settings& settings,
                                     const std::string& name) {
  NamedStore store;
  store.key = name + ".location";
  store.path = settings.TakeProperty(store.key).value_or("");
  settings.TakeProperty(name + ".type");
  std::string password = settings.TakeProperty(name + ".password").value_or("");
  const std::string password_path =
      settings.TakeProperty(name + ".passwordPath").value_or("");
  if (store.path.empty())
    return LocalError("TLS needs this setting; pass it with --jvm-flags");
  if (!password_path.empty()) {
    ASSIGN_OR_RETURN(password, ReadFile(password_path, kMaxSettingsBytes));
    if (absl::EndsWith(password, "\n")) password.pop_back();
  }
  store.path = AbsolutePath(store.path);
  ASSIGN_OR_RETURN(store.content, ReadKeyStore(store.path, password));
  if (absl::EndsWith(name, "keyStore") && store.content.key.empty())
    return LocalError(Printable(store.path) + " has no private key");
  return store;
}

// `prefix` is "ssl." or "ssl.quorum.".
std::optional<Stores> TakeStores(Settings& settings, const std::string& prefix,
                                 Plan& plan) {
  for (const char* check : {"crl", "ocsp"}) {
    if (!settings.TakeBoolProperty(prefix + check)) continue;
    plan.Add(Verdict::kBreaks, prefix + check,
             "Quorate checks no revocations, so it would accept revoked "
             "certificates");
  }
  for (const char* choice : {"protocol", "enabledProtocols", "ciphersuites"}) {
    if (!settings.TakeProperty(prefix + choice)) continue;
    plan.Add(Verdict::kWarning, prefix + choice,
             "Quorate has no such setting, and uses OpenSSL's defaults");
  }
  const auto take = [&](const std::string& name) {
    absl::StatusOr<NamedStore> store = TakeStore(settings, name);
    if (!store.ok())
      plan.Add(Verdict::kBreaks, name + ".location", store.status().message());
    return store;
  };
  const absl::StatusOr<NamedStore> own = take(prefix + "keyStore");
  const absl::StatusOr<NamedStore> trusted = take(prefix + "trustStore");
  if (!own.ok() || !trusted.ok()) return std::nullopt;
  return Stores{*own, *trusted};
}

void CompareStores(const Stores& client, const Stores& quorum, Plan& plan) {
  if (client.trusted.content.certificates !=
      quorum.trusted.content.certificates) {
    plan.Add(Verdict::kBreaks, quorum.trusted.key,
             "a member has one list of CAs, so the clients' CAs would also "
             "vouch for members; name the same trust store in both settings");
  } else if (client.own.content.key != quorum.own.content.key) {
    plan.Add(Verdict::kWarning, quorum.own.key,
             "a member has one certificate, and uses that of ssl.keyStore");
  }
}

// Returns the narrowest rules that accept this certificate and, presumably,
// those of the other members.
std::string MemberRules(const Principal& own, Plan& plan) {
  // The rule "host" does not know a learner before it has joined.
  std::string by_host = "member=host";
  std::vector<std::string> by_common_name;
  by_common_name.reserve(plan.voters.size() + plan.learners.size());
  for (const server::HostPort& voter : plan.voters)
    by_common_name.push_back("member=CN:" + voter.host);
  for (const server::HostPort& learner : plan.learners) {
    absl::StrAppend(&by_host, ";member=DNS:", learner.host,
                    ";member=IP:", learner.host);
    by_common_name.push_back("member=CN:" + learner.host);
  }
  const auto accepts = [&](const std::string& rules) {
    const absl::StatusOr<RoleMap> map = RoleMap::Parse(rules);
    return map.ok() &&
           map->Apply(own, {plan.address.host}).role == Role::kMember;
  };
  for (const std::string& rules :
       {by_host, absl::StrJoin(by_common_name, ";")}) {
    if (accepts(rules)) return rules;
  }
  std::string shared = own.names.empty() ? "" : own.names.front();
  for (const std::string& name : own.names) {
    if (absl::string_view domain = name;
        absl::ConsumePrefix(&domain, "DNS:*") &&
        absl::EndsWith(plan.address.host, domain)) {
      shared = name;
    }
  }
  if (plan.voters.size() + plan.learners.size() > 1) {
    plan.Add(Verdict::kWarning, "tls-roles",
             absl::StrCat("the certificate does not name ", plan.address.host,
                          ", so members are recognised by ", Printable(shared),
                          "; check that every member's certificate has this "
                          "name, and no client's"));
  }
  return "member=" + shared;
}

absl::Status CheckAsMember(const Stores& stores, const std::string& rules,
                           const Plan& plan) {
  ASSIGN_OR_RETURN(const auto credentials,
                   TlsCredentials::Parse(
                       {stores.own.content.certificates, stores.own.content.key,
                        stores.trusted.content.certificates},
                       {.cert = stores.own.path,
                        .key = stores.own.path,
                        .ca = stores.trusted.path,
                        .roles = rules,
                        .own_host = plan.address.host}));
  return credentials->CheckServer(Role::kMember);
}

void UseStores(const Stores& stores, const Account& owner, Plan& plan) {
  const auto use = [&](const NamedStore& store, const char* flag,
                       const char* suffix, bool is_key) {
    if (store.content.is_plain_pem && CanRead(owner, store.path) == true) {
      plan.reads.push_back(store.path);
      return plan.Set(store.key, flag, store.path);
    }
    plan.Set(
        store.key + " (a copy)", flag,
        plan.AddFile(suffix,
                     is_key ? store.content.key : store.content.certificates,
                     /*is_secret=*/is_key));
  };
  use(stores.own, "tls-cert", ".pem", /*is_key=*/false);
  use(stores.own, "tls-key", ".key", /*is_key=*/true);
  use(stores.trusted, "tls-ca", "-ca.pem", /*is_key=*/false);
  const std::string rules =
      MemberRules(NamedIn(stores.own.content.certificates), plan);
  plan.Set("", "tls-roles", rules);
  if (plan.has_client_tls) {
    plan.Add(
        Verdict::kWarning, "tls-roles",
        absl::StrCat(
            "a certificate that matches ", Printable(rules),
            " is a member's, and is refused on the client port; check that no "
            "client uses one, as on a machine that it shares with a server"));
  }
  if (const absl::Status usable = CheckAsMember(stores, rules, plan);
      !usable.ok()) {
    plan.Add(Verdict::kBreaks, stores.own.key,
             absl::StrCat("coordd would not start: ", usable.message()));
  }
}

void ConvertClientTls(Settings& settings, Plan& plan) {
  if (!plan.has_secure_port) return plan.Set("", "zookeeper-tls", "off");
  const std::string demand = absl::AsciiStrToLower(
      settings.TakeProperty("ssl.clientAuth").value_or("need"));
  plan.Set("ssl.clientAuth", "zookeeper-tls",
           demand == "none" || demand == "want" ? "on" : "mutual");
}

void ReportMemberPort(bool requires_tls, bool requires_sasl, Plan& plan) {
  if (requires_tls) {
    plan.Add(Verdict::kWarning, "sslQuorum",
             "changing members and saving a snapshot, also for the way back, "
             "need a certificate with the common name operator:NAME, or an "
             "operator rule in tls-roles");
  } else if (requires_sasl) {
    plan.Add(Verdict::kBreaks, "quorum.auth.serverRequireSasl",
             "members authenticate each other only by TLS, so anyone who "
             "reaches the quorum port could join; turn on sslQuorum first");
  } else if (!plan.address.IsLoopback()) {
    plan.Add(Verdict::kWarning, plan.address.ToString(),
             "anyone who reaches this port can save a snapshot of all znodes "
             "and change the members, without a login; let only members and "
             "operators reach it");
  }
}

}  // namespace

void ConvertTls(Settings& settings, const Account& owner, Plan& plan) {
  const bool between_servers = settings.TakeBool("sslQuorum");
  plan.has_client_tls = settings.TakeBoolProperty("client.portUnification") ||
                        plan.has_secure_port;
  ReportMemberPort(between_servers,
                   settings.TakeBool("quorum.auth.serverRequireSasl"), plan);
  if (!between_servers && !plan.has_client_tls) return;
  std::optional<Stores> client;
  std::optional<Stores> quorum;
  if (plan.has_client_tls) client = TakeStores(settings, "ssl.", plan);
  if (between_servers) quorum = TakeStores(settings, "ssl.quorum.", plan);
  if (client && quorum) CompareStores(*client, *quorum, plan);
  // Clients cannot be changed, so the certificate that they know wins.
  if (const auto& used = client ? client : quorum)
    UseStores(*used, owner, plan);
  ConvertClientTls(settings, plan);
  if (!between_servers && plan.is_voter)
    plan.Set("sslQuorum is off", "limit", "require_tls=false");
}

}  // namespace quorate::tools::zk
