// What the programs of a site are started with.
//
// Everything happens often: small logs are cut and sent as snapshots within
// seconds, and the rules' times are as short as they may be. Times are such
// that a busy machine does not look like a fault.

#ifndef QUORATE_TESTS_FAULTS_SITE_NODE_FLAGS_H_
#define QUORATE_TESTS_FAULTS_SITE_NODE_FLAGS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"

namespace quorate::faults {

inline constexpr uint64_t kSegmentBytes = 4 << 20;  // of the members' logs

// A founder: `founders` is "1=HOST:PORT,2=...", the same for each.
std::vector<std::string> FounderFlags(const std::string& founders);
// Who asks these members to be admitted.
std::vector<std::string> JoinerFlags(const std::vector<std::string>& seeds);

// For coordd, beside either of these.
std::vector<std::string> MemberFlags(Node node, const std::string& directory,
                                     const Links::Place& place);

// For brokerd: once, to format its directory, and then at each start.
// `bootstrap`: makes the znodes of a new cluster, too.
std::vector<std::string> FormatFlags(Node node, const std::string& directory,
                                     const std::vector<std::string>& members,
                                     const std::string& ensemble_id,
                                     bool bootstrap);
std::vector<std::string> BrokerFlags(const std::string& directory,
                                     const Links::Place& place,
                                     const std::vector<std::string>& members);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_SITE_NODE_FLAGS_H_
