#include "tools/common/text.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/types.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/json.h"
#include "coord/runtime/utf8.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

struct PermissionLetter {
  char letter;
  uint32_t bit;
};
constexpr PermissionLetter kPermissions[] = {{'c', client::kCreate},
                                             {'d', client::kDelete},
                                             {'r', client::kRead},
                                             {'w', client::kWrite},
                                             {'a', client::kAdmin}};

std::optional<uint32_t> ParsePermissions(absl::string_view letters) {
  uint32_t bits = 0;
  for (const char letter : letters) {
    uint32_t bit = 0;
    for (const PermissionLetter& permission : kPermissions) {
      if (permission.letter == letter) bit = permission.bit;
    }
    if (bit == 0 || (bits & bit) != 0) return std::nullopt;
    bits |= bit;
  }
  return bits == 0 ? std::nullopt : std::optional<uint32_t>(bits);
}

// "user:BASE64(SHA1(user:password))". The ensemble takes anything there, and
// nobody could ever prove to be who was meant.
bool IsDigestId(absl::string_view id) {
  constexpr size_t kSha1Bytes = 20;
  const size_t colon = id.find(':');
  if (colon == absl::string_view::npos || colon == 0) return false;
  const absl::string_view hash = id.substr(colon + 1);
  std::string sum;
  return absl::Base64Unescape(hash, &sum) && sum.size() == kSha1Bytes &&
         absl::Base64Escape(sum) == hash;
}

}  // namespace

std::string FormatZxid(client::Zxid zxid) {
  return absl::StrCat(zxid >> 32, ":", zxid & 0xffffffff);
}

std::optional<client::Zxid> ParseZxid(absl::string_view text) {
  // ZooKeeper prints both halves as one hexadecimal number.
  if (absl::ConsumePrefix(&text, "0x")) {
    client::Zxid zxid = 0;
    const bool is_hex = text.find_first_not_of("0123456789abcdefABCDEF") ==
                        absl::string_view::npos;
    if (!is_hex || !absl::SimpleHexAtoi(text, &zxid)) return std::nullopt;
    return zxid;
  }
  const std::pair<absl::string_view, absl::string_view> parts =
      absl::StrSplit(text, absl::MaxSplits(':', 1));
  uint32_t epoch = 0;
  uint32_t counter = 0;
  // Digits only: SimpleAtoi would allow signs and blanks.
  if (text.find_first_not_of("0123456789:") != absl::string_view::npos ||
      !absl::SimpleAtoi(parts.first, &epoch) ||
      !absl::SimpleAtoi(parts.second, &counter)) {
    return std::nullopt;
  }
  return client::Zxid{epoch} << 32 | counter;
}

std::string FormatSession(int64_t session_id) {
  return session_id == 0 ? "-" : absl::StrFormat("0x%x", session_id);
}

std::string FormatTime(int64_t ms_since_1970) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ",
                          absl::FromUnixMillis(ms_since_1970),
                          absl::UTCTimeZone());
}

std::string FormatAge(int64_t ms) {
  if (ms < 1000) return absl::StrCat(ms, "ms");
  if (ms < 10'000) return absl::StrFormat("%.1fs", ms / 1000.0);
  return absl::FormatDuration(absl::Seconds(ms / 1000));
}

std::string FormatBytes(uint64_t bytes) {
  if (bytes < 1024) return absl::StrCat(bytes, " B");
  constexpr const char* kUnits[] = {"KiB", "MiB", "GiB", "TiB"};
  double value = bytes / 1024.0;
  size_t unit = 0;
  while (value >= 1024 && unit + 1 < std::size(kUnits)) {
    value /= 1024;
    ++unit;
  }
  return absl::StrFormat("%.1f %s", value, kUnits[unit]);
}

std::string FormatId(absl::string_view bytes) {
  return bytes.empty() ? "-" : absl::BytesToHexString(bytes);
}

std::string FormatOwner(int64_t ephemeral_owner) {
  switch (tree::KindOf(ephemeral_owner)) {
    case tree::NodeKind::kPersistent:
      return "persistent";
    case tree::NodeKind::kContainer:
      return "container";
    case tree::NodeKind::kTtl:
      return absl::StrCat("ttl ", FormatAge(tree::TtlMs(ephemeral_owner)));
    case tree::NodeKind::kEphemeral:
      return absl::StrCat("ephemeral of ", FormatSession(ephemeral_owner));
  }
  return "";
}

bool IsUtf8(absl::string_view bytes) {
  while (!bytes.empty()) {
    const size_t length = Utf8Length(bytes);
    if (length == 0) return false;
    bytes.remove_prefix(length);
  }
  return true;
}

Json StatJson(const client::Stat& stat) {
  return {{"czxid", FormatZxid(stat.czxid)},
          {"mzxid", FormatZxid(stat.mzxid)},
          {"pzxid", FormatZxid(stat.pzxid)},
          {"ctime_ms", stat.ctime_ms},
          {"mtime_ms", stat.mtime_ms},
          {"version", stat.version},
          {"cversion", stat.cversion},
          {"aversion", stat.aversion},
          // As ZooKeeper prints it, and as text: many readers of JSON round
          // numbers from 2^53 on, and those of containers and TTLs are above.
          {"ephemeral_owner", absl::StrFormat("0x%x", stat.ephemeral_owner)},
          {"kind", FormatOwner(stat.ephemeral_owner)},
          {"data_length", stat.data_length},
          {"num_children", stat.num_children}};
}

void SetDataJson(absl::string_view bytes, Json& json) {
  if (IsUtf8(bytes)) {
    json["data"] = std::string(bytes);
  } else {
    json["data_base64"] = absl::Base64Escape(bytes);
  }
}

std::string Dump(const Json& json) { return json.dump(); }

absl::StatusOr<client::Acl> ParseAcl(absl::string_view text) {
  client::Acl acl;
  for (const absl::string_view entry : absl::StrSplit(text, ',')) {
    const size_t scheme_end = entry.find(':');
    const size_t id_end = entry.rfind(':');
    std::optional<uint32_t> permissions;
    if (scheme_end != absl::string_view::npos && id_end > scheme_end) {
      permissions = ParsePermissions(entry.substr(id_end + 1));
    }
    if (!permissions || scheme_end == 0) {
      return UsageError(absl::StrCat(
          "expected an ACL entry SCHEME:ID:PERMISSIONS with permissions from "
          "cdrwa, such as world:anyone:cdrwa or auth::rw; found \"",
          Printable(entry, 200), "\""));
    }
    const absl::string_view scheme = entry.substr(0, scheme_end);
    const absl::string_view id =
        entry.substr(scheme_end + 1, id_end - scheme_end - 1);
    if (scheme == "digest" && !IsDigestId(id)) {
      // The entry is not repeated: it may hold a password.
      return UsageError(
          "an ACL entry digest:USER:HASH:PERMISSIONS needs a hash, the 28 "
          "characters of BASE64(SHA1(USER:PASSWORD)). This command prints it: "
          "printf %s USER:PASSWORD | openssl sha1 -binary | base64");
    }
    acl.push_back({.permissions = *permissions,
                   .scheme = std::string(scheme),
                   .id = std::string(id)});
  }
  return acl;
}

std::string FormatAcl(const client::Acl& acl) {
  return absl::StrJoin(
      acl, ",", [](std::string* out, const client::AclEntry& entry) {
        absl::StrAppend(out, entry.scheme, ":", entry.id, ":");
        for (const PermissionLetter& permission : kPermissions) {
          if ((entry.permissions & permission.bit) != 0) {
            out->push_back(permission.letter);
          }
        }
      });
}

absl::Status CheckEndpoint(absl::string_view endpoint) {
  ASSIGN_OR_RETURN(const server::HostPort address,
                   server::ParseHostPort(endpoint));
  if (address.port != 0) return absl::OkStatus();
  return UsageError(absl::StrCat(
      "expected HOST:PORT with a port above 0; found \"", endpoint, "\""));
}

absl::StatusOr<Auth> ParseAuth(absl::string_view text) {
  const size_t colon = text.find(':');
  if (colon == 0 || colon == absl::string_view::npos) {
    // The secret is not repeated: it might end in a log.
    return UsageError(
        "--auth: expected SCHEME:SECRET, such as digest:user:password");
  }
  Auth auth{.scheme = std::string(text.substr(0, colon)),
            .secret = std::string(text.substr(colon + 1))};
  if (auth.scheme == "digest" && !absl::StrContains(auth.secret, ':')) {
    return UsageError("--auth digest needs digest:USER:PASSWORD");
  }
  return auth;
}

absl::Status CheckPath(absl::string_view path, bool sequential) {
  absl::Status status;
  if (sequential && absl::EndsWith(path, "/")) {
    status = tree::ValidatePath(absl::StrCat(path, "0"));
  } else {
    status = tree::ValidatePath(path);
  }
  if (status.ok()) return status;
  return UsageError(absl::StripPrefix(status.message(), "BadArguments: "));
}

}  // namespace quorate::tools
