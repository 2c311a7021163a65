#!/bin/bash
# Every verb and option with bad input: a clear message, the right exit code,
# and no crash. The first part needs nobody to talk to.
# Usage: cli_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

# Nobody listens there: port 1 of this machine.
NOBODY=127.0.0.1:1

# --- Usage ---------------------------------------------------------------------
for verb in "" create get set delete stat sync ls multi watch acl "acl get" \
  "acl set" quota "quota get" "quota set" "quota delete" session \
  "session info" dump status member "member list" "member plan" \
  "member change" "member add" "member promote" "member remove" \
  "member transfer" "member replace" "member can-stop" \
  "member change-state" "member limits" snapshot "snapshot take" "snapshot save" \
  "snapshot inspect" "snapshot restore" rescue retire wal "wal dump" "wal verify" cluster \
  "cluster up" "cluster status" "cluster down" "cluster kill" \
  "cluster pause" "cluster resume" "cluster restart" "cluster add" \
  "cluster logs" "cluster apply" "cluster export" "cluster grow" \
  "cluster shrink" "cluster replace" "cluster rolling-restart" \
  "cluster connect-string" "snapshot from-zookeeper" bench put deleteall \
  "zookeeper rehearse" "zookeeper convert" "zookeeper go-back" \
  "zookeeper block" \
  "cluster partition" "cluster heal" "member history" process "broker salvage" \
  export import undo lock elect health help version; do
  # The words of a verb are arguments of their own.
  # shellcheck disable=SC2086
  expect 0 "Usage: quorate" ${verb} --help
  # shellcheck disable=SC2086
  expect 2 "unknown option --nonsense" ${verb} --nonsense
done

all="Examples:*Ensemble commands:?  cluster *  member *  drill *Znode commands:*"
all+="  delete, del, rm  delete *Broker commands:*  process *  version *Options:*--auth *"
all+="--tls-ca *Exit codes:*1  the command failed"
expect 0 "${all}" help all
[[ "$(quorate help all)" != *"  container "* ]] || fail "the help shows container"

overview=$(quorate --help)
equal "${overview}" "$(quorate help)" "the output of help"
(($(wc --lines <<< "${overview}") <= 45 && $(wc --max-line-length <<< "${overview}") <= 100)) ||
  fail "the help does not fit in 45 lines of 100 columns: ${overview}"
listed=$(sed -n '/^Main commands:/,/^Options:/p' <<< "${overview}" |
  sed -E 's/^  ([a-z]+).*/\1/; s/^  [A-Z].*  //')
for name in $(quorate help all | sed -En '/ commands:$/,/^$/s/^  ([a-z]+).*/\1/p'); do
  grep --quiet --word-regexp "${name}" <<< "${listed}" || fail "the help lacks ${name}"
done
mapfile -t examples < <(sed -n '/^Examples:/,/^$/s/^  quorate \(.*\) --dir demo .*/\1/p' <<< "${overview}")
equal 3 "${#examples[@]}" "the number of examples"
# shellcheck disable=SC2086
{
  expect 0 "serving at" ${examples[0]} --dir "${SCRATCH}/demo"
  expect 0 "learners {4 5 6 7}" ${examples[1]} --dir "${SCRATCH}/demo"
  expect 4 "Refused: rule 14" ${examples[2]} --dir "${SCRATCH}/demo"
}
expect 0 "" cluster down --dir "${SCRATCH}/demo"
expect 2 'unknown command "promotte"' help promotte
expect 2 'unknown command "promotte"; did you mean promote' help member promotte
expect 0 "Usage: quorate cluster up" help cluster start
expect 0 "Usage: quorate member promote" help member promote
last_rule=$(quorate help rules --json | wc --lines)
expect 0 "Rule 1: *Rule ${last_rule}: " help rules
expect 0 "Rule 14: *It prevents *promotion_distance_ms*lessons/rule_14.txt" help rule 14
expect 2 "expected a rule from 1 to ${last_rule}" help rule $((last_rule + 1))

release=$("${QUORATE_COORDD}" --version)
expect 0 "quorate ${release#coordd }" --version
expect 2 "unknown option --version" get /a --version

expect 2 "did you mean get?" gett /a
expect 2 "did you mean list?" member lst
expect 2 "expected one of these commands: get, set" acl
expect 2 "did you mean --version?" set /a b --versoin 3
QUORATE_ENDPOINTS='' expect 2 "no endpoints given" get /a
QUORATE_ENDPOINTS=nowhere expect 2 "HOST:PORT*QUORATE_ENDPOINTS" get /a
QUORATE_ENDPOINTS=nowhere expect 2 "HOST:PORT*QUORATE_ENDPOINTS" topic list
QUORATE_BROKERS=nowhere expect 2 "HOST:PORT*QUORATE_BROKERS" topic list
QUORATE_DIR="${SCRATCH}/none" expect 5 "holds no cluster*QUORATE_DIR" get /a
QUORATE_TLS_CERT=cert expect 2 "found no --tls-key*QUORATE_TLS_KEY" get /a --endpoints "${NOBODY}"
expect 2 "HOST:PORT" get /a --endpoints nowhere
expect 2 "HOST:PORT" get /a --endpoints 127.0.0.1:99999
expect 2 "HOST:PORT" get /a --endpoints '127.0.0.1:70;127.0.0.1:71'
expect 2 "expected a time" get /a --timeout soon
expect 2 "expected a time" get /a --timeout 0
expect 2 "expected a time" get /a --timeout -5s
expect 2 "digest:USER:PASSWORD" get /a --endpoints "${NOBODY}" \
  --auth digest:secret
expect 2 "SCHEME:SECRET" get /a --endpoints "${NOBODY}" --auth secret

expect 2 "PATH is required" get
expect 2 "unexpected argument \"/b\"" get /a /b
for path in "" a a/b / // /a/ /a//b /a/./b /a/../b $'/a\nb' $'/\xff'; do
  case "${path}" in
    /) ;; # The root is a path.
    *)
      for verb in get stat delete ls watch create; do
        expect 2 "invalid path" "${verb}" "${path}"
      done
      expect 2 "invalid path" set "${path}" data
      expect 2 "invalid path" acl get "${path}"
      expect 2 "invalid path" acl set "${path}" world:anyone:r
      expect 2 "invalid path" quota get "${path}"
      expect 2 "invalid path" quota delete "${path}"
      ;;
  esac
done

expect 2 "the data is missing" set /a
expect 2 "not both" set /a data --file /dev/null
expect 5 "cannot read ${SCRATCH}/none" set /a --file "${SCRATCH}/none"
expect 5 "Is a directory" create /a --file "${SCRATCH}"
expect 5 "too large" create /a --file /dev/zero
expect 2 "from -2147483648 to 2147483647" set /a b --version -2147483649
expect 2 "from -2147483648 to 2147483647" delete /a --version 2147483648
expect 2 "-1 would match any version" set /a b --version -1
expect 2 "-1 would match any version" delete /a --version -1
expect 2 "-1 would match any version" acl set /a world:anyone:r --version -1
expect 2 "cannot be combined" delete /a --recursive --version 1
expect 2 "use only one of" create /a --ephemeral --container
expect 2 "cannot be combined" create /a --sequential --container
expect 2 "expected a time" create /a --ttl none
expect 2 "SCHEME:ID:PERMISSIONS" create /a --acl world:anyone
expect 2 "SCHEME:ID:PERMISSIONS" acl set /a world:anyone:xyz
expect 2 "SCHEME:ID:PERMISSIONS" acl set /a world:anyone:rr
expect 2 "openssl sha1" acl set /a digest:ann:secret:cdrwa
expect 2 "openssl sha1" create /a --acl digest:ann:secret:cdrwa
expect 2 "ACL is required" acl set /a
expect 2 "at least 1" watch /a --count 0
expect 2 "no limit given" quota set /a
expect 2 "at least -1" quota set /a --count -2
expect 2 "no quota on /" quota set / --count 1
expect 2 "no quota on /zookeeper" quota set /zookeeper --count 1

printf 'create /a\nfrobnicate /b\n' > "${SCRATCH}/multi"
expect 2 "line 2: unknown command" multi "${SCRATCH}/multi"
printf 'set /a\n' > "${SCRATCH}/multi"
expect 2 "line 1:" multi "${SCRATCH}/multi"
printf '# nothing\n\n' > "${SCRATCH}/multi"
expect 2 "no operations given" multi "${SCRATCH}/multi"
printf 'create /a "open\n' > "${SCRATCH}/multi"
expect 2 "not closed" multi "${SCRATCH}/multi"
printf 'create /a --ephemeral\n' > "${SCRATCH}/multi"
expect 2 "ephemeral" multi "${SCRATCH}/multi" --endpoints "${NOBODY}"
expect 5 "cannot read" multi "${SCRATCH}/none"

expect 2 "nothing to do" member plan --endpoints "${NOBODY}"
expect 2 "expected the id" member promote four --endpoints "${NOBODY}"
expect 2 "expected the id" member remove 0 --endpoints "${NOBODY}"
expect 2 "HOST:PORT" member add four --endpoints "${NOBODY}"
expect 2 "ID is required" member promote
expect 2 "at least 1" member transfer 0
expect 2 "expected the id" member can-stop none --endpoints "${NOBODY}"
expect 2 "hexadecimal" member change-state xyz --endpoints "${NOBODY}"
expect 2 "hexadecimal" member remove 1 --change-id 0 --endpoints "${NOBODY}"
expect 2 "there is no limit" member limits --set a=1 --endpoints "${NOBODY}"
expect 2 "NUMBER" member limits --set dead_ms=x --endpoints "${NOBODY}"
expect 2 "true or false" member limits --set auto_promote=2 \
  --endpoints "${NOBODY}"

expect 2 "FILE is required" snapshot save
expect 5 "already exists" snapshot save "${SCRATCH}/multi" \
  --endpoints "${NOBODY}"
expect 5 "none" snapshot inspect "${SCRATCH}/none"
expect 5 "does not begin like a saved snapshot" snapshot inspect "${QUORATE}"
expect 2 "--address" snapshot restore "${SCRATCH}/multi" "${SCRATCH}/new"
expect 5 "" snapshot restore "${SCRATCH}/multi" "${SCRATCH}/new" \
  --address "${NOBODY}"
expect 2 "no member given" rescue
expect 2 "at least 1" rescue --member 0
expect 5 "holds no cluster" rescue --member 1 --dir "${SCRATCH}"
expect 5 "was never used" rescue "${SCRATCH}/none"
expect 5 "was never used" rescue --dir "${SCRATCH}"
expect 5 "" rescue "${SCRATCH}/multi"
expect 5 "not a member's data directory" wal dump "${SCRATCH}"
expect 5 "none" wal verify "${SCRATCH}/none"
expect 2 "such as 3:17" wal dump "${SCRATCH}" --from 17

expect 2 "no cluster directory given" cluster status
expect 2 "no cluster directory given" cluster up
expect 2 "1, 3, 5 or 7" cluster up --dir "${SCRATCH}/c" --members 4
expect 2 "from 1 to 7" cluster up --dir "${SCRATCH}/c" --members 0
expect 2 "from 1 to 65500" cluster up --dir "${SCRATCH}/c" --base-port 0
expect 5 "neither empty nor a cluster" cluster up --dir "${SCRATCH}"
expect 5 "cannot run" cluster up --dir "${SCRATCH}/c" --coordd /nowhere/coordd
expect 5 "not a program" cluster up --dir "${SCRATCH}/c" --coordd /
expect 5 "cannot create" cluster up --dir /dev/null/c
for verb in status down "kill 1" "pause 1" "resume 1" "restart 1" add \
  "logs 1" "grow 3" "shrink 3" "replace 3" rolling-restart; do
  # shellcheck disable=SC2086
  expect 5 "holds no cluster" cluster ${verb} --dir "${SCRATCH}"
done
expect 2 "no cluster directory given" cluster grow 3
expect 2 "from 1 to 31" cluster grow 0
expect 2 "from 1 to 31" cluster shrink 32
expect 2 "at least 1" cluster replace leader
expect 2 "FILE is required" cluster apply
expect 5 "cannot read" cluster apply "${SCRATCH}/none"
expect 2 "multi: invalid JSON" cluster apply "${SCRATCH}/multi"
echo '{"format": 1, "members": [{"address": "a:1"}]}' > "${SCRATCH}/declared"
expect 2 "members?0?: the key \"role\" is missing" cluster apply \
  "${SCRATCH}/declared"
echo '{"format": 1, "members": [{"address": "a:1", "role": "voter"}]}' \
  > "${SCRATCH}/declared"
QUORATE_ENDPOINTS='' expect 2 "no endpoints given" cluster apply \
  "${SCRATCH}/declared"
expect 3 "no leader answers" cluster apply "${SCRATCH}/declared" \
  --endpoints "${NOBODY}" --timeout 500ms --patience 1ms
expect 3 "no leader answers" cluster export --endpoints "${NOBODY}" \
  --timeout 500ms
mkdir "${SCRATCH}/broken"
echo '{"format": 1' > "${SCRATCH}/broken/cluster.json"
expect 5 "cluster.json" get /a --dir "${SCRATCH}/broken"
echo '{"format": 9}' > "${SCRATCH}/broken/cluster.json"
expect 5 "another release" cluster down --dir "${SCRATCH}/broken"
rm -r "${SCRATCH}/broken"

expect 2 "one of" bench --op dance
expect 2 "from 1 to 10000" bench --sessions 0
expect 2 "expected a time" bench --duration 0
expect 2 "from 0 to 10" bench --skew steep
expect 2 "has no rate" bench --op idle --rate 5
expect 2 "expected 1s to 10m" bench --op idle --session-timeout 20m
# Before the run, not after it.
expect 5 "cannot write ${SCRATCH}/none/result" bench \
  --save "${SCRATCH}/none/result" --endpoints "${NOBODY}"
expect 5 "cannot write ${SCRATCH}" bench --save "${SCRATCH}" \
  --endpoints "${NOBODY}"

# --- Nobody there -----------------------------------------------------------------
for verb in "get /a" "set /a b" "ls /" status "member list" "session info" \
  "watch /a" "snapshot take" dump "bench --duration 1s"; do
  # shellcheck disable=SC2086
  expect 3 "" ${verb} --endpoints "${NOBODY}" --timeout 500ms
done
expect 5 "is not a pin file" get /a --endpoints "${NOBODY}" \
  --pin-file "${SCRATCH}/multi"
expect 3 '"kind":"Unreachable"' get /a --endpoints "${NOBODY}" \
  --timeout 500ms --json
expect 2 '"exit_code":2' get a --json

# --- An ensemble that is not founded yet --------------------------------------
free_address
first="${address}"
free_address
start_coordd first --id 1 --listen "${first}" \
  --founders "1=${first},2=${address}"
await 0 "waiting for founders 2 at ${address}" status --endpoints "${first}"
expect 0 "belongs to no ensemble yet" member list --endpoints "${first}"
start_coordd second --id 2 --listen "${address}" \
  --founders "1=${first},2=${address},3=${NOBODY}"
await 0 "founder 2 objects: *3=${NOBODY}" status --endpoints "${first}"
if quorate status --endpoints "${first}" | grep rescue; then
  fail "a rescue of what was never founded"
fi

# --- A member there ------------------------------------------------------------
dir="${SCRATCH}/ensemble"
cluster_up "${dir}" --members 1 > /dev/null
export QUORATE_DIR="${dir}"
expect 1 "NoNode" get /none
expect 1 "NoNode" set /none data
expect 1 "NoNode" create /none/a
expect 0 "/none/a/b" create /none/a/b --parents
expect 1 "NodeExists" create /none
expect 1 "NotEmpty*use --recursive" delete /none
if grep shell <(quorate get -- /none --dir x 2>&1); then fail "a hint for the shell"; fi
# These two refuse --recursive, so their hint must not advise it.
expect 1 'NotEmpty*"hint":"delete its children first"' delete /none --version 0 --json
expect 1 'NotEmpty*"hint":"the znode still has children"' multi <(echo delete /none) --json
expect 1 "BadVersion" set /none data --version 7
expect 1 "BadVersion" delete /none/a/b --version 7
expect 1 '"zookeeper_code":-101' get /nothing --json
expect 1 "InvalidACL" acl set /none nonsense:x:r --only
expect 1 "NoNode" quota set /nothing --count 1
for verb in get delete; do
  expect 1 "NoNode for /nothing" quota "${verb}" /nothing
  expect 1 "no quota on /none" quota "${verb}" /none
done
expect 0 '"ephemeral_owner":"0x0"' stat /none --json
expect 2 "omit --json" cluster logs 1 --json
for verb in "get /none" "ls / --json" "create /full" status; do
  # shellcheck disable=SC2086
  said=$("${QUORATE}" ${verb} 2>&1 > /dev/full) || true
  if [[ "${said}" != *"standard output; is its disk full?"* ]]; then
    fail "quorate ${verb} with a full disk: ${said}"
  fi
done

# An ephemeral is held in the background, too, where standard input is at its
# end; until a signal comes, and not a moment longer.
for signal in HUP TERM INT; do
  "${QUORATE}" create /held --ephemeral < /dev/null 2> "${SCRATCH}/held" &
  holding=$!
  started_pids+=("${holding}")
  await_text "${SCRATCH}/held" "keeps the znode until Ctrl-C"
  quorate sync
  expect 0 "ephemeral of" stat /held
  kill "-${signal}" "${holding}"
  await_exit "${holding}"
  equal 0 "${exit_code}" "exit code after SIG${signal}"
  expect 1 "NoNode" get /held
done
# Commands that set different limits at once do not undo each other.
quorate create /shared_quota > /dev/null
for value in {1001..1010}; do
  setters=()
  for limit in count bytes hard-count hard-bytes; do
    quorate quota set /shared_quota "--${limit}" "${value}" > /dev/null &
    setters+=($!)
  done
  for setter in "${setters[@]}"; do wait "${setter}" || fail "a quota set failed"; done
  expect 0 "znodes*${value}*${value}*bytes*${value}*${value}" quota get /shared_quota
done
quorate quota delete /shared_quota
quorate delete /shared_quota > /dev/null
# Where nobody may create anything, what is there is enough; also what nobody
# may read.
quorate acl set / --only world:anyone:rwa > /dev/null
expect 1 "NoAuth" create /new/a --parents
expect 0 "/none/a/c" create /none/a/c --parents
expect 0 "no limit" quota set /none --count 100
quorate acl set /none --only world:anyone:cwa > /dev/null
expect 0 "/none/a/d" create /none/a/d --parents
quorate acl set /none world:anyone:cdrwa > /dev/null
quorate acl set / world:anyone:cdrwa > /dev/null

# What may not be read hides nothing that comes behind it.
mine=(--auth digest:ann:secret)
quorate "${mine[@]}" create /none/c --acl auth::cdrwa > /dev/null
quorate create /none/e > /dev/null
expect 0 "c *e *" ls /none --stat "${mine[@]}"
expect 0 "c*e" ls /none
expect 1 "may not be read*e *no permission to read /none/c" ls /none --stat
expect 1 "/none/e*no permission to read /none/c" ls / --recursive
expect 1 '"path":"/none/c","error":"NoAuth"*/none/e' ls /none --stat --json
expect 1 "NoAuth" ls /none/c
quorate delete /none/c > /dev/null

# An ensemble that lets nobody read its root serves all the same.
quorate "${mine[@]}" acl set / --only auth::cdrwa > /dev/null
expect 0 '"quorum_answered":true' snapshot save "${SCRATCH}/saved" --json
quorate snapshot save - > "${SCRATCH}/streamed"
expect 0 "is intact" snapshot inspect "${SCRATCH}/streamed"
quorate cluster down > /dev/null
expect 0 "" cluster up
quorate "${mine[@]}" acl set / world:anyone:cdrwa > /dev/null

INPUT="${SCRATCH}/ops"
printf 'create /m\nset /none2 x\n' > "${INPUT}"
expect 1 "NoNode: nothing was changed; operation 2 (set /none2) failed" multi
INPUT=
expect 1 "NoNode" get /m
quorate set /none -- -5 > /dev/null
equal "-5" "$(quorate get /none)" "data that looks like an option"
quorate set /none get > /dev/null
equal "get" "$(quorate get /none)" "data that looks like a verb"
quorate set /none "" > /dev/null
equal "" "$(quorate get /none)" "no data"
printf 'a\0b' | quorate set /none - > /dev/null
equal 3 "$(quorate get /none --raw | wc -c)" "bytes"
printf 'a\377b' | quorate set /none - > /dev/null
expect 0 '"data_base64":"Yf9i"' get /none --json
expect 5 "not paused" cluster resume 1
quorate cluster pause 1 > /dev/null
expect 5 "already running, but paused: 1; *cluster resume" cluster up
quorate cluster resume 1 > /dev/null
expect 2 "there is no member" cluster kill 9
expect 2 "only to a new cluster" cluster up --members 3
expect 1 "" member promote 7
expect 1 "no voter" member remove 1

# A bench that is interrupted leaves no znodes.
"${QUORATE}" bench --duration 600s > "${SCRATCH}/bench" 2>&1 &
measuring=$!
started_pids+=("${measuring}")
await 0 "quorate-bench-" ls /
kill -TERM "${measuring}"
await_exit "${measuring}"
equal 5 "${exit_code}" "exit code of a bench that was interrupted"
await_text "${SCRATCH}/bench" "interrupted; there is no result"
if quorate ls / | grep quorate-bench-; then fail "znodes were left behind"; fi

# The pin: another ensemble, and one that is behind.
pin="${SCRATCH}/pin"
quorate get /none --pin-file "${pin}" > /dev/null
sed -i 's/ 1 [0-9a-f]* / 1 0123456789abcdef0123456789abcdef /' "${pin}"
expect 4 "Pinned" get /none --pin-file "${pin}"
expect 4 "Pinned" session info --pin-file "${pin}"
report
