#!/bin/bash
# Reprovisions three brokers under a running producer, as docs/broker.md says,
# and finds every message once. Slow links make each copy take seconds.
# Usage: maintenance_test.sh QUORATE COORDD BROKERD SLOW_LINK

# In its own network, no other process can take a stopped broker's ports.
[[ -n "${HAS_OWN_NETWORK:-}" ]] ||
  HAS_OWN_NETWORK=1 exec unshare --map-root-user --net "$0" "$@"

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
brokerd="${PWD}/$3"
slow_link="${PWD}/$4"
cd -- "${SCRATCH}"
unset QUORATE_BROKERS
PATH="${PATH}:/usr/sbin" ip link set lo up
pids=()

# readiness ID
readiness() { curl --silent --fail --noproxy '*' "127.0.0.1:772$1/readyz"; }
# provision ID: starts the broker on an empty disk, and waits for /readyz.
provision() {
  local flags=(--dir "broker-$1" --endpoints "${QUORATE_ENDPOINTS}")
  rm -rf "broker-$1"
  "${brokerd}" --format --bootstrap --ensemble "$(ensemble_id)" --id "$1" "${flags[@]}" > /dev/null
  "${brokerd}" "${flags[@]}" --listen "127.0.0.1:770$1" \
    --advertise "127.0.0.1:771$1" --metrics "127.0.0.1:772$1" 2> "$1.log" &
  pids[$1]=$!
  started_pids+=($!)
  for _ in {1..2400}; do
    if readiness "$1" > /dev/null; then return; fi
    sleep 0.05
  done
  fail "broker $1 is not ready: $(tail --lines=20 "$1.log")"
}
# stop_broker ID
stop_broker() {
  kill "${pids[$1]}"
  reap "${pids[$1]}"
}

cluster_up cluster --members 1 --base-port 7600 > /dev/null
export QUORATE_ENDPOINTS=127.0.0.1:7600
for id in 1 2 3; do
  /usr/bin/python3 "${slow_link}" "771${id}" "770${id}" &
  started_pids+=($!)
  provision "${id}"
done
await 0 created topic create orders --replication-factor 3
seq --format=%01000g 3000 > sent
expect 0 "3000 of 3000" produce orders --file sent

# --- Each broker gets an empty disk ---------------------------------------------
touch producing
for ((number = 1; ; ++number)); do
  [[ -e producing ]] || break
  echo "later ${number}"
  sleep 0.02
done | tee --append sent | "${QUORATE}" produce orders --delivery-timeout 1m &
producer=$!
started_pids+=("${producer}")
for id in 1 2 3; do
  stop_broker "${id}"
  provision "${id}"
done
rm producing
wait "${producer}" || fail "the producer has lost messages"
quorate consume orders --until-end --timeout 30s > received || true
cmp sent received || fail "read $(wc --lines < received) of $(wc --lines < sent) messages"
report
for id in 1 2 3; do await_text "${id}.log" 'msg="caught up"'; done

# --- A wait for a move names a dead broker, and ends with the move ---------------
expect 0 created topic create single --replication-factor 1
expect 0 moved topic reassign single --replicas 1
stop_broker 1
await 0 "not registered" broker list
quorate topic reassign single --from 1 --to 2 2> waiting &
waiting=$!
await_text waiting "broker 1 is down"
expect 2 "reassign single --partition 0 --from 2 --to 3" \
  topic reassign single --from 1 --to 3
expect 0 "moving 1" topic reassign single --partition 0 --from 2 --to 3 --no-wait
await_exit "${waiting}"
equal 1 "${exit_code}" "the exit code of the first command"
await_text waiting "another command has reassigned partition 0"

# --- The loss of the only copy holds no broker back, but is not hidden -----------
provision 1
[[ "$(readiness 1)" == "ok; 1 partition has no leader"* ]] || fail "$(readiness 1)"
await 0 '"broker":1,*"replicas":2,"in_sync":1,*"broker":2' broker list --json
report
