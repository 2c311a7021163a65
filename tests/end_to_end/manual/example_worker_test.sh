#!/bin/bash
# Three example workers go through a killed leader, a pause and an outage.
# Usage: example_worker_test.sh QUORATE COORDD EXAMPLE

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

example="${PWD}/$3"
cd "${SCRATCH}"
free_address
export QUORATE_ENDPOINTS="${address}"
declare -A workers

# start_member NAME: the only member of an ensemble, with its data in NAME.
start_member() {
  start_coordd "$1" --id 1 --listen "${address}" --founders "1=${address}"
  member=${started_pids[-1]}
}

start_worker() {
  "${example}" "${address}" 3000 >> "$1.out" 2>&1 &
  workers[$1]=$!
  started_pids+=($!)
}

# Forgets what the workers have printed so far.
clear_output() { truncate --size=0 {a,b,c}.out; }

# Waits until a worker leads with a later token than all before, and sets
# `leader`. On a loaded machine a session may expire at any time, so this takes
# the last such line.
await_new_leader() {
  local end=$((SECONDS + 120)) found name epoch counter
  while ((SECONDS < end)); do
    found=$(grep --with-filename '^leading with token .*:.*:[0-9]' {a,b,c}.out |
      sort --field-separator=: --key=3,3n --key=4,4n | tail --lines=1) || true
    IFS=: read -r name _ epoch counter <<< "${found}"
    if (((${epoch:-0} << 32) + ${counter:-0} > token)); then
      leader=${name%.out} token=$(((epoch << 32) + counter))
      return
    fi
    sleep 0.1
  done
  fail "no new leader: $(tail --lines=3 {a,b,c}.out)"
  report
}

# all_follow VALUE: each worker reads a changed setting.
all_follow() {
  await 0 "" put /setting "$1"
  for name in a b c; do await_text "${name}.out" "setting: $1"; done
}

token=0
start_member first
await 0 "" put /setting first
for name in a b c; do start_worker "${name}"; done
await_new_leader
all_follow second

# The leader is killed.
kill -KILL "${workers[${leader}]}"
killed=${leader}
await_new_leader
start_worker "${killed}"
all_follow third

# The leader is paused until another one leads, and then stands again.
paused=${leader}
pause "${workers[${paused}]}"
clear_output
await_new_leader
kill -CONT "${workers[${paused}]}"
await_text "${paused}.out" "starting over"
await_text "${paused}.out" "standing for election"
# The pause may have come between its last check and that step of its work.
steps=$(sed '/^starting over/q' "${paused}.out" | grep --count ^leading) || true
((steps <= 1)) || fail "${paused} led on after its pause: $(< "${paused}.out")"
all_follow fourth

# An outage outlasts all sessions.
clear_output
kill -KILL "${member}"
reap "${member}" || true
for name in a b c; do await_text "${name}.out" "starting over"; done
# SIGTERM does not wait for the 30 s of a worker's attempt to connect, which
# begins a quarter of a second after that line.
sleep 1
began=${SECONDS}
kill -TERM "${workers[c]}"
await_exit "${workers[c]}"
equal 0 "${exit_code}" "exit code after SIGTERM in an outage"
((SECONDS - began < 15)) || fail "SIGTERM took $((SECONDS - began)) s"
start_member first
start_worker c
await_new_leader
all_follow fifth

# SIGTERM ends a worker. The others refuse a new ensemble at the same address.
kill -TERM "${workers[c]}"
await_exit "${workers[c]}"
equal 0 "${exit_code}" "exit code after SIGTERM"
kill -KILL "${member}"
reap "${member}" || true
start_member second
for name in a b; do
  await_exit "${workers[${name}]}"
  equal 1 "${exit_code}" "exit code of ${name} beside another ensemble"
done

# A permanent error ends a worker.
await 0 "" acl set / --only world:anyone:r
start_worker a
await_exit "${workers[a]}"
equal 1 "${exit_code}" "exit code without permission"

report
