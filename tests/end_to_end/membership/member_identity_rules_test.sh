#!/bin/bash
# The membership rules as an operator meets them: those on who a member is, and
# on its disk. Rules 1, 2, 3, 4, 6, 21, 22; 23 is the test of quorate rescue.
# Usage: member_identity_rules_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

other="${SCRATCH}/other"
cluster_up "${other}" --members 1 > /dev/null
dir="${SCRATCH}/ensemble"
cluster_up "${dir}" --members 3 > /dev/null
export QUORATE_DIR="${dir}"

# --- 22: clients remember ------------------------------------------------------
pin="${SCRATCH}/pin"
expect 0 "/a" create /a --pin-file "${pin}"
expect 0 "" get /a --pin-file "${pin}"
expect 4 '"rule":22' get / --pin-file "${pin}" --dir "${other}" --json
# Nor is another ensemble changed.
expect 4 "Pinned" member remove 1 --pin-file "${pin}" --dir "${other}"
expect 4 "Pinned" member transfer --pin-file "${pin}" --dir "${other}"
quorate cluster export --dir "${other}" > "${SCRATCH}/declared"
expect 4 "Pinned" cluster apply "${SCRATCH}/declared" --dry-run \
  --pin-file "${pin}" --dir "${other}"
sed --in-place '/"ensemble_id"/d' "${SCRATCH}/declared"
expect 4 "rule 22*omit --dir" cluster apply "${SCRATCH}/declared" --dry-run \
  --pin-file "${pin}" --dir "${other}"
expect 0 "" cluster apply "${SCRATCH}/declared" --dry-run --dir "${other}"

# --- 2: an empty disk waits to be admitted -------------------------------------
found=0
"${QUORATE_COORDD}" --dir "${SCRATCH}/nobody" --id 9 \
  2> "${SCRATCH}/nobody.log" || found=$?
equal 3 "${found}" "exit code without an order"
await_text "${SCRATCH}/nobody.log" "--founders"
free_address
start_coordd lonely --id 9 --listen "${address}" --join 127.0.0.1:1
await 0 "joining" status --endpoints "${address}"
expect 3 "" get / --endpoints "${address}" --timeout 2s
quorate cluster add > /dev/null # member 4
await_text "${dir}/member-4/log" "admitted to the ensemble"
await 0 "learners {4}" member list

# --- 3: founders that are not unanimous begin nothing --------------------------
free_address
start_coordd founder --id 9 --listen "${address}" \
  --founders "1=$(address_of 1),9=${address}"
await_text "${dir}/member-1/log" 'rule=3 name="unanimous bootstrap"'
expect 0 "founding" status --endpoints "${address}"
expect 3 "" get / --endpoints "${address}" --timeout 2s

# --- 1, 3: nobody is added who could never join --------------------------------
version() {
  quorate member list --json --dir "${other}" |
    json_field configuration_version
}
before=$(version)
expect 4 "rule 1 (ensemble id)*belongs to ensemble" \
  member add "$(address_of 2)" --dir "${other}"
expect 4 "rule 1 (ensemble id)*belongs to ensemble" \
  member replace 1 --by "$(address_of 2)" --dir "${other}" --retry-for 1s
equal "${before}" "$(version)" "configuration version of the other ensemble"
expect 3 "is founding its own ensemble" member add "${address}"

# A change can be repeated under a host name while its newcomer is down.
free_address
start_coordd named --id 77 --listen "${address}" --join 127.0.0.1:1
add=(member add --change-id a1 --dir "${other}")
await 0 "learners {77}" "${add[@]}" "localhost:${address##*:}"
kill -KILL "${started_pids[-1]}"
await_exit "${started_pids[-1]}"
expect 0 "was made already" "${add[@]}" "localhost:${address##*:}"
expect 2 "names another change" "${add[@]}" localhost:1

# --- 4: a wiped disk is another member -----------------------------------------
quorate cluster kill 4 > /dev/null
rm -r "${dir}/member-4/data"
free_address # At its own it would return under a new id.
start_coordd wiped --dir "${dir}/member-4/data" --id 4 \
  --listen "${address}" --join "$(address_of 1),$(address_of 2)"
leader=$(quorate member list --json | sed 's/.*"leader_id":\([0-9]*\).*/\1/')
await_text "${dir}/member-${leader}/log" 'rule=4 name="incarnation"'
await_text "${log}" "rule 4 (incarnation)"
await_end "${started_pids[-1]}" "${log}"
expect 0 "done: v" member remove 4 --retry-for 60s
expect 0 "member 5 runs" cluster add

# --- 6: membership is in the log, whatever a list says -------------------------
quorate cluster kill 3 > /dev/null
start_coordd truth --dir "${dir}/member-3/data" --listen "$(address_of 3)" \
  --founders "3=$(address_of 3),7=127.0.0.1:1"
await_text "${log}" "the list of founders differs from the membership"
await_text "${log}" "127.0.0.1:1 is listed but does not vote"
await 0 "{1 2 3}" member list --endpoints "$(address_of 3)"
kill "${started_pids[-1]}"
await_end "${started_pids[-1]}" "${log}"
quorate cluster restart 3 > /dev/null
await 0 "safe" member can-stop 2

# --- 1: a member of another ensemble, of the same id, at an address of this one -
quorate cluster kill 1 > /dev/null
quorate cluster down --dir "${other}" > /dev/null
start_coordd stranger --dir "${other}/member-1/data" \
  --listen "$(address_of 1)"
stranger="${started_pids[-1]}"
await_text "${log}" 'rule=1 name="ensemble id"'
await 4 "rule 15 (live quorum)" member can-stop 2 \
  --endpoints "$(address_of 2)"
kill -KILL "${stranger}"
await_end "${stranger}" "${log}"
quorate cluster restart 1 > /dev/null
await 0 "safe" member can-stop 2

# --- 21: damage in what was acknowledged stops the member ----------------------
quorate create /b > /dev/null
quorate cluster kill 3 > /dev/null
segment=$(find "${dir}/member-3/data" -type f -name 'log-*' | sort | head -1)
offset=$(LC_ALL=C grep --byte-offset --only-matching --text \
  --max-count=1 "$(address_of 2)" "${segment}" | head -1 | cut -d: -f1)
cp "${segment}" "${SCRATCH}/segment"
printf 'X' | dd of="${segment}" bs=1 seek="${offset}" conv=notrunc status=none
found=0
"${QUORATE_COORDD}" --dir "${dir}/member-3/data" --listen "$(address_of 3)" \
  2> "${SCRATCH}/damaged.log" || found=$?
equal 3 "${found}" "exit code with a damaged log"
await_text "${SCRATCH}/damaged.log" "${segment##*/}"
cp "${SCRATCH}/segment" "${segment}"
quorate cluster restart 3 > /dev/null
await 0 "safe" member can-stop 2
report
