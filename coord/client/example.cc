// A worker that leads when it is elected, follows a setting, and survives the
// expiry of its session. It runs until SIGINT or SIGTERM.
//
//   bazel run //coord/client:example -- HOST:PORT,... [SESSION_TIMEOUT_MS]

#include <unistd.h>

#include <chrono>
#include <csignal>
#include <iostream>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "coord/client/error.h"
#include "coord/client/fencing_token.h"
#include "coord/client/recipes/leader_election.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::client {
namespace {

volatile std::sig_atomic_t is_stopping = 0;

// Callbacks run on the session's thread, where a blocking call fails and the
// session must not be destroyed. So they only leave notes for the main thread.
struct Notes {
  std::mutex mutex;
  bool setting_changed = true;
  FencingToken token;
  absl::Status lost;
};

// Returns an error once this session can no longer be used to lead.
absl::Status Work(Session& session) {
  // The callbacks share it, because one may still run after the return.
  const auto notes = std::make_shared<Notes>();
  // The watch comes before the first read, so that no change is missed.
  const auto watch = session.AddWatch(
      "/setting", WatchKind::kPersistent, [notes](const Event&) {
        const std::scoped_lock lock(notes->mutex);
        notes->setting_changed = true;
      });
  if (!watch.ok()) return watch.status();

  LeaderElectionOptions election = {.directory = "/example/election"};
  election.on_elected = [notes](const FencingToken& token) {
    const std::scoped_lock lock(notes->mutex);
    notes->token = token;
  };
  election.on_lost = [notes](const absl::Status& why) {
    const std::scoped_lock lock(notes->mutex);
    notes->lost = why;
  };
  const auto candidate = LeaderElection::Stand(session, std::move(election));
  if (!candidate.ok()) return candidate.status();
  std::cout << "standing for election\n";

  while (is_stopping == 0) {
    std::unique_lock lock(notes->mutex);
    if (!notes->lost.ok()) return notes->lost;
    const bool must_read = std::exchange(notes->setting_changed, false);
    const FencingToken token = notes->token;
    lock.unlock();

    if (must_read) {
      const auto setting = session.GetData("/setting");
      if (!setting.ok() && !IsError(setting.status(), "NoNode")) {
        return setting.status();
      }
      std::cout << "setting: " << (setting.ok() ? setting->data : "") << "\n";
    }
    if (!token.IsNone() && (*candidate)->IsLeader()) {
      // Do one step of the leader's work here. The process may be paused at any
      // moment, so send the token with every command.
      std::cout << "leading with token " << ToString(token) << "\n";
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(250));
  }
  return absl::OkStatus();
}

// Returns whether a new session may do better. Aborted means that the
// candidate's znode was deleted.
bool IsTemporary(const absl::Status& error) {
  return absl::IsUnavailable(error) || absl::IsDeadlineExceeded(error) ||
         absl::IsAborted(error) || IsError(error, "SessionExpired") ||
         IsError(error, "Overloaded");
}

// Opens one session after the other.
absl::Status Run(SessionOptions options) {
  const auto given_endpoints = options.endpoints;
  while (is_stopping == 0) {
    const auto session = Session::Open(options);
    absl::Status ended = session.status();
    if (session.ok()) {
      ended = Work(**session);
      // The pin refuses another ensemble, and members with older data.
      options.pin = (*session)->pin();
      // Other members may have replaced the given ones by now.
      options.endpoints = given_endpoints;
      for (const std::string& voter : (*session)->voters()) {
        options.endpoints.push_back(voter);
      }
    }
    if (!IsTemporary(ended)) return ended;
    std::cout << "starting over: " << ended.message() << "\n";
    std::this_thread::sleep_for(std::chrono::milliseconds(250));
  }
  return absl::OkStatus();
}

}  // namespace
}  // namespace quorate::client

int main(int argc, char** argv) {
  quorate::client::SessionOptions options;
  options.endpoints = {argc > 1 ? argv[1] : "127.0.0.1:7400"};
  if (argc > 2 && !absl::SimpleAtoi(argv[2], &options.timeout_ms)) {
    std::cerr << "usage: example [HOST:PORT,... [SESSION_TIMEOUT_MS]]\n";
    return 2;
  }
  // While the ensemble is down, a blocking call waits for call_timeout_ms. So a
  // clean stop gets two seconds; after that, the session is left to expire.
  std::signal(SIGALRM, [](int) { _exit(0); });
  for (const int signal : {SIGINT, SIGTERM}) {
    std::signal(signal, [](int) {
      quorate::client::is_stopping = 1;
      alarm(2);
    });
  }
  std::cout << std::unitbuf;
  const absl::Status status = quorate::client::Run(std::move(options));
  if (!status.ok()) std::cerr << status.message() << "\n";
  return status.ok() ? 0 : 1;
}
