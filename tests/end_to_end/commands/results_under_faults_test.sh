#!/bin/bash
# Commands that must be right when they succeed, whatever happens meanwhile.
# Usage: results_under_faults_test.sh QUORATE COORDD PARTITION_LIBRARY ADOPT_COPY

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

# `cluster partition` needs the library beside coordd.
cp -- "${QUORATE_COORDD}" "$3" "${SCRATCH}"
QUORATE_COORDD="${SCRATCH}/coordd"
adopt_copy=${PWD}/$4
export QUORATE_DIR="${SCRATCH}/ensemble" HOME="${SCRATCH}"
cluster_up "${QUORATE_DIR}" --members 1 --coordd-flag --limit=stabilisation_ms=1000 \
  --coordd-flag --limit=promotion_distance_ms=1000 \
  --coordd-flag --limit=contact_ms=1000 --coordd-flag --limit=max_fsync_ms=10000 > /dev/null
cd "${SCRATCH}"

echo "an export has a znode that keeps moving exactly once"
quorate create --parents /jobs/ready/job work > /dev/null
quorate create /jobs/running > /dev/null
printf 'delete /jobs/ready/job\ncreate /jobs/running/job work\n' > take
printf 'delete /jobs/running/job\ncreate /jobs/ready/job work\n' > give
"${QUORATE}" < <(yes $'multi take\nmulti give') > moves &
worker=$!
started_pids+=("${worker}")
within 60 test -s moves
for _ in {1..25}; do
  equal 1 "$(quorate export /jobs --timeout 1m | grep --count '/job"')" "jobs in the export"
done
kill "${worker}"

echo "an export shows both or none of the changes of a multi"
quorate create --parents /pair/a/b/c/d/e/f/g/deep old > /dev/null
quorate create /pair/shallow old > /dev/null
for value in old new; do
  printf 'set %s %s\n' /pair/shallow "${value}" /pair/a/b/c/d/e/f/g/deep "${value}" > "${value}"
done
"${QUORATE}" < <(yes $'multi new\nmulti old') > changes &
worker=$!
started_pids+=("${worker}")
within 60 test -s changes
for _ in {1..25}; do
  values=$(quorate export /pair --timeout 1m | json_field data | xargs)
  [[ "${values}" == "old old" || "${values}" == "new new" ]] || fail "the export has ${values}"
done
kill "${worker}"

echo "a watch without permission is refused"
expect 0 "" create /private --auth digest:ann:secret --acl auth::cdrwa
expect 1 NoAuth watch /private --for 1s
expect 1 NoAuth watch /private --recursive --for 1s
expect 0 "" watch /private --for 100ms --auth digest:ann:secret

echo "a script stops once it has lost its ephemerals"
mkfifo lines
"${QUORATE}" < lines &> script.log &
script=$!
started_pids+=("${script}")
exec 3> lines
echo 'create /guard --ephemeral' >&3
await 0 "" stat /guard
quorate session end "$(quorate who /guard --json | json_field session | sed -n 1p)" > /dev/null
await 1 NoNode stat /guard
echo 'put /result late' >&3
exec 3>&-
if reap "${script}"; then fail "the script went on: $(< script.log)"; fi
expect 1 NoNode get /result

echo "undo restores although nobody reads its output"
quorate create --parents /lost/child data > /dev/null
quorate deleteall /lost > /dev/null
exec 4> >(true)
wait $!
quorate undo /lost "${QUORATE_DIR}/member-1/data" >&4 || true
exec 4>&-
expect 0 data get /lost/child

echo "a replacement that is repeated after its promotion adds no voter"
"${QUORATE}" cluster replace 1 &> replacing &
replacing=$!
started_pids+=("${replacing}")
await_text replacing "promote 2;"
kill "${replacing}" 2> /dev/null || true
reap "${replacing}" || true
expect 0 "" cluster replace 1
equal 1 "$(quorate member list --json | grep --only-matching '"voter":true' | wc --lines)" "voters"

echo "health fails for a lone member and its clone"
free_address
start_coordd original --listen "${address}" --founders "1=${address}"
await 0 healthy health --endpoints "${address}"
kill $!
reap $!
cp --recursive original clone
"${adopt_copy}" clone
# Both have moved, so that neither can find the other.
both=""
for name in original clone; do
  free_address
  start_coordd "${name}" --listen "${address}"
  await 0 "" put /owner "${name}" --endpoints "${address}"
  both+=${both:+,}${address}
done
await 4 "is a clone" health --endpoints "${both}"

echo "no backup chooses between two ensembles, not even a stale one"
await 4 SeveralEnsembles snapshot save either.snap --force --allow-stale \
  --endpoints "${address},$(address_of 2)"

echo "du shows no outdated data of a member that is cut off"
export QUORATE_DIR="${SCRATCH}/three"
cluster_up "${QUORATE_DIR}" --members 3 > /dev/null
expect 0 "" cluster partition 1
await 0 "" put /late value
expect 0 "/late" du /

echo "empty founders join an ensemble that was rescued from a newcomer"
expect 0 "" cluster heal
expect 0 "" cluster add
await 0 value get /late --endpoints "$(address_of 4)"
expect 0 "" cluster down
rm --recursive "${QUORATE_DIR}"/member-[123]/data
old=$(quorate rescue --member 4 --dry-run --json | json_field ensemble_id)
expect 0 "" rescue --member 4 --confirm "${old}"
expect 0 "" cluster restart 4
await 0 "" put /checked yes
expect 0 "" cluster up
for id in 1 2; do await 0 yes get /checked --endpoints "$(address_of "${id}")"; done

report
