// Conflicts: what a member remembers of other ensembles and other histories.
// Nothing of it is durable. ConflictHandler decides what follows from it.

#ifndef QUORATE_COORD_CONSENSUS_STATE_CONFLICTS_H_
#define QUORATE_COORD_CONSENSUS_STATE_CONFLICTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/ensemble_age.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

class Conflicts {
 public:
  // A related ensemble that had not stopped when it was heard.
  struct Rival {
    EnsembleId ensemble;
    std::string address;
    int64_t heard_ms = 0;
  };

  // The age of this member's own ensemble.
  const EnsembleAge& age() const { return age_; }
  EnsembleAge& age() { return age_; }

  // Records the sender's claim to have a quorum. Returns true if the sender has
  // named an older heartbeat of the same ensemble within `max_age_ms`.
  bool RecordClaim(const Envelope& envelope, const Standing& standing,
                   int64_t now_ms, int64_t max_age_ms);

  // The sender leads `epoch`, and lacks what this member has committed.
  void Distrust(const Envelope& envelope, Epoch epoch);
  bool Distrusts(const Envelope& envelope, Epoch epoch) const;

  // The address belongs to an unrelated ensemble, and is not asked again.
  void MarkUnrelated(const std::string& address);
  bool IsUnrelated(const std::string& address) const;

  void RecordSighting(Conflict conflict, std::string what, int64_t now_ms);
  // Returns the newest sighting if it is recent; otherwise an empty string.
  std::string RecentSighting(Conflict conflict, int64_t now_ms) const;

  // The rival that was heard last.
  const std::optional<Rival>& rival() const { return rival_; }
  void set_rival(Rival rival) { rival_ = std::move(rival); }

  // A founder of this member's ensemble has proved that this other ensemble was
  // serving at the founding.
  EnsembleId proven_senior() const { return proven_senior_; }
  void set_proven_senior(EnsembleId ensemble) { proven_senior_ = ensemble; }

  // An ensemble that this one was meant to replace has been seen to serve for
  // about as long or longer. No later restart of that one makes it give way.
  bool is_outlasted() const { return is_outlasted_; }
  void MarkOutlasted() { is_outlasted_ = true; }

 private:
  struct Claim {
    EnsembleId ensemble;
    std::pair<Epoch, int64_t> heartbeat;
    int64_t heard_ms = 0;
  };
  struct Leadership {
    MemberKey leader;
    Epoch epoch = 0;
    uint64_t stamp = 0;
    bool operator==(const Leadership&) const = default;
  };
  struct Sighting {
    std::string what;
    int64_t at_ms = 0;
  };

  EnsembleAge age_;
  std::map<std::string, Claim> claims_;  // the first recent one of each address
  std::optional<Leadership> distrusted_;
  std::set<std::string> unrelated_addresses_;
  std::map<Conflict, Sighting> sightings_;
  std::optional<Rival> rival_;
  EnsembleId proven_senior_;
  bool is_outlasted_ = false;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_CONFLICTS_H_
