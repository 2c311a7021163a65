#!/bin/bash
# Machines are wiped and started with their first flags: no second ensemble
# serves, and they return as new members. In a network namespace of its own.
# Usage: reprovision_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"

issue_certificates
first=127.0.0.1:7400
others=127.0.0.2:7400,127.0.0.3:7400
export QUORATE_ENDPOINTS="${first},${others}"

# start ID FLAG...: the certificate names the first id of the machine.
start() {
  start_coordd "m$1" --id "$1" --listen "127.0.0.$1:7400" \
    --metrics "127.0.0.$1:7401" --tls-ca ca/ca.pem \
    --tls-cert "ca/member-$1.pem" --tls-key "ca/member-$1.key" "${@:2}"
  pid[$1]=$!
}
found() {
  start 1 --founders "1=${first}" "${QUICK_LIMITS[@]}" "$@"
}
id_at() { quorate status --json --endpoints "127.0.0.$1:7400" | json_field member_id; }

echo "founding by order"
found --await-init
await 0 "waiting for an operator*quorate init" status --endpoints "${first}"
expect 0 '"founded":true' init --json --endpoints "${first}"
expect 0 "exists already" init --endpoints "${first}"
quorate create /config precious --endpoints "${first}" > /dev/null
for id in 2 3; do
  start "${id}" --join "${QUORATE_ENDPOINTS}" --rejoin
  await_text "m${id}.log" "admitted to the ensemble"
  expect 0 "done" member promote "${id}" --retry-for 60s
done

echo "a founder that is cut off founds again, and gives way"
stop 1
rm --recursive m1
pause "${pid[2]}" "${pid[3]}"
found
await 0 "/astray" create /astray --endpoints "${first}"
kill -CONT "${pid[2]}" "${pid[3]}"
await_text m1.log "gave way to another ensemble"
stop 1
found
await 0 "stopped: this member gave way" status --endpoints "${first}"
curl --fail --silent --show-error --noproxy '*' --insecure --cert ca/operator-test.pem \
  --key ca/operator-test.key https://127.0.0.1:7401/metrics > metrics
await_text metrics 'quorate_role{role="stopped"} 1'
stop 1
grep --quiet --recursive /astray m1 || fail "the second ensemble's data is gone"

echo "a founder that the others reach returns as a learner"
rm --recursive m1
await 0 "precious" get /config --endpoints "${others}"
found --await-init
await_text m1.log "joining under a new id"
await 0 "precious" get /config --endpoints "${first}"
expect 2 "by is required" member replace 2
expect 0 "removed {1}" member replace 1
successor=$(id_at 1)
stop 1
found --await-init
await 0 "precious" get /config --endpoints "${first}"
equal "${successor}" "$(id_at 1)" "the id after a restart"

echo "no order founds beside an ensemble"
start_coordd stray --listen 127.0.0.4:7400 --founders 2=127.0.0.4:7400 \
  --await-init --tls-ca ca/ca.pem --tls-cert ca/member-2.pem \
  --tls-key ca/member-2.key --join "${first}"
await_text stray.log "rule=3"
expect 4 "rule 3*exists already" init --endpoints 127.0.0.4:7400
expect 4 "must not found another" init --endpoints "127.0.0.4:7400,${first}"

echo "a removed member rejoins"
expect 0 "done" member remove 3 --allow-fewer --retry-for 60s
await_text m3.log "joining under a new id"
await 0 "precious" get /config --endpoints 127.0.0.3:7400
expect 0 "learners {$(id_at 3)}" member list
compgen -G 'm3/removed-3-*/state' > /dev/null || fail "the old data is gone"

echo "after a rescue, an emptied machine with --join returns as the manual says"
old=$(ensemble_id)
stop 1 2 3
expect 0 "is now the only voter" rescue m1 --confirm "${old}"
found --await-init
mv m2 m2.old
start 2 --join "${first}"
await_text m2.log "start it with --rejoin"
await_exit "${pid[2]}"
start 2 --join "${first}" --rejoin
await 0 "precious" get /config --endpoints 127.0.0.2:7400
expect 0 "done" member promote "$(id_at 2)" --retry-for 60s --endpoints "${first}"
report
