#!/bin/bash
# What goes through a standard stream arrives whole, or the command fails.
# Usage: standard_streams_test.sh QUORATE COORDD BROKERD DRILL

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_BROKERD="${PWD}/$3" QUORATE_DIR="${SCRATCH}/ensemble"
unset QUORATE_BROKERS
# quorate finds the drill beside itself.
mkdir "${SCRATCH}/bin"
ln -s "${QUORATE}" "${PWD}/$4" "${SCRATCH}/bin/"
QUORATE="${SCRATCH}/bin/quorate"
cluster_up "${QUORATE_DIR}" --members 3 --brokers 1 > /dev/null
mkdir "${SCRATCH}/work"
cd "${SCRATCH}/work"
seq 20000 > numbers
quorate create /config - < numbers > /dev/null
await 0 "" topic create orders --partitions 1
expect 0 "" produce orders --file numbers

# on_terminal COMMAND: runs a command line, and prints what its terminal got.
on_terminal() {
  TERM=xterm SHELL=/bin/bash script --quiet --return --command "$1" /dev/null < /dev/null
}

# exits CODE COMMAND...: the command ends with this exit code. Its failure goes to
# the test's own standard error, wherever the caller has redirected the command's.
exec 4>&2
exits() {
  local expected=$1 found=0
  shift
  "$@" || found=$?
  equal "${expected}" "${found}" "the exit code of $*" 2>&4
}

# says FILE TEXT
says() {
  grep --quiet --text --fixed-strings -- "$2" "$1" ||
    fail "expected \"$2\" in: $(tail --bytes=500 "$1" | cat --show-nonprinting)"
}

# restores FILE: an ensemble that starts from the backup serves the same data.
restores() {
  local copy="${SCRATCH}/restored-$1"
  if cluster_up "${copy}" --from-snapshot "$1" > said 2>&1; then
    [[ "$(quorate get /config --dir "${copy}")" == "$(< numbers)" ]] ||
      fail "$1 has other data"
    quorate cluster down --dir "${copy}" > /dev/null
  else
    fail "$1 cannot be restored: $(< said)"
  fi
}

# Standard error goes to the same place as a backup. A time without a unit causes
# a remark before the command runs.
exits 0 quorate snapshot save - --timeout 60 > file 2>&1
restores file
QUORATE_ENDPOINTS=$(address_of 1) quorate snapshot save - --json 2>&1 | cat > pipe ||
  fail "the backup into a pipe has failed"
restores pipe
GRPC_VERBOSITY=debug exits 0 quorate snapshot save - > verbose 2>&1
restores verbose
exits 0 quorate --timeout 60 <<< "snapshot save -" > script 2>&1
restores script
exits 0 on_terminal "nohup '${QUORATE}' snapshot save - > nohup" > /dev/null
restores nohup
exits 0 on_terminal "nohup '${QUORATE}' snapshot save - > notice 2>&1" > /dev/null
equal nohup: "$(head --bytes=6 notice)" "the start of the file"
restores notice
# A failure still says why. Only a terminal or --json gets the report, because
# ssh may merge the streams later.
exits 2 quorate snapshot save - --from nonsense > said 2>&1
says said nonsense
exits 2 quorate <<< "snapshot save - --from nonsense" > said 2>&1
says said "line 1"
exits 0 quorate snapshot save - > apart 2> said
equal "" "$(< said)" "the report without a terminal"
exits 0 quorate snapshot save - --json > apart 2> said
says said '"verified":true'
exits 0 on_terminal "'${QUORATE}' snapshot save - > apart" > said
says said "is intact"

# failing_close ARGUMENT...: runs quorate into `lost`. The first close of that
# file reports a full quota, as NFS does.
failing_close() {
  local file="${PWD}/lost"
  : > "${file}"
  strace --output=/dev/null --trace-path="${file}" --trace=close \
    --inject=close:error=EDQUOT:when=1 "${QUORATE}" "$@" >> lost 2> said
}
for command in "get /config" "export /config" --version --help \
  "consume orders --until-end" "consume orders --until-end --group lossy"; do
  # shellcheck disable=SC2086
  exits 5 failing_close ${command}
  says said "cannot write to standard output"
done
quorate consume orders --until-end --group lossy | cmp numbers - ||
  fail "the group has committed records that were lost"
exits 5 failing_close snapshot save -
says said "discard it"
if grep --quiet verified said; then fail "a lost backup is called verified"; fi
exits 5 failing_close <<< $'export /config\ncreate /after-loss'
expect 1 NoNode stat /after-loss
# A group commits the batches before a failed write, and none after them.
limit_file_size() (
  trap '' XFSZ
  ulimit -f 50
  exec "${QUORATE}" "$@"
)
exits 5 limit_file_size consume orders --until-end --group limited > file 2> said
written=$(wc --lines < file)
next=$(quorate consume orders --max 1 --group limited)
((next <= written + 1 && next > written - 500)) ||
  fail "after ${written} whole lines, the group resumes at ${next}"
# A group still commits what has reached a file.
exits 0 quorate consume orders --until-end --group whole > file
cmp numbers file || fail "the group has not written all records"
equal "" "$(quorate consume orders --until-end --group whole)" "the second run"
# It commits nothing unless the file is synced.
: > file
exits 5 strace --output=/dev/null --trace-path="${PWD}/file" --trace=fdatasync \
  --inject=fdatasync:error=EIO:when=1 "${QUORATE}" consume orders --until-end \
  --group unsynced >> file 2> said
says said "cannot write to standard output"
[[ -n "$(quorate consume orders --until-end --group unsynced)" ]] ||
  fail "the group has committed records that were not synced"
# A close would release a POSIX lock, so there is none before the last write.
: > file
exits 0 strace --output=calls --trace-path="${PWD}/file" --trace=write,writev,close \
  python3 -c 'import fcntl, os, sys
fcntl.lockf(1, fcntl.LOCK_EX)
os.execv(sys.argv[1], sys.argv[1:])' "${QUORATE}" consume orders --until-end \
  --group locked >> file
equal "write close" "$(grep --only-matching '^\(write\|close\)' calls | uniq | xargs)" \
  "the calls under a lock"

# on_fuse [STRACE_OPTION...] PROGRAM ARGUMENT...: runs a program into `object`,
# which seems to be on FUSE, and logs what is done to that file in `calls`.
on_fuse() {
  local file="${PWD}/object"
  : > "${file}"
  strace --output=calls --trace-path="${file}" --trace=fstatfs,write,writev,close \
    --inject=fstatfs:poke_exit=@arg2=4655736500000000 "$@" >> object 2> said
}
# A mounted object store ends its upload at the first close.
is_one_upload() {
  local calls
  calls=$(grep --only-matching '^\(write\|close\)' calls | uniq | xargs)
  equal "write close" "${calls:0:40}" "the calls of $1"
  equal 1 "$(grep --count ^fstatfs calls)" "how often $1 asks for the file system"
}
exits 0 on_fuse "${QUORATE}" consume orders --until-end --group archive
is_one_upload "a group"
cmp numbers object || fail "the group has not written all records to FUSE"
equal "" "$(quorate consume orders --until-end --group archive)" "the run after FUSE"
exits 0 on_fuse "${QUORATE}" <<< $'ls /\nconsume orders --max 1 --group archive2\nls /'
is_one_upload "a script"
full_quota=--inject=close:error=EDQUOT:when=1
exits 5 on_fuse "${full_quota}" "${QUORATE}" <<< $'ls /\nls /'
says said "cannot write to standard output"
exits 5 on_fuse "${full_quota}" "${QUORATE}" consume orders --max 1 --group archive3
equal 1 "$(quorate consume orders --max 1 --group archive3)" "the record that FUSE lost"

# Every read of a directory fails.
for command in "" "set /config -" "create /new -" multi import "cluster apply -" \
  "produce orders" "drill outage --input -"; do
  # shellcheck disable=SC2086
  INPUT=. expect 5 "cannot read standard input: Is a directory" ${command}
done
# The second read of this script fails in the middle of a line.
printf 'create /first\ncreate /second' > script
exits 5 strace --output=/dev/null --trace-path="${PWD}/script" --trace=read \
  --inject=read:error=EIO:when=2 "${QUORATE}" < script > said 2>&1
says said "line 2 and the later lines were not run"
expect 0 "" stat /first
expect 1 NoNode stat /second
exits 5 on_terminal "'${QUORATE}' 0> /dev/tty" > said
says said "cannot read standard input"

data="${QUORATE_DIR}/member-1/data"
printf 'dataDir=data\nclientPort=2181\n' > zoo.cfg
for command in "snapshot from-log ${data} -" "snapshot from-zookeeper . -" \
  "snapshot to-zookeeper apart -" "snapshot restore apart - --drill --address 127.0.0.1:1" \
  "zookeeper convert zoo.cfg --dir data --out -" "bench --duration 1s --save -" \
  "produce orders --dlq -" "process orders --group g --until-end --db -" \
  "broker salvage data --dlq -" "cert init -" "data move data -" \
  "drill outage --out -"; do
  # shellcheck disable=SC2086
  expect 2 "cannot be written to standard output" ${command}
  if [[ -e - ]]; then fail "quorate ${command} has created the file -"; fi
  rm -rf ./-
done
expect 0 "" snapshot from-log "${data}" ./-
expect 0 "is intact" snapshot inspect ./-

# begins_a_line PROGRESS RESULT COMMAND: the command shows this progress on a
# terminal, and erases it before the result.
begins_a_line() {
  exits 0 on_terminal "$3" > screen
  says screen "$1"
  sed 's/.*\x1b\[K//' screen | grep --quiet --text "^$2" ||
    fail "no line begins with \"$2\": $(cat --show-nonprinting screen)"
}
# delaying CALLS: prints a command that runs quorate with slow system calls.
delaying() {
  echo "strace --output=/dev/null --trace=$1 --inject=$1:delay_enter=3s ${2:-}" \
    "'${QUORATE}' --timeout 2m"
}
begins_a_line measuring "requests  " \
  "'${QUORATE}' bench --duration 4s --sessions 1 --rate 20 --keys 20"
begins_a_line "reading apart" "file  " \
  "$(delaying openat --trace-path=apart) snapshot inspect apart"
begins_a_line "waiting for the new leader" "member . leads" \
  "$(delaying sendmsg) member transfer"

quorate snapshot take > /dev/null
own=$(find "${data}" -type f -name 'snapshot-*' | sort | tail --lines=1)
expect 0 "is intact*backup *no: *quorate snapshot save" snapshot inspect "${own}"
expect 0 '"verified":true,"backup":false' snapshot inspect "${own}" --json
expect 0 '"verified":true,"backup":true' snapshot inspect apart --json

# The prompt of a rescue reads a terminal that is open only for writing.
quorate cluster down > /dev/null
exits 5 on_terminal "QUORATE_DIR= '${QUORATE}' rescue '${data}' 0> /dev/tty" > said
says said "not rescued: cannot read standard input"
report
