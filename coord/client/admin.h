// AdminClient: calls of the Admin service and of Coord.Call, for tools.
//
// Each call goes to one endpoint after the other until one answers; calls that
// only the leader answers follow the address that another member names. Blocks;
// thread-safe. Every failure carries an ErrorInfo if a member has answered.

#ifndef QUORATE_COORD_CLIENT_ADMIN_H_
#define QUORATE_COORD_CLIENT_ADMIN_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::client {

struct AdminOptions {
  std::vector<std::string> endpoints;  // "host:port"
  // Of each call, all attempts together. Members() has it again for asking the
  // leader, and SaveSnapshot() for each part.
  int64_t timeout_ms = 10'000;
  Pin pin = {};  // of Call()s
  std::vector<Credential> credentials = {};
  TlsFiles tls = {};
  // A stop request ends the calls in flight, which may still take effect. All
  // later calls fail with Cancelled, and are not sent.
  std::stop_token stop = {};
};

class AdminClient {
 public:
  // InvalidArgument: no endpoint, or one that is no "host:port".
  static absl::StatusOr<std::unique_ptr<AdminClient>> Create(
      AdminOptions options);
  virtual ~AdminClient() = default;

  // One request without a session (Coord.Call). A write is tried only once
  // after it may have reached a member: UnknownOutcome if its answer was lost.
  virtual absl::StatusOr<WriteResult> Write(quorate::client::Write write) = 0;
  virtual absl::StatusOr<ReadResult> Read(quorate::client::Read read,
                                          Consistency consistency) = 0;

  // Of one member, by its endpoint; no other is tried.
  virtual absl::StatusOr<coord::v1::StatusResponse> Status(
      const std::string& endpoint) = 0;
  // From the leader, if there is one; else from any member. Only if no other
  // endpoint answers does an empty member: its list has no members, version 0
  // and the default limits. Base a change only on the leader's answer.
  virtual absl::StatusOr<coord::v1::MembersResponse> Members() = 0;
  virtual absl::StatusOr<coord::v1::ChangeMembershipResponse> ChangeMembership(
      const coord::v1::ChangeMembershipRequest& request) = 0;
  virtual absl::StatusOr<coord::v1::ChangeStateResponse> ChangeState(
      uint64_t change_id) = 0;
  // Whether a member may be taken down for a while.
  virtual absl::StatusOr<coord::v1::CanStopResponse> CanStop(
      uint64_t member_id) = 0;
  // `leader_id` is to hand over to `target_id`; 0: to the voter that is
  // furthest. OK if that has come about already: a call may be repeated.
  virtual absl::Status TransferLeadership(uint64_t leader_id,
                                          uint64_t target_id) = 0;
  virtual absl::StatusOr<coord::v1::TakeSnapshotResponse> TakeSnapshot(
      const std::string& endpoint) = 0;
  // `take` gets each part in order; an error of it ends the call.
  virtual absl::Status SaveSnapshot(
      const std::string& endpoint,
      const std::function<absl::Status(const coord::v1::SnapshotPart&)>&
          take) = 0;
  virtual absl::StatusOr<coord::v1::DumpResponse> Dump(
      const std::string& endpoint, uint32_t limit) = 0;

  virtual const std::vector<std::string>& endpoints() const = 0;
  // AdminOptions::pin, raised by every answer to Call()s.
  virtual Pin pin() const = 0;

  // Orders the founder at `endpoint` to found its ensemble; see admin.proto.
  virtual absl::Status Init(const std::string& endpoint,
                            const coord::v1::InitRequest& request) = 0;
  // For these two, see admin.proto as well.
  virtual absl::StatusOr<coord::v1::DumpResponse> DumpMatching(
      const std::string& endpoint, const coord::v1::DumpRequest& request) = 0;
  virtual absl::StatusOr<coord::v1::ResumeResponse> Resume(
      const std::string& endpoint, const coord::v1::ResumeRequest& request) = 0;
  // What the member at `endpoint` knows; no other is asked.
  virtual absl::StatusOr<coord::v1::MembersResponse> MembersAt(
      const std::string& endpoint) = 0;
  virtual absl::Status Retire(const std::string& endpoint,
                              const coord::v1::RetireRequest& request) = 0;
  virtual absl::Status EndSession(int64_t session_id) = 0;
  virtual absl::StatusOr<coord::v1::UsageResponse> Usage(
      const coord::v1::UsageRequest& request) = 0;
  // Like Members(), and with the past configurations.
  virtual absl::StatusOr<coord::v1::MembersResponse> MembersWithHistory() = 0;
};

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_ADMIN_H_
