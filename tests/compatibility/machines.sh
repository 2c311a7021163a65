# Sourced by make_states and by its test, in a network namespace of their own.
# shellcheck shell=bash

PATH="${PATH}:/usr/sbin" ip link set lo up
issue_certificates
export QUORATE_ENDPOINTS=127.0.0.1:7400,127.0.0.2:7400,127.0.0.3:7400

# start MACHINE [DIRECTORY]: machine 1 founds, and the others join it.
start() {
  local role=(--join 127.0.0.1:7400)
  [[ "$1" != 1 ]] || role=(--founders "1=127.0.0.1:7400"
    --limit stabilisation_ms=1000 --limit promotion_distance_ms=1000
    --limit contact_ms=1000 --limit max_fsync_ms=10000)
  start_coordd "${2:-m$1}" --id "$1" --listen "127.0.0.$1:7400" "${role[@]}" \
    --metrics "127.0.0.$1:7401" --history-ms 24h --tls-ca ca/ca.pem \
    --tls-cert "ca/member-$1.pem" --tls-key "ca/member-$1.key" --retained-log-bytes 0
  pid[$1]=$!
}

stop() {
  local machine
  for machine in "$@"; do kill "${pid[machine]}"; done
  for machine in "$@"; do reap "${pid[machine]}"; done
}

# Its length needs data format 3.
# shellcheck disable=SC2034
long_path=/$(printf 'x%.0s' {1..5000})
