#!/bin/bash
# A secured cluster: the verbs work, the wrong callers are refused, and both the
# certificates and the CA are replaced under load.
# Usage: tls_test.sh QUORATE COORDD BROKERD STEADY_WRITER

# shellcheck source=tests/end_to_end/cluster.sh
source tests/end_to_end/cluster.sh
export QUORATE_BROKERD="${PWD}/$3" QUORATE_DIR="${SCRATCH}/secured"
writer="${PWD}/$4"
ca="${QUORATE_DIR}/tls"
cd "${SCRATCH}"

# The tool must not finalise OpenSSL, which gRPC's threads may still be using.
loader=$(LD_DEBUG=files "${QUORATE}" --version 2>&1)
equal init "$(sed -n 's/.*calling \(init\|fini\):.*libcrypto.*/\1/p' <<< "${loader}")" \
  "the loader's calls to OpenSSL"

cluster_up "${QUORATE_DIR}" --tls --brokers 2 \
  --coordd-flag --limit=stabilisation_ms=1000 \
  --coordd-flag --limit=promotion_distance_ms=1000 > /dev/null
members=$(address_of 1),$(address_of 2),$(address_of 3)
equal 600 "$(stat --format=%a "${ca}"/*.key | sort --unique)" "the keys' mode"

expect 0 '"tls":"required"' status --json
expect 0 /a create /a one
expect 0 held lock /lock -- echo held
expect 0 "" snapshot save saved
expect 0 "" bench --duration 1s --warm-up 0
expect 0 "v" cluster grow 4
expect 0 "" cluster shrink 3
expect 0 "" cluster rolling-restart
expect 0 created topic create orders --replication-factor 2
INPUT=<(echo apples) expect 0 "1 of 1" produce orders
expect 0 apples consume orders --until-end --group g
members=$(quorate cluster status --json | grep '"serving":true' |
  json_field address | head --lines=3 | paste --serial --delimiters=,)

# as DIRECTORY NAME: sets `tls` to the flags of that certificate.
as() { tls=(--tls-cert "$1/$2.pem" --tls-key "$1/$2.key"); }

QUORATE_DIR='' expect 1 "found a connection without TLS" \
  get /a --endpoints "${members}"
QUORATE_DIR='' expect 1 "without TLS" watch /a --for 1s --endpoints "${members}"
expect 2 "expected member:ID" cert issue opertor:eve --ca "${ca}"
expect 2 "belongs to CN=member:1" cert issue member-1 --ca "${ca}"
expect 5 "exists" cert init "${ca}"
quorate cert issue shared --ca "${ca}" --host '*.q.example'
openssl verify -purpose sslserver -CAfile "${ca}/ca.pem" "${ca}/shared.pem"

quorate cert init other
quorate cert issue operator:eve --ca other
as other operator-eve
expect 1 "operator:eve is not accepted: expected a signature" get /a "${tls[@]}"
expect 3 "not signed by a CA in --tls-ca" get /a --tls-ca other/ca.pem

quorate cert issue operator:old --ca "${ca}" --valid-for 1s
as "${ca}" operator-old
await 1 "it expired at" get /a "${tls[@]}"

quorate cert issue app --ca "${ca}"
as "${ca}" app
expect 0 one get /a "${tls[@]}"
expect 1 "role operator; found client:app" snapshot save stolen "${tls[@]}"
expect 1 "role operator; found client:app" \
  member limits --set require_tls=false "${tls[@]}"
expect 1 "role operator; found client:app" topic delete orders "${tls[@]}"
expect 0 "" acl set /a x509:CN=app:cdrwa
expect 0 one get /a "${tls[@]}"
expect 1 NoAuth get /a
expect 0 orders topic list
expect 0 "" topic delete orders
for line in 'who="client:app" what="Admin/TakeSnapshot" .* verdict="denied' \
  'who="operator:local" what="Admin/ChangeMembership .*promote: 4.*accepted' \
  'who="operator:local" what="Topics/DeleteTopic .*orders.*allowed'; do
  grep --quiet "${line}" "${QUORATE_DIR}"/*/log || fail "no audit line ${line}"
done

free_address
as "${ca}" member-3
start_coordd impostor --id 2 --listen "${address}" --join "${members}" \
  "${tls[@]}" --tls-ca "${ca}/ca.pem"
await_text "${log}" "expected the certificate of member:2; found that of member:3"

# A joiner takes its id from its certificate.
quorate cert issue member:9 --ca "${ca}"
as "${ca}" member-9
start_coordd joiner --listen "${address}" --join "${members}" "${tls[@]}" \
  --tls-ca "${ca}/ca.pem"
await 0 "learners {9}" member list
expect 0 "" member remove 9 --retry-for 60s

# A restored cluster requires TLS if it is made with it, and only then.
cluster_up "${SCRATCH}/plain" --from-snapshot saved > /dev/null
expect 0 '"tls":"off"' status --json --dir plain
expect 0 "" snapshot save saved-plain --dir plain
cluster_up "${SCRATCH}/again" --from-snapshot saved-plain --tls > /dev/null
expect 0 '"tls":"required"' status --json --dir again

# Replaces the CA in the three steps of docs/security.md.
"${writer}" "${members}" stop "${ca}"/{app.pem,app.key,ca.pem} > written &
writing=$!
started_pids+=("${writing}")
servers=$(quorate cluster status --json | grep '"process":"running"' |
  sed 's/^{"id":\([0-9]*\).*/member:\1/; s/^{"broker":\([0-9]*\).*/broker:\1/')
equal 5 "$(wc --lines <<< "${servers}")" "running servers"
# step COMMAND...: runs it, and waits until every server has loaded the result.
step() {
  local server
  for server in ${servers}; do : > "${QUORATE_DIR}/${server/:/-}/log"; done
  "$@"
  for server in ${servers}; do
    await_text "${QUORATE_DIR}/${server/:/-}/log" "loaded new TLS files"
  done
}
trust() { cat "$@" > trusted && mv trusted "${ca}/ca.pem"; }
renew() {
  local name
  for name in ${servers} operator:local app; do
    quorate cert issue "${name}" --ca other
    mv "other/${name/:/-}".{key,pem} "${ca}"
  done
}
quorate cert issue former --ca "${ca}"
step trust "${ca}/ca.pem" other/ca.pem
step renew
step trust other/ca.pem
as "${ca}" former
expect 1 "client:former is not accepted" ls / "${tls[@]}"
expect 0 "" cluster kill leader
expect 0 created topic create again --replication-factor 2
INPUT=<(echo pears) expect 0 "1 of 1" produce again
touch stop
reap "${writing}" || fail "writes were lost: $(< written)"

report
