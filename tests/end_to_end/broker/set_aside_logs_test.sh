#!/bin/bash
# A broker keeps the logs whose znodes were lost, `broker salvage` brings their
# records back, and the logs give way when the broker's small disk fills up.
# Usage: set_aside_logs_test.sh QUORATE COORDD BROKERD

[[ -n "${HAS_OWN_MOUNTS:-}" ]] ||
  HAS_OWN_MOUNTS=1 exec unshare --map-root-user --mount "$0" "$@"

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
brokerd="${PWD}/$3"
disk=$(mktemp --directory --tmpdir="${TEST_TMPDIR:-/tmp}")
mount -t tmpfs -o size=48m none "${disk}"
data="${SCRATCH}/broker"
log="${SCRATCH}/broker.log"
spool="${SCRATCH}/salvaged.db"

start_broker() {
  # Only a new directory can create the znodes again.
  "${brokerd}" --format --bootstrap --id 2 --endpoints "${ensemble}" \
    --ensemble "$(QUORATE_ENDPOINTS=${ensemble} ensemble_id)" \
    --dir "$(mktemp --directory --tmpdir="${SCRATCH}")" > /dev/null
  "${brokerd}" --format --id 1 --dir "${data}" --endpoints "${ensemble}" > /dev/null
  : > "${log}"
  "${brokerd}" --dir "${data}" --listen "${QUORATE_BROKERS}" \
    --endpoints "${ensemble}" 2>> "${log}" &
  broker_pid=$!
  started_pids+=("${broker_pid}")
  await_text "${log}" 'msg="ready"'
}
stop_broker() {
  kill "${broker_pid}"
  reap "${broker_pid}"
}
# send_megabytes TOPIC COUNT
send_megabytes() {
  seq --format=%01000g "$(($2 * 1000))" | quorate produce "$1" > /dev/null
}
# Prints the records of `orders` without what a replay changes.
orders() {
  quorate consume orders --until-end --json | sed 's/"timestamp_ms":[0-9]*//'
}
await_no_file() {
  for _ in {1..300}; do [[ -e "$1" ]] && sleep 0.1 || return 0; done
  fail "$1 is still there"
}

cluster_up "${SCRATCH}/cluster" --members 1 > /dev/null
ensemble=$(address_in "${SCRATCH}/cluster" 1)
free_address
export QUORATE_BROKERS="${address}"
start_broker
for topic in orders large deleted; do expect 0 "" topic create "${topic}"; done
printf 'k=1\nno key\n=empty key\n\xfe=\xff\nk=1\n' |
  quorate produce orders --key-separator = > /dev/null
sent=$(orders)
send_megabytes large 20
send_megabytes deleted 1

# --- Only `topic delete` erases a log -------------------------------------------
expect 0 "" topic delete deleted
await_no_file "${data}/data/deleted-0.checkpoint"
expect 5 "a broker is running" broker salvage "${data}" --dlq "${spool}"
stop_broker
expect 0 "" deleteall /broker --force --endpoints "${ensemble}"
start_broker
await_text "${log}" 'aside" topic="orders" partition=0 start_offset=0 end_offset=5'
stop_broker
expect 0 "moved" data move "${data}" "${disk}/broker"
data="${disk}/broker"
aside="${data}/data/set-aside"
equal "large-0 orders-0" "$(cd "${aside}" && echo * | sed 's/\.[0-9]*//g')" \
  "logs that were set aside"

# --- Salvage brings each record back once ---------------------------------------
start_broker
expect 0 "" topic create orders
salvage=(broker salvage "${aside}"/orders-* --dlq "${spool}")
expect 0 "orders-0: 5 read, 5 added" "${salvage[@]}"
[[ "$(quorate "${salvage[@]}" 2>&1)" != *warning* ]] || fail "a warning before any replay"
expect 0 "" dlq replay --spool "${spool}"
expect 0 "has replayed them before*new file" "${salvage[@]}"
expect 0 '"records":5,"added":0,' "${salvage[@]}" --json
expect 0 "" dlq replay --spool "${spool}"
equal "${sent}" "$(orders)" "salvaged records"

# --- The oldest log gives way before a write is refused -------------------------
expect 0 "" topic create filler
send_megabytes filler 18
large=("${aside}"/large-*)
[[ -d "${large[0]}" ]] || fail "a log was deleted although there was space"
send_megabytes filler 5
await_text "${log}" 'msg="deleted a log that was set aside" topic="large"'
send_megabytes filler 10
equal 0 "$(grep --count 'disk full' "${log}")" "reports of a full disk"
expect 0 "5 read" "${salvage[@]}"
stop_broker

# --- Salvage saves what is whole, on a read-only disk ----------------------------
truncate --size=3M "${data}"/data/filler-0/*.log
mount -o remount,bind,ro "${disk}"
expect 5 "filler-0: [1-9]* to 32999 were NOT saved*orders-0: 5 read, 0 added" \
  broker salvage "${data}" --dlq "${spool}"
expect 2 "outside of" broker salvage "${data}" --dlq "${data}/salvaged.db"
expect 5 "expected a broker's directory" broker salvage "${disk}" --dlq "${spool}"

# --- Salvage keeps the order if one replica has lost its start ------------------
expect 0 "" deleteall /broker --force --endpoints "${ensemble}"
data="${SCRATCH}/longer"
spool="${SCRATCH}/ordered.db"
start_broker
expect 0 "" topic create numbers --segment-bytes 1048576
send_megabytes numbers 3
stop_broker
cp --recursive "${data}" "${SCRATCH}/shorter"
rm "${SCRATCH}"/shorter/data/numbers-0/00000000000000000000.*
expect 5 "shorter/*offsets 0 to * are missing" \
  broker salvage "${SCRATCH}/shorter" "${data}" --dlq "${spool}"
start_broker
expect 0 "" topic create replayed
expect 0 "" dlq replay --spool "${spool}" --to replayed
equal "$(seq 3000)" "$(quorate consume replayed --until-end | sed 's/^0*//')" \
  "order of the salvaged records"
stop_broker

# --- The recipe of Recovery, for replicas that are damaged in different places --
unset QUORATE_BROKERS
export QUORATE_BROKERD="${brokerd}" QUORATE_DIR="${SCRATCH}/pair"
spool="${SCRATCH}/pair.db"
cluster_up "${QUORATE_DIR}" --members 1 --brokers 2 > /dev/null
expect 0 "" topic create orders
for n in {0..4}; do echo "record-${n}" | quorate produce orders > /dev/null; done
# damage BROKER RECORD
damage() {
  local file at
  file=$(echo "${QUORATE_DIR}/broker-$1"/data/data/orders-0/*.log)
  at=$(grep --text --byte-offset --only-matching "record-$2" "${file}")
  printf x | dd of="${file}" bs=1 seek="${at%:*}" conv=notrunc status=none
}
quorate cluster down > /dev/null
damage 1 1
damage 2 3
expect 5 '"records":4,"added":4,"next_offset":1,*"missing":\[{"first":1,"last":1}\]' \
  broker salvage "${QUORATE_DIR}/broker-1/data" --dlq "${SCRATCH}/one.db" --json
expect 5 "offsets 1 to 1 were NOT saved*offsets 3 to 3 were NOT saved*pair.db: 5" \
  broker salvage "${QUORATE_DIR}"/broker-*/data --dlq "${spool}"
expect 0 "brokers at" cluster up
expect 0 "" topic delete orders
await 0 "" topic create orders
expect 0 "5 sent again" dlq replay --spool "${spool}" --topic orders
equal "$(printf 'record-%s\n' {0..4})" \
  "$(quorate consume orders --until-end | sort)" "the records of two damaged logs"
report
