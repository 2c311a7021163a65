// What a call to a broker has come to.

#ifndef QUORATE_BROKER_CLIENT_CALL_STATUS_H_
#define QUORATE_BROKER_CLIENT_CALL_STATUS_H_

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "coord/client/error.h"
#include "grpcpp/support/status.h"

namespace quorate::broker {

// Returns the broker's own error, with its kind. Other errors come from gRPC. A
// message over the size limit becomes TooLarge, which is not retried, and a
// limit on memory or open files Overloaded. Any other
// trouble with the connection becomes Unavailable, whatever gRPC calls it.
inline absl::Status CallStatus(const grpc::Status& status) {
  absl::Status ours = FromGrpc(status);
  if (ours.ok() || client::ErrorInfoOf(ours) ||
      absl::IsDeadlineExceeded(ours) || absl::IsUnimplemented(ours)) {
    return ours;
  }
  if (absl::StrContains(ours.message(), "message larger than max")) {
    return BrokerError(ErrorKind::kTooLarge, ours.message());
  }
  if (absl::IsResourceExhausted(ours) ||
      absl::StrContains(ours.message(), "Too many open files")) {
    return BrokerError(ErrorKind::kOverloaded,
                       absl::StrCat("a limit was reached: ", ours.message()));
  }
  return absl::UnavailableError(ours.message());
}

// A broker of another ensemble may have taken the address of a leader. The call
// is then retried with new metadata, which fails if only strays answer.
inline absl::Status PassOverStray(const absl::Status& status) {
  if (!Is(status, ErrorKind::kWrongEnsemble)) return status;
  return BrokerError(ErrorKind::kNotReady, status.message());
}

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_CALL_STATUS_H_
