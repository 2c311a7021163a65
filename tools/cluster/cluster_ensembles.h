// To which ensembles the members of a local cluster belong. Served together,
// clients would take them for one. After a rescue the old members are retired;
// but they may run, or two were rescued.

#ifndef QUORATE_TOOLS_CLUSTER_CLUSTER_ENSEMBLES_H_
#define QUORATE_TOOLS_CLUSTER_CLUSTER_ENSEMBLES_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "tools/cluster/cluster_file.h"

namespace quorate::tools {

// The members of each, by the data of those that are not retired, whether they
// run or not. Whose data cannot be read, or who belongs to none yet, is left
// out.
std::map<EnsembleId, std::vector<uint64_t>> EnsemblesOf(
    const std::string& directory, const ClusterFile& cluster);

// The id of the ensemble in a local cluster's data, or "" for none or several.
// While its servers are down, another cluster may have their addresses.
std::string EnsembleIn(const std::string& directory);

// Empty: it is one ensemble, as far as can be read; else each with its members,
// and what to do.
std::string DescribeSplit(const std::string& directory,
                          const ClusterFile& cluster);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_CLUSTER_ENSEMBLES_H_
