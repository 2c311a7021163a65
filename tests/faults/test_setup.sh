#!/bin/bash
# What the scripts that test `faults` share.
#
# Usage: source test_setup.sh FAULTS PROGRAM...

# The usual limit in a terminal. Bazel gives its tests a higher one.
ulimit -Sn 1024

# The program looks for the others beside itself.
bin="${TEST_TMPDIR}/bin"
mkdir -p -- "${bin}"
cp -- "$1" "${bin}/faults"
for file in "${@:2}"; do
  ln -sf -- "$(realpath -- "${file}")" "${bin}/$(basename -- "${file}")"
done

[[ -z "${TEST_SHARD_STATUS_FILE:-}" ]] || touch -- "${TEST_SHARD_STATUS_FILE}"
summary="${TEST_TMPDIR}/summary"
turn=0

# Whether the next check belongs to this shard.
is_my_turn() { ((turn++ % ${TEST_TOTAL_SHARDS:-1} == ${TEST_SHARD_INDEX:-0})); }

fail() {
  cat -- "${summary}" >&2
  echo "FAILED: $1" >&2
  exit 1
}
