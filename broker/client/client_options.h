// ClientOptions: what all clients of a broker cluster have in common.

#ifndef QUORATE_BROKER_CLIENT_CLIENT_OPTIONS_H_
#define QUORATE_BROKER_CLIENT_CLIENT_OPTIONS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "broker/client/shared_pin.h"
#include "coord/runtime/tls/files.h"

namespace quorate::broker {

struct ClientOptions {
  // "host:port" of some brokers, at least one; the others are found through
  // them.
  std::vector<std::string> bootstrap = {};
  // Who asks, for the brokers' logs. At most 200 bytes.
  std::string client_id = "quorate";
  // The ensemble to which the brokers must belong, 16 bytes (rule 22). If it
  // is empty, the client pins the ensemble of the brokers that answer, and
  // fails with WrongEnsemble while they belong to different ones.
  std::string ensemble_id = {};
  // Of one call to one broker, whatever the deadline of the whole: a broker
  // that is paused must leave time for another. 1 to 600,000.
  int64_t call_timeout_ms = 5'000;
  // Between two attempts: chance between zero and a bound that doubles from the
  // first to the second of these.
  int64_t min_backoff_ms = 20;
  int64_t max_backoff_ms = 1'000;
  // Believes whichever broker answers, of whichever ensemble and however old
  // its view is. Exists to show the outage.
  bool unsafe_no_ensemble_pin = false;
  TlsFiles tls = {};
  // If it is set, `bootstrap` may be empty. It is called, on any thread,
  // whenever no known broker answers. New addresses replace `bootstrap`.
  std::function<std::vector<std::string>()> find_brokers = {};
  // For Admin. A stop request ends the calls in flight, which may still take
  // effect. All later calls fail with Cancelled, and are not sent.
  std::stop_token stop = {};
  // Clients without an `ensemble_id` that share this pin use the same ensemble.
  std::shared_ptr<SharedPin> shared_pin = {};
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_CLIENT_OPTIONS_H_
