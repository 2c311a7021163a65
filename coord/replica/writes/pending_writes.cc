#include "coord/replica/writes/pending_writes.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <list>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "coord/replica/client_message.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/sessions/password.h"
#include "coord/replica/writes/request_size.h"
#include "coord/tree/txn/request.h"

namespace quorate::replica {

WriteKey KeyOf(const ForwardedRequest& request) {
  if (const auto* create =
          std::get_if<tree::CreateSessionRequest>(&request.body)) {
    return KeyOfOpening(create->password);
  }
  return {request.session, request.request_id, ""};
}

WriteKey KeyOfOpening(const std::string& password) {
  return {tree::SessionId(), 0, HashPassword(password)};
}

bool PendingWrites::Add(ConnectionId connection, ForwardedRequest request) {
  const auto [found, inserted] = by_key_.try_emplace(KeyOf(request));
  if (!inserted) return false;
  const size_t bytes = SizeOf(request);
  unsent_.push_back({.write = {connection, std::move(request), bytes, false},
                     .number = next_number_++,
                     .sent_ms = 0,
                     .list = &unsent_});
  found->second = std::prev(unsent_.end());
  return true;
}

const PendingWrites::Write* PendingWrites::Find(const WriteKey& key) const {
  const auto found = by_key_.find(key);
  return found == by_key_.end() ? nullptr : &found->second->write;
}

ConnectionId PendingWrites::Take(const WriteKey& key) {
  const auto found = by_key_.find(key);
  if (found == by_key_.end()) return ConnectionId();
  const List::iterator entry = found->second;
  const ConnectionId connection = entry->write.connection;
  if (entry->list == &under_way_) {
    bytes_under_way_ -= entry->write.bytes;
    bytes_recently_done_ += entry->write.bytes;
  }
  entry->list->erase(entry);
  by_key_.erase(found);
  return connection;
}

void PendingWrites::Move(List::iterator entry, List& to) {
  if (entry->list == &under_way_) bytes_under_way_ -= entry->write.bytes;
  if (&to == &under_way_) bytes_under_way_ += entry->write.bytes;
  to.splice(to.end(), *entry->list, entry);
  entry->list = &to;
}

PendingWrites::Write* PendingWrites::NextToSend(int64_t now_ms) {
  if (unsent_.empty()) return nullptr;
  const List::iterator entry = unsent_.begin();
  entry->write.was_sent = true;
  entry->sent_ms = now_ms;
  Move(entry, under_way_);
  return &entry->write;
}

void PendingWrites::SendAgain(List& list) {
  for (Entry& entry : list) {
    if (entry.list == &under_way_) bytes_under_way_ -= entry.write.bytes;
    entry.list = &unsent_;
  }
  const auto earlier = [](const Entry& a, const Entry& b) {
    return a.number < b.number;
  };
  list.sort(earlier);
  unsent_.merge(list, earlier);
}

void PendingWrites::SendAllAgain() {
  SendAgain(under_way_);
  SendAgain(deferred_);
}

void PendingWrites::Defer(const WriteKey& key) {
  const auto found = by_key_.find(key);
  if (found == by_key_.end() || found->second->list == &unsent_) return;
  Move(found->second, deferred_);
}

void PendingWrites::Retry(const WriteKey& key, uint64_t round) {
  const auto found = by_key_.find(key);
  if (found == by_key_.end()) return;
  found->second->write.request.round = round;
  Defer(key);
}

void PendingWrites::Tick(int64_t now_ms, int64_t resend_ms) {
  constexpr size_t kRecentMs = 500;
  const auto elapsed_ms =
      static_cast<size_t>(now_ms - std::exchange(ticked_ms_, now_ms));
  bytes_recently_done_ -=
      bytes_recently_done_ * std::min(elapsed_ms, kRecentMs) / kRecentMs;
  SendAgain(deferred_);
  List late;
  auto in_time = under_way_.begin();
  while (in_time != under_way_.end() &&
         in_time->sent_ms <= now_ms - resend_ms) {
    ++in_time;
  }
  late.splice(late.end(), under_way_, under_way_.begin(), in_time);
  SendAgain(late);
}

std::vector<WriteKey> PendingWrites::Keys() const {
  std::vector<WriteKey> keys;
  keys.reserve(by_key_.size());
  for (const auto& [key, entry] : by_key_) keys.push_back(key);
  std::sort(keys.begin(), keys.end());
  return keys;
}

}  // namespace quorate::replica
