#!/bin/bash
# `member limits --set` waits as long as --retry-for allows, if waiting can help.
# Usage: limits_retry_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_DIR="${SCRATCH}/ensemble"
# The long timeouts keep the leader in office while its followers are paused.
cluster_up "${QUORATE_DIR}" --timeout 2m --coordd-flag --election-ms=8000 \
  --coordd-flag --limit=stabilisation_ms=1000 \
  --coordd-flag --limit=promotion_distance_ms=1000 \
  --coordd-flag --limit=contact_ms=8000 --coordd-flag --limit=dead_ms=60000 \
  --coordd-flag --limit=max_fsync_ms=5000 > /dev/null
cd "${SCRATCH}"

# set_in_background ARGUMENT...: returns once the command shows that it waits.
set_in_background() {
  : > said
  "${QUORATE}" member limits --retry-for 3m "$@" > said 2>&1 &
  command=$!
  started_pids+=("${command}")
  within 60 grep -e ' \.\.\.$' -e '^quorate:' said
}

echo "a version that no change will bring is refused at once"
version=$(quorate member list --json | json_field configuration_version)
code=0
timeout 60 "${QUORATE}" member limits --set max_learners=5 --retry-for 1h \
  --expect-version $((version + 1)) 2> said || code=$?
equal 4 "${code}" "the exit code"
await_text said "rule 11"

echo "a version that is on its way is awaited"
await 0 "" member transfer 3
expect 0 "member 4 runs" cluster add
await 0 "" member plan --promote 4
leader=(--endpoints "$(address_of 3)")
followers=("$(pid_of 1)" "$(pid_of 2)")
pause "${followers[@]}"
version=$(quorate member promote 4 --no-wait --json "${leader[@]}" |
  json_field version)
set_in_background --set max_learners=6 --expect-version "${version}" "${leader[@]}"
kill -CONT "${followers[@]}"
wait "${command}" || fail "the command has given up: $(< said)"
expect 0 "max_learners *6 " member limits

echo "endpoints that have answered are awaited through a restart"
for id in 1 2 4; do quorate cluster kill "${id}" > /dev/null; done
await 0 '"from_leader":false' member list --json "${leader[@]}"
set_in_background --set max_learners=7 "${leader[@]}"
quorate cluster kill 3 > /dev/null
sleep 1 # The command asks ten times a second.
quorate cluster up --timeout 2m > /dev/null
wait "${command}" || fail "the command has given up: $(< said)"
expect 0 "max_learners *7 " member limits

echo "an address that has never answered is not"
free_address
expect 3 "" member limits --set max_learners=8 --retry-for 1h --timeout 1s \
  --endpoints "${address}"
report
