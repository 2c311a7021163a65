#!/bin/bash
# A process that has once learnt an address needs no name server to use it
# again. In each row the name server fails in one way, and then the leader dies.
# The columns are an election, a lock holder whose member dies, and a new
# session. In the control, the name server works and a name moves. The rows run
# at once, each in namespaces of its own.
# Usage: name_server_outage_test.sh QUORATE COORDD BROKERD NAME_SERVER.py

if [[ -z "${ROW:-}" ]]; then
  declare -A rows
  for row in refuses is_silent fails first_of_two_is_off forgets name_moves; do
    ROW=${row} bash "$0" "$@" &
    rows[${row}]=$!
  done
  code=0
  for row in "${!rows[@]}"; do
    wait "${rows[${row}]}" || { echo "FAILED: the row ${row}" && code=1; }
  done
  exit "${code}"
fi

[[ -z "${IN_NAMESPACE:-}" ]] || brokerd="${PWD}/$3" name_server="${PWD}/$4"
# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"
use_own_names

NAMES=m1.example:7400,m2.example:7400,m3.example:7400
host=([1]=127.0.0.11 127.0.0.12 127.0.0.13)

publish_names() {
  local id
  for id in 1 2 3; do echo "${host[id]} m${id}.example"; done > zone.new
  mv zone.new zone
  export QUORATE_ENDPOINTS="${host[1]}:7400,${host[2]}:7400,${host[3]}:7400"
}
start_name_server() {
  /usr/bin/python3 "${name_server}" "$1" zone > "$1.queries" &
  started_pids+=($!)
  await_text "$1.queries" listening
  echo "nameserver $1" >> resolv.conf
}
start() {
  start_coordd "m$1" --listen "${host[$1]}:7400" --advertise "m$1.example:7400" \
    --await-init --founders 1=m1.example:7400,2=m2.example:7400,3=m3.example:7400
  pid[$1]=$!
}
serves() { await 0 "" ls / --endpoints "${host[$1]}:7400" --timeout 1s; }
# links FROM TO: prints how many connections one member has opened to another.
links() {
  ss --tcp --processes --no-header state established dst "${host[$2]}:7400" |
    grep --count "pid=${pid[$1]}," || true
}

: > resolv.conf
publish_names
start_name_server 127.0.0.53
first_name_server=$!
[[ "${ROW}" != first_of_two_is_off ]] || start_name_server 127.0.0.54
for id in 1 2 3; do start "${id}"; done
await 0 "" init
for id in 1 2 3; do serves "${id}"; done
leader=$(quorate status --json | grep '"role":"leader"' | json_field member_id)
a=$((leader % 3 + 1)) b=$((a % 3 + 1))

# Followers that have restarted have never spoken to each other.
for id in "${a}" "${b}"; do
  stop "${id}"
  start "${id}"
  serves "${id}"
done
await_output 1 links "${a}" "${b}"
await_output 1 links "${b}" "${a}"

# The holder learns the other members' names from the ensemble.
"${QUORATE}" lock /job --endpoints "m${leader}.example:7400" -- \
  sh -c 'touch held; until [ -e release ]; do sleep 0.1; done' &
holder=$!
started_pids+=($!)
"${brokerd}" --format --bootstrap --id 1 --dir broker --endpoints "${NAMES}" \
  --ensemble "$(QUORATE_ENDPOINTS=${NAMES} ensemble_id)" > /dev/null
"${brokerd}" --dir broker --endpoints "${NAMES}" --listen 127.0.0.1:7500 \
  --session-timeout-ms 2000 2> broker.log &
broker=$!
started_pids+=($!)
await 0 "" get /broker/ids/1
await_output held ls

case "${ROW}" in
  refuses) kill -KILL "${first_name_server}" ;;
  is_silent | first_of_two_is_off) pause "${first_name_server}" ;;
  fails) rm zone ;;
  forgets) : > zone ;;
  name_moves)
    for id in "${a}" "${b}"; do
      stop "${id}"
      host[id]=127.0.0.2${id}
      publish_names
      start "${id}"
      serves "${id}"
    done
    ;;
esac
kill -KILL "${pid[leader]}"

# An election.
await 0 "" put /after 1 --timeout 2s
# Nor does a follower need a name server to pass a call on to the new leader.
for id in "${a}" "${b}"; do
  await 0 '"from_leader":true' member list --json --endpoints "${host[id]}:7400"
done

# A lock holder whose member has died. It fails if it has lost its session.
touch release
await_exit "${holder}"
equal 0 "${exit_code}" "${ROW}: the lock holder's exit code"
expect 0 "" lock /job --timeout 5s -- true

# A new session, in a process that knows the addresses.
pause "${broker}"
await 1 NoNode get /broker/ids/1
kill -CONT "${broker}"
await 0 "" get /broker/ids/1

# A new session, in a process that starts.
echo "${host[a]} listed.example" > hosts
expect 0 "" lock /new --endpoints listed.example:7400 -- true
if grep --quiet listed ./*.queries; then fail "${ROW}: /etc/hosts was not enough"; fi
case "${ROW}" in
  first_of_two_is_off | name_moves)
    expect 0 "" lock /new --endpoints "${NAMES}" --timeout 60s -- true
    ;;
  *)
    why="no address was found*the look-up of the host name m?.example*no member was asked"
    expect 3 "${why}" lock /new --endpoints "${NAMES}" --timeout 1s -- true
    expect 3 "${why}" get /after --endpoints "${NAMES}" --timeout 1s
    ;;
esac

# The name localhost needs neither a name server nor a line in /etc/hosts.
expect 3 "Connection refused" get /after --endpoints localhost:1 --timeout 3s

report
