#!/bin/bash
# Carries out the recipe for two teams in docs/security.md as it is printed, and
# then lets each team try to read and to disturb the other.
# Usage: two_teams_test.sh QUORATE COORDD BROKERD PAGE

# shellcheck source=tests/end_to_end/cluster.sh
source tests/end_to_end/cluster.sh
export QUORATE_BROKERD="${PWD}/$3" QUORATE_DIR="${SCRATCH}/cluster"
recipe=$(sed -n '/^## Two teams/,/^## /p' "$4" |
  awk '/^```/ { inside = !inside; next } inside')
cd "${SCRATCH}"
cluster_up "${QUORATE_DIR}" --tls --brokers 1 > /dev/null
ln -s "${QUORATE_DIR}/tls" ca

expect 0 "" create /earlier
[[ "${recipe}" == *"acl set"* ]] || fail "the page has no recipe: ${recipe}"
eval "${recipe}"

# as NAME: sets `tls` to the flags of that certificate.
as() { tls=(--tls-cert "ca/$1.pem" --tls-key "ca/$1.key"); }

for team in billing shop; do
  as "client-${team}"
  expect 0 "" put "/${team}/db/password" s3cret "${tls[@]}"
  expect 0 s3cret get "/${team}/db/password" "${tls[@]}"
  "${QUORATE}" lock "/${team}/lock" "${tls[@]}" > "${team}.token" &
  started_pids+=($!)
  within 60 test -s "${team}.token"
  expect 0 "" quota set "/${team}" --hard-count 100
done
expect 0 created topic create orders "${tls[@]}"

for teams in "billing shop" "shop billing"; do
  read -r team other <<< "${teams}"
  as "client-${team}"
  entry=/${other}/lock/$(quorate ls "/${other}/lock")
  while read -r -a command; do
    expect 1 NoAuth "${tls[@]}" "${command[@]}"
  done << EOF
get /${other}/db/password
ls /${other}/db
set /${other}/db/password other
put /${other}/db/new value
delete ${entry}
lock /${other}/lock --wait 0 -- true
deleteall /${other}
acl set /${other}/db world:anyone:cdrwa
acl set / world:anyone:cdrwa
quota delete /${other}
quota delete /${team}
deleteall /broker --force
deleteall /broker/topics/orders --force
create /broker/topics/planted
EOF
done
INPUT=<(echo apples) expect 0 "1 of 1" produce orders "${tls[@]}"
expect 0 apples consume orders --until-end --group g "${tls[@]}"

echo "a monitor gets the health and the status, but no data"
quorate cert issue monitor:prometheus --ca ca > /dev/null
as monitor-prometheus
expect 0 "healthy*no write was tried" health "${tls[@]}"
expect 0 leader status "${tls[@]}"
expect 1 "found monitor:prometheus" ls / "${tls[@]}"
expect 1 "found monitor:prometheus" consume orders --until-end "${tls[@]}"

echo "an adoption that has to create /broker protects it too"
expect 0 "" deleteall /broker --force
expect 0 "" snapshot save without-brokers
quorate cluster down > /dev/null
logs=${QUORATE_DIR}/broker-1/data QUORATE_DIR=${SCRATCH}/restored
cluster_up "${QUORATE_DIR}" --tls --from-snapshot without-brokers > /dev/null
expect 0 "" broker adopt "${logs}" --ids 1
expect 0 role:broker:cdrwa acl get /broker
report
