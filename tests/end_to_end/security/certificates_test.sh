#!/bin/bash
# Renews certificates, and replaces the CA as docs/security.md describes, with
# `health` and `member can-stop` at each step.
# Usage: certificates_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
cd "${SCRATCH}"

echo "a renewal keeps the host names, unless it is told otherwise"
expect 0 "" cert init ca
expect 0 "" cert issue member:9 --ca ca --host a.example,10.0.0.1,::1
expect 0 "kept the host names a.example,10.0.0.1,*1" cert issue member:9 --ca ca
expect 0 '"hosts":?"a.example","10.0.0.1",' cert issue member:9 --ca ca --json
expect 0 '"hosts":?"b.example"?' cert issue member:9 --ca ca --json --host b.example
expect 0 '"hosts":??}' cert issue member:9 --ca ca --json --no-host

echo "no run replaces a CA's key, or leaves one that does not fit"
mkdir half
cp ca/ca.key half
expect 5 "ca.key exists" cert init half
cmp ca/ca.key half/ca.key || fail "the key was replaced"
runs=()
for _ in {1..8}; do
  { quorate cert init raced || true; } &> /dev/null &
  runs+=($!)
done
wait "${runs[@]}"
expect 0 "" cert issue client:a --ca raced

echo "no certificate is said to outlast its CA"
expect 0 "" cert init brief --valid-for 1s
expires_now() {
  local expires
  expires=$(quorate cert issue client:a --ca brief --json | json_field expires)
  (($(date --date "${expires}" +%s) < $(date +%s)))
}
within 30 expires_now

quorate cert init new
declare -a at
for name in member:{1,2,3} operator:alice; do
  for directory in ca new; do quorate cert issue "${name}" --ca "${directory}"; done
done
for id in 1 2 3; do
  free_address
  at[id]=${address}
done
for id in 1 2 3; do
  start_coordd "m${id}" --listen "${at[id]}" --founders "1=${at[1]},2=${at[2]},3=${at[3]}" \
    --tls-cert "ca/member-${id}.pem" --tls-key "ca/member-${id}.key" --tls-ca ca/ca.pem
done
export QUORATE_ENDPOINTS="${at[1]},${at[2]},${at[3]}" QUORATE_TLS_CA=ca/ca.pem
export QUORATE_TLS_CERT=ca/operator-alice.pem QUORATE_TLS_KEY=ca/operator-alice.key

is_quietly_healthy() {
  local said
  said=$(quorate health "$@" 2>&1) && [[ "${said}" != *warning* ]]
}
# all_is_well [FLAG...]
all_is_well() {
  within 120 is_quietly_healthy "$@"
  for id in 1 2 3; do expect 0 safe member can-stop "${id}" --retry-for 1m "$@"; done
}
all_is_well

echo "the new CA is trusted beside the old one"
cat new/ca.pem >> ca/ca.pem
for id in 1 2 3; do await_text "m${id}.log" "loaded new TLS files"; done
all_is_well

echo "a check with only the new CA finds the certificate that was forgotten"
cp new/member-[12].* new/operator-alice.* ca
all_is_well
await 0 "" member transfer 1
await 0 "warning: ${at[3]}: TLS failed*healthy" health --tls-ca new/ca.pem
await 4 "needs member 3*certificate" member can-stop 2 --tls-ca new/ca.pem
expect 0 safe member can-stop 3 --retry-for 1m --tls-ca new/ca.pem
cp new/member-3.* ca
all_is_well --tls-ca new/ca.pem

echo "the old CA is removed"
cp new/ca.pem ca/ca.pem
all_is_well

report
