// Call: who asked when, and how it ended. Part of every recorded operation.
//
//   history.operations.push_back({.call = Call::By(client, Now()), ...});
//   ... the call itself ...
//   history.operations.back().call.End(Outcome::kOk, Now());
//
// Record the time before the call is made and after it has returned, never the
// other way round: a checker trusts that what it is told to have happened one
// after the other has.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_CALL_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_CALL_H_

#include <cstdint>
#include <limits>

namespace quorate::faults {

// Microseconds of one monotonic clock, the runner's.
using Micros = int64_t;
inline constexpr Micros kNever = std::numeric_limits<Micros>::max();

enum class Outcome {
  // The system answered. An answer that tells of the state, such as NoNode or
  // BadVersion, is one too; the operation says where it is recorded.
  kOk,
  // It was certainly not carried out and never will be: refused before it was
  // sent, or refused by the system for a reason that tells nothing of the
  // state. Checkers demand that nobody sees anything of it.
  kFailed,
  // Everything else: it may take effect at any time after the call, or never.
  // DeadlineExceeded, SessionExpired, Cancelled, Unavailable, a killed client.
  kUnknown,
};

struct Call {
  int client = 0;
  Micros called = 0;
  Micros returned = kNever;  // counts only if the outcome is known
  Outcome outcome = Outcome::kUnknown;
  int member = 0;  // the only one that this client asks; 0 if it asks any

  static Call By(int client, Micros now) {
    return {.client = client, .called = now};
  }
  // An event, which takes no time.
  static Call At(int client, Micros now) {
    return {client, now, now, Outcome::kOk};
  }
  void End(Outcome how, Micros now) {
    outcome = how;
    returned = now;
  }

  bool ok() const { return outcome == Outcome::kOk; }
  // This had ended before `other` began. Times that are equal order nothing.
  bool Before(const Call& other) const {
    return outcome != Outcome::kUnknown && returned < other.called;
  }
  bool operator==(const Call&) const = default;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_CALL_H_
