#include "tests/faults/site/site.h"

#include <signal.h>

#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/preload/control.h"
#include "tests/faults/site/node_flags.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

namespace fs = std::filesystem;

using tools::LocalError;
using tools::Process;

constexpr absl::Duration kKillPatience = absl::Seconds(20);
constexpr absl::Duration kFormatPatience = absl::Seconds(60);
constexpr absl::Duration kPause = absl::Milliseconds(2);
constexpr int kFirstSignalCode = 128;

// An absolute path without symbolic links.
absl::Status MakeReal(std::string& path) {
  std::error_code error;
  const fs::path real = fs::canonical(path, error);
  if (error) return LocalError(absl::StrCat(path, ": ", error.message()));
  path = real.string();
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::unique_ptr<Site>> Site::Make(SiteOptions options,
                                                 std::unique_ptr<Links> links) {
  QUORATE_CHECK(options.members > 0 && options.brokers >= 0);
  for (std::string* path : {&options.directory, &options.coordd,
                            &options.brokerd, &options.libfaulty}) {
    if (path == &options.brokerd && options.brokers == 0) continue;
    absl::Status status = MakeReal(*path);
    if (!status.ok()) return status;
  }
  auto site = absl::WrapUnique(new Site(std::move(options), std::move(links)));
  std::vector<std::string> founders;
  for (Node node = 1; node <= site->options_.members; ++node) {
    absl::Status status = site->Add(node);
    if (!status.ok()) return status;
    founders.push_back(absl::StrCat(node, "=", site->AddressOf(node)));
  }
  for (int id = 1; id <= site->options_.brokers; ++id) {
    absl::Status status = site->Add(kFirstBroker + id);
    if (!status.ok()) return status;
  }
  const absl::MutexLock lock(&site->mutex_);
  for (auto& [node, entry] : site->entries_) {
    if (!IsBroker(node)) {
      entry.flags = FounderFlags(absl::StrJoin(founders, ","));
    }
  }
  return site;
}

Site::~Site() {
  const absl::MutexLock lock(&mutex_);
  for (const auto& [node, entry] : entries_) {
    SendSignal(entry.process, SIGKILL).IgnoreError();
  }
  for (const auto& [node, entry] : entries_) {
    WaitUntilGone(entry.process, kKillPatience);
    TakeExitCode(entry.process);
  }
}

absl::Status Site::Add(Node node) {
  absl::StatusOr<Links::Place> place = links_->AddNode(node);
  if (!place.ok()) return place.status();
  std::error_code error;
  fs::create_directory(HomeOf(node), error);
  if (error) {
    return LocalError(absl::StrCat(HomeOf(node), ": ", error.message()));
  }
  absl::StatusOr<std::unique_ptr<Control>> control =
      Control::Make(absl::StrCat(HomeOf(node), "/control"));
  if (!control.ok()) return control.status();
  const absl::MutexLock lock(&mutex_);
  entries_[node] = {
      .place = *std::move(place), .control = *std::move(control), .flags = {}};
  return absl::OkStatus();
}

absl::StatusOr<Process> Site::Launch(Node node, const std::string& program,
                                     const std::vector<std::string>& flags) {
  absl::StatusOr<Process> process = absl::UnknownError("");
  const absl::Status status = links_->StartIn(node, [&] {
    process = tools::StartDetached(
        {.executable = program,
         .arguments = flags,
         .environment = ControlOf(node).Environment(
             {.library = options_.libfaulty,
              .directory = DataDirectoryOf(node),
              .source_address = SourceAddressOf(node)}),
         .working_directory = HomeOf(node),
         .log_path = LogPathOf(node),
         .record = [](const Process&) { return absl::OkStatus(); },
         .ends_with_us = true});
    return process.status();
  });
  if (!status.ok()) return status;
  return process;
}

absl::Status Site::Start(Node node) {
  const NodeState state = StateOf(node);
  QUORATE_CHECK(state == NodeState::kStopped || state == NodeState::kEnded);
  const Links::Place place = PlaceOf(node);
  std::vector<std::string> flags =
      IsBroker(node)
          ? BrokerFlags(DataDirectoryOf(node), place, MemberEndpoints())
          : MemberFlags(node, DataDirectoryOf(node), place);
  {
    const absl::MutexLock lock(&mutex_);
    const std::vector<std::string>& more = entries_.at(node).flags;
    flags.insert(flags.end(), more.begin(), more.end());
  }
  absl::StatusOr<Process> process =
      Launch(node, IsBroker(node) ? options_.brokerd : options_.coordd, flags);
  if (!process.ok()) return process.status();
  const absl::MutexLock lock(&mutex_);
  Entry& entry = entries_.at(node);
  entry.process = *std::move(process);
  entry.may_end = false;
  entry.end.reset();
  return absl::OkStatus();
}

absl::Status Site::FormatBroker(Node node) {
  const absl::StatusOr<Process> process =
      Launch(node, options_.brokerd,
             FormatFlags(node, DataDirectoryOf(node), MemberEndpoints(),
                         node == kFirstBroker + 1));
  if (!process.ok()) return process.status();
  if (!WaitUntilGone(*process, kFormatPatience)) {
    SendSignal(*process, SIGKILL).IgnoreError();
    return LocalError(absl::StrCat(NameOf(node), ": --format does not end"));
  }
  if (TakeExitCode(*process) == 0) return absl::OkStatus();
  return LocalError(absl::StrCat(
      NameOf(node), ": --format failed: ", tools::LastLine(LogPathOf(node))));
}

absl::Status Site::Open(absl::Duration patience) {
  absl::Status status;
  for (const Node member : Members()) status.Update(Start(member));
  if (status.ok()) status = AwaitServing(Members(), patience);
  for (const Node broker : Brokers()) {
    if (status.ok()) status = FormatBroker(broker);
    if (status.ok()) status = Start(broker);
  }
  return status.ok() ? AwaitServing(Brokers(), patience) : status;
}

absl::StatusOr<Node> Site::Join() {
  const Node node = ++last_member_;
  QUORATE_CHECK(node < kFirstBroker);
  const std::vector<std::string> seeds = MemberEndpoints();
  absl::Status status = Add(node);
  if (!status.ok()) return status;
  {
    const absl::MutexLock lock(&mutex_);
    entries_.at(node).flags = JoinerFlags(seeds);
  }
  status = Start(node);
  if (!status.ok()) return status;
  return node;
}

Process Site::ProcessOf(Node node) const {
  const absl::MutexLock lock(&mutex_);
  return entries_.at(node).process;
}

Process Site::Release(Node node) {
  const absl::MutexLock lock(&mutex_);
  Entry& entry = entries_.at(node);
  entry.may_end = true;
  return entry.process;
}

absl::Status Site::Kill(Node node) {
  const NodeState state = StateOf(node);
  if (state != NodeState::kRunning && state != NodeState::kPaused) {
    return absl::OkStatus();
  }
  const Process process = Release(node);
  const absl::Status status = SendSignal(process, SIGKILL);
  if (!status.ok()) return status;
  if (!WaitUntilGone(process, kKillPatience)) {
    return LocalError(absl::StrCat(NameOf(node), " does not end"));
  }
  TakeExitCode(process);
  return status;
}

absl::Status Site::Stop(Node node, absl::Duration patience) {
  absl::Status status = Resume(node);
  if (!status.ok() || StateOf(node) != NodeState::kRunning) return status;
  status = SendSignal(ProcessOf(node), SIGTERM);
  if (!status.ok()) return status;
  if (!WaitUntilGone(ProcessOf(node), patience)) return Kill(node);
  const Process process = Release(node);
  const int code = TakeExitCode(process).value_or(0);
  // One that has only just begun may not know the signal yet.
  if (code < kFirstSignalCode || code == kFirstSignalCode + SIGTERM) {
    return status;
  }
  return LocalError(absl::StrCat(
      NameOf(node), " was asked to stop, and ended by signal ",
      code - kFirstSignalCode, ": ", tools::LastLine(LogPathOf(node))));
}

absl::Status Site::Pause(Node node) {
  if (StateOf(node) != NodeState::kRunning) return absl::OkStatus();
  const absl::Status status = SendSignal(ProcessOf(node), SIGSTOP);
  while (status.ok() && StateOf(node) == NodeState::kRunning) {
    absl::SleepFor(kPause);
  }
  return status;
}

absl::Status Site::Resume(Node node) {
  if (StateOf(node) != NodeState::kPaused) return absl::OkStatus();
  const absl::Status status = SendSignal(ProcessOf(node), SIGCONT);
  while (status.ok() && StateOf(node) == NodeState::kPaused) {
    absl::SleepFor(kPause);
  }
  return status;
}

absl::Status Site::Wipe(Node node) {
  const NodeState state = StateOf(node);
  QUORATE_CHECK(state == NodeState::kStopped || state == NodeState::kEnded);
  std::error_code error;
  fs::remove_all(DataDirectoryOf(node), error);
  if (!error) return absl::OkStatus();
  return LocalError(absl::StrCat(NameOf(node), ": ", error.message()));
}

void Site::Forget(Node member) {
  const NodeState state = StateOf(member);
  QUORATE_CHECK(state == NodeState::kStopped || state == NodeState::kEnded);
  const absl::MutexLock lock(&mutex_);
  entries_.at(member).is_forgotten = true;
}

}  // namespace quorate::faults
