#!/bin/bash
# The shell, fed from standard input: one session for all lines, and it stops at
# the first error with its exit code.
# Usage: shell_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

dir="${SCRATCH}/ensemble"
cluster_up "${dir}" --members 1 > /dev/null
export QUORATE_DIR="${dir}"

# An ephemeral znode lives as long as the session does: from line to line.
output=$(
  quorate << 'END'
# A comment, and an empty line.

create /eph "with blanks" --ephemeral
get /eph
create '/quo"ted' "a\tb\x21"
get '/quo"ted'
session info
session info
END
)
equal $'/eph\nwith blanks\n/quo"ted\na\tb!' "$(head --lines=4 <<< "${output}")" \
  "the shell's output"
equal 1 "$(grep '^session ' <<< "${output}" | sort --unique | wc --lines)" \
  "sessions"
expect 1 "NoNode" get /eph

# script CODE TEXT LINE...: the lines end with this exit code and print TEXT.
script() {
  local code=$1 text=$2
  shift 2
  INPUT="${SCRATCH}/script"
  printf '%s\n' "$@" > "${INPUT}"
  expect "${code}" "${text}"
  INPUT=
}

script 0 "/a" "create /a 1" "exit" "get /none"
script 1 "line 2: get /none" "get /a" "get /none" "set /a 2"
equal 1 "$(quorate get /a)" "what stands behind an error"
INPUT=<(printf '%s\n' "# a comment" "get /a" "get /none") expect 1 '"line":3' --json
script 2 "unknown command" "gett /a"
script 2 "not closed" "get \"/a"
script 2 "unknown escape" "set /a \"\\q\""
script 2 "unknown option --endpoints*when you start the shell" "get /a --endpoints 127.0.0.1:1"
script 0 '"data":"1"' "get /a --json"
script 0 "Usage:" "help" "help get"
script 0 "Rule 14: " "quorate help rule 14"
script 0 "watching /" "watch / --for 1ms"
script 2 "the shell is reading standard input" "set /a -"

script 2 "put -- before it" "put /flags '-host db1'"
script 0 "-host db1" "put /flags -- '-host db1'" "get /flags"

echo "a signal ends a script, although its command takes it for a normal end"
printf '%s\n' "watch /a" "delete /a" > "${SCRATCH}/script"
for signal in TERM:1 INT:130; do
  : > "${SCRATCH}/out"
  env --default-signal=INT "${QUORATE}" < "${SCRATCH}/script" &> "${SCRATCH}/out" &
  started_pids+=($!)
  await_text "${SCRATCH}/out" "watching"
  kill "-${signal%:*}" "${started_pids[-1]}"
  await_exit "${started_pids[-1]}"
  equal "${signal#*:}" "${exit_code}" "exit code after ${signal%:*}"
  expect 0 "" get /a
done

# typed LINE...: each line is typed into a shell at a terminal of its own. All of
# them are open before the first is typed, and then closed as a window is.
# Prints what the terminals show.
typed() {
  python3 -c '
import os, pty, signal, sys

def await_prompt(terminal):
    shown = b""
    # Some terminals get the prompt again while a line is edited.
    while b"\nquorate> " not in shown:
        shown += os.read(terminal, 4096)
    return shown

signal.alarm(120)
terminals = []
for _ in sys.argv[2:]:
    pid, terminal = pty.fork()
    if pid == 0:
        os.execv(sys.argv[1], sys.argv[1:2])
    terminals.append(terminal)
for terminal in terminals:
    await_prompt(terminal)
for terminal, line in zip(terminals, sys.argv[2:]):
    os.write(terminal, os.fsencode(line) + b"\r")
    sys.stdout.buffer.write(await_prompt(terminal))' "${QUORATE}" "$@"
}

# Whatever the locale, a character is not dropped: that names another znode.
for locale in C C.UTF-8 none_of_ours.UTF-8; do
  LC_ALL="${locale}" typed "create /prodä-${locale} typed" > /dev/null
  equal typed "$(quorate get "/prodä-${locale}")" "data typed with ${locale}"
done
# What is no character at all: the line is not run without it.
shown=$(typed $'create /dropped\xe4 1')
if [[ "${shown}" != *"not run"* ]]; then fail "ran a misread line: ${shown}"; fi
expect 1 "NoNode" get /dropped
expect 1 "NoNode" get "/dropped?"

# What Tab completes can be run.
quorate create "/ü with space" spaced > /dev/null
quorate create "/it's" quoted > /dev/null
for keys in $'ge\t/ü\t' $'get /ü\\ w\t' $'get "/ü wi\t' $'get \'/ü\t'; do
  if [[ "$(typed "${keys}")" != *spaced* ]]; then fail "completed ${keys}"; fi
done
for keys in $'get /it\t' $'get \'/it\t' $'get /it\t\t'; do
  if [[ "$(typed "${keys}")" != *quoted* ]]; then fail "completed ${keys}"; fi
done

# Shells that are open at the same time keep each other's lines, and closing a
# terminal loses none. Ctrl-P goes back by one.
typed "create /one 1" "create /two 2" > /dev/null
quorate delete /one
typed $'\x10\x10' > /dev/null
equal 1 "$(quorate get /one)" "what the last line but one has created"

# A history that is not a regular file is left alone. A named pipe stands in for
# a device, which only root can create. A link to a file still works.
mkfifo --mode=666 "${SCRATCH}/special"
QUORATE_HISTORY="${SCRATCH}/special" typed "get /one" > /dev/null ||
  fail "the shell does not answer with a special file as its history"
equal 666 "$(stat --format=%a "${SCRATCH}/special")" "the mode of that file"
ln --symbolic history "${SCRATCH}/link"
QUORATE_HISTORY="${SCRATCH}/link" typed "get /linked" > /dev/null
await_text "${SCRATCH}/history" /linked

# talk SCRIPT ARGUMENT...: runs quorate, or PROGRAM, at a terminal. The lines of
# SCRIPT are, in turn, text to wait for and keys to type. Writes what the
# terminal has shown to SCRATCH/screen.
talk() {
  python3 -c '
import os, pty, signal, sys
signal.alarm(60)
pid, terminal = pty.fork()
if pid == 0:
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    os.execv(sys.argv[2], sys.argv[2:])
lines = os.fsencode(sys.argv[1]).split(b"\n")
shown = b""
for text, keys in zip(lines[::2], lines[1::2] + [b""]):
    while text not in shown:
        more = os.read(terminal, 4096)
        sys.stdout.buffer.write(more)
        shown += more
    shown = shown.partition(text)[2]
    os.write(terminal, keys)' "$1" "${PROGRAM:-${QUORATE}}" "${@:2}" \
    > "${SCRATCH}/screen" || fail "at a terminal: $*"
}

echo "Ctrl-C ends a script, whether it holds its lock or waits for it"
# shellcheck disable=SC2016 # The inner shell expands these.
script='trap "echo \${went_on:-stopped}" EXIT; "$0" "$@"; went_on=continued'
PROGRAM=/bin/bash talk $'working\n\x03\nstopped' -c "${script}" "${QUORATE}" \
  lock /script -- sh -c 'echo working; exec sleep 600'
expect 0 "" lock /script --wait 0 -- true
quorate create /script/lock- --sequential > /dev/null
PROGRAM=/bin/bash talk $'waiting for /script\n\x03\nstopped' -c "${script}" \
  "${QUORATE}" lock /script -- true

echo "an interrupted watch has not seen its events"
talk $'watching\n\x03\nInterrupted' watch /none --count 1

echo "the shell outlives a Ctrl-C that a command has caught"
talk $'quorate> \nwatch /none\r\nwatching\n\x03\nquorate> \ndu /\r\nZNODES'
# The prompt must begin a line, so the echo of Ctrl-C needs a line of its own.
shown=$(< "${SCRATCH}/screen")
[[ "${shown//^C/}" == *watching*$'\r\n\r\nquorate> '*ZNODES* ]] ||
  fail "the prompt follows ^C on its line: ${shown}"

echo "Ctrl-C ends a command that waits, and not the shell"
quorate cluster pause 1 > /dev/null
talk $'quorate> \nget /one\r\nconnecting\n\x03\nInterrupted\n\nquorate> ' --timeout 1h
quorate cluster resume 1 > /dev/null

echo "Ctrl-C ends a call that is in flight, and the next command works"
talk $'quorate> \ndu /\r\nZNODES\n\nquorate> \ncluster pause 1\r\npaused\n
quorate> \nmember list\r\nwaiting\n\x03\nInterrupted\n
quorate> \ncluster resume 1\r\nresumed\n\nquorate> \ndu /\r\nZNODES' --timeout 1h

echo "a write is not sent after its Ctrl-C"
talk $'quorate> \nstat /one\r\npersistent\n\nquorate> \ncluster kill 1\r\nkilled\n
quorate> \ndelete /one\r\nwaiting\n\x03\nInterrupted\n
quorate> \ncluster restart 1\r\nmember 1\n\nquorate> \nstat /one\r\npersistent' --timeout 1h

echo "a call without a session succeeds after a clean restart of its member"
INPUT=<(printf 'du /\ncluster restart 1\n%.0s' 1 2 3) expect 0 ZNODES

echo "only the editor's thread can get the signal of a resized window"
python3 -c '
import os, pty, re, signal, sys
from pathlib import Path
signal.alarm(60)
pid, terminal = pty.fork()
if pid == 0:
    os.execv(sys.argv[1], sys.argv[1:])
def type_and_await(keys, text):
    os.write(terminal, keys)
    shown = b""
    while not re.search(text, shown, re.S):
        shown += os.read(terminal, 4096)
type_and_await(b"", b"quorate> ")
type_and_await(b"stat /\r", b"persistent.*quorate> ")
others = [task for task in Path(f"/proc/{pid}/task").iterdir() if task.name != str(pid)]
assert others
for task in others:
    try:
        blocked = int(re.search(r"SigBlk:\s*(\w+)", (task / "status").read_text())[1], 16)
    except OSError:
        continue  # The thread has ended.
    assert blocked >> signal.SIGWINCH - 1 & blocked >> signal.SIGCONT - 1 & 1, task
for number in signal.SIGWINCH, signal.SIGSTOP, signal.SIGCONT:
    os.kill(pid, number)
type_and_await(b"tat /\x01s\r", b"persistent")' "${QUORATE}" || fail "the signals of the shell"

echo "a closed standard input is an error"
! timeout 30 "${QUORATE}" set /one - <&- || fail "set has read a closed input"

echo "a chain that is too deep for one request is deleted"
quorate create --parents "$(printf '/d%.0s' {1..1000})" > /dev/null
expect 0 "" delete --recursive /d
expect 1 "NoNode" get /d
report
