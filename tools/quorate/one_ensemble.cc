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
          setting.Removal()};
}

EnsembleName NameOfParent() {
  return {"a flag of the quorate that has started this command",
          "pass this one its own --dir, --endpoints or --brokers"};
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

}  // namespace

std::set<std::string> ServerAnswers::Ensembles(bool needs_all) const {
  std::set<std::string> ensembles;
  if (needs_all && has_silent) return ensembles;
  for (const auto& [address, id] : ensemble_at) ensembles.insert(id);
  return ensembles;
}

absl::Status CheckLocalClusterIsParents(const Destination& destination) {
  const std::string& id = destination.parent_ensemble;
  if (id.empty() || destination.directory_ensemble.value_or("") == id)
    return absl::OkStatus();
  EnsembleName parent = NameOfParent();
  parent.remedy = "pass this one its own --dir";
  parent.ensembles = {id};
  const EnsembleName local = {
      absl::StrCat("QUORATE_DIR (", Printable(*destination.local_cluster, 200),
                   ")"),
      "run it outside that command"};
  return RefusalOf(parent, local,
                   absl::StrCat(ClaimOf(parent), ", but ", local.label,
                                " does not hold it"));
}

absl::StatusOr<std::string> FindOneEnsemble(const Destination& destination,
                                            ServerKind target,
                                            const EnsembleEvidence& evidence) {
  ASSIGN_OR_RETURN(const client::Pin pin, destination.pin);
  ASSIGN_OR_RETURN(const std::string local_id, destination.directory_ensemble);
  const Setting& directory = destination.directory;
  const Setting& members = destination.members;
  const std::string& pin_file = destination.pin_file;
  std::vector<EnsembleName> names;
  RETURN_IF_ERROR(AddName(
      {"the pin file " + pin_file,
       "reset the pin if its ensemble was replaced: rm " + QuoteWord(pin_file)},
      {pin.ensemble_id}, names));
  RETURN_IF_ERROR(
      AddName(NameOfParent(), {destination.parent_ensemble}, names));
  RETURN_IF_ERROR(AddName(NameOf(directory), {local_id}, names));
  RETURN_IF_ERROR(AddName({"the declaration", "use another declaration"},
                          {evidence.declaration}, names));
  const std::string id = names.empty() ? "" : *names.front().ensembles.begin();

  // Without an id, only its addresses can show that a list is the cluster's.
  const auto check_is_local = [&](const Setting& list) {
    if (!directory.IsSet() || !local_id.empty() || !list.IsSet() ||
        list.is_local)
      return absl::OkStatus();
    return RefusalOf(
        NameOf(directory), NameOf(list),
        absl::StrCat(NameOf(list).label, " has servers that are not those of ",
                     NameOf(directory).label));
  };
  RETURN_IF_ERROR(check_is_local(members));
  const Setting& brokers = destination.brokers;
  const bool lists_brokers = target == ServerKind::kBrokers && brokers.IsSet();
  if (lists_brokers) {
    RETURN_IF_ERROR(check_is_local(brokers));
    RETURN_IF_ERROR(AddName(NameOf(brokers), evidence.brokers, names));
  }
  // A producer must outlast its members, and a silent member may be the only
  // one of the right ensemble. So they overrule brokers only if all answer.
  if (members.IsSet() || destination.uses_default) {
    RETURN_IF_ERROR(AddName(
        members.IsSet() ? NameOf(members)
                        : EnsembleName{kDefaultEndpoint, "pass --endpoints"},
        evidence.members.Ensembles(/*needs_all=*/lists_brokers), names));
  }
  return id;
}

}  // namespace quorate::tools
