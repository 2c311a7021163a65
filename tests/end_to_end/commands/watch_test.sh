#!/bin/bash
# `quorate watch --values` ends on the newest value, whatever happens.
# Usage: watch_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_DIR="${SCRATCH}/ensemble"
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
cd "${SCRATCH}"

# start NAME ARGUMENT...: watches into NAME.out and NAME.err, and sets `pid`.
start() {
  "${QUORATE}" watch "${@:2}" > "$1.out" 2> "$1.err" &
  pid=$!
  started_pids+=("${pid}")
}
ends_on() { [[ "$(tail --lines=1 text.out)" == "$1" ]]; }

echo "a missing znode, new values and a deletion"
start text /config --values
text=${pid}
start json /config --values --json
start plain /config --json
plain=${pid}
await_text text.err "/config does not exist"
await_text json.out '"event":"missing"'
await_text plain.err '{"watching":"/config"}'
expect 0 "" put /config first
await_text json.out '"data":"first"'
expect 0 first watch /config --values --count 1
echo rate=5 | quorate create /line - > /dev/null
quorate watch /line --values --count 1 | cmp - <(echo rate=5) ||
  fail "a value that ends in a newline has got a second one"
seq 200 | sed 's|^|set /config |' | quorate > /dev/null
within 30 ends_on 200
expect 0 "" delete /config
await_text text.err "/config was deleted"
await_text json.out '"event":"deleted"'

echo "an expired session"
pause "${text}"
for session in $(quorate who /config --json | grep -oP '"session":"\K\w+'); do
  expect 0 "" session end "${session}"
done
expect 0 "" put /config unseen
kill -CONT "${text}"
within 60 ends_on unseen
await_text text.err "the session has expired"
await_exit "${plain}"
await_text plain.err '"kind":"SessionExpired"'

echo "an outage"
quorate cluster kill 1 > /dev/null
await_text text.err "lost the connection"
quorate cluster restart 1 > /dev/null
await 0 "" put /config after
within 60 ends_on after
equal "" "$(uniq --repeated text.out)" "values that were printed twice"

echo "a silent member is reported before the session expires"
start frozen /config --values
await_text frozen.out after
quorate cluster pause 1 > /dev/null
await_text frozen.err "lost the connection"
quorate cluster resume 1 > /dev/null
await 0 after get /config

echo "a znode that may not be read"
expect 0 "" acl set /config auth::cdrwa --auth digest:ann:secret
expect 1 NoAuth watch /config --values
await_exit "${text}"
equal 1 "${exit_code}" "the exit code after losing the permission"
await_text text.err NoAuth
expect 2 "" watch /config --values --recursive

report
