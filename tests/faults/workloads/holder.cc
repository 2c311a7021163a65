#include "tests/faults/workloads/holder.h"

#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/ephemerals.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/outcome.h"
#include "tools/common/interrupt.h"

namespace quorate::faults {
namespace {

constexpr absl::Duration kPause = absl::Milliseconds(300);

void Tell(const char* what, int64_t first, int64_t second = 0) {
  std::printf("%s %lld %lld\n", what, static_cast<long long>(first),
              static_cast<long long>(second));
  std::fflush(stdout);
}

}  // namespace

absl::Status Hold(const HolderOptions& options) {
  const tools::Interrupt interrupt;
  const absl::StatusOr<std::unique_ptr<client::Session>> opened =
      client::Session::Open(
          {.endpoints = options.endpoints,
           .timeout_ms = static_cast<int32_t>(options.timeout_ms),
           .call_timeout_ms = 10'000,
           .max_backoff_ms = 300,
           .tls = options.tls});
  if (!opened.ok()) return opened.status();
  client::Session& session = **opened;
  Tell("session", session.id(), session.timeout_ms());
  Tell("create", Now());
  const absl::Status created =
      session
          .Write(client::Create{.path = options.path,
                                .mode = client::CreateMode::kEphemeral})
          .status();
  Tell("created", Now(), static_cast<int64_t>(OutcomeOf(created)));
  while (!interrupt.Wait(kPause)) {
    const Micros called = Now();
    if (session.Write(client::SetData{.path = options.path, .data = "x"})
            .ok()) {
      Tell("alive", called);
    }
    if (session.state() == client::SessionState::kExpired) {
      return absl::OkStatus();
    }
  }
  // OK also if the session had expired by its own clock: then its ephemerals go
  // when the ensemble notices.
  if (session.Close().ok() &&
      session.state() == client::SessionState::kClosed) {
    Tell("closed", Now());
  }
  return absl::OkStatus();
}

HolderTale ReadTale(absl::string_view text, const std::string& path,
                    int number) {
  HolderTale tale;
  std::vector<absl::string_view> lines = absl::StrSplit(text, '\n');
  lines.pop_back();  // empty, or not written to its end
  for (const absl::string_view line : lines) {
    const std::vector<absl::string_view> words = absl::StrSplit(line, ' ');
    int64_t first = 0;
    int64_t second = 0;
    if (words.size() != 3 || !absl::SimpleAtoi(words[1], &first) ||
        !absl::SimpleAtoi(words[2], &second)) {
      continue;  // what a library says on standard error
    }
    if (words[0] == "session") {
      tale.sessions.push_back({.id = first, .timeout = second * 1'000});
    }
    if (tale.sessions.empty()) continue;
    EphemeralSession& session = tale.sessions.back();
    if (words[0] == "create") {
      tale.operations.push_back({.call = Call::By(number, first),
                                 .action = EphemeralAction::kCreate,
                                 .path = path,
                                 .session = session.id});
    } else if (words[0] == "created" && !tale.operations.empty()) {
      Call& call = tale.operations.back().call;
      call.End(static_cast<Outcome>(second), first);
      if (call.ok()) session.alive = call.called;
    } else if (words[0] == "alive") {
      session.alive = first;
    } else if (words[0] == "closed") {
      session.closed = first;
    }
  }
  return tale;
}

}  // namespace quorate::faults
