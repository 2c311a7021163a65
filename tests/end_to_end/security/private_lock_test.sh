#!/bin/bash
# With --acl, a stranger can neither change nor break a lock or an election.
# Usage: private_lock_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

cd "${SCRATCH}"
issue_certificates
quorate cert issue client:ann --ca ca > /dev/null
free_address
start_coordd member --listen "${address}" --founders "1=${address}" \
  --tls-ca ca/ca.pem --tls-cert ca/member-1.pem --tls-key ca/member-1.key \
  --tls-allow-plaintext
export QUORATE_ENDPOINTS=${address}
# The stranger has neither a certificate nor a password.
await 0 "" member limits --set require_tls=false
unset QUORATE_TLS_CERT QUORATE_TLS_KEY QUORATE_TLS_CA
await 0 "" ls /

# check_private COMMAND ROOT LOGIN...: only the login can use the lock.
check_private() {
  local command=$1 root=$2 path=$2/a/b login=("${@:3}") holder entry znode
  "${QUORATE}" "${command}" "${path}" "${login[@]}" --data a.example:1 \
    --acl auth::cdrwa,world:anyone:r -- sh -c 'echo running; exec sleep 600' \
    > "${root#/}" 2>&1 &
  holder=$!
  started_pids+=("${holder}")
  await_text "${root#/}" running
  equal running "$(grep -v ' \.\.\.$' "${root#/}")" "the holder's output"
  entry="${path}/$(quorate ls "${path}")"
  for znode in "${root}" "${root}/a" "${path}" "${entry}"; do
    expect 1 NoAuth set "${znode}" eve.example:1
  done
  expect 1 NoAuth delete "${entry}"
  expect 1 NoAuth "${command}" "${path}" -- true
  expect 0 a.example:1 "${command}" "${path}" --show
  expect 1 LockHeld "${command}" "${path}" "${login[@]}" --acl auth::cdrwa \
    --wait 0 -- true
  # The holder still notices that its own side has broken the lock.
  expect 0 "" delete "${entry}" "${login[@]}"
  await_exit "${holder}"
  await_text "${root#/}" LockLost
}

check_private lock /by-certificate --tls-ca ca/ca.pem \
  --tls-cert ca/client-ann.pem --tls-key ca/client-ann.key
check_private elect /by-password --auth digest:ann:secret

echo "an ACL that shuts out the caller creates nothing"
for acl in x509:CN=other:cdrwa world:anyone:r world:anyone:cdwa; do
  expect 1 "NoAuth: --acl does not let this client create and read*hint" \
    lock /shut/out --acl "${acl}" -- touch ran
done
expect 1 NoNode stat /shut
quorate create /open > /dev/null
expect 1 "--acl does not let this client read" \
  elect /open --acl x509:CN=other:cdrwa -- touch ran
equal "" "$(quorate ls /open)" "the queue"
[[ ! -e ran ]] || fail "the command has run"

echo "in a queue that exists, reading is enough, and the queue keeps its ACL"
expect 0 "warning: /open exists already*quorate acl set" \
  lock /open --acl world:anyone:r -- true
expect 0 "world:anyone:cdrwa" acl get /open
equal "" "$(quorate ls /open)" "the queue"

echo "a refusal by another znode's ACL is not blamed on the flag"
said=$(quorate lock /by-password/c --acl world:anyone:cdrwa -- true 2>&1) || true
[[ "${said}" == *NoAuth* && "${said}" != *--acl* ]] || fail "it says: ${said}"

echo "a mistyped ACL"
expect 2 "expected an ACL entry" lock /typed --acl world -- true
expect 1 "InvalidACL*hint:*world*digest, ip, sasl or x509" \
  lock /typed --acl word:anyone:cdrwa -- true
expect 1 NoNode stat /typed

echo "without the flag, the znodes inherit"
expect 0 "" create /team --acl auth::cdrwa --auth digest:ann:secret
expect 0 "" lock /team/a/b --auth digest:ann:secret -- true
expect 1 NoAuth lock /team/a/b -- true
expect 0 "" lock /plain -- true
expect 0 "world:anyone:cdrwa" acl get /plain
report
