// MemberDirectory: what a leader knows about the members' releases, memory,
// links and ZooKeeper ports, and what follows from that.
//
// These are not part of the configuration, because they change with a restart.
// Members report them to the leader instead (MemberReport). Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_MEMBER_DIRECTORY_H_
#define QUORATE_COORD_REPLICA_MEMBER_DIRECTORY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/replica/options.h"
#include "coord/replica/peer_message.h"
#include "coord/tree/footprint.h"

namespace quorate::replica {

MemberReport OwnReport(const Options& options);

class MemberDirectory {
 public:
  void Add(MemberId member, const MemberReport& report, int64_t now_ms);

  // Returns when the member's last report came, or nullopt if none has.
  std::optional<int64_t> ReportedAt(MemberId member) const;

  // Returns the newest data format that every member has reported since
  // `since_ms`. An older report may predate a rollback of that member.
  uint32_t CommonFormat(const consensus::Configuration& configuration,
                        int64_t since_ms) const;

  // Returns the lowest limit that a voter has reported. A voter that is down
  // counts until the leader changes, since it will need the tree on its return.
  tree::SizeLimit TreeLimit(
      const consensus::Configuration& configuration) const;

  // See Replica::CutLinks().
  std::set<std::pair<MemberId, MemberId>> CutLinks(
      const consensus::AdmissionFacts& facts) const;

  // Returns the data of /zookeeper/config, or "" if no member has a ZooKeeper
  // port. A member that has not reported keeps the port that it has in
  // `published`, the present data. If one member hides its address, all do.
  std::string ConfigData(const consensus::Configuration& configuration,
                         absl::string_view published) const;

 private:
  struct Entry {
    MemberReport report;
    int64_t received_ms = 0;
  };

  std::map<MemberId, Entry> members_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_MEMBER_DIRECTORY_H_
