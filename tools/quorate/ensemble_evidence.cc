#include "tools/quorate/ensemble_evidence.h"

#include <cstddef>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "broker/client/admin.h"
#include "coord/client/addresses.h"
#include "coord/client/ensemble_census.h"
#include "tools/common/parallel.h"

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
