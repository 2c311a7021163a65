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
#include "absl/status/statusor.h"

namespace quorate::client {

struct AdminOptions;
class Caller;

// How long a silent server is waited for.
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

// Whether `endpoint` is one of `members`, literally or by the addresses of
// their host names. It starts the look-ups, but does not wait for them.
bool IsAmong(const std::string& endpoint, const std::set<std::string>& members);

// With it, a silent member delays a command by less than 100 ms.
inline constexpr int64_t kServingWaitMs = 85;

struct ServingCensus {
  Ensembles serving;
  // These two are empty unless an ensemble serves.
  std::set<std::string> skipped;  // its members that have not answered yet
  std::set<std::string> silent;   // other endpoints that have not answered
};

// Asks all of `caller`'s endpoints at once, on the connections that its later
// calls use, and waits `wait_ms` for each. An endpoint that a serving member
// names as a member of its own ensemble gets only `member_wait_ms` after that
// answer. Later calls try the silent endpoints last. Blocks.
ServingCensus FindServingEnsembles(Caller& caller, int64_t wait_ms,
                                   int64_t member_wait_ms = kServingWaitMs);

// The same on connections of its own. It asks nothing if there is only one
// endpoint. Without a pin, it fails like CheckAtMostOne().
absl::StatusOr<ServingCensus> FindOnlyEnsemble(const AdminOptions& options);

// Returns the `wait_ms` that leaves time for a call with this timeout.
int64_t CensusWaitMs(int64_t timeout_ms);

inline constexpr char kSeveralEnsembles[] = "SeveralEnsembles";

// FailedPrecondition, of the kind kSeveralEnsembles, if there are several.
absl::Status CheckAtMostOne(const Ensembles& serving);

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_ENSEMBLE_CENSUS_H_
