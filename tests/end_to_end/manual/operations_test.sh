#!/bin/bash
# Runs the sh blocks of a manual page in one shell, as a reader would, and
# checks that every command that its text mentions exists. The page must also
# pass the checks of manual.sh, and remove its temporary clusters.
# Usage: operations_test.sh PAGE QUORATE COORDD [BROKERD]

set -euo pipefail
# shellcheck source=tests/end_to_end/manual.sh
source "$(dirname "$0")/../manual.sh"
# The usual limit in a terminal. Bazel gives its tests a higher one.
ulimit -Sn 1024
page=$(realpath -- "$1")
quorate=$(realpath -- "$2")
coordd=$(realpath -- "$3")
if (($# > 3)); then
  QUORATE_BROKERD=$(realpath -- "$4")
  export QUORATE_BROKERD
fi

scratch=$(mktemp -d "${TEST_TMPDIR:-/tmp}/operations.XXXXXX")
mkdir -p "${scratch}"/{checkout/out/bin,tmp}
cd "${scratch}/checkout"
ln -s "${quorate}" out/bin/quorate
(($# <= 3)) || ln -s "${QUORATE_BROKERD}" out/bin/brokerd
# Small log segments keep a dozen members from preallocating gigabytes.
printf '#!/bin/bash\nexec %q --segment-bytes=4194304 "$@"\n' "${coordd}" \
  > out/bin/coordd
chmod +x out/bin/coordd
export QUORATE_COORDD="${PWD}/out/bin/coordd"
export HOME="${scratch}" TMPDIR="${scratch}/tmp"
start_reader

finish() {
  local code=$? cluster
  check_reader || code=1
  for cluster in {.,"${TMPDIR}"/*}/*/cluster.json; do
    [[ -e "${cluster}" ]] || continue
    echo "the page has left the cluster ${cluster%/*} behind" >&2
    code=1
    tail --lines=20 "${cluster%/*}"/member-*/log >&2 || true
    out/bin/quorate cluster down --dir "${cluster%/*}" > /dev/null 2>&1 || true
  done
  rm -rf -- "${scratch}"
  exit "${code}"
}
trap finish EXIT

commands=$(blocks sh "${page}")
if (($(grep --count '^ *quorate ' <<< "${commands}") < 20)); then
  echo "${page}: found only these commands: ${commands}" >&2
  exit 1
fi
# Recovery refers to Operating for the end of a practice.
[[ "${page}" != */recovery.md ]] ||
  commands+=$'\n'$(blocks sh <(sed -n '/^## End the practice/,$p' "${page%/*}/operations.md") |
    grep --invert-match begin_practice)
# "! COMMAND" marks a command that must fail, which bash -e does not enforce.
commands=$(sed --regexp-extended \
  's/^ *! ([^#]*).*/if \1; then exit 1; fi/' <<< "${commands}")
bash -exc "set -o pipefail; ${commands}"

# shellcheck disable=SC2016
grep --only-matching '`quorate [a-z][^`]*`' -- "${page}" | tr -d '`' |
  sort --unique | while read -r _ command; do
  # The words before the first argument.
  read -r -a words <<< "${command%% [^a-z]*}"
  help=$(out/bin/quorate "${words[@]}" --help)
  if [[ "${help}" != *"quorate ${words[*]} "* ]]; then
    echo "${page}: there is no quorate ${words[*]}" >&2
    exit 1
  fi
done
