#!/bin/bash
# Starts a cluster for command_guard_test.py, and runs that.
# Usage: command_guard_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/cluster.sh"

export QUORATE QUORATE_DIR="${SCRATCH}/cluster" TMPDIR="${SCRATCH}"
export QUORATE_BROKERD="${PWD}/$3"
unset QUORATE_BROKERS
cluster_up "${QUORATE_DIR}" --members 1 --brokers 1 > /dev/null
/usr/bin/python3 "${BASH_SOURCE[0]%.sh}.py"
