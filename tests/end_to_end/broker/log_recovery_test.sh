#!/bin/bash
# Brokers keep their records through a damaged log, a move to another broker,
# and a restore of metadata that is older than the logs.
# Usage: log_recovery_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
export QUORATE_BROKERD="${PWD}/$3"
export QUORATE_DIR="${SCRATCH}/cluster"
unset QUORATE_BROKERS

# holds TOPIC COUNT: the topic has the numbers up to COUNT, each once.
holds() {
  equal "$(seq "$2")" "$(quorate consume "$1" --until-end | sort -n)" "topic $1"
}
# send TOPIC FIRST LAST
send() {
  seq "$2" "$3" | quorate produce "$1" > /dev/null
}
# stop_broker ID: stops it as an operator does.
stop_broker() {
  local pid
  pid=$(quorate cluster status --json |
    sed -n "s/.*\"broker\":$1,.*\"pid\":\([0-9]*\),.*/\1/p")
  kill "${pid}"
  await_end "${pid}"
}

cluster_up "${QUORATE_DIR}" --members 1 --brokers 3 \
  --brokerd-flag --session-timeout-ms=4000 > /dev/null
expect 0 "" topic create orders
expect 0 "" topic create again
send orders 1 100
send again 1 5

# --- Each line that fails is named ---------------------------------------------
expect 0 "" topic create narrow --max-batch-bytes 1024
printf '%2000s\n%2000s\nsmall\n%2000s\n' a b c > "${SCRATCH}/lines"
produce=(produce narrow --file "${SCRATCH}/lines" --batch-bytes 1)
expect 1 "lines 1 to 2 failed: TooLarge*line 4 failed" "${produce[@]}"
expect 1 '"failed_lines":\[{"first":1,"last":2,' "${produce[@]}" --json

# --- The last broker to stop loses its log -------------------------------------
stop_broker 1
await 0 '"isr":\[2,3\]' topic describe orders --json
stop_broker 2
await 0 "3 (eligible: 2)" topic describe orders
stop_broker 3
rm -r "${QUORATE_DIR}"/broker-3/data/data/orders-0*
expect 0 "brokers at" cluster up
holds orders 100
await 0 '"leader":1,*"isr":\[1,2,3\]' topic describe orders --json
expect 0 "a replica is offline" cluster logs broker-3

# --- A dead broker is replaced, after the backup -------------------------------
expect 0 "" snapshot save "${SCRATCH}/backup"
expect 0 "broker-4" cluster up --brokers 4
expect 0 "" cluster kill broker-1
expect 2 "--from and --to" topic reassign orders
expect 2 "already has a replica" topic reassign orders --from 1 --to 2
expect 1 "broker 9 is not registered" topic reassign orders --from 1 --to 9
await 0 '"isr":\[2,3\]' topic describe orders --json
expect 0 "moved 1 partition" topic reassign orders --from 1 --to 4
expect 0 "moved 0 partitions" topic reassign orders --from 1 --to 4
expect 0 '"replicas":\[4,2,3\],"isr":\[4,2,3\]' topic describe orders --json
send orders 101 200
expect 0 "" topic create later --partitions 2
send later 1 50
expect 0 "" topic delete again
expect 0 "" topic create again
send again 1 3
quorate cluster down > /dev/null

# --- The backup is restored ----------------------------------------------------
# It names broker 1 as the leader of orders, which lacks the later records.
brokers="${QUORATE_DIR}"
export QUORATE_DIR="${SCRATCH}/other"
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
expect 5 "was not rescued or restored" broker adopt --ids 1 "${brokers}/broker-1/data"
quorate cluster down > /dev/null

export QUORATE_DIR="${SCRATCH}/restored"
cluster_up "${QUORATE_DIR}" --from-snapshot "${SCRATCH}/backup" > /dev/null
expect 2 "--ids is required" broker adopt "${brokers}"/broker-{2,3}/data
adopt=(broker adopt --ids "1,2,3,4")
expect 1 "broker 1, 4 are still missing" "${adopt[@]}" \
  "${brokers}"/broker-{2,3}/data
expect 1 "broker 4 are still missing" "${adopt[@]}" \
  "${brokers}/broker-1/data"
expect 0 "topic later is newer*broker 2, 3, 4 can now" "${adopt[@]}" \
  "${brokers}"/broker-{2,3,4}/data
mkdir --parents "${brokers}/broker-1/data/data/set-aside/gone-0.1"
expect 0 "set-aside are not adopted*broker 1 can now" "${adopt[@]}" \
  "${brokers}/broker-1/data"

ensemble=$(quorate status --json | json_field endpoint | head --lines=1)
QUORATE_BROKERS=""
for id in 1 2 3 4; do
  free_address
  "${QUORATE_BROKERD}" --dir "${brokers}/broker-${id}/data" \
    --listen "${address}" --endpoints "${ensemble}" 2> "${SCRATCH}/${id}.log" &
  started_pids+=($!)
  await_text "${SCRATCH}/${id}.log" 'msg="ready"'
  QUORATE_BROKERS+="${QUORATE_BROKERS:+,}${address}"
done
export QUORATE_BROKERS
unset QUORATE_DIR
await 0 '"isr":\[2,3,4\]' topic describe orders --json
send orders 201 300
holds orders 300
send later 51 60
holds later 60
holds again 3

# --- The znode of a partition can return, unlike that of its topic ---------------
unset QUORATE_BROKERS
export QUORATE_DIR="${SCRATCH}/small"
member="${QUORATE_DIR}/member-1/data"
cluster_up "${QUORATE_DIR}" --members 1 --brokers 1 > /dev/null
expect 0 "" topic create orders
expect 0 "" topic create deleted --partitions 2
send orders 1 5
partition=/broker/topics/orders/0
quorate export "${partition}" > "${SCRATCH}/partition.json"
expect 0 "" delete "${partition}" --force
expect 0 "1 created" undo "${partition}" "${member}"
# The restart outdates the export, so the import is refused; follow its advice.
expect 0 "" cluster restart broker-1
holds orders 5
current=$(quorate get "${partition}")
expect 0 "" delete "${partition}" --force
expect 1 "BrokerTopics*${partition}*can lose records*undo" import "${SCRATCH}/partition.json"
expect 0 "1 created" undo "${partition}" "${member}"
equal "${current}" "$(quorate get "${partition}")" "the partition after the undo"
quorate cluster down > /dev/null
expect 0 "brokers at" cluster up
holds orders 5
expect 0 "" topic delete deleted
expect 1 "BrokerTopics*salvage*later writes" undo /broker/topics/deleted/0 "${member}"
expect 1 BrokerTopics import "${SCRATCH}/partition.json" --to /broker/topics/deleted/0
no_file_matches() { ! compgen -G "$1"; }
within 120 no_file_matches "${QUORATE_DIR}/broker-1/data/data/deleted-?.checkpoint"
expect 0 "" topic create deleted
expect 1 BrokerTopics undo /broker/topics/deleted/1 "${member}"

# --- Readers notice that the only disk was reverted -----------------------------
logs="${QUORATE_DIR}/broker-1/data/data"
expect 0 "" topic create reverted
expect 0 "" produce reverted --file <(seq 2)
quorate cluster down > /dev/null
mkdir "${SCRATCH}/earlier"
cp --archive "${logs}"/reverted-0* "${SCRATCH}/earlier"
expect 0 "brokers at" cluster up
expect 0 "" produce reverted --file <(seq 3 4)
equal "$(seq 4)" "$(quorate consume reverted --group read --until-end)" "the first run"
expect 0 "" group reset reset reverted --to latest
process=(process reverted --group stored --db "${SCRATCH}/stored.db" --until-end)
expect 0 "processed 4" "${process[@]}"
quorate cluster down > /dev/null
cp --archive "${SCRATCH}/earlier"/* "${logs}"
expect 0 "brokers at" cluster up
# The log ends where it did before, so only its content differs.
expect 0 "" produce reverted --file <(seq 5 6)
for group in read reset; do
  equal "$(seq 5 6)" "$(quorate consume reverted --group "${group}" --until-end \
    2> "${SCRATCH}/said")" "the new records of group ${group}"
  await_text "${SCRATCH}/said" "its log has lost records; resuming at 2"
  equal "" "$(quorate consume reverted --group "${group}" --until-end)" "the next run"
done
expect 1 "has lost records*use a new group and a new database" "${process[@]}"

# --- A lone broker that was restarted adopts at once ----------------------------
expect 0 "" snapshot save "${SCRATCH}/one-broker"
quorate cluster down > /dev/null
expect 0 "lacks all writes after*broker adopt DATA_DIR --ids*rm PIN_FILE" snapshot restore \
  "${SCRATCH}/one-broker" "${SCRATCH}/unused" --address 127.0.0.1:1
export QUORATE_DIR="${SCRATCH}/restored-one"
cluster_up "${QUORATE_DIR}" --from-snapshot "${SCRATCH}/one-broker" > /dev/null
expect 0 "broker 1 can now" broker adopt --ids 1 "${SCRATCH}/small/broker-1/data"
report
