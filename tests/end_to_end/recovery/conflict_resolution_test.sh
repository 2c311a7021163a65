#!/bin/bash
# An operator resolves the conflicts after a reverted disk and after a rescue,
# and restores a backup. No machine's flags ever change.
# Usage: conflict_resolution_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"

at=([1]=127.0.0.1:7400 127.0.0.2:7400 127.0.0.3:7400)
export QUORATE_ENDPOINTS="${at[1]},${at[2]},${at[3]}"

start() {
  local i
  for i in "$@"; do
    start_coordd "m${i}" --id "${i}" --listen "${at[i]}" --await-init \
      --metrics "127.0.0.${i}:7401" --founders "1=${at[1]},2=${at[2]},3=${at[3]}" \
      "${QUICK_LIMITS[@]}"
    pid[i]=$!
  done
}
id_of_ensemble() {
  quorate status --json --endpoints "${at[$1]}" | json_field ensemble_id
}

start 1 2 3
await 0 "" init
await 0 "" put /config one

echo "a reverted voter and a lagging one go on without acknowledged writes"
stop 2 3
cp --archive m3 image
start 3
await 0 "" put /orders precious
await 0 precious get /orders --endpoints "${at[1]}"
stop 1 3
# Files that are overwritten keep their inodes, as they do on a reverted volume.
for file in m3/*; do cat "image/${file##*/}" > "${file}"; done
start 2 3
await 0 "" put /config two
start 1
await_text m1.log "stopped beside another history"
await_output 'quorate_conflict{kind="history"} 1' page 1 /metrics
await 0 "history_conflict" status --json --endpoints "${at[2]},${at[3]}"
expect 4 "has stopped again" member resume --timeout 2m

echo "the stopped member rejoins, and votes again by itself"
expect 0 "${at[1]} runs as member" member resume --rejoin --timeout 2m
await 0 "removed {1}" member list
expect 0 "was made already" member replace 1
await 0 healthy health
equal serving "$(page 1 /readyz)" /readyz
expect 0 "" snapshot from-log m1/removed-1-* lost.snap
expect 0 precious export /orders --snapshot lost.snap

echo "the parent of a rescued ensemble gives way when it returns"
old=$(ensemble_id)
await 0 "" put /config three --endpoints "${at[2]}"
stop 1 2 3
expect 0 "is now the only voter" rescue m2 --confirm "${old}"
start 2
await 0 "" put /config rescued --endpoints "${at[2]}"
start 1 3
for i in 1 3; do await_text "m${i}.log" "gave way to another ensemble"; done
expect 4 "different ensembles" status
expect 4 "different ensembles" health --timeout 1m

echo "a rejoin keeps the data while no ensemble serves"
expect 0 "members 2 have stopped" retire "$(id_of_ensemble 2)" --endpoints "${at[2]}"
expect 4 "keeps its data*--join" member resume --rejoin --timeout 2m
for i in 1 2 3; do await 0 "stopped: " status --endpoints "${at[i]}"; done
expect 0 "${at[3]} runs as member 3" member resume --timeout 2m \
  --endpoints "${at[1]},${at[3]}"
await 0 three get /config --endpoints "${at[1]},${at[3]}"

echo "the rescue returns after its parent, and a person decides"
expect 0 "${at[2]} runs as member 2" member resume --timeout 2m
for i in 1 2; do await 4 "quorate retire" health --endpoints "${at[i]}"; done
expect 0 three get /config --endpoints "${at[1]},${at[3]}"
expect 0 "have stopped" retire "${old}" --endpoints "${at[1]},${at[3]}"
expect 0 "${at[3]} runs as member" member resume --rejoin --timeout 2m
for i in 1 3; do await 0 rescued get /config --endpoints "${at[i]}"; done
expect 0 "" status

echo "a backup is restored, and the empty machines join it"
expect 0 "" snapshot save backup.snap
stop 1 2 3
rm --recursive m1 m2 m3
expect 0 '"replaces_parent":true' snapshot restore backup.snap m2 --id 2 \
  --address "${at[2]}" --json
start 1 2 3
for i in 1 2 3; do await 0 rescued get /config --endpoints "${at[i]}"; done
report
