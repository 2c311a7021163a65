#include "tools/worker/command_jobs.h"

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
#include "tools/guard/descendants.h"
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

GuardedCommand::Variables VariablesOf(const Job& job, const Console& console) {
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
  ASSIGN_OR_RETURN(locks_, JobLocks::Open(database, group));
  // The guard inherits the locks.
  return command_.Prepare(words_, GuardedCommand::Terminal::kNone);
}

void CommandJobs::AwaitEnd(const Job& job) {
  while (!command_.Await(kJobTick) && !interrupt_->HasCome()) job.keep_alive();
  if (command_.Poll() != 0 || command_.WasSignalled())
    interrupt_->Wait(kSignalLag);
  if (!interrupt_->HasCome()) return;
  if (policy_.drain && !command_.Poll()) {
    console_.Remark(absl::StrCat(
        "waiting up to ", absl::FormatDuration(*policy_.drain), " for ",
        NameOfMessage(job.record), "; a second signal stops it"));
    const int64_t start_ms = MonotonicMs();
    while (!command_.Await(kJobTick) && !interrupt_->HasComeAgain() &&
           absl::Milliseconds(MonotonicMs() - start_ms) < *policy_.drain) {
      job.keep_alive();
    }
  }
  // The signal may reach the launcher last, and a script may be about to report
  // that its child was killed.
  absl::SleepFor(kSignalLag);
}

absl::StatusOr<AttemptEnd> CommandJobs::Run(const Job& job) {
  if (interrupt_->HasCome()) return absl::CancelledError();
  ASSIGN_OR_RETURN(const Fd input, FileInMemory(job.record.record.value));
  GuardedCommand::Variables variables = VariablesOf(job, console_);
  variables.insert(variables_.begin(), variables_.end());
  const absl::Status started = command_.Start(variables, input.get());
  RETURN_IF_ERROR(command_.CheckGuard());
  if (!started.ok()) return UsageError(started.message());
  if (job.attempt > 1 && MoveTo(job.record, last_repeated_)) ++repeated_;
  AwaitEnd(job);
  AttemptEnd end = {.is_worker_stopping = interrupt_->HasCome(),
                    .drains = policy_.drain.has_value()};
  end.was_signalled = command_.WasSignalled() ||
                      (end.is_worker_stopping && !CanFindDescendants());
  const bool is_dying = !command_.Poll() && command_.IsBeingKilled();
  end.exit_code = is_dying ? 128 + SIGKILL : command_.Poll();
  RETURN_IF_ERROR(command_.CheckGuard());
  const int code = end.exit_code.value_or(0);
  if (code == 0) {
    if (end.was_signalled)
      end.failure = "the command exited with code 0, but after a signal";
    return end;
  }
  const bool was_killed = is_dying || command_.was_killed();
  end.gives_up = !was_killed && code == policy_.give_up_code;
  end.is_output_closed = !IsStillRead(console_.out);
  end.failure =
      was_killed ? absl::StrCat("the command was killed by signal ", code - 128)
                 : absl::StrCat("the command exited with code ", code);
  return end;
}

void CommandJobs::CleanUp(const Job& job, AttemptVerdict verdict) {
  if (verdict == AttemptVerdict::kFinished) return;
  const auto keep_alive = [&job] {
    job.keep_alive();
    return true;
  };
  // The job's next attempt, here or at another worker, must not overlap with
  // what is left of this one.
  if (verdict == AttemptVerdict::kInterrupted) {
    command_.Stop(kJobGrace, interrupt_->CameFromKeyboard(),
                  [] { return false; });
    // A second signal that has ended a drain only asks for the job's stop.
    const bool has_ended_drain = policy_.drain && interrupt_->HasComeAgain();
    AwaitSurvivors(command_, console_, has_ended_drain ? nullptr : interrupt_,
                   keep_alive);
    console_.Warn(absl::StrCat(NameOfMessage(job.record),
                               " was interrupted, and will be run again"));
  } else {
    AwaitLeftovers(command_, keep_alive);
    command_.KillLatestRun();
  }
  WarnOfSurvivors(command_, console_);
}

void CommandJobs::AwaitLastJob() {
  AwaitLeftovers(command_, [this] { return !interrupt_->HasComeAgain(); });
}

void CommandJobs::ReportFailure(const Job& job, AttemptVerdict verdict,
                                const std::string& failure) {
  console_.Warn(absl::StrCat(
      NameOfMessage(job.record), " failed in attempt ", job.attempt, ": ",
      failure,
      verdict == AttemptVerdict::kRepeat
          ? "; it will be repeated"
          : "; it is now a dead letter. To send it again: quorate dlq replay " +
                queue_ + console_.destination_flags));
}

void CommandJobs::ReportRunsElsewhere(const broker::ConsumedRecord& record) {
  if (!MoveTo(record, last_awaited_)) return;
  console_.Remark(absl::StrCat("waiting for ", NameOfMessage(record),
                               ", which another worker has started"));
}

bool CommandJobs::OnQueueOutage(const absl::Status& why) {
  if (waits_for_queue_) {
    console_.Warn(
        absl::StrCat("a partition waits until its dead letter can be stored: ",
                     why.message()));
  }
  return waits_for_queue_;
}

}  // namespace quorate::tools
