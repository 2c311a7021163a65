// Login: who the client of one connection is. It answers the requests that
// establish or depend only on that: auth, sasl, whoAmI and reconfig.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_LOGIN_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_LOGIN_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/tree/acl.h"
#include "coord/zookeeper/protocol/jute.h"
#include "coord/zookeeper/protocol/requests.h"

namespace quorate::zookeeper {

// The server's side of one SASL exchange.
class SaslExchange {
 public:
  struct Challenge {
    std::string token;
    std::optional<std::string> user;  // set once the client is authenticated
  };

  virtual ~SaslExchange() = default;
  virtual absl::StatusOr<Challenge> Step(absl::string_view token) = 0;
};

struct LoginOptions {
  // Hashes "user:password" into the id of a digest ACL.
  std::function<absl::StatusOr<std::string>(absl::string_view)> digest;
  // The id that bypasses all ACLs; empty if there is none.
  std::string super_digest;
  // Unset if SASL is refused.
  std::function<std::unique_ptr<SaslExchange>()> start_sasl;
  // A client needs an identity of each of these schemes.
  std::vector<std::string> required_schemes = {};
  std::vector<tree::Identity> super_users = {};  // as in replica::Options
  // What the scheme "ensemble" accepts beside the ensemble's id.
  std::vector<std::string> ensemble_names = {};
};

class Login {
 public:
  // `options` must outlive the login.
  Login(const LoginOptions& options, const std::string& ip)
      : options_(options), identities_{{"ip", ip}} {}

  // Only grows at its end.
  const std::vector<tree::Identity>& identities() const { return identities_; }

  void AddCertificate(const std::string& subject);

  // Each takes the body of a request. On an error the client gets AuthFailed
  // and its connection is closed. FailedPrecondition means that it has named
  // another ensemble; it gets no answer, so that it tries its next address.
  absl::Status Auth(JuteReader& in, EnsembleId ensemble);
  absl::Status Sasl(JuteReader& in, ReplyForm& form);

  // Returns an error unless the client has logged in as required.
  absl::Status CheckRequired() const;

  void WhoAmI(ReplyForm& form) const;
  // Always refuses, because membership changes only through admission.
  void Reconfig(JuteReader& in, ReplyForm& form) const;

 private:
  bool Has(const tree::Identity& identity) const;
  absl::Status Add(tree::Identity identity);

  const LoginOptions& options_;
  std::vector<tree::Identity> identities_;
  std::unique_ptr<SaslExchange> sasl_;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_LOGIN_H_
