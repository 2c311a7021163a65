#include "tools/quorate/ensemble_evidence.h"

#include <cstddef>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "coord/base/status_macros.h"
#include "coord/client/addresses.h"
#include "coord/client/ensemble_census.h"
#include "tools/cluster/cluster_ensembles.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/failure.h"
#include "tools/common/parallel.h"
#include "tools/quorate/pin_file.h"

namespace quorate::tools {
namespace {

// `ask` returns the ensemble at an address, or nothing if it is silent.
template <typename Ask>
ServerAnswers CollectAnswers(const std::vector<std::string>& list,
                             const Ask& ask) {
  const std::vector<std::string> addresses =
      client::WithEachAddress(list, client::kCensusWaitMs);
  const auto ids = AskInParallel(addresses, ask);
  ServerAnswers answers;
  for (size_t i = 0; i < addresses.size(); ++i) {
    const std::optional<std::string>& id = ids[i];
    if (id) answers.ensemble_at[addresses[i]] = *id;
    answers.has_silent = answers.has_silent || !id;
  }
  return answers;
}

}  // namespace

absl::StatusOr<EnsembleEvidence> ReadEvidence(const Destination& destination) {
  EnsembleEvidence evidence;
  if (!destination.pin_file.empty()) {
    ASSIGN_OR_RETURN(client::Pin pin, LoadPin(destination.pin_file));
    evidence.pin_file = std::move(pin.ensemble_id);
  }
  const Setting directory = destination.DirectorySetting();
  if (!directory.IsSet() || destination.HasStaleDirectory()) return evidence;
  const Setting members = destination.MembersSetting();
  const Setting brokers = destination.BrokersSetting();
  if (members.IsSet() || brokers.IsSet()) {
    const absl::StatusOr<ClusterFile> cluster =
        LoadCluster(directory.value, storage::Copies::kTakenForRescue);
    if (!cluster.ok()) {
      return WithHint(cluster.status(),
                      absl::StrCat("to use only the listed servers, ",
                                   directory.is_variable ? "unset " : "omit ",
                                   directory.name));
    }
    evidence.directory_has_cluster = true;
    evidence.members_are_local = AreMembersOf({members.value}, *cluster);
    evidence.brokers_are_local = AreBrokersOf({brokers.value}, *cluster);
  }
  evidence.directory = EnsembleIn(directory.value);
  return evidence;
}

ServerAnswers AskMembersForEnsemble(
    client::AdminOptions options,
    const std::function<bool(const coord::v1::StatusResponse&)>& is_enough) {
  std::stop_source enough;
  options.stop = enough.get_token();
  const auto admin = client::AdminClient::Create(options);
  if (!admin.ok()) return {.has_silent = true};
  return CollectAnswers(
      options.endpoints,
      [&](const std::string& at) -> std::optional<std::string> {
        const auto status = (*admin)->Status(at);
        if (!status.ok()) return std::nullopt;
        if (is_enough(*status)) enough.request_stop();
        return status->ensemble_id();
      });
}

ServerAnswers AskBrokersForEnsemble(broker::ClientOptions options,
                                    const std::string& wanted) {
  std::stop_source enough;
  options.stop = enough.get_token();
  options.unsafe_no_ensemble_pin = true;
  const auto admin = broker::Admin::Create(options, options.call_timeout_ms);
  if (!admin.ok()) return {.has_silent = true};
  return CollectAnswers(
      options.bootstrap,
      [&](const std::string& at) -> std::optional<std::string> {
        const auto view = (*admin)->MetadataOf(at);
        if (!view.ok()) return std::nullopt;
        if (view->ensemble_id == wanted) enough.request_stop();
        return view->ensemble_id;
      });
}

}  // namespace quorate::tools
