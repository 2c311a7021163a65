#!/bin/bash
# Starts a cluster for lock_stop_test.py, and runs that.
# Usage: lock_stop_test.sh QUORATE COORDD LIBFAULTY

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/cluster.sh"

export QUORATE QUORATE_DIR="${SCRATCH}/ensemble" TMPDIR="${SCRATCH}"
export LIBFAULTY="${PWD}/$3"
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
/usr/bin/python3 "${BASH_SOURCE[0]%.sh}.py"
