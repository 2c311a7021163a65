// Caller: calls without a session, to one endpoint after the other.
//
// Thread-safe.

#ifndef QUORATE_COORD_CLIENT_CALLER_H_
#define QUORATE_COORD_CLIENT_CALLER_H_

#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "coord/runtime/tls/credentials.h"

namespace quorate {
enum class ChannelKind;
}  // namespace quorate

namespace grpc {
class Channel;
class ClientContext;
class Status;
}  // namespace grpc

namespace quorate::client {

// One call on a channel, whose context has its deadline.
using OneCall =
    std::function<grpc::Status(const std::shared_ptr<grpc::Channel>& channel,
                               grpc::ClientContext& context)>;

// What may be done when a call has failed without an answer of the member.
enum class CallKind {
  kRepeatable,  // try elsewhere
  kOnce,        // it may have had its effect: UnknownOutcome
};

class Caller {
 public:
  // REQUIRES: at least one endpoint. See AdminOptions for `stop`.
  explicit Caller(std::vector<std::string> endpoints,
                  std::shared_ptr<TlsSource> tls = nullptr,
                  std::stop_token stop = {})
      : endpoints_(std::move(endpoints)),
        tls_(std::move(tls)),
        stop_(std::move(stop)) {}

  // Calls the endpoint. Unavailable if it cannot be reached.
  absl::Status CallOne(const std::string& endpoint, absl::Time deadline,
                       CallKind kind, const OneCall& call);

  // Calls one endpoint after the other, and the leader if one names it, until
  // one carries the call out or refuses it for good. While there is a member
  // that says to try again later (it has no leader, is overloaded, or its disk
  // is full), this is repeated until the deadline.
  //
  // An endpoint that neither accepts nor refuses a connection holds the others
  // up for a second. Later calls try it last, until it answers again.
  absl::Status CallAny(absl::Time deadline, CallKind kind, const OneCall& call);

  // A channel that is connected. Unavailable if it cannot be.
  absl::Status Connect(const std::string& endpoint, absl::Time deadline,
                       std::shared_ptr<grpc::Channel>& channel);

  // Returns the endpoint's channel without waiting for it. DeadlineExceeded
  // while its name is being looked up, and Unavailable if that has failed.
  absl::StatusOr<std::shared_ptr<grpc::Channel>> StartConnecting(
      const std::string& endpoint);
  // Keeps that channel only if it is connected.
  void StopConnecting(const std::string& endpoint, bool try_last);

  const std::vector<std::string>& endpoints() const { return endpoints_; }
  bool IsStopped() const { return stop_.stop_requested(); }

 private:
  struct Connection {
    std::shared_ptr<grpc::Channel> channel;
    absl::Time opened;
    bool waits_for_slow_server = false;
  };
  struct Round;

  // Returns the endpoint's connection, and opens one if there is none.
  Connection ConnectionTo(const std::string& endpoint, ChannelKind kind);
  // Makes the next call open a new connection.
  void Forget(const std::string& endpoint,
              const std::shared_ptr<grpc::Channel>& channel);
  // Waits until a connection to the endpoint needs no look-up. The errors are
  // those of AddressBook::Await().
  absl::Status AwaitAddress(const std::string& endpoint, absl::Time until);
  // Returns the channel once it is ready or has failed, or else at `until`.
  std::shared_ptr<grpc::Channel> AwaitChannel(const std::string& endpoint,
                                              absl::Time until);

  // Calls each endpoint once. Returns the result of the whole call, if there is
  // one.
  std::optional<absl::Status> CallEach(Round& round, CallKind kind,
                                       const OneCall& call);
  // Like CallOne(), but waits only briefly for the connection.
  absl::Status CallIfConnected(const std::string& endpoint, absl::Time until,
                               Round& round, CallKind kind,
                               const OneCall& call);
  std::vector<std::string> EndpointsWithSilentLast();

  const std::vector<std::string> endpoints_;
  const std::shared_ptr<TlsSource> tls_;
  const std::stop_token stop_;
  absl::Mutex mutex_;
  // With which the channels were made.
  std::shared_ptr<const TlsCredentials> credentials_ ABSL_GUARDED_BY(mutex_);
  absl::flat_hash_map<std::string, Connection> connections_
      ABSL_GUARDED_BY(mutex_);
  // The endpoints whose last call or connection timed out.
  absl::flat_hash_set<std::string> silent_ ABSL_GUARDED_BY(mutex_);
};

// Kind UnknownOutcome.
absl::Status UnknownOutcomeError(absl::string_view why);

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_CALLER_H_
