#!/bin/bash
# Checks the model of the core protocol with Spin; see README.md.
# Usage: core_test.sh MODEL [large]

set -euo pipefail

model=$(realpath -- "$1")
# shellcheck source=tests/model/spin.sh
source tests/model/spin.sh

# bounds OPTIMISATION DEFINITION...
bounds() {
  echo "bounds: ${*:2}"
  compile "${model}" "$@"
}

# needs DEFENCE...: without any one of them, some outcome is broken.
needs() {
  local defence without
  for defence in "$@"; do
    without=$(number "${model}" "${defence}")
    WITHOUT="${without}" violates "a fault without ${defence}" -E \
      "-m${depth:-10000}"
  done
}

unset WITHOUT
if [[ "${2:-}" == large ]]; then
  for large in "-DN=5 -DEPOCHS=1 -DWRITES=2" "-DEPOCHS=3 -DWRITES=2" \
    "-DN=4 -DOLD=7 -DNEW=14 -DWRITES=0" "-DN=4 -DOLD=7 -DNEW=15"; do
    read -r -a definitions <<< "${large}"
    bounds -O2 "${definitions[@]}"
    holds -E -w26
  done
  exit
fi

bounds -O0 -DEPOCHS=2
needs SYNC_BEFORE_ACK SYNC_BEFORE_VOTE SYNC_BEFORE_OWN_COUNT VOTE_ONCE \
  RANK_IN_VOTE OFFER_COUNTS_OWN_SYNC TAKE_OFFER_WHEN_SYNCED READ_CONFIRMATION \
  READ_AFTER_OWN_COMMIT READ_AFTER_OFFERS READ_NEEDS_FRESH_REPORT

bounds -O2 -DEPOCHS=3
holds -E
needs OWN_EPOCH_COMMIT FORGET_OFFER
# A search among the short runs finds this fault much sooner.
depth=90 needs OFFER_AFTER_NEWLEADER

bounds -O0 -DN=5 -DEPOCHS=1
holds -E
needs OFFER_COUNTS_SYNCED

# Three voters shrink to one.
bounds -O2 -DNEW=1
holds -E
needs JOINT BOTH_IN_ELECTION BOTH_IN_COMMIT BOTH_IN_READS \
  OFFER_AFTER_CONFIGURATION READ_SHOWS_REMOVED

# A learner is promoted.
bounds -O2 -DN=4 -DOLD=7 -DNEW=15 -DWRITES=0
holds -E
needs LEARNERS_WAIT CHANGE_AFTER_NEWLEADER

# A learner replaces the leader.
bounds -O0 -DN=4 -DOLD=7 -DNEW=14 -DEPOCHS=1 -DWRITES=0
holds -E
needs REMOVED_CAMPAIGNS
