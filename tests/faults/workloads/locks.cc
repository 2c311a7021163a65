// Locks: clients take a lock in turns, and show its fencing token to a resource
// that remembers the newest.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/client/recipes/lock.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/fenced_lock.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/append.h"
#include "tests/faults/workloads/client_breakage.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/session_workload.h"
#include "tests/faults/workloads/workload.h"

namespace quorate::faults {
namespace {

constexpr int64_t kPatienceMs = 5'000;
constexpr int kCommands = 3;  // of one holder

// What a lock guards. Thread-safe.
class Resource {
 public:
  // `takes_all`: it is broken, and refuses no token.
  explicit Resource(bool takes_all) : takes_all_(takes_all) {}

  void Command(int client, const std::string& lock, uint64_t token) {
    const std::lock_guard<std::mutex> guard(mutex_);
    const bool accepted = takes_all_ || token >= newest_;
    newest_ = std::max(newest_, token);
    uses_.push_back(
        {lock, uses_.size() + 1, token, accepted, Call::At(client, Now())});
  }
  std::vector<LockUse> uses() const {
    const std::lock_guard<std::mutex> guard(mutex_);
    return uses_;
  }

 private:
  const bool takes_all_;
  mutable std::mutex mutex_;
  uint64_t newest_ = 0;
  std::vector<LockUse> uses_;
};

// Clients remember their latest token.
class Locks final : public SessionWorkload<LockHistory, uint64_t> {
 public:
  explicit Locks(Setting given)
      : SessionWorkload(std::move(given), 3, 5, Readers::kAtEachMember),
        resource_(setting().broken == ClientBreakage::kOldTokens) {}

  Verdict Check(const Circumstances& /*circumstances*/) override {
    records_.uses = resource_.uses();
    return CheckFencedLocks(records_);
  }

 private:
  std::string directory() const { return absl::StrCat(root(), "/lock"); }

  absl::Status Furnish(client::Session& session) override {
    return session.Write(client::Create{.path = HeldPath()}).status();
  }

  // What holders write to while they work.
  std::string HeldPath() const { return absl::StrCat(root(), "/held"); }

  void ListQueue(client::Session& session, Client& client) {
    Call call = Call::By(client.number, Now());
    const auto queue = session.GetChildren(directory());
    End(client, call, queue.status());
    if (!queue.ok()) return;
    client.records.listings.push_back({call, directory(), queue->stat.pzxid});
  }

  void Turn(client::Session& session, Client& client) override {
    if (client.is_reader()) return ListQueue(session, client);
    LockHold hold = {.call = Call::By(client.number, Now()),
                     .lock = directory()};
    absl::StatusOr<std::unique_ptr<client::Lock>> lock = client::Lock::Acquire(
        session, {.directory = directory(), .timeout_ms = kPatienceMs});
    End(client, hold.call, lock.status());
    if (!lock.ok()) {
      // Nothing is held, nor will be.
      client.records.holds.push_back(std::move(hold));
      return;
    }
    hold.token = (*lock)->token().czxid;
    for (int i = 0; i < kCommands; ++i) {
      const Micros called = Now();
      if (session.Write(client::SetData{.path = HeldPath(), .data = "x"})
              .ok()) {
        hold.held = called;
      }
      // Whether it holds the lock still or not: that is what tokens are for.
      resource_.Command(hold.call.client, directory(), hold.token);
    }
    // A command from its previous hold arrives late.
    const uint64_t old_token = std::exchange(client.memory, hold.token);
    if (old_token != 0 && client.random.Below(10) == 0) {
      resource_.Command(hold.call.client, directory(), old_token);
    }
    client.records.holds.push_back(std::move(hold));
    // If that fails it goes with the session, or when the ensemble hears of it.
    (void)(*lock)->Release();
  }

  void Collect(Client& client) override {
    Append(std::move(client.records.holds), records_.holds);
    Append(std::move(client.records.listings), records_.listings);
  }

  absl::Status ReadAll(client::Session& session) override {
    // Whoever held it last is gone, so it must be free soon.
    const Micros called = Now();
    absl::StatusOr<std::unique_ptr<client::Lock>> lock = client::Lock::Acquire(
        session, {.directory = directory(), .timeout_ms = 30'000});
    if (!lock.ok()) return lock.status();
    LockHold hold = {.call = Call::By(NewClient(), called),
                     .lock = directory(),
                     .token = (*lock)->token().czxid};
    hold.call.End(Outcome::kOk, Now());
    resource_.Command(hold.call.client, directory(), hold.token);
    records_.holds.push_back(std::move(hold));
    return (*lock)->Release();
  }

  Resource resource_;
};

}  // namespace

std::unique_ptr<Workload> MakeLocks(Setting setting) {
  return absl::make_unique<Locks>(std::move(setting));
}

}  // namespace quorate::faults
