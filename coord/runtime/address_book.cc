#include "coord/runtime/address_book.h"

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/resolve.h"
#include "coord/runtime/thread_limit.h"

namespace quorate {
namespace {

// The thread may outlive whatever handles the program's signals, so it gets
// none.
template <typename Task>
absl::Status RunDetachedWithoutSignals(Task task) {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  absl::Status started =
      TryToStartThread([&] { std::thread(std::move(task)).detach(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return started;
}

std::string DescribeLookUp(const std::string& endpoint) {
  return "the look-up of the host name " +
         endpoint.substr(0, endpoint.rfind(':'));
}

absl::Status StillLookingUp(const std::string& endpoint) {
  return absl::DeadlineExceededError(absl::StrCat(
      DescribeLookUp(endpoint),
      " has had no answer yet (check the name servers in /etc/resolv.conf)"));
}

// A bare container has no /etc/hosts, and would ask a name server for
// localhost. IPv4 is last, because gRPC reports the last address's error.
AddressBook::Addresses KnownFromTheStart(absl::string_view endpoint) {
  if (!absl::ConsumePrefix(&endpoint, "localhost:")) return {};
  return {absl::StrCat("[::1]:", endpoint),
          absl::StrCat("127.0.0.1:", endpoint)};
}

}  // namespace

struct AddressBook::Entry {
  Addresses Usable(DeletedName deleted) const {
    return is_deleted && deleted == DeletedName::kFails ? Addresses()
                                                        : addresses;
  }

  void EndLookUp(const std::string& endpoint,
                 absl::StatusOr<Addresses> answer) {
    failure = answer.status();
    if (answer.ok()) {
      addresses = *std::move(answer);
      is_deleted = false;
    } else if (IsUnknownName(failure)) {
      is_deleted = KnownFromTheStart(endpoint).empty();
    }
    ended_ms = MonotonicMs();
    ended.notify_all();
  }

  Addresses addresses;
  bool is_deleted = false;  // the last answer was that the name does not exist
  absl::Status failure;     // of the last look-up that has ended
  int64_t started_ms = 0;
  std::optional<int64_t> ended_ms;  // empty while the look-up is in flight
  std::condition_variable ended;
};

struct AddressBook::State {
  explicit State(Resolver function) : resolver(std::move(function)) {}

  const Resolver resolver;
  // Not Abseil's, whose timed waits go by the wall clock.
  std::mutex mutex;
  std::map<std::string, std::shared_ptr<Entry>> entries;
};

AddressBook& AddressBook::Get() {
  static auto* const book = new AddressBook(Resolve);
  return *book;
}

AddressBook::AddressBook(Resolver resolver)
    : state_(std::make_shared<State>(std::move(resolver))) {}

std::shared_ptr<AddressBook::Entry> AddressBook::Start(
    const std::string& endpoint, int64_t max_age_ms) {
  auto& entries = state_->entries;
  if (entries.size() >= kMaxNames && !entries.contains(endpoint)) {
    entries.erase(std::ranges::min_element(
        entries, {}, [](const auto& each) { return each.second->started_ms; }));
  }
  std::shared_ptr<Entry>& entry = entries[endpoint];
  if (entry == nullptr) {
    entry = std::make_shared<Entry>();
    entry->addresses = KnownFromTheStart(endpoint);
  } else if (!entry->ended_ms ||
             MonotonicMs() - *entry->ended_ms < max_age_ms) {
    return entry;
  }
  entry->started_ms = MonotonicMs();
  entry->ended_ms.reset();
  const absl::Status started =
      RunDetachedWithoutSignals([state = state_, entry, endpoint] {
        absl::StatusOr<Addresses> answer = state->resolver(endpoint);
        const std::scoped_lock lock(state->mutex);
        entry->EndLookUp(endpoint, std::move(answer));
      });
  if (!started.ok()) {
    entry->EndLookUp(endpoint, absl::UnavailableError(absl::StrCat(
                                   DescribeLookUp(endpoint),
                                   " failed: ", started.message())));
  }
  return entry;
}

void AddressBook::LookUp(const std::string& endpoint, int64_t max_age_ms) {
  if (!HasHostName(endpoint)) return;
  const std::scoped_lock lock(state_->mutex);
  Start(endpoint, max_age_ms);
}

absl::StatusOr<AddressBook::Addresses> AddressBook::Await(
    const std::string& endpoint, int64_t timeout_ms, DeletedName deleted) {
  if (!HasHostName(endpoint)) return Addresses();
  std::unique_lock lock(state_->mutex);
  const std::shared_ptr<Entry> entry = Start(endpoint, kFreshMs);
  // No sum with it overflows.
  constexpr int64_t kLongestMs = int64_t{1} << 32;
  const int64_t wait_ms =
      std::min(timeout_ms, entry->Usable(deleted).empty()
                               ? kLongestMs
                               : entry->started_ms + kFreshMs - MonotonicMs());
  entry->ended.wait_for(lock, std::chrono::milliseconds(wait_ms),
                        [&entry] { return entry->ended_ms.has_value(); });
  if (Addresses usable = entry->Usable(deleted); !usable.empty()) return usable;
  return entry->ended_ms ? entry->failure : StillLookingUp(endpoint);
}

AddressBook::Addresses AddressBook::Known(const std::string& endpoint,
                                          DeletedName deleted) const {
  const std::scoped_lock lock(state_->mutex);
  const auto found = state_->entries.find(endpoint);
  return found == state_->entries.end() ? Addresses()
                                        : found->second->Usable(deleted);
}

void AddressBook::Forget(const std::string& endpoint) {
  const std::scoped_lock lock(state_->mutex);
  state_->entries.erase(endpoint);
}

}  // namespace quorate
