#!/bin/bash
# An operator edits the list, damages and reimages machines, restores a backup
# everywhere, and switches on a retired ensemble. The data stays served.
# Usage: operator_mistakes_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"

at=([1]=127.0.0.1:7400 127.0.0.2:7400 127.0.0.3:7400 127.0.0.4:7400)
export QUORATE_ENDPOINTS="${at[1]},${at[2]},${at[3]}"
list="1=${at[1]},2=${at[2]},3=${at[3]}"

# start_with MACHINE FLAG...
start_with() {
  start_coordd "m$1" --id "$1" --listen "${at[$1]}" \
    --zookeeper-listen "127.0.0.$1:2181" --metrics "127.0.0.$1:7401" "${@:2}"
  pid[$1]=$!
}
start() {
  local i
  for i in "$@"; do
    start_with "${i}" --await-init --founders "${list}" \
      "${QUICK_LIMITS[@]}"
  done
}
id_of_ensemble() { quorate status --json --endpoints "$1" | json_field ensemble_id; }

start 1 2 3
await 0 "" init
await 0 "" put /orders precious

echo "no check calls a reimaged machine done before it votes"
expect 0 "" member limits --set dead_ms=1h
stop 3
mv m3 unmounted
start 3
await_output "not voting yet in place of member 3" page 3 /readyz
for each in ruok srvr mntr; do
  await_output "not currently serving" word 3 "${each}"
done
await_output "not back yet" page 3 /commands/ruok
await 4 "one more loss would end the quorum" health
expect 0 "" member limits --set dead_ms=3s
await_output "Mode: follower" word 3 srvr
equal imok "$(word 3 ruok)" ruok

echo "its real disk returns after all, and the machine heals again"
stop 3
rm --recursive m3
mv unmounted m3
start 3
await_text m3.log "while its disk was away"
await_output "Mode: follower" word 3 srvr

echo "so does a damaged machine"
stop 2
for file in m2/log-*; do printf 'damage' | dd of="${file}" bs=1 seek=100 conv=notrunc status=none; done
start 2
await_text m2.log "set the damaged data aside"
await_output "Mode: follower" word 2 srvr
await 0 healthy health

echo "a reimaged machine with an outdated list heals if --join names a member"
stop 2
rm --recursive m2
start_with 2 --founders "2=${at[2]},8=127.0.0.8:7400" --join "${at[1]}"
await_output "Mode: follower" word 2 srvr

echo "a longer list stops no member, and its new machine joins as a learner"
short=${list}
list+=",4=${at[4]}"
start 4
await_text m4.log "quorate member promote 4"
stop 1
start 1
await_text m1.log "${at[4]} is listed but does not vote"
await 0 precious get /orders --endpoints "${at[1]}"
list=${short}

echo "an observer is not promoted automatically"
stop 4
start_with 4 --observer
await 0 precious get /orders --endpoints "${at[4]}"
expect 0 "" member limits --set auto_promote=true
await 0 "" member plan --promote 4
sleep 1
expect 0 "learners {4}" member list
stop 4
start_with 4
await_output "Mode: follower" word 4 srvr

echo "one backup that is restored on every machine gives one ensemble"
expect 0 "" snapshot save backup.snap
stop 1 2 3 4
rm --recursive m1 m2 m3 m4
for i in 1 2 3; do
  expect 0 "" snapshot restore backup.snap "m${i}" --id "${i}" --address "${at[i]}"
done
start 1 2 3
count() { quorate status --json 2> /dev/null | grep --count "\"role\":\"$1\""; }
await_output 2 count stopped
await_output 1 count leader
expect 0 "" member resume --rejoin --timeout 2m
for i in 1 2 3; do await 0 precious get /orders --endpoints "${at[i]}"; done
await 0 healthy health

echo "a retired ensemble that is switched on stops nothing, until a person decides"
stop 1 2 3
rm --recursive m1 m2 m3
list="1=${at[1]}"
start 1
await 0 "" init --endpoints "${at[1]}"
for i in 2 3; do
  start_with "${i}" --join "${at[1]}"
  await 0 "learners {${i}}" member list
  expect 0 "done" member promote "${i}" --retry-for 60s
done
trial=$(id_of_ensemble "${at[1]}")
stop 1 2 3
rm --recursive m1
start 1
await 0 "" init --endpoints "${at[1]}"
await 0 "" put /orders production --endpoints "${at[1]}"
for i in 2 3; do start_with "${i}"; done
for i in 1 2 3; do await 4 "quorate retire" health --endpoints "${at[i]}"; done
await_output 'quorate_conflict{kind="ensemble"} 1' page 1 /metrics
equal serving "$(page 1 /readyz)" /readyz
expect 4 "Nothing was stopped" retire "${trial}" --endpoints "${at[1]}"
expect 2 "first 8 characters" retire 1
expect 0 "members 2, 3 have stopped" retire "${trial:0:8}" --endpoints "${at[2]}"
await 0 healthy health --endpoints "${at[1]}"
expect 0 "" member resume --rejoin --timeout 2m
for i in 1 2 3; do await 0 production get /orders --endpoints "${at[i]}"; done

echo "a stray member that was down is retired after the others have rejoined"
stop 1 2 3
rm --recursive m1 m2 m3
start 1
await 0 "" init --endpoints "${at[1]}"
list="2=${at[2]},3=${at[3]},4=${at[4]}"
export QUORATE_ENDPOINTS="${at[2]},${at[3]},${at[4]}"
start 2 3 4
await 0 "" init
for i in 2 3 4; do await 0 healthy health --endpoints "${at[i]}"; done
stray=$(id_of_ensemble "${at[4]}")
stop 4
expect 0 "too few to serve*in place of --founders*--limit*to undo this" retire "${stray}"
stop 2 3
for i in 2 3; do
  start_with "${i}" --await-init --join "${at[1]}"
  await 0 stopped status --endpoints "${at[i]}"
done
expect 0 "" member resume --rejoin --timeout 2m
start_with 4 --await-init --join "${at[1]}"
await 0 "" status --endpoints "${at[4]}"
expect 0 "members 2, 3 no longer belong*may still serve*members 4 have stopped" retire "${stray}"
# Silence does not show that a voter has left.
stop 2 3
expect 3 "can still serve, because members 2, 3" retire "${stray}"
report
