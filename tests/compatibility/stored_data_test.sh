#!/bin/bash
# The files that a release wrote open whole, and a user's program runs.
# Usage: stored_data_test.sh QUORATE COORDD BROKERD ADOPT_COPY USER_PROGRAM
#                            RELEASE TLS_PROGRAM

# shellcheck source=tests/end_to_end/cluster.sh
source tests/end_to_end/cluster.sh
# shellcheck source=tests/compatibility/describe.sh
source tests/compatibility/describe.sh

root=${PWD}
here=${root}/tests/compatibility
released=${here}/released/$6
cd -- "${SCRATCH}"
tar --extract --no-same-owner --file "${released}/data.tar.xz"
"${root}/$4" cluster/member-1/data
# A broker refuses a copy too. Its owner file gets this directory's identity.
data=cluster/broker-1/data
read -r inode birth < <(stat --format='%i %.9W' "${data}")
sed --in-place "s/\"inode\":[0-9]*/\"inode\":${inode}/
  s/\"birth_ns\":[0-9]*/\"birth_ns\":$((10#${birth/./}))/" "${data}/broker.json"
export QUORATE_DIR=cluster
since() { printf '%s\n' "$1" "${released##*/}" | sort --version-sort --check=quiet; }
if since 0.15.0; then
  # The folder's name holds the time from which its three days are counted.
  aside=${data}/data/set-aside/forgotten-0.$(date +%s)000
  mv "${data}"/data/set-aside/forgotten-0.* "${aside}"
fi

# cluster.json, the member's and the broker's directories, and the spool.
quorate cluster up --coordd "${QUORATE_COORDD}" --brokerd "${root}/$3"
describe > described.json
holds() { /usr/bin/python3 "${here}/holds.py" "$@"; }
holds "${released}/described.json" described.json ||
  fail "stored data has changed"
sed 's/"job 2"/"job two"/' described.json > changed.json
if holds "${released}/described.json" changed.json > /dev/null; then
  fail "changed data was not noticed"
fi
expect 1 NoAuth get /app/secret

equal "$( (seq 40 && echo "from the library") | sort)" \
  "$(quorate consume orders --group readers --until-end |
    cat read_by_group.txt - | sort)" "what the group reads, before and after"

quorate topic create later
quorate dlq replay --spool spool.db
equal "$(seq 101 103)" "$(quorate consume later --until-end | sort)" \
  "replayed dead letters"

if since 0.15.0; then
  quorate broker salvage "${aside}" --dlq salvaged.db
  quorate topic create forgotten
  quorate dlq replay --spool salvaged.db
  equal "$(seq 201 205)" "$(quorate consume forgotten --until-end)" \
    "the log that was set aside"
  # Without its ids, and as if from before a rescue, the database can keep its
  # positions only by the stored fingerprints.
  cp processor.db adopted.db
  /usr/bin/python3 -c 'import sqlite3; sqlite3.connect("adopted.db").executescript("""
    DELETE FROM quorate_seen;
    UPDATE quorate_sources SET ensemble_id = zeroblob(16), selected_ms = 0""")'
  expect 0 "processed 0," process orders --group processor --db adopted.db --until-end
fi

# The processor's database has 41 effects, and adds only the new record's.
mapfile -t addresses < <(sed -n 's/.*"address": "\(.*\)".*/\1/p' \
  cluster/cluster.json)
equal $'read: after the snapshot\nprocessed: 1, failures: 0' \
  "$("${root}/$5" "${addresses[@]}" processor.db 42)" "the user's program"

cluster_up restored --from-snapshot saved.snap
expect 0 größe get /app --dir restored
expect 0 "job 3" get /app/job-0000000003 --dir restored

# The pin file names the first ensemble, and no other.
expect 0 "after the snapshot" get /app --pin-file pin
if quorate get /app --dir restored --pin-file pin --timeout 2s; then
  fail "the pin file let another ensemble answer"
fi

if [[ "$6" != 0.1.0 ]]; then
  # Data format 2, and a session whose password is stored as a hash.
  /usr/bin/python3 "${here}/zookeeper_session.py" resume \
    "$(quorate cluster connect-string)" session.json ||
    fail "the ZooKeeper client's session or znodes are lost"

  quorate import app.json --to /copy --auth digest:u:p
  # If the file has no counters, the parent has counted its four children.
  grep --quiet '"sequence"' app.json ||
    sed --in-place '/"path":"\/app",/s/},$/,"sequence":4},/' app.json
  equal "$(sed 's|"/app|"/copy|' app.json)" \
    "$(quorate export /copy --auth digest:u:p)" "the imported export file"

  "${root}/$4" secure/member-1/data
  quorate cert init secure/tls
  quorate cert issue operator:local --ca secure/tls
  quorate cluster up --dir secure --coordd "${QUORATE_COORDD}"
  member=$(address_in secure 1)
  equal "behind TLS" "$("${root}/$7" "${member}" \
    secure/tls/{operator-local.pem,operator-local.key,ca.pem})" "a TLS client"
  if quorate get /app --endpoints "${member}" --timeout 2s; then
    fail "the ensemble has forgotten that it requires TLS"
  fi
fi

report
