#!/bin/bash
# Rule 17: no command takes the last spare voter by removing one that is up,
# unless the operator allows it.
# Usage: fewer_voters_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
cd "${SCRATCH}"

# A stopped voter counts as up for three seconds, so the commands have to find
# out that it is not.
start() {
  export QUORATE_DIR="${SCRATCH}/$1"
  cluster_up "${QUORATE_DIR}" --members 3 --coordd-flag --limit=contact_ms=3000 \
    --coordd-flag --limit=stabilisation_ms=1000 > /dev/null
  leader=$(quorate member list --json | json_field leader_id)
  follower=$((leader % 3 + 1))
  await 0 ACCEPTED member plan --remove "${follower}" --allow-fewer
}

# declare_without ID: writes a file that declares the two other members.
declare_without() {
  local id members=()
  for id in 1 2 3; do
    ((id == $1)) || members+=("{\"address\": \"$(address_of "${id}")\", \"role\": \"voter\"}")
  done
  echo "{\"format\": 1, \"members\": [${members[0]}, ${members[1]}]}" > two.json
}

echo "every command refuses, and changes nothing"
start refusing
declare_without "${follower}"
refusal="rule 17*2 of 3 voters, so one crash would stop*--allow-fewer"
expect 4 "${refusal}" member remove "${follower}" --retry-for 1m
expect 4 "${refusal}" member remove "${leader}"
expect 4 "${refusal}" member change --remove "${follower}"
expect 4 "${refusal}" member plan --remove "${follower}"
expect 4 "${refusal}" cluster apply two.json --dry-run
expect 4 "${refusal}" cluster apply two.json
expect 4 "1 of 3 voters*one lost disk" member remove 2 3
expect 0 "v1 {1 2 3}" member list

echo "the option does not override min_voters"
expect 0 "done" member limits --set min_voters=3 --retry-for 1m
expect 4 "3 is the minimum" member remove "${follower}" --allow-fewer
expect 4 "at least 3 (min_voters)" cluster apply two.json --allow-fewer
expect 0 "done" member limits --set min_voters=1 --retry-for 1m

echo "the option leaves two voters, and the step to one needs none"
expect 0 "only two voters*as declared" cluster apply two.json --allow-fewer
expect 0 "only one voter*done" member remove "${leader}" --retry-for 1m

echo "a voter that was stopped a moment ago needs no option"
start removing
foreign=$(address_of "${leader}")
quorate cluster kill "${follower}" > /dev/null
expect 0 "done" member remove "${follower}" --retry-for 1m
start applying
declare_without "${follower}"
quorate cluster kill "${follower}" > /dev/null
expect 0 "as declared" cluster apply two.json

echo "beside a dead voter, no command takes the last spare one"
export QUORATE_DIR="${SCRATCH}/five"
cluster_up "${QUORATE_DIR}" --members 5 --coordd-flag --limit=contact_ms=1500 \
  --coordd-flag --limit=stabilisation_ms=1000 > /dev/null
await 0 "" member transfer 1
quorate cluster kill 2 > /dev/null
refusal="rule 17*voter 2 is down*start, replace or remove it first"
await 4 "${refusal}" member plan --remove 5
expect 4 "${refusal}" member remove 4 5
await 0 "warning: this leaves no spare voter*ACCEPTED" member plan --remove 5 --allow-fewer
expect 0 "as declared" cluster shrink 3
expect 0 " {1 3 4} removed" member list

echo "can-stop does not answer for another ensemble's member of the same id"
await 0 safe member can-stop "$(address_of 3)"
expect 4 "rule 1 *belongs to ensemble" member can-stop "${foreign}"

echo "the ensemble that has shrunk survives a crash"
quorate cluster kill 4 > /dev/null
await 0 "" put /after crash
report
