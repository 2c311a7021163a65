#!/bin/bash
# Runs a file of Python tests, which find the program in QUORATE.
# Usage: python_test.sh QUORATE COORDD TESTS OPTION... [VARIABLE=FILE...]
#
#   OPTION         an option of `cluster up`, for the tests' cluster. With
#                  --own-network, they get a network of their own and no cluster
#   VARIABLE=FILE  gives the tests the file's absolute path in this variable

tests="${PWD}/$3"
options=()
for argument in "${@:4}"; do
  case "${argument}" in
    --*) options+=("${argument}") ;;
    *) export "${argument%%=*}=${PWD}/${argument#*=}" ;;
  esac
done

if [[ "${options[*]}" == --own-network ]]; then
  # shellcheck source=tests/end_to_end/machines.sh
  source tests/end_to_end/machines.sh
else
  # shellcheck source=tests/end_to_end/cluster.sh
  source tests/end_to_end/cluster.sh
  export QUORATE_DIR="${SCRATCH}/cluster" TMPDIR="${SCRATCH}"
  unset QUORATE_BROKERS
  cluster_up "${QUORATE_DIR}" "${options[@]}" > /dev/null
fi
export QUORATE
/usr/bin/python3 "${tests}"
