#!/bin/bash
# lock, elect and health.
# Usage: lock_test.sh QUORATE COORDD

# The guarded commands expand their own variables.
# shellcheck disable=SC2016
# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_DIR="${SCRATCH}/ensemble"
cluster_up "${QUORATE_DIR}" > /dev/null
cd "${SCRATCH}"

# hold NAME ARGUMENT...: runs quorate in the background, sets `holder` to its
# pid, and waits for a command that has a child and ignores SIGTERM.
hold() {
  local name=$1
  "${QUORATE}" "${@:2}" --kill-after 100ms -- \
    sh -c 'trap "" TERM; sleep 600 & echo $! > "$0.pid"; echo running; wait' \
    "${name}" > "$1" 2>&1 &
  holder=$!
  started_pids+=("${holder}")
  await_text "$1" running
}

# stopped NAME CODE: the holder exits with CODE, and nothing is left running.
stopped() {
  await_exit "${holder}"
  equal "$2" "${exit_code}" "exit code of $1"
  if kill -KILL "$(< "$1.pid")" 2> /dev/null; then fail "$1 left a process"; fi
}

expect 7 "" lock /l -- sh -c 'exit 7'
expect 0 '\[a-z\] --json' lock /l -- echo '[a-z]' --json
expect 0 "$(ensemble_id):" lock /l -- printenv QUORATE_FENCING_TOKEN
expect 0 "takes --data as its own option*put -- before" lock /l echo --data 1
expect 0 "warning: if the session expires" lock /l --kill-after 30s -- true
expect 0 "warning: the session timeout is only" lock /l --session-timeout 20h -- true
equal "" "$(quorate lock /l -- true 2>&1)" "the output of a default lock"
expect 5 "cannot run ./none" lock /l -- ./none
equal "" "$(quorate ls /l)" "znodes of finished commands"

# One command runs at a time, and each gets a higher number.
contenders=()
for _ in 1 2 3 4 5; do
  quorate lock /l -- sh -c 'mkdir inside && sleep 0.1 &&
    echo "${QUORATE_FENCING_NUMBER}" >> numbers && rmdir inside' &
  contenders+=($!)
done
wait "${contenders[@]}"
equal 5 "$(wc --lines < numbers)" "commands that ran alone"
sort --check --numeric-sort --unique numbers || fail "numbers do not increase"

hold deleted lock /l
expect 1 "LockHeld" lock /l --wait 0 -- true
expect 1 "LockHeld" lock /l --wait 100ms -- true
quorate delete "/l/$(quorate ls /l)"
stopped deleted 1
await_text deleted LockLost

# Any member's clients are found through any other, and can be ended.
hold stuck --auth digest:ann:secret --endpoints "$(address_of 3)" lock /l
expect 0 "ephemeral*/l/lock-*0x*127.0.0.1:*digest:ann *3" who /l \
  --endpoints "$(address_of 2)"
expect 0 '"logins":?"digest:ann"?,"member":3' dump --json --from "$(address_of 2)"
session=$(quorate who /l --json | json_field session | head --lines=1)
expect 0 "session *ephemeral *watch" who "${session}"
expect 0 "ended session ${session}" session end "${session}"
stopped stuck 1
expect 1 "NoHolder" who /l
expect 1 "is not open" session end "${session}"
expect 2 "expected a session id" session end 0
grep --quiet "audit.*EndSession session_id: $((session)).*done" \
  "${QUORATE_DIR}"/member-*/log || fail "the end of a session is not audited"

expect 1 "NoHolder" elect /e --show
hold first elect /e --data one
"${QUORATE}" elect /e --data two > second &
successor=$!
started_pids+=("${successor}")
equal one "$(quorate elect /e --show)" "the leader"
kill -TERM "${holder}"
stopped first 137
await_text second "$(ensemble_id):"
equal two "$(quorate elect /e --show)" "the next leader"
kill -TERM "${successor}"
await_exit "${successor}"
equal 0 "${exit_code}" "exit code of a leader without a command"

# With --only-endpoints, a holder keeps an address that is silent at its start.
endpoints="$(address_of 1),$(address_of 2)"
quorate cluster pause 2 > /dev/null
await 0 "" put /awake x --endpoints "${endpoints%,*}"
hold moving lock /m --only-endpoints --endpoints "${endpoints}" \
  --session-timeout 1m
quorate cluster resume 2 > /dev/null
await 0 "" member can-stop 1
quorate cluster kill 1 > /dev/null
await 0 '/m/*"member":2' who /m --json
kill -TERM "${holder}"
stopped moving 137

# Without a quorum the ensemble is unhealthy, and a holder must stop.
expect 0 "healthy" health --timeout 1m
hold cut_off lock /l --session-timeout 5s
"${QUORATE}" lock /l --wait 4s --timeout 2s -- true 2> waiter &
waiter=$!
started_pids+=("${waiter}")
await 0 "lock-*lock-" ls /l
quorate cluster kill 2 > /dev/null
expect 3 "" health --timeout 1s
stopped cut_off 1
await_text cut_off "the session has expired"
await_exit "${waiter}"
if grep LockHeld waiter; then fail "without a quorum, a holder is blamed"; fi
report
