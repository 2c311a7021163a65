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
#include "coord/base/status_macros.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/preload/control.h"
#include "tests/faults/site/node_flags.h"
#include "tools/cluster/process.h"
#include "tools/common/certificate_files.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

namespace fs = std::filesystem;

using tools::ChildProcess;
using tools::LocalError;

constexpr absl::Duration kFormatPatience = absl::Seconds(60);
constexpr absl::Duration kPause = absl::Milliseconds(2);
constexpr int kFirstSignalCode = 128;
constexpr char kDiskOut[] = "/disk-out";
// LD_PRELOAD cannot name a path with a space or a colon, so each server loads
// the library through this link in its working directory.
constexpr char kLibraryLink[] = "./libfaulty.so";

std::string CommonName(Node node) {
  return IsBroker(node) ? absl::StrCat("broker:", node - kFirstBroker)
                        : absl::StrCat("member:", node);
}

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
  if (options.tls) {
    RETURN_IF_ERROR(tools::InitAuthority(options.directory));
    RETURN_IF_ERROR(
        tools::IssueFiles(options.directory, "operator:test", {}).status());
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

TlsFiles Site::TlsOf(const std::string& name) const {
  return options_.tls ? tools::CertificateFiles(options_.directory, name)
                      : TlsFiles();
}

absl::Status Site::Add(Node node, bool is_forgotten) {
  if (options_.tls)
    RETURN_IF_ERROR(
        tools::IssueFiles(options_.directory, CommonName(node), {}).status());
  absl::StatusOr<Links::Place> place = links_->AddNode(node);
  if (!place.ok()) return place.status();
  std::error_code error;
  const fs::path home = HomeOf(node);
  fs::create_directory(home, error);
  if (!error)
    fs::create_symlink(options_.libfaulty, home / kLibraryLink, error);
  if (error) {
    return LocalError(absl::StrCat(HomeOf(node), ": ", error.message()));
  }
  absl::StatusOr<std::unique_ptr<Control>> control =
      Control::Make(absl::StrCat(HomeOf(node), "/control"));
  if (!control.ok()) return control.status();
  const absl::MutexLock lock(&mutex_);
  entries_[node] = {.runs_as = node,
                    .place = *std::move(place),
                    .control = *std::move(control),
                    .flags = {},
                    .is_forgotten = is_forgotten};
  return absl::OkStatus();
}

Node Site::RunsAs(Node node) const {
  const absl::MutexLock lock(&mutex_);
  return entries_.at(node).runs_as;
}

tools::StartOptions Site::OptionsOf(Node node,
                                    std::vector<std::string> flags) const {
  for (std::string& flag : tools::TlsArguments(TlsOf(CommonName(RunsAs(node)))))
    flags.push_back(std::move(flag));
  return {.executable = IsBroker(node) ? options_.brokerd : options_.coordd,
          .arguments = std::move(flags),
          .environment = ControlOf(node).Environment(
              {.library = kLibraryLink,
               .directory = DataDirectoryOf(node),
               .source_address = SourceAddressOf(node)}),
          .working_directory = HomeOf(node),
          .log_path = LogPathOf(node)};
}

absl::Status Site::Start(Node node) {
  const NodeState state = StateOf(node);
  QUORATE_CHECK(state == NodeState::kStopped || state == NodeState::kEnded);
  const Links::Place place = PlaceOf(node);
  std::vector<std::string> flags =
      IsBroker(node)
          ? BrokerFlags(DataDirectoryOf(node), place, MemberEndpoints())
          : MemberFlags(RunsAs(node), DataDirectoryOf(node), place);
  {
    const absl::MutexLock lock(&mutex_);
    const Entry& entry = entries_.at(node);
    if (entry.has_lost_disk || !entry.may_be_damaged)
      flags.insert(flags.end(), entry.flags.begin(), entry.flags.end());
    if (entry.has_lost_disk) flags.emplace_back("--observer");
  }
  ControlOf(node).ForgetLoad();
  return links_->StartIn(node, [&]() -> absl::Status {
    ASSIGN_OR_RETURN(std::unique_ptr<ChildProcess> process,
                     ChildProcess::Start(OptionsOf(node, flags)));
    const absl::MutexLock lock(&mutex_);
    Entry& entry = entries_.at(node);
    entry.process = std::move(process);
    entry.may_end = false;
    return absl::OkStatus();
  });
}

absl::Status Site::FormatBroker(Node node) {
  ASSIGN_OR_RETURN(const auto member, LookAtMember(Members().front()));
  const tools::StartOptions options = OptionsOf(
      node, FormatFlags(node, DataDirectoryOf(node), MemberEndpoints(),
                        member.ensemble_id(), node == kFirstBroker + 1));
  return links_->StartIn(
      node, [&] { return ChildProcess::Run(options, kFormatPatience); });
}

absl::Status Site::Found(absl::Duration patience) {
  absl::Status status;
  for (const Node member : Members()) status.Update(Start(member));
  if (status.ok()) status = OrderFounding(patience);
  if (status.ok()) status = AwaitServing(Members(), patience);
  return status.ok() ? CheckLibraryLoaded() : status;
}

absl::Status Site::OpenBrokers(absl::Duration patience) {
  absl::Status status;
  for (const Node broker : Brokers()) {
    if (status.ok()) status = FormatBroker(broker);
    if (status.ok()) status = Start(broker);
  }
  if (status.ok()) status = AwaitServing(Brokers(), patience);
  return status.ok() ? CheckLibraryLoaded() : status;
}

absl::Status Site::CheckLibraryLoaded() const {
  for (const Node node : NodesBetween(kClients + 1, kLastNode)) {
    if (PidOf(node) == 0 || ControlOf(node).IsLoaded()) continue;
    return LocalError(absl::StrCat(
        NameOf(node), " has not loaded ", options_.libfaulty,
        ", so the faults would have no effect; see ", LogPathOf(node)));
  }
  return absl::OkStatus();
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

absl::StatusOr<Node> Site::AddMachineLike(Node member) {
  const Node node = ++last_member_;
  QUORATE_CHECK(node < kFirstBroker);
  RETURN_IF_ERROR(Add(node, /*is_forgotten=*/true));
  const absl::MutexLock lock(&mutex_);
  entries_.at(node).runs_as = member;
  entries_.at(node).flags = entries_.at(member).flags;
  return node;
}

std::shared_ptr<ChildProcess> Site::ProcessOf(Node node) const {
  const absl::MutexLock lock(&mutex_);
  return entries_.at(node).process;
}

std::shared_ptr<ChildProcess> Site::Release(Node node) {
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
  return Release(node)->Kill().status();
}

absl::Status Site::Stop(Node node, absl::Duration patience) {
  absl::Status status = Resume(node);
  if (!status.ok() || StateOf(node) != NodeState::kRunning) return status;
  status = ProcessOf(node)->Signal(SIGTERM);
  if (!status.ok()) return status;
  if (!ProcessOf(node)->Wait(patience)) return Kill(node);
  const int code = Release(node)->Wait(absl::ZeroDuration()).value_or(0);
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
  const absl::Status status = ProcessOf(node)->Signal(SIGSTOP);
  while (status.ok() && StateOf(node) == NodeState::kRunning) {
    absl::SleepFor(kPause);
  }
  return status;
}

absl::Status Site::Resume(Node node) {
  if (StateOf(node) != NodeState::kPaused) return absl::OkStatus();
  const absl::Status status = ProcessOf(node)->Signal(SIGCONT);
  while (status.ok() && StateOf(node) == NodeState::kPaused) {
    absl::SleepFor(kPause);
  }
  return status;
}

absl::Status Site::Readdress(Node member) {
  ASSIGN_OR_RETURN(std::string address, links_->Readdress(member));
  // A founder is no longer in its --founders.
  std::vector<std::string> flags = JoinerFlags(MemberEndpoints());
  const absl::MutexLock lock(&mutex_);
  entries_.at(member).place.advertise = std::move(address);
  entries_.at(member).flags = std::move(flags);
  entries_.at(member).has_moved = true;
  return absl::OkStatus();
}

absl::Status Site::Wipe(Node node) {
  const NodeState state = StateOf(node);
  QUORATE_CHECK(state == NodeState::kStopped || state == NodeState::kEnded);
  SetLostDisk(node, !IsBroker(node));
  std::error_code error;
  fs::remove_all(DataDirectoryOf(node), error);
  if (!error) return absl::OkStatus();
  return LocalError(absl::StrCat(NameOf(node), ": ", error.message()));
}

absl::Status Site::TakeDiskOut(Node node) {
  SetLostDisk(node, true);
  std::error_code error;
  fs::rename(DataDirectoryOf(node), HomeOf(node) + kDiskOut, error);
  if (!error) return absl::OkStatus();
  return LocalError(absl::StrCat(NameOf(node), ": ", error.message()));
}

absl::Status Site::PutDiskBack(Node node) {
  RETURN_IF_ERROR(Wipe(node));
  SetLostDisk(node, false);
  std::error_code error;
  fs::rename(HomeOf(node) + kDiskOut, DataDirectoryOf(node), error);
  if (!error) return absl::OkStatus();
  return LocalError(absl::StrCat(NameOf(node), ": ", error.message()));
}

void Site::SetLostDisk(Node node, bool is_lost) {
  const absl::MutexLock lock(&mutex_);
  entries_.at(node).has_lost_disk = is_lost;
}

void Site::LetHeal(Node node) {
  const std::vector<std::string> seeds = MemberEndpoints();
  const absl::MutexLock lock(&mutex_);
  // An empty machine joins only through its --join, whose members may be gone.
  if (node > options_.members || entries_.at(node).has_moved)
    entries_.at(node).flags = JoinerFlags(seeds);
  entries_.at(node).has_lost_disk = false;
  entries_.at(node).may_be_damaged = false;
}

void Site::ExpectDamage(Node node) {
  const absl::MutexLock lock(&mutex_);
  entries_.at(node).may_be_damaged = true;
}

void Site::Forget(Node member) {
  const NodeState state = StateOf(member);
  QUORATE_CHECK(state == NodeState::kStopped || state == NodeState::kEnded);
  const absl::MutexLock lock(&mutex_);
  entries_.at(member).is_forgotten = true;
}

}  // namespace quorate::faults
