#include "tools/zookeeper/trial.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/offline/restore.h"
#include "coord/zookeeper/import/marks.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools::zk {

absl::StatusOr<Trial> Trial::Prepare(const Plan& plan, std::string coordd,
                                     const std::string& parent) {
  ASSIGN_OR_RETURN(auto scratch, ScratchDirectory::Create(parent));
  const std::string home = scratch->path();
  Trial trial(plan, std::move(coordd), std::move(scratch));
  const auto relocate = [&](std::string& path, const std::string& name) {
    const std::string moved = absl::StrCat(home, "/", name);
    for (Plan::Flag& flag : trial.plan_.flags)
      std::ranges::replace(flag.values, path, moved);
    path = moved;
  };
  for (Plan::File& file : trial.plan_.files) {
    relocate(file.path,
             "copy-" + std::filesystem::path(file.path).filename().string());
    RETURN_IF_ERROR(trial.Write(file.path, file.content));
  }
  std::string& directory = trial.plan_.options.directory;
  relocate(directory, "data");
  if (mkdir(directory.c_str(), 0700) != 0)
    return SystemError("cannot create " + directory, errno);
  RETURN_IF_ERROR(GiveTo(trial.owner_, directory));
  RETURN_IF_ERROR(trial.Write(
      absl::StrCat(directory, "/", zookeeper::importer::kRehearsalName), ""));
  return trial;
}

absl::Status Trial::Write(const std::string& path,
                          const std::string& content) const {
  RETURN_IF_ERROR(WriteFileAtomically(path, content));
  return GiveTo(owner_, path);
}

absl::StatusOr<std::unique_ptr<ChildProcess>> Trial::Start(
    const std::vector<std::string>& arguments) const {
  const std::string& home = scratch_->path();
  RETURN_IF_ERROR(
      Write(home + "/coordd.conf", plan_.Config(/*shows_secrets=*/true)));
  if (plan_.is_voter) {
    RETURN_IF_ERROR(Write(
        absl::StrCat(plan_.options.directory, "/", replica::kFoundingOrderName),
        plan_.Get("zookeeper-listen")));
  }
  // The directory stays ours, and each file in it is private.
  if (chmod(home.c_str(), 0711) != 0)
    return SystemError("chmod " + home, errno);
  StartOptions options = {.executable = coordd_,
                          .arguments = {"--config", home + "/coordd.conf"},
                          .log_path = home + "/log"};
  RETURN_IF_ERROR(Write(options.log_path, ""));
  options.arguments.insert(options.arguments.end(), arguments.begin(),
                           arguments.end());
  if (geteuid() == 0 && owner_.uid != 0) {
    options.executable = "/usr/bin/setpriv";
    options.arguments.insert(options.arguments.begin(),
                             {absl::StrCat("--reuid=", owner_.uid),
                              absl::StrCat("--regid=", owner_.gid),
                              "--init-groups", "--pdeathsig=keep", coordd_});
  }
  return ChildProcess::Start(std::move(options));
}

absl::Status CheckWithCoordd(const std::string& coordd, Plan& plan) {
  ASSIGN_OR_RETURN(const Trial trial, Trial::Prepare(plan, coordd));
  ASSIGN_OR_RETURN(const std::unique_ptr<ChildProcess> process,
                   trial.Start({"--check"}));
  if (process->Wait(absl::Minutes(1)) == 0) {
    plan.Add(Verdict::kCarried, "coordd --check", "it accepts these settings");
  } else {
    plan.Add(Verdict::kBreaks, "coordd --check", process->LastLogLine());
  }
  return absl::OkStatus();
}

}  // namespace quorate::tools::zk
