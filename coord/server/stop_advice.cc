#include "coord/server/stop_advice.h"

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/options.h"
#include "coord/replica/error.h"
#include "coord/server/settings.h"

namespace quorate::server {
namespace {

using consensus::Rule;

}  // namespace

AdviceFacts FactsForAdvice(const Settings& settings, MemberId member,
                           const std::vector<std::string>& members) {
  const consensus::Options& core = settings.replica.core;
  AdviceFacts facts{.member = member,
                    .directory = settings.directory,
                    .peers = members.empty() ? core.seeds : members};
  if (facts.peers.empty() && core.manifest) {
    for (const consensus::Manifest::Founder& founder :
         core.manifest->founders) {
      facts.peers.push_back(founder.address);
    }
  }
  std::erase(facts.peers, core.address);
  return facts;
}

std::string StopAdvice(const absl::Status& why, const AdviceFacts& facts) {
  const std::optional<consensus::Refusal> refusal = replica::RefusalOf(why);
  if (!refusal) return "";
  const std::string peers =
      facts.peers.empty() ? "HOST:PORT,..." : absl::StrJoin(facts.peers, ",");
  if (facts.stop_cause == consensus::StopCause::kGaveWay) {
    return "to join another ensemble that serves, and set this data aside: "
           "quorate member resume --rejoin (if this member knows no address of "
           "it, first restart it with --join); "
           "to serve this data again, end the other ensemble with quorate "
           "retire, then: "
           "quorate member resume";
  }
  if (facts.stop_cause == consensus::StopCause::kOtherHistory) {
    return absl::StrCat(
        "to follow the leader and set this data aside: quorate member resume "
        "--rejoin; "
        "to keep this history instead, stop all members, then: quorate rescue ",
        facts.directory);
  }
  if (facts.stop_cause == consensus::StopCause::kLostWrites) {
    return "start it with --rejoin, which sets its data aside once the others "
           "have a quorum; it then returns under a new id, and votes again by "
           "itself";
  }
  switch (refusal->rule) {
    case Rule::kIncarnation:
      // Its id may have been mistyped: that of a member that is well.
      return absl::StrCat(
          "if another member runs under id ", ToString(facts.member),
          ", choose another --id, with an empty directory; only if the disk of "
          "member ",
          ToString(facts.member), " is lost for good: quorate member remove ",
          ToString(facts.member), " --endpoints ", peers,
          " ; then start this member with an empty directory and --rejoin "
          "--join ",
          peers);
    case Rule::kOrderlyExit:
    case Rule::kNoResurrection:
      return "to use this machine again, start it with --rejoin; it then joins "
             "as a learner under a new id";
    case Rule::kUnanimousBootstrap:
      return absl::StrCat(
          "if this list of founders is correct and all founders use it: mv ",
          facts.directory, " ", facts.directory, ".old and start again");
    default:
      return "";
  }
}

}  // namespace quorate::server
