#!/bin/bash
# The tour's function `address` must not take a process id for an address. A
# test cannot choose process ids, so it edits them in the real output.
# Usage: tour_address_test.sh QUORATE COORDD BROKERD TOUR

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
export QUORATE_BROKERD="${PWD}/$3"

eval "$(sed -n 's/^\$ \(address() .*\)/\1/p' "$4")"
export QUORATE_DIR="${SCRATCH}/ensemble"
cluster_up "${QUORATE_DIR}" --members 1 --brokers 1 > /dev/null
member=$(address_of 1)
broker=$(quorate cluster status --json | grep '"broker":1,' | json_field address)

quorate() {
  "${QUORATE}" "$@" |
    sed --regexp-extended "s/(running +|\"pid\":)[0-9]+/\1${pid}/"
}
for pid in 127 2127 12700 4127001; do
  expect 0 "broker-1  running  ${pid} " cluster status
  equal "${member}" "$(address "${QUORATE_DIR}" 1)" "the member with pid ${pid}"
  equal "${broker}" "$(address "${QUORATE_DIR}" broker-1)" "the broker with pid ${pid}"
done
report
