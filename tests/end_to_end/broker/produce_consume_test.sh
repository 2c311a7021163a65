#!/bin/bash
# produce, consume and dlq against real brokers: what goes in comes out once,
# what cannot be delivered waits in the spool, and bad input is refused.
# Usage: produce_consume_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
QUORATE_BROKERD="${PWD}/$3"
export QUORATE_BROKERD
unset QUORATE_BROKERS
SPOOL="${SCRATCH}/letters.spool"

# Without a cluster.
expect 2 "no brokers given" produce t
expect 2 "no brokers given" consume t
expect 2 "exactly one of --spool FILE and --queue" dlq list
expect 2 "exactly one of --spool FILE and --queue" \
  dlq replay --spool a --queue b --brokers localhost:1
expect 2 "expected TOPIC" dlq list --queue no/topic@localhost:1
expect 2 "--dlq or --dlq-topic, not both" \
  produce t --dlq a --dlq-topic b --brokers localhost:1
expect 5 "" dlq list --spool "${SCRATCH}/none"
printf 'no database at all, whatever it is\n%.0s' {1..100} > "${SCRATCH}/other"
expect 5 "" dlq list --spool "${SCRATCH}/other"
expect 5 "cannot open" produce t --file "${SCRATCH}/none" --brokers localhost:1
expect 2 "--batch-bytes" produce t --batch-bytes 0 --brokers localhost:1
expect 2 "--from" consume t --from middle --brokers localhost:1

# Lines become dead letters if no broker can be found, and soon after a signal.
seq 3 > "${SCRATCH}/three"
expect 1 "3 messages are dead letters" produce t --file "${SCRATCH}/three" \
  --dlq "${SCRATCH}/lost.spool" --endpoints localhost:1 --delivery-timeout 1s
expect 1 "dead letters*NotReady*failed*1 message is a dead letter" \
  produce t --file <(echo one) \
  --dlq "${SCRATCH}/any.spool" --dir "${SCRATCH}/none" --delivery-timeout 1s
# stop_soon READY ARGUMENT...: signals the command once the file READY exists.
stop_soon() {
  "${QUORATE}" "${@:2}" --brokers localhost:1 --delivery-timeout 10m \
    > "${SCRATCH}/stopped" 2>&1 &
  started_pids+=($!)
  within 120 test -e "$1"
  sleep 1
  kill -TERM "${started_pids[-1]}"
  await_exit "${started_pids[-1]}"
  equal 1 "${exit_code}" "exit code of $2 after a signal"
}
stop_soon "${SCRATCH}/stop.spool" produce t --file <(seq 400000) --json \
  --dlq "${SCRATCH}/stop.spool"
lines=$(sed -n 's/.*"lines":\([0-9]*\).*/\1/p' "${SCRATCH}/stopped")
((lines < 30000)) || fail "produce held ${lines} lines in an outage"
expect 0 "${lines} waiting" dlq list --spool "${SCRATCH}/stop.spool" --limit 1
chmod 660 "${SCRATCH}/lost.spool"
stop_soon "${SCRATCH}/lost.spool-replay" dlq replay --spool "${SCRATCH}/lost.spool"
await_text "${SCRATCH}/stopped" "Interrupted: 3 dead letters are still waiting"
equal 660 "$(stat --format=%a "${SCRATCH}/lost.spool-replay")" "mode of the lock"

cluster_up "${SCRATCH}/cluster" --members 1 --brokers 3 > /dev/null
export QUORATE_DIR="${SCRATCH}/cluster"
expect 0 "" topic create t --partitions 3
expect 1 "NoTopic" consume nowhere --until-end
expect 2 "no partition 9" consume t --partition 9 --until-end
expect 2 "--partition cannot be combined with --group" \
  consume t --group g --partition 1

# What goes in comes out.
seq -f 'key%.0f:value' 1000 > "${SCRATCH}/input"
expect 0 "1000 of 1000" produce t --file "${SCRATCH}/input" --key-separator :
quorate consume t --until-end --key-separator : | sort -V > "${SCRATCH}/output"
cmp "${SCRATCH}/input" "${SCRATCH}/output" || fail "another output than input"
equal 7 "$(quorate consume t --max 7 | wc -l)" "records of --max 7"
equal 1000 "$(quorate consume t --until-end --json |
  grep -c '"headers":\[{"name":"quorate-message-id"')" "message ids"

# Ctrl-C before the last line is no success.
expect 0 "" topic create cut --partitions 1
mkfifo "${SCRATCH}/lines"
"${QUORATE}" produce cut --json --file "${SCRATCH}/lines" \
  > "${SCRATCH}/interrupted" 2>&1 &
producing=$!
started_pids+=("${producing}")
# For reading, too: then it does not wait for a reader, which may have ended.
exec 9<> "${SCRATCH}/lines"
echo "before it" >&9
await 0 "before it" consume cut --until-end
kill -INT "${producing}"
await_exit "${producing}"
exec 9>&-
equal 1 "${exit_code}" "exit code of a produce that was interrupted"
await_text "${SCRATCH}/interrupted" '"interrupted":true'
await_text "${SCRATCH}/interrupted" "the input after line 1 "
"${QUORATE}" consume cut --max 2 > "${SCRATCH}/one_of_two" 2>&1 &
started_pids+=($!)
await_text "${SCRATCH}/one_of_two" "before it"
kill -TERM "${started_pids[-1]}"
await_exit "${started_pids[-1]}"
equal 1 "${exit_code}" "exit code of a consume --max that was interrupted"

# What could not be written is read again.
if quorate consume t --group full --until-end > /dev/full 2>&1; then
  fail "wrote to a full disk"
fi
equal 1000 "$(quorate consume t --group full --until-end | wc -l)" "written"
# Nor is what is left in a pipe passed over. Bash reads no byte too many.
quorate consume t --group gone --until-end | { read -r _; } || true
equal 1000 "$(quorate consume t --group gone --until-end | wc -l)" "left over"
# Once nobody reads, it ends as other tools do, though no record comes.
ended_by() { "$@" || echo "$?" > "${SCRATCH}/ended_by"; }
ended_by quorate consume t --group gone | true
equal 141 "$(cat "${SCRATCH}/ended_by")" "exit code once nobody reads"
# Also from the middle of a write, and then it has left its group.
expect 0 "" topic create wide --partitions 1
seq -f '%0999.0f' 300 > "${SCRATCH}/wide"
expect 0 "300 of 300" produce wide --file "${SCRATCH}/wide"
rm "${SCRATCH}/ended_by"
ended_by quorate consume wide --group cut_off | head -n 1 > /dev/null
equal 141 "$(cat "${SCRATCH}/ended_by")" "exit code of who was cut off"
expect 0 '"members":\[\]' group describe cut_off --json
equal 300 "$(quorate consume wide --group cut_off --until-end | wc -l)" \
  "after who was cut off"
# A group reads each once.
equal 1000 "$(quorate consume t --group g --until-end | wc -l)" "first time"
equal 0 "$(quorate consume t --group g --until-end | wc -l)" "second time"

# How far a group is behind, also where it has committed nothing; and it is sent
# back and forth.
lag() {
  quorate group describe "$1" --json | grep -o '"lag":[0-9]*' |
    awk -F : '{ sum += $2 } END { print sum }'
}
equal 3 "$(quorate consume t --group behind --max 3 | wc -l)" "of --max 3"
equal 997 "$(lag behind)" "lag"
expect 0 "behind resumes t/2 at 0" group reset behind t --to earliest
equal 1000 "$(lag behind)" "lag after a reset"
expect 0 '"partition":1,"committed":2}' group reset behind t --partition 1 \
  --to 2 --json
equal 998 "$(quorate consume t --group behind --until-end | wc -l)" "again"
expect 0 "" group reset behind t --to latest
equal 0 "$(lag behind)" "lag at the end"
expect 2 "--to: expected earliest" group reset behind t
expect 2 "not between" group reset behind t --to 1001
expect 2 "no partition 3" group reset behind t --partition 3 --to 0
expect 1 "NoTopic" group reset behind nowhere --to latest
"${QUORATE}" consume t --group behind > /dev/null &
started_pids+=($!)
await 0 '"members":\[{' group describe behind --json
expect 1 "GroupNotEmpty" group reset behind t --to earliest
kill -INT "${started_pids[-1]}"
await_exit "${started_pids[-1]}"

# Who gets no partition, as others have them all, has nothing to read.
"${QUORATE}" consume cut --group few > /dev/null &
reading=$!
started_pids+=("${reading}")
await 0 '"partitions":1}' group describe few --json
"${QUORATE}" consume cut --group few --until-end > "${SCRATCH}/none_left" 2>&1 &
started_pids+=($!)
await_exit "${started_pids[-1]}"
equal 0 "${exit_code}" "exit code of who gets no partition"
await_text "${SCRATCH}/none_left" "other members of group few"
kill -INT "${reading}"
await_exit "${reading}"

# A group has not reached the end of a topic that was deleted meanwhile. Its
# pipe is read too slowly for it to finish before it learns of the deletion.
mkfifo "${SCRATCH}/slowly"
for is_made_again in false true; do
  expect 0 "" topic create doomed --partitions 1
  expect 0 "" produce doomed --file <(seq 30000)
  "${QUORATE}" consume doomed --group "doomed_${is_made_again}" --until-end \
    > "${SCRATCH}/slowly" 2> "${SCRATCH}/doomed" &
  reading=$!
  started_pids+=("${reading}")
  exec 9< "${SCRATCH}/slowly"
  read -r -u 9 _
  expect 0 "" topic delete doomed
  if "${is_made_again}"; then expect 0 "" topic create doomed --partitions 1; fi
  python3 -c 'import os, time
while os.read(9, 64): time.sleep(0.02)' &
  exec 9<&-
  await_exit "${reading}"
  equal 1 "${exit_code}" "exit code after the topic was deleted"
  grep --quiet NoTopic "${SCRATCH}/doomed" || fail "$(< "${SCRATCH}/doomed")"
done

# Nor has a processor. It cannot finish, because a consumer has the partition.
expect 0 "" produce doomed --file "${SCRATCH}/three"
"${QUORATE}" consume doomed --group idle > /dev/null 2>&1 &
reading=$!
started_pids+=("${reading}")
await 0 '"partitions":1}' group describe idle --json
"${QUORATE}" process doomed --group idle --db "${SCRATCH}/idle.db" --until-end \
  > "${SCRATCH}/doomed" 2>&1 &
started_pids+=($!)
await 0 'stable*"partitions":0}' group describe idle --json
expect 0 "" topic delete doomed
await_exit "${started_pids[-1]}"
equal 1 "${exit_code}" "exit code of a processor whose topic was deleted"
await_text "${SCRATCH}/doomed" "was deleted before its end was read"
kill -INT "${reading}" 2> /dev/null || true # It may have ended with NoTopic.
await_exit "${reading}"
((exit_code <= 1)) || fail "exit code ${exit_code} of the consumer"

# Retention passes what a group has committed: it goes on, and says so.
expect 0 "" topic create short --retention-bytes 1 --segment-bytes 65536
head -n 10 "${SCRATCH}/input" > "${SCRATCH}/ten"
expect 0 "" produce short --file "${SCRATCH}/ten"
expect 0 "" consume short --group away --max 3
expect 0 "processed 10" process short --group slow --db "${SCRATCH}/slow.db" \
  --until-end
for ((tries = 0; tries < 600; ++tries)); do
  quorate produce short --file "${SCRATCH}/input" > /dev/null
  start=$(quorate group describe away --json |
    sed -n 's/.*"start":\([0-9]*\).*/\1/p')
  if ((${start:-0} > 10)); then break; fi
done
expect 0 "short/0 has no offset 3 any more" consume short --group away \
  --until-end
equal 0 "$(lag away)" "lag of who was away"
expect 0 "short/0 has no offset 10 any more" process short --group slow \
  --db "${SCRATCH}/slow.db" --until-end

# What cannot be delivered waits, and is sent again.
expect 1 "neither acknowledged nor" produce later --file "${SCRATCH}/input" \
  --delivery-timeout 10s
expect 1 "1000 messages are dead letters" produce later \
  --file "${SCRATCH}/input" --key-separator : --dlq "${SPOOL}"
equal 1000 "$(quorate dlq list --spool "${SPOOL}" --json | wc -l)" "letters"
expect 0 "NoTopic" dlq list --spool "${SPOOL}" --limit 3
expect 0 "quorate-message-id" dlq show 17 --spool "${SPOOL}"
expect 1 "NoLetter" dlq show 7000 --spool "${SPOOL}"
expect 2 "exactly one of an ID" dlq drop --spool "${SPOOL}"
expect 1 "could not be delivered" dlq replay --spool "${SPOOL}" --limit 5 \
  --delivery-timeout 10s
expect 0 "" topic create later --partitions 2
expect 0 "10 sent again" dlq replay --spool "${SPOOL}" --limit 10
expect 0 "990 sent again" dlq replay --spool "${SPOOL}"
expect 0 "0 sent again" dlq replay --spool "${SPOOL}"
quorate consume later --until-end --key-separator : | sort -V \
  > "${SCRATCH}/output"
cmp "${SCRATCH}/input" "${SCRATCH}/output" || fail "the replay differs"
expect 0 "dropped 1000" dlq drop --done --spool "${SPOOL}"
expect 0 '"dropped":0' dlq drop --all --spool "${SPOOL}" --json
# However many they are, and however long it takes.
many_lines() {
  seq 11000
  sleep 2
  seq 1000
}
expect 1 "12000 messages are dead letters" produce t --partition 9 \
  --file <(many_lines) --dlq "${SCRATCH}/many.spool"
expect 1 "no partition 9*--to TOPIC" dlq replay --dlq "${SCRATCH}/many.spool" \
  --limit 1

# Neither undo nor import restores or alters a topic.
quorate export /broker > "${SCRATCH}/broker.json" 2> /dev/null
quorate export /broker/topics/cut > "${SCRATCH}/cut.json"
expect 0 "0 created, 0 changed" import "${SCRATCH}/cut.json"
refusal="nothing was changed*broker salvage*broker adopt*later writes"
expect 1 "${refusal}" import "${SCRATCH}/cut.json" --to /broker/topics/short \
  --overwrite
expect 0 "" topic delete cut
expect 1 "${refusal}" import "${SCRATCH}/broker.json"
expect 1 "${refusal}" undo /broker/topics/cut "${QUORATE_DIR}/member-1/data"
expect 1 "NoNode" get /broker/topics/cut
expect 0 "2 created" undo /broker/topics/cut "${QUORATE_DIR}/member-1/data" \
  --to /copy
# An ensemble without /broker takes them, also after an interrupted import.
cluster_up "${SCRATCH}/bare" --members 1 > /dev/null
bare=(--dir "${SCRATCH}/bare")
expect 0 "new, empty topics" import "${SCRATCH}/broker.json" "${bare[@]}"
for path in /broker{,/topics{,/wide,/wide/0},/ids,/groups,/producer_ids,/controller_epoch}; do
  expect 1 "BrokerTopics*topic delete*--force" delete "${path}" "${bare[@]}"
  expect 1 "BrokerTopics*topic delete*--force" deleteall "${path}" "${bare[@]}"
done
expect 0 "" create /broker/topics/mistyped "${bare[@]}"
expect 0 "" delete /broker/topics/mistyped "${bare[@]}"
expect 0 "" deleteall /broker/topics/wide --force "${bare[@]}"
expect 0 "new, empty topics" import "${SCRATCH}/broker.json" "${bare[@]}"
expect 0 "" deleteall /broker/controller_epoch --force "${bare[@]}"
expect 0 "1 created" undo /broker/controller_epoch \
  "${SCRATCH}/bare/member-1/data" "${bare[@]}"
expect 0 "" cluster down "${bare[@]}"

# A queue's name may be too long for the name of its group.
long=$(printf 'd%.0s' {1..200})
expect 0 "" topic create "${long}" --partitions 1
expect 0 "0 sent again" dlq replay --queue "${long}"

# The same in a topic.
expect 0 "" topic create dead --partitions 1
expect 1 "dlq replay --queue dead" produce last --file "${SCRATCH}/ten" \
  --key-separator : --dlq-topic dead
equal 10 "$(quorate dlq list --queue dead --json | wc -l)" "letters in a topic"
expect 0 "NoTopic" dlq list --queue dead --topic last --limit 3
expect 0 "quorate-message-id" dlq show 0/2 --queue dead
expect 2 "PARTITION/OFFSET" dlq show 17 --queue dead
expect 1 "NoLetter" dlq show 0/10 --queue dead
expect 1 "NotFirst" dlq drop 0/1 --queue dead
expect 0 "dropped 1" dlq drop 0/0 --queue dead
expect 0 "" topic create last --partitions 1
expect 2 "processed in order" dlq replay --queue dead --topic last
expect 0 "4 sent again" dlq replay --queue dead --limit 4
expect 0 "5 sent again" dlq replay --queue dead
expect 0 "0 sent again" dlq replay --queue dead
quorate consume last --until-end --key-separator : > "${SCRATCH}/output"
tail -n +2 "${SCRATCH}/ten" | cmp - "${SCRATCH}/output" ||
  fail "the replay of a topic differs"
expect 0 "dropped 0" dlq drop --all --queue dead
# Without @, the topic is at --brokers.
broker=$(quorate get /broker/ids/1 | json_field address)
for command in "produce last --dlq-topic" "dlq list --queue" "dlq replay --queue" \
  "dlq drop --all --queue" "dlq show 0/2 --queue"; do
  # shellcheck disable=SC2086 # It is split into words on purpose.
  QUORATE_DIR='' expect 0 "" ${command} dead --brokers "${broker}"
done

# Commands work with little address space. gRPC starts threads for each core.
limited() (
  ulimit -S -s 8192 -v $((300000 + 20000 * $(getconf _NPROCESSORS_CONF)))
  timeout --signal=KILL 60 "${QUORATE}" "$@" 2>&1
)
expect 0 "" topic create limited
seq 30000 | limited produce limited > /dev/null
equal 30000 "$(limited consume limited --until-end | wc -l)" "under ulimit -v"
equal ran "$(limited lock /limited -- echo ran)" "a lock under ulimit -v"

# Nobody waits for ever for a leader that is dead, or for a quorum.
expect 0 "" topic create alone --replication-factor 1
leader=$(quorate topic describe alone --json |
  sed 's/.*"leader":\([0-9]*\).*/\1/')
expect 0 "" topic create spread --partitions 3 --replication-factor 1
expect 0 "" produce spread --file "${SCRATCH}/input" --key-separator :
expect 0 "" cluster kill "broker-${leader}"
# A processor reads the partitions that still have a leader.
"${QUORATE}" process spread --group rest --db "${SCRATCH}/rest.db" > /dev/null &
started_pids+=($!)
await 0 '"committed":[1-9]' group describe rest --json --timeout 2s
kill -TERM "${started_pids[-1]}"
await_exit "${started_pids[-1]}"
expect 3 "leader must be running" consume alone --until-end --timeout 1s
expect 3 "leader must be running" consume alone --timeout 1s
expect 0 "brokers at" cluster up
equal 1000 "$(quorate consume t --until-end | wc -l)" "after a restart"
broker=$(quorate get /broker/ids/1 | json_field address)
expect 0 "" cluster kill 1
expect 3 "cluster up" consume t --group new --until-end --timeout 1s
expect 3 "have lost the ensemble" consume t --group new --until-end \
  --timeout 3s --brokers "${broker}"
report
