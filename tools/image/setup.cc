#include "tools/image/setup.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/image/mounts.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::image {
namespace {

constexpr char kConfluentFile[] = "/etc/kafka/zookeeper.properties";

struct Layout {
  Vendor vendor;
  std::string data;
  std::string log;
};

// What speaks for a layout, the weakest first.
enum class Evidence : uint8_t { kNone, kNamedVolume, kZooKeeperFiles, kMember };

std::vector<Layout> KnownLayouts(const std::string& root) {
  return {{Vendor::kBitnami, root + "/bitnami/zookeeper/data", ""},
          {Vendor::kOfficial, root + "/data", root + "/datalog"},
          {Vendor::kConfluent, root + "/var/lib/zookeeper/data",
           root + "/var/lib/zookeeper/log"}};
}

bool IsSameFile(const std::string& one, const std::string& other) {
  std::error_code ignored;
  return one == other || std::filesystem::equivalent(one, other, ignored);
}

// In Bitnami's image, NAME_FILE names a file that holds the value of NAME.
absl::StatusOr<Environment> WithValuesFromFiles(const Environment& given) {
  Environment environment = given;
  for (const auto& [variable, path] : given) {
    absl::string_view name = variable;
    if (path.empty() || !absl::ConsumeSuffix(&name, "_FILE") ||
        !(absl::StartsWith(name, "ZOO_") || name == "JVMFLAGS") ||
        absl::EndsWith(name, "STORE") || absl::StartsWith(name, "ZOO_LOG") ||
        absl::StartsWith(name, "ZOO_CFG_") || IsIgnored(std::string(name))) {
      continue;
    }
    if (absl::StrContains(name, "PASSWORD") || name == "JVMFLAGS")
      RETURN_IF_ERROR(zk::CheckPasswordFile(variable, path));
    const auto value = ReadText(path, zk::kMaxSettingsBytes);
    if (!value.ok())
      return UsageError(absl::StrCat(variable, ": ", value.status().message()));
    environment[std::string(name)] =
        value->substr(0, value->find_last_not_of("\r\n") + 1);
    environment.erase(variable);
  }
  return environment;
}

// Returns "" if none is mounted. zkServer.sh passes its argument in ZOOCFG.
std::string FindZooCfg(const Container& container) {
  std::vector<std::string> directories;
  for (const char* name : {"ZOO_CONF_DIR", "ZOOCFGDIR"}) {
    const std::string directory = ValueOf(container.environment, name);
    if (!directory.empty()) directories.push_back(directory);
  }
  for (const char* path :
       {"/conf", "/opt/bitnami/zookeeper/conf", "/bitnami/zookeeper/conf"})
    directories.push_back(container.root + path);
  const std::string named = ValueOf(container.environment, "ZOOCFG");
  std::vector<std::string> paths = directories;
  for (std::string& path : paths) path += "/zoo.cfg";
  paths.push_back(container.root + kConfluentFile);
  // A file in a directory that cannot be entered is reported when it is read.
  const auto may_exist = [](const std::string& path) {
    return access(path.c_str(), F_OK) == 0 || errno == EACCES;
  };
  if (!named.empty()) {
    const std::string path =
        absl::StrContains(named, '/')
            ? named
            : absl::StrCat(directories.front(), "/", named);
    // The images write their usual file from the variables if it is missing.
    if (may_exist(path) || std::ranges::count(paths, path) == 0) return path;
  }
  const auto found = std::ranges::find_if(paths, may_exist);
  return found == paths.end() ? "" : *found;
}

// Confluent's image overwrites its file, so there the variables were in force.
absl::Status AddConfluentsVariables(Setup& setup) {
  if (setup.variables.vendor != Vendor::kConfluent ||
      !absl::EndsWith(setup.file, kConfluentFile)) {
    return absl::OkStatus();
  }
  for (const auto& [key, value] : setup.variables.zoo_cfg) {
    if (setup.zoo_cfg.emplace(key, value).first->second == value) continue;
    return UsageError(absl::StrCat(
        "the variables and ", setup.file, " disagree about ",
        zk::Printable(key), "; remove either the variables or the file"));
  }
  return absl::OkStatus();
}

Evidence EvidenceFor(const std::string& data, const Mounts& mounts) {
  if (FileExists(data + "/coordd.conf") && FileExists(data + "/coordd/state"))
    return Evidence::kMember;
  if (HasZooKeeperFiles(data)) return Evidence::kZooKeeperFiles;
  return mounts.IsOnNamedVolume(data) ? Evidence::kNamedVolume
                                      : Evidence::kNone;
}

// Services often set variables that their image ignores, so the variables only
// decide where the volumes do not.
absl::StatusOr<Layout> ChooseLayout(const Container& container,
                                    const Mounts& mounts, const Setup& setup,
                                    bool file_names_data) {
  const std::vector<Layout> layouts = KnownLayouts(container.root);
  // Bitnami's directory is no volume of this image, unless one is mounted.
  Layout best = *std::ranges::find(layouts,
                                   setup.variables.vendor == Vendor::kConfluent
                                       ? Vendor::kConfluent
                                       : Vendor::kOfficial,
                                   &Layout::vendor);
  if (const std::string named = ValueOf(setup.zoo_cfg, "dataDir");
      !named.empty()) {
    const std::string data = zk::AbsolutePath(named);
    const auto known = std::ranges::find(layouts, data, &Layout::data);
    if (known != layouts.end()) best = *known;
    best.data = data;
    if (file_names_data || EvidenceFor(data, mounts) != Evidence::kNone)
      return best;
  }
  Evidence strongest = EvidenceFor(best.data, mounts);
  std::string rival;
  for (const Layout& each : layouts) {
    const Evidence evidence = EvidenceFor(each.data, mounts);
    if (evidence < strongest || IsSameFile(each.data, best.data)) continue;
    if (evidence == strongest && evidence > Evidence::kNamedVolume) {
      rival = each.data;
    } else if (evidence > strongest ||
               (evidence == Evidence::kNamedVolume &&
                each.vendor == setup.variables.vendor)) {
      best = each;
      strongest = evidence;
      rival.clear();
    }
  }
  if (rival.empty()) return best;
  return LocalError(absl::StrCat("expected data in one place; found it in ",
                                 best.data, " and in ", rival,
                                 ". Set ZOO_DATA_DIR to the one to serve"));
}

bool UsesDefaults(const Container& container, const Setup& setup) {
  if (!setup.file.empty()) return false;
  const bool is_given = !ValueOf(container.environment, "COORDD_DIR").empty();
  const std::string directory =
      is_given ? setup.directory : container.root + "/data/coordd";
  if (FileExists(directory + ".conf")) return false;
  // A member that began with the defaults keeps them, because the variables
  // could select another directory.
  if (FileExists(directory + "/state") && !setup.ListsServers()) return true;
  return setup.variables.is_empty && !setup.has_files &&
         setup.directory == directory;
}

std::vector<std::string> FindUnread(const Container& container,
                                    const Mounts& mounts, const Setup& setup) {
  Mounts::Found found = mounts.Search();
  for (const Layout& each : KnownLayouts(container.root)) {
    if (FileExists(each.data + "/coordd/state"))
      found.data.insert(each.data + "/coordd");
  }
  for (const std::string& used :
       {setup.data, setup.directory, ValueOf(setup.zoo_cfg, "dataLogDir"),
        ValueOf(container.environment, "COORDD_FROM_ZOOKEEPER"),
        ValueOf(container.environment, "COORDD_FROM_ZOOKEEPER_LOGS")}) {
    std::erase_if(found.data, [&](const std::string& path) {
      return IsSameFile(path, used);
    });
  }
  if (setup.file.empty()) found.data.merge(found.settings);
  return {found.data.begin(), found.data.end()};
}

}  // namespace

bool Setup::ListsServers() const {
  return std::ranges::any_of(zoo_cfg, [](const auto& entry) {
    return absl::StartsWith(entry.first, "server.");
  });
}

std::string Setup::ToZooCfg() const {
  std::string text;
  for (const auto& [key, value] : zoo_cfg) {
    for (const char* prefix :
         {"data", "clientPort", "secureClientPort", "server.",
          "standaloneEnabled", "dynamicConfigFile"}) {
      if (absl::StartsWith(key, prefix))
        absl::StrAppend(&text, key, "=", value, "\n");
    }
  }
  return text;
}

absl::StatusOr<Setup> ReadSetup(const Container& container) {
  Setup setup;
  ASSIGN_OR_RETURN(const Environment environment,
                   WithValuesFromFiles(container.environment));
  ASSIGN_OR_RETURN(setup.variables, ReadVariables(environment));
  setup.zoo_cfg = setup.variables.zoo_cfg;
  setup.file = FindZooCfg(container);
  bool file_names_data = false;
  if (!setup.file.empty()) {
    ASSIGN_OR_RETURN(setup.zoo_cfg, zk::ReadProperties(setup.file));
    file_names_data = setup.zoo_cfg.contains("dataDir");
    RETURN_IF_ERROR(AddConfluentsVariables(setup));
  }
  const Mounts mounts(container.root);
  ASSIGN_OR_RETURN(const Layout layout,
                   ChooseLayout(container, mounts, setup, file_names_data));
  // ZooKeeper reads no logs that a complete zoo.cfg does not name.
  if (!file_names_data && HasZooKeeperFiles(layout.log))
    setup.zoo_cfg.emplace("dataLogDir", layout.log);
  setup.data = layout.data;
  setup.has_files = HasZooKeeperFiles(setup.data) ||
                    HasZooKeeperFiles(ValueOf(setup.zoo_cfg, "dataLogDir"));
  const std::string given = ValueOf(environment, "COORDD_DIR");
  setup.directory =
      given.empty() ? setup.data + "/coordd" : zk::AbsolutePath(given);
  setup.uses_defaults = UsesDefaults(container, setup);
  if (setup.uses_defaults && given.empty()) {
    setup.data = container.root + "/data";
    setup.directory = setup.data + "/coordd";
    setup.has_files = HasZooKeeperFiles(setup.data);
  }
  setup.zoo_cfg["dataDir"] = setup.data;
  setup.is_on_named_volume = mounts.IsOnNamedVolume(setup.directory);
  setup.unread = FindUnread(container, mounts, setup);
  return setup;
}

}  // namespace quorate::tools::image
