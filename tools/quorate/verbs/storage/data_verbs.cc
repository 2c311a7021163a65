// data move

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "broker/server/directory.h"
#include "coord/base/status_macros.h"
#include "coord/offline/move.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/random_bits.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

namespace fs = std::filesystem;

absl::StatusOr<storage::IdentityFile> ReadIdentity(
    storage::FileSystem& files, const std::string& directory) {
  std::error_code error;
  if (!fs::exists(storage::JoinPath(directory, broker::kOwnerFile), error)) {
    auto member = storage::ReadMemberIdentity(files, directory);
    if (!absl::IsNotFound(member.status())) return member;
    return absl::NotFoundError(absl::StrCat(
        directory,
        " is not the data directory of a member or a broker; in a local "
        "cluster that is DIR/member-N/data"));
  }
  ASSIGN_OR_RETURN(const broker::Owner owner,
                   broker::ReadOriginalOwner(files, directory));
  return storage::IdentityFile{
      .name = broker::kOwnerFile,
      .owner = owner.directory_id,
      .encode = [owner](storage::FileIdentity place, storage::FileIdentity) {
        return broker::FormatOwnerFile(owner, place);
      }};
}

// Skips lost+found, which the root of a disk has and only root may read.
absl::StatusOr<std::vector<std::string>> ListSubdirectories(
    const std::string& directory) {
  std::vector<std::string> paths;
  std::error_code error;
  for (fs::recursive_directory_iterator at(directory, error), end;
       !error && at != end; at.increment(error)) {
    if (at->path().filename() == "lost+found") {
      at.disable_recursion_pending();
    } else if (fs::is_directory(at->symlink_status(error))) {
      paths.push_back(at->path().lexically_relative(directory));
    }
  }
  if (error) return storage::SystemError("readdir", directory, error.value());
  return paths;
}

// Absolute, without symbolic links or a final slash.
absl::StatusOr<std::string> RealPath(const std::string& path) {
  std::error_code error;
  fs::path real = fs::absolute(path, error);
  if (!error) real = fs::weakly_canonical(real, error);
  if (error) return LocalError(absl::StrCat(path, ": ", error.message()));
  return (real.has_filename() ? real : real.parent_path()).string();
}

absl::Status RunMove(Context& context, storage::MovePlan plan) {
  RETURN_IF_ERROR(CheckNotDash("NEW_DIR", plan.target));
  ASSIGN_OR_RETURN(plan.source, RealPath(plan.source));
  ASSIGN_OR_RETURN(plan.target, RealPath(plan.target));
  if (absl::StartsWith(plan.target + "/", plan.source + "/") ||
      absl::StartsWith(plan.source, plan.target + "/")) {
    return UsageError(
        absl::StrCat("expected two directories outside of each other; found ",
                     plan.source, " and ", plan.target));
  }
  const std::string lock = storage::JoinPath(plan.source, storage::kLockName);
  if (struct stat found = {};
      ::stat(lock.c_str(), &found) == 0 && found.st_uid != ::geteuid()) {
    return LocalError(absl::StrCat(
        plan.source, " belongs to user ", found.st_uid,
        ", who could not use the new files; run this command as that user"));
  }
  plan.random_bits = server::RandomBits();
  plan.read_identity = ReadIdentity;
  plan.list_subdirectories = ListSubdirectories;
  const auto files = storage::MakePosixFileSystem();
  const absl::Status moved =
      WithProgress(context.console(), absl::StrCat("moving ", plan.source),
                   [&] { return storage::MoveDirectory(*files, plan); });
  RETURN_IF_ERROR(AsLocal(moved));
  context.console().Print(
      {{"source", plan.source}, {"target", plan.target}},
      absl::StrCat("moved: start the server with --dir ", plan.target, "\n",
                   plan.source, " can no longer be used; you may delete it"));
  return absl::OkStatus();
}

}  // namespace

void AddDataVerbs(CommandLine& line, Context& context) {
  auto plan = std::make_shared<storage::MovePlan>();
  line.AddVerb("data", "manage the data directory of a stopped server")
      .AddVerb("move",
               "move a member's or broker's data directory to another disk and "
               "make the original unusable. If it is interrupted, run it again")
      .Positional("DATA_DIR", &plan->source, "the current data directory")
      .Positional("NEW_DIR", &plan->target, "a missing or empty directory")
      .Example("quorate data move /var/lib/quorate /mnt/ssd/quorate")
      .Does([plan, &context] { return RunMove(context, *plan); });
}

}  // namespace quorate::tools
