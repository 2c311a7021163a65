#!/bin/bash
# A topic gets no fewer replicas just because known brokers are down.
# Usage: replica_count_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
export QUORATE_BROKERD="${PWD}/$3" QUORATE_DIR="${SCRATCH}/cluster"
unset QUORATE_BROKERS

has_registered() { [[ "$(quorate ls /broker/ids | xargs)" == "$1" ]]; }

cluster_up "${QUORATE_DIR}" --members 1 --brokers 2 \
  --brokerd-flag --session-timeout-ms=4000 > /dev/null
await 0 "" controller show
said=$(quorate topic create two 2>&1)
[[ "${said}" == *"2 replicas each"* && "${said}" != *warning* ]] ||
  fail "with all brokers of a local cluster: ${said}"
first=$(quorate broker list --json | json_field address | head --lines=1)
said=$(quorate topic create named --brokers "${first}" 2>&1)
[[ "${said}" != *warning* ]] || fail "with one of them named: ${said}"
expect 0 "" topic delete named
quorate cluster up --brokers 3 > /dev/null
quorate cluster kill broker-2 > /dev/null
quorate cluster kill broker-3 > /dev/null
within 60 has_registered 1
await 0 "1 replica each" topic create chosen --replication-factor 1

echo "the local cluster or a replica shows that a broker exists"
expect 1 "factor of 3*--replication-factor" topic create few --json --timeout 2s
expect 1 "factor of 2*--replication-factor" topic create few --brokers "${first}" --timeout 2s
expect 1 TopicExists topic create two

echo "outside a local cluster, more brokers may be about to start"
expect 0 "" topic delete two
QUORATE_DIR="" expect 0 '{"warning":"*1 instead of 3 replicas' topic create lone --json \
  --brokers "${first}"
expect 0 "warning: *1 instead of 3 replicas" topic create found --endpoints "$(address_of 1)"

echo "it waits for them"
quorate topic create all --timeout 2m &> "${SCRATCH}/created" &
creator=$!
await_text "${SCRATCH}/created" "waiting for the brokers that are down"
quorate cluster restart broker-3 > /dev/null
quorate cluster restart broker-2 > /dev/null
wait "${creator}" || fail "the topic was not created: $(< "${SCRATCH}/created")"
expect 0 '"replication_factor":3' topic describe all --json
report
