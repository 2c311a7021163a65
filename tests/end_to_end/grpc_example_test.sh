#!/bin/bash
# Generates the stubs and runs the Python program as docs/api.md shows them.
#
# The test is called with QUORATE COORDD API.md.

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname "$0")/cluster.sh"

page="${PWD}/$3"
cp --recursive --dereference proto "${SCRATCH}"
cd "${SCRATCH}"

blocks() {
  sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`/d;p}" -- "${page}"
}

bash -ec "$(blocks sh)"
[[ -s out/go/quorate/proto/coord/v1/coord.pb.go ]] || fail "no code for Go"

export QUORATE_DIR="${SCRATCH}/cluster"
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
blocks python > hello.py
hello() { PYTHONPATH=out/python /usr/bin/python3 hello.py "$(address_of 1)"; }
equal hello "$(hello)" "the first run"
expect 0 hello get /greeting
equal $'NodeExists\nhello' "$(hello)" "the second run"

report
