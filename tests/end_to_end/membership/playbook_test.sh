#!/bin/bash
# A playbook reimages three machines in turn and then replaces them all, with
# `cluster apply` as its only gate, while a client writes. Then an operator
# changes single members while others are down, heal or leave.
# Usage: playbook_test.sh QUORATE COORDD STEADY_WRITER

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
# shellcheck source=tests/end_to_end/provision.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../provision.sh"

export QUORATE_DIR="${SCRATCH}/ensemble"
fast_cluster_up "${QUORATE_DIR}" --members 3 > /dev/null
file="${SCRATCH}/declaration.json"

reimage() {
  quorate cluster kill "$1" > /dev/null
  rm --recursive "${QUORATE_DIR}/member-$1/data"
  quorate cluster restart "$1" > /dev/null
}
# own MACHINE KEY: prints a field of the machine's own status.
own() { quorate status --json --endpoints "$(address_of "$1")" | json_field "$2"; }

echo "three machines are reimaged in turn, and then replaced"
quorate cluster export > "${file}"
start_writer "$(for id in 1 2 3; do address_of "${id}"; done | paste -sd,)"
for id in 1 2 3; do
  reimage "${id}"
  expect 0 "as declared" cluster apply "${file}" --patience 2m
  [[ "$(own "${id}" role)" =~ leader|follower|candidate ]] || fail "machine ${id} does not vote"
done
expect 0 "was made already" member replace "$(own 3 member_id)"
expect 0 "by 4" cluster replace 2
for id in 5 6; do quorate cluster add > /dev/null; done
declare_voters 4 5 6 > "${file}"
expect 0 "must be stopped*as declared" cluster apply "${file}"
stop_writer "reimaged and replaced"

echo "a learner is replaced by a learner"
for id in 7 8; do quorate cluster add > /dev/null; done
expect 0 "{4 5 6} learners {8}" member replace 7 --by 8
expect 0 "was made already" member replace 7 --by 8

echo "a dead voter is named, and --retry-for outlasts its restart"
quorate cluster kill 6 > /dev/null
await 4 "voter 6 is down*member replace 6 --by 8" member plan --promote 8
expect 3 "voter 6 at * does not answer" cluster apply "${file}" --patience 1s
quorate member promote 8 --retry-for 2m > "${SCRATCH}/promoted" 2>&1 &
promoting=$!
await_text "${SCRATCH}/promoted" "voter 6 is down"
quorate cluster restart 6 > /dev/null
wait "${promoting}" || fail "member promote: $(< "${SCRATCH}/promoted")"
expect 1 "already a voter; nothing is left to do" member promote 8

echo "a member is removed through its own address"
for id in 8 6; do
  expect 0 "done" member remove "${id}" --allow-fewer --retry-for 2m --endpoints "$(address_of "${id}")"
  await 0 "" member transfer "$((id - 2))"
done
await 1 "already removed; nothing is left to do" member remove 6

echo "a waiting promotion succeeds if the leader makes it first"
expect 0 "" member limits --set auto_promote=true --set stabilisation_ms=1h --retry-for 2m
quorate cluster add > /dev/null
quorate member promote 9 --retry-for 2m > "${SCRATCH}/overtaken" 2>&1 &
promoting=$!
await_text "${SCRATCH}/overtaken" "refused by rule"
expect 0 "" member limits --set stabilisation_ms=1s --retry-for 2m
wait "${promoting}" || fail "member promote: $(< "${SCRATCH}/overtaken")"
report
