#!/bin/bash
# One name has the addresses of all machines, and a call to it reaches only one.
# Usage: shared_host_name_test.sh QUORATE COORDD BROKERD

[[ -z "${IN_NAMESPACE:-}" ]] || brokerd="${PWD}/$3"
# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"
use_own_names
export QUORATE_ENDPOINTS=all.example:7400
name() { printf '127.0.0.%s all.example\n' "$@" > hosts; }
expect_format() {
  QUORATE=${brokerd} expect "$1" "$2" --format --bootstrap --id 1 --dir broker \
    --endpoints "${QUORATE_ENDPOINTS}" "${@:3}"
}

for i in 1 2 3; do
  AWAIT_INIT=default start_coordd "m${i}" --listen "127.0.0.${i}:7400" \
    --founders "${i}=127.0.0.${i}:7400"
  pid[i]=$!
  await 0 founding status --endpoints "127.0.0.${i}:7400"
done

echo "stale addresses block no founding: the first is silent, and the last refuses"
pause "${pid[1]}"
name 1 3 4
expect 0 "founded ensemble" init --timeout 2m
kill -CONT "${pid[1]}"
real=$(QUORATE_ENDPOINTS=127.0.0.3:7400 ensemble_id)

echo "an empty founder does not hide the ensemble"
name 2 3
expect 4 "${real} answers at 127.0.0.3:7400" init
expect 0 "founding*to join ensemble ${real}*leader" status
equal 2 "$(quorate status --json | wc --lines)" "one row for each machine"

echo "a stale address does not stop a format that names the ensemble"
name 3 4
expect_format 5 "needs --ensemble"
expect_format 0 "${real}" --ensemble "${real}"

echo "status shows both ensembles"
expect 0 "founded ensemble" init --endpoints 127.0.0.2:7400
name 2 3
expect 4 "different ensembles" status
report
