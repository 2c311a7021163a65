#!/bin/bash
# A member that was away gets the records that it missed from the leader's disk.
# A damaged one heals, but only beside a quorum. In a network namespace of its own.
# Usage: catching_up_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"

issue_certificates
export QUORATE_ENDPOINTS=127.0.0.1:7400,127.0.0.2:7400,127.0.0.3:7400

# start ID FLAG...
start() {
  start_coordd "m$1" --id "$1" --listen "127.0.0.$1:7400" --rejoin \
    --founders 1=127.0.0.1:7400,2=127.0.0.2:7400,3=127.0.0.3:7400 \
    "${QUICK_LIMITS[@]}" --retained-log-bytes 0 \
    --tls-ca ca/ca.pem --tls-cert "ca/member-$1.pem" --tls-key "ca/member-$1.key" \
    "${@:2}"
  pid[$1]=$!
}
has() { await 0 "$2" get /config --endpoints "127.0.0.$1:7400"; }
damage() { echo garbage | dd of="$1" conv=notrunc status=none; }

for id in 1 2 3; do start "${id}"; done
await 0 "/config" create /config first
has 3 first

echo "the leader has the missed records only on its disk"
stop 3
await 0 "" set /config precious
sleep 4 # After dead_ms, the leader keeps nothing in memory for it.
await 0 "[0-9]:*[0-9] *unknown" member list
expect 0 '"lag_records":100000?,' member list --json
start 3
has 3 precious
if grep --quiet 'by="SNAP"' m1.log m2.log; then fail "a snapshot was sent"; fi

echo "a damaged member heals, also the second time"
stop 3
damage m3/log-0000000000000001
start 3
has 3 precious
await_text m3.log "set the damaged data aside"
expect 0 "removed {3}" member replace 3
stop 3
rm m3/state
start 3
has 3 precious
[[ ! -e m3/damaged/state ]] || fail "the first damaged files were kept"

echo "two damaged members leave their files in place"
for id in 2 3; do
  stop "${id}"
  for file in "m${id}"/log-*; do damage "${file}"; done
done
cksum m[23]/log-* m[23]/state > before
for id in 2 3; do start "${id}" --heartbeat-ms 10 --election-ms 50; done
for id in 2 3; do
  await_exit "${pid[id]}"
  equal 3 "${exit_code}" "the exit code of member ${id}"
  await_text "m${id}.log" "no other member was found with a quorum"
  await_text "m${id}.log" "otherwise see 'Too many members are damaged'"
done
equal "$(< before)" "$(cksum m[23]/log-* m[23]/state)" "the damaged files"
stop 1
report
