#include "tools/quorate/verbs/broker/command_jobs.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/monotonic_clock.h"
#include "tools/common/failure.h"
#include "tools/common/fd.h"
#include "tools/common/pipe_reader.h"
#include "tools/guard/guarded_command.h"
#include "tools/guard/leftovers.h"

namespace quorate::tools {
namespace {

constexpr absl::Duration kJobTick = absl::Milliseconds(100);
// With this, a worker ends within the ten seconds of `docker stop`.
constexpr absl::Duration kJobGrace = absl::Seconds(5);
// systemd signals every process, and may reach the command first.
constexpr absl::Duration kSignalLag = absl::Milliseconds(20);
// Linux's limit on one NAME=VALUE, including the zero at its end.
constexpr size_t kMaxVariableBytes = 128 << 10;

std::string NameOfMessage(const broker::ConsumedRecord& record) {
  return absl::StrCat("the message at offset ", record.offset, " of ",
                      ToString(record.partition));
}

// Returns whether the partition's entry was not this record yet.
bool MoveTo(const broker::ConsumedRecord& record,
            std::map<int32_t, int64_t>& offsets) {
  int64_t& offset =
      offsets.try_emplace(record.partition.partition, -1).first->second;
  return std::exchange(offset, record.offset) != record.offset;
}

// Otherwise a mistyped name would go unnoticed until the first message.
absl::Status CheckProgramExists(const std::string& program) {
  const char* const path = std::getenv("PATH");
  if (path == nullptr) return absl::OkStatus();
  const bool has_folder = program.find('/') != std::string::npos;
  for (const absl::string_view folder :
       absl::StrSplit(has_folder ? "" : path, ':')) {
    const auto file = std::filesystem::path(std::string(folder)) / program;
    std::error_code error;
    if (is_regular_file(file, error) && access(file.c_str(), X_OK) == 0)
      return absl::OkStatus();
  }
  return UsageError(absl::StrCat("cannot run ", program,
                                 ": there is no such executable file",
                                 has_folder ? "" : " in PATH"));
}

// Unlike a pipe, a file never blocks us if the command does not read it.
absl::StatusOr<Fd> FileInMemory(const std::string& content) {
  Fd file(memfd_create("message", MFD_CLOEXEC));
  if (file.get() < 0 || pwrite(file.get(), content.data(), content.size(), 0) !=
                            static_cast<ssize_t>(content.size())) {
    return SystemError("cannot pass a message to the command", errno);
  }
  return file;
}

GuardedCommand::Variables VariablesOf(const broker::Job& job,
                                      const Console& console) {
  const broker::ConsumedRecord& consumed = job.record;
  GuardedCommand::Variables variables = {
      {"QUORATE_MESSAGE_ID", job.message_id},
      {"QUORATE_MESSAGE_KEY", consumed.record.key},
      {"QUORATE_MESSAGE_TOPIC", consumed.partition.topic},
      {"QUORATE_MESSAGE_PARTITION", absl::StrCat(consumed.partition.partition)},
      {"QUORATE_MESSAGE_OFFSET", absl::StrCat(consumed.offset)},
      {"QUORATE_MESSAGE_ATTEMPT", absl::StrCat(job.attempt)}};
  for (auto& [name, value] : variables) {
    if (!value) continue;
    const bool has_zero = value->find('\0') != std::string::npos;
    if (!has_zero && name.size() + value->size() + 2 <= kMaxVariableBytes)
      continue;
    value.reset();
    console.Warn(absl::StrCat(
        NameOfMessage(consumed), " runs without ", name, ", because that ",
        has_zero ? "contains a zero byte" : "exceeds the limit of 128 KiB"));
  }
  return variables;
}

}  // namespace

absl::Status CommandJobs::Prepare(const std::string& database,
                                  const std::string& group) {
  RETURN_IF_ERROR(CheckProgramExists(words_.front()));
  ASSIGN_OR_RETURN(locks_, broker::JobLocks::Open(database, group));
  // The guard inherits the locks.
  return command_.Prepare(words_, GuardedCommand::Terminal::kNone);
}

bool CommandJobs::AwaitOwnEnd(const broker::Job& job) {
  while (!command_.Await(kJobTick) && !interrupt_->HasCome()) job.keep_alive();
  if (command_.Poll() != 0 || command_.WasSignalled())
    interrupt_->Wait(kSignalLag);
  if (!interrupt_->HasCome()) return true;
  // After a signal, 0 may only mean that the command has cleaned up.
  if (!policy_.drain) return false;
  if (!command_.Poll()) {
    console_.Remark(absl::StrCat(
        "waiting up to ", absl::FormatDuration(*policy_.drain), " for ",
        NameOfMessage(job.record), "; a second signal stops it"));
  }
  const int64_t start_ms = MonotonicMs();
  while (!command_.Await(kJobTick)) {
    if (interrupt_->HasComeAgain() ||
        absl::Milliseconds(MonotonicMs() - start_ms) >= *policy_.drain) {
      return false;
    }
    job.keep_alive();
  }
  absl::SleepFor(kSignalLag);
  return command_.Poll() != 128 + SIGTERM && !command_.WasSignalled();
}

absl::Status CommandJobs::Run(const broker::Job& job) {
  if (interrupt_->HasCome()) return absl::CancelledError();
  ASSIGN_OR_RETURN(const Fd input, FileInMemory(job.record.record.value));
  const absl::Status started =
      command_.Start(VariablesOf(job, console_), input.get());
  RETURN_IF_ERROR(command_.CheckGuard());
  if (!started.ok()) return UsageError(started.message());
  if (job.attempt > 1 && MoveTo(job.record, last_repeated_)) ++repeated_;
  const auto keep_alive = [&job] {
    job.keep_alive();
    return true;
  };
  if (!AwaitOwnEnd(job)) {
    // A script may be about to report that its child was killed.
    command_.Await(kSignalLag);
    const bool was_ending = command_.IsEnding();
    command_.Stop(kJobGrace, interrupt_->CameFromKeyboard(),
                  [] { return false; });
    // If we left now, another worker could run the message beside this job.
    AwaitSurvivors(command_, console_, *interrupt_, keep_alive);
    WarnOfSurvivors(command_, console_);
    // systemd stops the worker when the kernel kills a job for its memory, and
    // that job would return for ever. A later SIGKILL only answers the stop.
    if (!was_ending || command_.Poll() != 128 + SIGKILL) {
      console_.Warn(absl::StrCat(NameOfMessage(job.record),
                                 " was interrupted, and will be run again"));
      return absl::CancelledError();
    }
  }
  RETURN_IF_ERROR(command_.CheckGuard());
  const int code = *command_.Poll();
  if (code == 0) return absl::OkStatus();
  AwaitLeftovers(command_, keep_alive);
  // Its next attempt must not overlap with what is left of this one.
  command_.KillLatestRun();
  WarnOfSurvivors(command_, console_);
  // Otherwise `| head` would turn all remaining messages into dead letters.
  if (!IsStillRead(console_.out))
    return LocalError("the reader of standard output has exited");
  if (command_.was_killed()) {
    return KindError(
        absl::StatusCode::kAborted, broker::kJobFailed,
        absl::StrCat("the command was killed by signal ", code - 128));
  }
  return KindError(
      code == policy_.give_up_code ? absl::StatusCode::kInvalidArgument
                                   : absl::StatusCode::kAborted,
      broker::kJobFailed, absl::StrCat("the command exited with code ", code));
}

void CommandJobs::Report(const broker::ConsumedRecord& record,
                         const broker::JobOutcome& outcome) {
  using Kind = broker::JobOutcome::Kind;
  if (outcome.kind == Kind::kRunsElsewhere && MoveTo(record, last_awaited_)) {
    console_.Remark(absl::StrCat("waiting for ", NameOfMessage(record),
                                 ", which another worker has started"));
  }
  if (outcome.failure.ok()) return;
  console_.Warn(absl::StrCat(
      NameOfMessage(record), " failed in attempt ", outcome.attempt, ": ",
      outcome.failure.message(),
      outcome.kind == Kind::kRetry
          ? "; it will be repeated"
          : "; it is now a dead letter. To send it again: quorate dlq replay " +
                queue_ + console_.destination_flags));
}

}  // namespace quorate::tools
