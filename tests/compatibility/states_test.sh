#!/bin/bash
# The members that make_states has left behind continue under this release.
# Usage: states_test.sh QUORATE COORDD ADOPT_COPY STATES

if [[ -z "${IN_NAMESPACE:-}" ]]; then
  IN_NAMESPACE=1 exec unshare --map-root-user --net bash "$0" "$@"
fi
# shellcheck source=tests/end_to_end/cluster.sh
source tests/end_to_end/cluster.sh
root=${PWD}
cd "${SCRATCH}"
# shellcheck source=tests/compatibility/machines.sh
source "${root}/tests/compatibility/machines.sh"
tar --extract --no-same-owner --file "${root}/$4"
for directory in m1 m2 m3 astray; do "${root}/$3" "${directory}"; done

# A running member would remove the history, which is older than a day.
cp --archive m2 history

echo "the member that gave way is still stopped, and its stop can be lifted"
start 1 astray
await 0 "stopped: this member gave way" status --endpoints 127.0.0.1:7400
expect 0 "runs as member 1" member resume --timeout 2m
await 0 astray ls /
stop 1

echo "the healed member votes with its old certificate, and replaces the displaced voter"
for machine in 1 2 3; do start "${machine}"; done
await 0 long get "${long_path}"
expect 0 "removed {1 3}" member replace 3
expect 0 "" undo /deleted history
expect 0 precious get /deleted

echo "the ensemble restarts from what this release has written"
stop 1 2 3
start 1
start 3
await 0 "" put /later value
stop 1 3

# Release 0.3.0 has left no restored member.
if [[ -d restored ]]; then
  cp --archive restored beside
  for directory in restored beside; do "${root}/$3" "${directory}"; done

  echo "the restored member does not replace a parent that serves"
  for machine in 2 3; do start "${machine}"; done
  await 0 "" put /later again
  # The proof that the parent is older allows for clocks that differ in pace.
  sleep 2
  start 1 beside
  await 0 "stopped: this member gave way" status --endpoints 127.0.0.1:7400
  await 0 again get /later
  stop 1 2 3

  echo "the restored member serves the backup while its parent is down"
  start 1 restored
  await 0 long get "${long_path}"
  expect 1 NoNode get /later
  stop 1
fi

echo "the converted configuration is accepted"
"${QUORATE_COORDD}" --config coordd.conf --segment-bytes=4194304 2> converted.log &
started_pids+=($!)
await_text converted.log "only joining"
report
