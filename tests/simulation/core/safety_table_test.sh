#!/bin/bash
# Runs the table of guards and checkers, and shows that a wrong row fails.
# Usage: safety_table_test.sh MUTATIONS

set -euo pipefail
mutations=$1

"${mutations}" --table=tests/scenarios/safety/README.md

# exits_with CODE ROW: a table with only ROW makes the program exit with CODE.
exits_with() {
  local code=0
  printf '%s\n' '| header |' '|---|' "$2" > "${TEST_TMPDIR}/table.md"
  "${mutations}" --table="${TEST_TMPDIR}/table.md" &> "${TEST_TMPDIR}/output" || code=$?
  ((code == $1)) && return
  cat "${TEST_TMPDIR}/output" >&2
  echo "$2: exit code ${code}, expected $1" >&2
  exit 1
}

cp tests/scenarios/safety/short_log.txt "${TEST_TMPDIR}"
link='[schedule](short_log.txt)'
exits_with 0 "| history rank in vote | leader completeness | ${link} | |"
echo "neither another checker nor a failed expect satisfies a row"
exits_with 1 "| history rank in vote | log matching | ${link} | |"
echo "a row fails if its guard makes no difference, or is not covered as it says"
exits_with 1 "| stuck links | leader completeness | ${link} | |"
exits_with 1 "| history rank in vote | leader completeness | ${link} | stuck links |"
echo "a malformed table is refused"
exits_with 2 "| nonsense | leader completeness | ${link} | |"
exits_with 2 "| history rank in vote | leader completeness | [schedule](missing.txt) | |"
exits_with 2 ""
