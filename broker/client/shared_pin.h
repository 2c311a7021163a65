// SharedPin: keeps several clients with one ensemble, which is the first that
// any of them pins (rule 22). Thread-safe.

#ifndef QUORATE_BROKER_CLIENT_SHARED_PIN_H_
#define QUORATE_BROKER_CLIENT_SHARED_PIN_H_

#include <mutex>
#include <string>
#include <utility>

#include "absl/status/statusor.h"

namespace quorate::broker {

// The end of the error of a client that has heard from several ensembles.
inline constexpr char kHowToPin[] =
    ". A client never chooses between them (rule 22). Remove the wrong "
    "addresses, or pin the right ensemble: run quorate ls / --endpoints MEMBER "
    "--pin-file FILE, and then pass that --pin-file; in C++, set "
    "ClientOptions::ensemble_id";

class SharedPin {
 public:
  // Returns the ensemble's id. Until there is one, it returns the last offer.
  absl::StatusOr<std::string> Get() const {
    const std::scoped_lock lock(mutex_);
    return id_;
  }

  // Pins `found`, unless an ensemble is pinned already. A search for brokers
  // may offer an error, with which the clients then fail, or "" to withdraw it.
  void Offer(absl::StatusOr<std::string> found) {
    const std::scoped_lock lock(mutex_);
    if (id_.value_or("").empty()) id_ = std::move(found);
  }

 private:
  mutable std::mutex mutex_;
  absl::StatusOr<std::string> id_ = std::string();
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_SHARED_PIN_H_
