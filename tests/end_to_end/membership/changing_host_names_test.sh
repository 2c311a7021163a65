#!/bin/bash
# Members that know each other by name, while the names change. It runs in
# namespaces of its own, where the only source of names is a hosts file.
# Usage: changing_host_names_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"
use_own_names

# names N...: member 1 is at 127.0.0.N, and so on.
names() {
  local id=0 host
  for host; do echo "127.0.0.${host} m$((++id))"; done > hosts
}
# start ID N: at 127.0.0.N.
start() {
  start_coordd "m$1" --id "$1" --listen "127.0.0.$2:7400" \
    --advertise "m$1:7400" --founders 1=m1:7400,2=m2:7400,3=m3:7400
  pid[$1]=$!
}
serves() { await 0 "" ls / --endpoints "127.0.0.$1:7400" --timeout 1s; }

# Prints the log of a member that keeps talking to member 3: the leader's, or
# member 1's if member 3 leads.
log_of_a_peer() {
  local status
  status=$(quorate status --json --endpoints 127.0.0.13:7400 || true)
  if [[ "${status}" == *'"role":"leader"'* ]]; then
    echo m2.log
  else
    echo m1.log
  fi
}

# await_link lost|up: until that peer's last word on member 3 says so.
await_link() {
  local end=$((SECONDS + 120)) state
  while ((SECONDS < end)); do
    state=$(awk 'BEGIN { state = "up" }
      /cannot reach a peer" member=3/ { state = "lost" }
      /reached a peer again" member=3/ { state = "up" }
      END { print state }' "$(log_of_a_peer)")
    if [[ "${state}" == "$1" ]]; then return; fi
    sleep 0.1
  done
  fail "the link to member 3 was never logged as $1"
}

names 11 12 13
for id in 1 2 3; do start "${id}" "1${id}"; done
for id in 1 2 3; do serves "1${id}"; done

# The members swap addresses, and the names follow late.
for id in 1 2 3; do stop "${id}"; done
start 1 12
start 2 13
start 3 11
await_text m1.log "the address leads to member"
names 12 13 11
for host in 11 12 13; do serves "${host}"; done

# While no name resolves, the last addresses are used.
await_link up
names
pause "${pid[3]}"
await_link lost
kill -CONT "${pid[3]}"
serves 11

# A name is missing, and returns with a new address.
await_link up
names 12 13
stop 3
await_link lost
names 12 13 14
start 3 14
serves 14
await_link up

# One name for all members, of which the first hangs. It is added only now,
# because the resolver of a current gRPC merges lines that share a name.
with_alias=$(sed 's/$/ all/' hosts)
echo "${with_alias}" > hosts
pause "${pid[1]}"
serves 13
expect 0 /a create /a --endpoints all:7400
expect 0 "" watch /a --for 1s --endpoints all:7400

# An empty founder asks each address of that name, and founds nothing.
start_coordd stray --listen 127.0.0.20:7400 --founders 9=127.0.0.20:7400 \
  --join all:7400
await 0 "exists already" status --endpoints 127.0.0.20:7400

report
