// Tells an operator who has edited the list of founders, as one does with
// ZooKeeper's list of servers, that the edit has no effect (rule 6). Also
// notices when the flags no longer lead to the ensemble.

#ifndef QUORATE_COORD_SERVER_LIST_WARNING_H_
#define QUORATE_COORD_SERVER_LIST_WARNING_H_

#include <set>
#include <string>

#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/options.h"

namespace quorate::server {

// Returns the commands that would make the voters and limits those of
// `manifest`; empty if they are.
std::string DescribeListDifference(const consensus::Manifest& manifest,
                                   const consensus::Configuration& members);

// Notices when a member could no longer heal, because --join and --founders
// name only former members. An address that it has never seen in a
// configuration may be an alias or a balancer, and so is assumed to work.
class FlagAddresses {
 public:
  explicit FlagAddresses(const consensus::Options& flags);

  // Takes any past or present configuration.
  void Remember(const consensus::Configuration& configuration);
  bool AreOutdated(const consensus::Configuration& current) const;

 private:
  bool IsFoundedFromList(const consensus::Configuration& configuration) const;

  const consensus::Options flags_;
  std::set<std::string> others_;  // without this member's own address
  std::set<std::string> never_seen_;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_LIST_WARNING_H_
