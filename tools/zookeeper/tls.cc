#include "tools/zookeeper/tls.h"

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/text_file.h"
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
  std::optional<NamedStore> trusted;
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
    RETURN_IF_ERROR(CheckPasswordFile(name + ".passwordPath", password_path));
    ASSIGN_OR_RETURN(password, ReadFile(password_path, kMaxSettingsBytes));
    if (absl::EndsWith(password, "\n")) password.pop_back();
  }
  RETURN_IF_ERROR(CheckFileName(store.path));
  store.path = AbsolutePath(store.path);
  ASSIGN_OR_RETURN(store.content, ReadKeyStore(store.path, password));
  if (absl::EndsWith(name, "keyStore") && store.content.key.empty())
    return LocalError(Printable(store.path) + " has no private key");
  return store;
}

// `prefix` is "ssl." or "ssl.quorum.".
std::optional<Stores> TakeStores(Settings& settings, const std::string& prefix,
                                 bool needs_trust, Plan& plan) {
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
  if (!needs_trust) {
    if (!own.ok()) return std::nullopt;
    return Stores{*own, std::nullopt};
  }
  const absl::StatusOr<NamedStore> trusted = take(prefix + "trustStore");
  if (!own.ok() || !trusted.ok()) return std::nullopt;
  return Stores{*own, *trusted};
}

// Returns the narrowest rules that accept this certificate and, presumably,
// those of the other members.
std::string MemberRules(const Principal& own, bool verifies_hosts, Plan& plan) {
  // The rule "host" knows neither a learner that has not joined, nor the name
  // of a member that is listed by its address.
  std::string by_host = "member=host";
  std::vector<std::string> by_common_name;
  for (const std::string& host : plan.hosts) {
    by_common_name.push_back("member=CN:" + host);
    if (std::ranges::count(plan.voters, host, &server::HostPort::host) == 0)
      absl::StrAppend(&by_host, ";member=DNS:", host, ";member=IP:", host);
  }
  for (const std::string& rules :
       {by_host, absl::StrJoin(by_common_name, ";")}) {
    const absl::StatusOr<RoleMap> map = RoleMap::Parse(rules);
    if (verifies_hosts && map.ok() &&
        map->Apply(own, {plan.address.host}).role == Role::kMember)
      return rules;
  }
  plan.Add(Verdict::kWarning, "tls-roles",
           "as in ZooKeeper, every certificate from the CAs of "
           "ssl.quorum.trustStore lets its holder join; narrow the rule if "
           "these CAs also sign for others");
  return "member=any";
}

absl::Status CheckAsMember(const NamedStore& own, const NamedStore& trusted,
                           const std::string& rules, const Plan& plan) {
  ASSIGN_OR_RETURN(
      const auto credentials,
      TlsCredentials::Parse({own.content.certificates, own.content.key,
                             trusted.content.certificates},
                            {.cert = own.path,
                             .key = own.path,
                             .ca = trusted.path,
                             .roles = rules,
                             .own_host = plan.address.host}));
  return credentials->CheckServer(Role::kMember);
}

// Sets the flags `prefix`-cert and so on. Copies have `infix` in their names.
void UseStores(const Stores& stores, const std::string& prefix,
               const std::string& infix, const Account& owner, Plan& plan) {
  const auto use = [&](const NamedStore& store, const char* flag,
                       const char* suffix, bool is_key) {
    if (store.content.is_plain_pem && CanRead(owner, store.path) == true) {
      plan.reads.push_back(store.path);
      plan.Set(store.key, prefix + flag, store.path);
      return;
    }
    plan.Set(
        store.key + " (a copy)", prefix + flag,
        plan.AddFile(infix + suffix,
                     is_key ? store.content.key : store.content.certificates,
                     /*is_secret=*/is_key));
  };
  use(stores.own, "-cert", ".pem", /*is_key=*/false);
  use(stores.own, "-key", ".key", /*is_key=*/true);
  if (stores.trusted) use(*stores.trusted, "-ca", "-ca.pem", /*is_key=*/false);
}

void ConvertClientTls(Settings& settings, const Account& owner, Plan& plan) {
  constexpr char kKey[] = "ssl.clientAuth";
  std::string demand =
      absl::AsciiStrToLower(settings.TakeProperty(kKey).value_or("need"));
  if (demand != "none" && demand != "want") demand = "need";
  if (const auto stores = TakeStores(settings, "ssl.", demand != "none", plan))
    UseStores(*stores, "zookeeper-tls", "-clients", owner, plan);
  plan.Set(kKey, "zookeeper-client-auth", demand);
  plan.Set("", "zookeeper-tls",
           !plan.secure_port  ? "off"
           : demand == "need" ? "mutual"
                              : "on");
  plan.requires_login = !plan.plain_port && demand == "need";
}

void ConvertQuorumTls(Settings& settings, const Account& owner, Plan& plan) {
  const bool verifies_hosts = absl::EqualsIgnoreCase(
      settings.TakeProperty("ssl.quorum.hostnameVerification").value_or("true"),
      "true");
  const std::optional<Stores> stores =
      TakeStores(settings, "ssl.quorum.", /*needs_trust=*/true, plan);
  if (!stores || !stores->trusted) return;
  const std::string rules = MemberRules(
      NamedIn(stores->own.content.certificates), verifies_hosts, plan);
  if (const absl::Status usable =
          CheckAsMember(stores->own, *stores->trusted, rules, plan);
      !usable.ok()) {
    plan.Add(Verdict::kBreaks, stores->own.key,
             absl::StrCat("coordd would not start: ", usable.message()));
  }
  UseStores(*stores, "tls", "", owner, plan);
  plan.Set("", "tls-roles", rules);
  plan.Add(Verdict::kWarning, "sslQuorum",
           "changing members and saving a snapshot need a certificate with the "
           "common name operator:NAME, or an operator rule in tls-roles");
}

void CopyOwnCertificates(Plan& plan) {
  const std::string member = absl::StrCat("member-", plan.id);
  for (const auto& [name, flag, suffix, is_key] :
       {std::tuple(member + ".pem", "tls-cert", ".pem", false),
        std::tuple(member + ".key", "tls-key", ".key", true),
        std::tuple(std::string("ca.pem"), "tls-ca", "-ca.pem", false)}) {
    const absl::StatusOr<std::string> pem = ReadFile(
        absl::StrCat(plan.options.certificates, "/", name), kMaxSettingsBytes);
    if (pem.ok()) {
      plan.Set(name + " (a copy)", flag, plan.AddFile(suffix, *pem, is_key));
    } else {
      plan.Add(Verdict::kBreaks, "--certificates", pem.status().message());
    }
  }
}

void ReportOpenMemberPort(bool requires_sasl, Plan& plan) {
  const std::string commands = absl::StrCat(
      "Run `quorate cert init ca` once, and `quorate cert issue member:ID --ca "
      "ca` for each server's id. Copy ca.pem, member-",
      plan.id, ".pem and member-", plan.id,
      ".key to a directory here, and convert with --certificates DIRECTORY");
  if (requires_sasl) {
    plan.Add(
        Verdict::kBreaks, "quorum.auth.serverRequireSasl",
        "members authenticate each other only by certificates. " + commands);
  } else if (!plan.address.IsLoopback()) {
    plan.Add(Verdict::kWarning, plan.address.ToString(),
             "anyone who reaches this port can copy all znodes and change the "
             "members; let only members and operators reach it, or give them "
             "certificates. " +
                 commands);
  }
}

}  // namespace

void ConvertTls(Settings& settings, const Account& owner, Plan& plan) {
  const bool requires_sasl = settings.TakeBool("quorum.auth.serverRequireSasl");
  const bool has_quorum_tls = settings.TakeBool("sslQuorum");
  if (!plan.options.certificates.empty()) {
    CopyOwnCertificates(plan);
  } else if (has_quorum_tls) {
    ConvertQuorumTls(settings, owner, plan);
  } else {
    ReportOpenMemberPort(requires_sasl, plan);
  }
  // ZooKeeper's servers move to TLS with this setting.
  if (!plan.Get("tls-cert").empty() && settings.TakeBool("portUnification"))
    plan.Set("portUnification", "tls-allow-plaintext", "true");
  plan.has_client_tls = settings.TakeBoolProperty("client.portUnification") ||
                        plan.secure_port.has_value();
  if (plan.has_client_tls) {
    ConvertClientTls(settings, owner, plan);
  } else if (!plan.Get("tls-cert").empty()) {
    plan.Set("", "zookeeper-tls", "off");
  }
}

}  // namespace quorate::tools::zk
