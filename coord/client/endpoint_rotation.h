// EndpointRotation: which endpoint is tried next, and when.
//
// Endpoints are tried in an order drawn at random, so that the clients of a
// failed member spread over the others: those that were given, and those that
// the ensemble has named since, by which it is found again when all that were
// given have been replaced. Who has failed has to wait until the others have,
// too. The pause before an attempt is drawn between 0 and a bound ("full
// jitter") that doubles with every round of failures. The bound shrinks again
// towards the end of a session, so that a whole round fits into the time left.
//
// A given endpoint that has served, and that the ensemble does not name, may be
// a balancer, with a firewall in front of the members. So after each silent
// address of a member, the rotation returns to it, unless it was silent too.
//
// An address that the ensemble once named, and names no more, has departed. It
// may be a deleted machine, whose silence would use up the session. So its turn
// is skipped until every voter has had an attempt; the others keep their order.
// An address that was never named keeps its turn, because it may be the only
// way through a firewall.
//
// Pure; not thread-safe.

#ifndef QUORATE_COORD_CLIENT_ENDPOINT_ROTATION_H_
#define QUORATE_COORD_CLIENT_ENDPOINT_ROTATION_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/base/seeded_random.h"

namespace quorate::client {

// OK if `endpoint` is "host:port" with a port from 1 to 65535.
absl::Status CheckEndpoint(absl::string_view endpoint);
// The same for a list, which must not be empty.
absl::Status CheckEndpoints(const std::vector<std::string>& endpoints);

// Between 0 and min(max_ms, min_ms * 2^step), uniformly.
int64_t FullJitter(int64_t min_ms, int64_t max_ms, int64_t step,
                   SeededRandom& random);

class EndpointRotation {
 public:
  struct Endpoint {
    std::string address;
    absl::Status status;    // what it last failed with; OK: it has not
    int64_t failures = 0;   // since one has served, and perhaps one from before
    bool is_tried = false;  // it has failed since the last connection
  };

  // REQUIRES: at least one endpoint. `random` must outlive it.
  EndpointRotation(std::vector<std::string> endpoints, int64_t min_backoff_ms,
                   int64_t max_backoff_ms, SeededRandom& random);

  // Moves these addresses behind the others. Call it before the first attempt.
  void TryLast(const std::vector<std::string>& addresses);

  // The endpoint in use.
  const std::string& current() const { return endpoints_[index_].address; }
  // The endpoint in use has failed: the next one is. Returns the pause before
  // it may be tried. `left_ms` is the time until the session expires, if any.
  int64_t Failed(const absl::Status& why,
                 std::optional<int64_t> left_ms = std::nullopt);
  // The endpoint in use serves.
  void Succeeded();
  // What the ensemble names takes the place of what it has named before. The
  // endpoint in use stays, whatever it is. None at all, or what is no endpoint:
  // passed over.
  void Learn(const std::vector<std::string>& named);

  size_t size() const { return endpoints_.size(); }
  const std::vector<Endpoint>& endpoints() const { return endpoints_; }
  // What the ensemble has named last; empty: nothing yet.
  const std::vector<std::string>& named() const { return named_; }
  // Since one has served.
  int64_t failures() const { return failures_; }
  // Among how many attempts a session must divide the time that it has left, so
  // that a return to a balancer keeps no endpoint from being tried. At least 1.
  int64_t AttemptsDue() const;
  // For people: "a:1: refused; b:2: not tried".
  std::string Describe() const;

 private:
  void Append(std::vector<std::string> addresses);
  // Moves to the next endpoint among those with the fewest failures.
  void Advance();
  void CountFailure();
  bool ShouldSkip(const std::string& address) const;
  // The index of the balancer, if the next attempt is to return to it.
  std::optional<size_t> BalancerAfter(const Endpoint& failed) const;

  const std::vector<std::string> given_;
  std::vector<std::string> named_;
  std::vector<Endpoint> endpoints_;
  const int64_t min_backoff_ms_;
  const int64_t max_backoff_ms_;
  SeededRandom& random_;
  size_t index_ = 0;
  int64_t failures_ = 0;
  std::string balancer_;       // empty if the last connection was to none
  bool has_returned_ = false;  // to the balancer, since that connection
  // The departed endpoints, in the order of their next attempts.
  std::vector<std::string> departed_;
  // The voters that get an attempt before the next departed endpoint does.
  std::vector<std::string> voters_due_;
};

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_ENDPOINT_ROTATION_H_
