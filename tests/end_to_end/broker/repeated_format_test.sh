#!/bin/bash
# A set-up script formats its brokers again: while they run, and after a rescue.
# Usage: repeated_format_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
BROKERD="${PWD}/$3"
cd "${SCRATCH}"

# expect_format CODE TEXT FLAG...
expect_format() { QUORATE=${BROKERD} expect "$1" "$2" --format "${@:3}"; }

export QUORATE_DIR="${SCRATCH}/served"
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
member=$(address_of 1)
for id in 1 2; do
  flags=(--dir "broker-${id}" --endpoints "${member}")
  format=(--id "${id}" "${flags[@]}")
  ((id > 1)) || format+=(--bootstrap --ensemble "$(ensemble_id)")
  expect_format 0 "directory of broker ${id}" "${format[@]}"
  free_address
  "${BROKERD}" "${flags[@]}" --listen "${address}" 2> "${id}.log" &
  started_pids+=($!)
  await_text "${id}.log" 'msg="ready"'
  expect_format 0 "directory of broker ${id}" "${format[@]}"
  expect_format 0 "directory of broker ${id}" --bootstrap --id "${id}" "${flags[@]}"
  expect_format 3 "check --id" --id 9 "${flags[@]}"
done

echo "after a rescue, the first broker needs the new id"
export QUORATE_DIR="${SCRATCH}/rescued"
cluster_up "${QUORATE_DIR}" --members 3 > /dev/null
old_list=$(address_of 1),$(address_of 2),$(address_of 3)
old=$(ensemble_id)
expect 0 "" create /written
quorate cluster down > /dev/null
expect 0 "only voter" rescue --member 3 --confirm "${old:0:8}"
expect 0 "serving" cluster up
expect_format 5 "--ensemble ID*the rescue" --bootstrap --id 1 --dir new \
  --endpoints "${old_list}"
expect_format 0 "directory of broker 1" --bootstrap --id 1 --dir new \
  --endpoints "${old_list}" --ensemble "$(ensemble_id)"
report
