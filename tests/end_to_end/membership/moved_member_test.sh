#!/bin/bash
# Members that differ only in their address; a member at a new address; and data
# directories that move.
# Usage: moved_member_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
BROKERD="${PWD}/$3"

at=()
for i in 1 2 3 4 5 6; do
  free_address
  at[i]="${address}"
done
export QUORATE_ENDPOINTS="${at[1]},${at[2]}" QUORATE_BROKERS="${at[6]}"

# member NAME ADDRESS
member() {
  start_coordd "$1" --listen "$2" --join "${QUORATE_ENDPOINTS}" \
    --founders "1=${at[1]},2=${at[2]},3=${at[3]}" --limit contact_ms=3000
  pid="${started_pids[-1]}"
}

stop() {
  kill "${pid}"
  await_exit "${pid}"
}

# --- The same flags found and join ---------------------------------------------
for i in 1 2 4 3; do member "m${i}" "${at[i]}"; done
await 0 "{1 2 3} learners {" member list
await 0 "" sync --endpoints "${at[4]}"
expect 0 "" create /kept value
if grep "refused a message" "${SCRATCH}"/m?.log; then
  fail "a healthy start logs a refusal"
fi

# --- A new address -------------------------------------------------------------
stop
member m3 "${at[5]}"
await_text "${log}" "quorate member update 3 ${at[5]}"
expect 2 "can reach" member update 3 0.0.0.0:7400
await 4 "is in use by member 2" member update 3 "${at[2]}"
expect 0 "done" member update 3 "${at[5]}" --retry-for 60s --change-id 3a
expect 0 "was made already" member update 3 "${at[5]}" --change-id 3a
await 0 "value" get /kept --endpoints "${at[5]}"

# --- A follower and the leader at a mistyped address ---------------------------
await 0 "" member transfer 1
expect 0 "warning: member 3 did not answer at ${at[3]}*--advertise*done" \
  member update 3 "${at[3]}" --retry-for 60s
said=$(quorate member update 3 "${at[5]}" --retry-for 60s 2>&1) || fail "${said}"
[[ "${said}" != *warning* ]] || fail "a working address gets a warning: ${said}"
warning="warning: leader 1 advertises ${at[1]}, but is listed at ${at[3]}"
expect 0 "${warning}*done" member update 1 "${at[3]}" --retry-for 60s
await 0 "${warning}*healthy" health
# Another name of the same port stands for a proxy.
for listed in "localhost:${at[1]##*:}" "${at[1]}"; do
  said=$(quorate member update 1 "${listed}" --retry-for 60s 2>&1) || fail "${said}"
  [[ "${said}" != *warning* ]] || fail "a working address gets a warning: ${said}"
done

# --- A member's directory ------------------------------------------------------
expect 5 "another process" data move "${SCRATCH}/m3" "${SCRATCH}/new"
stop
expect 2 "outside of each other" data move "${SCRATCH}/m3" "${SCRATCH}/m3/new"
expect 5 "not the data directory" data move "${SCRATCH}" "${SCRATCH}.new"
expect 0 "moved" data move "${SCRATCH}/m3/" "${SCRATCH}/new"
expect 0 "moved" data move "${SCRATCH}/m3" "${SCRATCH}/new/"
member m3 "${at[5]}"
await_exit "${pid}"
equal 3 "${exit_code}" "a start on the original"
await_text "${log}" "the data was moved"
member new "${at[5]}"
await 0 "value" get /kept --endpoints "${at[5]}"

# --- A broker's directory, with the only replica of a topic ----------------------
broker() {
  "${BROKERD}" --dir "${SCRATCH}/$1" --listen "${at[6]}" \
    --endpoints "${QUORATE_ENDPOINTS}" 2> "${SCRATCH}/$1.log" &
  pid=$!
  started_pids+=("${pid}")
}
"${BROKERD}" --format --bootstrap --dir "${SCRATCH}/b" --id 1 \
  --endpoints "${QUORATE_ENDPOINTS}" --ensemble "$(ensemble_id)"
broker b
await 0 "" topic create events --partitions 1
echo first > "${SCRATCH}/records"
INPUT="${SCRATCH}/records" expect 0 "" produce events
stop
expect 0 "moved" data move "${SCRATCH}/b" "${SCRATCH}/b-new"
broker b
await_exit "${pid}"
await_text "${SCRATCH}/b.log" "the data was moved"
broker b-new
await 0 "first" consume events --until-end

report
