#!/bin/bash
# quorate drill: two schedules with and without membership rules; what it says
# of bad input; nothing is left running.
#
# The test is called with QUORATE COORDD QUORATE-DRILL.

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname "$0")/../cluster.sh"

# Members that run below a directory.
members_below() {
  local process
  for process in /proc/[0-9]*; do
    if runs "${process#/proc/}" 2> /dev/null &&
      tr '\0' ' ' < "${process}/cmdline" 2> /dev/null |
      grep --quiet --fixed-strings -- " --dir $1/"; then
      echo "${process#/proc/}"
    fi
  done
}

# field JSON KEY: the values of a key, in order, on one line.
field() {
  grep --only-matching "\"$2\":[^,}]*" <<< "$1" | cut --delimiter=: --fields=2 |
    tr '\n' ' '
}

echo "finding quorate-drill"
mkdir "${SCRATCH}/bin" "${SCRATCH}/servers"
cp "${QUORATE}" "${SCRATCH}/bin/"
cp "${QUORATE_COORDD}" "${SCRATCH}/servers/"
QUORATE="${SCRATCH}/bin/quorate"
QUORATE_COORDD="${SCRATCH}/servers/coordd"
expect 5 'no executable quorate-drill beside' drill split-brain
expect 0 'split-brain' drill --help
expect 0 '--brokerd' drill outage --help
! grep --quiet --text libzookeeper_mt "${QUORATE}" ||
  fail "quorate links ZooKeeper's client"
# From here on it is beside coordd; outage_drill_test.sh has it beside quorate.
ln -s "${PWD}/$3" "${SCRATCH}/servers/"

echo "global options and the shell"
expect 2 '"kind":"Usage"' --json --timeout 5s --endpoints 127.0.0.1:1 \
  drill split-brain --schedule fast
code=0
quorate <<< 'drill split-brain --schedule fast' > "${SCRATCH}/out" 2>&1 ||
  code=$?
equal 2 "${code}" "exit code of a drill in a script"
equal 1 "$(grep --count 'there is no schedule' "${SCRATCH}/out")" \
  "messages of a drill in a script"

echo "bad input"
expect 2 'there is no schedule "fast"' drill split-brain --schedule quick,fast
expect 2 '--seed' drill split-brain --seed minus
expect 2 '--against' drill split-brain --against raft
mkdir "${SCRATCH}/full"
touch "${SCRATCH}/full/file"
expect 5 'is not empty' drill split-brain --dir "${SCRATCH}/full"
[[ -e "${SCRATCH}/full/file" ]] || fail "the drill removed what is not its own"
expect 5 'cannot run' drill split-brain --coordd "${SCRATCH}/nothing"
expect 0 'quorate drill split-brain' drill split-brain --help

echo "two schedules"
TMPDIR="${SCRATCH}" quorate drill split-brain --schedule quick,rolling --seed 1 \
  --json > "${SCRATCH}/drill.json" || fail "the drill: exit code $?"
json=$(< "${SCRATCH}/drill.json")
equal 'true ' "$(field "${json}" observed | cut --delimiter=' ' --fields=1) " \
  "everything was observed"
equal '"lists" "rules" "lists" "rules" ' "$(field "${json}" mode)" "modes"
# Without rules the second schedule loses writes, with them none does.
read -r quick_lists quick_rules rolling_lists rolling_rules \
  <<< "$(field "${json}" lost)"
equal 0 "${quick_lists}" "lost in quick with lists"
equal 0 "${quick_rules}" "lost in quick with rules"
equal 0 "${rolling_rules}" "lost in rolling with rules"
((rolling_lists > 0)) || fail "nothing was lost in rolling with lists"
read -r first_rule _ <<< "$(field "${json}" rule)"
((first_rule > 0)) || fail "the first refusal is not a rule's"
equal '' "$(members_below "${SCRATCH}")" "members after the drill"
equal '' "$(find "${SCRATCH}" -maxdepth 1 -name 'quorate-drill.*')" \
  "directories after the drill"

echo "interrupted"
start_drill split-brain --schedule quick --seed 1 --dir "${SCRATCH}/kept" --keep
await_text "${SCRATCH}/out" "waits from ten seconds to one"
kill -TERM "${drill}"
code=0
reap "${drill}" || code=$?
equal 5 "${code}" "exit code of an interrupted drill"
equal '' "$(members_below "${SCRATCH}")" "members after an interrupted drill"
[[ -s "${SCRATCH}/kept/quick-lists/member-1/log" ]] || fail "--keep keeps logs"

echo "killed"
start_drill split-brain --schedule quick --seed 1 --dir "${SCRATCH}/killed"
kill -KILL "${drill}"
reap "${drill}" || true
no_member_runs() { [[ -z "$(members_below "${SCRATCH}")" ]]; }
within 120 no_member_runs
equal '' "$(members_below "${SCRATCH}")" "members after a killed drill"

report
