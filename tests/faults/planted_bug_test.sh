#!/bin/bash
# A run of faults finds a bug that was planted in the members.
#
# Usage: planted_bug_test.sh FAULTS COORDD_BROKEN COORDD BROKERD LIBFAULTY

set -euo pipefail

# The program looks for the others beside itself.
cp -- "$@" "${TEST_TMPDIR}"
# With --broken, the exit code is 0 only if a checker rejects a history.
"${TEST_TMPDIR}/faults" --broken old-reads --seed 1 --rounds 1 --round 5s
