#!/bin/bash
# export, import, and the deletion of a large subtree.
# Usage: subtree_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/cluster.sh"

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
acl set /app/read-only world:anyone:r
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
equal "$(< app.json)" "$(quorate "${ann[@]}" export /app)" "the restored tree"

quorate export / --no-acl > all.json
expect 0 "imported /all" import all.json --to /all
equal $'app\ndeep' "$(quorate ls /all)" "the copy of the root"
expect 0 "0 created, 0 changed" import all.json

# More znodes than one request deletes, one level below the deleted path.
{
  echo '{"format": 1, "znodes": [{"path": "/big"}, {"path": "/big/a"},'
  seq --format='{"path": "/big/a/%.0f"},' 100001
  echo '{"path": "/big/a/1/deeper"}, {"path": "/big/b"}]}'
} > big.json
expect 0 "100005 created" import big.json --timeout 1m
expect 0 '"path":"/big"' delete --recursive /big --json --timeout 1m
expect 1 "NoNode" get /big
report
