#include "tools/zookeeper/logins.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/text_file.h"
#include "coord/runtime/utf8.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/java_syntax.h"

namespace quorate::tools::zk {
namespace {

constexpr char kJaas[] = "JAAS";

// Whether coordd reads `text` back from one side of a line user:password.
bool FitsUsersFile(const std::string& text) {
  return !text.empty() && absl::StripAsciiWhitespace(text) == text &&
         std::ranges::none_of(
             text,
             [](char c) { return c != '\t' && absl::ascii_iscntrl(c); }) &&
         CleanUtf8(text, text.size()) == text;
}

void ConvertUsers(Settings& settings, Properties users, Plan& plan) {
  // ZooKeeper uses this password only if the JAAS file has the user.
  const Settings::Value super =
      settings.TakeProperty("SASLAuthenticationProvider.superPassword");
  if (super && users.contains("super")) users["super"] = *super;
  std::string lines;
  for (const auto& [user, password] : users) {
    if (!FitsUsersFile(user) || !FitsUsersFile(password) || user[0] == '#' ||
        absl::StrContains(user, ':')) {
      plan.Add(Verdict::kBreaks, kJaas,
               absl::StrCat("the user \"", Printable(user),
                            "\" needs another name or password: neither may be "
                            "empty, have a control character, or begin or end "
                            "with a blank, and the name may have no colon"));
      continue;
    }
    absl::StrAppend(&lines, user, ":", password, "\n");
    plan.sasl_users.insert(user);
  }
  if (lines.empty()) return;
  plan.Set(absl::StrCat("JAAS users (", plan.sasl_users.size(), ")"),
           "zookeeper-sasl-users",
           plan.AddFile(".users", std::move(lines), /*is_secret=*/true));
}

void ConvertKerberos(Settings& settings, Properties options, Plan& plan) {
  if (options["keyTab"].empty() || options["principal"].empty()) {
    return plan.Add(
        Verdict::kBreaks, kJaas,
        "Kerberos needs the options keyTab and principal; add them");
  }
  plan.has_kerberos = true;
  plan.reads.push_back(
      AbsolutePath(std::string(absl::StripPrefix(options["keyTab"], "file:"))));
  plan.Set("JAAS keyTab", "zookeeper-keytab", plan.reads.back());
  plan.Set("JAAS principal", "zookeeper-principal", options["principal"]);
  for (const auto& [key, flag] :
       {std::pair("kerberos.removeHostFromPrincipal",
                  "zookeeper-remove-host-from-principal"),
        std::pair("kerberos.removeRealmFromPrincipal",
                  "zookeeper-remove-realm-from-principal")}) {
    if (settings.TakeProperty(key) == "true") plan.Set(key, flag, "true");
  }
  constexpr char kRules[] = "security.auth_to_local";
  if (const Settings::Value rules = settings.TakeProperty(kRules)) {
    plan.Set(kRules, "zookeeper-auth-to-local",
             absl::StrReplaceAll(*rules, {{"\n", " "}}));
  }
  constexpr char kKrb5[] = "java.security.krb5.conf";
  if (const Settings::Value path = settings.TakeJvmFlag(kKrb5)) {
    plan.reads.push_back(AbsolutePath(*path));
    plan.Set(kKrb5, "zookeeper-krb5-config", plan.reads.back());
  }
  if (settings.TakeJvmFlag("java.security.krb5.realm")) {
    plan.Add(Verdict::kWarning, "java.security.krb5.realm",
             "check that default_realm in krb5.conf is the same");
  }
}

absl::Status ConvertJaas(Settings& settings, Plan& plan) {
  const std::string flag =
      settings.TakeJvmFlag("java.security.auth.login.config").value_or("");
  const std::string path = !plan.options.jaas.empty()
                               ? plan.options.jaas
                               : std::string(absl::StripPrefix(
                                     absl::StripPrefix(flag, "="), "file:"));
  if (path.empty()) return absl::OkStatus();
  if (const absl::Status named = CheckFileName(path); !named.ok())
    return LocalError(absl::StrCat("the JAAS file: ", named.message()));
  ASSIGN_OR_RETURN(const std::string text, ReadText(path, kMaxSettingsBytes));
  absl::StatusOr<JaasSections> sections = ParseJaas(text);
  if (!sections.ok())
    return UsageError(absl::StrCat(path, ": ", sections.status().message()));
  const std::string section =
      settings.TakeProperty("sasl.serverconfig").value_or("Server");
  if (!sections->contains(section)) {
    plan.Add(Verdict::kWarning, kJaas,
             absl::StrCat(Printable(path), " has no section ",
                          Printable(section), ", so it gives no logins"));
  }
  Properties users;
  for (LoginModule& module : (*sections)[section]) {
    for (auto& [name, value] : module.options) {
      const Settings::Value expanded = settings.Expand(value);
      if (!expanded) {
        return UsageError(absl::StrCat(
            path, ": the option ", Printable(name),
            " refers to a system property; pass that with --jvm-flags"));
      }
      value = *expanded;
      if (absl::string_view user = name; absl::ConsumePrefix(&user, "user_"))
        users[std::string(user)] = value;
    }
    if (absl::EndsWith(module.class_name, ".Krb5LoginModule") &&
        !plan.has_kerberos) {
      ConvertKerberos(settings, module.options, plan);
    }
  }
  // With Kerberos, ZooKeeper accepts no passwords.
  if (!plan.has_kerberos) ConvertUsers(settings, std::move(users), plan);
  return absl::OkStatus();
}

void ConvertProviders(Settings& settings, bool has_sasl, Plan& plan) {
  for (const auto& [key, class_name] :
       settings.TakeProperties("authProvider.")) {
    const absl::string_view kind = absl::StripSuffix(
        absl::StripPrefix(class_name, "org.apache.zookeeper.server.auth."),
        "AuthenticationProvider");
    if (kind == "SASL" && !has_sasl) {
      plan.Add(Verdict::kWarning, Printable(key),
               "no SASL users are known, so a client that tries SASL is "
               "refused; pass the JAAS file with --jaas");
    } else if (kind == "SASL" || kind == "X509" || kind == "IP" ||
               kind == "Digest" || kind == "Ensemble") {
      plan.Add(Verdict::kCarried, Printable(key), "the scheme is built in");
    } else {
      plan.Add(Verdict::kBreaks, Printable(key),
               absl::StrCat("Quorate cannot run ", Printable(class_name),
                            "; move its clients to SASL, TLS or digest"));
    }
  }
}

void ConvertSuperUsers(Settings& settings, Plan& plan) {
  constexpr char kDigestKey[] = "DigestAuthenticationProvider.superDigest";
  if (const Settings::Value digest = settings.TakeProperty(kDigestKey)) {
    constexpr size_t kSha1Bytes = 20;
    const size_t colon = digest->find(':');
    std::string hash;
    if (colon != digest->npos &&
        absl::Base64Unescape(digest->substr(colon + 1), &hash) &&
        hash.size() == kSha1Bytes) {
      plan.Set(kDigestKey, "zookeeper-super-digest", *digest,
               /*is_secret=*/true);
    } else {
      plan.Add(Verdict::kWarning, kDigestKey,
               "it is left out, because it is not USER:BASE64(SHA1)");
    }
  }
  std::vector<std::string> users;
  for (const auto& [key, user] : settings.TakeProperties("superUser")) {
    if (!user.empty()) users.push_back("sasl:" + user);
  }
  const std::string subject =
      settings.TakeProperty("X509AuthenticationProvider.superUser")
          .value_or("");
  if (!subject.empty()) users.push_back("x509:" + subject);
  if (absl::StrContains(absl::StrJoin(users, ""), ';')) {
    plan.Add(Verdict::kBreaks, "superUser",
             "the name of a super user may have no semicolon");
  } else if (!users.empty()) {
    plan.Set("superUser", "super-users", absl::StrJoin(users, ";"));
  }
}

void ConvertRequiredLogin(Settings& settings, bool has_sasl, Plan& plan) {
  std::string key = "sessionRequireClientSASLAuth";
  std::vector<std::string> schemes = {"sasl"};
  if (!settings.TakeBoolProperty(key)) {
    if (!settings.TakeBoolProperty("enforce.auth.enabled")) return;
    key = "enforce.auth.schemes";
    schemes = server::SplitList(settings.TakeProperty(key).value_or(""));
  }
  if (schemes.size() != 1) {
    return plan.Add(Verdict::kBreaks, key,
                    "ZooKeeper accepts a login by any of these schemes, but "
                    "Quorate would demand each; name exactly one");
  }
  const std::string& scheme = schemes.front();
  if ((scheme == "sasl" && has_sasl) || scheme == "digest" ||
      (scheme == "x509" && plan.has_client_tls)) {
    plan.requires_login = true;
    plan.Set(key, "zookeeper-require-login", scheme);
    return;
  }
  plan.Add(Verdict::kBreaks, key,
           absl::StrCat("no client could log in by ", Printable(scheme),
                        "; pass the server's --jaas and --jvm-flags"));
}

}  // namespace

absl::Status ConvertLogins(Settings& settings, Plan& plan) {
  RETURN_IF_ERROR(ConvertJaas(settings, plan));
  const bool has_sasl = plan.has_kerberos || !plan.sasl_users.empty();
  ConvertProviders(settings, has_sasl, plan);
  ConvertSuperUsers(settings, plan);
  ConvertRequiredLogin(settings, has_sasl, plan);
  if (plan.requires_login)
    plan.Set("the required login", "zookeeper-clients-only", "true");
  const std::string names =
      settings.TakeProperty("ensembleAuthName").value_or("");
  if (!names.empty())
    plan.Set("ensembleAuthName", "zookeeper-ensemble-names", names);
  plan.skips_acls = settings.TakeProperty("skipACL") == "yes";
  if (plan.skips_acls)
    plan.Add(Verdict::kWarning, "skipACL", "Quorate always enforces ACLs");
  return absl::OkStatus();
}

}  // namespace quorate::tools::zk
