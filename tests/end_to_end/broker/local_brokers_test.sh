#!/bin/bash
# Brokers beside a local ensemble: from the first start to the last, with topics
# in between; the controller killed and paused, brokers restarted; nothing is
# left running.
# Usage: local_brokers_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
QUORATE_BROKERD="${PWD}/$3"
export QUORATE_BROKERD
unset QUORATE_BROKERS

# runs_broker PID: it is a broker, and no other process that got its pid later.
runs_broker() {
  [[ "$(readlink "/proc/$1/exe" 2> /dev/null)" == */brokerd* ]]
}
broker_pids() {
  quorate cluster status --json | sed -n 's/.*"broker":.*"pid":\([0-9]*\),.*/\1/p'
}
# The id of the broker that is controller, by most of the others' word.
controller() {
  quorate controller show --json | json_field controller | sort | uniq --count |
    sort --numeric-sort | tail --lines=1 | sed 's/.* //'
}

dir="${SCRATCH}/cluster"
up=(cluster up --dir "${dir}" --members 3 --coordd-flag --segment-bytes=4194304)
expect 2 "--brokerd-flag needs --brokers" "${up[@]}" --brokerd-flag --x
if [[ -e "${dir}" ]]; then fail "a refused cluster up has made ${dir}"; fi
export QUORATE_DIR="${dir}"
expect 5 "none of the given flags was saved" "${up[@]}" --brokers 3 --brokerd-flag --typo
if grep --quiet typo "${dir}/cluster.json"; then fail "a bad flag was saved"; fi
expect 0 "brokers at 127.0.0.1:" cluster up --brokers 3 \
  --brokerd-flag --session-timeout-ms=2000
mapfile -t first_pids < <(broker_pids)
equal 3 "${#first_pids[@]}" "brokers that run"
expect 5 "already running" cluster up
expect 2 "brokers cannot be removed" cluster up --brokers 2
expect 2 "only while no broker runs" cluster up --brokerd-flag --x

# All are registered, and agree about their controller.
equal 3 "$(quorate broker list --json | grep --count '"registered":true')" \
  "registered brokers"
equal 1 "$(quorate controller show --json | json_field controller |
  sort --unique | wc -l)" "opinions about the controller"
expect 0 "broker-1" cluster status
expect 0 "controller" cluster status

# The brokers warn of znodes that they cannot parse, and wait for the remedy.
await_warning() { await 0 "$1: expected*quorate $2" cluster logs "$3"; }
first=$(controller)
other=$((first % 3 + 1))
quorate set /broker/controller 2 > /dev/null
await_warning /broker/controller delete "broker-${other}"
quorate set "/broker/ids/${other}" text > /dev/null
await_warning "/broker/ids/${other}" delete "broker-${other}"
quorate set /broker/controller_epoch text > /dev/null
quorate delete /broker/controller
await_warning /broker/controller_epoch set "broker-${first}"
quorate delete "/broker/ids/${other}"
await 0 address get "/broker/ids/${other}"
quorate set /broker/controller_epoch 100 > /dev/null
await 0 '"epoch":101' get /broker/controller
equal "${first_pids[*]}" "$(broker_pids | xargs)" "the brokers' processes"

# Topics.
expect 0 "created orders: 6 partitions, 3 replicas each, of which 2" \
  topic create orders --partitions 6
expect 0 "created small: 1 partition, 1 replica each" \
  topic create small --replication-factor 1 --retention 48h
equal 2 "$(quorate topic list --json | wc -l)" "topics"
expect 0 "PARTITION" topic describe orders
equal 6 "$(quorate topic describe orders --json |
  grep --only-matching '"leader_epoch"' | wc -l)" "partitions"
expect 1 "TopicExists" topic create orders --partitions 6
expect 0 "deleted small" topic delete small
expect 1 "NoTopic" topic delete small
expect 1 "NoTopic" topic describe small
equal "" "$(quorate group list)" "groups"
expect 1 "NoGroup" group describe billing

# The controller is killed: another one is elected, and the topic is there.
old=$(controller)
epoch=$(quorate get /broker/controller_epoch)
expect 0 "broker-${old} killed*broker-[!${old}] is controller now, in controller epoch $((epoch + 1))" \
  cluster kill controller
expect 0 "stopped" cluster status
await 0 '"controller":true' broker list --json
find_new_controller() {
  new=$(controller)
  [[ -n "${new}" && "${new}" != "${old}" ]]
}
within 120 find_new_controller
# The new controller creates topics, if their creator accepts fewer replicas.
await 0 "\"broker\":${old},\"registered\":false" broker list --json
await 0 "created after: 2 partitions" \
  topic create after --partitions 2 --replication-factor 2 --timeout 30s
await 1 "TopicExists" topic create orders --partitions 6
expect 0 "brokers at" cluster up
await 0 "\"in_sync\":8" broker list --json
equal 3 "$(quorate broker list --json | grep --count '"registered":true')" \
  "registered brokers after a restart"

# One whose clock stands still for longer than its session, and goes on.
expect 0 "broker-${new} paused" cluster pause controller
expect 0 "paused" cluster status
await 0 "deleted after" topic delete after --timeout 30s
expect 0 "broker-${new} resumed" cluster resume "broker-${new}"
brokers_agree() {
  (($(quorate controller show --json | grep --count '"answers":true') == 3 &&
    $(quorate controller show --json | json_field controller |
      sort --unique | wc -l) == 1))
}
within 120 brokers_agree
equal 1 "$(quorate controller show --json | json_field controller |
  sort --unique | wc -l)" "opinions after a pause"

# Restarted in an orderly way, each.
for id in 1 2 3; do
  expect 0 "broker-${id} started" cluster restart "broker-${id}"
done
expect 0 "handed over" cluster logs broker-1

# Down, and nothing is left; up again, and all is there.
mapfile -t pids < <(broker_pids)
expect 0 "stopped 3 brokers and 3 members" cluster down
for pid in "${first_pids[@]}" "${pids[@]}"; do
  if runs_broker "${pid}"; then fail "broker ${pid} still runs"; fi
done
expect 0 "no member was running" cluster down
expect 3 "" topic list --timeout 2s
expect 0 "brokers at" cluster up
expect 0 "orders" topic list
equal 1 "$(quorate topic list --json | wc -l)" "topics after a restart"
# One more.
expect 0 "broker-4" cluster up --brokers 4
expect 0 "broker-4 killed" cluster kill broker-4

# Without a quorum, no controller is in office, and none can be elected.
for id in 1 2; do expect 0 "paused" cluster pause "${id}"; done
await 0 "broker, out of date" cluster status
equal 0 "$(quorate cluster status --json | grep --count '"controller":true')" "controllers"
expect 0 '"done":"killed"}' cluster kill controller --json
expect 3 "not ready yet" cluster up --wait 1s
await 0 "broker-4 *not ready" cluster status
equal false "$(quorate cluster status --json | grep '"broker":4' | json_field answers)" "answers"
for id in 1 2; do expect 0 "resumed" cluster resume "${id}"; done
quorate cluster down > /dev/null

# The members serve though a broker cannot start.
owner="${dir}/broker-1/data/broker.json"
cp "${owner}" "${SCRATCH}/owner"
echo "{}" > "${owner}"
expect 5 "broker-1 has exited*the members are serving" cluster up
expect 0 "" get / --timeout 5s
cp "${SCRATCH}/owner" "${owner}"
old=$(ensemble_id)
expect 0 "brokers at" cluster up
for id in 1 2 3; do expect 0 "killed" cluster kill "${id}"; done

# After a rescue no broker can, until it has adopted the new ensemble.
quorate rescue --member 3 --confirm "${old}" > /dev/null
equal 4 "$(quorate cluster status | grep --count "in another ensemble")" "brokers left behind"
for id in 1 2 3 4; do expect 0 "killed" cluster kill "broker-${id}"; done
expect 5 "has exited*the members are serving" cluster up
expect 0 "" get / --timeout 5s
expect 0 "broker 1, 2, 3, 4 can now" broker adopt --ids 1,2,3,4 "${dir}"/broker-*/data
# It waits for the sessions that the old ensemble had.
expect 0 "brokers at" cluster up
expect 0 "orders" topic list
quorate cluster down > /dev/null

echo "an interrupted format is repeated"
export QUORATE_DIR="${SCRATCH}/old"
short=(--brokerd-flag --session-timeout-ms=2000)
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
mkdir --parents "${QUORATE_DIR}/broker-1/data"
touch "${QUORATE_DIR}/broker-1/data/broker.json.tmp"
expect 0 "brokers at" cluster up --brokers 2 "${short[@]}"

echo "up refuses the brokers of another ensemble, and uses them after their adoption"
expect 0 "created" topic create orders
echo precious | quorate produce orders > /dev/null
expect 0 "" snapshot save "${SCRATCH}/backup"
quorate cluster down > /dev/null
export QUORATE_DIR="${SCRATCH}/new"
cluster_up "${QUORATE_DIR}" --from-snapshot "${SCRATCH}/backup" > /dev/null
mv "${SCRATCH}"/old/broker-* "${QUORATE_DIR}"
expect 5 "Nothing was erased*quorate broker adopt" cluster up --brokers 2
expect 0 "broker 1, 2 can now" broker adopt --ids 1,2 "${QUORATE_DIR}"/broker-*/data
expect 0 "brokers at" cluster up --brokers 2 "${short[@]}"
expect 0 precious consume orders --until-end --timeout 30s

echo "a broker's restart does not block the member that it waits for"
quorate cluster down > /dev/null
"${QUORATE}" cluster restart broker-1 > "${SCRATCH}/restarted" 2>&1 &
restarter=$!
await 0 '"broker":1,"process":"running"' cluster status --json
expect 0 "started" cluster restart 1
wait "${restarter}" || fail "cluster restart: $(< "${SCRATCH}/restarted")"
report
