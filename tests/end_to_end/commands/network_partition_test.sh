#!/bin/bash
# Faults by hand in a local cluster, and the commands during a partition.
#
# The test is called with QUORATE COORDD LIBRARY.

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname "$0")/../cluster.sh"

# LD_PRELOAD cannot name a path with a space.
mkdir "${SCRATCH}/my bin"
cp -- "${QUORATE_COORDD}" "${SCRATCH}/my bin/"
QUORATE_COORDD="${SCRATCH}/my bin/coordd"
export QUORATE_DIR="${SCRATCH}/cluster"

echo "members without the library: quorate's own may be of another build"
mkdir "${SCRATCH}/other bin"
cp -- "${QUORATE}" "$3" "${SCRATCH}/other bin/"
QUORATE="${SCRATCH}/other bin/quorate"
cluster_up "${QUORATE_DIR}" > /dev/null
expect 5 "member 1 cannot be cut off*rolling-restart" cluster partition 1
cp -- "$3" "${SCRATCH}/my bin/"
expect 0 "" cluster rolling-restart

echo "bad sides"
expect 2 "at least two sides" cluster partition 1,2,3
expect 2 "member 2 is named twice" cluster partition 1,2 "{2" "3}"
expect 2 "no member or broker \"9\"" cluster partition 9

echo "the first endpoint is a leader that is cut off"
expect 0 "" member transfer 1
expect 0 "{1}: no quorum?{2 3}: member [23] leads" cluster partition 1
expect 0 "partitioned into {1} and {2 3}" cluster status
one=$(address_of 1 2> /dev/null)
expect 0 "" put /config new
expect 0 "new" get /config
expect 0 "2 of {1 2 3}" member history
expect 0 "${one} *voter *unknown *unknown" member list
expect 3 "no quorum: member 1 answers, but has no leader" \
  put /refused x --endpoints "${one}" --timeout 1s
expect 1 "NoNode" get /config --local --endpoints "${one}"

echo "a restarted member stays cut off"
expect 0 "" cluster restart 1
expect 1 "NoNode" get /config --local --endpoints "${one}"

echo "up does not keep the lock until a member that is cut off serves"
expect 0 "" cluster kill 1
expect 0 "cluster heal" cluster up

echo "no side has a quorum"
expect 0 "{1}: no quorum?{2}: no quorum?{3}: no quorum" cluster partition "{1}" and "{2}"
expect 0 "" cluster kill 3
for command in "get /config" "put /a b" "member promote 4" "session info" \
  "lock /lock true" "cluster export"; do
  # shellcheck disable=SC2086 # It is split into words on purpose.
  expect 3 "no quorum: members 1 and 2 answer, *one other does not answer" \
    ${command} --timeout 1s
done

echo "healed"
expect 0 "{1 2 3}: member [12] leads" cluster heal
expect 0 "new" get /config --endpoints "${one}"
expect 1 "NoNode" get /refused

echo "down ends a partition"
expect 0 "" cluster partition 1 2
expect 0 "" cluster down
expect 0 "serving at" cluster up

echo "resume finds the leader that was paused"
paused=$(quorate cluster pause leader)
await 0 "" put /config newer
expect 0 "${paused/paused/resumed}" cluster resume leader

echo "a frozen endpoint costs no share of the timeout"
expect 0 "" cluster pause 1
await 0 "" put /a/b/c x
begun=${SECONDS}
for command in "ls -R /a" "export /a" "snapshot save ${SCRATCH}/saved"; do
  # shellcheck disable=SC2086 # It is split into words on purpose.
  expect 0 "" ${command} --timeout 5m
done
((SECONDS - begun < 90)) || fail "three commands took $((SECONDS - begun)) s"
expect 0 "" cluster pause 2
expect 2 "several are paused; name one of them: 1, 2" cluster resume leader

echo "without a quorum, cluster add obeys --timeout"
begun=${SECONDS}
expect 3 "no quorum: *hint: *a majority of the voters" cluster add --timeout 1s
((SECONDS - begun < 55)) || fail "cluster add took $((SECONDS - begun)) s"

echo "down stops the servers of a deleted directory"
mapfile -t pids < <(running_pids "${QUORATE_DIR}")
started_pids+=("${pids[@]}")
(cd "${QUORATE_DIR}/member-1" && exec sleep 600) &
bystander=$!
started_pids+=("${bystander}")
within 120 test "/proc/${bystander}/cwd" -ef "${QUORATE_DIR}/member-1"
# A running member may create a file while its folder is being deleted.
pause "${pids[@]}"
rm -r "${QUORATE_DIR}"
expect 0 "stopped 4 servers whose data in * had been deleted" cluster down
for pid in "${pids[@]}"; do
  if runs "${pid}"; then fail "process ${pid} still runs"; fi
done
kill -0 "${bystander}" || fail "a process that is no server was killed"
expect 5 "holds no cluster" cluster down

echo "shrink removes the member that is cut off"
export QUORATE_DIR="${SCRATCH}/shrinking"
cluster_up "${QUORATE_DIR}" --members 3 \
  --coordd-flag --limit=stabilisation_ms=1000 > /dev/null
expect 0 "" cluster partition 1
expect 0 "survives no failure*{2 3}" cluster shrink 2

report
