#!/bin/bash
# A few short rounds with fixed seeds, over all workloads: does a run of faults
# work from end to end, and is nothing violated?
#
# Usage: short_test.sh FAULTS COORDD BROKERD LIBFAULTY [--more]
#
# It runs three rounds, or with --more the others. Bazel's shards take the
# rounds in turn.

set -euo pipefail

# The program looks for the others beside itself.
bin="${TEST_TMPDIR}/bin"
mkdir -p -- "${bin}"
cp -- "$1" "${bin}/faults"
for file in "$2" "$3" "$4"; do
  ln -sf -- "$(realpath -- "${file}")" "${bin}/$(basename -- "${file}")"
done

[[ -z "${TEST_SHARD_STATUS_FILE:-}" ]] || touch -- "${TEST_SHARD_STATUS_FILE}"
number=0

# run SEED WORKLOADS FAULTS
run() {
  ((number++ % ${TEST_TOTAL_SHARDS:-1} == ${TEST_SHARD_INDEX:-0})) || return 0
  "${bin}/faults" --seed "$1" --rounds 1 --round "${ROUND:-15s}" --workloads "$2" \
    --faults "$3" "${@:4}" --json > "${TEST_TMPDIR}/$1.json" || {
    cat -- "${TEST_TMPDIR}/$1.json"
    echo "seed $1: violated"
    exit 1
  }
  # Something was done, and something was done to it.
  grep --quiet '"struck":[1-9]' -- "${TEST_TMPDIR}/$1.json"
  grep --quiet '"answered":[1-9]' -- "${TEST_TMPDIR}/$1.json"
}

if [[ "${5:-}" == --more ]]; then
  run 2 registers,locks,ephemerals,membership power-cut,pause,clock-jump
  run 4 broker-log,groups damage-logs,remove-logs,rot-logs,lose-last-logs
  run 6 registers,membership new-address
  run 7 registers,never-back stale-names
  run 9 registers,membership reprovision
  run 10 registers,never-back,membership clone,leftover
  ROUND=25s run 11 registers,never-back,membership reverted-disk,removed-member
  run 14 registers,membership healing
  run 12 registers,membership parent
  run 8 registers,ephemerals,broker-log kill,kill-broker,resets --tls
  run 13 zookeeper-stalls restart
  exit
fi

run 1 registers,multi,sequential,watches,never-back,membership \
  leader-alone,kill,slow-disk
run 3 registers,broker-log,groups,processing kill-broker,one-way,restart
zookeeper=(zookeeper-{registers,sequential,multi,ephemerals,watches,herd})
run 5 "$(IFS=, && echo "${zookeeper[*]}")" \
  kill,pause,leader-alone,resets,narrow-client-links
# A client that never connects would violate nothing.
for workload in "${zookeeper[@]}"; do
  grep --quiet "\"${workload}\":{\"answered\":[1-9]" -- "${TEST_TMPDIR}/5.json"
done
