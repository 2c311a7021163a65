# shellcheck shell=bash
# What the tests of the models share. Sourcing it changes to a scratch directory.

scratch=$(mktemp --directory)
trap 'rm --recursive --force -- "${scratch}"' EXIT
cd "${scratch}" || exit

fail() {
  printf '%s\n' "$@"
  exit 1
}

# compile MODEL OPTIMISATION DEFINITION...
compile() {
  spin "${@:3}" -a "$1" > /dev/null
  gcc "$2" -w -DSAFETY -DNOREDUCE -DNOFAIR -o pan pan.c
}

# holds PAN_OPTION...: a complete search finds no run that breaks an outcome.
holds() {
  local report
  report=$(./pan -n -w22 "$@")
  [[ "${report}" == *"errors: 0"* && "${report}" != *"too small"* &&
    "${report}" != *"not completed"* ]] ||
    fail "${report}" "expected a complete search without an error"
  grep "states, stored" <<< "${report}"
}

# violates WHAT PAN_OPTION...: the search finds a run that fails an assertion.
violates() {
  local report
  report=$(./pan -n -w22 "${@:2}")
  # Spin reports a mistake in the model's own indices as an assertion too.
  [[ "${report}" == *"pan:1: assertion violated"* &&
    "${report}" != *"invalid array index"* ]] ||
    fail "${report}" "expected to find: $1"
  echo "found: $1"
}

# number MODEL NAME: prints the number that the model defines for the name.
number() {
  [[ "$2" != [0-9] ]] || { echo "$2" && return; }
  grep --only-matching --perl-regexp "^#define $2 \K\d+" "$1" ||
    fail "the model does not define $2" >&2
}
