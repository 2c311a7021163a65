#!/bin/bash
# quorate drill outage: the whole of it with an input of a few lines; what it
# says of bad input; its report; nothing is left running, also if it is
# interrupted.
#
# The test is called with QUORATE COORDD BROKERD QUORATE-DRILL.

QUORATE_BROKERD="${PWD}/$3"
export QUORATE_BROKERD
# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname "$0")/../cluster.sh"

# quorate finds the drill beside itself.
mkdir "${SCRATCH}/bin"
ln -s "${QUORATE}" "${PWD}/$4" "${SCRATCH}/bin/"
QUORATE="${SCRATCH}/bin/quorate"

# Processes whose command line names something below a directory.
processes_below() {
  local process
  for process in /proc/[0-9]*; do
    if tr '\0' ' ' < "${process}/cmdline" 2> /dev/null |
      grep --quiet --fixed-strings -- " --dir $1/"; then
      echo "${process#/proc/}"
    fi
  done
}

echo "bad input"
: > "${SCRATCH}/empty"
expect 5 'is empty' drill outage --input "${SCRATCH}/empty"
expect 5 'nothing-there' drill outage --input "${SCRATCH}/nothing-there"
seq 20001 > "${SCRATCH}/long"
expect 5 'has 20001 lines' drill outage --input "${SCRATCH}/long"
mkdir "${SCRATCH}/full"
touch "${SCRATCH}/full/file"
expect 5 'is not empty' drill outage --dir "${SCRATCH}/full"
[[ -e "${SCRATCH}/full/file" ]] || fail "the demo removed what is not its own"
expect 5 'cannot run' drill outage --brokerd "${SCRATCH}/nothing"
expect 5 "${SCRATCH}/empty/report" drill outage --out "${SCRATCH}/empty/report"
expect 0 'quorate drill outage' drill outage --help

echo "three acts"
# Lines that are the same, an empty one, and no newline at the end.
printf 'one\ntwo\n\ntwo\n<three> & "four"' > "${SCRATCH}/input"
TMPDIR="${SCRATCH}" quorate drill outage --input "${SCRATCH}/input" --seed 1 \
  --out "${SCRATCH}/report" > "${SCRATCH}/out" 2>&1 ||
  fail "the demo: exit code $?: $(tail --lines=60 "${SCRATCH}/out")"
grep --quiet '"observed":true' "${SCRATCH}/report/outage.json" ||
  fail "the facts do not say that everything was observed"
grep --quiet 'Every claim was observed' \
  "${SCRATCH}/report/outage.html" || fail "the report does not say so"
# A browser loads nothing for the link to GitHub's report.
equal '"https://github.blog/2020-11-04-github-availability-report-october-2020/"' \
  "$(grep --extended-regexp 'https?:|<script' "${SCRATCH}/report/outage.html")" \
  "the report's lines with an address or a script"
for file in outage.html outage.json; do
  equal 644 "$(stat --format=%a "${SCRATCH}/report/${file}")" "mode of ${file}"
done
[[ "$(grep --only-matching --max-count=1 ': refused[^:]*' \
  "${SCRATCH}/report/outage.html")" == *'refused by rule'* ]] ||
  fail "the first refusal is not a rule's"
grep --quiet 'waits from ten seconds to one' "${SCRATCH}/report/outage.html" ||
  fail "the report does not say that the waits are shortened"
story='*three acts*shortens*Act 1*a partition leader, restarts*Act 2*'
story+='to show a duplicate*act 1 left [1-9]*this act added [1-9]*it skipped [1-9]*'
story+='Act 3*rule 2 (*rule 14 (*a partition leader, restarts*'
story+='2 of the old {1 2 3} and 3 of the new {1 2 3 ?}*Conclusion*'
story+='Lesson 4*to 7 voters*docs/tour.md'
# shellcheck disable=SC2053 # It is a pattern.
[[ "$(< "${SCRATCH}/out")" == ${story} ]] ||
  fail "the story is incomplete: $(< "${SCRATCH}/out")"
! grep --quiet 'round 1' "${SCRATCH}/out" || fail "details without --verbose"
grep --quiet '<td>2 of {1 2 3}</td><td>3 of {' \
  "${SCRATCH}/report/outage.html" || fail "the report lacks the majorities"
grep --quiet 'class="joint"' "${SCRATCH}/report/outage.html" ||
  fail "the chart marks no joint configuration"
equal '' "$(processes_below "${SCRATCH}")" "processes after the demo"
equal '' "$(find "${SCRATCH}" -maxdepth 1 -name 'quorate-drill.*')" \
  "directories after the demo"

echo "interrupted"
start_drill outage --input "${SCRATCH}/input" --dir "${SCRATCH}/kept" --keep \
  --verbose
kill -TERM "${drill}"
code=0
reap "${drill}" || code=$?
equal 5 "${code}" "exit code of an interrupted demo"
equal '' "$(processes_below "${SCRATCH}")" "processes after an interrupted demo"
[[ -s "${SCRATCH}/kept/unsafe/brokers/broker-1/log" ]] || fail "--keep keeps logs"

report
