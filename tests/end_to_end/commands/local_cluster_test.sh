#!/bin/bash
# A local cluster from its first start to its last: crashes, pauses, restarts;
# what was acknowledged is there afterwards, and nothing is left running.
# Usage: local_cluster_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

dir="${SCRATCH}/ensemble"
cluster_up "${dir}" --members 3
mapfile -t first_pids < <(running_pids "${dir}")
equal 3 "${#first_pids[@]}" "members that run"
expect 5 "already running" cluster up --dir "${dir}"
export QUORATE_DIR="${dir}"

# write FIRST LAST: creates /data/N with the data vN, in one session.
write() {
  local i
  for ((i = $1; i <= $2; ++i)); do echo "create /data/${i} v${i}"; done |
    quorate > /dev/null
}

# Everything that was acknowledged so far is read.
check_all() {
  local last=$1 i
  equal "${last}" "$(quorate ls /data | wc -l)" "znodes"
  for ((i = 1; i <= last; i += 7)); do
    equal "v${i}" "$(quorate get "/data/${i}")" "/data/${i}"
  done
}

# Listens at a member's address until `other` is killed.
take_port_of() {
  local address
  address=$(address_in "${QUORATE_DIR}" "$1")
  rm --force "${SCRATCH}/taken"
  python3 -c '
import signal, socket, sys
taken = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print("taken", flush=True)
signal.pause()' "${address##*:}" > "${SCRATCH}/taken" &
  other=$!
  started_pids+=("${other}")
  await_text "${SCRATCH}/taken" "taken"
}

quorate create /data > /dev/null
write 1 50

# A shell in another container sees the files and ports, but not the processes.
elsewhere() { unshare --map-root-user --pid --fork --mount-proc "${QUORATE}" "$@"; }
before=$(< "${dir}/cluster.json")
for command in status up down "kill 1" "kill leader" "pause 1" "resume 1" \
  "restart 1" add "add --list-all" "partition 1" heal "grow 5" "shrink 1" \
  "replace 1" rolling-restart "logs leader"; do
  code=0
  # shellcheck disable=SC2086 # It is split into words on purpose.
  said=$(elsewhere cluster ${command} 2>&1) || code=$?
  [[ "${code} ${said}" == "5 "*"this shell cannot see"* ]] ||
    fail "cluster ${command} in another container: exit code ${code}: ${said}"
done
equal "${before}" "$(< "${dir}/cluster.json")" "cluster.json"
equal v1 "$(elsewhere get /data/1)" "a read from another container"
equal "$(quorate cluster connect-string)" "$(elsewhere cluster connect-string)" "ports"

# A crash of the leader.
expect 0 "is leader now" cluster kill leader
equal 1 "$(quorate status --json | grep --count '"role":"leader"')" "leaders"
check_all 50
write 51 80
expect 0 "stopped" cluster status
expect 0 "serving at" cluster up
check_all 80
# A leader whose clock stands still, which then finds that others went on.
quorate cluster pause leader
expect 0 "paused" cluster status
expect 5 "but paused: " cluster up
# Who hangs does not keep the others from being shown.
if ! timeout 60 "${QUORATE}" status --timeout 600s > /dev/null; then
  fail "quorate status waits for a member that hangs"
fi
quorate --timeout 60s set /data/1 v1 > /dev/null
write 81 100
for id in 1 2 3; do
  quorate cluster resume "${id}" > /dev/null 2>&1 || true
done
check_all 100

# A restart of each.
for id in 1 2 3; do quorate cluster restart "${id}" > /dev/null; done
check_all 100

# One whose port somebody else has cannot start. The others go on.
quorate cluster kill 2 > /dev/null
take_port_of 2
expect 5 "members still running: 1, 3" cluster up
equal 1 "$(quorate cluster up 2>&1 | grep --count "trying again")" \
  "remarks on a port that cannot change"
kill "${other}"
reap "${other}" || true
expect 0 "serving at" cluster up
check_all 100

# A log that is long gets another name at the next start; who follows it goes on
# with the new one.
log="${dir}/member-1/log"
head --bytes=17M /dev/zero | tr '\0' '\n' >> "${log}"
echo "the old log" >> "${log}"
"${QUORATE}" cluster logs 1 --follow --lines 100 > "${SCRATCH}/followed" &
following=$!
started_pids+=("${following}")
await_text "${SCRATCH}/followed" "the old log"
quorate cluster restart 1 > /dev/null
if [[ ! -e "${log}.old" ]]; then fail "the long log has kept its name"; fi
await_text "${SCRATCH}/followed" "$(head --lines=1 "${log}")"
kill -TERM "${following}"
await_exit "${following}"
equal 0 "${exit_code}" "exit code of cluster logs"
# Who prints what comes goes with its reader, though nothing comes any more.
exit_code=0
timeout 60 "${QUORATE}" cluster logs 1 --follow --lines 1 | head --lines=1 \
  > /dev/null || exit_code=$?
equal 141 "${exit_code}" "exit code of cluster logs once nobody reads"
exit_code=0
timeout 60 "${QUORATE}" watch / | true || exit_code=$?
equal 141 "${exit_code}" "exit code of watch once nobody reads"

# A copy of the directory names the processes and the addresses of the original,
# which are none of its own.
cp --archive "${dir}" "${SCRATCH}/copy"
for verb in "kill 1" down up add "shrink 1"; do
  read -ra words <<< "${verb}"
  expect 5 "is a copy of a cluster" cluster "${words[@]}" --dir "${SCRATCH}/copy"
done
expect 5 "is a copy of a cluster" set /data/1 copy --dir "${SCRATCH}/copy"
check_all 100
equal 3 "$(running_pids "${dir}" | wc --lines)" "members that run"
rm --recursive "${SCRATCH}/copy"

# Down with one paused, and nothing is left.
quorate cluster pause 2 > /dev/null
mapfile -t pids < <(running_pids "${dir}")
quorate cluster down
for pid in "${first_pids[@]}" "${pids[@]}"; do
  if runs "${pid}"; then fail "process ${pid} still runs"; fi
done
expect 0 "no member was running" cluster down
expect 3 "quorate cluster up" cluster kill leader --timeout 1ms
for command in "get /data/1" status "watch /data" "cluster add" "cluster grow 5"; do
  # shellcheck disable=SC2086 # It is split into words on purpose.
  expect 3 "is running?  hint: *quorate cluster up --dir" ${command} --timeout 1h
done
for id in 1 2 3; do
  expect 0 "ok" wal verify "${dir}/member-${id}/data"
done

# Again, with its data.
quorate cluster up > /dev/null
check_all 100
expect 0 "member 4 runs" cluster add
# Heard of for too short a time, or not yet at all.
expect 4 "rule 1[23]" member plan --promote 4
expect 0 "{1 2 3 4}" member promote 4 --retry-for 60s
quorate cluster kill 1 > /dev/null
check_all 100
quorate cluster down > /dev/null

# An `up` that gives up before the members serve leaves them running. They are
# a cluster all the same.
export QUORATE_DIR="${SCRATCH}/slow"
flags=(--members 1 --wait 1ms --coordd-flag --segment-bytes=4194304)
expect 3 "not ready yet" cluster up "${flags[@]}"
expect 0 "serving at" cluster up
expect 0 "member 2 runs" cluster add
# A rolling restart waits no longer for a program that never serves than it is
# told to.
printf '#!/bin/sh\nexec sleep 600\n' > "${SCRATCH}/sleeper"
chmod +x "${SCRATCH}/sleeper"
begun=${SECONDS}
expect 3 "not ready yet" cluster rolling-restart --wait 5s \
  --coordd "${SCRATCH}/sleeper"
if ((SECONDS - begun >= 60)); then fail "waited for $((SECONDS - begun)) s"; fi
quorate cluster down > /dev/null

# Who interrupts the first `up` has nothing running afterwards.
export QUORATE_DIR="${SCRATCH}/interrupted"
"${QUORATE}" cluster up --coordd "${SCRATCH}/sleeper" \
  2> "${SCRATCH}/interrupted.log" &
interrupted=$!
started_pids+=("${interrupted}")
for ((tries = 0; tries < 600; ++tries)); do
  if [[ -e "${QUORATE_DIR}/member-3/log" ]]; then break; fi
  sleep 0.1
done
kill -TERM "${interrupted}"
await_exit "${interrupted}"
equal 5 "${exit_code}" "exit code of an interrupted cluster up"
await_text "${SCRATCH}/interrupted.log" "interrupted; the members were stopped"
expect 0 "no member was running" cluster down

# Its data stay, also if somebody else has its port later on.
export QUORATE_DIR="${SCRATCH}/kept"
expect 3 "not ready yet" cluster up "${flags[@]}"
await 0 "/kept" create /kept v
quorate cluster down > /dev/null
take_port_of 1
expect 5 "member 1 has exited" cluster up
kill "${other}"
reap "${other}" || true
expect 0 "serving at" cluster up
equal v "$(quorate get /kept)" "/kept"
quorate cluster down > /dev/null

# A flag that no member understands does not spoil the directory: another can be
# given, or none. What has served keeps its flags.
export QUORATE_DIR="${SCRATCH}/flags"
good=(--coordd-flag --segment-bytes=4194304)
expect 5 "--bogus*none of the given flags was saved" \
  cluster up --members 1 --coordd-flag --bogus
if grep bogus "${QUORATE_DIR}/cluster.json"; then fail "a bad flag is saved"; fi
expect 0 "serving at" cluster up "${good[@]}"
expect 2 "only to a new cluster" cluster up "${good[@]}"
quorate cluster down > /dev/null
expect 2 "only to a new cluster" cluster up "${good[@]}"

# Another cluster may have the addresses of one that is down. It is not taken for
# that, neither by who writes nor by `up`.
other_dir="${QUORATE_DIR}"
quorate cluster up > /dev/null
export QUORATE_DIR="${SCRATCH}/kept"
sed --in-place \
  "s/\"$(address_in "${QUORATE_DIR}" 1)\"/\"$(address_in "${other_dir}" 1)\"/" \
  "${QUORATE_DIR}/cluster.json"
expect 4 "another ensemble is using the addresses" create /stray
expect 5 "member 1 has exited" cluster up
expect 1 "NoNode" get /stray --dir "${other_dir}"
quorate cluster down --dir "${other_dir}" > /dev/null

# Who interrupts a restart leaves no member down. This one's program does so as
# it is told to stop.
export QUORATE_DIR="${SCRATCH}/restarted"
cat > "${SCRATCH}/interrupter" << END
#!/bin/bash
trap 'kill -TERM "\$(< "${SCRATCH}/restarter")"; exit' TERM
echo "the trap is set"
while sleep 0.1; do :; done
END
chmod +x "${SCRATCH}/interrupter"
expect 3 "not ready yet" cluster up "${flags[@]}" \
  --coordd "${SCRATCH}/interrupter"
await_text "${QUORATE_DIR}/member-1/log" "the trap is set"
(
  echo "${BASHPID}" > "${SCRATCH}/restarter"
  exec "${QUORATE}" cluster restart 1 2> "${SCRATCH}/restarter.log"
) &
await_exit "$!"
equal 5 "${exit_code}" "exit code of an interrupted cluster restart"
await_text "${SCRATCH}/restarter.log" "interrupted; member 1 was started"
expect 0 "stopped 1 member" cluster down

# Who has to wait for another program that changes the cluster is told so.
exec {lock}< "${QUORATE_DIR}/cluster.lock"
flock "${lock}"
"${QUORATE}" cluster down 2> "${SCRATCH}/waiting.log" {lock}<&- &
waiting=$!
await_text "${SCRATCH}/waiting.log" "waiting for another quorate"
exec {lock}<&-
await_exit "${waiting}"
equal 0 "${exit_code}" "exit code of a cluster down that has waited"
report
