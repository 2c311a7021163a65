#!/bin/bash
# No command chooses between two ensembles that it was given, and a command that
# is printed goes where the printing one went.
# Usage: ensemble_choice_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
export QUORATE_BROKERD="${PWD}/$3"
unset QUORATE_BROKERS
cd "${SCRATCH}"

declare -A member broker
for side in real practice; do
  cluster_up "${side}" --members 1 --brokers 1 > /dev/null
  await 0 "" topic create orders --dir "${side}"
  expect 0 "" create /config "${side}" --dir "${side}"
  member[${side}]=$(QUORATE_DIR=${side} address_of 1)
  broker[${side}]=$(quorate broker list --json --dir "${side}" | json_field address)
done
free_address
silent=${address}
echo line > line
lines_in() { quorate consume orders --until-end --dir "$1" | wc --lines; }

echo "variables that disagree"
export QUORATE_DIR=practice QUORATE_ENDPOINTS=${member[real]}
for command in "delete /config" "topic delete orders" status "member can-stop 1" \
  "snapshot take" "member resume --rejoin" "cluster export"; do
  # shellcheck disable=SC2086
  expect 4 "unset QUORATE_DIR, or unset QUORATE_ENDPOINTS" ${command}
done
QUORATE_ENDPOINTS+=,${silent} expect 4 "unset QUORATE_DIR" topic delete orders
QUORATE_ENDPOINTS=${silent} expect 0 "no member in QUORATE_ENDPOINTS has confirmed" topic list
expect 0 "warning*unset QUORATE_DIR" controller show
expect 0 "${member[practice]}" cluster status
expect 0 "" cluster grow 1
expect 0 practice get /config --dir practice
QUORATE_ENDPOINTS=localhost:${member[practice]##*:} expect 0 practice get /config
QUORATE_DIR=gone expect 0 "holds no cluster*real" get /config
QUORATE_DIR=gone expect 0 "holds no cluster*orders" topic list
unset QUORATE_ENDPOINTS
QUORATE_BROKERS=${broker[real]} expect 4 "unset QUORATE_DIR, or unset QUORATE_BROKERS" \
  topic delete orders
QUORATE_BROKERS=localhost:${broker[practice]##*:} expect 0 orders topic list
unset QUORATE_DIR
expect 4 "omit --dir, or omit --endpoints" delete /config --dir practice \
  --endpoints "${member[real]}"

echo "a command under lock, elect or process follows no overridden variable"
under=(lock /job --dir practice -- "${QUORATE}")
refusal="started this command*its own --dir*"
for variable in QUORATE_DIR=real "QUORATE_ENDPOINTS=${member[real]}"; do
  export "${variable?}"
  expect 4 "${refusal}unset ${variable%=*}" "${under[@]}" delete /config
  expect 4 "${refusal}unset ${variable%=*}" "${under[@]}" topic delete orders
  expect 0 real "${under[@]}" get /config --dir real
  expect 0 real elect /chief --dir real -- "${QUORATE}" get /config
  unset "${variable%=*}"
done
QUORATE_DIR=real expect 4 "${refusal}" "${under[@]}" cluster down
QUORATE_DIR=scratch expect 4 "${refusal}" "${under[@]}" cluster up
QUORATE_DIR=practice expect 0 "${member[practice]}" "${under[@]}" cluster status
QUORATE_BROKERS=${broker[real]} expect 4 "${refusal}" "${under[@]}" topic delete orders
expect 0 real lock /job --dir practice -- env QUORATE_DIR=real "${QUORATE}" get /config
free_address
AWAIT_INIT=default start_coordd founder --id 1 --listen "${address}" --founders "1=${address}"
await 0 founding status --endpoints "${address}"
QUORATE_ENDPOINTS=${address} expect 4 "started this command*its own --endpoints" \
  "${under[@]}" init --timeout 2s
expect 0 "" topic create jobs --dir practice
expect 0 "" produce jobs --file line --dir practice
QUORATE_DIR=real expect 1 "${refusal}" process jobs --dir practice --group g --db jobs.db \
  --attempts 1 --until-end -- "${QUORATE}" produce orders

echo "a pin file is one more name"
expect 0 real get /config --dir real --pin-file "real pin"
for command in "member can-stop 1" "snapshot take" "member resume --rejoin"; do
  # shellcheck disable=SC2086
  expect 4 "rm 'real pin', or omit --endpoints" ${command} \
    --endpoints "${member[practice]}" --pin-file "real pin"
done
expect 0 "${member[real]}" member list --pin-file "real pin" \
  --endpoints "${member[practice]},${member[real]}"
# Which spelling of the one member answers first is a matter of chance.
by_name=localhost:${member[real]##*:}
for list in "${by_name},${member[real]}"{,,} "${member[real]},${by_name}"{,,}; do
  expect 0 "\"endpoint\":\"${list%,*}\"" dump --json --pin-file "real pin" \
    --endpoints "${member[practice]},${list}"
done
expect 5 missing/pin create /once --dir real --pin-file missing/pin
expect 5 missing/pin lock /once --dir real --pin-file missing/pin -- touch ran
# Not even root can lock this pin.
cp "real pin" fixed-pin && mkdir fixed-pin.lock
expect 0 "was not updated" create /pinned --dir real --pin-file fixed-pin
expect 0 "leading*was not updated" elect /pinned --dir real --pin-file fixed-pin -- echo leading
expect 4 Pinned create /once --endpoints "${member[practice]}" --pin-file fixed-pin
expect 0 "${member[real]}" member list --dir real --pin-file fixed-pin
expect 0 "real*was not updated" get /config --dir real --pin-file fixed-pin
expect 1 NoNode stat /once --dir real
[[ ! -e ran ]] || fail "the command has run although the pin file was refused"
mkdir unreadable && echo damaged > unreadable/cluster.json
expect 5 "omit --dir" get /config --dir unreadable --endpoints "${member[real]}"

echo "a declaration is one more name"
quorate cluster export --dir real > real.json
expect 4 "the declaration names" cluster apply real.json --endpoints "${member[practice]}"
expect 0 "" cluster apply real.json --endpoints "${silent}"

echo "members beside brokers can only veto"
produce=(produce orders --file line --brokers "${broker[real]}")
expect 0 "" "${produce[@]}" --endpoints "${member[real]}"
expect 0 "" "${produce[@]}" --endpoints "${member[practice]},${member[real]}"
expect 0 "has confirmed" "${produce[@]}" --endpoints "${member[practice]},${silent}"
expect 4 "omit --brokers, or omit --endpoints" topic delete orders \
  --brokers "${broker[real]}" --endpoints "${member[practice]}" --pin-file new-pin
[[ ! -e new-pin ]] || fail "brokers that were refused have been pinned"
expect 1 DeadLettered "${produce[@]}" --endpoints "${member[practice]}" \
  --dlq vetoed --delivery-timeout 2s
expect 0 WrongEnsemble dlq list --spool vetoed
equal 3 "$(lines_in real)" "the lines that the real brokers have stored"

echo "a command says if silent members have delayed it"
list=(topic list --brokers "${broker[real]}")
[[ "$(quorate "${list[@]}" --endpoints "${silent}" 2>&1)" != *warning* ]] ||
  fail "members that refuse connections are only an outage"
frozen=$(QUORATE_DIR=practice pid_of 1)
pause "${frozen}"
expect 0 "waited a second*omit --endpoints*orders" "${list[@]}" --endpoints "${member[practice]}"
QUORATE_BROKERS=${broker[real]} QUORATE_ENDPOINTS=${member[practice]} \
  expect 0 "waited a second*unset QUORATE_ENDPOINTS*orders" topic list
kill -CONT "${frozen}"

echo "the advice to replay repeats the pin"
export QUORATE_BROKERS=${broker[practice]}
quorate produce orders --file line --pin-file "real pin" --dlq "my spool" \
  --auth digest:a:secret --delivery-timeout 2s &> said || true
replay=$(grep --only-matching 'quorate dlq replay .*' said)
equal "quorate dlq replay --spool 'my spool' --pin-file 'real pin'" "${replay}" "the advice"
! eval "${replay} --delivery-timeout 2s" &> said || fail "the pin was ignored: $(< said)"
equal 0 "$(lines_in practice)" "the lines that the other brokers have stored"
unset QUORATE_BROKERS
expect 0 "member promote 2 --retry-for 1m --dir practice" cluster add --dir practice
report
