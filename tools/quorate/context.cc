#include "tools/quorate/context.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/cord.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "coord/base/ids.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tools/cluster/cluster_ensembles.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/console.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/quorate/pin_file.h"

namespace quorate::tools {
namespace {

// Of the local cluster whose members are asked; "": they are named otherwise.
std::string AskedCluster(const GlobalOptions& options) {
  if (!options.endpoints.empty() || !options.directory.empty()) {
    return options.endpoints.empty() ? options.directory : "";
  }
  return Environment("QUORATE_ENDPOINTS").empty() ? Environment("QUORATE_DIR")
                                                  : "";
}

// The bytes of the ensemble that the members' data are of. While they are down
// another cluster may have their addresses. "": none yet, or several.
std::string EnsembleIn(const std::string& directory) {
  if (directory.empty()) return "";
  const absl::StatusOr<ClusterFile> cluster = LoadCluster(directory);
  if (!cluster.ok()) return "";
  const auto ensembles = EnsemblesOf(directory, *cluster);
  if (ensembles.size() != 1) return "";
  return absl::HexStringToBytes(ToString(ensembles.begin()->first));
}

absl::StatusOr<std::vector<std::string>> EndpointsOf(
    const std::string& directory) {
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadCluster(directory));
  return cluster.MemberAddresses();
}

// The same error, which says `more` behind its message.
absl::Status SayMore(const absl::Status& status, const std::string& more) {
  absl::Status said(status.code(), absl::StrCat(status.message(), more));
  status.ForEachPayload(
      [&said](absl::string_view url, const absl::Cord& payload) {
        said.SetPayload(url, payload);
      });
  return said;
}

}  // namespace

std::string Environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

absl::StatusOr<std::vector<std::string>> SplitEndpoints(
    const std::vector<std::string>& lists) {
  std::vector<std::string> endpoints;
  for (const std::string& list : lists) {
    for (const absl::string_view endpoint : absl::StrSplit(list, ',')) {
      RETURN_IF_ERROR(CheckEndpoint(endpoint));
      if (std::find(endpoints.begin(), endpoints.end(), endpoint) ==
          endpoints.end()) {
        endpoints.emplace_back(endpoint);
      }
    }
  }
  return endpoints;
}

absl::Duration Context::timeout(absl::Duration otherwise) const {
  return std::max(options_.timeout.value_or(otherwise), absl::Milliseconds(1));
}

int64_t Context::timeout_ms() const {
  return absl::ToInt64Milliseconds(timeout());
}

absl::StatusOr<std::vector<std::string>> Context::Endpoints() {
  if (!endpoints_.empty()) return endpoints_;
  absl::StatusOr<std::vector<std::string>> found = std::vector<std::string>();
  const std::string variable = Environment("QUORATE_ENDPOINTS");
  if (!options_.endpoints.empty()) {
    found = SplitEndpoints(options_.endpoints);
  } else if (!options_.directory.empty()) {
    found = EndpointsOf(options_.directory);
  } else if (!variable.empty()) {
    found = SplitEndpoints({variable});
  } else if (!Environment("QUORATE_DIR").empty()) {
    found = EndpointsOf(Environment("QUORATE_DIR"));
  } else {
    return UsageError(
        "no endpoints given; pass --endpoints HOST:PORT,... or --dir DIR of a "
        "local cluster, or set QUORATE_ENDPOINTS or QUORATE_DIR");
  }
  // A member that is added later is not among those of a local cluster's file
  // as it was read before.
  if (found.ok() && !options_.endpoints.empty()) endpoints_ = *found;
  return found;
}

absl::StatusOr<std::string> Context::Directory() const {
  if (!options_.directory.empty()) return options_.directory;
  std::string variable = Environment("QUORATE_DIR");
  if (!variable.empty()) return variable;
  return UsageError(
      "no cluster directory given; pass --dir DIR or set QUORATE_DIR. To "
      "create a cluster: quorate cluster up --dir DIR");
}

absl::StatusOr<ClusterContext> Context::Cluster() const {
  ASSIGN_OR_RETURN(std::string directory, Directory());
  ClusterContext cluster{console_, std::move(directory), options_.program};
  if (options_.timeout) cluster.timeout = timeout();
  return cluster;
}

absl::StatusOr<client::Pin> Context::StartingPin() const {
  if (session_ != nullptr) return session_->pin();
  if (admin_ != nullptr) return admin_->pin();
  absl::StatusOr<client::Pin> pin =
      options_.pin_file.empty() ? client::Pin() : LoadPin(options_.pin_file);
  if (pin.ok() && pin->ensemble_id.empty()) {
    pin->ensemble_id = EnsembleIn(AskedCluster(options_));
  }
  return pin;
}

absl::StatusOr<std::string> Context::PinnedEnsemble() const {
  ASSIGN_OR_RETURN(client::Pin pin, StartingPin());
  return std::move(pin.ensemble_id);
}

absl::StatusOr<std::vector<client::Credential>> Context::Credentials() const {
  std::vector<client::Credential> credentials;
  for (const std::string& text : options_.auth) {
    ASSIGN_OR_RETURN(Auth auth, ParseAuth(text));
    credentials.push_back(
        {.scheme = std::move(auth.scheme), .secret = std::move(auth.secret)});
  }
  return credentials;
}

absl::StatusOr<client::AdminClient*> Context::Admin() {
  if (admin_ != nullptr) return admin_.get();
  ASSIGN_OR_RETURN(auto admin, NewAdmin(timeout()));
  admin_ = std::move(admin);
  return admin_.get();
}

absl::StatusOr<std::unique_ptr<client::AdminClient>> Context::NewAdmin(
    absl::Duration patience) {
  ASSIGN_OR_RETURN(client::SessionOptions options, NewSessionOptions());
  return client::AdminClient::Create(
      {.endpoints = std::move(options.endpoints),
       .timeout_ms = absl::ToInt64Milliseconds(std::min(patience, timeout())),
       .pin = std::move(options.pin),
       .credentials = std::move(options.credentials)});
}

absl::StatusOr<client::SessionOptions> Context::NewSessionOptions() {
  client::SessionOptions options;
  ASSIGN_OR_RETURN(options.endpoints, Endpoints());
  ASSIGN_OR_RETURN(options.pin, StartingPin());
  ASSIGN_OR_RETURN(options.credentials, Credentials());
  options.call_timeout_ms = timeout_ms();
  return options;
}

absl::StatusOr<client::Session*> Context::Session() {
  if (session_ != nullptr &&
      session_->state() != client::SessionState::kExpired) {
    return session_.get();
  }
  ASSIGN_OR_RETURN(client::SessionOptions options, NewSessionOptions());
  if (session_ != nullptr) {
    console_.Remark(
        "the session has expired and its ephemeral znodes were deleted; "
        "opening a new session");
  }
  const Progress progress(
      console_,
      absl::StrCat("connecting to ", absl::StrJoin(options.endpoints, ",")));
  absl::StatusOr<std::unique_ptr<client::Session>> session =
      client::Session::Open(std::move(options));
  if (!session.ok()) return MentionPin(session.status());
  session_ = *std::move(session);
  return session_.get();
}

template <typename Result, typename Request>
absl::StatusOr<Result> Context::Send(const Request& request) {
  RETURN_IF_ERROR(shell_ ? Session().status() : Admin().status());
  const Progress progress(console_, "waiting for the ensemble");
  absl::StatusOr<Result> result =
      shell_ ? request(*session_) : request(*admin_);
  if (!result.ok()) return MentionPin(result.status());
  return result;
}

absl::StatusOr<client::WriteResult> Context::Write(client::Write write) {
  return Send<client::WriteResult>(
      [&](auto& sender) { return sender.Write(std::move(write)); });
}

absl::StatusOr<client::ReadResult> Context::Read(
    client::Read read, client::Consistency consistency) {
  return Send<client::ReadResult>(
      [&](auto& sender) { return sender.Read(std::move(read), consistency); });
}

absl::Status Context::MentionPin(const absl::Status& status) const {
  if (options_.pin_file.empty()) {
    const std::string cluster = AskedCluster(options_);
    if (KindOf(status) != "Pinned" || cluster.empty()) return status;
    return SayMore(
        status,
        absl::StrCat("; another ensemble is using the addresses of ", cluster,
                     ", whose members are not running: see quorate cluster "
                     "status --dir ",
                     cluster));
  }
  if (KindOf(status) == "Pinned") {
    return SayMore(status,
                   absl::StrCat("; if this is intended, reset the pin: rm ",
                                options_.pin_file));
  }
  if (ExitCodeOf(status) != ExitCode::kUnreachable) return status;
  const absl::StatusOr<client::Pin> pin = LoadPin(options_.pin_file);
  if (!pin.ok() || pin->ensemble_id.empty()) return status;
  return SayMore(
      status, absl::StrCat("; members refuse to answer until they reach zxid ",
                           FormatZxid(pin->highest_zxid),
                           ", the highest recorded in ", options_.pin_file));
}

absl::Status Context::RememberPin() {
  if (options_.pin_file.empty()) return absl::OkStatus();
  absl::Status status;
  if (session_ != nullptr) status = SavePin(options_.pin_file, session_->pin());
  if (status.ok() && admin_ != nullptr) {
    status = SavePin(options_.pin_file, admin_->pin());
  }
  return status;
}

absl::Status Context::Finish() {
  const absl::Status status = RememberPin();
  session_.reset();
  admin_.reset();
  return status;
}

}  // namespace quorate::tools
