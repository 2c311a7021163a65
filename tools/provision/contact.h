// EnsembleContact: a running ensemble, as a provisioner speaks to it.
//
// It knows where to ask from more than one side, since members come and go
// while it is used: what it was given, and every member that it has heard of.
// Once it has met an ensemble it speaks to no other. Blocks; not thread-safe.

#ifndef QUORATE_TOOLS_PROVISION_CONTACT_H_
#define QUORATE_TOOLS_PROVISION_CONTACT_H_

#include <cstdint>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/provision/ensemble.h"

namespace quorate::tools {

class EnsembleContact final : public Ensemble {
 public:
  static constexpr int64_t kCallTimeoutMs = 2'000;

  struct Options {
    // Asked first, in this order; then the others, if none of them answers.
    std::vector<std::string> endpoints;
    std::vector<std::string> others = {};
    std::string ensemble_id = {};  // the only one to speak to; empty: any
    // Of one call to an endpoint. The other members share this time, because a
    // firewall may drop the packets to all of them.
    int64_t timeout_ms = kCallTimeoutMs;
    // Of one call to any other address, if it is longer.
    int64_t newcomer_timeout_ms = 0;
    TlsFiles tls = {};
    // A cancelled call looks like a silent member, so leave this unset where
    // silence permits something.
    std::stop_token stop = {};
  };
  explicit EnsembleContact(Options options);

  absl::StatusOr<coord::v1::MembersResponse> Look() override;
  absl::StatusOr<coord::v1::ChangeMembershipResponse> Change(
      const coord::v1::ChangeMembershipRequest& request) override;
  absl::StatusOr<coord::v1::ChangeStateResponse> StateOfChange(
      uint64_t change_id) override;
  Answers AskAll(const std::vector<std::string>& addresses) override;
  absl::Time Now() const override;
  void Sleep(absl::Duration duration) override;

  // Takes the ensemble's id and its members' addresses from a list that the
  // caller has obtained elsewhere.
  void Remember(const coord::v1::MembersResponse& members);

  // Looks until a leader was found, for at most so long.
  absl::StatusOr<coord::v1::MembersResponse> AwaitLeader(
      absl::Duration patience);

  // These reach the leader as Change() does.
  absl::Status TransferLeadership(uint64_t leader_id, uint64_t target_id);
  absl::StatusOr<coord::v1::CanStopResponse> CanStop(uint64_t member_id);

  // Of one member, whatever it belongs to.
  absl::StatusOr<coord::v1::StatusResponse> Ask(const std::string& address);

 private:
  int64_t TimeoutMs(const std::string& address) const;
  absl::StatusOr<client::AdminClient*> ClientOf(const std::string& address);
  // Everybody who may know the leader, the likeliest first.
  std::vector<std::string> Candidates() const;
  template <typename Call>
  auto CallLeader(const Call& call);

  const Options options_;
  std::string ensemble_id_;
  // The address that last led to the leader. The leader's own address may be
  // unreachable from here, as behind a tunnel.
  std::string route_;
  bool route_failed_ = false;
  std::vector<std::string> members_;  // addresses
  std::map<std::string, std::unique_ptr<client::AdminClient>> clients_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_CONTACT_H_
