#!/bin/bash
# Moves members and brokers from plaintext to TLS under load, as
# docs/security.md describes.
# Usage: tls_migration_test.sh QUORATE COORDD BROKERD STEADY_WRITER

# shellcheck source=tests/end_to_end/cluster.sh
source tests/end_to_end/cluster.sh
brokerd="${PWD}/$3" writer="${PWD}/$4"
cd "${SCRATCH}"

declare -A at pid
quorate cert init ca
for name in member:{1,2,3} broker:{1,2,3} operator:alice; do
  quorate cert issue "${name}" --ca ca
  free_address
  at[${name/:/-}]=${address}
done
export QUORATE_ENDPOINTS="${at[member-1]},${at[member-2]},${at[member-3]}"
export QUORATE_BROKERS="${at[broker-1]},${at[broker-2]}"
alice=(--tls-cert ca/operator-alice.pem --tls-key ca/operator-alice.key
  --tls-ca ca/ca.pem)

# start SERVER [tls | tls-only]: stops it first if it runs.
start() {
  local command=("${brokerd}" --endpoints "${QUORATE_ENDPOINTS}")
  if [[ "$1" == member-* ]]; then
    command=("${QUORATE_COORDD}" --segment-bytes=4194304 --id "${1#*-}"
      --await-init=false --founders "1=${at[member-1]},2=${at[member-2]},3=${at[member-3]}")
  fi
  if (($# > 1)); then
    command+=(--tls-cert "ca/$1.pem" --tls-key "ca/$1.key" --tls-ca ca/ca.pem)
    [[ "$2" == tls-only ]] || command+=(--tls-allow-plaintext)
  fi
  if [[ -n "${pid[$1]:-}" ]] && kill "${pid[$1]}"; then reap "${pid[$1]}"; fi
  "${command[@]}" --dir "$1" --listen "${at[$1]}" 2> "$1.log" &
  pid[$1]=$!
  started_pids+=($!)
}

for id in 1 2 3; do start "member-${id}"; done
await 0 leader status
for id in 1 2 3; do
  "${brokerd}" --format --bootstrap --id "${id}" --dir "broker-${id}" \
    --endpoints "${QUORATE_ENDPOINTS}" --ensemble "$(ensemble_id)"
done
for id in 1 2; do start "broker-${id}"; done
await 0 created topic create orders --replication-factor 2
expect 3 "the server has no certificate" ls / "${alice[@]}" --timeout 3s
"${writer}" "${QUORATE_ENDPOINTS}" stop-plain > plain &
plain=$!
started_pids+=("${plain}")
produce() { INPUT=<(echo "$1") expect 0 "1 of 1" produce orders "${@:2}"; }

is_quietly_healthy() {
  local said
  said=$(quorate health "$@" 2>&1) && [[ "${said}" != *warning* ]]
}
# all_is_well [FLAG...]: neither check takes the move for a fault.
all_is_well() {
  within 120 is_quietly_healthy "$@"
  for each in 1 2 3; do expect 0 safe member can-stop "${each}" --retry-for 1m "$@"; done
}

for id in 1 2 3; do
  expect 1 "needs every member to use TLS" member limits --set require_tls=true
  start "member-${id}" tls
  await 0 "" ls / --endpoints "${at[member-${id}]}"
  produce "member ${id}"
  all_is_well
  # With a certificate, the operator reaches only the members that have one.
  await 0 "" member transfer "${id}"
  all_is_well "${alice[@]}"
done
for id in 1 2; do
  start "broker-${id}" tls
  await_text "broker-${id}.log" 'msg="ready"'
  produce "broker ${id}"
done
expect 0 "TLS is optional" status
# The operator forgets this one.
start broker-3
await_text broker-3.log 'msg="ready"'

"${writer}" "${QUORATE_ENDPOINTS}" stop-secured \
  ca/{operator-alice.pem,operator-alice.key,ca.pem} > secured &
secured=$!
started_pids+=("${secured}")
touch stop-plain
reap "${plain}" || fail "writes in plaintext were lost: $(< plain)"
expect 0 "" member limits --set require_tls=true --retry-for 60s "${alice[@]}"
report # After a refusal, each wait below would last until its timeout.
for id in 1 2 3; do
  await 1 "without TLS" ls / --endpoints "${at[member-${id}]}"
done
for id in 1 2; do
  await 1 "without TLS" topic list --brokers "${at[broker-${id}]}"
done
produce required "${alice[@]}"
all_is_well "${alice[@]}"
expect 0 "member 1*member 2*member 3*broker 1*broker 2*required" \
  consume orders --until-end "${alice[@]}"
touch stop-secured
reap "${secured}" || fail "writes with TLS were lost: $(< secured)"
cat plain secured
await_text broker-3.log "stopped for good"
await_exit "${pid[broker-3]}"
equal 5 "${exit_code}" "the exit code of the broker without a certificate"

start member-3
await_text member-3.log "the ensemble requires TLS"
# Without a certificate, a rescue cannot see that the others still serve.
expect 4 "cannot tell whether" rescue member-3
# Nor can it if it trusts another CA.
quorate cert init other
quorate cert issue operator:bob --ca other
expect 4 "cannot tell whether*TLS failed" rescue member-3 --tls-ca other/ca.pem \
  --tls-cert other/operator-bob.pem --tls-key other/operator-bob.key

# --retry-for waits for a member that is not connected.
expect 0 "" member limits --set require_tls=false --retry-for 60s "${alice[@]}"
# Without the flag, a server with a certificate refuses plaintext all the same.
start broker-1 tls-only
await_text broker-1.log 'msg="ready"'
await 0 orders topic list --brokers "${at[broker-2]}"
expect 1 "without TLS" topic list --brokers "${at[broker-1]}"
"${QUORATE}" member limits --set require_tls=true --retry-for 60s "${alice[@]}" &> waiting &
waiting=$!
started_pids+=("${waiting}")
await_text waiting "member 3 does not have a TLS connection"
start member-3 tls
reap "${waiting}" || fail "--retry-for gave up: $(< waiting)"

report
