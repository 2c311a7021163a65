#include "coord/zookeeper/import/convert.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/replica/sessions/password.h"
#include "coord/tree/acl.h"
#include "coord/tree/format.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"
#include "coord/tree/quota.h"
#include "coord/tree/sessions.h"
#include "coord/tree/tree.h"
#include "coord/tree/txn/txn.h"

namespace quorate::zookeeper::importer {
namespace {

std::string Shown(absl::string_view text) {
  constexpr size_t kMaxBytes = 200;
  return absl::StrCat(absl::Utf8SafeCHexEscape(text.substr(0, kMaxBytes)),
                      text.size() > kMaxBytes ? "..." : "");
}

// Counts znodes that have something in common, and keeps the first few.
class Findings {
 public:
  void Add(absl::string_view path, absl::string_view detail = "") {
    if (++count_ > kMaxShown) return;
    shown_.push_back(
        absl::StrCat(Shown(path), detail.empty() ? "" : ": ", detail));
  }
  bool empty() const { return count_ == 0; }
  std::string List(absl::string_view separator) const {
    std::string list = absl::StrJoin(shown_, separator);
    if (count_ > kMaxShown) {
      absl::StrAppend(&list, separator, "and ", count_ - kMaxShown, " more");
    }
    return list;
  }

 private:
  static constexpr uint64_t kMaxShown = 10;

  uint64_t count_ = 0;
  std::vector<std::string> shown_;
};

// Returns why Quorate cannot hold `acl`, or "".
std::string ProblemOf(const tree::Acl& acl) {
  if (acl.size() > tree::kMaxAclEntries) {
    return absl::StrCat("its ACL has ", acl.size(), " entries; set at most ",
                        tree::kMaxAclEntries);
  }
  for (const tree::AclEntry& entry : acl) {
    const tree::Identity& identity = entry.identity;
    if (identity.id.size() > tree::kMaxAclIdBytes) {
      return absl::StrCat("its ACL has an id of ", identity.id.size(),
                          " bytes; set one of at most ", tree::kMaxAclIdBytes);
    }
    if (!tree::ResolveAcl("/", {entry}, {}).ok()) {
      return absl::StrCat(
          "its ACL has an unknown scheme or a malformed id, of the scheme \"",
          Shown(identity.scheme),
          "\"; set an ACL of world, digest, ip, sasl or x509");
    }
  }
  return "";
}

class Converter {
 public:
  Converter(const std::map<int64_t, int32_t>& sessions, size_t max_data_bytes,
            Report& report)
      : sessions_(sessions), max_data_bytes_(max_data_bytes), report_(report) {}

  // Parents must come before their children.
  void Add(const std::string& path, StoredZnode znode) {
    if (path == tree::kConfigPath) return;
    const tree::NodeKind kind = tree::KindOf(znode.ephemeral_owner);
    if (const std::string problem = Problem(path, znode); !problem.empty()) {
      return refused_.Add(path, problem);
    }
    if (kind == tree::NodeKind::kEphemeral &&
        !sessions_.contains(znode.ephemeral_owner)) {
      return ownerless_.Add(path);
    }
    const tree::NodeImage image = ImageOf(path, std::move(znode));
    if (!tree_->Restore(image)) {
      // Otherwise the parent was probably refused, and has been named.
      if (refused_.empty()) {
        refused_.Add(path, "its parent is missing or ephemeral; delete it");
      }
      return;
    }
    if (kind == tree::NodeKind::kEphemeral) ++report_.ephemerals;
    if (tree::IsLarge(path, image.data)) format_ = tree::kLargeZnodesFormat;
    NoteQuota(path, image.data);
  }

  absl::StatusOr<std::unique_ptr<tree::StateMachine>> Finish(Zxid zxid) {
    if (!refused_.empty()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "Quorate cannot hold these znodes. Change them in ZooKeeper, and "
          "try again:\n  ",
          refused_.List("\n  ")));
    }
    for (const std::string& path : quotas_) RecountQuota(path);
    tree::SessionTable sessions;
    for (const auto& [id, timeout_ms] : sessions_) {
      if (!tree::IsValidSessionId({id})) continue;
      sessions.Open({id}, std::max(timeout_ms, 1),
                    replica::DerivedPassword({id}));
    }
    report_.sessions = sessions.sessions().size();
    report_.znodes = tree_->size();
    report_.containers = tree_->containers().size();
    report_.ttl_znodes = tree_->ttl_nodes().size();
    report_.quotas = quotas_.size();
    Warn(with_hard_quota_,
         "Quorate always enforces hard quotas, which ZooKeeper does only with "
         "enforceQuota; check those of");
    Warn(ownerless_,
         "ephemerals without a session were left out, as ZooKeeper deletes "
         "them when it starts");
    return std::make_unique<tree::StateMachine>(zxid, std::move(tree_),
                                                std::move(sessions), format_);
  }

 private:
  // Returns why Quorate cannot hold the znode and what to do, or "".
  std::string Problem(const std::string& path, const StoredZnode& znode) {
    if (path.size() > tree::kMaxPathBytes) {
      return absl::StrCat("its path has ", path.size(),
                          " bytes; move it to a path of at most ",
                          tree::kMaxPathBytes);
    }
    if (!tree::ValidatePath(path).ok()) {
      return "its path is invalid; move it to a path of printable characters";
    }
    if (znode.data && znode.data->size() > max_data_bytes_) {
      return absl::StrCat(
          "it has ", znode.data->size(), " bytes of data; store at most ",
          max_data_bytes_,
          ", or pass the value of jute.maxbuffer: as --max-znode-bytes to an "
          "import, or in --jvm-flags to a conversion");
    }
    const int64_t owner = znode.ephemeral_owner;
    if (!tree::IsValidOwner(owner) ||
        (owner != 0 && tree::IsReservedPath(path)) ||
        (owner != 0 && !tree::IsValidSessionId({owner}) &&
         sessions_.contains(owner))) {
      return absl::StrCat("its owner 0x", absl::Hex(owner),
                          " is no valid session id, as happens on a server "
                          "with the id 255; close that session");
    }
    if (znode.acl == nullptr) {
      return "neither the snapshot nor the logs have its ACL; set it again";
    }
    const auto [known, is_new] = acl_problems_.try_emplace(znode.acl);
    if (is_new) known->second = ProblemOf(*znode.acl);
    return known->second;
  }

  static tree::NodeImage ImageOf(const std::string& path, StoredZnode znode) {
    tree::NodeImage image;
    image.path = path;
    image.null_data = !znode.data;
    image.data = std::move(znode.data).value_or("");
    image.acl = std::move(znode.acl);
    image.czxid = znode.czxid;
    image.mzxid = znode.mzxid;
    image.pzxid = znode.pzxid;
    image.ctime_ms = znode.ctime_ms;
    image.mtime_ms = znode.mtime_ms;
    image.version = znode.version;
    image.aversion = znode.aversion;
    image.creations = znode.creations;
    image.ephemeral_owner = znode.ephemeral_owner;
    return image;
  }

  void NoteQuota(absl::string_view path, absl::string_view data) {
    const absl::string_view limited = tree::PathOfQuotaLimits(path);
    if (limited.empty()) return;
    const std::optional<tree::QuotaLimits> limits =
        tree::ParseQuotaLimits(data);
    if (!limits) return;
    quotas_.emplace_back(limited);
    if (limits->count_hard >= 0 || limits->bytes_hard >= 0) {
      with_hard_quota_.Add(limited);
    }
  }

  // ZooKeeper does not log changes of the usage, nor count them in the Stat.
  void RecountQuota(const std::string& path) {
    const std::string stats_path = tree::QuotaStatsPath(path);
    const tree::Znode* stats = tree_->Find(stats_path);
    if (stats == nullptr) return;
    tree_->SetData(stats_path, tree::FormatQuotaStats(tree_->UsageOf(path)),
                   stats->version(), stats->mzxid(), stats->mtime_ms());
  }

  void Warn(const Findings& findings, absl::string_view text) {
    if (findings.empty()) return;
    report_.warnings.push_back(absl::StrCat(text, ": ", findings.List(", ")));
  }

  const std::map<int64_t, int32_t>& sessions_;
  const size_t max_data_bytes_;
  Report& report_;
  uint32_t format_ = tree::kZooKeeperFormat;
  std::unique_ptr<tree::Tree> tree_ = std::make_unique<tree::Tree>();
  std::map<tree::AclPtr, std::string> acl_problems_;
  std::vector<std::string> quotas_;  // the paths that have one
  Findings refused_;
  Findings ownerless_;
  Findings with_hard_quota_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<tree::StateMachine>> Convert(
    Database database, Zxid zxid, const ProgressCallback& progress,
    Report& report, size_t max_data_bytes) {
  constexpr size_t kZnodesPerProgress = 4096;
  Database::Znodes znodes = database.TakeZnodes();
  const size_t total = znodes.size();
  Converter converter(database.sessions(), max_data_bytes, report);
  // Each znode is freed once it is converted, so that only one copy is held.
  for (auto next = znodes.begin(); next != znodes.end();
       next = znodes.erase(next)) {
    if (znodes.size() % kZnodesPerProgress == 0) {
      RETURN_IF_ERROR(progress("converting", total - znodes.size(), total));
    }
    converter.Add(next->first, std::move(next->second));
  }
  return converter.Finish(zxid);
}

}  // namespace quorate::zookeeper::importer
