// What `quorate rescue` tells: what was found, what a rescue costs, and what is
// to be done after it. Pure functions.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_STORAGE_RESCUE_TEXT_H_
#define QUORATE_TOOLS_QUORATE_VERBS_STORAGE_RESCUE_TEXT_H_

#include <string>
#include <utility>
#include <vector>

#include "coord/base/ids.h"
#include "coord/offline/rescue.h"
#include "tools/cluster/local_cluster.h"
#include "tools/common/text.h"

namespace quorate::tools {

// Names and values, for PrintPairs().
std::vector<std::pair<std::string, std::string>> DescribeFindings(
    const std::string& directory, const replica::RescueFindings& findings);
Json FindingsJson(const std::string& directory,
                  const replica::RescueFindings& findings);

// Signs that this is the wrong member to rescue, or that none is needed; a
// sentence each.
std::vector<std::string> RescueWarnings(
    const replica::RescueFindings& findings);

// What the operator is asked to agree to. REQUIRES: findings.Self().
std::string RescueConsequences(const replica::RescueFindings& findings);

// What to do next, with commands as they are typed. `local` is the member's
// local cluster, or null.
// REQUIRES: findings.Self(), as found before the rescue.
std::string RescueNextSteps(const std::string& directory,
                            const LocalCluster* local,
                            const replica::RescueFindings& findings,
                            EnsembleId fresh);

// The same two for a drill, whose member runs at `address`.
std::string DrillConsequences(const replica::RescueFindings& findings);
std::string DrillNextSteps(const std::string& directory,
                           const std::string& address, EnsembleId fresh);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_STORAGE_RESCUE_TEXT_H_
