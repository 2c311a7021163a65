#!/bin/bash
# A reader that pauses, as ssh does while it asks for a password, gets the same
# bytes as a file does.
# Usage: slow_reader_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_BROKERD="${PWD}/$3" QUORATE_DIR="${SCRATCH}/ensemble"
unset QUORATE_BROKERS
cluster_up "${QUORATE_DIR}" --members 1 --brokers 1 > /dev/null
cd "${SCRATCH}"
seq 20000 > numbers
quorate create /config - < numbers > /dev/null
await 0 "" topic create orders --partitions 1
expect 0 "" produce orders --file numbers

# through_full_pipe ARGUMENT...: prints what quorate writes to a pipe that is
# full from the start, and stays so for three times the delay of a progress line.
through_full_pipe() {
  python3 -c '
import fcntl, os, signal, subprocess, sys, time
signal.alarm(120)
reader, writer = os.pipe()
filler = os.write(writer, bytes(fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)))
command = subprocess.Popen(sys.argv[1:], stdout=writer)
os.close(writer)
time.sleep(6)
with open(reader, "rb") as pipe:
    sys.stdout.buffer.write(pipe.read()[filler:])
sys.exit(command.wait())' "${QUORATE}" "$@"
}

# write_both ARGUMENT...: runs the command into `file`, and by a pipe into `piped`.
write_both() {
  quorate "$@" > file 2> /dev/null
  through_full_pipe "$@" > piped 2> said || fail "quorate $*: $(< said)"
  [[ -s file ]] || fail "quorate $* has written nothing"
}

write_both consume orders --until-end
cmp file piped || fail "consume has written other bytes to a pipe"
write_both export /config
cmp file piped || fail "export has written other bytes to a pipe"

# Each snapshot has a zxid of its own, so only their sizes and trees can be equal.
# They come from an ensemble without a broker, which could write between them.
quorate cluster down > /dev/null
export QUORATE_DIR="${SCRATCH}/idle"
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
quorate create /config - < numbers > /dev/null
write_both snapshot save -
equal "" "$(< said)" "the progress beside a snapshot"
equal "$(wc --bytes < file)" "$(wc --bytes < piped)" "the size of the snapshot"
expect 0 intact snapshot inspect piped
quorate export / --snapshot file > file.json
quorate export / --snapshot piped | cmp file.json - || fail "the snapshots differ"
report
