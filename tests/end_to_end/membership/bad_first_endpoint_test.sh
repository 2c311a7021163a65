#!/bin/bash
# The commands that read or change the membership give the same results when
# the first endpoint is empty, removed, cut off or frozen.
# Usage: bad_first_endpoint_test.sh QUORATE COORDD LIBRARY

library="${PWD}/$3"
# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"

# `cluster partition` needs the library beside coordd.
cp -- "${QUORATE_COORDD}" "${library}" .
QUORATE_COORDD="${SCRATCH}/coordd"

# A command, and a sed script that removes what differs between two runs.
READS=(
  "member list|s/ \(leader\|voter\) .*//; s/  */ /g"
  "member history|"
  "member limits|"
  "member plan --remove 4|"
  "member can-stop 4|"
  "member change-state c0ffee|"
  "cluster export|"
  "cluster apply three.json --dry-run|"
  "who /job|"
  "health|s/ in .*//"
)
# A command, and what a healthy list must then show. A and B are newcomers, and
# N counts the rounds.
CHANGES=(
  "member limits --set max_lag_records=100N|member limits|max_lag_records *100N"
  "member transfer LEADER|member list --json|\"leader_id\":LEADER,"
  "member add 127.0.0.A:7400 RETRY|member list|learners {A}"
  "member promote A RETRY|member list| {1 2 3 4 A}"
  "member replace A --by 127.0.0.B:7400 RETRY|member list| {1 2 3 4 B}"
  "member remove B --allow-fewer RETRY|member list| {1 2 3 4} removed"
  "member update 4 127.0.0.4:740N RETRY|member list|127.0.0.4:740N"
)

# Prints the exit code and the standard output of a row of READS.
result_of() {
  local code=0 words
  read -ra words <<< "${1%%|*}"
  quorate "${words[@]}" --endpoints "$2" | sed "${1#*|}" || code=$?
  echo "exit code ${code}"
}

# The reads run at once, because some wait long for a frozen endpoint.
check_reads() {
  local i readers=()
  for i in "${!READS[@]}"; do
    result_of "${READS[i]}" "${healthy}" > "expected${i}" 2> "errors${i}"
    result_of "${READS[i]}" "$1,${healthy}" > "found${i}" 2>> "errors${i}" &
    readers+=($!)
  done
  wait "${readers[@]}"
  for i in "${!READS[@]}"; do
    if ! grep --quiet "exit code 0" "expected${i}" || ! diff "expected${i}" "found${i}"; then
      fail "${READS[i]%%|*}: $(< "errors${i}")"
    fi
  done
}

check_changes() {
  local row change look text words id
  for id in "${round}1" "${round}2"; do
    start_coordd "m${id}" --id "${id}" --listen "127.0.0.${id}:7400" --join "127.0.0.${id}:7400"
    await 0 joining status --endpoints "127.0.0.${id}:7400"
  done
  for row in "${CHANGES[@]}"; do
    row=${row//LEADER/$((round % 3 + 1))} row=${row//RETRY/--retry-for 60s}
    row=${row//A/${round}1} row=${row//B/${round}2} row=${row//N/${round}}
    IFS='|' read -r change look text <<< "${row}"
    read -ra words <<< "${change}"
    expect 0 "" "${words[@]}" --endpoints "$1,${healthy}"
    read -ra words <<< "${look}"
    expect 0 "${text}" "${words[@]}"
  done
  equal "${limits}" "$(other_limits)" "the other limits"
}

other_limits() { quorate member limits | awk '/_/ && !/^max_lag_records/ {print $1, $2}'; }

cluster_up cluster --members 5 --coordd-flag=--limit={stabilisation_ms=1000,contact_ms=1000} \
  --coordd-flag=--limit={promotion_distance_ms=1000,max_fsync_ms=10000} > /dev/null
healthy=$(for id in 1 2 3; do address_in cluster "${id}"; done | paste -sd,)
export QUORATE_ENDPOINTS=${healthy}
"${QUORATE}" lock /job --only-endpoints --session-timeout 30s > token &
started_pids+=($!)
await_text token ""
voters=$(sed -E 's/[^,]+/{"address": "&", "role": "voter"}/g' <<< "${healthy}")
echo "{\"format\": 1, \"members\": [${voters}]}" > three.json
await 0 "" member transfer 1
expect 0 "done" member limits --set min_voters=3 --set dead_ms=600000 --change-id c0ffee --retry-for 60s
limits=$(other_limits)

# Neither of these learns of any later change.
quorate cluster partition 4 5 --dir cluster > /dev/null
expect 0 "done" member remove 5 --retry-for 60s
start_coordd empty --id 8 --listen 127.0.0.8:7400 --join 127.0.0.99:7400
start_coordd frozen --id 9 --listen 127.0.0.9:7400 --join 127.0.0.99:7400
for id in 8 9; do await 0 joining status --endpoints "127.0.0.${id}:7400"; done
pause "${started_pids[-1]}"

round=0
while read -r first condition; do
  echo "the first endpoint is ${condition} (after ${SECONDS} s)"
  round=$((round + 1))
  check_reads "${first}"
  check_changes "${first}"
done << END
127.0.0.8:7400 empty
$(address_in cluster 5) removed
$(address_in cluster 4) cut off
127.0.0.9:7400 frozen
END

# These two are checked once: `du` shows what one member has applied, so it may
# lag, and `apply` removes member 4.
expect 0 "/job" du --endpoints "127.0.0.8:7400,${healthy}"
expect 0 "as declared" cluster apply three.json --endpoints "127.0.0.8:7400,${healthy}"

echo "only empty members answer (after ${SECONDS} s)"
only_empty=(--endpoints "127.0.0.8:7400,127.0.0.99:7400" --timeout 1s)
expect 3 NotServing member limits "${only_empty[@]}"
equal "" "$(quorate member limits "${only_empty[@]}" 2> /dev/null)" "the printed limits"
expect 3 NotServing member limits --set max_learners=6 "${only_empty[@]}"
expect 3 NotServing member transfer "${only_empty[@]}"
expect 3 NotServing du "${only_empty[@]}"

echo "only members without a leader answer"
no_leader=(--endpoints "127.0.0.8:7400,$(address_in cluster 4)" --timeout 1s)
expect 0 "min_voters *3*may be stale" member limits "${no_leader[@]}"
expect 3 NotLeader member limits --set max_learners=6 "${no_leader[@]}"

report
