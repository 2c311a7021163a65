#!/bin/bash
# The membership rules as an operator meets them: those that are seen while a
# quorum is away. A leader without one leads on for the election time-out, which
# is long here. Rules 7, 8, 9, 10, 15, 19.
# Usage: member_quorum_rules_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

dir="${SCRATCH}/ensemble"
cluster_up "${dir}" --members 3 --coordd-flag --election-ms=15000 \
  --wait 120s > /dev/null
export QUORATE_DIR="${dir}"
expect 0 "done: v" member limits --set contact_ms=5000 --set dead_ms=5000 \
  --set stabilisation_ms=1000 --set promotion_distance_ms=1000
expect 0 "unchanged" member limits --set dead_ms=5s
quorate cluster add > /dev/null # member 4
await 0 "ACCEPTED" member plan --promote 4

# Sets who leads and who follows, and their pids. From then on the leader is
# asked alone: a paused process answers nobody.
look() {
  unset QUORATE_ENDPOINTS
  leader=$(quorate member list --json --timeout 120s |
    sed 's/.*"leader_id":\([0-9]*\).*/\1/')
  local id
  followers=()
  for id in 1 2 3; do
    if ((id != leader)); then followers+=("${id}"); fi
  done
  leader_pid=$(pid_of "${leader}")
  pids=("$(pid_of "${followers[0]}")" "$(pid_of "${followers[1]}")")
  QUORATE_ENDPOINTS=$(address_of "${leader}")
  export QUORATE_ENDPOINTS
}
look

# --- 15: the voters heard from must be a quorum --------------------------------
pause "${pids[0]}"
await 4 "rule 15 (live quorum): voter ${followers[0]} is down" \
  member can-stop "${followers[1]}"
expect 0 "safe" member can-stop "${followers[0]}"
address=$(address_of "${followers[1]}")
expect 4 "rule 15 (live quorum)" member can-stop "${address}" --retry-for 300ms
kill -CONT "${pids[0]}"
expect 0 "safe: member ${followers[1]} " member can-stop "${address}" \
  --retry-for 1m
# Dead voters can be removed, but not the ones that a quorum needs.
pause "${pids[@]}"
await 4 "rule 15 (live quorum): voters ${followers[0]}, ${followers[1]} are down" \
  member plan --remove "${followers[0]}" --allow-fewer
kill -CONT "${pids[@]}"
await 0 "ACCEPTED" member plan --remove "${followers[0]}" --allow-fewer

# --- 7: one at a time; a change that cannot be committed is PENDING ------------
pause "${pids[@]}"
expect 0 "accepted: v" member limits --set max_learners=3 --no-wait \
  --change-id 77
expect 4 "rule 7 (one at a time)*number:  committed = 0" \
  member plan --promote 4
expect 0 "PENDING" member change-state 77
kill -CONT "${pids[@]}"
await 0 "DONE" member change-state 77
await 0 "ACCEPTED" member plan --promote 4

# --- 15: recent contact is not enough; the newcomer must answer once more ------
newcomer=$(pid_of 4)
pause "${newcomer}"
expect 4 "rule 15 (live quorum)*no answer from member 4" member promote 4
kill -CONT "${newcomer}"
await 0 "ACCEPTED" member plan --promote 4
look

# --- 9, 10: the leader and the newcomer are half of the four, and no majority of
# the three: a joint configuration that counts and is not committed. Nobody else
# has it, so that the others take it back.
others=("${pids[@]}" "$(pid_of 4)")
addresses=$(for id in "${followers[@]}" 4; do address_of "${id}"; done)
pause "${others[@]}"
expect 0 "accepted: v*joint from {1 2 3} to {1 2 3 4}" member promote 4 --no-wait \
  --change-id 99
expect 0 "PENDING" member change-state 99
# It waits for their answers (rule 15). They answer while the leader is paused,
# and never read the record.
expect 0 "{1 2 3} learners {4}" member list
pause "${leader_pid}"
kill -CONT "${others[@]}"
for address in ${addresses}; do
  expect 0 "" status --endpoints "${address}"
done
pause "${others[@]}"
kill -CONT "${leader_pid}"
await 0 "joint from {1 2 3} to {1 2 3 4}" member list
kill -KILL "${leader_pid}" "${others[@]}"
unset QUORATE_ENDPOINTS
for id in "${followers[@]}" 4; do
  quorate cluster restart "${id}" > /dev/null
done
await 0 "UNKNOWN" member change-state 99
expect 0 "{1 2 3} learners {4}" member list
quorate cluster restart "${leader}" > /dev/null
await_text "${dir}/member-${leader}/log" "configuration rolled back"
# With both majorities there it is made.
expect 0 "{1 2 3 4}" member promote 4 --retry-for 120s --change-id 99
expect 0 "DONE" member change-state 99

# --- 19: a removed member that goes on raises no epoch -------------------------
epoch() {
  quorate status --json --timeout 60s | sed -n 's/.*"epoch":\([0-9]*\).*/\1/p' |
    sort -n | tail -1
}
look
gone="${followers[0]}"
pause "${pids[0]}"
expect 0 "done: v" member remove "${gone}" --retry-for 120s
before=$(epoch)
kill -CONT "${pids[0]}"
await_end "${pids[0]}" "${dir}/member-${gone}/log"
await_text "${dir}/member-${gone}/log" "orderly exit"
equal "${before}" "$(epoch)" "epoch"
expect 0 "/a" create /a

# --- 8: nothing before the new leader has committed something of its own -------
# Member 4 is away while much is written; then the leader goes, and whoever is
# elected has to send all of that before anything is committed again.
look_at() {
  quorate cluster status --json |
    sed -n "s/.*\"id\":\([0-9]*\),.*\"role\":\"$1\".*/\1/p"
}
unset QUORATE_ENDPOINTS
expect 0 "" get /a --timeout 120s
leader=$(look_at leader)
QUORATE_ENDPOINTS=$(address_of "${leader}")
export QUORATE_ENDPOINTS
mapfile -t followers < <(look_at follower)
behind="${followers[0]}"
heir="${followers[1]}"
behind_pid=$(pid_of "${behind}")
pause "${behind_pid}"
head --bytes=900000 /dev/zero | tr '\\0' x > "${SCRATCH}/much"
quorate create /much > /dev/null
for i in {1..40}; do
  quorate create "/much/${i}" --file "${SCRATCH}/much" > /dev/null
done
kill -KILL "$(pid_of "${leader}")"
heir_log="${dir}/member-${heir}/log"
lines=$(wc -l < "${heir_log}")
kill -CONT "${behind_pid}"
until tail --lines=+"$((lines + 1))" "${heir_log}" |
  grep --quiet "became leader"; do
  runs "${behind_pid}" || break
done
pause "${behind_pid}"
QUORATE_ENDPOINTS=$(address_of "${heir}")
expect 4 "rule 8 (settled leader)" member can-stop "${heir}"
expect 4 "rule 8 (settled leader)*number:  leading_for_ms" \
  member limits --set max_learners=2
kill -CONT "${behind_pid}"
expect 0 "done: v" member limits --set max_learners=2 --retry-for 120s
report
