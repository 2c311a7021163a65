#!/bin/bash
# A broker warns when its --endpoints no longer name a voter.
# Usage: stale_endpoints_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_BROKERD="${PWD}/$3" QUORATE_DIR="${SCRATCH}/ensemble"
cluster_up "${QUORATE_DIR}" --members 1 --brokers 1 \
  --coordd-flag --limit=stabilisation_ms=1000 \
  --coordd-flag --limit=promotion_distance_ms=1000 > /dev/null
log="${QUORATE_DIR}/broker-1/log"
warning="--endpoints no longer names a voter"

# Broker 2 knows the member by an alias.
old=$(address_of 1)
flags=(--dir "${SCRATCH}/aliased" --endpoints "localhost:${old##*:}")
"${QUORATE_BROKERD}" --format --id 2 "${flags[@]}" > /dev/null
free_address
"${QUORATE_BROKERD}" "${flags[@]}" --listen "${address}" \
  2> "${SCRATCH}/aliased.log" &
aliased=$!
started_pids+=("${aliased}")
await_text "${SCRATCH}/aliased.log" 'msg="ready"'

expect 0 "member 2 runs" cluster add
new=$(address_of 2)
expect 0 "" member promote 2 --retry-for 60s
if grep -- "${warning}" "${log}"; then fail "a warning while 1 votes"; fi
expect 0 "" member remove 1 --retry-for 60s
await_text "${log}" "${warning}\" voters=\"${new}\""

# This needs both brokers, so both have followed the change.
await 0 "" topic create both --replication-factor 2
kill -TERM "${aliased}"
await_exit "${aliased}"
equal 1 "$(grep --count -- "${warning}" "${log}")" "number of warnings"
if grep -- "${warning}" "${SCRATCH}/aliased.log"; then
  fail "a warning for an alias"
fi
report
