#include "tools/drill/processes.h"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "tools/cluster/process.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

constexpr absl::Duration kStopPatience = absl::Seconds(20);
constexpr absl::Duration kRunTimeout = absl::Seconds(60);

}  // namespace

absl::StatusOr<std::string> Processes::Home(uint64_t id) const {
  const std::string home = absl::StrCat(directory_, "/", kind_, "-", id);
  RETURN_IF_ERROR(MakeDirectories(home));
  return home;
}

absl::StatusOr<StartOptions> Processes::OptionsOf(
    uint64_t id, const std::string& program,
    const std::vector<std::string>& arguments) const {
  ASSIGN_OR_RETURN(const std::string home, Home(id));
  return StartOptions{.executable = program,
                      .arguments = arguments,
                      .working_directory = home,
                      .log_path = home + "/log"};
}

absl::Status Processes::Start(uint64_t id, const std::string& program,
                              const std::vector<std::string>& arguments) {
  if (processes_.contains(id)) {
    return LocalError(absl::StrCat(kind_, " ", id, " is already running"));
  }
  ASSIGN_OR_RETURN(const StartOptions options,
                   OptionsOf(id, program, arguments));
  ASSIGN_OR_RETURN(processes_[id], ChildProcess::Start(options));
  return absl::OkStatus();
}

absl::Status Processes::Run(uint64_t id, const std::string& program,
                            const std::vector<std::string>& arguments) const {
  ASSIGN_OR_RETURN(const StartOptions options,
                   OptionsOf(id, program, arguments));
  return ChildProcess::Run(options, kRunTimeout);
}

absl::Status Processes::Wipe(uint64_t id) const {
  ASSIGN_OR_RETURN(const std::string home, Home(id));
  std::error_code error;
  std::filesystem::remove_all(home + "/data", error);
  return error ? SystemError("cannot empty " + home, error.value())
               : absl::OkStatus();
}

absl::Status Processes::Stop(uint64_t id) {
  if (!processes_.contains(id)) return absl::OkStatus();
  RETURN_IF_ERROR(processes_.at(id)->Stop(kStopPatience).status());
  processes_.erase(id);
  return absl::OkStatus();
}

std::optional<std::string> Processes::Ended(uint64_t id) const {
  const auto found = processes_.find(id);
  if (found == processes_.end() ||
      found->second->state() != ProcessState::kGone) {
    return std::nullopt;
  }
  return found->second->LastLogLine();
}

std::vector<uint64_t> Processes::Ids() const {
  std::vector<uint64_t> ids;
  ids.reserve(processes_.size());
  for (const auto& [id, process] : processes_) ids.push_back(id);
  return ids;
}

}  // namespace quorate::tools
