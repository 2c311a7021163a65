// Decides, from one round of answers, what `quorate init` does next. Pure.

#ifndef QUORATE_TOOLS_HEALTH_INIT_DECISION_H_
#define QUORATE_TOOLS_HEALTH_INIT_DECISION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/health/statuses.h"

namespace quorate::tools {

struct InitAnswer {
  std::string endpoint;
  StatusAnswer status;
  // It has neither answered nor refused the connection.
  bool is_silent = false;
  // It has not answered, but a serving member names it as a member.
  bool is_member = false;
};

struct InitFacts {
  // One for each endpoint, and for each running member behind a name.
  std::vector<InitAnswer> answers;
  std::string pinned_ensemble;  // empty if there is no pin
  // The manifest hash of an order of this run that a founder may have accepted.
  std::optional<uint64_t> ordered;
};

struct InitDecision {
  enum class Action : uint8_t {
    kSucceed,
    kOrder,
    kWait,
    // A founding by another run looks like this for a moment.
    kRefuseIfItLasts,
    kRefuse,
  };
  Action action = Action::kWait;
  // Why the command has not succeeded: its error, if it ends now.
  absl::Status problem;
  // One of the answers: the founder to order, or a member that serves.
  const InitAnswer* chosen = nullptr;
};

// Never refuses after an order, because that may have created an ensemble.
InitDecision DecideInit(const InitFacts& facts);

// Returns what follows if an order fails with `error`.
InitDecision DecideAfterFailedOrder(const InitFacts& facts,
                                    const absl::Status& error);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_HEALTH_INIT_DECISION_H_
