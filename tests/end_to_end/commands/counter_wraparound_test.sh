#!/bin/bash
# Znodes whose counters are about to wrap around, or have done so.
# Usage: counter_wraparound_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_DIR="${SCRATCH}/ensemble" HOME="${SCRATCH}"
hash=$(echo -n super:secret | openssl sha1 -binary | base64)
cluster_up "${QUORATE_DIR}" --members 3 \
  --coordd-flag "--super-users=digest:super:${hash}" > /dev/null
cd "${SCRATCH}"
super=(--auth digest:super:secret)

# write_znode PATH FIELDS: writes znode.json, for an import.
write_znode() {
  echo "{\"format\": 1, \"znodes\": [{\"path\": \"$1\", $2}]}" > znode.json
}

# --- A high sequence -----------------------------------------------------------
# all_count N: every member reports N znodes with a high sequence.
all_count() {
  quorate cluster status --json | json_field metrics | python3 -c '
import sys, urllib.request
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
pages = [opener.open(f"http://{address}/metrics").read().decode()
         for address in sys.stdin.read().split()]
line = f"\nquorate_high_sequence_znodes {sys.argv[1]}\n"
sys.exit(sum(line in page for page in pages) != 3)' "$1"
}

write_znode /lock '"sequence": 2000000000'
expect 0 "1 created" "${super[@]}" import znode.json
echo 'create /lock/n- --sequential' > ops
expect 0 "/lock/n-2000000000" multi ops
within 120 all_count 1
for id in 1 2 3; do
  await_text "${QUORATE_DIR}/member-${id}/log" \
    'running out of sequence numbers" path="/lock" next_sequence=2000000001'
done

# The remedy takes the lock from no holder.
printf '%s\n' 'delete /lock' 'create /lock' > ops
expect 1 "NotEmpty" multi ops
quorate delete /lock/n-2000000000
expect 0 "create /lock" multi ops
expect 0 "/lock/n-0000000000" create /lock/n- --sequential
within 120 all_count 0

# --- Counters that only a super user may restore ---------------------------------
# import_warns FIELDS: an import into /edge warns, and the ensemble refuses it.
import_warns() {
  write_znode /edge "$1"
  expect 1 "warning: only a super user*/edge*BadArguments" \
    import znode.json --overwrite
}

# import_passes FIELDS: an import into /edge succeeds without a warning.
import_passes() {
  write_znode /edge "$1"
  equal "" "$(quorate import znode.json --overwrite 2>&1 > /dev/null)" "$1"
}

import_warns '"sequence": -5'
import_warns '"sequence": 1000000001'
import_warns '"version": 2000000001'
import_warns '"acl_version": -2'
import_passes '"sequence": 1000000000, "version": -1, "acl_version": -1'
import_warns '"sequence": 1000000001'
import_warns '"version": 2000000001, "data": "other"'
quorate create /edge/n- --sequential > /dev/null
# The znode has reached this sequence by itself.
import_passes '"sequence": 1000000001, "version": 7'

quorate put /edge/z last > /dev/null
quorate export /edge > edge.json
quorate deleteall /edge
undo=(undo /edge "${QUORATE_DIR}/member-1/data")
await 0 "only a super user*of /edge,*--super-users*would restore" \
  "${undo[@]}" --dry-run
expect 0 "3 created" "${super[@]}" "${undo[@]}"
equal "$(< edge.json)" "$(quorate export /edge)" "the tree after the undo"

# --- Negative versions -----------------------------------------------------------
write_znode /old '"version": -9, "acl_version": -7'
expect 0 "1 created" "${super[@]}" import znode.json
expect 0 '"version":-9' stat /old --json
expect 1 "expected version -8, found -9" set /old a --version -8
expect 0 "" set /old a --version -9
expect 0 "" set /old -3 -v -8
expect 0 "" set /old b --version=-7
expect 1 "BadVersion" acl set /old world:anyone:cdrw --version -6
expect 0 "ACL version -6" acl set /old world:anyone:cdrw --version -7
expect 1 "expected version -7, found -6" delete /old -v-7
expect 0 "" delete --version -6 /old

report
