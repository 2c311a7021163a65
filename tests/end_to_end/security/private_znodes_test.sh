#!/bin/bash
# Without TLS, passwords keep a subtree private, and do not leak themselves.
# Usage: private_znodes_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/cluster.sh
source tests/end_to_end/cluster.sh
export QUORATE_DIR="${SCRATCH}/cluster" HOME="${SCRATCH}"
cd "${SCRATCH}"
cluster_up "${QUORATE_DIR}" > /dev/null
ann=(--auth digest:ann:s3cret) bob=(--auth digest:bob:other)

echo "every member passes a create without an ACL on as such"
expect 0 "" create /ann --acl auth::cdrwa "${ann[@]}"
for id in 1 2 3; do
  expect 0 "" put "/ann/${id}/key" value "${ann[@]}" \
    --endpoints "$(address_of "${id}")" --only-endpoints
  expect 1 NoAuth get "/ann/${id}/key"
done
expect 0 "ACL version 1" acl set /ann auth::cdrwa "${ann[@]}"

echo "acl set does not leave descendants readable in silence"
quorate put /team/a/b/secret value > /dev/null
quorate acl set /team/a --only auth::cdrwa "${ann[@]}" > /dev/null
expect 2 "world:anyone could still read /team/a/b;*--recursive" \
  acl set /team auth::cdrwa "${ann[@]}"
expect 0 a ls /team
expect 2 "you may not list /team/a,*--only" acl set /team auth::cdrwa "${bob[@]}"
expect 0 "" acl set /team auth::cdrwa --only "${bob[@]}"
expect 1 "NoAuth for /team/a*only a part" acl set -r /team auth::cdrwa \
  "${bob[@]}"
expect 2 "/team/a has another ACL than /team, and digest:bob*--force" acl set -r /team \
  auth::cdrwa "${ann[@]}" "${bob[@]}"
expect 1 NoAuth get /team/a "${bob[@]}"
expect 2 "--force*--recursive" acl set /team auth::cdrwa --force "${bob[@]}"
expect 0 "descendants changed: 3" acl set -r /team auth::cdrwa --force \
  "${ann[@]}" "${bob[@]}"
expect 1 NoAuth get /team/a/b/secret
expect 2 "digest:bob could still read /team/a;" acl set /team auth::cdrwa \
  "${ann[@]}"

echo "nor does it leave a removed writer below, but it may always widen"
quorate create /config --acl auth::cdrwa,world:anyone:r "${ann[@]}" "${bob[@]}" > /dev/null
quorate put /config/host value "${bob[@]}" > /dev/null
expect 2 "digest:bob could still write /config/host;" acl set /config \
  auth::cdrwa,world:anyone:r "${ann[@]}"
quorate create /config/own --acl auth::cdrwa "${bob[@]}" > /dev/null
expect 0 "" acl set /config world:anyone:cdrwa "${ann[@]}"

echo "a creator learns how to get a usable ACL"
quorate create /drop --acl auth::cdrwa,world:anyone:c "${ann[@]}" > /dev/null
quorate create /drop/bob "${bob[@]}" > /dev/null
expect 1 "NoAuth*--acl auth::cdrwa" acl set /drop/bob auth::cdrwa "${bob[@]}"
expect 1 "--no-acl*--acl auth::cdrwa" export /drop/bob "${bob[@]}"
expect 1 "NoAuth*create each parent first" create -p /drop/a/b --acl world:anyone:r

echo "a hidden digest is not taken for the user's new password"
quorate create /renewed --acl auth::cdrwa "${ann[@]}" > /dev/null
quorate create /renewed/key --acl auth::r "${ann[@]}" > /dev/null
expect 2 "digest:ann could still read /renewed/key;" acl set /renewed \
  "digest:ann:$(printf 'A%.0s' {1..27})=:cdrwa" "${ann[@]}"

echo "a recursive change opens no descendant that has an ACL of its own"
quorate create /teams --acl auth::cdrwa "${ann[@]}" > /dev/null
quorate create /teams/common "${ann[@]}" > /dev/null
quorate create /teams/bob --acl auth::cdrwa "${ann[@]}" "${bob[@]}" > /dev/null
for permission in c d r w a; do
  expect 2 "/teams/bob has another ACL*world:anyone" acl set -r /teams \
    "auth::cdrwa,world:anyone:${permission}" "${ann[@]}"
done
expect 0 "descendants changed: 2" acl set -r /teams auth::cdrwa "${ann[@]}"
expect 0 "descendants changed: 2" acl set -r /teams auth::cdrwa,world:anyone:r \
  "${ann[@]}"

echo "nor does it open descendants that it could not check"
quorate create /unlisted --acl world:anyone:cwa > /dev/null
quorate create /unlisted/secret --acl auth::cdrwa "${ann[@]}" > /dev/null
expect 2 "you may not list /unlisted;*--force" acl set -r /unlisted \
  auth::cdrwa,world:anyone:r "${ann[@]}"
expect 1 NoAuth get /unlisted/secret

echo "a recursive change is complete although it shuts the caller out"
quorate put /gift/a/b value > /dev/null
expect 0 "descendants changed: 2" acl set -r /gift sasl:other:cdrwa
expect 1 NoAuth get /gift/a/b

echo "import's own login is not inherited"
echo '{"format": 1, "znodes": [{"path": "/in", "acl": "ip:127.0.0.1:ra"},
  {"path": "/in/a"}, {"path": "/in/a/b"}]}' > file.json
expect 0 "3 created" import file.json
equal ip:127.0.0.1:ra "$(quorate acl get /in/a/b)" "the ACL of /in/a/b"
quorate acl set /in/a/b ip:127.0.0.1:r > /dev/null
expect 0 "3 unchanged" import file.json

echo "the process list shows no password"
"${QUORATE}" lock /ann/lock "${ann[@]}" --auth=digest:bob:s3cret > token &
started_pids+=($!)
within 60 test -s token
arguments=$(tr '\0' ' ' < "/proc/$!/cmdline")
[[ "${arguments}" == *lock* && "${arguments}" != *s3cret* ]] ||
  fail "the process list shows: ${arguments}"

echo "a local cluster starts although its gRPC port is closed to clients"
cluster_up closed --members 1 --coordd-flag --zookeeper-clients-only > /dev/null
expect 0 "" cluster restart 1 --dir closed

echo "only its owner can read a backup"
umask 022
expect 0 "" snapshot save backup
equal 600 "$(stat --format=%a backup)" "the backup's mode"
report
