// SharedPin: keeps several clients with one ensemble, which is the first that
// any of them pins (rule 22). Thread-safe.

#ifndef QUORATE_BROKER_CLIENT_SHARED_PIN_H_
#define QUORATE_BROKER_CLIENT_SHARED_PIN_H_

#include <functional>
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
  // Stores an ensemble's id. Returns it, or the one that was stored before, or
  // an error with which the clients then fail.
  using Store =
      std::function<absl::StatusOr<std::string>(const std::string& id)>;

  // `store` is called once, on the thread that pins an ensemble, before any
  // client uses the pin. It must not call this object.
  void SetStore(Store store) {
    const std::scoped_lock lock(mutex_);
    store_ = std::move(store);
  }

  // Returns the ensemble's id. Until there is one, it returns the last offer.
  absl::StatusOr<std::string> Get() const {
    const std::scoped_lock lock(mutex_);
    return id_;
  }

  // Pins `found`, unless an ensemble is pinned already. A search for brokers
  // may offer an error, with which the clients then fail, or "" to withdraw it.
  void Offer(absl::StatusOr<std::string> found) {
    const std::scoped_lock lock(mutex_);
    if (!id_.value_or("").empty()) return;
    id_ = std::move(found);
    if (store_ && id_.ok() && !id_->empty()) id_ = store_(*id_);
  }

 private:
  mutable std::mutex mutex_;
  absl::StatusOr<std::string> id_ = std::string();
  Store store_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_SHARED_PIN_H_
