#!/bin/bash
# The members stop dialling a founder that was removed. They close an idle link
# after a minute.
# Usage: removed_founder_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

at=() founders=()
for id in 1 2 3; do
  free_address
  at[id]=${address}
  founders+=("${id}=${address}")
done
for id in 3 2 1; do
  free_address
  AWAIT_INIT=default start_coordd "m${id}" --id "${id}" --listen "${at[id]}" --metrics "${address}" \
    --founders "$(IFS=, && echo "${founders[*]}")"
done
export QUORATE_ENDPOINTS="${at[1]},${at[2]},${at[3]}"
expect 0 founded init --timeout 2m
# Member 1 also passes a call on to it, and asks it for the status page.
await 0 "" member transfer 3
await 0 '"leader_id":3' member list --json --endpoints "${at[1]}"
curl --silent --fail --noproxy '*' "${address}/api/status" > /dev/null || fail "no status page"
await 0 "" member transfer 1
kill -KILL "${started_pids[0]}"
expect 0 "done" member remove 3 --retry-for 1m

is_left_alone() {
  python3 -c '
import select, socket, sys
server = socket.create_server(("127.0.0.1", int(sys.argv[1])))
sys.exit(len(select.select([server], [], [], 3)[0]))' "${at[3]##*:}"
}
within 120 is_left_alone
report
