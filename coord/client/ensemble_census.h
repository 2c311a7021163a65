// Finds out to which ensembles the servers of a list belong, for a caller that
// must not choose between two of them (rule 22).

#ifndef QUORATE_COORD_CLIENT_ENSEMBLE_CENSUS_H_
#define QUORATE_COORD_CLIENT_ENSEMBLE_CENSUS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace quorate::client {

struct AdminOptions;
class Caller;

// How long silent servers are waited for once another has answered.
inline constexpr int64_t kCensusWaitMs = 1'000;

// The addresses that have answered, by the 16 bytes of their ensemble's id.
using Ensembles = std::map<std::string, std::set<std::string>>;

// Returns "different ensembles: ID at ADDRESS,... and ID at ADDRESS,...".
std::string DescribeEnsembles(const Ensembles& ensembles);

// Collects the answers of members or brokers. Not thread-safe.
class EnsembleCensus {
 public:
  explicit EnsembleCensus(const std::vector<std::string>& addresses)
      : awaited_(addresses.begin(), addresses.end()) {}

  // Records the end of a call. `ensemble_id` is empty if the server named none.
  // If `address` is a name for several servers, each of them is now awaited.
  void Add(const std::string& address, const std::string& ensemble_id);

  const std::set<std::string>& awaited() const { return awaited_; }
  const Ensembles& ensembles() const { return ensembles_; }

 private:
  std::set<std::string> awaited_;
  std::set<std::string> settled_;
  Ensembles ensembles_;
};

// Asks all endpoints at once. It waits `options.timeout_ms` for the first
// ensemble, and as long again for the other endpoints, but ends as soon as a
// member of the pinned ensemble answers that knows a leader. Endpoints that
// fail and members that have stopped are left out. Blocks.
Ensembles AskForEnsembles(const AdminOptions& options);

// With it, a silent endpoint delays a command by less than 100 ms.
inline constexpr int64_t kServingWaitMs = 85;

// Asks all of `caller`'s endpoints at once, on the connections that its later
// calls use, and returns the members that serve. It waits `first_wait_ms` for
// the first member of any ensemble, and then `rest_wait_ms` for the others.
// Later calls try the silent endpoints last. Blocks.
Ensembles FindServingEnsembles(Caller& caller, int64_t first_wait_ms,
                               int64_t rest_wait_ms = kServingWaitMs);

inline constexpr char kSeveralEnsembles[] = "SeveralEnsembles";

// FailedPrecondition, of the kind kSeveralEnsembles, if there are several.
absl::Status CheckAtMostOne(const Ensembles& serving);

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_ENSEMBLE_CENSUS_H_
