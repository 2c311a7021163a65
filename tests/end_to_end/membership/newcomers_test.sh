#!/bin/bash
# Makes GitHub's mistake on a local cluster, and checks that the commands and
# the logs agree about the newcomers, their joint steps and their removal.
# Usage: newcomers_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_DIR="${SCRATCH}/ensemble"
flags=()
for limit in stabilisation_ms=1000 promotion_distance_ms=1000 contact_ms=2000 \
  max_fsync_ms=20000; do
  flags+=(--coordd-flag "--limit=${limit}")
done
cluster_up "${QUORATE_DIR}" --members 1 "${flags[@]}" > /dev/null
log_of() { echo "${QUORATE_DIR}/member-$1/log"; }
ports() { quorate cluster connect-string | tr , '\n' | wc --lines; }
rules="rule 2), and a new ensemble needs every member on the list"

echo "too many newcomers are refused before any starts"
expect 4 "rule 16 (bounded joining): there would be 5 learners" cluster add --count 5 --list-all
equal 1 "$(quorate cluster status --json | wc --lines)" "members"

echo "without the old member, the newcomers wait, and join once it is back"
expect 0 '"done":"killed"' cluster kill 1 --json
expect 3 "are a majority*wait and have no leader*${rules}" \
  cluster add --count 2 --list-all --timeout 2s
await_text "$(log_of 2)" "${rules}"
equal 1 "$(ports)" "ports while the newcomers wait"
# A newcomer that has not been admitted yet can restart with --join.
expect 0 "started" cluster restart 3
expect 0 "serving at" cluster up
await 0 "{1} learners {2 3}" member list

echo "beside a leader, they are admitted"
expect 0 '"members":?{"member":4,*learners {2 3 4}' \
  cluster add --list-all --json
await_text "$(log_of 4)" "admitted to the ensemble"
! grep --quiet -e 'correct --join' -e 'asked=""' "$(log_of 4)" || fail "wrong advice in $(log_of 4)"
await 0 '"role":"learner"' status --json --endpoints "$(address_of 4)"
equal 2 "$(ports)" "ports without those of the listed learners 2 and 4"

echo "each change of voters shows its own joint step"
expect 0 '"step":"promote 2",*"joint":{"version":*,"voters":?1,2?,"outgoing_voters":?1?}' \
  cluster grow 2 --json
expect 0 "needed 2 of the old {1 2} and 2 of the new {1 2 3}?done: promote 3" cluster grow 3
result=$(quorate member promote 4 --retry-for 2m --change-id c0ffee 2> "${SCRATCH}/errors")
[[ "${result}" == "done: v"*"{1 2 3 4} (change 0000000000c0ffee)" ]] || fail "promote printed: ${result}"
await_text "${SCRATCH}/errors" "needed 2 of the old {1 2 3} and 3 of the new {1 2 3 4}"
for id in 1 2 3 4; do await_text "$(log_of "${id}")" "joint from {1 2 3} to {1 2 3 4}"; done
grep --quiet 'msg="audit".*change_id: 12648430.*change_id="0000000000c0ffee"' \
  "${QUORATE_DIR}"/member-*/log || fail "no audit line has both forms of the id"

echo "a killed leader has a successor, and is shown as removed once it is"
killed=$(quorate cluster kill leader --json)
old=$(json_field member <<< "${killed}")
[[ "$(json_field successor <<< "${killed}")" == [1-4] && "${killed}" != *"\"successor\":${old}"* ]] ||
  fail "kill printed: ${killed}"
equal 4 "$(ports)" "ports with a stopped member"
expect 0 '"joint":{"version":*"outgoing_voters":?1,2,3,4?}' member remove "${old}" --retry-for 2m --json
expect 0 "permanently removed: ${old}" cluster status
equal 3 "$(ports)" "ports after the removal"

echo "a removed learner has no joint step, and its own data shows the removal"
expect 0 "started {5} with empty disks and a list of all 4 members" cluster add --list-all
pid=$(pid_of 5)
result=$(quorate member remove 5 --retry-for 2m 2>&1)
[[ "${result}" == *done:* && "${result}" != *joint* ]] || fail "remove printed: ${result}"
await_end "${pid}"
quorate cluster down > /dev/null
expect 0 "permanently removed: ${old}, 5" cluster status

echo "the leader stays, although two other voters could replace it"
export QUORATE_DIR="${SCRATCH}/three"
cluster_up "${QUORATE_DIR}" --members 3 --coordd-flag --limit=max_learners=3 > /dev/null
leader=$(quorate member list --json | json_field leader_id)
expect 0 "\"leader_id\":${leader},\"same_leader\":true" cluster add --count 3 --list-all --json

echo "running learners make no quorum, and up does not print their ports"
expect 0 "killed" cluster kill "$((leader % 3 + 1))"
expect 0 '"done":"killed"}' cluster kill leader --json
equal 3 "$(ports)" "ports of the voters"
hosts=$(quorate cluster connect-string)
expect 0 "clients connect to ${hosts}?serving at" cluster up

echo "stopped learners do not prevent an election"
for id in 4 5 6; do expect 0 "killed" cluster kill "${id}"; done
expect 0 "is leader now" cluster kill leader

echo "no command waits for a newcomer that rule 16 holds back"
quorate cluster down > /dev/null
expect 3 "wait and have no leader" cluster add --list-all --timeout 1s
for _ in "with the others" "alone"; do
  expect 0 "killed" cluster kill 7
  expect 0 "warning: member 7 waits*rule 16*serving at" cluster up
done
equal 6 "$(ports)" "ports without that of member 7"
expect 0 '"settled":true' cluster heal --json
quorate cluster down > /dev/null

echo "a member that missed its removal, and knows no living member, troubles no command"
export QUORATE_DIR="${SCRATCH}/replaced"
cluster_up "${QUORATE_DIR}" --members 1 "${flags[@]}" > /dev/null
expect 1 "needs another voter" member transfer
expect 0 "member 2" cluster add
expect 0 "killed" cluster kill 2
expect 0 "done" member remove 2 --retry-for 2m
expect 0 "member 3" cluster add
pid=$(pid_of 1)
expect 0 "done" member promote 3 --retry-for 2m
expect 0 "done" member remove 1 --retry-for 2m
await_end "${pid}"
await 0 "healthy" health
expect 1 "permanently removed" member promote 2
expect 2 "permanently removed" member replace 3 --by 2
equal 3 "$(quorate status --json | json_field member_id)" "members that answer"
equal 1 "$(quorate status --json | wc --lines)" "rows of status"
expect 0 "" snapshot take
[[ "$(quorate member resume 2>&1)" != *"did not answer"* ]] || fail "resume asked a removed member"
for id in 1 2; do expect 5 "permanently removed*cluster add" cluster restart "${id}"; done
expect 0 '"members":?3?,"leader":3,"settled":true' cluster heal --json
quorate cluster down > /dev/null
expect 0 "member 1 was removed*member 2 was removed*cluster add*serving at" cluster up
equal 1 "$(running_pids "${QUORATE_DIR}" | wc --lines)" "processes"
expect 0 "permanently removed: 1, 2" cluster status
report
