#include "tools/cluster/process.h"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "gtest/gtest.h"
#include "tools/common/atomic_file.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/proc_stat.h"

namespace quorate::tools {
namespace {

constexpr absl::Duration kLong = absl::Seconds(60);
constexpr size_t kMaxBytes = 4096;

// Runs shell commands. Dies with the test, if that forgets it, at the latest
// when the command ends.
class ProcessTest : public ::testing::Test {
 protected:
  absl::StatusOr<Process> Run(const std::string& command,
                              const std::vector<std::string>& changes = {}) {
    return StartDetached({.executable = Shell(),
                          .arguments = {"-c", command},
                          .environment = changes,
                          .working_directory = testing::TempDir(),
                          .log_path = log_,
                          .record = [this](const Process& process) {
                            recorded_ = process;
                            return record_status_;
                          }});
  }

  // The shell, without symbolic links.
  static std::string Shell() {
    for (const char* path : {"/usr/bin/dash", "/usr/bin/bash", "/bin/bash"}) {
      if (FileExists(path)) return path;
    }
    return "/bin/sh";
  }

  const std::string log_ =
      testing::TempDir() + "/" +
      testing::UnitTest::GetInstance()->current_test_info()->name() + ".log";
  Process recorded_;
  absl::Status record_status_;
};

TEST_F(ProcessTest, RunsAndEnds) {
  const absl::StatusOr<Process> process = Run("echo to the log; exit 7");
  ASSERT_TRUE(process.ok()) << process.status();
  EXPECT_EQ(*process, recorded_);
  EXPECT_TRUE(WaitUntilGone(*process, kLong));
  EXPECT_EQ(TakeExitCode(*process), 7);
  EXPECT_EQ(TakeExitCode(*process), std::nullopt);
  EXPECT_EQ(*ReadFile(log_, 1000), "to the log\n");
}

TEST_F(ProcessTest, ItsEnvironmentIsOursWithChanges) {
  ASSERT_EQ(setenv("QUORATE_KEPT", "kept", 1), 0);
  ASSERT_EQ(setenv("QUORATE_CHANGED", "old", 1), 0);
  const absl::StatusOr<Process> process =
      Run("echo $QUORATE_KEPT $QUORATE_CHANGED $QUORATE_ADDED",
          {"QUORATE_CHANGED=new", "QUORATE_ADDED=added=too"});
  ASSERT_TRUE(process.ok()) << process.status();
  EXPECT_TRUE(WaitUntilGone(*process, kLong));
  EXPECT_EQ(*ReadFile(log_, 1000), "kept new added=too\n");
}

TEST_F(ProcessTest, PausedResumedKilled) {
  const absl::StatusOr<Process> process = Run("kill -STOP $$; exit 3");
  ASSERT_TRUE(process.ok()) << process.status();
  while (StateOf(*process) == ProcessState::kRunning) std::this_thread::yield();
  ASSERT_EQ(StateOf(*process), ProcessState::kPaused);
  ASSERT_TRUE(SendSignal(*process, SIGCONT).ok());
  EXPECT_TRUE(WaitUntilGone(*process, kLong));
  EXPECT_EQ(TakeExitCode(*process), 3);
}

TEST_F(ProcessTest, AnotherProcessWithThePidIsLeftAlone) {
  const absl::StatusOr<Process> process = Run("kill -STOP $$; exit 0");
  ASSERT_TRUE(process.ok()) << process.status();
  Process later = *process;
  ++later.start_ticks;
  Process other_boot = *process;
  other_boot.boot_id += "x";
  for (const Process& wrong : {later, other_boot}) {
    EXPECT_EQ(StateOf(wrong), ProcessState::kGone);
    EXPECT_TRUE(SendSignal(wrong, SIGKILL).ok());
  }
  EXPECT_NE(StateOf(*process), ProcessState::kGone);
  EXPECT_TRUE(SendSignal(*process, SIGKILL).ok());
  EXPECT_TRUE(WaitUntilGone(*process, kLong));
  EXPECT_EQ(TakeExitCode(*process), 128 + SIGKILL);
}

TEST_F(ProcessTest, IsTheSameIfItsProgramIsRenamed) {
  const std::string program = testing::TempDir() + "/program";
  std::filesystem::copy_file(Shell(), program,
                             std::filesystem::copy_options::overwrite_existing);
  const absl::StatusOr<Process> process = StartDetached(
      {.executable = program,
       .arguments = {"-c", "kill -STOP $$"},
       .working_directory = testing::TempDir(),
       .log_path = log_,
       .record = [](const Process&) { return absl::OkStatus(); }});
  ASSERT_TRUE(process.ok()) << process.status();
  std::filesystem::rename(program, program + ".old");
  EXPECT_NE(StateOf(*process), ProcessState::kGone);
  EXPECT_TRUE(SendSignal(*process, SIGKILL).ok());
  EXPECT_TRUE(WaitUntilGone(*process, kLong));
}

TEST_F(ProcessTest, RunsInOneDirectory) {
  const std::string home = testing::TempDir() + "/home";
  const std::string other = testing::TempDir() + "/other";
  std::filesystem::create_directories(home);
  std::filesystem::create_directories(other);
  const absl::StatusOr<Process> process = StartDetached(
      {.executable = Shell(),
       .arguments = {"-c", "kill -STOP $$"},
       .working_directory = home,
       .log_path = log_,
       .record = [](const Process&) { return absl::OkStatus(); }});
  ASSERT_TRUE(process.ok()) << process.status();
  EXPECT_FALSE(RunsElsewhere(*process, home));
  EXPECT_TRUE(RunsElsewhere(*process, other));
  // Renamed, then deleted.
  std::filesystem::remove(other);
  std::filesystem::rename(home, other);
  EXPECT_FALSE(RunsElsewhere(*process, other));
  EXPECT_TRUE(RunsElsewhere(*process, home));
  std::filesystem::remove(other);
  EXPECT_FALSE(RunsElsewhere(*process, other));
  // Another one in its place.
  std::filesystem::create_directory(other);
  EXPECT_FALSE(RunsElsewhere(*process, other));
  EXPECT_TRUE(SendSignal(*process, SIGKILL).ok());
  EXPECT_TRUE(WaitUntilGone(*process, kLong));
  EXPECT_FALSE(RunsElsewhere(*process, home));
}

TEST_F(ProcessTest, WhatCannotBeRecordedDoesNotRun) {
  record_status_ = LocalError("disk full");
  EXPECT_EQ(Run("echo ran").status(), record_status_);
  EXPECT_NE(recorded_.pid, 0);
  EXPECT_EQ(StateOf(recorded_), ProcessState::kGone);
  EXPECT_EQ(*ReadFile(log_, 1000), "");
}

TEST_F(ProcessTest, NoSuchProgram) {
  const absl::Status status =
      StartDetached({.executable = "/nowhere/program",
                     .arguments = {},
                     .working_directory = testing::TempDir(),
                     .log_path = log_,
                     .record = [](const Process&) { return absl::OkStatus(); }})
          .status();
  EXPECT_EQ(ExitCodeOf(status), ExitCode::kLocal);
}

// A child of ours whose first thread ends at once; another goes on until
// `go_on` is closed.
pid_t ForkWithoutFirstThread(int go_on[2]) {
  const pid_t pid = fork();
  if (pid != 0) return pid;
  close(go_on[1]);
  std::thread([end = go_on[0]] {
    char nothing;
    while (read(end, &nothing, 1) < 0) continue;
    _exit(7);
  }).detach();
  syscall(SYS_exit, 0);  // this thread alone, and nothing is unwound
  return -1;
}

TEST(ProcessStateTest, IsNotGoneWithItsFirstThread) {
  int go_on[2];
  ASSERT_EQ(pipe(go_on), 0);
  const pid_t pid = ForkWithoutFirstThread(go_on);
  ASSERT_GT(pid, 0);
  close(go_on[0]);
  std::optional<ProcStat> stat;
  do {
    const absl::StatusOr<std::string> text =
        ReadFile(absl::StrCat("/proc/", pid, "/stat"), kMaxBytes);
    ASSERT_TRUE(text.ok()) << text.status();
    stat = ParseProcStat(*text);
    ASSERT_TRUE(stat);
  } while (stat->state != 'Z');
  EXPECT_EQ(stat->threads, 2);

  const absl::StatusOr<std::string> boot =
      ReadFile("/proc/sys/kernel/random/boot_id", kMaxBytes);
  ASSERT_TRUE(boot.ok()) << boot.status();
  const Process process = {
      .pid = pid,
      .start_ticks = stat->start_ticks,
      .boot_id = std::string(absl::StripAsciiWhitespace(*boot))};
  EXPECT_EQ(StateOf(process), ProcessState::kRunning);
  close(go_on[1]);
  EXPECT_TRUE(WaitUntilGone(process, kLong));
  EXPECT_EQ(TakeExitCode(process), 7);
}

class ChildProcessTest : public ProcessTest {
 protected:
  StartOptions Options(const std::string& command) const {
    return {
        .executable = Shell(), .arguments = {"-c", command}, .log_path = log_};
  }

  // Starts a command and waits until it has printed "ready".
  std::unique_ptr<ChildProcess> StartReady(const std::string& command) const {
    std::unique_ptr<ChildProcess> child =
        ChildProcess::Start(Options(command)).value();
    while (child->LastLogLine() != "ready" &&
           !child->Wait(absl::Milliseconds(1))) {
    }
    return child;
  }
};

TEST_F(ChildProcessTest, RemembersTheExitCode) {
  const auto child = ChildProcess::Start(Options("exit 7")).value();
  EXPECT_EQ(child->Wait(kLong), 7);
  EXPECT_EQ(child->Wait(absl::ZeroDuration()), 7);
  EXPECT_EQ(child->Kill().value(), 7);
}

TEST_F(ChildProcessTest, StopSendsSigtermFirst) {
  const auto child = StartReady("echo ready; exec sleep 600");
  EXPECT_EQ(child->Wait(absl::ZeroDuration()), std::nullopt);
  EXPECT_EQ(child->Stop(kLong).value(), 128 + SIGTERM);
}

TEST_F(ChildProcessTest, StopKillsAProcessThatIgnoresSigterm) {
  const auto child = StartReady("trap '' TERM; echo ready; exec sleep 600");
  EXPECT_EQ(child->Stop(absl::Milliseconds(50)).value(), 128 + SIGKILL);
}

TEST_F(ChildProcessTest, DestructorKillsAndReaps) {
  const int pid = StartReady("echo ready; exec sleep 600")->pid();
  EXPECT_FALSE(FileExists(absl::StrCat("/proc/", pid)));
}

TEST_F(ChildProcessTest, RunReportsFailureAndTimeout) {
  EXPECT_TRUE(ChildProcess::Run(Options("true"), kLong).ok());
  const absl::Status failed =
      ChildProcess::Run(Options("echo no space >&2; exit 3"), kLong);
  EXPECT_EQ(ExitCodeOf(failed), ExitCode::kLocal);
  EXPECT_TRUE(absl::EndsWith(failed.message(), "exited with code 3: no space"))
      << failed;
  const absl::Status slow =
      ChildProcess::Run(Options("exec sleep 600"), absl::Milliseconds(50));
  EXPECT_TRUE(absl::StrContains(slow.message(), "did not exit")) << slow;
}

TEST_F(ChildProcessTest, CanSeparateOutputFromTheLog) {
  StartOptions options = Options("echo error >&2; echo output");
  options.output_path = log_ + ".out";
  ASSERT_TRUE(ChildProcess::Run(options, kLong).ok());
  EXPECT_EQ(LastLine(log_), "error");
  EXPECT_EQ(LastLine(options.output_path), "output");
}

}  // namespace
}  // namespace quorate::tools
