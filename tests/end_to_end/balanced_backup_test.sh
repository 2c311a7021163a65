#!/bin/bash
# Starts a cluster for balanced_backup_test.py, and runs that.
# Usage: balanced_backup_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/cluster.sh"

export QUORATE QUORATE_DIR="${SCRATCH}/ensemble" TMPDIR="${SCRATCH}"
cluster_up "${QUORATE_DIR}" --members 3 > /dev/null
/usr/bin/python3 "${BASH_SOURCE[0]%.sh}.py"
