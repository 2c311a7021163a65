#!/bin/bash
# A command does what was typed, or says why not.
# Usage: arguments_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_BROKERD="${PWD}/$3" QUORATE_DIR="${SCRATCH}/ensemble"
unset QUORATE_BROKERS
cluster_up "${QUORATE_DIR}" --members 1 --brokers 1 > /dev/null
cd "${SCRATCH}"

# --- The target -----------------------------------------------------------------
expect 0 "taken as seconds: 2m48s" topic create t --retention 168 \
  --segment-bytes 1MiB
free_address
expect 3 "" topic delete t --timeout 1s --endpoints "${address}"
expect 2 "other members" cluster down --endpoints "${address}"
expect 2 "the value is empty" cluster down --dir ""
expect 2 "the value is empty" rescue ""
expect 0 "1.0 MiB" topic describe t
# The ensemble knows its brokers.
member=$(address_of 1 | head --lines=1)
QUORATE_DIR="" expect 0 "1.0 MiB" topic describe t --endpoints "${member}"

# --- Habits from ZooKeeper ------------------------------------------------------
expect 3 "port for ZooKeeper clients" ls / --timeout 1s \
  --endpoints "$(quorate cluster connect-string)"
expect 2 "quorate acl get" getAcl /
expect 2 "quorate watch" get -w /
expect 2 "--endpoints" -server "${member}" ls /
printf 'digest:ann:secret \r\n' > auth
expect 0 "" --auth-file auth create /ann --acl auth::cdrwa
expect 0 "" --auth digest:ann:secret get /ann
quorate delete /ann
expect 2 "No such file" --auth-file none ls /

# As a container's first process, a command obeys SIGTERM before it has connected.
frozen=$(pid_of 1)
pause "${frozen}"
unshare --map-root-user --pid --fork --kill-child "${QUORATE}" lock /first \
  --timeout 20s -- true > first 2>&1 &
container=$!
started_pids+=("${container}")
await_text first "connecting to"
kill -TERM "$(tr -d ' ' < "/proc/${container}/task/${container}/children")"
await_exit "${container}"
equal 143 "${exit_code}" "exit code of a container's first process"
kill -CONT "${frozen}"

# A command waits for a member that is starting.
"${QUORATE}" create /early --endpoints "http://${address}," --timeout 1m \
  > early 2>&1 &
early=$!
started_pids+=("${early}")
"${QUORATE}" status --endpoints "${address}" --timeout 1m > early-status 2>&1 &
early_status=$!
started_pids+=("${early_status}")
await_text early "waiting for a member to listen"
await_text early-status "waiting for a member to listen"
start_coordd late --id 1 --listen "${address}" --founders "1=${address}"
await_exit "${early}"
equal 0 "${exit_code}" "exit code of a command that came early"
await_exit "${early_status}"
equal 0 "${exit_code}" "exit code of a status that came early"

# --- Habits ---------------------------------------------------------------------
expect 0 "Usage: quorate member add" help member add
equal "$(quorate --version)" "$(quorate version)" "the version"
expect 0 "version 0" put /a/b 1
expect 0 "version 1" put /a/b 2
expect 0 "2*persistent" get -s /a/b
expect 0 "/a/b" ls -R /
expect 1 "BadVersion" del -v 0 /a/b
expect 0 "" deleteall /a
expect 1 "NoNode" get /a

# --- Files ----------------------------------------------------------------------
printf '\xef\xbb\xbfcreate /crlf x\r\n' | quorate > /dev/null
printf '# comment\rcreate /cr x\r' | quorate > /dev/null
printf '\xef\xbb\xbf# comment\r\ncreate /multi x\r\n' | quorate multi > /dev/null
for path in /crlf /cr /multi; do equal x "$(quorate get "${path}")" "${path}"; done
echo 'create /json {"rate":5}' > script
INPUT=script expect 0 "line 1: * is read as {rate:5}"
iconv --to-code=UTF-16 script > wide
INPUT=wide expect 2 "UTF-16"
for command in multi import "cluster apply" "produce t --file"; do
  # shellcheck disable=SC2086
  expect 2 "UTF-16" ${command} wide
done
expect 5 "UTF-16" ls --pin-file wide
printf '\xef\xbb\xbfquorate-pin 1 %s 1:1\r\n' "$(ensemble_id)" > pin
expect 0 "crlf" ls --pin-file pin
printf '\xef\xbb\xbfkey\tvalue\nno key\n' > records
INPUT=records expect 0 "1 of 2 lines" produce t --file - --key-separator '\t'
equal $'key\tvalue\nno key' \
  "$(quorate consume t --until-end --key-separator '\t')" "the records"

# --- Control characters ---------------------------------------------------------
quorate create /hidden $'\e[8m' > /dev/null
equal $'\e[8m' "$(quorate get /hidden)" "data in a pipe"
equal $'\\x1b[8m\r' "$(python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' \
  "${QUORATE}" get /hidden < /dev/null)" "data on a terminal"

# --- The program of the chart's pods gets every setting of TLS -----------------
mkdir "${SCRATCH}/pod"
cp "${QUORATE}" "${SCRATCH}/pod/quorate"
ln -s /bin/echo "${SCRATCH}/pod/quorate-pod"
QUORATE="${SCRATCH}/pod/quorate" QUORATE_DIR='' QUORATE_TLS_CERT=c QUORATE_TLS_KEY=k \
  QUORATE_TLS_CA=a QUORATE_TLS_ROLES=member=any \
  expect 0 "--tls-cert=c --tls-key=k --tls-ca=a --tls-roles=member=any" \
  container agent zk-0.zk-members.default.svc:7400

# --- A refused member -----------------------------------------------------------
expect 0 "" member limits --set max_learners=1 --set dead_ms=1m --retry-for 1m
expect 0 "member 2 runs" cluster add
expect 4 "rule 16" cluster add
if [[ -e "${QUORATE_DIR}/member-3" ]]; then fail "started a refused member"; fi
report
