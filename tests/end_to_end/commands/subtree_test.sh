#!/bin/bash
# export, import, du, going back in the log, and the deletion of a large subtree.
# Usage: subtree_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

export QUORATE_DIR="${SCRATCH}/ensemble"
cluster_up "${QUORATE_DIR}" --members 1 > /dev/null
cd "${SCRATCH}"
ann=(--auth digest:ann:secret)

quorate "${ann[@]}" > /dev/null << 'END'
create /app "text\n"
create /app/binary "\xff\x00"
create /app/box --container
create /app/lease --ttl 1h
create /app/private secret --acl auth::cdrwa,world:anyone:r
create /app/read-only
create /app/read-only/child
acl set /app/read-only world:anyone:r --only
END
expect 1 "--no-acl" export /app
expect 0 '"data_base64":"/wA="' export /app --no-acl
expect 1 "NoNode" export /none
printf 'create /app/session --ephemeral\nexport /app\n' |
  quorate "${ann[@]}" 2> warnings | tail --lines=+2 > app.json
await_text warnings "ephemeral znodes were left out: 1"

expect 0 "7 created" "${ann[@]}" import app.json --to /deep/copy
equal "$(sed 's,"/app,"/deep/copy,' app.json)" \
  "$(quorate "${ann[@]}" export /deep/copy)" "the copy"
expect 0 "7 unchanged" "${ann[@]}" import app.json

quorate set /app changed > /dev/null
quorate delete /app/box
expect 1 "nothing was changed: /app exists" "${ann[@]}" import app.json
expect 1 "NoNode" get /app/box
INPUT=app.json expect 0 "1 created, 1 changed" "${ann[@]}" import --overwrite
# The counters of a living znode go on rising.
equal "$(sed '/"path":"\/app",/s/"sequence":6/"version":2,"sequence":7/' app.json)" \
  "$(quorate "${ann[@]}" export /app)" "the restored tree"
quorate "${ann[@]}" export /app > app.json

quorate export / --no-acl > all.json
expect 0 "imported /all" import all.json --to /all
equal $'app\ndeep' "$(quorate ls /all)" "the copy of the root"
expect 0 "0 created, 0 changed" import all.json

# ACLs that exclude the importer are copied, and are never wider meanwhile.
cat > acls.json << 'END'
{"format":1,"znodes":[
{"path":"/k","data":"","acl":"sasl:kafka:cdrwa,world:anyone:r"},
{"path":"/k/a","data":"","acl":[{"scheme":"x509","id":"CN=a,O=b","permissions":31},{"scheme":"world","id":"anyone","permissions":1}]},
{"path":"/k/a/b","data":"","acl":"world:anyone:r"}
]}
END
expect 0 "3 created" import acls.json
equal "$(< acls.json)" "$(quorate export /k | sed 's/,"sequence":1//')" \
  "the copy of the ACLs"
data="${QUORATE_DIR}/member-1/data"
equal $'world:anyone:r' \
  "$(quorate wal dump "${data}" --path /k | grep -o 'world:anyone:[a-z]*' |
    sort --unique)" "the rights that everyone ever had"

# The log of a running member gives the tree from before a deletion.
quorate deleteall /all
quorate wal dump "${data}" --path /all/app/box --json > txns
equal 2 "$(wc --lines < txns)" "txns that changed /all/app/box"
zxid=$(tail --lines=1 txns | json_field zxid)
expect 0 "the founding" snapshot from-log "${data}" old.snap --before "${zxid}"
expect 0 "/all/app/box" export /all --snapshot old.snap
expect 0 "" snapshot from-log "${data}" now.snap
expect 1 "NoNode" export /all --snapshot now.snap
equal "$(< app.json)" "$(quorate export /app --snapshot now.snap)" "the snapshot"
equal "$(quorate du --depth 3)" "$(quorate du --depth 3 --snapshot now.snap)" "du"
expect 5 "already exists" snapshot from-log "${data}" now.snap
expect 5 "reaches back only" snapshot from-log "${data}" x --before 2001-01-01T00:00:00Z
expect 5 "ends at zxid" snapshot from-log "${data}" x --before 0x900000001
expect 2 "with its zone" snapshot from-log "${data}" x --before yesterday
expect 5 "data directory" snapshot from-log . x

# More znodes than one request deletes, one level below the deleted path.
{
  echo '{"format": 1, "znodes": [{"path": "/big"}, {"path": "/big/a"},'
  seq --format='{"path": "/big/a/%.0f"},' 100001
  echo '{"path": "/big/a/1/deeper"}, {"path": "/big/b"}]}'
} > big.json
expect 0 "100005 created" import big.json --timeout 1m
expect 0 '100005 *0 B *'/big$'\n''100003 *0 B *'/big/a$'\n''2 *0 B *'/big/a/1$'\n' \
  du /big --depth 2 --limit 1
expect 0 "" put /big/b "more data than /big/a has"
expect 0 '/big/b' du /big --limit 1
expect 0 '/big/a' du /big --limit 1 --by-count
expect 0 "left out: 100000" du /big/a --limit 1
expect 0 '"path":"/big"' delete --recursive /big --json --timeout 1m
expect 1 "NoNode" get /big
report
