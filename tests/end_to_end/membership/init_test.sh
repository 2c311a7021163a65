#!/bin/bash
# What `quorate init` says and logs while a founder or a member is missing.
# Usage: init_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

declare -a at
for id in 1 2 3; do
  free_address
  at[id]=${address}
done
export QUORATE_ENDPOINTS="${at[1]},${at[2]},${at[3]}"
start_founder() {
  AWAIT_INIT=default start_coordd "m$1" --id "$1" --listen "${at[$1]}" \
    --founders "1=${at[1]},2=${at[2]},3=${at[3]}"
  await_text "${log}" listening
}
start_founder 1
start_founder 2

await_text "${log}" "including this one at ${at[2]}"
await 0 "this one at ${at[1]}*waiting like ${at[1]}" status
for command in "get /" health "lock /job" "member promote 4"; do
  # shellcheck disable=SC2086
  await 3 "--join*in place of --founders*quorate init" ${command} --timeout 1s
done

expect 3 "to answer: ${at[3]}" init --timeout 1s
if grep Admin/Init "${SCRATCH}"/m?.log; then fail "an order despite a dead endpoint"; fi

began=${SECONDS}
code=0
said=$(quorate init --timeout 5s --endpoints "${at[2]}" 2>&1) || code=$?
equal 3 "${code}" "the exit code"
[[ "${said}" == *"hint:"*"every founder must run"* ]] || fail "no hint: ${said}"
if grep -e majority -e "no quorum" <<< "${said}"; then fail "a wrong hint"; fi
await_text "${log}" Admin/Init
audits=$(grep --count 'msg="audit".*Admin/Init' "${log}")
((audits <= SECONDS - began + 2)) ||
  fail "${audits} audit lines in $((SECONDS - began)) s"

start_founder 3
expect 0 "founded ensemble" init --timeout 2m
pause "${started_pids[-1]}"
expect 0 "exists already" init --timeout 2m
# The silent member has another address, as behind a NAT.
python3 -c 'import socket, time
held = socket.create_server(("127.0.0.1", 0))
print("127.0.0.1:%d" % held.getsockname()[1], flush=True)
time.sleep(600)' > "${SCRATCH}/silent" &
started_pids+=($!)
await_text "${SCRATCH}/silent" 127.0.0.1
expect 0 "exists already" init --timeout 2m \
  --endpoints "${at[1]},${at[2]},$(< "${SCRATCH}/silent")"
report
