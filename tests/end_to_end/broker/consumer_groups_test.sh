#!/bin/bash
# A consumer group neither skips records nor stalls in silence.
# Usage: consumer_groups_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_BROKERD="${PWD}/$3" QUORATE_DIR="${SCRATCH}/cluster"
unset QUORATE_BROKERS
cluster_up "${QUORATE_DIR}" --members 1 --brokers 2 > /dev/null
cd "${SCRATCH}"

# start OUTPUT ARGUMENT...: runs quorate in the background, and sets `pid`.
start() {
  "${QUORATE}" "${@:2}" > "$1" 2>&1 &
  pid=$!
  started_pids+=("${pid}")
}

# sql DATABASE STATEMENT [RELEASE]: keeps its connection until RELEASE exists.
sql() {
  python3 -c 'import os, sqlite3, sys, time
db = sqlite3.connect(sys.argv[1], timeout=60, isolation_level=None)
db.execute(sys.argv[2])
print("done", flush=True)
while sys.argv[3:] and os.path.exists(sys.argv[1]) and not os.path.exists(sys.argv[3]):
    time.sleep(0.1)' "$@"
}

# SQLite waits 10 s for a lock, so this processor is examined later.
await 0 "" topic create locked --partitions 1
expect 0 "" produce locked --file <(echo first)
start locked.out process locked --group locked --db locked.db
locked=${pid}
await 0 '"committed":1' group describe locked --json
sql locked.db "BEGIN IMMEDIATE" release > lock.out &
await_text lock.out "done"
expect 0 "" produce locked --file <(echo second)

# A processor waits for another member for longer than its timeout. A consumer
# holds the partition, and the loop advances the position as a processor would.
expect 0 "" topic create shared --partitions 1
expect 0 "" produce shared --file <(echo first)
expect 0 "processed 1," process shared --group shared --db shared.db --until-end
expect 0 "" produce shared --file <(seq 1000)
start holder.out consume shared --group shared
holder=${pid}
await 0 '"partitions":1}' group describe shared --json
start idle.out process shared --group shared --db shared.db --until-end --timeout 10s
idle=${pid}
for _ in {1..24}; do
  sql shared.db "UPDATE quorate_positions SET next_offset = next_offset + 1" > /dev/null
  sleep 0.5
done
if grep --quiet Timeout idle.out; then fail "the idle processor says $(< idle.out)"; fi

await_text locked.out "which another process has locked; if a member"
touch release
await 0 '"committed":2' group describe locked --json
kill -TERM "${locked}"
await_exit "${locked}"
equal 0 "${exit_code}" "the exit code of the processor that has waited"
equal 1 "$(grep --count warning locked.out)" "the number of warnings"

# The first run of a group fixes its start in every partition, however soon a
# record ends that run, and even if its reader leaves.
expect 0 "" topic create wide --partitions 60 --replication-factor 1
expect 0 "" consume wide --until-end
start ticker.out produce wide --partition 0 --file <(while echo tick; do sleep 0.02; done)
ticker=${pid}
# With these delays, the lookups take longer than one commit waits for them.
strace --follow-forks --seccomp-bpf --output=/dev/null --trace=sendmsg \
  --inject=sendmsg:delay_enter=80ms \
  "${QUORATE}" consume wide --group portions --from latest --max 1 > first.out 2>&1 ||
  fail "the first run has failed: $(< first.out)"
quorate consume wide --group cut --from latest --max 1 | head --lines=1 > /dev/null || true
expect 0 "" produce wide --partition 59 --file <(echo important)
for group in portions cut; do
  quorate consume wide --group "${group}" --from latest --until-end > second.out
  grep --quiet important second.out || fail "group ${group} has skipped a record"
done

# A group that has all its offsets still commits its first batch at once.
expect 0 "" topic create long --partitions 1
expect 0 "" produce long --file <(seq 5000)
expect 0 "" group reset old long --to earliest
quorate consume long --group old --from latest | head --lines=100 > /dev/null || true
[[ "$(quorate consume long --group old --max 1)" != 1 ]] || fail "the group has not advanced"

# The idle processor gives up, because the progress has ended.
await_exit "${idle}"
equal 3 "${exit_code}" "the exit code of the idle processor"
await_text idle.out "no message arrived for 10s"
kill -TERM "${holder}"
await_exit "${holder}"

sql shared.db "UPDATE quorate_positions SET next_offset = 2000" > /dev/null
expect 1 "has lost records*use a new group and a new database" \
  process shared --group shared --db shared.db --until-end

# A partition without a leader holds up no other, but the run does not succeed.
leader=$(quorate topic describe wide --json | grep --only-matching '"leader":[0-9]*' |
  sed --quiet '1s/.*://p')
expect 0 "" cluster kill "broker-$((3 - leader))"
await 0 '"leader":-1' topic describe wide --json --timeout 5s
await 0 tick consume wide --group earliest --max 1
await 3 "tick*Timeout: the last offsets may not have been committed*skip records: wide/" \
  consume wide --group partial --from latest --max 1 --timeout 2s
expect 0 tick consume wide --group portions --from latest --max 1
# Nor does one whose reader has left, so that it commits nothing more.
{ quorate consume wide --group unread --from latest --timeout 2s 2> unread.out ||
  echo "$?" > unread.code; } | head --lines=1 > /dev/null
equal 3 "$(< unread.code)" "the exit code without a start"
await_text unread.out "skip records: wide/"
kill -TERM "${ticker}"
await_exit "${ticker}"

# A member that has committed all starts remembers that after a rebalance, and
# needs no broker to confirm it at its exit.
expect 0 "" topic create pair --partitions 2 --replication-factor 1
start pair.out consume pair --group pair --from latest --timeout 2s
first=${pid}
await 0 '"committed":0*"committed":0' group describe pair --json
start other.out consume pair --group pair --from latest
await 0 '"partitions":1}*"partitions":1}' group describe pair --json
expect 0 "" cluster kill "broker-${leader}"
kill -TERM "${first}"
await_exit "${first}"
equal 0 "${exit_code}" "the exit code without brokers ($(< pair.out))"
report
