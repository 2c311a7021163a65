#!/bin/bash
# Generates the stubs as docs/api.md shows, and tests the Python example.
#
# The test is called with QUORATE COORDD API.md.

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/end_to_end/manual.sh
source "$(dirname "$0")/../manual.sh"

# The usual limit in a terminal. Bazel gives its tests a higher one.
ulimit -Sn 1024
page="${PWD}/$3"
tests="$(realpath "$(dirname "$0")/grpc_example_test.py")"
cp --recursive --dereference proto "${SCRATCH}"
cd "${SCRATCH}"

start_reader
bash -ec "$(blocks sh "${page}")"
[[ -s out/go/quorate/proto/coord/v1/coord.pb.go ]] || fail "no code for Go"

# The commands at the top of the example work as they stand in its source.
mkdir out/bin
ln --symbolic "${QUORATE}" out/bin/quorate
free_address
sed -n "2,/^\"\"\"/{s/7400/${address##*:}/; s/^  //p}" \
  proto/example/session_client.py > pasted.sh
bash -e pasted.sh > pasted.txt || fail "the example's own commands"
grep --quiet '^OK /greeting' pasted.txt || fail "the example has not written"
# The stubs in out/ are the purpose of these commands, so they may stay.
check_decoy || fail "the pasted commands"
unset QUORATE_ENDPOINTS QUORATE_BROKERS

# The stubs and the example are both in the package `proto`.
export QUORATE PYTHONPATH=out/python:.

/usr/bin/python3 "${tests}" ResumeTest || fail "the resume point"

# The idle session mostly waits, so it runs meanwhile in a cluster of its own.
cluster_up idle --members 1 > /dev/null
cluster_up faults --members 3 > /dev/null
QUORATE_DIR=idle /usr/bin/python3 "${tests}" IdleTest &
idle=$!
QUORATE_DIR=faults /usr/bin/python3 "${tests}" ConnectTest FaultTest || fail "the faults"
wait "${idle}" || fail "the idle session"

report
