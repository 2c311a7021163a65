#include "coord/replica/clients/connection_policy.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/replica/error.h"
#include "coord/tree/error.h"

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
// A connection with less than this fraction of the limit on waiting requests
// may exceed the limit.
constexpr uint64_t kSmallShare = 1'024;
// A client whose progress is unseen is expected to take this much per ms.
constexpr uint64_t kExpectedBytesPerMs = 256;

}  // namespace

void ConnectionPolicy::Open(const Connection& connection, int64_t timeout_ms) {
  Account& account = accounts_[connection.id];
  account.timeout_ms = timeout_ms;
  account.reports_partial_messages = connection.reports_partial_messages;
}

void ConnectionPolicy::Finish(ConnectionId id) {
  Account& account = accounts_.at(id);
  account.is_finished = true;
  if (!account.has_backlog()) Remove(id);
}

void ConnectionPolicy::Remove(ConnectionId id) {
  Account* account = Find(id);
  if (account == nullptr) return;
  Take(id, *account, account->unsent_bytes);
  wants_capacity_.Remove(id);
  used_bytes_ -= account->reserved_bytes;
  accounts_.erase(id);
}

absl::Status ConnectionPolicy::CheckRequest(const Connection& connection,
                                            size_t bytes,
                                            uint64_t all_queued_bytes) {
  const uint64_t own_bytes = connection.queued_bytes + bytes;
  const uint64_t all_bytes = all_queued_bytes + bytes;
  // A client counts what is on the wire, and the operations of a multi cost
  // many times that here. So it is held to its share only when others may need
  // theirs.
  const bool is_scarce = all_bytes > options_.max_waiting_bytes / 2;
  const size_t unanswered = connection.queue.size() - connection.internal;
  if (unanswered >= options_.max_outstanding ||
      (is_scarce && own_bytes > options_.max_outstanding_bytes &&
       unanswered > 0)) {
    return tree::OverLimit(
        "unanswered_requests",
        Error(
            ErrorKind::kOverloaded,
            absl::StrCat(
                unanswered, " requests of ", connection.queued_bytes,
                " bytes are unanswered on this connection; wait for replies")));
  }
  uint64_t max_bytes = options_.max_waiting_bytes;
  if (own_bytes <= max_bytes / kSmallShare) max_bytes += max_bytes / 4;
  if (all_bytes <= max_bytes) return absl::OkStatus();
  refused_bytes_ += bytes;
  return tree::OverLimit(
      "waiting_requests",
      Error(ErrorKind::kOverloaded,
            absl::StrCat(all_queued_bytes,
                         " bytes of requests are waiting at this member; "
                         "retry later")));
}

bool ConnectionPolicy::MayAnswer(ConnectionId id, bool is_reserved,
                                 absl::FunctionRef<size_t()> expected_bytes) {
  Account& account = accounts_.at(id);
  const bool is_served = id == served_;
  const bool has_turn =
      !IsTurnOver() &&
      (is_served ? turn_work_ - served_since_ < kServiceWork : !WantsTurn());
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
    } else {
      wants_capacity_.Add(id, account.used_bytes() + bytes, now_ms_);
    }
    return false;
  }
  const uint64_t work = account.turn == turn_ ? account.work : 0;
  if (has_turn || work + bytes < kSmallWork) return true;
  WaitForTurn(id, account,
              account.used_bytes() + work + bytes <= WaitingLine::kSmallBytes);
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

void ConnectionPolicy::CountOutput(
    ConnectionId id, size_t bytes,
    const std::shared_ptr<const SharedAnswer>& shared) {
  Account* account = Find(id);
  if (account == nullptr) return;
  Update(id, *account, [&] {
    account->unsent_bytes += bytes;
    // A smaller one could stay unreported, and would be kept alive here.
    if (shared == nullptr || shared->bytes.size() < kReportBytes) return;
    account->held.push_back(
        {shared, account->taken_bytes + account->unsent_bytes});
    account->shared_bytes += shared->bytes.size();
    if (++holders_of_[shared.get()] == 1) used_bytes_ += shared->bytes.size();
  });
  account->largest_bytes = std::max<uint64_t>(account->largest_bytes, bytes);
}

void ConnectionPolicy::CountTaken(ConnectionId id, size_t bytes) {
  Account* account = Find(id);
  if (account == nullptr) return;
  Take(id, *account, std::min<uint64_t>(account->unsent_bytes, bytes));
  account->progress_ms = now_ms_;
  if (account->is_finished) return Finish(id);
  if (std::exchange(account->waits_for_client, false))
    WaitForTurn(id, *account, /*is_short=*/false);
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
        CanGiveCapacity() && (!WantsTurn() || !served_wanted_capacity_);
    ConnectionId id;
    if (served_wanted_capacity_) {
      id = wants_capacity_.front();
      wants_capacity_.Admit(id, now_ms_);
    } else {
      id = PopTurn();
      Account* account = Find(id);
      if (account == nullptr) continue;
      account->wants_turn = false;
    }
    served_since_ = turn_work_;
    return served_ = id;
  }
  return std::nullopt;
}

std::vector<ConnectionPolicy::SlowClient> ConnectionPolicy::Tick(
    int64_t elapsed_ms, Connections& connections) {
  now_ms_ += elapsed_ms;
  uint64_t max_bytes = options_.max_backlog_bytes;
  if (const uint64_t all = kEventFactor * options_.max_unsent_bytes;
      used_bytes_ > all && !backlogs_.empty()) {
    max_bytes = std::min(max_bytes, all / backlogs_.size());
  }
  std::vector<SlowClient> slow;
  std::vector<WaitingLine::Holder> holders = Holders();
  if (refused_bytes_ > 0) WaitingLine::Sort(holders);
  for (const WaitingLine::Holder& holder : holders) {
    const Account& account = accounts_.at(holder.id);
    const Connection* connection = connections.Find(holder.id);
    const uint64_t queued_bytes = connection ? connection->queued_bytes : 0;
    if (holder.stalled_ms >= account.timeout_ms) {
      slow.push_back(Dismiss(holder.id, "unread_replies"));
    } else if (account.unsent_bytes > max_bytes + account.largest_bytes) {
      // One answer may have any size: its client would only ask for it again.
      slow.push_back(Dismiss(holder.id, "unread_events"));
    } else if (holder.is_frozen && refused_bytes_ > 0 &&
               queued_bytes > kSmallBytes) {
      refused_bytes_ -= std::min(refused_bytes_, queued_bytes);
      slow.push_back(Dismiss(holder.id, "waiting_requests"));
    }
  }
  refused_bytes_ = 0;
  if (IsFull() && wants_capacity_.IsBlocked(now_ms_)) {
    wants_capacity_.Reclaim(
        Holders(), options_.max_unsent_bytes, used_bytes_, now_ms_,
        [&](const WaitingLine::Holder& holder) {
          slow.push_back(Dismiss(holder.id, "unread_replies"));
        });
  }
  return slow;
}

std::vector<WaitingLine::Holder> ConnectionPolicy::Holders() const {
  std::vector<WaitingLine::Holder> holders;
  holders.reserve(backlogs_.size());
  for (const ConnectionId id : backlogs_) {
    const Account& account = accounts_.at(id);
    const int64_t stalled_ms = now_ms_ - account.progress_ms;
    const auto unseen_ms =
        static_cast<int64_t>(account.reports_partial_messages
                                 ? 0
                                 : account.largest_bytes / kExpectedBytesPerMs);
    holders.push_back(
        {id, stalled_ms, stalled_ms >= WaitingLine::kFrozenMs + unseen_ms});
  }
  return holders;
}

ConnectionPolicy::SlowClient ConnectionPolicy::Dismiss(
    ConnectionId id, absl::string_view limit) {
  const Account& account = accounts_.at(id);
  const absl::Status why =
      Error(ErrorKind::kOverloaded,
            absl::StrCat(account.unsent_bytes,
                         " bytes are waiting for this client, which last took "
                         "some ",
                         now_ms_ - account.progress_ms,
                         " ms ago; read replies faster"));
  Remove(id);
  return {id, tree::OverLimit(limit, why)};
}

ConnectionPolicy::Account* ConnectionPolicy::Find(ConnectionId id) {
  const auto found = accounts_.find(id);
  return found == accounts_.end() ? nullptr : &found->second;
}

void ConnectionPolicy::Take(ConnectionId id, Account& account, uint64_t bytes) {
  Update(id, account, [&] {
    account.unsent_bytes -= bytes;
    account.taken_bytes += bytes;
    while (!account.held.empty() &&
           account.held.front().end <= account.taken_bytes) {
      const SharedAnswer* answer = account.held.front().answer.get();
      account.shared_bytes -= answer->bytes.size();
      if (--holders_of_.at(answer) == 0) {
        holders_of_.erase(answer);
        used_bytes_ -= answer->bytes.size();
      }
      account.held.pop_front();
    }
  });
}

void ConnectionPolicy::Update(ConnectionId id, Account& account,
                              absl::FunctionRef<void()> change) {
  const bool had_backlog = account.has_backlog();
  used_bytes_ -= account.private_bytes();
  change();
  used_bytes_ += account.private_bytes();
  if (account.has_backlog() == had_backlog) return;
  account.largest_bytes = 0;
  account.progress_ms = now_ms_;
  if (had_backlog) {
    backlogs_.erase(id);
  } else {
    backlogs_.insert(id);
  }
}

void ConnectionPolicy::WaitForTurn(ConnectionId id, Account& account,
                                   bool is_short) {
  if (std::exchange(account.wants_turn, true)) return;
  (is_short ? wants_short_turn_ : wants_turn_).push_back(id);
}

ConnectionId ConnectionPolicy::PopTurn() {
  was_short_turn_ =
      !wants_short_turn_.empty() && (wants_turn_.empty() || !was_short_turn_);
  std::deque<ConnectionId>& line =
      was_short_turn_ ? wants_short_turn_ : wants_turn_;
  const ConnectionId id = line.front();
  line.pop_front();
  return id;
}

}  // namespace quorate::replica
