#include "tests/faults/site/node_flags.h"

#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"

namespace quorate::faults {

std::vector<std::string> FounderFlags(const std::string& founders) {
  return {"--founders",
          founders,
          "--await-init",
          "--limit=stabilisation_ms=1000",
          "--limit=promotion_distance_ms=1000",
          "--limit=contact_ms=1000",
          "--limit=dead_ms=3000",
          "--limit=max_fsync_ms=1000",
          "--limit=auto_promote=1"};
}

std::vector<std::string> JoinerFlags(const std::vector<std::string>& seeds) {
  return {"--join", absl::StrJoin(seeds, ",")};
}

std::vector<std::string> MemberFlags(Node node, const std::string& directory,
                                     const Links::Place& place) {
  return {"--dir",
          directory,
          "--id",
          absl::StrCat(node),
          "--listen",
          place.listen,
          "--advertise",
          place.advertise,
          "--zookeeper-listen",
          place.zookeeper_listen,
          "--zookeeper-advertise",
          place.zookeeper_advertise,
          "--zookeeper-max-connections-per-address=0",
          "--heartbeat-ms=100",
          "--election-ms=1000",
          "--disk-stall-ms=2000",
          "--min-session-ms=500",
          absl::StrCat("--segment-bytes=", kSegmentBytes),
          "--snapshot-log-bytes=524288",
          "--retained-log-bytes=262144"};
}

std::vector<std::string> FormatFlags(Node node, const std::string& directory,
                                     const std::vector<std::string>& members,
                                     const std::string& ensemble_id,
                                     bool bootstrap) {
  std::vector<std::string> flags = {"--format",
                                    "--dir",
                                    directory,
                                    "--id",
                                    absl::StrCat(node - kFirstBroker),
                                    "--endpoints",
                                    absl::StrJoin(members, ","),
                                    "--ensemble",
                                    absl::BytesToHexString(ensemble_id)};
  if (bootstrap) flags.push_back("--bootstrap");
  return flags;
}

std::vector<std::string> BrokerFlags(const std::string& directory,
                                     const Links::Place& place,
                                     const std::vector<std::string>& members) {
  return {"--dir",
          directory,
          "--listen",
          place.listen,
          "--advertise",
          place.advertise,
          "--metrics",
          place.zookeeper_listen,
          "--endpoints",
          absl::StrJoin(members, ","),
          "--session-timeout-ms=3000",
          "--replica-lag-ms=3000"};
}

}  // namespace quorate::faults
