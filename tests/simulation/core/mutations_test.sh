#!/bin/bash
# Every guard that is switched off must be caught by a scenario, and bad command
# lines refused. The program itself runs seeds as well.
# Usage: mutations_test.sh MUTATIONS

set -euo pipefail
mutations=$1

"${mutations}" --seeds=0 --jobs=2

# A guard that nothing looks for survives, and that is a failure.
code=0
said=$("${mutations}" --guard=rule6 --seeds=0 --scenarios= 2>&1) || code=$?
[[ "${code}" == 1 ]]
# Without a terminal, the progress comes in whole lines.
grep --quiet --line-regexp '2 of 4 trials' <<< "${said}"

for bad in --guard=nonsense --seeds=many --scenarios=/nowhere --scenarios=tests stray; do
  code=0
  said=$("${mutations}" "${bad}" 2>&1 > /dev/null) || code=$?
  if [[ "${code}" != 2 || -z "${said}" ]]; then
    echo "mutations ${bad}: exit code ${code}, said: ${said}" >&2
    exit 1
  fi
done
