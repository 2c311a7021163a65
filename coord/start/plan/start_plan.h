// PlanStart: decides what a starting member does with its data. The data is set
// aside only if an ensemble serves without it, because it may otherwise hold
// the last copy of a write.
//
// The caller carries out the plan, adds what it has learnt to the facts, and
// plans again, until the data is open or the start is refused. All functions
// here are pure.

#ifndef QUORATE_COORD_START_PLAN_START_PLAN_H_
#define QUORATE_COORD_START_PLAN_START_PLAN_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/state/options.h"
#include "coord/start/plan/restart.h"

namespace quorate::start {

// What the last attempt to open the data has found.
enum class Opening : uint8_t { kNotTried, kUnused, kDamaged };

struct StartFacts {
  consensus::Options flags = {};
  bool rejoin = false;  // the flag --rejoin
  Restart restart = {};

  consensus::HardState stored = {};  // empty if it cannot be read
  bool has_state_without_log = false;
  bool is_partly_moved = false;  // to removed-*, when a crash came
  Opening opening = Opening::kNotTried;
  // The members that the files name. Finding them takes a pass over the log, so
  // the caller adds them only before it asks the peers.
  std::vector<std::string> stored_addresses = {};

  // What AskPeers has returned for kAskToRejoin and for kAskAboutDamage.
  std::optional<EnsembleId> rejoin_answer = {};
  std::optional<EnsembleId> damage_answer = {};
  // After kSetDamageAside, the ensemble of that data; none if it is unknown.
  std::optional<EnsembleId> set_aside_from = {};
};

enum class StartStep : uint8_t {
  kOpen,
  kFormat,  // and then open
  kAskToRejoin,
  kTakeNewId,  // move any data to removed-*, format, and then open
  kAskAboutDamage,
  kSetDamageAside,
  kRefuseUnused,
  kRefuseDamaged,
};

// Which ensemble must have a quorum, and how long to wait for that.
struct Question {
  int64_t timeout_ms = 0;
  std::set<EnsembleId> ensembles = {};  // if empty, any will do
  std::optional<EnsembleId> or_successor_of = {};

  // `replaced` is what ensemble `id` has replaced by a rescue or a restore.
  bool Accepts(EnsembleId id, const std::vector<EnsembleId>& replaced) const;
};

// Returns an accepted ensemble that has a quorum without the caller, or none.
using AskPeers = std::function<EnsembleId(const std::set<std::string>& peers,
                                          const Question& question)>;

struct StartPlan {
  StartStep step = StartStep::kOpen;
  Question question = {};   // for the two steps that ask
  bool lifts_stop = false;  // for the three steps that open

  // The flags, completed by the known members and the ensemble to join.
  consensus::Options options = {};
  // Whether --rejoin still applies. If it did after the peers' refusal, the
  // member would restart in a loop.
  bool may_rejoin = false;
  // These two are as in Restart.
  int new_ids = 0;
  bool has_seen_quorum = false;
};

StartPlan PlanStart(const StartFacts& facts);

// Returns the addresses to ask.
std::set<std::string> PeersOf(const StartFacts& facts);

std::vector<std::string> AddressesOf(const consensus::Configuration& members);

// Whether the options say how an empty member gets an ensemble.
bool CanFoundOrJoin(const consensus::Options& options);

bool HasLostWrites(const consensus::HardState& state);

consensus::HardState WithoutStop(consensus::HardState state);

// Returns the id for kFormat when --id is not given: that of the founder at
// this member's address, or else a random one with which to join. None if the
// member neither founds nor joins.
MemberId ChooseMemberId(const consensus::Options& core, uint64_t random_bits);

// Returns the id for kTakeNewId.
MemberId ChooseNewId(const StartFacts& facts, uint64_t random_bits);

}  // namespace quorate::start

#endif  // QUORATE_COORD_START_PLAN_START_PLAN_H_
