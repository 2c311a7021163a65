#include "tools/image/configure.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <initializer_list>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/zookeeper/import/marks.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/account.h"
#include "tools/zookeeper/convert.h"
#include "tools/zookeeper/data_check.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::image {
namespace {

using zk::Verdict;

// After the member's directory, this names a file that says that ZooKeeper's
// files have been dealt with. If the directory is lost later, they are
// outdated.
constexpr char kMarkSuffix[] = ".imported";

// Files that cannot be listed count too, so that they are reported.
bool HasZooKeeperFiles(const std::string& directory) {
  if (directory.empty()) return false;
  std::error_code error;
  for (const auto& entry :
       std::filesystem::directory_iterator(directory + "/version-2", error)) {
    const std::string name = entry.path().filename().string();
    if (absl::StartsWith(name, "snapshot.") || absl::StartsWith(name, "log."))
      return true;
  }
  return error == std::errc::permission_denied;
}

// Returns "" if none is mounted.
std::string FindZooCfg(const Container& container) {
  std::vector<std::string> paths;
  for (const char* name : {"ZOO_CONF_DIR", "ZOOCFGDIR"}) {
    const std::string directory = ValueOf(container.environment, name);
    if (!directory.empty()) paths.push_back(directory + "/zoo.cfg");
  }
  for (const char* path :
       {"/conf/zoo.cfg", "/opt/bitnami/zookeeper/conf/zoo.cfg",
        "/bitnami/zookeeper/conf/zoo.cfg", "/etc/kafka/zookeeper.properties"}) {
    paths.push_back(container.root + path);
  }
  const auto found = std::ranges::find_if(paths, &FileExists);
  return found == paths.end() ? "" : *found;
}

// Each image has its volumes elsewhere. Data decides before anything else does.
void AddDirectories(const Container& container, bool is_confluent,
                    zk::Properties& zoo_cfg) {
  using Layout = std::pair<std::string, std::string>;
  const std::string& root = container.root;
  const Layout official = {root + "/data", root + "/datalog"};
  const Layout bitnami = {root + "/bitnami/zookeeper/data", ""};
  const Layout confluent = {root + "/var/lib/zookeeper/data",
                            root + "/var/lib/zookeeper/log"};
  Layout layout = is_confluent ? confluent : official;
  const std::string mounts =
      ReadFile(root + "/proc/self/mountinfo", size_t{16} << 20).value_or("");
  if (absl::StrContains(mounts, " /bitnami")) layout = bitnami;
  for (const Layout& each : {official, confluent, bitnami}) {
    if (HasZooKeeperFiles(each.first) ||
        FileExists(each.first + "/coordd.conf"))
      layout = each;
  }
  zoo_cfg.emplace("dataDir", layout.first);
  if (HasZooKeeperFiles(layout.second))
    zoo_cfg.emplace("dataLogDir", layout.second);
}

absl::Status MakeWritable(const std::string& directory) {
  std::error_code ignored;
  std::filesystem::create_directories(directory, ignored);
  if (access(directory.c_str(), W_OK | X_OK) == 0) return absl::OkStatus();
  struct stat owner = {};
  for (std::string path = directory;
       stat(path.c_str(), &owner) != 0 && path.size() > 1;) {
    path = DirectoryOf(path);
  }
  return LocalError(absl::StrCat(
      "user ", getuid(), " cannot write to ", directory,
      ". Mount a writable volume there, and run the container as its owner: "
      "with --user ",
      owner.st_uid, ":", owner.st_gid, ", or with `user:` in a compose file"));
}

// Stores the id as ZooKeeper's images do. Beside data, the stored one counts.
absl::Status StoreId(const std::string& id, const std::string& data) {
  const std::string path = data + "/myid";
  if (FileExists(path) && (id.empty() || HasZooKeeperFiles(data)))
    return absl::OkStatus();
  RETURN_IF_ERROR(WriteFileAtomically(path, (id.empty() ? "1" : id) + "\n"));
  std::error_code ignored;
  std::filesystem::permissions(path, std::filesystem::perms(0644), ignored);
  return absl::OkStatus();
}

// A server's own line often has 0.0.0.0, but all members need the same list.
void NameOwnHost(const Container& container, const zk::Properties& zoo_cfg,
                 zk::Plan& plan) {
  int servers = 0;
  bool has_wildcard = false;
  for (const auto& [key, value] : zoo_cfg) {
    if (!absl::StartsWith(key, "server.")) continue;
    ++servers;
    has_wildcard |= absl::StartsWith(value, "0.0.0.0:");
  }
  if (servers < 2 || !has_wildcard) return;
  const std::string& name = plan.options.host = container.hostname;
  constexpr size_t kContainerIdLength = 12;
  if (name.size() == kContainerIdLength &&
      name.find_first_not_of("0123456789abcdef") == name.npos) {
    plan.Add(Verdict::kBreaks, "0.0.0.0",
             "the container's host name is random; set `hostname:` to the name "
             "that the other servers list, or put that name into this list");
  }
}

void EraseFlags(std::initializer_list<const char*> names, zk::Plan& plan) {
  for (const char* name : names) {
    std::erase_if(plan.flags, [&](const zk::Plan::Flag& flag) {
      return flag.name == name;
    });
  }
}

// The admin server's port answers /commands/ruok, and the image's health check.
absl::Status ConvertWithAdminPort(zk::Settings settings, zk::Plan& plan) {
  const bool is_enabled =
      settings.TakeProperty("admin.enableServer") != "false";
  std::string host =
      settings.TakeProperty("admin.serverAddress").value_or("0.0.0.0");
  const std::string port =
      settings.TakeProperty("admin.serverPort").value_or("8080");
  RETURN_IF_ERROR(zk::ConvertSettings(
      settings, zk::AccountFor(plan.options.directory), plan));
  if (!is_enabled || port == "0" || !plan.Get("metrics").empty())
    return absl::OkStatus();
  // The status page shows znodes, so it is no more open than the clients' port.
  const auto clients = server::ParseHostPort(plan.Get("zookeeper-listen"));
  if (plan.requires_login || !plan.plain_port || !clients.ok() ||
      !clients->IsWildcard()) {
    host = "127.0.0.1";
  }
  plan.Set("admin.serverPort", "metrics", absl::StrCat(host, ":", port));
  return absl::OkStatus();
}

// Lets COORDD_FOUNDERS and COORDD_JOIN name the peers. Returns whether the
// member may found an ensemble.
bool ChoosePeers(const Container& container, bool lists_servers,
                 zk::Plan& plan) {
  const bool founds =
      !ValueOf(container.environment, "COORDD_FOUNDERS").empty();
  const bool joins = !ValueOf(container.environment, "COORDD_JOIN").empty();
  const bool is_alone = !plan.Get("zookeeper-standalone").empty();
  if (is_alone && (founds || joins)) {
    EraseFlags({"id", "listen", "zookeeper-standalone"}, plan);
    plan.Set("", "listen", "0.0.0.0:7400");
  } else if (is_alone && !lists_servers &&
             FileExists(plan.zookeeper.data + "/version-2/currentEpoch")) {
    plan.Add(
        Verdict::kBreaks, plan.zookeeper.data,
        "these are the files of a server of an ensemble, but nothing lists "
        "the servers; set ZOO_SERVERS, or mount zoo.cfg in /conf");
  }
  if (founds || !joins) return plan.is_voter;
  EraseFlags({"founders", "limit"}, plan);
  return false;
}

// A member that began empty must not hide ZooKeeper's data.
absl::Status CheckImported(const Container& container,
                           const std::string& directory) {
  const std::string mark = directory + kMarkSuffix;
  if (!FileExists(directory + "/state") || FileExists(mark) ||
      !ValueOf(container.environment, "COORDD_FROM_ZOOKEEPER").empty()) {
    return absl::OkStatus();
  }
  return LocalError(absl::StrCat(
      "the volume has ZooKeeper's files, but the member in ", directory,
      " did not start from them. To import them, move that directory away; to "
      "keep the member's data instead, create the file ",
      mark));
}

absl::Status WriteConfiguration(bool has_files, bool imports, zk::Plan& plan) {
  const std::string& directory = plan.options.directory;
  const std::string mark = directory + kMarkSuffix;
  const bool is_first =
      imports && (zookeeper::importer::IsRetired(
                      *storage::MakePosixFileSystem(), directory) ||
                  !(FileExists(mark) || FileExists(directory + "/state")));
  if (is_first) zk::CheckData([](auto...) { return absl::OkStatus(); }, plan);
  if (plan.Count(Verdict::kBreaks) > 0) return absl::OkStatus();
  if (is_first) {
    RETURN_IF_ERROR(zk::WriteConversion(plan).status());
    return WriteFileAtomically(mark, "");
  }
  if (has_files) RETURN_IF_ERROR(WriteFileAtomically(mark, ""));
  for (const zk::Plan::File& file : plan.files)
    RETURN_IF_ERROR(WriteFileAtomically(file.path, file.content));
  return WriteFileAtomically(plan.options.out,
                             plan.Config(/*shows_secrets=*/true));
}

void ReportUnread(const Variables& variables, zk::Plan& plan) {
  for (const std::string& name : variables.ignored)
    plan.Add(Verdict::kIgnored, zk::Printable(name), "it has no counterpart");
  for (const std::string& name : variables.lost_guards) {
    plan.Add(Verdict::kBreaks, zk::Printable(name),
             "it may guard ZooKeeper, and has no counterpart; unset it, and "
             "put its setting into ZOO_CFG_EXTRA or a mounted zoo.cfg");
  }
}

}  // namespace

absl::StatusOr<std::optional<zk::Plan>> Configure(const Container& container) {
  ASSIGN_OR_RETURN(Variables variables, ReadVariables(container.environment));
  zk::Properties& zoo_cfg = variables.zoo_cfg;
  zk::Plan plan = {.options = {.zoo_cfg = FindZooCfg(container)}};
  const bool is_mounted = !plan.options.zoo_cfg.empty();
  if (is_mounted) {
    ASSIGN_OR_RETURN(zoo_cfg, zk::ReadProperties(plan.options.zoo_cfg));
  } else {
    plan.options.zoo_cfg = "the container's variables";
  }
  AddDirectories(container, variables.is_confluent, zoo_cfg);
  const std::string data = zk::AbsolutePath(zoo_cfg["dataDir"]);
  const bool has_files = HasZooKeeperFiles(data) ||
                         HasZooKeeperFiles(ValueOf(zoo_cfg, "dataLogDir"));
  const bool lists_servers =
      std::ranges::any_of(zoo_cfg, [](const auto& entry) {
        return absl::StartsWith(entry.first, "server.");
      });
  const std::string given = ValueOf(container.environment, "COORDD_DIR");
  const std::string directory = given.empty() ? data + "/coordd" : given;
  if (has_files) RETURN_IF_ERROR(CheckImported(container, directory));
  // Release 0.3.0 ignored ZooKeeper's variables, and its members keep working.
  const std::string old =
      given.empty() ? container.root + "/data/coordd" : given;
  if (FileExists(old + "/state") && !FileExists(old + ".conf") &&
      !lists_servers && !is_mounted) {
    return std::optional<zk::Plan>();
  }
  if (variables.is_empty && !is_mounted && !has_files &&
      data == container.root + "/data" && !FileExists(directory + ".conf")) {
    return std::optional<zk::Plan>();
  }

  plan.options.directory = zk::AbsolutePath(directory);
  plan.options.out = plan.options.directory + ".conf";
  plan.options.keeps_host_names = true;
  RETURN_IF_ERROR(MakeWritable(data));
  RETURN_IF_ERROR(StoreId(variables.id, data));
  if (!variables.jaas.empty()) {
    plan.options.jaas = plan.options.directory + ".jaas";
    RETURN_IF_ERROR(WriteFileAtomically(plan.options.jaas, variables.jaas));
  }
  NameOwnHost(container, zoo_cfg, plan);
  // A container's name may not resolve yet, and its address changes.
  zoo_cfg["quorumListenOnAllIPs"] = "true";
  RETURN_IF_ERROR(ConvertWithAdminPort({zoo_cfg, variables.jvm_flags}, plan));
  ReportUnread(variables, plan);
  const bool imports = ChoosePeers(container, lists_servers, plan) && has_files;
  if (!imports) {
    constexpr char kSize[] = "from-zookeeper-max-znode-bytes";
    if (!plan.Get(kSize).empty())
      plan.Set("", "max-znode-bytes", plan.Get(kSize));
    EraseFlags({"from-zookeeper", "from-zookeeper-logs", kSize}, plan);
  }
  RETURN_IF_ERROR(WriteConfiguration(has_files, imports, plan));
  return plan;
}

}  // namespace quorate::tools::image
