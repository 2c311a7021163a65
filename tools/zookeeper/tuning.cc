#include "tools/zookeeper/tuning.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/limits.h"
#include "coord/replica/writes/txn_bound.h"
#include "coord/runtime/server_flags.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/monitoring.h"

namespace quorate::tools::zk {
namespace {

// A system property without a counterpart that matters unless it is `harmless`.
struct Risk {
  const char* key;
  const char* harmless;
  Verdict verdict;
  const char* text;
};

constexpr Risk kRisks[] = {
    {"DigestAuthenticationProvider.digestAlg", "SHA1", Verdict::kBreaks,
     "Quorate's digests use SHA1, so no client would match its digest ACLs"},
    {"DigestAuthenticationProvider.enabled", "true", Verdict::kBreaks,
     "Quorate always accepts digest logins"},
    {"audit.enable", "false", Verdict::kBreaks,
     "Quorate's audit log has operators' actions and denials, but not clients' "
     "writes"},
    {"emulate353TTLNodes", "false", Verdict::kBreaks,
     "Quorate does not know the TTL znodes of ZooKeeper 3.5.3"},
    {"letAnySaslUserDoX", "", Verdict::kBreaks,
     "no SASL user gets permissions that an ACL does not name"},
    {"oraclePath", "", Verdict::kBreaks,
     "Quorate has no oracle, so two voters would not survive the loss of one; "
     "add a third server first"},
    {"ssl.authProvider", "x509", Verdict::kBreaks,
     "a certificate only gives the identity x509:SUBJECT"},
    {"ssl.context.supplier.class", "", Verdict::kBreaks,
     "Quorate cannot run this class"},
    {"allowSaslFailedClients", "false", Verdict::kWarning,
     "Quorate closes a client whose SASL login fails"},
    {"localSessionsEnabled", "false", Verdict::kWarning,
     "local sessions are not in ZooKeeper's files, so they expire in the move"},
    {"maxCnxns", "0", Verdict::kWarning,
     "Quorate limits connections only for each address"},
};

struct Reason {
  const char* prefix;
  const char* text;
};

constexpr char kOwnTimers[] =
    "Quorate has its own timers, heartbeat-ms and election-ms";
constexpr char kOwnSnapshots[] =
    "snapshot-log-bytes applies, and old files are removed automatically";
constexpr char kOnlyFlag[] =
    "ZooKeeper ignores this in zoo.cfg too; it works only as a flag of the JVM";

constexpr Reason kReasons[] = {
    {"autopurge.", kOwnSnapshots},
    {"snapCount", kOwnSnapshots},
    {"snapSizeLimitInKb", kOwnSnapshots},
    {"enforceQuota", "hard quotas are always enforced"},
    {"extendedTypesEnabled", "TTL znodes are always available"},
    {"forceSync", "Quorate always syncs its log"},
    {"initLimit", kOwnTimers},
    {"syncLimit", kOwnTimers},
    {"peerType", "the server.ID line decides, as in ZooKeeper"},
    {"quorum.auth.", "members authenticate each other only by TLS"},
    {"reconfigEnabled", "change the members with `quorate member`"},
    {"requireClientAuthScheme", "ZooKeeper does not know this setting either"},
    {"jute.maxbuffer", kOnlyFlag},
    {"readonlymode.enabled", kOnlyFlag},
    {"zookeeper.", kOnlyFlag},
    {"\xc3\xaf\xc2\xbb\xc2\xbf",
     "the file begins with a byte order mark, so ZooKeeper ignores its first "
     "line too"},
};

void SetWithin(absl::string_view source, const std::string& flag, int64_t value,
               int64_t min, int64_t max, Plan& plan) {
  const int64_t kept = std::clamp(value, min, max);
  plan.Set(source, flag, absl::StrCat(kept));
  if (kept == value) return;
  plan.Add(Verdict::kWarning, source,
           absl::StrCat(value, " becomes ", kept, ", the nearest value that ",
                        flag, " accepts"));
}

absl::Status ConvertSessions(Settings& settings, Plan& plan) {
  constexpr int32_t kUnset = -1;
  constexpr int64_t kMinMs = 10;
  ASSIGN_OR_RETURN(const int64_t tick_ms,
                   settings.TakeNumber("tickTime", 3000));
  ASSIGN_OR_RETURN(int64_t min_ms,
                   settings.TakeNumber("minSessionTimeout", kUnset));
  ASSIGN_OR_RETURN(int64_t max_ms,
                   settings.TakeNumber("maxSessionTimeout", kUnset));
  const char* min_key = min_ms == kUnset ? "2 ticks" : "minSessionTimeout";
  const char* max_key = max_ms == kUnset ? "20 ticks" : "maxSessionTimeout";
  if (min_ms == kUnset) min_ms = 2 * tick_ms;
  if (max_ms == kUnset) max_ms = 20 * tick_ms;
  if (min_ms > max_ms) {
    return UsageError(absl::StrCat(
        "expected a minSessionTimeout of at most maxSessionTimeout (", max_ms,
        "); found ", min_ms));
  }
  SetWithin(min_key, "min-session-ms", min_ms, kMinMs, server::kMaxFlagMs,
            plan);
  SetWithin(max_key, "max-session-ms", max_ms, kMinMs, server::kMaxFlagMs,
            plan);
  ASSIGN_OR_RETURN(const int32_t connections,
                   settings.TakeNumber("maxClientCnxns", 60));
  SetWithin("maxClientCnxns", "zookeeper-max-connections-per-address",
            std::max(connections, 0), 0, 1'000'000, plan);
  return absl::OkStatus();
}

void ConvertSize(Settings& settings, Plan& plan) {
  constexpr int64_t kMaxBytes = consensus::kMaxZnodeBytes;
  constexpr char kName[] = "jute.maxbuffer";
  const Settings::Value text = settings.TakeJvmFlag(kName);
  if (!text) return;
  // Like Java's Integer.getInteger(), this takes hexadecimal and octal too.
  char* end = nullptr;
  const int64_t bytes = std::strtoll(text->c_str(), &end, /*base=*/0);
  if (text->empty() || *end != '\0' || bytes > INT32_MAX) {
    return plan.Add(Verdict::kIgnored, kName,
                    "it is not a number, so ZooKeeper ignores it too");
  }
  const auto min_bytes = static_cast<int64_t>(plan.max_znode_bytes);
  SetWithin(kName, "from-zookeeper-max-znode-bytes", bytes, min_bytes,
            kMaxBytes, plan);
  plan.max_znode_bytes = std::clamp(bytes, min_bytes, kMaxBytes);
  // Otherwise members would refuse the largest multis that ZooKeeper takes.
  const int64_t election_ms =
      replica::ElectionMsForFrames(plan.max_znode_bytes);
  if (election_ms > 0 && plan.voters.size() > 1) {
    plan.Set("multis as large as jute.maxbuffer", "election-ms",
             absl::StrCat(election_ms));
  }
}

constexpr char kWhitelistKey[] = "4lw.commands.whitelist";

void ConvertWords(Settings& settings, bool has_read_only_mode, Plan& plan) {
  const Settings::Value listed = settings.TakeProperty(kWhitelistKey);
  plan.has_whitelist = listed.has_value();
  // ZooKeeper adds these by itself.
  AllowWords(kWhitelistKey,
             absl::StrCat(listed.value_or(""), ",srvr",
                          has_read_only_mode ? ",isro" : ""),
             plan);
}

const char* ReasonToIgnore(absl::string_view name) {
  absl::ConsumePrefix(&name, "-Dzookeeper.");
  for (const Reason& reason : kReasons) {
    if (absl::StartsWith(name, reason.prefix)) return reason.text;
  }
  return "it has no counterpart, or no effect in this configuration";
}

}  // namespace

void AllowWords(absl::string_view source, absl::string_view words, Plan& plan) {
  constexpr char kFlag[] = "zookeeper-words";
  std::set<std::string> all;
  for (const std::string& list : {plan.Get(kFlag), std::string(words)}) {
    for (const std::string& word : server::SplitList(list)) all.insert(word);
  }
  std::erase_if(plan.flags,
                [&](const Plan::Flag& flag) { return flag.name == kFlag; });
  std::erase_if(plan.findings, [](const Finding& finding) {
    return finding.subject == kWhitelistKey;
  });
  plan.Set(source, kFlag, absl::StrJoin(all, ","));
}

absl::Status ConvertTuning(Settings& settings, Plan& plan) {
  RETURN_IF_ERROR(ConvertSessions(settings, plan));
  ConvertSize(settings, plan);
  const bool has_read_only_mode = absl::EqualsIgnoreCase(
      settings.TakeJvmFlag("readonlymode.enabled").value_or(""), "true");
  if (has_read_only_mode)
    plan.Set("readonlymode.enabled", "zookeeper-read-only", "true");
  ConvertWords(settings, has_read_only_mode, plan);
  RETURN_IF_ERROR(ConvertMonitoring(settings, plan));
  for (const Risk& risk : kRisks) {
    const Settings::Value value = settings.TakeProperty(risk.key);
    if (!value) continue;
    if (absl::EqualsIgnoreCase(*value, risk.harmless)) {
      plan.Add(Verdict::kIgnored, risk.key, "it has its default value");
    } else {
      plan.Add(risk.verdict, risk.key, risk.text);
    }
  }
  for (const std::string& name : settings.Remaining())
    plan.Add(Verdict::kIgnored, Printable(name), ReasonToIgnore(name));
  return absl::OkStatus();
}

}  // namespace quorate::tools::zk
