#include "tests/end_to_end/client/ensemble.h"

#include <signal.h>

#include <cstddef>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/check.h"
#include "coord/client/session.h"
#include "coord/server/testing/coordd_process.h"
#include "gtest/gtest.h"
#include "tools/cluster/process.h"

namespace quorate {
namespace {

constexpr int kFirstSignalCode = 128;

std::string Variable(const char* name) {
  const char* value = std::getenv(name);
  QUORATE_CHECK(value != nullptr);
  return value;
}

std::string Runfile(const std::string& path) {
  return absl::StrCat(Variable("TEST_SRCDIR"), "/", Variable("TEST_WORKSPACE"),
                      "/", path);
}

}  // namespace

Ensemble::Ensemble(size_t members, EnsembleOptions options)
    : options_(std::move(options)), processes_(members) {
  std::string pattern = absl::StrCat(testing::TempDir(), "/ensemble-XXXXXX");
  QUORATE_CHECK(mkdtemp(pattern.data()) != nullptr);
  folder_ = pattern;
  for (size_t i = 0; i < members; ++i) {
    endpoints_.push_back(absl::StrCat("127.0.0.1:", server::FreePort()));
  }
  for (size_t i = 0; i < members; ++i) Start(i);
}

Ensemble::~Ensemble() {
  for (size_t i = 0; i < processes_.size(); ++i) {
    if (processes_[i] != nullptr) Kill(i);
  }
}

std::string Ensemble::Folder(size_t member) const {
  return absl::StrCat(folder_, "/member", member + 1);
}

void Ensemble::Start(size_t member) {
  QUORATE_CHECK(processes_[member] == nullptr);
  std::vector<std::string> founders;
  for (size_t i = 0; i < endpoints_.size(); ++i) {
    founders.push_back(absl::StrCat(i + 1, "=", endpoints_[i]));
  }
  tools::StartOptions start = {
      .executable = Runfile(options_.program),
      .arguments = {absl::StrCat("--dir=", Folder(member)),
                    absl::StrCat("--id=", member + 1),
                    absl::StrCat("--listen=", endpoints_[member]),
                    absl::StrCat("--founders=", absl::StrJoin(founders, ",")),
                    "--segment-bytes=4194304"},
      .log_path = absl::StrCat(Folder(member), ".log")};
  if (options_.environment) {
    start.environment = options_.environment(member, Folder(member));
  }
  processes_[member] = tools::ChildProcess::Start(std::move(start)).value();
}

void Ensemble::Kill(size_t member) {
  QUORATE_CHECK(processes_[member] != nullptr);
  // It has not ended by itself before.
  EXPECT_GT(processes_[member]->Kill().value(), kFirstSignalCode)
      << "member " << member + 1 << " has exited";
  processes_[member].reset();
}

void Ensemble::Pause(size_t member) {
  QUORATE_CHECK(processes_[member]->Signal(SIGSTOP).ok());
  QUORATE_CHECK(server::Eventually([&] {
    return processes_[member]->state() == tools::ProcessState::kPaused;
  }));
}

void Ensemble::Resume(size_t member) {
  QUORATE_CHECK(processes_[member]->Signal(SIGCONT).ok());
}

client::SessionOptions Ensemble::Options() const {
  client::SessionOptions options;
  options.endpoints = endpoints_;
  options.timeout_ms = 10'000;
  options.call_timeout_ms = 60'000;
  options.max_backoff_ms = 200;
  return options;
}

client::SessionOptions Ensemble::OptionsOf(
    const std::vector<size_t>& members) const {
  client::SessionOptions options = Options();
  options.endpoints.clear();
  for (const size_t member : members) {
    options.endpoints.push_back(endpoints_[member]);
  }
  return options;
}

std::unique_ptr<client::Session> Ensemble::Open() const {
  return Open(Options());
}

std::unique_ptr<client::Session> Ensemble::Open(
    client::SessionOptions options) const {
  absl::StatusOr<std::unique_ptr<client::Session>> session =
      client::Session::Open(std::move(options));
  if (!session.ok()) {
    ADD_FAILURE() << session.status();
    for (size_t i = 0; i < size(); ++i) {
      std::ifstream log(absl::StrCat(Folder(i), ".log"));
      std::cerr << Folder(i) << ":\n" << log.rdbuf() << "\n";
    }
    QUORATE_CHECK(session.ok());
  }
  return *std::move(session);
}

}  // namespace quorate
