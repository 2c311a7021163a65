#include "broker/controller/bootstrap.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/image/znodes.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/credential/digest.h"

namespace quorate::broker {
namespace {

struct Znode {
  const char* path;
  const char* data;
};
// Parents first.
constexpr std::array<Znode, 6> kZnodes = {{{kRootPath, kRootData},
                                           {kControllerEpochPath, "0"},
                                           {kProducerIdsPath, "0"},
                                           {kBrokersPath, ""},
                                           {kTopicsPath, ""},
                                           {kGroupsPath, ""}}};

}  // namespace

absl::Status CheckZnodes(client::Session& session) {
  for (const Znode& znode : kZnodes) {
    const absl::StatusOr<client::Data> data = session.GetData(znode.path);
    if (client::IsError(data.status(), "NoNode")) {
      return MissingZnodeError(znode.path, session);
    }
    if (!data.ok()) return data.status();
    if (absl::string_view(znode.path) != kRootPath) continue;
    if (absl::Status s = CheckRootData(data->data); !s.ok()) {
      return absl::FailedPreconditionError(s.message());
    }
  }
  return absl::OkStatus();
}

void ActAsBroker(const std::vector<client::Credential>& credentials,
                 client::SessionOptions& options) {
  if (credentials.empty()) return;
  options.credentials = credentials;
  // The scheme `auth` would also admit this broker's certificate.
  options.default_acl.clear();
  for (const client::Credential& credential : credentials) {
    // No session opens with a credential that has no digest.
    options.default_acl.push_back({client::kAllPermissions, "digest",
                                   DigestId(credential.secret).value_or("")});
  }
  options.default_acl.push_back({client::kRead, "world", "anyone"});
}

client::Acl AclByRoles() {
  return {{client::kAllPermissions, "role", "broker"},
          {client::kAllPermissions, "role", "operator"},
          {client::kRead, "world", "anyone"}};
}

absl::Status CheckOwned(client::Session& session) {
  const absl::StatusOr<client::AclAndStat> root = session.GetAcl(kRootPath);
  // Registering tells what these mean.
  for (const char* kind : {"NoNode", "NoAuth"}) {
    if (client::IsError(root.status(), kind)) return absl::OkStatus();
  }
  if (!root.ok()) return root.status();
  const bool has_digest =
      std::ranges::count(root->acl, "digest", &client::AclEntry::scheme) > 0;
  for (const client::AclEntry& entry : root->acl) {
    const bool is_by_role =
        entry.scheme == "role" && entry.id == "broker" && !has_digest;
    if ((entry.scheme != "world" && !is_by_role) ||
        entry.permissions == client::kRead)
      continue;
    return absl::FailedPreconditionError(absl::StrCat(
        kRootPath,
        ": expected that only brokers may change it, as this one has "
        "--auth-file; found that ",
        is_by_role ? "brokers without it" : "everybody",
        " may. Start the broker without "
        "--auth-file, or first restrict the znode to the brokers: quorate "
        "--auth digest:USER:PASSWORD acl set ",
        kRootPath,
        " digest:USER:HASH:cdrwa,world:anyone:r --only; see docs/security.md "
        "for the hash and the next steps"));
  }
  return absl::OkStatus();
}

absl::Status MakeZnodes(client::Session& session, const client::Acl& acl) {
  client::Multi multi;
  for (const Znode& znode : kZnodes) {
    multi.ops.push_back(
        client::Create{.path = znode.path, .data = znode.data, .acl = acl});
  }
  const absl::Status made = session.Write(std::move(multi)).status();
  if (client::IsError(made, "NodeExists")) return CheckZnodes(session);
  return made;
}

absl::Status MakeMissingZnodes(client::Session& session) {
  // Partitions may have seen producers whose ids were given out elsewhere, and
  // would take a new one's batches for repeated ones of these.
  std::random_device random;
  const std::string first_block = absl::StrCat(uint32_t{random()});
  for (const Znode& znode : kZnodes) {
    const bool is_ids = absl::string_view(znode.path) == kProducerIdsPath;
    const absl::Status made =
        session
            .Write(client::Create{.path = znode.path,
                                  .data = is_ids ? first_block : znode.data})
            .status();
    if (!made.ok() && !client::IsError(made, "NodeExists")) return made;
  }
  return absl::OkStatus();
}

absl::Status MissingZnodeError(absl::string_view path,
                               const client::Session& session) {
  return absl::FailedPreconditionError(absl::StrCat(
      "expected the znodes of a cluster of brokers; found no ", path,
      " in ensemble ", absl::BytesToHexString(session.pin().ensemble_id),
      ", asked at ", session.endpoint(),
      ". First check --endpoints, which may lead to the wrong ensemble; if so, "
      "format an empty directory at the right one. If the ensemble is right "
      "and this cluster is new, create the znodes with `brokerd --format "
      "--bootstrap --ensemble ID`, and then start this broker again. If it is "
      "not new, they "
      "were deleted, and cannot be "
      "recreated safely. Keep the "
      "brokers' directories, which still hold the records, and follow \"The "
      "brokers' znodes were deleted\" in docs/recovery.md. `quorate broker "
      "salvage` loses the groups' offsets and the topics' settings. A restore "
      "with `quorate broker adopt DATA_DIR --ids ALL_BROKER_IDS` keeps those, "
      "but discards every application's later writes to the ensemble"));
}

}  // namespace quorate::broker
