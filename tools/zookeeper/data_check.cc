#include "tools/zookeeper/data_check.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/tree/state_machine.h"
#include "coord/zookeeper/import/convert.h"
#include "coord/zookeeper/import/data_directory.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {
namespace {

namespace importer = zookeeper::importer;

constexpr char kData[] = "the data";

bool CanBeProved(const tree::Identity& identity, const Plan& plan) {
  if (plan.skips_acls) return identity.scheme == "world";
  if (identity.scheme == "x509") return plan.has_client_tls;
  return identity.scheme != "sasl" || plan.has_kerberos ||
         plan.sasl_users.contains(identity.id) ||
         plan.sasl_users.contains("super");
}

// Returns why `acl` would lock out a client that ZooKeeper admits, or "".
std::string LockOutBy(const tree::Acl& acl, const Plan& plan) {
  uint32_t usable = 0;
  for (const tree::AclEntry& entry : acl) {
    if (CanBeProved(entry.identity, plan)) usable |= entry.permissions;
  }
  if (plan.skips_acls && !acl.empty() &&
      (usable & tree::kAllPermissions) != tree::kAllPermissions) {
    return "ZooKeeper skips these ACLs, but Quorate would enforce them; open "
           "them, or turn off skipACL and test the clients";
  }
  for (const tree::AclEntry& entry : acl) {
    if ((entry.permissions & tree::kAllPermissions & ~usable) == 0) continue;
    if (entry.identity.scheme == "x509")
      return "no client could show a certificate; change these x509 ACLs";
    return "no client could log in as the SASL user that these ACLs name; pass "
           "the JAAS file with --jaas, or change them";
  }
  return "";
}

absl::StatusOr<std::unique_ptr<tree::StateMachine>> LoadState(
    storage::FileSystem& files, const Plan& plan,
    const importer::ProgressCallback& progress, importer::Report& report) {
  importer::Directories directories = plan.zookeeper;
  directories.may_lack_logs = true;
  // A running server may purge a file, or write the log where it is being read.
  for (int attempts_left = 2;; --attempts_left) {
    report = {};
    absl::StatusOr<importer::Database> database =
        importer::RecoverDatabase(files, directories, progress, report);
    if (database.ok()) {
      return importer::Convert(*std::move(database), report.zxid, progress,
                               report, plan.max_znode_bytes);
    }
    if (attempts_left == 0) return database.status();
  }
}

void ListDataFiles(storage::FileSystem& files, Plan& plan) {
  for (const std::string& parent : {plan.zookeeper.data, plan.zookeeper.log}) {
    if (parent.empty()) continue;
    const std::string directory = storage::JoinPath(parent, "version-2");
    const absl::StatusOr<std::vector<std::string>> names =
        files.List(directory);
    if (!names.ok()) continue;
    plan.reads.push_back(directory);
    for (const std::string& name : *names) {
      if (absl::StartsWith(name, "snapshot.") ||
          absl::StartsWith(name, "log.") || absl::EndsWith(name, "Epoch")) {
        plan.reads.push_back(storage::JoinPath(directory, name));
      }
    }
  }
}

}  // namespace

void CheckAcls(const tree::Tree& tree, Plan& plan) {
  constexpr uint64_t kMaxShown = 3;
  struct Affected {
    uint64_t count = 0;
    std::string paths;
  };
  std::map<std::string, Affected> by_reason;
  std::map<tree::AclTable::Id, std::string> reasons;
  const tree::Znode* config = tree.Find(tree::kConfigPath);
  for (const tree::Znode* node = &tree.root(); node != nullptr;
       node = tree::Tree::Next(*node)) {
    const auto [reason, is_new] = reasons.try_emplace(node->acl());
    if (is_new) reason->second = LockOutBy(*tree.AclOf(*node), plan);
    if (reason->second.empty() || node == config) continue;
    Affected& affected = by_reason[reason->second];
    if (++affected.count > kMaxShown) continue;
    absl::StrAppend(&affected.paths, affected.paths.empty() ? "" : ", ",
                    Printable(node->Path()));
  }
  for (auto& [reason, affected] : by_reason) {
    if (affected.count > kMaxShown) {
      absl::StrAppend(&affected.paths, " and ", affected.count - kMaxShown,
                      " more");
    }
    plan.Add(Verdict::kBreaks, "ACLs",
             absl::StrCat(reason, ": ", affected.paths));
  }
}

void CheckData(const importer::ProgressCallback& progress, Plan& plan) {
  const std::unique_ptr<storage::FileSystem> files =
      storage::MakePosixFileSystem();
  importer::Report report;
  const auto state = LoadState(*files, plan, progress, report);
  ListDataFiles(*files, plan);
  if (!state.ok()) {
    plan.Add(Verdict::kBreaks, kData, state.status().message());
    return;
  }
  plan.Add(Verdict::kCarried, kData,
           absl::StrCat(report.znodes, " znodes and ", report.sessions,
                        " sessions, at present up to zxid 0x",
                        absl::Hex(report.last_zxid.value())));
  for (const std::string& warning : report.warnings)
    plan.Add(Verdict::kWarning, kData, warning);
  CheckAcls((*state)->tree(), plan);
}

}  // namespace quorate::tools::zk
