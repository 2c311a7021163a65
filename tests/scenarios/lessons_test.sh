#!/bin/bash
# Checks both verdicts of each lesson, and the player's options.
# Usage: lessons_test.sh PLAYER

set -euo pipefail
player=$1
lessons=tests/scenarios/lessons
output="${TEST_TMPDIR}/output"

fail() {
  cat -- "${output}"
  echo "$*" >&2
  exit 1
}

# plays STATUS TEXT ARGUMENT...: the player exits with STATUS and prints TEXT.
plays() {
  local status=0
  "${player}" "${@:3}" &> "${output}" || status=$?
  ((status == $1)) || fail "${*:3}: exit code ${status}, expected $1"
  grep --quiet --fixed-strings -- "$2" "${output}" || fail "${*:3}: no \"$2\""
}

plays 0 "page: " --why "${TEST_TMPDIR}/why.html"
diff - <(grep '^with' "${output}") << 'END'
with all rules: no harm
without rule 2: two leaders both committed; a read returned stale data
with all rules: no harm
without rule 7: two leaders both committed; the acknowledged write "right" was lost
with all rules: no harm
without rule 9: two leaders both committed; the acknowledged write "left" was lost
with all rules:          no harm
without rules 12 and 13: no write was possible for 10 s
with all rules:  no harm
without rule 13: no write was possible for 10 s
with all rules:  no harm
without rule 14: no write was possible for 10 s
with all rules:  no harm
without rule 15: no write was possible for 10 s
with all rules:  no harm
without rule 17: no write was possible for 10 s
END

echo "a lesson does no harm without a different rule"
plays 0 "without rule 13: no harm" --without 13 "${lessons}/rule_14.txt"

echo "a step that needs the rule is not called a failure"
plays 0 "not so: the last request was not refused" --without 14 "${lessons}/rule_14.txt"
! grep --quiet failed: "${output}" || fail "the lesson reports a failure"

echo "a lesson that shows no harm fails"
mkdir -p "${TEST_TMPDIR}/${lessons}"
cp "${lessons}/rule_17.txt" "${TEST_TMPDIR}/${lessons}/rule_13.txt"
BUILD_WORKSPACE_DIRECTORY=${TEST_TMPDIR} plays 1 "must show harm" --why

echo "the runs part at the refused command"
line=$(grep --line-number '^remove' "${lessons}/rule_15.txt" | cut -d: -f1)
plays 0 "The runs part at line ${line}." --without=14,15 "${lessons}/rule_15.txt"

echo "the verdicts on the rules' own scenarios, with and without the rule"
for file in tests/scenarios/rule_*.txt; do
  rule=$((10#${file//[^0-9]/}))
  plays 0 "without rule ${rule}: " --without "${rule}" "${file}"
  echo "${rule}: $(sed -n 's/^with[^:]*: *//p' "${output}" | paste -sd '|')"
done > "${TEST_TMPDIR}/verdicts"
# Most of these scenarios show only a refusal, so both runs are harmless.
diff - <(grep -v ': no harm|no harm$' "${TEST_TMPDIR}/verdicts") << 'END'
2: no write was possible for 31 s|no write was possible for 32 s
3: no harm|no verdict, because rule 3 cannot be switched off completely: it made member 1 refuse something at line 17
4: no write was possible for 504 ms in total|no write was possible for 504 ms in total
5: no harm|no verdict, because rule 5 cannot be switched off completely: it made member 5 refuse something at line 57
8: no harm|no verdict, because rule 8 cannot be switched off completely: it refused the request at line 31
9: no write was possible for 10 s|no write was possible for 5 s
15: no harm|no write was possible for 2 s, and again when the script ended
15: no write was possible for 301 ms|no write was possible for 303 ms
18: no harm|no verdict, because rule 18 cannot be switched off completely: it stopped member 1 at line 27
20: no write was possible for 20 s|no write was possible for 20 s
21: no harm|no verdict, because rule 21 cannot be switched off completely: it stopped member 3 at line 34
23: two leaders both committed; no write was possible for 3 s|no write was possible for 3 s
END

echo "a scenario gets a verdict without any option, also if it fails"
mine="${TEST_TMPDIR}/mine.txt"
printf '%s\n' '# Mine.' 'ensemble 3' 'crash 2 3' 'run 5s' heal-and-converge ---- > "${mine}"
plays 0 "with all rules: no write was possible for 5 s" --show "${mine}"
sed -i 's/crash 2 3/wipe 2\nwipe 3/' "${mine}"
plays 1 "no write was possible even after all faults had ended" --show "${mine}"

echo "a lost disk comes with the line that plays its new id, and that line heals"
printf '%s\n' '# Mine.' 'ensemble 3' 'write 1 a' 'write 1 b' 'join 4 seeds 2' 'run 1s' \
  'wipe 4' 'rot 3 1:1' 'crash 3' heal-and-converge ---- > "${mine}"
plays 0 "write: join 10000004 at m4:1 seeds 2" --show "${mine}"
line=$(grep --only-matching 'founder .*' "${output}")
sed -i "s/crash 3/&\n${line}\nrun 15s\nexpect role 10000003 follower/" "${mine}"
plays 0 "with all rules: no harm" --show "${mine}"

echo "without rule 8, a rival promotion blocks every election"
plays 0 "not within 20000 ms" --without 8 tests/scenarios/rival_promotion_blocks_election.txt

echo "endless elections end the run"
plays 0 "over 100 elections" --without 19 tests/scenarios/longer_history_wins.txt

echo "wrong options are refused"
# The loop above has left the last rule in `rule`.
for rules in 0 $((rule + 1)) fourteen "14," ""; do
  plays 2 "14  seasoned majority" --without "${rules}" "${lessons}/rule_14.txt"
done
plays 2 "takes no other option" --rewrite --without 14 mine.txt
plays 2 "a file of your own" --why mine.txt
plays 2 "expected a scenario file" --html page.html
plays 1 "cannot write" --html /dev/null/page.html "${lessons}/rule_17.txt"
