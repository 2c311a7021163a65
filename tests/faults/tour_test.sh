#!/bin/bash
# Runs the tour's `tools/faults` commands with their printed options, and
# compares the lines that the tour shows with their output.
#
# Usage: tour_test.sh TOUR FAULTS PROGRAM...

set -euo pipefail

# A round on a starved machine gives no verdict. Any other difference fails at once.
MAX_RUNS=10

tour=$(realpath -- "$1")
# shellcheck source=tests/end_to_end/manual.sh
source tests/end_to_end/manual.sh
# shellcheck source=tests/faults/test_setup.sh
source tests/faults/test_setup.sh "${@:2}"
cd "${TEST_TMPDIR}"

# check COMMAND LINE...
check() {
  local words run status line
  read -r -a words <<< "$1"
  for ((run = 1; run <= MAX_RUNS; ++run)); do
    echo "\$ $1"
    status=0
    "${bin}/faults" "${words[@]:1}" > "${summary}" 2>&1 < /dev/null || status=$?
    ((status == 7)) || break
    cat -- "${summary}"
  done
  ((status == 0)) || fail "exit code ${status}"
  for line in "${@:2}"; do
    shows "${line}" "$(< "${summary}")" || fail "the tour shows instead: ${line}"
  done
  cat -- "${summary}"
}

commands=0
while IFS= read -r -d '' block; do
  mapfile -t lines <<< "${block}"
  check "${lines[@]}"
  commands=$((commands + 1))
done < <(/usr/bin/python3 -c '
import re, sys
for block in re.findall(r"^\$ (tools/faults .*?)\n```", sys.stdin.read(), re.M | re.S):
    print(block, end="\0")' < "${tour}")
((commands == 4)) || fail "expected four commands in the tour, found ${commands}"

grep --quiet -E 'old \{1 2 3\}, new \{[123]\}' out/split.html ||
  fail "out/split.html does not name the voters of the joint configuration"
grep --quiet 'was FOUND' out/lost.html || fail "out/lost.html does not show the bug"
# Earlier rounds may have missed the bug.
violated_round=$(sed -n '/^<details.*: violated;/,$p' out/lost.html)
[[ -n "${violated_round}" ]] || fail "out/lost.html has no violated round"
[[ "${violated_round}" != *'no violation'* ]] || fail "out/lost.html excuses a leader"
for page in out/{fenced,unfenced}.html; do
  grep --quiet -E 'broker [123], epoch [2-9]' "${page}" ||
    fail "${page} does not show the new controller"
done
grep --quiet -E 'broker [123] refused [1-9]' out/fenced.html ||
  fail "out/fenced.html shows no refused command"
grep --quiet 'older controller epoch, is off' out/unfenced.html ||
  fail "out/unfenced.html does not say what is broken"
