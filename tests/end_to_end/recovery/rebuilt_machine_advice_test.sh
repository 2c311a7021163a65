#!/bin/bash
# Logs and commands name the next step for machines that are rebuilt or
# corrected, and stay quiet where there is none.
# Usage: rebuilt_machine_advice_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"

export QUORATE_ENDPOINTS=127.0.0.1:7400,127.0.0.2:7400
WARNING="flags can create a second ensemble"

start() {
  start_coordd "m$1" --id "$1" --listen "127.0.0.$1:7400" "${@:2}"
  pid[$1]=$!
}
start_founder() {
  start 1 --founders 1=127.0.0.1:7400 "${QUICK_LIMITS[@]}" "$@"
  await 0 "" health
}
warnings_in() { grep --count "${WARNING}" "$1" || true; }

echo "a newcomer whose --advertise was corrected"
start_founder
start 2 --join 127.0.0.1:7400 --advertise 127.0.0.22:7400
await 0 "learners {2}" member list
stop 2
start 2 --join 127.0.0.1:7400
UPDATE="quorate member update 2 127.0.0.2:7400"
await_text m2.log "${UPDATE}"
expect 4 "quorate member update 2 HOST:PORT" member promote 2
expect 4 "${UPDATE}" member add 127.0.0.2:7400
expect 0 "done" member update 2 127.0.0.2:7400 --retry-for 60s

echo "a lone founder warns once other members vote, and only once"
await 0 "" ls / --endpoints 127.0.0.2:7400
equal 0 "$(warnings_in m1.log)" "warnings beside a learner"
expect 0 "done" member promote 2 --retry-for 60s
await_text m1.log "${WARNING}"
expect 0 "done" member limits --set max_learners=6 --retry-for 60s
stop 1
equal 1 "$(warnings_in m1.log)" "warnings of the founder"
equal 0 "$(warnings_in m2.log)" "warnings of the newcomer"
for row in "1 --await-init=false" "0 --await-init" "0 --join=127.0.0.2:7400"; do
  start_founder "${row#* }"
  stop 1
  equal "${row%% *}" "$(warnings_in m1.log)" "warnings with ${row#* }"
done

echo "a member warns once its --join names only former members"
OUTDATED="name no other current member"
start_founder
start 3 --join 127.0.0.2:7400
await 0 "" ls / --endpoints 127.0.0.3:7400
expect 0 "done" member remove 2 --retry-for 60s
await_text m3.log "${OUTDATED}"
stop 1 3
equal 1 "$(cat m[123].log | grep --count "${OUTDATED}")" "warnings of outdated flags"
await_end "${pid[2]}"

echo "the lone founder of a local cluster does not warn"
unset QUORATE_ENDPOINTS
export QUORATE_DIR=local
cluster_up local --members 1 \
  --coordd-flag=--limit={stabilisation_ms=1000,promotion_distance_ms=1000,max_fsync_ms=10000} > /dev/null
expect 0 "" cluster grow 3
equal 0 "$(warnings_in local/member-1/log)" "warnings in a local cluster"

echo "the cluster commands know a healed member's new id"
expect 0 "" cluster kill 3
rm --recursive local/member-3/data
expect 0 "" cluster restart 3
expect 0 "" member replace 3 --retry-for 60s
new=$(quorate status --json --endpoints "$(address_of 3)" | json_field member_id)
[[ "${new}" != 3 ]] || fail "member 3 has kept its id"
expect 0 $'\n'"3 *member 3 has the new id ${new} " cluster status
expect 0 "\"id\":3,*\"member_id\":${new}" cluster status --json
expect 0 "joining under a new id" cluster logs "${new}"
expect 0 "member 3 paused" cluster pause "${new}"
expect 0 "member 3 resumed" cluster resume 3
expect 0 "member 3 started" cluster restart "${new}"
expect 0 "" cluster replace "${new}"
expect 0 "joining under a new id" cluster logs "${new}"

report
