// Restart: why a member is started again within one process.

#ifndef QUORATE_COORD_SERVER_RESTART_H_
#define QUORATE_COORD_SERVER_RESTART_H_

#include <cstdint>
#include <string>
#include <vector>

#include "coord/base/ids.h"

namespace quorate::server {

struct Restart {
  enum class Step : uint8_t {
    kNone,    // the first start
    kImport,  // it founds the ensemble from ZooKeeper's files first
    kResume,  // an operator has lifted its stop
    kJoinUnderNewId,
  };

  Step step = Step::kNone;
  // How many ids it has taken in a row without being admitted.
  int new_ids = 0;
  // The seeds of the flags, and the members that it has learnt of since.
  std::vector<std::string> seeds = {};
  // The ensemble that a new id is for, if it knows one.
  EnsembleId ensemble = {};
  // See ordered_start.h.
  bool has_seen_quorum = false;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_RESTART_H_
