#include "tools/zookeeper/convert.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "coord/base/status_macros.h"
#include "coord/offline/restore.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/zookeeper/import/marks.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/account.h"
#include "tools/zookeeper/data_check.h"
#include "tools/zookeeper/export.h"
#include "tools/zookeeper/java_syntax.h"
#include "tools/zookeeper/logins.h"
#include "tools/zookeeper/monitoring.h"
#include "tools/zookeeper/newest_copy.h"
#include "tools/zookeeper/probe.h"
#include "tools/zookeeper/running_server.h"
#include "tools/zookeeper/servers.h"
#include "tools/zookeeper/settings.h"
#include "tools/zookeeper/tls.h"
#include "tools/zookeeper/tuning.h"

namespace quorate::tools::zk {
namespace {

using replica::kFoundingOrderName;

bool IsRetired(const std::string& directory) {
  return zookeeper::importer::IsRetired(*storage::MakePosixFileSystem(),
                                        directory);
}

absl::Status CheckUnused(const Plan& plan) {
  const std::string& directory = plan.options.directory;
  RETURN_IF_ERROR(CheckNotOutdated(plan.zookeeper, directory));
  if (IsRetired(directory)) return absl::OkStatus();
  std::error_code error;
  for (const auto& entry :
       std::filesystem::directory_iterator(directory, error)) {
    const std::string name = entry.path().filename().string();
    if (name == "lost+found" || (plan.is_voter && name == kFoundingOrderName))
      continue;
    return LocalError(absl::StrCat(
        "expected ", directory, " to be empty; found ", Printable(name),
        ". Stop coordd and move that directory away, or pass another --dir"));
  }
  if (!error || error == std::errc::no_such_file_or_directory)
    return absl::OkStatus();
  return SystemError(absl::StrCat("cannot read ", directory), error.value());
}

// The package's unit has PrivateTmp and ProtectHome.
bool IsHiddenFromService(const std::string& path) {
  return FileExists("/run/systemd/system") &&
         std::ranges::any_of(
             std::vector<std::string>{"/tmp", "/var/tmp", "/home", "/root",
                                      "/run/user"},
             [&](const std::string& place) {
               return absl::StartsWith(path, place + "/");
             });
}

// Reports only the first file of each directory.
void CheckReadable(const Account& owner, Plan& plan) {
  std::string reported;
  for (const std::string& path : plan.reads) {
    if (path == reported || DirectoryOf(path) == reported) continue;
    const std::optional<bool> readable = CanRead(owner, path);
    if (!readable) {
      return plan.Add(Verdict::kWarning, "files",
                      absl::StrCat("run this command as root to check that ",
                                   owner.name, " can read ZooKeeper's files"));
    }
    if (!*readable) {
      plan.Add(Verdict::kBreaks, Printable(path),
               absl::StrCat("the user ", owner.name,
                            " cannot read it; allow that, also for files that "
                            "ZooKeeper has yet to write, as with `usermod -aG "
                            "zookeeper ",
                            owner.name, "`"));
    } else if (owner.is_service && IsHiddenFromService(path)) {
      plan.Add(Verdict::kBreaks, Printable(path),
               "coordd.service hides home and temporary directories; move it, "
               "or turn off ProtectHome or PrivateTmp with `systemctl edit "
               "coordd`");
    } else {
      continue;
    }
    std::error_code ignored;
    reported =
        std::filesystem::is_directory(path, ignored) ? path : DirectoryOf(path);
  }
}

absl::Status ConvertFiles(const Account& owner, Plan& plan) {
  ASSIGN_OR_RETURN(Properties file, ReadProperties(plan.options.zoo_cfg));
  absl::StatusOr<Properties> flags = ParseJvmFlags(plan.options.jvm_flags);
  if (!flags.ok())
    return UsageError(absl::StrCat("--jvm-flags: ", flags.status().message()));
  std::optional<Properties> known = *std::move(flags);
  if (plan.options.jvm_flags.empty()) {
    const auto data = file.find("dataDir");
    known = FindJvmFlags(data == file.end() ? "" : data->second, plan);
  }
  Settings settings(std::move(file), known.value_or(Properties()));
  RETURN_IF_ERROR(ConvertSettings(settings, owner, plan));
  plan.Set("the way back", "zookeeper-derived-passwords", "true");
  if (!known) ReportUnknownJvmFlags(plan);
  return absl::OkStatus();
}

// Returns the second name that it gave to the file.
absl::StatusOr<std::string> KeepOld(const std::string& path) {
  for (int number = 1;; ++number) {
    std::string copy = absl::StrCat(path, ".old", number);
    if (link(path.c_str(), copy.c_str()) == 0) return copy;
    if (errno != EEXIST)
      return SystemError(absl::StrCat("cannot keep ", path, " as ", copy),
                         errno);
  }
}

absl::StatusOr<WrittenFile> Replace(const Plan::File& file,
                                    const Account& owner) {
  WrittenFile done = {file.path};
  if (FileExists(file.path) &&
      ReadFile(file.path, file.content.size()).value_or("") != file.content) {
    ASSIGN_OR_RETURN(done.old, KeepOld(file.path));
  }
  // A new file has the mode 0600.
  RETURN_IF_ERROR(WriteFileAtomically(file.path, file.content));
  if (file.is_secret) {
    RETURN_IF_ERROR(GiveTo(owner, file.path));
  } else if (chmod(file.path.c_str(), 0644) != 0) {
    return SystemError(absl::StrCat("chmod ", file.path), errno);
  }
  return done;
}

absl::Status MakeDataDirectory(const std::string& path, const Account& owner) {
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST)
    return SystemError(absl::StrCat("cannot create ", path), errno);
  RETURN_IF_ERROR(GiveTo(owner, path + "/."));
  return SyncDirectory(DirectoryOf(path));
}

std::string QuoteForSystemd(const std::string& word) {
  return absl::StrCat(
      "\"",
      absl::StrReplaceAll(absl::CEscape(word), {{"%", "%%"}, {"$", "$$"}}),
      "\"");
}

// The package's service may not write to ZooKeeper's directories, so systemd
// blocks them for it, as root.
absl::Status AddBlockingDropIn(const Plan& plan,
                               std::vector<Plan::File>& files) {
  const std::string folder = "/etc/systemd/system/coordd.service.d";
  if (mkdir(folder.c_str(), 0755) != 0 && errno != EEXIST)
    return SystemError("cannot create " + folder, errno);
  files.push_back(
      {folder + "/block-zookeeper.conf",
       absl::StrCat("# Keeps ZooKeeper from serving the files that coordd has "
                    "taken over.\n",
                    "[Service]\nExecStartPost=-+quorate zookeeper block ",
                    QuoteForSystemd(AbsolutePath(plan.options.zoo_cfg)),
                    " --dir ", QuoteForSystemd(plan.options.directory), "\n")});
  return absl::OkStatus();
}

}  // namespace

absl::Status ConvertSettings(Settings& settings, const Account& owner,
                             Plan& plan) {
  RETURN_IF_ERROR(ConvertServers(settings, plan));
  ConvertTls(settings, owner, plan);
  RETURN_IF_ERROR(ConvertLogins(settings, plan));
  return ConvertTuning(settings, plan);
}

absl::StatusOr<Plan> PlanConversion(
    ConvertOptions options,
    const zookeeper::importer::ProgressCallback& progress) {
  options.directory = AbsolutePath(options.directory);
  options.out = AbsolutePath(options.out);
  for (const std::string& input : {options.zoo_cfg, options.jaas}) {
    std::error_code ignored;
    if (!std::filesystem::equivalent(input, options.out, ignored)) continue;
    return UsageError(absl::StrCat(
        "--out: expected a file for coordd; found ZooKeeper's own ", input));
  }
  const Account owner = AccountFor(options.directory);
  Plan plan = {.options = std::move(options)};
  RETURN_IF_ERROR(ConvertFiles(owner, plan));
  // With --jvm-flags, the server that runs here may be another one.
  const bool asks_server = plan.options.jvm_flags.empty();
  if (asks_server) DropUnusedAdminPort(plan);
  KeepWordsOfOldRelease(asks_server && plan.plain_port
                            ? Probe::Exchange({*plan.plain_port}, "srvr")
                            : "",
                        plan);
  // A learner gets its data from the ensemble.
  if (plan.is_voter) CheckData(progress, plan);
  CheckReadable(owner, plan);
  if (const absl::Status unused = CheckUnused(plan); !unused.ok())
    plan.Add(Verdict::kBreaks, "--dir", unused.message());
  return plan;
}

absl::StatusOr<std::vector<WrittenFile>> WriteConversion(const Plan& plan) {
  const std::string& directory = plan.options.directory;
  const Account owner = AccountFor(directory);
  RETURN_IF_ERROR(CheckUnused(plan));
  RETURN_IF_ERROR(CheckCanWrite(plan.options.out));
  std::vector<WrittenFile> done;
  if (IsRetired(directory)) {
    ASSIGN_OR_RETURN(const std::string old, SetAside(directory));
    done.push_back({directory, old});
  }
  RETURN_IF_ERROR(MakeDataDirectory(directory, owner));
  std::vector<Plan::File> files = plan.files;
  files.push_back({plan.options.out, plan.Config(/*shows_secrets=*/true),
                   std::ranges::any_of(plan.flags, &Plan::Flag::is_secret)});
  if (plan.is_voter && owner.is_service && FileExists("/run/systemd/system") &&
      access("/etc/systemd/system", W_OK) == 0) {
    RETURN_IF_ERROR(AddBlockingDropIn(plan, files));
  }
  for (const Plan::File& file : files) {
    ASSIGN_OR_RETURN(done.emplace_back(), Replace(file, owner));
  }
  if (!plan.is_voter) return done;
  const std::string order = absl::StrCat(directory, "/", kFoundingOrderName);
  RETURN_IF_ERROR(
      WriteFileAtomically(order, plan.client_address.ToString() + "\n"));
  RETURN_IF_ERROR(GiveTo(owner, order));
  done.push_back({order});
  return done;
}

}  // namespace quorate::tools::zk
