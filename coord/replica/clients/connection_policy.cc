#include "coord/replica/clients/connection_policy.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/replica/error.h"

namespace quorate::replica {
namespace {

// Every connection may have this much unsent, whatever the others use.
constexpr uint64_t kSmallBytes = 2 * kReportBytes;
// Every connection may do this much work in a turn without waiting in line.
constexpr uint64_t kSmallWork = 16 << 10;
// After this much work, a connection goes to the end of the line.
constexpr uint64_t kServiceWork = 256 << 10;
// Watch events cannot wait. They may take this many times the member's limit.
constexpr uint64_t kEventFactor = 4;

}  // namespace

void ConnectionPolicy::Open(ConnectionId id, int64_t timeout_ms) {
  accounts_[id].timeout_ms = timeout_ms;
}

void ConnectionPolicy::Finish(ConnectionId id) {
  Account& account = accounts_.at(id);
  account.is_finished = true;
  if (!account.has_backlog()) Remove(id);
}

void ConnectionPolicy::Remove(ConnectionId id) {
  Account* account = Find(id);
  if (account == nullptr) return;
  SetUnsent(id, *account, 0);
  used_bytes_ -= account->reserved_bytes;
  accounts_.erase(id);
}

absl::Status ConnectionPolicy::CheckRequest(const Connection& connection,
                                            size_t bytes,
                                            uint64_t all_queued_bytes) const {
  const uint64_t own_bytes = connection.queued_bytes + bytes;
  const uint64_t all_bytes = all_queued_bytes + bytes;
  // A client counts what is on the wire, and the operations of a multi cost
  // many times that here. So it is held to its share only when others may need
  // theirs.
  const bool is_scarce = all_bytes > options_.max_waiting_bytes / 2;
  if (connection.queue.size() >= options_.max_outstanding ||
      (is_scarce && own_bytes > options_.max_outstanding_bytes &&
       !connection.queue.empty())) {
    return Error(
        ErrorKind::kOverloaded,
        absl::StrCat(
            connection.queue.size(), " requests of ", connection.queued_bytes,
            " bytes are unanswered on this connection; wait for replies"));
  }
  if (all_bytes <= options_.max_waiting_bytes) return absl::OkStatus();
  return Error(ErrorKind::kOverloaded,
               absl::StrCat(all_queued_bytes,
                            " bytes of requests are waiting at this member; "
                            "retry later"));
}

bool ConnectionPolicy::MayAnswer(ConnectionId id, bool is_reserved,
                                 absl::FunctionRef<size_t()> expected_bytes) {
  Account& account = accounts_.at(id);
  const bool is_served = id == served_;
  const bool has_turn =
      !IsTurnOver() && (is_served ? turn_work_ - served_since_ < kServiceWork
                                  : wants_turn_.empty());
  // When capacity is scarce, a client gets one large answer at a time.
  const bool client_is_ready =
      !account.has_backlog() ||
      (!IsScarce() && account.used_bytes() < options_.reply_window_bytes);
  const bool member_is_ready =
      !IsFull() &&
      (wants_capacity_.empty() || (is_served && served_wanted_capacity_));
  const bool has_capacity = is_reserved || (client_is_ready && member_is_ready);
  if (has_turn && has_capacity) return true;

  const size_t bytes = expected_bytes();
  if (!has_capacity && account.used_bytes() + bytes > kSmallBytes) {
    if (!client_is_ready) {
      account.waits_for_client = true;
    } else if (!std::exchange(account.wants_capacity, true)) {
      wants_capacity_.push_back(id);
    }
    return false;
  }
  const uint64_t work = account.turn == turn_ ? account.work : 0;
  if (has_turn || work + bytes < kSmallWork) return true;
  WaitForTurn(id, account);
  return false;
}

bool ConnectionPolicy::Reserve(ConnectionId id, size_t bytes) {
  Account& account = accounts_.at(id);
  const uint64_t used = account.used_bytes() + bytes;
  if (used > kSmallBytes &&
      (used > options_.reply_window_bytes || IsScarce())) {
    account.waits_for_client = true;
    return false;
  }
  account.reserved_bytes += bytes;
  used_bytes_ += bytes;
  return true;
}

void ConnectionPolicy::Release(ConnectionId id, size_t bytes) {
  accounts_.at(id).reserved_bytes -= bytes;
  used_bytes_ -= bytes;
}

bool ConnectionPolicy::IsOverdrawn(ConnectionId id) const {
  const uint64_t unsent = accounts_.at(id).unsent_bytes;
  return unsent > options_.max_backlog_bytes / 2 ||
         (unsent > kSmallBytes && used_bytes_ > 2 * options_.max_unsent_bytes);
}

void ConnectionPolicy::CountOutput(ConnectionId id, size_t bytes) {
  Account* account = Find(id);
  if (account == nullptr) return;
  SetUnsent(id, *account, account->unsent_bytes + bytes);
  account->largest_bytes = std::max<uint64_t>(account->largest_bytes, bytes);
}

void ConnectionPolicy::CountTaken(ConnectionId id, size_t bytes) {
  Account* account = Find(id);
  if (account == nullptr) return;
  const uint64_t unsent = account->unsent_bytes;
  SetUnsent(id, *account, unsent - std::min<uint64_t>(unsent, bytes));
  account->progress_ms = now_ms_;
  if (account->is_finished) return Finish(id);
  if (std::exchange(account->waits_for_client, false))
    WaitForTurn(id, *account);
}

void ConnectionPolicy::CountWork(ConnectionId id, uint64_t work) {
  turn_work_ += work;
  Account* account = Find(id);
  if (account == nullptr) return;
  if (std::exchange(account->turn, turn_) != turn_) account->work = 0;
  account->work += work;
}

void ConnectionPolicy::StartTurn() {
  ++turn_;
  turn_work_ = 0;
}

std::optional<ConnectionId> ConnectionPolicy::NextInLine() {
  served_ = ConnectionId();
  while (!IsTurnOver() && HasLine()) {
    // The two lines alternate.
    served_wanted_capacity_ =
        CanGiveCapacity() && (wants_turn_.empty() || !served_wanted_capacity_);
    std::deque<ConnectionId>& line =
        served_wanted_capacity_ ? wants_capacity_ : wants_turn_;
    const ConnectionId id = line.front();
    line.pop_front();
    Account* account = Find(id);
    if (account == nullptr) continue;
    (served_wanted_capacity_ ? account->wants_capacity : account->wants_turn) =
        false;
    served_since_ = turn_work_;
    return served_ = id;
  }
  return std::nullopt;
}

std::vector<ConnectionPolicy::SlowClient> ConnectionPolicy::Tick(
    int64_t elapsed_ms) {
  now_ms_ += elapsed_ms;
  uint64_t max_bytes = options_.max_backlog_bytes;
  if (const uint64_t all = kEventFactor * options_.max_unsent_bytes;
      used_bytes_ > all && !backlogs_.empty()) {
    max_bytes = std::min(max_bytes, all / backlogs_.size());
  }
  std::vector<SlowClient> slow;
  for (const ConnectionId id : backlogs_) {
    const Account& account = accounts_.at(id);
    const int64_t stalled_ms = now_ms_ - account.progress_ms;
    // One answer may have any size: its client would only ask for it again.
    if (stalled_ms < account.timeout_ms &&
        account.unsent_bytes <= max_bytes + account.largest_bytes) {
      continue;
    }
    slow.push_back(
        {id, Error(ErrorKind::kOverloaded,
                   absl::StrCat(account.unsent_bytes,
                                " bytes are waiting for this client, which "
                                "last took some ",
                                stalled_ms, " ms ago; read replies faster"))});
  }
  return slow;
}

ConnectionPolicy::Account* ConnectionPolicy::Find(ConnectionId id) {
  const auto found = accounts_.find(id);
  return found == accounts_.end() ? nullptr : &found->second;
}

void ConnectionPolicy::SetUnsent(ConnectionId id, Account& account,
                                 uint64_t bytes) {
  const bool had_backlog = account.has_backlog();
  if (had_backlog) used_bytes_ -= account.unsent_bytes;
  account.unsent_bytes = bytes;
  if (account.has_backlog()) used_bytes_ += bytes;
  if (account.has_backlog() == had_backlog) return;
  account.largest_bytes = 0;
  account.progress_ms = now_ms_;
  if (had_backlog) {
    backlogs_.erase(id);
  } else {
    backlogs_.insert(id);
  }
}

void ConnectionPolicy::WaitForTurn(ConnectionId id, Account& account) {
  if (!std::exchange(account.wants_turn, true)) wants_turn_.push_back(id);
}

}  // namespace quorate::replica
