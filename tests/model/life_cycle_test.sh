#!/bin/bash
# Checks the models of the life cycle with Spin; see README.md.
# Usage: life_cycle_test.sh LIFE_CYCLE_MODEL HISTORIES_MODEL

set -euo pipefail

life_cycle=$(realpath -- "$1")
histories=$(realpath -- "$2")
# shellcheck source=tests/model/spin.sh
source tests/model/spin.sh

# finds VARIANT OUTCOME_OR_SAMPLE
finds() {
  local variant only
  variant=$(number "${life_cycle}" "$1")
  only=$(number "${life_cycle}" "$2")
  VARIANT="${variant}" ONLY="${only}" violates "$2 in variant $1" -m10000
}

compile "${life_cycle}" -O1
VARIANT=0 ONLY=0 holds -m10000
for sample in SECOND_FOUNDING_STOPS SERVING_RESTORE_STOPS BOTH_SERVE_APART; do
  finds 0 "${sample}"
done

for sample in EMPTY_STOPS_REAL RETIRED_STOPS_PRODUCTION RESTORE_STOPS_MAJORITY \
  RESTORES_SERVE_IN_SILENCE; do
  finds RELEASE_0_4 "${sample}"
done
for sample in RESTORE_STOPS_MAJORITY NEWER_SUCCESSOR_STOPS_PARENT \
  STAGING_JOINS_PRODUCTION PRODUCTION_JOINS_DRILL; do
  finds RELEASE_0_5 "${sample}"
done
for variant in SECOND_WINS ONE_VOTER FOUNDERS ADDRESS DURATION RESET WITNESS \
  QUORUM CHECK LISTEN ANCESTORS NEW_ID LONGER; do
  finds "${variant}" 1
done
for variant in ALERT LINEAGE ASKING ASKING_ON; do finds "${variant}" 2; done
for variant in SWAP RELEASE_0_4; do finds "${variant}" 3; done
for variant in UNRELATED NO_DRILL OWN_LIST OWN_ADDRESS; do
  finds "${variant}" 4
done
for variant in SUCCESSOR SIBLINGS; do finds "${variant}" 5; done

compile "${histories}" -O1
holds -E -m200
for pair in STORED:6 STAMPS:6 REMOVED:7 ADDRESS:7; do
  compile "${histories}" -O0 "-DWITHOUT=${pair%:*}" "-DONLY=${pair#*:}"
  violates "${pair#*:} without ${pair%:*}" -E -m200
done
