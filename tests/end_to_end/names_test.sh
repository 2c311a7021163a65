#!/bin/bash
# Members that know each other by name, while the names change. It runs in
# namespaces of its own, where the only source of names is a hosts file.
# Usage: names_test.sh QUORATE COORDD

if [[ -z "${IN_NAMESPACE:-}" ]]; then
  IN_NAMESPACE=1 exec unshare --map-root-user --net --mount bash "$0" "$@"
fi
# shellcheck source=tests/end_to_end/cluster.sh
source tests/end_to_end/cluster.sh
cd "${SCRATCH}"
PATH="${PATH}:/usr/sbin" ip link set lo up
echo 'nameserver 127.0.0.1' > resolv.conf
touch hosts
mount --bind resolv.conf /etc/resolv.conf
mount --bind hosts /etc/hosts

# names N...: member 1 is at 127.0.0.N, and so on; "all" leads to each.
names() {
  local id=0 host
  for host; do echo "127.0.0.${host} m$((++id)) all"; done > hosts
}
# start ID N: at 127.0.0.N.
start() {
  start_coordd "m$1" --id "$1" --listen "127.0.0.$2:7400" \
    --advertise "m$1:7400" --founders 1=m1:7400,2=m2:7400,3=m3:7400
  pid[$1]=$!
}
stop() { kill "${pid[$1]}" && wait "${pid[$1]}"; }
serves() { await 0 "" ls / --endpoints "127.0.0.$1:7400" --timeout 1s; }

# How often members 1 and 2 have logged that they reach member 3 again.
returns() {
  cat m1.log m2.log | grep --count 'reached a peer again" member=3' || true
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
names
pause "${pid[3]}"
sleep 6 # The others give up their connections to it.
kill -CONT "${pid[3]}"
serves 11

# A name is missing, and returns with a new address.
names 12 13
stop 3
sleep 3
before=$(returns)
names 12 13 14
start 3 14
serves 14
for ((end = SECONDS + 120; SECONDS < end && $(returns) == before; )); do
  sleep 0.1
done
(($(returns) > before)) || fail "no member has logged the return of member 3"
grep --quiet 'cannot reach a peer" member=3' m1.log m2.log ||
  fail "no member has logged the loss of member 3"

# One name for all members, of which the first hangs.
pause "${pid[1]}"
serves 13
expect 0 /a create /a --endpoints all:7400
expect 0 "" watch /a --for 1s --endpoints all:7400

# An empty founder asks each address of that name, and founds nothing.
start_coordd stray --listen 127.0.0.20:7400 --founders 9=127.0.0.20:7400 \
  --join all:7400
await 0 "exists already" status --endpoints 127.0.0.20:7400

report
