#!/bin/bash
# An ensemble whose quorum is lost for good, rescued from what is left of it:
# the data is there, the old members can never come back, newcomers take their
# places.
# Usage: rescue_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

dir="${SCRATCH}/ensemble"
# What is behind a snapshot goes at once, so that newcomers need the snapshot,
# which is older than the rescue.
cluster_up "${dir}" --members 3 --coordd-flag --retained-log-bytes=0 \
  --coordd-flag --limit=min_voters=3 > /dev/null
export QUORATE_DIR="${dir}"
old=$(ensemble_id)
pin="${SCRATCH}/pin"
quorate create /data > /dev/null
for i in 1 2 3 4 5 6 7 8 9; do echo "create /data/${i} v${i}"; done |
  quorate > /dev/null
quorate snapshot take > /dev/null
quorate create /data/10 v10 > /dev/null
expect 0 "v10" get /data/10 --pin-file "${pin}"
# All three have everything.
for id in 1 2 3; do
  expect 0 "v10" get /data/10 --endpoints "$(address_in "${dir}" "${id}")"
done
survivor=$(address_in "${dir}" 3)
quorate snapshot save "${SCRATCH}/limits.snap" > /dev/null
expect 0 "min_voters was lowered from 3 to 1" snapshot restore --drill \
  "${SCRATCH}/limits.snap" "${SCRATCH}/practice" --address 127.0.0.1:1

# --- Refused as long as it would do harm ---------------------------------------
data="${dir}/member-3/data"
expect 5 "member 1 of" rescue --member 3
expect 5 "the member is running" rescue "${data}" --confirm "${old}"
# The others are asked, wherever the directory is from.
quorate cluster kill 3 > /dev/null
expect 4 "not rescued: ensemble ${old}" rescue "${data}" --confirm "${old}"
expect 0 "started" cluster restart 3
equal "member 1 killed" "$(quorate cluster kill 1 2>&1)" "a kill that is survived"
expect 0 "too few voters are running for a quorum" cluster kill 2
expect 3 "" get /data/1 --timeout 2s
await 0 "no member is serving*quorate rescue --help" status --timeout 2s
await 0 "no leader answered*quorate rescue --help" member list --timeout 2s
expect 3 "a majority of the voters must be running" member remove 1 --timeout 2s
quorate cluster down > /dev/null
expect 3 "none of these addresses answered" status --timeout 2s
expect 2 "choose a member with --member ID" rescue
expect 2 "not both" rescue "${data}" --member 3
expect 2 "there is no member" rescue --member 9
expect 5 "was never used" rescue "${SCRATCH}/none"
mkdir "${SCRATCH}/empty"
expect 5 "was never used" rescue "${SCRATCH}/empty"
expect 2 "there is no terminal to ask for confirmation" rescue "${data}"
expect 2 "at least the first 8 characters" \
  rescue "${data}" --confirm "${old:0:7}"
expect 2 "at least the first 8 characters" \
  rescue "${data}" --confirm 0123456789abcdef

# --- What there is ---------------------------------------------------------------
expect 0 "v1 {1 2 3}; this member votes" rescue "${data}" --dry-run
expect 0 '"rescued":false' rescue --member 3 --dry-run --json
for id in 1 2 3; do
  last=$(quorate rescue "${dir}/member-${id}/data" --dry-run --json |
    json_field last_zxid)
  [[ "${last}" == *:* ]] || fail "last zxid of member ${id}: ${last}"
done

# --- The rescue ------------------------------------------------------------------
# The warning comes before the confirmation, and names the last surviving write.
expect 2 "Writes after zxid ${last} WILL BE LOST*NEVER START THE OTHER OLD \
MEMBERS AGAIN: members 1, 2*After the rescue*not rescued" rescue --member 3
output=$(quorate rescue --member 3 --confirm "${old:0:8}" 2>&1)
for text in "is now the only voter of ensemble" "which names ${old}" \
  "min_voters was lowered from 3 to 1" \
  "quorate cluster up --dir" "quorate member promote 4"; do
  [[ "${output}" == *"${text}"* ]] || fail "expected ${text} in: ${output}"
done
expect 0 "serving at ${survivor}" cluster up
new=$(ensemble_id)
if [[ "${new}" == "${old}" ]]; then fail "the ensemble id is the same"; fi
expect 0 "\"parent_ensemble_id\":\"${old}\"" status --json
for i in 1 2 3 4 5 6 7 8 9 10; do equal "v${i}" "$(quorate get "/data/${i}")" "/data/${i}"; done
quorate create /after rescue > /dev/null
# The history from before the rescue can still be read.
expect 0 "" snapshot from-log "${data}" "${SCRATCH}/before" --before "${last}"

# A client that remembers the old ensemble is told how to follow.
rescued=$(quorate status --json | json_field endpoint | sed -n 1p)
expect 4 "was rescued or restored*rm ${pin}" get /data/1 --pin-file "${pin}" --endpoints "${rescued}"
expect 4 "if its ensemble was replaced: rm ${pin}" get /data/1 --pin-file "${pin}"
rm "${pin}"
expect 0 "v1" get /data/1 --pin-file "${pin}"

# --- The old members come back ------------------------------------------------
# By hand: the cluster does not start them any more.
expect 2 "is retired" cluster restart 1
founders="1=$(address_in "${dir}" 1),2=$(address_in "${dir}" 2),3=${survivor}"
for id in 1 2; do
  "${QUORATE_COORDD}" --dir "${dir}/member-${id}/data" \
    --listen "$(address_in "${dir}" "${id}")" --founders "${founders}" \
    --segment-bytes 4194304 2>> "${SCRATCH}/old" &
  old_pids[id]=$!
done
await_text "${SCRATCH}/old" "a peer refuses this member"
await_text "${SCRATCH}/old" "from which it was rescued"
await_text "${dir}/member-3/log" "refused a message"
await_text "${dir}/member-3/log" "from which it was rescued"
# The new ensemble is untouched. The old one has its majority again, and stops.
equal "${new}" "$(ensemble_id)" "the ensemble at member 3"
expect 0 "{3} removed {1 2}" member list
expect 0 "rescue" get /after
for id in 1 2; do
  await 3 "gave way" get /after --endpoints "$(address_in "${dir}" "${id}")" --timeout 2s
done
kill "${old_pids[@]}"
for old_pid in "${old_pids[@]}"; do await_exit "${old_pid}"; done

# --- Newcomers take their places -------------------------------------------------
# Whoever is quicker with the second command than the newcomer waits for it.
expect 1 "which is not a member" member promote 4
quorate member promote 4 --retry-for 120s > "${SCRATCH}/promoted" 2>&1 &
promoter=$!
await_text "${SCRATCH}/promoted" "waiting for the new member to join"
expect 0 "member 4 runs" cluster add
wait "${promoter}" || fail "member promote: $(< "${SCRATCH}/promoted")"
await_text "${SCRATCH}/promoted" "{3 4}"
expect 0 "member 5 runs" cluster add
expect 0 "{3 4 5}" member promote 5 --retry-for 120s
for id in 4 5; do
  address=$(address_in "${dir}" "${id}")
  equal "v10" "$(quorate get /data/10 --endpoints "${address}")" "at ${id}"
done
# The rescued one may go; and all of it starts again.
quorate cluster kill 3 > /dev/null
equal rescue "$(quorate get /after --timeout 60s)" "without member 3"
quorate cluster down > /dev/null
expect 0 "serving at" cluster up
equal rescue "$(quorate get /after)" "after a restart"
quorate cluster down > /dev/null
for id in 3 4 5; do
  expect 0 "ok" wal verify "${dir}/member-${id}/data"
done

# --- By its directory alone ------------------------------------------------------
export QUORATE_DIR="${SCRATCH}/alone"
cluster_up "${QUORATE_DIR}" --members 3 > /dev/null
old=$(ensemble_id)
quorate cluster down > /dev/null
expect 0 "is now the only voter" rescue "${QUORATE_DIR}/member-3/data" \
  --confirm "${old}"
expect 2 "is retired" cluster restart 1
# An old member whose directory is deleted joins with its unchanged flags.
expect 0 "permanently removed: 1, 2" cluster status
rm --recursive "${QUORATE_DIR}/member-1"
expect 0 "serving at *$(address_in "${QUORATE_DIR}" 3)" cluster up
await 0 "{3} learners {*0000001} removed {1 2}" member list
quorate cluster down > /dev/null

# --- Moved to another disk, or a backup of the files -----------------------------
export QUORATE_DIR="${SCRATCH}/original"
cluster_up "${QUORATE_DIR}" --members 3 > /dev/null
old=$(ensemble_id)
quorate create /moved along > /dev/null
expect 0 "along" get /moved --endpoints "$(address_in "${QUORATE_DIR}" 3)"
quorate cluster down > /dev/null
cp --archive "${QUORATE_DIR}" "${SCRATCH}/copy"
# As long as the original serves, there is no second one.
quorate cluster up > /dev/null
expect 4 "This is a copy: use the original" rescue --member 3 \
  --dir "${SCRATCH}/copy" --confirm "${old}"
# A drill is allowed, and its copy serves beside the original.
cp --archive "${SCRATCH}/copy/member-3/data" "${SCRATCH}/drill"
free_address
expect 2 "--address needs --drill" rescue "${SCRATCH}/drill" --address "${address}"
expect 0 '"replaces_parent":false' rescue "${SCRATCH}/drill" --drill \
  --address "${address}" --confirm "${old}" --json
start_coordd drill --listen "${address}"
await 0 "along" get /moved --endpoints "${address}"
expect 0 "along" get /moved
quorate cluster down > /dev/null
rm --recursive "${QUORATE_DIR}"
export QUORATE_DIR="${SCRATCH}/copy"
expect 5 "quorate rescue --member ID --dir ${QUORATE_DIR}" cluster up
expect 0 "make sure that it never runs again" rescue --member 3 --dry-run
expect 5 "is a copy of a cluster" cluster up
expect 0 "is now the only voter" rescue --member 3 --confirm "${old}"
expect 0 "serving at $(address_in "${QUORATE_DIR}" 3)" cluster up
expect 0 "along" get /moved
expect 0 "\"parent_ensemble_id\":\"${old}\"" status --json
quorate cluster down > /dev/null

# --- Two of them -------------------------------------------------------------------
# Against all advice. They must not be served as one.
export QUORATE_DIR="${SCRATCH}/two"
cluster_up "${QUORATE_DIR}" --members 3 > /dev/null
old=$(ensemble_id)
quorate cluster down > /dev/null
for id in 2 3; do
  expect 0 "is now the only voter" rescue "${QUORATE_DIR}/member-${id}/data" \
    --confirm "${old}"
done
expect 5 "belong to different ensembles" cluster up
equal "" "$(running_pids "${QUORATE_DIR}")" "members that run"
expect 5 "belong to different ensembles" cluster status
expect 5 '"process":"stopped"*"kind"' cluster status --json
# As the message says.
mv "${QUORATE_DIR}/member-2" "${SCRATCH}/moved"
expect 0 "serving at *$(address_in "${QUORATE_DIR}" 3)" cluster up
expect 0 "leader" cluster status
report
