#include "coord/replica/watches/fan_out.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "coord/tree/session_id.h"
#include "coord/tree/watches.h"

namespace quorate::replica {

void FanOut::Add(tree::WatchFiring firing) {
  firings_.push_back({std::move(firing), 0, {}});
}

void FanOut::TakeSome(Tell tell) {
  for (size_t i = 0; i < kAtOnce && !firings_.empty(); ++i) {
    Firing& firing = firings_.front();
    const tree::SessionId session = firing.fired.sessions[firing.next++];
    if (!firing.told.contains(session.value)) tell(session, firing.fired);
    if (firing.next == firing.fired.sessions.size()) firings_.pop_front();
  }
}

void FanOut::TakeOf(tree::SessionId session, Tell tell) {
  for (Firing& firing : firings_) {
    const std::vector<tree::SessionId>& sessions = firing.fired.sessions;
    const auto next =
        sessions.begin() + static_cast<std::ptrdiff_t>(firing.next);
    if (std::binary_search(next, sessions.end(), session) &&
        firing.told.insert(session.value).second) {
      tell(session, firing.fired);
    }
  }
}

}  // namespace quorate::replica
