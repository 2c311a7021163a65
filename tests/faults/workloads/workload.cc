#include "tests/faults/workloads/workload.h"

#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::faults {

client::SessionOptions Workload::Options() const {
  client::SessionOptions options;
  options.endpoints = setting_.site.MemberEndpoints();
  // Short enough that some sessions end in a run, long enough that most live
  // through an election.
  options.timeout_ms = 6'000;
  options.call_timeout_ms = 10'000;
  options.max_backoff_ms = 500;
  options.tls = setting_.site.ClientTls();
  return options;
}

client::SessionOptions Workload::LastOptions() const {
  client::SessionOptions options = Options();
  options.timeout_ms = 30'000;
  options.call_timeout_ms = 30'000;
  return options;
}

client::SessionOptions Workload::OptionsAt(Node member) const {
  client::SessionOptions options = Options();
  options.endpoints = {setting_.site.AddressOf(member)};
  options.only_endpoints = true;
  // The connection outlasts a pause, and the member wakes up to recent reads.
  options.timeout_ms = 30'000;
  options.call_timeout_ms = 2'000;
  return options;
}

absl::Status Workload::MakeRoot() {
  const absl::StatusOr<std::unique_ptr<client::Session>> session =
      client::Session::Open(LastOptions());
  if (!session.ok()) return session.status();
  const absl::Status made =
      (*session)->Write(client::Create{.path = root()}).status();
  return client::IsError(made, "NodeExists") ? absl::OkStatus() : made;
}

void Workload::Clear() {
  const absl::StatusOr<std::unique_ptr<client::Session>> session =
      client::Session::Open(LastOptions());
  if (session.ok()) (void)(*session)->Write(client::DeleteRecursive{root()});
}

}  // namespace quorate::faults
