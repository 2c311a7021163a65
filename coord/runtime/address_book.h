// AddressBook: remembers the last answer for each host name, so that a process
// that has once learnt an address needs no name server to use it again.
//
// Each look-up runs on a thread of its own. It outlives the caller that began
// it, and does not delay the exit of the process. A look-up that gets no
// answer, or no thread, changes no address. For the answer that a name does not
// exist, see DeletedName. Endpoints are HOST:PORT. Thread-safe.

#ifndef QUORATE_COORD_RUNTIME_ADDRESS_BOOK_H_
#define QUORATE_COORD_RUNTIME_ADDRESS_BOOK_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/runtime/resolve.h"

namespace quorate {

class AddressBook {
 public:
  using Addresses = std::vector<std::string>;
  using Resolver =
      std::function<absl::StatusOr<Addresses>(const std::string& endpoint)>;

  // A look-up that takes longer than this no longer holds up the last answer.
  // An answer that is younger than this is not looked up again.
  static constexpr int64_t kFreshMs = 100;
  // How often to look up a name that may be needed later.
  static constexpr int64_t kRefreshMs = 30'000;
  // Beyond this, the name that was looked up longest ago is forgotten.
  static constexpr size_t kMaxNames = 4'096;

  // The book of this process, which uses the system's resolver.
  static AddressBook& Get();

  explicit AddressBook(Resolver resolver);

  // Starts a look-up, unless one is in flight or has ended within `max_age_ms`.
  // Does nothing for an endpoint without a host name.
  void LookUp(const std::string& endpoint, int64_t max_age_ms = kFreshMs);

  // Looks the name up, and waits for the answer; if it has addresses already,
  // only until the look-up is kFreshMs old. Returns the newest addresses, or
  // none for an endpoint without a host name. The error names the host:
  // Unavailable if the look-up has failed, DeadlineExceeded if it goes on.
  absl::StatusOr<Addresses> Await(const std::string& endpoint,
                                  int64_t timeout_ms,
                                  DeletedName deleted = DeletedName::kFails);

  // The newest addresses, if any. Starts no look-up.
  Addresses Known(const std::string& endpoint,
                  DeletedName deleted = DeletedName::kFails) const;

  void Forget(const std::string& endpoint);

 private:
  struct Entry;
  struct State;

  // REQUIRES: the state's mutex is held.
  std::shared_ptr<Entry> Start(const std::string& endpoint, int64_t max_age_ms);

  const std::shared_ptr<State> state_;  // shared with the look-ups' threads
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_ADDRESS_BOOK_H_
