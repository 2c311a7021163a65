#!/bin/bash
# Machines are replaced and started as ZooKeeper's operators do it, who go on
# when `ruok` or `srvr` passes. Then every address changes at once.
# Usage: readiness_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"
use_own_names

host=([1]=1 2 3 4)  # the last number of each machine's address
name=m
publish() {
  local i
  for i in "${!host[@]}"; do echo "127.0.0.${host[i]} ${name}${i}"; done > hosts
}
# list MACHINE...
list() {
  local i
  founders=$(for i in "$@"; do echo "${i}=${name}${i}:7400"; done | paste -sd,)
  QUORATE_ENDPOINTS=$(for i in "$@"; do echo "${name}${i}:7400"; done | paste -sd,)
  export QUORATE_ENDPOINTS
}
start() {
  local i at
  for i in "$@"; do
    at=127.0.0.${host[i]}
    start_coordd "m${i}" --id "${i}" --listen "${at}:7400" \
      --advertise "${name}${i}:7400" --zookeeper-listen "${at}:2181" \
      --metrics "${at}:7401" --founders "${founders}" "${QUICK_LIMITS[@]}"
    pid[i]=$!
  done
}
await_vote() { await_output "Mode: " word "${host[$1]}" srvr; }
start_in_order() {
  local i
  for i in "$@"; do
    start "${i}"
    await_output imok word "${host[i]}" ruok
  done
}

publish
list 1 2 3
start_in_order 1 2 3
await 0 "" put /orders precious
for i in 1 2 3; do await_vote "${i}"; done

echo "an ordered start goes on although the second machine has lost its disk"
stop 1 2 3
rm --recursive m2
start_in_order 1 2 3
await_vote 2

echo "commands name the id that the machine has taken"
new=$(quorate status --json --endpoints m2:7400 | json_field member_id)
await 0 "removed {2}" member list
for command in "can-stop 2" "transfer 2" "update 2 m9:7400" "remove 2"; do
  read -ra words <<< "${command}"
  [[ "$(quorate member "${words[@]}" 2>&1)" == *"is now member ${new}"* ]] ||
    fail "member ${command} does not name ${new}"
done

echo "a second replacement succeeds only once the machine votes again"
stop 2
rm --recursive m2
expect 2 "by is required" member replace 2 --retry-for 1s
quorate member replace 2 --retry-for 2m > replaced &
replacing=$!
start 2
wait "${replacing}" || fail "member replace gave up"
grep --quiet "removed {2 ${new}}" replaced ||
  fail "member ${new} was not replaced: $(< replaced)"
await_vote 2

echo "an empty machine whose name still leads elsewhere does not say imok"
stop 3
rm --recursive m3
host[3]=13
start 3
await_output "not currently serving" word 13 ruok
await_text m3.log publishNotReadyAddresses

echo "neither does it when a neighbour then reboots"
stop 1
for _ in {1..30}; do
  [[ "$(word 13 ruok)" != imok ]] || fail "imok before the machine votes"
  sleep 0.2
done
start 1
publish
await_vote 3

echo "a machine that is new in the list is not ready until it votes"
count_warnings() { quorate health 2>&1 | grep --count warning; }
await_output 0 count_warnings
stop 1
list 2 3 4
await 0 "quorate member replace 1 --by" health
[[ "$(quorate health 2> /dev/null)" == healthy:* ]] ||
  fail "the warning is on standard output"
start 4
for each in ruok srvr; do
  await_output "quorate member replace 1 --by 4" word 4 "${each}"
done
await_output "quorate member replace 1 --by 4" page 4 /readyz
expect 0 "done" member replace 1 --by 4
await_vote 4
equal imok "$(word 4 ruok)" ruok

echo "a staging founder at a dead voter's address stays out"
stop 4
mv m4 m4.away
start_coordd staging --id 4 --listen 127.0.0.4:7400 --advertise m4:7400 \
  --founders 4=m4:7400,5=m5:7400
pid[4]=$!
await_text staging.log "exists already"
equal 4 "$(quorate status --json --endpoints m4:7400 | json_field member_id)" \
  "the staging founder's id"
[[ "$(quorate member list)" != *learner* ]] || fail "production has a learner"
stop 4
mv m4.away m4
start 4
await_vote 4

echo "all addresses change at once"
await 0 "" put /orders newest --endpoints m4:7400
old=$(ensemble_id)
stop 2 3 4
name=n host=([2]=22 23 24)
publish
list 2 3 4
start 2 3 4
for i in 2 3 4; do await_text "m${i}.log" "if it has moved"; done
! grep empty m[234].log || fail "a log advises emptying a directory"
stop 2 3 4
newest=$(for i in 2 3 4; do
  echo "$(quorate rescue "m${i}" --dry-run --json | json_field last_zxid):${i}"
done | sort --field-separator=: --key=1,1n --key=2,2n | tail -n 1 | cut -d: -f3)
expect 0 "is now the only voter" rescue "m${newest}" --confirm "${old}"
start "${newest}"
at=n${newest}:7400
await 0 newest get /orders --endpoints "${at}"
id=$(quorate status --json --endpoints "${at}" | json_field member_id)
expect 0 "done" member update "${id}" "${at}" --endpoints "${at}"
for i in 2 3 4; do
  ((i != newest)) || continue
  mv "m${i}" "m${i}.old"
  start "${i}"
  await_output "quorate member promote" word "${host[i]}" srvr
  id=$(quorate status --json --endpoints "n${i}:7400" | json_field member_id)
  expect 0 "done" member promote "${id}" --retry-for 60s --endpoints "${at}"
  await_vote "${i}"
done
await 0 healthy health
report
