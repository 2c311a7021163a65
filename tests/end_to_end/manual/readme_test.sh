#!/bin/bash
# Runs a page's transcript, such as the README's quick start, and compares the
# output that it shows with the programs' output. Of a page without such a
# transcript, it runs the sh blocks.
# Usage: readme_test.sh PAGE PROGRAM...
#
# Numbers and spacing may differ, and "..." ends the comparison of a line. A
# command must succeed, unless the README shows its error. The page must also
# pass the checks of manual.sh. Like a reader, the test replaces each address in
# a command by the one that it saw where the page showed that address.

set -euo pipefail
# shellcheck source=tests/end_to_end/manual.sh
source "$(dirname "$0")/../manual.sh"
# The usual limit in a terminal. Bazel gives its tests a higher one.
ulimit -Sn 1024
readme=$(realpath -- "$1")
shift

# Lay the programs out as tools/build does.
scratch=$(mktemp -d "${TEST_TMPDIR:-/tmp}/readme.XXXXXX")
mkdir -p "${scratch}/checkout/out/bin"
cp -- "$@" "${scratch}/checkout/out/bin"
# The real script would start Bazel first.
tools/scenario() { out/bin/scenario_main --show "$@"; }
ln -s "${PWD}/tests" "${scratch}/checkout/tests"
cd "${scratch}/checkout"
export QUORATE_HISTORY="${scratch}/history"
output="${scratch}/output"
# These pages are for newcomers. With a real ensemble's variables, their commands
# are refused; see ensemble_choice_test.sh.
start_reader
begin_practice() { unset QUORATE_DIR QUORATE_ENDPOINTS QUORATE_BROKERS; }
begin_practice

finish() {
  local code=$?
  check_reader || code=1
  for cluster in demo second; do
    out/bin/quorate cluster down --dir "${cluster}" > /dev/null 2>&1 || true
  done
  rm -rf -- "${scratch}"
  exit "${code}"
}
trap finish EXIT

fail() {
  echo "$*" >&2
  exit 1
}

ADDRESS='127[.]0[.]0[.]1:[0-9]+'
# The real address for each one that the page has shown.
declare -A real_addresses=()

# note_address SHOWN_LINE REAL_LINE
note_address() {
  [[ "$1" =~ ${ADDRESS} ]] || return 0
  local shown=${BASH_REMATCH[0]}
  [[ "$2" =~ ${ADDRESS} ]] || fail "found no address in: $2"
  real_addresses[${shown}]=${BASH_REMATCH[0]}
}

with_real_addresses() {
  local rest=$1 shown
  while [[ "${rest}" =~ ${ADDRESS} ]]; do
    shown=${BASH_REMATCH[0]}
    printf %s "${rest%%"${shown}"*}" \
      "${real_addresses[${shown}]:?the page has not shown this address}"
    rest=${rest#*"${shown}"}
  done
  printf '%s\n' "${rest}"
}

# repeat_until_fit COMMAND: on a slow machine, the learner is not yet admitted or
# caught up when a command asks for its promotion, and an earlier rule than 13
# refuses. This repeats the part after the last "&&" until another rule answers,
# and sets the caller's status.
repeat_until_fit() {
  local deadline=$((SECONDS + 60)) last
  last=$(< "${output}")
  while [[ "${last}" =~ Refused:\ rule\ (7|8|12)\  ]] && ((SECONDS < deadline)); do
    sleep 0.2
    status=0
    last=$(eval "${1##*&&}" 2>&1 < /dev/null) || status=$?
    echo "${last}" >> "${output}"
  done
}

# check COMMAND [LINE...]: runs one command of the README in this shell.
check() {
  local command status=0 expected_status=0 line found
  command=$(with_real_addresses "$1")
  shift
  echo "\$ ${command}"
  eval "${command}" > "${output}" 2>&1 < /dev/null || status=$?
  [[ "$*" != *'Refused: rule 13 '* ]] || repeat_until_fit "${command}"
  cat "${output}"
  case "$*" in
    *'quorate: Refused'*) expected_status=4 ;;
    *'quorate: NoLeader'*) expected_status=3 ;;
    *'brokerd: '*) expected_status=5 ;;
    *'quorate: '*) expected_status=1 ;;
  esac
  ((status == expected_status)) ||
    fail "exit code ${status}, expected ${expected_status}"
  for line in "$@"; do
    found=$(find_shown "${line}" "$(< "${output}")") ||
      fail "the README shows instead: ${line}"
    note_address "${line}" "${found}"
  done
}

# The comparison must be able to fail.
(check 'echo member 2 killed' 'member 1 killed' 'member ...') > /dev/null
for wrong in 'member 2 paused' 'member' 'broker ...'; do
  if (check 'echo member 2 killed' "${wrong}") > /dev/null 2>&1; then
    fail "the comparison accepted: ${wrong}"
  fi
done
if (check false) > /dev/null 2>&1; then fail "a failure was accepted"; fi

mapfile -t transcript < <(blocks console "${readme}")
if ((${#transcript[@]} == 0)); then
  commands=$(blocks sh "${readme}")
  [[ -n "${commands}" ]] || fail "${readme}: found no commands"
  PATH="${PWD}/out/bin:${PATH}" bash -exc "set -o pipefail; ${commands}"
  exit
fi
step=()
steps=0
for entry in "${transcript[@]}" '$ end'; do
  if [[ "${entry}" != '$ '* ]]; then
    step+=("${entry}")
    continue
  fi
  if ((${#step[@]} > 0)); then
    check "${step[@]}"
    steps=$((steps + 1))
  fi
  step=("${entry#'$ '}")
done
((steps >= 10)) || fail "${readme}: found only ${steps} commands"
# The cluster is deleted by now, so the reader's next command would fail.
[[ ! -v QUORATE_DIR ]] || fail "${readme}: leaves QUORATE_DIR set"
