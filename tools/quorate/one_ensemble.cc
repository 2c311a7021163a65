#include "tools/quorate/one_ensemble.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/common/words.h"

namespace quorate::tools {
namespace {

struct EnsembleName {
  std::string label;   // such as "QUORATE_DIR (demo)"
  std::string remedy;  // such as "unset QUORATE_DIR"
  std::set<std::string> ensembles = {};
};

EnsembleName NameOf(const Setting& setting) {
  return {absl::StrCat(setting.name, " (", Printable(setting.value, 200), ")"),
          absl::StrCat(setting.is_variable ? "unset " : "omit ", setting.name)};
}

std::string ClaimOf(const EnsembleName& name) {
  const auto append_id = [](std::string* out, const std::string& id) {
    absl::StrAppend(out, FormatId(id));
  };
  return absl::StrCat(name.label, " names ensemble ",
                      absl::StrJoin(name.ensembles, " and ", append_id));
}

absl::Status RefusalOf(const EnsembleName& one, const EnsembleName& other,
                       const std::string& reason) {
  return WithHint(
      client::MakeError(
          absl::StatusCode::kFailedPrecondition,
          absl::StrCat(reason, ". A command never chooses between them, so ",
                       one.remedy, ", or ", other.remedy),
          {.kind = "Pinned", .rule = 22, .rule_name = "clients remember"}),
      "");
}

// Appends `name`, unless it disagrees with one of `names`.
absl::Status AddName(EnsembleName name, std::set<std::string> ensembles,
                     std::vector<EnsembleName>& names) {
  ensembles.erase("");
  if (ensembles.empty()) return absl::OkStatus();
  name.ensembles = std::move(ensembles);
  for (const EnsembleName& earlier : names) {
    if (std::ranges::find_first_of(name.ensembles, earlier.ensembles) ==
        name.ensembles.end()) {
      return RefusalOf(earlier, name,
                       absl::StrCat(ClaimOf(earlier), ", but ", ClaimOf(name)));
    }
  }
  names.push_back(std::move(name));
  return absl::OkStatus();
}

// A producer must outlast its members, and a silent server may be the only one
// of the right ensemble. So with a list of brokers, a list counts only if all
// its servers answer.
std::set<std::string> EnsemblesIn(const ServerAnswers& answers,
                                  bool needs_all) {
  std::set<std::string> ensembles;
  if (needs_all && answers.has_silent) return ensembles;
  for (const auto& [address, id] : answers.ensemble_at) ensembles.insert(id);
  return ensembles;
}

}  // namespace

absl::StatusOr<std::string> FindOneEnsemble(const Destination& destination,
                                            ServerKind target,
                                            const EnsembleEvidence& evidence) {
  const Setting directory = destination.DirectorySetting();
  const Setting members = destination.MembersSetting();
  const Setting brokers = destination.BrokersSetting();
  const std::string& pin_file = destination.pin_file;
  std::vector<EnsembleName> names;
  RETURN_IF_ERROR(AddName(
      {"the pin file " + pin_file,
       "reset the pin if its ensemble was replaced: rm " + QuoteWord(pin_file)},
      {evidence.pin_file}, names));
  if (directory.IsSet())
    RETURN_IF_ERROR(AddName(NameOf(directory), {evidence.directory}, names));
  RETURN_IF_ERROR(AddName({"the declaration", "use another declaration"},
                          {evidence.declaration}, names));
  const std::string id = names.empty() ? "" : *names.front().ensembles.begin();

  // Without an id, only its addresses can show that a list is the cluster's.
  const auto check_is_local = [&](const Setting& list, bool is_local) {
    if (!directory.IsSet() || !evidence.directory_has_cluster ||
        !evidence.directory.empty() || !list.IsSet() || is_local) {
      return absl::OkStatus();
    }
    return RefusalOf(
        NameOf(directory), NameOf(list),
        absl::StrCat(NameOf(list).label, " has servers that are not those of ",
                     NameOf(directory).label));
  };
  RETURN_IF_ERROR(check_is_local(members, evidence.members_are_local));
  const bool lists_brokers = target == ServerKind::kBrokers && brokers.IsSet();
  if (lists_brokers) {
    RETURN_IF_ERROR(check_is_local(brokers, evidence.brokers_are_local));
    RETURN_IF_ERROR(AddName(
        NameOf(brokers), EnsemblesIn(evidence.brokers, lists_brokers), names));
  }
  if (members.IsSet() || destination.UsesDefault()) {
    RETURN_IF_ERROR(AddName(
        members.IsSet() ? NameOf(members)
                        : EnsembleName{kDefaultEndpoint, "pass --endpoints"},
        EnsemblesIn(evidence.members, lists_brokers), names));
  }
  return id;
}

}  // namespace quorate::tools
