#include "tools/quorate/verbs/storage/rescue_text.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/substitute.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/offline/rescue.h"
#include "coord/runtime/json.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/local_cluster.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

using replica::RescueFindings;

std::string EnsembleText(const RescueFindings& findings) {
  if (findings.ensemble.IsNone()) return "none";
  std::string text = ToString(findings.ensemble);
  if (findings.configuration != nullptr &&
      !findings.configuration->parent().IsNone()) {
    absl::StrAppend(&text, ", rescued or restored from ",
                    ToString(findings.configuration->parent()));
  }
  return text;
}

std::string StandingText(const RescueFindings& findings) {
  if (findings.removed) return "was removed";
  if (findings.Self() == nullptr) return "is not in it";
  return findings.configuration->IsVoter(findings.member) ? "votes"
                                                          : "is a learner";
}

std::vector<uint64_t> Others(const RescueFindings& findings) {
  std::vector<uint64_t> others;
  for (const consensus::Member& member : findings.configuration->members()) {
    if (member.id != findings.member.id) others.push_back(member.id.value);
  }
  return others;
}

// Empty if the old ensemble had no other members.
std::string OldMembersWarning(const RescueFindings& findings) {
  const std::vector<uint64_t> others = Others(findings);
  if (others.empty()) return "";
  return absl::StrCat(
      "  - NEVER START THE OTHER OLD MEMBERS AGAIN: ",
      others.size() == 1 ? "member " : "members ", absl::StrJoin(others, ", "),
      ".\n"
      "    They stop if they return while the new ensemble serves. Otherwise "
      "a\n"
      "    majority of them would accept writes that can never be merged.\n"
      "    Once the new ensemble works, their directories can be deleted.\n");
}

// An id that was never used.
uint64_t FreshId(const RescueFindings& findings) {
  uint64_t highest = 0;
  for (const consensus::Member& member : findings.configuration->members()) {
    highest = std::max(highest, member.id.value);
  }
  for (const MemberId id : findings.configuration->removed()) {
    highest = std::max(highest, id.value);
  }
  return highest + 1;
}

// It lists a local cluster's brokers, because the rescued member may not know
// all topics.
std::string AdoptionArguments(const LocalCluster* local) {
  constexpr char kPlaceholders[] = "DATA_DIR --ids ALL_BROKER_IDS";
  if (local == nullptr) return kPlaceholders;
  std::vector<int32_t> ids;
  for (const ClusterBroker& one : local->file().brokers) {
    if (one.formatted) ids.push_back(one.id);
  }
  if (ids.empty()) return kPlaceholders;
  return absl::StrCat(local->directory(), "/broker-*/data --ids ",
                      absl::StrJoin(ids, ","));
}

}  // namespace

std::vector<std::pair<std::string, std::string>> DescribeFindings(
    const std::string& directory, const RescueFindings& findings) {
  std::vector<std::pair<std::string, std::string>> pairs = {
      {"directory", directory},
      {"member", absl::StrCat(ToString(findings.member.id), ", incarnation ",
                              ToString(findings.member.incarnation))},
      {"ensemble", EnsembleText(findings)}};
  if (findings.configuration != nullptr) {
    pairs.emplace_back("configuration",
                       absl::StrCat(findings.configuration->Describe(),
                                    "; this member ", StandingText(findings)));
  }
  pairs.emplace_back("last zxid", ToString(findings.last));
  pairs.emplace_back("last epoch it took part in",
                     absl::StrCat(findings.accepted_epoch));
  pairs.emplace_back("log", absl::StrCat(findings.log_records, " records"));
  pairs.emplace_back(
      "snapshot", findings.snapshot.IsNone()
                      ? "none"
                      : absl::StrCat("at ", ToString(findings.snapshot), ", ",
                                     findings.znodes_in_snapshot, " znodes"));
  return pairs;
}

Json FindingsJson(const std::string& directory,
                  const RescueFindings& findings) {
  Json json = {{"dir", directory},
               {"member_id", findings.member.id.value},
               {"incarnation", ToString(findings.member.incarnation)},
               {"ensemble_id",
                findings.ensemble.IsNone() ? "" : ToString(findings.ensemble)},
               {"last_zxid", ToString(findings.last)},
               {"accepted_epoch", findings.accepted_epoch},
               {"log_records", findings.log_records},
               {"snapshot_zxid", ToString(findings.snapshot)},
               {"removed", findings.removed},
               {"refused", findings.refused},
               {"copied", findings.copied}};
  if (findings.configuration != nullptr) {
    json["configuration"] = findings.configuration->Describe();
    json["voter"] = findings.configuration->IsVoter(findings.member);
  }
  json["warnings"] = RescueWarnings(findings);
  return json;
}

std::vector<std::string> RescueWarnings(const RescueFindings& findings) {
  std::vector<std::string> warnings;
  if (findings.Self() == nullptr) return warnings;
  const consensus::Configuration& configuration = *findings.configuration;
  if (findings.MaySurelyLack()) {
    warnings.push_back(absl::StrCat(
        "this member took part in epoch ", findings.accepted_epoch,
        ", but its last record is from epoch ", findings.last.epoch(),
        ": a later leader may have committed writes that it does not have. "
        "Check the other old members first"));
  }
  if (findings.refused) {
    warnings.push_back(
        "the ensemble refused this member because its disk was restored from a "
        "copy or lost writes: it lacks writes that it had acknowledged. Check "
        "the other old members first");
  }
  if (findings.copied) {
    warnings.push_back(
        "this directory was copied or restored from a backup: it lacks all "
        "writes made after the copy. If the original still exists, use it "
        "instead, or make sure that it never runs again: clients could write "
        "to both, and the two histories can never be merged");
  }
  if (!configuration.IsVoter(findings.member)) {
    warnings.push_back(
        "this member is a learner and may be far behind. If an old voter "
        "survives, rescue that one instead");
  } else if (configuration.voters().size() == 1 && !configuration.IsJoint() &&
             !findings.copied) {
    warnings.push_back(
        "this member is the only voter and a quorum by itself: it needs no "
        "rescue. Start it instead");
  }
  return warnings;
}

std::string RescueConsequences(const RescueFindings& findings) {
  return absl::StrCat(
      "WARNING: a rescue can lose acknowledged writes, and it cannot be "
      "undone.\n"
      "It makes member ",
      findings.member.id.value,
      " the only voter of a NEW ensemble that has only the data\n"
      "in this directory.\n\n"
      "  - Writes after zxid ",
      ToString(findings.last),
      " WILL BE LOST, even if the old ensemble\n"
      "    acknowledged them. All writes in this directory are kept, "
      "including\n"
      "    any that were never acknowledged.\n",
      OldMembersWarning(findings),
      "  - All sessions end. Their ephemerals stay until their timeouts have "
      "passed.\n"
      "  - Clients that remember the old ensemble's id refuse the new "
      "ensemble\n"
      "    until they are reset. Brokers keep their records if they adopt "
      "it.\n\n"
      "Before you continue:\n"
      "  1. If a majority of the old voters can be started or repaired, stop "
      "here\n"
      "     and start them instead. That loses nothing.\n"
      "  2. If several old members survive, run quorate rescue DATA_DIR "
      "--dry-run\n"
      "     on each, and rescue only the one with the highest last zxid.\n"
      "After the rescue, start this member and add new, empty members. The "
      "exact\n"
      "commands will be printed.\n");
}

std::string RescueNextSteps(const std::string& directory,
                            const LocalCluster* local,
                            const RescueFindings& findings, EnsembleId fresh) {
  const std::string& address = findings.Self()->address;
  const uint64_t id = FreshId(findings);
  const std::string cluster = local == nullptr ? "" : local->directory();
  const std::string start =
      cluster.empty()
          ? absl::StrCat("coordd --dir ", directory, " --listen ", address)
          : "quorate cluster up --dir " + cluster;
  const std::string add =
      cluster.empty() ? absl::StrCat("coordd --dir EMPTY_DIR --id ", id,
                                     " --listen HOST:PORT --join ", address)
                      : "quorate cluster add --dir " + cluster;
  // With --dir, a command also finds a local cluster's certificates.
  const std::string destination =
      cluster.empty() ? "--endpoints " + address : "--dir " + cluster;
  const bool has_brokers = local != nullptr && !local->file().brokers.empty();
  std::string text = absl::Substitute(
      "member $0 is now the only voter of ensemble $1,\n"
      "which names $2 as its parent. Next steps:\n"
      "1. Start the member$8:\n"
      "     $3\n"
      "2. Check that it is the leader:\n"
      "     quorate status $4\n"
      "3. Add members, each with an empty directory and an id never used "
      "before:\n"
      "     $5\n"
      "     quorate member promote $6 --retry-for 10m $4\n"
      "4. Stop all brokers, let each adopt the new ensemble, and start them.\n"
      "   --ids lists every broker that still exists, separated by commas:\n"
      "     quorate broker adopt $7 $4\n"
      "5. Reset clients that remember the old ensemble's id. For quorate:\n"
      "     rm PIN_FILE\n",
      findings.member.id.value, ToString(fresh), ToString(findings.ensemble),
      start, destination, add, id, AdoptionArguments(local),
      has_brokers ? ". This exits with 5, because the brokers need step 4"
                  : "");
  const std::string warning = OldMembersWarning(findings);
  if (!warning.empty()) absl::StrAppend(&text, "WARNING:\n", warning);
  return text;
}

std::string DrillConsequences(const RescueFindings& findings) {
  return absl::StrCat(
      "This drill turns the directory into the only member of a new, "
      "unrelated\n"
      "ensemble. It cannot be undone, and ensemble ",
      ToString(findings.ensemble), " is not replaced.\n",
      findings.copied
          ? ""
          : absl::StrCat("WARNING: this directory is not a copy, unless its "
                         "whole disk is one.\n"
                         "If it is the original, that ensemble loses member ",
                         findings.member.id.value, ".\n"));
}

std::string DrillNextSteps(const std::string& directory,
                           const std::string& address, EnsembleId fresh) {
  return absl::StrCat(directory, " now holds the unrelated copy ",
                      ToString(fresh), ". Start it with\n  coordd --dir ",
                      directory, " --listen ", address,
                      "\nKeep the original's clients away from it.\n");
}

}  // namespace quorate::tools
