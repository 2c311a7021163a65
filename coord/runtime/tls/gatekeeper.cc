#include "coord/runtime/tls/gatekeeper.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/tls/access.h"

namespace quorate {
namespace {

using server::LogLevel;

std::string Who(const Remote& remote) {
  return remote.principal ? remote.principal->ToString() : "anonymous";
}

// "Admin/Dump" for "/quorate.coord.v1.Admin/Dump".
absl::string_view ShortName(absl::string_view method) {
  return method.substr(method.rfind('.', method.find('/', 1)) + 1);
}

std::string Needs(const Access& access, absl::string_view found) {
  return absl::StrCat(ShortName(access.method),
                      " needs a certificate with the role ",
                      access.DescribeRoles(), "; found ", found);
}

absl::Status CheckReserved(absl::string_view method, const Remote& remote) {
  const Role role = remote.principal ? remote.principal->role : Role::kClient;
  if (role == Role::kOperator || role == Role::kBroker) return absl::OkStatus();
  return absl::PermissionDeniedError(absl::StrCat(
      "clients must log in on the ZooKeeper port, so ", ShortName(method),
      " needs an operator's certificate; found ", Who(remote)));
}

}  // namespace

Gatekeeper::Gatekeeper(std::shared_ptr<TlsSource> source,
                       server::Logger& logger)
    : logger_(logger) {
  if (source != nullptr) watcher_.emplace(std::move(source), logger);
}

void Gatekeeper::Reserve(absl::string_view method) {
  const std::scoped_lock lock(mutex_);
  reserved_.emplace_back(method);
}

bool Gatekeeper::IsReserved(absl::string_view method) {
  const std::scoped_lock lock(mutex_);
  return std::count(reserved_.begin(), reserved_.end(), method) > 0;
}

void Gatekeeper::SetMemberHosts(std::vector<std::string> hosts) {
  const std::scoped_lock lock(mutex_);
  member_hosts_ = std::make_shared<std::vector<std::string>>(std::move(hosts));
}

absl::Status Gatekeeper::Judge(absl::string_view method, Remote& remote) {
  const Access access = AccessTo(method);
  if (remote.chain.empty()) {
    if (access.IsOpen()) return absl::OkStatus();
    return absl::UnauthenticatedError(Needs(
        access, absl::StrCat(remote.uses_tls ? "no certificate"
                                             : "a connection without TLS",
                             "; give --tls-cert, --tls-key and --tls-ca")));
  }
  std::unique_lock lock(mutex_);
  const auto hosts = member_hosts_;
  lock.unlock();
  // Also for an open method, so that the caller can resume its TLS session.
  absl::StatusOr<Principal> principal =
      credentials()->Identify(remote.chain, *hosts);
  if (access.IsOpen()) return absl::OkStatus();
  if (!principal.ok()) return principal.status();
  remote.principal = *std::move(principal);
  if (access.Allows(remote.principal->role)) return absl::OkStatus();
  return absl::PermissionDeniedError(Needs(access, Who(remote)));
}

absl::Status Gatekeeper::Admit(absl::string_view method, Remote& remote) {
  absl::Status verdict;
  if (remote.uses_tls || requires_tls_) verdict = Judge(method, remote);
  if (verdict.ok() && IsReserved(method))
    verdict = CheckReserved(method, remote);
  return verdict.ok() ? verdict : Deny(method, remote, verdict);
}

absl::Status Gatekeeper::CheckClaim(absl::string_view method,
                                    const Remote& remote, Role role,
                                    uint64_t id) {
  if (!remote.uses_tls && !requires_tls_) return absl::OkStatus();
  if (remote.principal && remote.principal->role == role &&
      remote.principal->MayHaveId(id))
    return absl::OkStatus();
  return Deny(method, remote,
              absl::PermissionDeniedError(absl::StrCat(
                  "the caller claims to be ", RoleName(role), " ", id,
                  ", which needs the certificate of ", RoleName(role), ":", id,
                  "; found ", Who(remote))));
}

absl::Status Gatekeeper::Deny(absl::string_view method, const Remote& remote,
                              absl::Status why) {
  const std::string who = Who(remote);
  const uint64_t kind = std::hash<std::string>()(
      absl::StrCat(method, who, remote.uses_tls, remote.chain.empty()));
  const std::scoped_lock lock(mutex_);
  if (const std::optional<uint64_t> skipped =
          denials_.Admit(kind, MonotonicUs())) {
    logger_.Log(LogLevel::kWarn, "audit",
                {{"who", who},
                 {"what", ShortName(method)},
                 {"from", remote.address},
                 {"verdict", absl::StrCat("denied: ", why.message())},
                 {"similar", *skipped}});
  }
  return why;
}

void Gatekeeper::Audit(absl::string_view what, const Remote& remote,
                       absl::string_view verdict, uint64_t change_id) {
  if (change_id != 0) {
    return logger_.Log(
        LogLevel::kInfo, "audit",
        {{"who", Who(remote)},
         {"what", ShortName(what)},
         {"from", remote.address},
         {"verdict", verdict},
         {"change_id", absl::StrCat(absl::Hex(change_id, absl::kZeroPad16))}});
  }
  logger_.Log(LogLevel::kInfo, "audit",
              {{"who", Who(remote)},
               {"what", ShortName(what)},
               {"from", remote.address},
               {"verdict", verdict}});
}

void Gatekeeper::AuditRepeated(absl::string_view what, const Remote& remote,
                               absl::string_view verdict) {
  const std::string who = Who(remote);
  const uint64_t kind = std::hash<std::string>()(
      absl::StrCat(what, who, remote.address, verdict));
  const std::scoped_lock lock(mutex_);
  if (const std::optional<uint64_t> skipped =
          repetitions_.Admit(kind, MonotonicUs())) {
    logger_.Log(LogLevel::kInfo, "audit",
                {{"who", who},
                 {"what", ShortName(what)},
                 {"from", remote.address},
                 {"verdict", verdict},
                 {"similar", *skipped}});
  }
}

void Gatekeeper::SetOwnTlsPolicy(const std::string& address,
                                 bool requires_tls) {
  const std::scoped_lock lock(mutex_);
  port_requires_tls_[address] = requires_tls;
}

std::vector<std::string> Gatekeeper::Exposed(
    std::vector<std::string> addresses) const {
  const std::scoped_lock lock(mutex_);
  std::erase_if(addresses, [this](const std::string& address) {
    const absl::StatusOr<server::HostPort> parsed =
        server::ParseHostPort(address);
    if (!parsed.ok() || parsed->IsLoopback()) return true;
    const auto own = port_requires_tls_.find(address);
    return own == port_requires_tls_.end() ? requires_tls() : own->second;
  });
  return addresses;
}

void Gatekeeper::WarnIfExposed(std::vector<std::string> addresses) {
  addresses = Exposed(std::move(addresses));
  if (addresses.empty()) return;
  logger_.Log(LogLevel::kWarn,
              "any caller on these ports may do everything, because TLS is "
              "not required; see docs/security.md",
              {{"addresses", absl::StrJoin(addresses, ",")}});
}

}  // namespace quorate
