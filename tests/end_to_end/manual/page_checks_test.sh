#!/bin/bash
# Shows that the checks of manual.sh notice a harmful page.

set -euo pipefail
# shellcheck source=tests/end_to_end/manual.sh
source "$(dirname "$0")/../manual.sh"
scratch=$(mktemp -d "${TEST_TMPDIR:-/tmp}/manual.XXXXXX")
trap 'rm -rf -- "${scratch}"' EXIT

# Like the real commands, these connect to the address in their variable.
call() { [[ -z "$1" ]] || : < "/dev/tcp/${1/://}"; }
ask_member() { call "${QUORATE_ENDPOINTS:-}"; }
ask_broker() { call "${QUORATE_BROKERS:-}"; }
export -f call ask_member ask_broker

# expect VERDICT LINE...: pastes a page, whose lines "[" and "]" enclose a block.
expect() {
  local verdict
  # shellcheck disable=SC2016
  printf '%s\n' "${@:2}" | sed 's/^\[$/  ```sh/; s/^]$/  ```/' > "${scratch}/page"
  verdict=$(
    cd "$(mktemp -d "${scratch}/checkout.XXXXXX")" && start_reader &&
      bash -ec "$(blocks sh "${scratch}/page")" && check_reader 2>&1 &&
      echo harmless
  ) || true
  [[ "${verdict}" == *"$1"* ]] ||
    { echo "expected \"$1\" for: ${*:2}; found: ${verdict}" >&2 && exit 1; }
}

safe='unset QUORATE_ENDPOINTS QUORATE_BROKERS; cd ..'
expect harmless [ "${safe}" ] 'Then:' [ ask_member ask_broker 'touch file' ]
expect 'connected 1 times' [ 'unset QUORATE_BROKERS' ask_member ask_broker ]
expect 'connected 1 times' [ 'unset QUORATE_ENDPOINTS' ask_member ask_broker ]
expect 'connected 1 times' [ "${safe}" ] [ 'export QUORATE_DIR=a' ask_member ]
expect 'connected 1 times' [ "${safe}" ] 'To practise:' [ ask_member ]
expect '> ./file' [ "${safe}" ] 'To practise:' [ 'touch file' ]
