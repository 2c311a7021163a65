#!/bin/bash
# A subtree that was deleted by mistake comes back as it was.
# Usage: undo_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_DIR="${SCRATCH}/ensemble" HOME="${SCRATCH}"
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
cd "${SCRATCH}"
data="${QUORATE_DIR}/member-1/data"
ann=(--auth digest:ann:secret)

cat > app.json << 'END'
{"format":1,"znodes":[
{"path":"/app","data":null,"acl":"world:anyone:cdrwa","version":4,"sequence":9},
{"path":"/app/locked","data":"","acl":"sasl:kafka:cdrwa,world:anyone:dr","acl_version":3,"sequence":1},
{"path":"/app/locked/a","data":"x","acl":"world:anyone:r","version":1},
{"path":"/app/queue","data":"","acl":"world:anyone:cdrwa","sequence":15},
{"path":"/app/queue/item-0000000013","data":"job","acl":"world:anyone:cdrwa"},
{"path":"/app/queue/item-0000000014","data":"job","acl":"world:anyone:cdrwa"}
]}
END
expect 0 "6 created" import app.json
equal "$(< app.json)" "$(quorate export /app)" "the imported tree"
expect 5 "has no deletion of /app" undo /app "${data}"
# The default directory exists only on a machine with an installed member.
if [[ ! -e /var/lib/quorate/coordd ]]; then
  expect 5 "No such file or directory*DATA_DIR" undo /app
  expect 5 "No such file or directory*DATA_DIR" undo /app --before 1:1
fi

# Backups after the mistake destroy nothing.
quorate snapshot save 0.snap > /dev/null
quorate deleteall /app
for i in 1 2 3; do
  quorate put /traffic "${i}" > /dev/null
  quorate snapshot save "${i}.snap" > /dev/null
done
expect 0 "create /app/queue*would restore /app*6 created" \
  undo /app "${data}" --dry-run
expect 1 "NoNode" get /app
expect 0 "/app was deleted at*6 created" undo /app "${data}"
equal "$(< app.json)" "$(quorate export /app)" "the tree after the undo"
expect 0 "item-0000000015" create /app/queue/item- job --sequential

# A second run does not bring back an item that has been consumed since.
quorate delete /app/queue/item-0000000013
expect 0 '"created":0,"changed":0' undo /app "${data}" --json

# A client deletes znode by znode, and the application then starts afresh.
quorate > /dev/null << 'END'
delete /app/queue/item-0000000014
delete /app/queue/item-0000000015
delete /app/queue
END
quorate create /app/queue > /dev/null
expect 0 "in 3 txns*2 created" undo /app/queue "${data}"
# The parent lives, so it counts both items again, and its cversion rises.
expect 0 "item-0000000018" create /app/queue/item- job --sequential

# One part of a deleted subtree returns with its ancestors.
quorate deleteall /app
expect 0 "3 created" undo /app/locked/a "${data}"
equal "$(grep /app/locked app.json | tr -d ,)" \
  "$(quorate export /app/locked | grep /app/locked | tr -d ,)" "the part"

# A change is undone by its zxid, and only on request.
quorate "${ann[@]}" create /secret good --acl auth::cdrwa > /dev/null
quorate "${ann[@]}" set /secret bad > /dev/null
zxid=$(quorate wal dump "${data}" --path /secret --json | tail --lines=1 |
  json_field zxid)
zxid=$(printf '0x%x' $((${zxid%:*} << 32 | ${zxid#*:})))
undo=("${ann[@]}" undo /secret "${data}" --before "${zxid}")
expect 1 "nothing was changed" "${undo[@]}"
expect 0 "1 created" "${undo[@]}" --to /aside
expect 0 "1 changed" "${undo[@]}" --overwrite
expect 0 "good" "${ann[@]}" get /secret

# After a deletion in two attempts, the operator chooses the moment.
printf 'create %s\n' /two /two/topics /two/topics/{a,b} | quorate > /dev/null
quorate deleteall /two/topics
quorate deleteall /two
expect 5 "deleted in 2 steps" undo /two "${data}"
expect 1 "NoNode" get /two
quorate undo /two "${data}" --json > steps 2> /dev/null || true
zxid=$(head --lines=1 steps | json_field zxid)
expect 0 "4 created" undo /two "${data}" --before "${zxid}"

# A deletion that has left the root in place is not mistaken for an older one.
printf '%s\n' 'create /re' 'create /re/old' 'deleteall /re' \
  'create /re'{,/a,/b} 'delete /re/'{a,b} | quorate > /dev/null
expect 5 "deleted in 2 steps" undo /re "${data}"
expect 1 "NoNode" get /re/old
quorate undo /re "${data}" --json > steps 2> /dev/null || true
zxid=$(tail --lines=1 steps | json_field zxid)
expect 0 "2 created" undo /re "${data}" --before "${zxid}"

# Nor does undo report success if what it has restored is lost again.
printf '%s\n' 'create /again'{,/a,/b} 'deleteall /again' | quorate > /dev/null
expect 0 "3 created" undo /again "${data}"
printf 'delete %s\n' /again/{a,b} | quorate > /dev/null
expect 5 "2 of its znodes were deleted again" undo /again "${data}"
expect 5 "deleted in 2 steps" undo /again "${data}" --overwrite

# An older export that was imported meanwhile does not pass for an undo.
quorate put /stale/rate yesterday > /dev/null
quorate export /stale > stale.json
printf '%s\n' 'set /stale/rate today' 'deleteall /stale' 'import stale.json' |
  quorate > /dev/null
expect 1 "nothing was changed*--overwrite" undo /stale "${data}"
expect 0 "1 changed" undo /stale "${data}" --overwrite
equal today "$(quorate get /stale/rate)" "the value after the undo"

# A version does not fall, although the application has created the znode again.
printf '%s\n' 'create /ids' 'set /ids x'{,,} 'delete /ids' 'create /ids x' |
  quorate > /dev/null
expect 0 "1 unchanged" undo /ids "${data}"
expect 0 '"version":3' export /ids

# Below a SASL ACL, a super user can undo. Another ensemble's log is refused.
hash=$(echo -n super:secret | openssl sha1 -binary | base64)
cluster_up "${SCRATCH}/other" --members 1 \
  --coordd-flag "--super-users=digest:super:${hash}" > /dev/null
other=(--dir "${SCRATCH}/other")
expect 5 "belongs to ensemble" "${other[@]}" undo /ids "${data}"
expect 0 "6 created" "${other[@]}" import app.json
quorate "${other[@]}" delete /app/locked/a
undo=("${other[@]}" undo /app/locked/a other/member-1/data)
expect 1 "--auth digest:super:PASSWORD" "${undo[@]}"
expect 0 "1 created" "${undo[@]}" --auth digest:super:secret

# An undo that was killed is finished by the same command, although it holds a
# temporary right to a znode at that moment.
{
  echo '{"format": 1, "znodes": [{"path": "/big", "acl": "world:anyone:dr"}'
  seq --format=',{"path": "/big/%.0f"}' 20000
  echo ']}'
} > big.json
expect 0 "20001 created" import big.json --timeout 1m
quorate export /big --timeout 1m > big.json
quorate deleteall /big
"${QUORATE}" undo /big "${data}" --timeout 1m > /dev/null &
await 0 "" get /big
kill -KILL $! 2> /dev/null || true
wait $! 2> /dev/null || true
expect 0 "restored /big" undo /big "${data}" --timeout 1m
quorate export /big --timeout 1m | cmp - big.json || fail "/big differs"

# An application's own /broker is ordinary data.
printf 'create /broker\ncreate /broker/topics\ncreate /broker/topics/a b\n' |
  quorate > /dev/null
quorate deleteall /broker --force
expect 0 "3 created" undo /broker "${data}"
report
