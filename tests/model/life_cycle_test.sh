#!/bin/bash
# Checks the model of the life cycle with Spin; see README.md.
# Usage: life_cycle_test.sh MODEL

set -euo pipefail

model=$(realpath -- "$1")
scratch=$(mktemp --directory)
trap 'rm --recursive --force -- "${scratch}"' EXIT
cd "${scratch}"

# search OPTIMISATION DEFINITION...: prints Spin's report.
search() {
  spin "${@:2}" -a "${model}" > /dev/null
  gcc "$1" -w -DSAFETY -DNOREDUCE -DNOFAIR -o pan pan.c
  ./pan -E -m200 -w22
}

fail() {
  printf '%s\n' "$@"
  exit 1
}

# breaks OUTCOME DEFINITION: with this definition, some run breaks the outcome.
breaks() {
  local report
  report=$(search -O0 "-DONLY=$1" "$2")
  [[ "${report}" == *"assertion violated (($1!=$1)"* ]] ||
    fail "${report}" "expected $2 to break outcome $1"
  echo "$2 breaks outcome $1"
}

report=$(search -O1)
[[ "${report}" == *"errors: 0"* && "${report}" != *"too small"* &&
  "${report}" != *"not completed"* ]] ||
  fail "${report}" "expected a complete search without an error"
grep "states, stored" <<< "${report}"

for outcome in 1 2 3 4; do breaks "${outcome}" -DRELEASE_0_3; done
breaks 2 -DWITHOUT=RELATION
breaks 2 -DWITHOUT=QUORUM
breaks 1 -DWITHOUT=SUCCESSOR
breaks 3 -DWITHOUT=STORED
breaks 3 -DWITHOUT=STAMPS
breaks 4 -DWITHOUT=REMOVED
breaks 4 -DWITHOUT=ADDRESS
breaks 5 -DWITHOUT=0
