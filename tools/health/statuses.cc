#include "tools/health/statuses.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/consensus/life_cycle/founder.h"
#include "coord/runtime/address_book.h"
#include "coord/runtime/resolve.h"
#include "tools/common/failure.h"
#include "tools/common/parallel.h"
#include "tools/common/text.h"
#include "tools/provision/view.h"

namespace quorate::tools {
namespace {

// Returns what helps a person to tell the ensemble `id` from another one.
// REQUIRES: one of the `answers` names it.
std::string FactsOfEnsemble(client::AdminClient& admin,
                            const std::vector<StatusAnswer>& answers,
                            const std::string& id) {
  std::vector<size_t> own;
  bool serves = false;
  bool runs = false;
  int64_t uptime_ms = 0;
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].ok() || answers[i]->ensemble_id() != id) continue;
    own.push_back(i);
    serves = serves || answers[i]->serving();
    runs = runs || !answers[i]->has_stopped();
    uptime_ms = std::max(uptime_ms, answers[i]->uptime_ms());
  }
  // A stopped member does not replay its log, so its counts would mislead.
  if (!runs) return "stopped";
  const size_t newest = std::ranges::max(
      own, {}, [&](size_t i) { return answers[i]->applied_zxid(); });
  const coord::v1::StatusResponse& status = *answers[newest];
  std::string facts = serves ? "serving" : "not serving";
  const auto all = admin.MembersAt(admin.endpoints()[newest]);
  if (all.ok() && all->ensemble_id() == id)
    absl::StrAppend(&facts, ", members: ", all->members_size());
  absl::StrAppend(&facts, ", znodes: ", status.znodes(),
                  ", sessions: ", status.sessions(),
                  ", longest uptime: ", FormatAge(uptime_ms));
  if (!status.parent_ensemble_id().empty())
    absl::StrAppend(&facts, ", made by a rescue or restore");
  return facts;
}

// The clone of a lone voter leads too, under the same ids.
absl::Status CheckNoClone(const std::vector<StatusAnswer>& answers) {
  std::map<uint64_t, std::string> addresses;  // by incarnation
  for (const StatusAnswer& answer : answers) {
    if (!answer.ok() || answer->role() != "leader") continue;
    const std::string& first =
        addresses.try_emplace(answer->incarnation(), answer->address())
            .first->second;
    if (first == answer->address()) continue;
    return RuleError(
        consensus::Rule::kIncarnation,
        absl::StrCat("member ", answer->member_id(), " leads at ", first,
                     " and at ", answer->address(),
                     "; one of them is a clone of its disk, so stop that one"));
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<StatusAnswer> AskEveryEndpoint(client::AdminClient& admin) {
  return AskInParallel(
      admin.endpoints(),
      [&admin](const std::string& endpoint) { return admin.Status(endpoint); });
}

std::vector<std::string> AddressesBehind(const std::string& endpoint) {
  return EachServerAmong(AddressBook::Get().Known(endpoint));
}

std::vector<std::string> AddressesToAsk(const client::AdminClient& admin,
                                        const coord::v1::MembersResponse& all) {
  std::vector<std::string> addresses = admin.endpoints();
  for (const coord::v1::MemberInfo& member : all.members()) {
    if (std::ranges::count(addresses, member.address()) == 0)
      addresses.push_back(member.address());
  }
  return addresses;
}

client::Ensembles EnsemblesOf(const std::vector<std::string>& endpoints,
                              const std::vector<StatusAnswer>& answers) {
  client::Ensembles ensembles;
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].ok() || answers[i]->ensemble_id().empty()) continue;
    ensembles[answers[i]->ensemble_id()].insert(endpoints[i]);
  }
  return ensembles;
}

bool ListsAddressOf(const coord::v1::StatusResponse& member,
                    const coord::v1::StatusResponse& other) {
  return std::ranges::count(member.member_addresses(), other.address()) != 0;
}

std::string AdviseFounder(const coord::v1::StatusResponse& founder,
                          const coord::v1::StatusResponse& member) {
  const std::string ensemble = "ensemble " + FormatId(member.ensemble_id());
  if (ListsAddressOf(member, founder) && founder.heard_ensemble_id().empty()) {
    return ensemble +
           " has a member at this address; check that the two can reach each "
           "other";
  }
  const std::string members = absl::StrJoin(member.member_addresses(), ",");
  return absl::StrCat("to join ", ensemble, ", ",
                      consensus::HowToJoin(Printable(members, 1000)));
}

absl::Status CheckOneEnsemble(client::AdminClient& admin,
                              const std::vector<StatusAnswer>& answers) {
  const client::Ensembles ensembles = EnsemblesOf(admin.endpoints(), answers);
  if (ensembles.size() <= 1) return CheckNoClone(answers);
  std::string message = "these endpoints belong to different ensembles:";
  for (const auto& [id, endpoints] : ensembles) {
    absl::StrAppend(&message, "\n  ", FormatId(id), " at ",
                    absl::StrJoin(endpoints, ","), " (",
                    FactsOfEnsemble(admin, answers, id), ")");
  }
  return WithHint(
      RuleError(consensus::Rule::kEnsembleId, message),
      absl::StrCat("correct the endpoints, or ", kSeeSecondEnsemble));
}

}  // namespace quorate::tools
