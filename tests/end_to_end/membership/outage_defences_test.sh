#!/bin/bash
# Plays the outage's three links (docs/concepts.md). It shows what stops each,
# and then lets it happen, so that the next defence is tested alone. It ends
# with the recovery of docs/recovery.md.
# Usage: outage_defences_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
export QUORATE_BROKERD="${PWD}/$3"
unset QUORATE_BROKERS
cd "${SCRATCH}"

# expect_brokerd CODE TEXT FLAG...
expect_brokerd() {
  QUORATE=timeout expect "$1" "$2" 60 "${QUORATE_BROKERD}" "${@:3}"
}
broker_address() {
  quorate cluster status --dir real --json | grep "\"broker\":$1," | json_field address
}
# start_broker DIRECTORY ADDRESS ENDPOINTS
start_broker() {
  "${QUORATE_BROKERD}" --dir "$1" --listen "$2" --endpoints "$3" 2> "$1.log" &
  started_pids+=($!)
}

cluster_up real --members 1 --brokers 2 --brokerd-flag --session-timeout-ms=4000 > /dev/null
real=$(address_in real 1 | sed -n 1p)
real_id=$(QUORATE_DIR=real ensemble_id)
brokers=$(broker_address 1),$(broker_address 2)
stray=$(broker_address 2)
expect 0 created topic create t --dir real --min-insync 1
expect 0 "" ls / --endpoints "${real}" --pin-file pin

# --- Link 1: a second ensemble forms -------------------------------------------
# Newcomers that list an old member serve its data, although they outnumber it.
expect 0 "" cluster add --count 2 --list-all --dir real
await 0 broker ls / --endpoints "$(address_in real 3)"
# One that lists no old member waits for an operator.
free_address
second=${address}
members=${second},${real}
AWAIT_INIT=default start_coordd second --id 9 --listen "${second}" --founders "9=${second}"
second_pid=$!
await 0 founding status --endpoints "${second}"
expect 3 "--join*quorate init" create /split --endpoints "${second}" --timeout 2s

# Neither it, nor a dead or silent address, is taken for a second ensemble.
for state in waiting frozen; do
  [[ "${state}" != frozen ]] || pause "${second_pid}"
  expect_brokerd 0 "${real_id}" --format --dir "${state}" --id 5 \
    --endpoints "127.0.0.1:1,${members}"
  expect 0 '"t"' topic list --json --endpoints "127.0.0.1:1,${members}"
done
kill -CONT "${second_pid}"

# The operator makes the mistake anyway.
expect 0 "" init --endpoints "${second}"
await 0 "" put /split "" --endpoints "${second}"
second_id=$(QUORATE_ENDPOINTS=${second} ensemble_id)
# both REAL STRAY: the pattern of a message that names these two addresses.
both() {
  printf 'different ensembles: '
  printf '%s at *%s\n' "${real_id}" "$1" "${second_id}" "$2" | LC_ALL=C sort | tr '\n' '*'
}

# A command that hears both does not choose.
await 4 "$(both "${real}" "${second}")" get /split --endpoints "${members}"
await 4 "$(both "${real}" "${second}")" cluster export --endpoints "${members}"
await 4 "$(both "${real}" "${second}")" lock /job --show --endpoints "${members}"

# --- Link 2: a broker becomes its controller -----------------------------------
quorate cluster kill broker-2 --dir real > /dev/null
expect_brokerd 5 "rule 22" --dir real/broker-2/data --listen "${stray}" --endpoints "${second}"
expect_brokerd 5 "$(both "${real}" "${second}")" --format --bootstrap --dir stray --id 2 \
  --endpoints "${members}"
[[ ! -e stray ]] || fail "the refused broker has a directory"
expect 1 NoNode stat /broker --endpoints "${second}"

# A playbook repeats its commands, and reaches only the second ensemble. Its
# broker has kept its disk, or has lost it.
playbook=(--format --bootstrap --id 2)
expect 0 "exists already" init --endpoints "${second}"
expect_brokerd 3 "First check --endpoints" "${playbook[@]}" --dir real/broker-2/data \
  --endpoints "${second}"
expect_brokerd 5 "${real_id}; found ${second_id}*First check --endpoints" "${playbook[@]}" \
  --dir stray --endpoints "${second}" --ensemble "${real_id}"
expect_brokerd 5 "needs --ensemble" "${playbook[@]}" --dir stray --endpoints "${second}"
mkdir letters && touch letters/dear
expect_brokerd 3 "found dear" "${playbook[@]}" --dir letters --endpoints "${second}"
equal dear "$(ls letters)" "the files after a refusal"
[[ ! -e stray ]] || fail "the playbook has left a directory"
expect 1 NoNode stat /broker --endpoints "${second}"
expect_brokerd 0 "${real_id}" "${playbook[@]}" --dir real/broker-2/data \
  --endpoints "${real}" --ensemble "${real_id}"

# The operator formats it for the second ensemble alone, and passes its id.
expect_brokerd 0 "${second_id}" "${playbook[@]}" --dir stray --endpoints "${second}" \
  --ensemble "${second_id}"
start_broker stray "${stray}" "${second}"
stray_pid=$!
await 0 created topic create t --brokers "${stray}"

# --- Link 3: clients believe that broker ---------------------------------------
# send CODE TEXT LINE FLAG...
send() {
  echo "$3" > line
  expect "$1" "$2" produce t --file line "${@:4}"
}
send 0 "1 of 1" 1 --dir real
QUORATE_DIR=real send 0 "1 of 1" 2
send 0 "1 of 1" 3 --dir real --brokers "${brokers}"
send 0 "1 of 1" 4 --endpoints "${real}"
send 0 "1 of 1" 5 --endpoints "${members}" --pin-file pin
send 0 "1 of 1" 6 --brokers "${brokers}" --pin-file pin

await 0 "not registered" broker list --dir real
send 1 "$(both "${brokers%,*}" "${stray}")--pin-file" 7 --brokers "${brokers}" --dlq dead.db
send 1 "$(both "${real}" "${second}")--pin-file" 8 --endpoints "${members}" --dlq dead.db
for list in "--brokers=${brokers}" "--endpoints=${members}"; do
  expect 4 WrongEnsemble consume t --until-end "${list}"
  expect 4 WrongEnsemble process t --group g --db g.db --until-end "${list}"
  expect 4 WrongEnsemble topic delete t "${list}"
  expect 4 WrongEnsemble dlq list --queue t "${list}"
  expect 0 "$(both "${brokers%,*}" "${stray}")" controller show "${list}"
done
echo damaged > bad-pin
expect 4 WrongEnsemble dlq list --queue "t@${brokers}" --pin-file bad-pin
said=$(quorate dlq list --queue "t@${brokers}" --pin-file pin 2>&1 || true)
[[ "${said}" == *WrongEnsemble* && "${said}" != *"from the pin file"* ]] || fail "${said}"
expect 0 '"different_ensembles":true' controller show --dir real --json
expect 0 "different ensembles" controller show --dir real --pin-file pin
expect 0 "${second_id}  yes" controller show --endpoints "${members}" --pin-file pin
expect 4 "${second_id}  yes*Pinned" controller show --endpoints "${second}" --pin-file pin
expect 4 "${second_id}  yes" controller show --brokers "${stray}" --pin-file pin
expect 1 WrongEnsemble dlq replay --spool dead.db --brokers "${brokers}"
expect 0 "2 sent again" dlq replay --spool dead.db --dir real

# A dead letter topic may be in another cluster, and so may a shell's next line.
# But a shell that was given members refuses the brokers of another ensemble.
expect 0 created topic create dead --brokers "${stray}"
expect 1 DeadLettered produce missing --file line --dir real \
  --delivery-timeout 1s --dlq-topic "dead@${stray}"
printf 'topic list --brokers %s\n' "${brokers%,*}" "${stray}" > script
INPUT=script expect 4 WrongEnsemble --endpoints "${real}"
INPUT=script expect 0 dead

# The stray one is not believed just because the right broker is still starting.
free_address
start_broker waiting "${address}" 127.0.0.1:1
await 0 NotReady controller show --brokers "${address},${stray}"
send 1 WrongEnsemble 9 --brokers "${address},${stray}"

equal "$(seq 8)" "$(quorate consume t --until-end --dir real)" "the real topic"
equal "" "$(quorate consume t --until-end --brokers "${stray}" 2>&1)" "the stray topic"

# A client that knows only the stray broker believes it, and pins its ensemble.
send 0 "1 of 1" 9 --brokers "${stray}" --pin-file stray.pin
misled=(--brokers "${brokers%,*}" --pin-file stray.pin)
refusal="WrongEnsemble*pin file stray.pin"
expect 4 "${refusal}" topic list "${misled[@]}"
expect 4 "${refusal}" consume t --until-end "${misled[@]}"
expect 4 "${refusal}" process t --group g --db g.db --until-end "${misled[@]}"
send 1 "${refusal}" 10 "${misled[@]}"
send 1 "pin file stray.pin" 10 "${misled[@]}" --dlq misled.db
expect 1 "warning*${refusal}*0 sent again" dlq replay --spool misled.db "${misled[@]}"

# --- The recovery --------------------------------------------------------------
for command in status health; do
  await 4 "${real_id} at ${real} ?serving, members: 3,*docs/recovery.md" \
    "${command}" --endpoints "${members}"
done
expect 0 '"in_office":true' controller show --brokers "${stray}" --json
expect 0 "stop its brokers*${stray}*broker salvage*--rejoin --endpoints ${second}" \
  retire "${second_id}" --endpoints "${members}"
# Its member no longer counts, and its controller is not shown in office.
expect 0 '"t"' topic list --json --endpoints "${members}"
await 0 '"in_office":false' controller show --brokers "${stray}" --json

kill -KILL "${stray_pid}" "${second_pid}"
await_exit "${stray_pid}"
await_exit "${second_pid}"
start_coordd second --id 9 --listen "${second}" --join "${real}"
await 0 stopped status --endpoints "${second}"
expect 0 "127.0.0.1:1 did not answer*runs as member" member resume --rejoin \
  --endpoints "${second},127.0.0.1:1" --timeout 2m
await 0 healthy health --endpoints "${members}"

expect 0 "" broker salvage stray --dlq salvaged.db
expect 0 "1 sent again" dlq replay --spool salvaged.db --topic t --dir real
equal "$(seq 9)" "$(quorate consume t --until-end --dir real)" "the recovered topic"

report
