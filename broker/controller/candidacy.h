// Candidacy: one broker's part in the controller election, during one session.
// The "office" is the ephemeral znode /broker/controller.
//
//              <-- loses --------             --- wins ------->
//   kWatching                      kStanding                     kInOffice
//              -- office changes ->           <-- is deposed --
//
// Not thread-safe. Calls block while they wait for the ensemble.

#ifndef QUORATE_BROKER_CONTROLLER_CANDIDACY_H_
#define QUORATE_BROKER_CONTROLLER_CANDIDACY_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/controller/leadership.h"
#include "broker/image/cluster_image.h"
#include "coord/client/session.h"

namespace quorate::broker {

class Candidacy {
 public:
  enum class State {
    kStanding,  // The broker will try to win, possibly after a pause.
    kWatching,  // Another broker is the controller.
    kInOffice,  // This broker has won.
  };
  // Returns how many of these brokers answer. It may block for a second.
  using ReachableCounter =
      std::function<size_t(const std::map<BrokerId, BrokerInfo>&)>;

  // `session` must outlive the candidacy.
  Candidacy(BrokerId id, client::Session& session,
            ReachableCounter count_reachable)
      : id_(id),
        session_(session),
        count_reachable_(std::move(count_reachable)) {}

  State state() const { return state_; }

  // Watches the office. `on_change` runs on the session's thread, and must
  // arrange a call of OfficeChanged().
  absl::Status Watch(const std::function<void()>& on_change);
  void OfficeChanged();

  // Returns the time until Stand() is due: 0 if it is, INT64_MAX if it is not
  // planned.
  int64_t WaitMs() const;
  // Tries to win, as Elect() describes. The broker must be registered.
  //
  // While its disk is stalled, a broker leaves the office to the others,
  // because it could not apply its own image and would soon step down. It still
  // stands if its session holds the office, which no other broker could take.
  absl::StatusOr<std::optional<Leadership>> Stand(int64_t obeyed_epoch,
                                                  bool is_disk_stalled = false);
  // Leaves the present state, and stands again after a pause.
  void StandAfter(int64_t pause_ms);

 private:
  bool HoldsOffice() const;
  bool ReachesMajority() const;

  const BrokerId id_;
  client::Session& session_;
  const ReachableCounter count_reachable_;
  State state_ = State::kStanding;
  int64_t stand_at_ms_ = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_CANDIDACY_H_
