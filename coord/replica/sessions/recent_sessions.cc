#include "coord/replica/sessions/recent_sessions.h"

#include <cstdint>
#include <string>

#include "coord/tree/session_id.h"

namespace quorate::replica {

void RecentSessions::Add(const std::string& password, tree::SessionId session) {
  const uint64_t number = ++last_number_;
  const auto [found, is_new] = by_password_.try_emplace(password);
  if (!is_new) by_age_.erase(found->second.number);
  found->second = {session, number};
  by_age_.emplace(number, password);
  if (by_age_.size() <= max_size_) return;
  by_password_.erase(by_age_.begin()->second);
  by_age_.erase(by_age_.begin());
}

tree::SessionId RecentSessions::Find(const std::string& password) const {
  const auto found = by_password_.find(password);
  return found == by_password_.end() ? tree::SessionId()
                                     : found->second.session;
}

}  // namespace quorate::replica
