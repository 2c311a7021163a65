#!/bin/bash
# A crashed broker that returns at a new address outlasts its old session.
# Usage: moved_broker_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

BROKERD="${PWD}/$3"
export QUORATE_DIR="${SCRATCH}/ensemble"
# The broker asks for sessions of two seconds, and gets ten.
cluster_up "${QUORATE_DIR}" --coordd-flag --min-session-ms=10000 > /dev/null
cd "${SCRATCH}"
flags=(--dir broker --endpoints "$(address_of 1),$(address_of 2),$(address_of 3)")
"${BROKERD}" --format --bootstrap --ensemble "$(ensemble_id)" --id 1 "${flags[@]}" > /dev/null

start_at_new_address() {
  free_address
  : > broker.log
  "${BROKERD}" "${flags[@]}" --session-timeout-ms 2000 --listen "${address}" \
    2>> broker.log &
  broker=$!
  started_pids+=("${broker}")
}
has_settled() { grep 'msg="ready"' broker.log || ! kill -0 "${broker}"; }

start_at_new_address
await_text broker.log 'msg="ready"'
kill -KILL "${broker}"
await_exit "${broker}"
start_at_new_address

# Each new leader renews the old session, which so lasts for more than the 23
# seconds that the broker waits under one leader.
end=$((SECONDS + 20))
while ((SECONDS < end)); do
  sleep 4
  await 0 "" member transfer
done
within 120 has_settled
expect 0 "${address}" get /broker/ids/1
kill -0 "${broker}" || fail "the broker has given up: $(tail --lines=1 broker.log)"
report
