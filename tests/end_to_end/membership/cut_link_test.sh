#!/bin/bash
# Two followers that both reach the leader, but not each other, get a warning
# from `health` and from the commands that remove another voter. `can-stop`
# refuses the leader's stop.
# Usage: cut_link_test.sh QUORATE COORDD

# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../machines.sh"
use_own_names

export QUORATE_ENDPOINTS=127.0.0.1:7400,127.0.0.2:7400,127.0.0.3:7400
WARNING="voters 2 and 3 reach the leader, but cannot connect to each other"

# A gap in the contact would only delay the warning.
start() {
  start_coordd "m$1" --listen "127.0.0.$1:7400" --advertise "m$1.example:7400" \
    --await-init --founders 1=m1.example:7400,2=m2.example:7400,3=m3.example:7400 \
    --limit contact_ms=2000 --limit stabilisation_ms=1000 --limit promotion_distance_ms=1000
  pid[$1]=$!
}
# For contact_ms, the leader also counts the former process as fit.
await_member_3() {
  await 0 "" get / --endpoints 127.0.0.3:7400
  await 0 safe member can-stop 2
}
# A command that fails before it asks the leader would not warn either.
expect_no_warning() {
  local output end=$((SECONDS + 120))
  until output=$(quorate "$@" 2>&1); do
    ((SECONDS < end)) || { fail "quorate $* fails: ${output}" && return; }
    sleep 0.1
  done
  [[ "${output}" != *"${WARNING}"* ]] || fail "quorate $* warns"
}

for id in 1 2 3; do echo "127.0.0.${id} m${id}.example"; done > hosts
for id in 1 2 3; do start "${id}"; done
await 0 "" init
await 0 "" member transfer 1
quorate cluster export > three.json
for id in 4 5 6; do
  start_coordd "m${id}" --id "${id}" --listen "127.0.0.${id}:7400" --join 127.0.0.1:7400
done
# The leader names only followers that it has heard for ten seconds, and shows
# no sign of that unless it warns.
sleep 12
expect_no_warning health

echo "after a healthy restart, can-stop waits for the links"
stop 3
start 3
await_member_3
expect 0 safe member can-stop 1 --timeout 60s

echo "for member 3 alone, the name of member 2 leads nowhere"
sed 's/^127.0.0.2 /127.0.0.9 /' hosts > hosts_of_3
cat > coordd_of_3 << END
#!/bin/bash
exec unshare --mount bash -c 'mount --bind hosts_of_3 /etc/hosts && exec "\$@"' \\
  - "${QUORATE_COORDD}" "\$@"
END
chmod +x coordd_of_3
stop 3
QUORATE_COORDD=./coordd_of_3 start 3
await_member_3
expect 4 "each other" member can-stop 1 --timeout 3s
await 0 "warning: ${WARNING}*healthy" health
await 4 "cannot connect to each other" member can-stop 1
expect_no_warning member can-stop 2
await 0 "warning: ${WARNING}*ACCEPTED" member plan --remove 1 --allow-fewer
expect_no_warning member plan --remove 2 --allow-fewer
expect_no_warning member plan --remove 4
await 0 "warning: this leaves only two voters*ACCEPTED" member plan --remove 2 --allow-fewer
[[ "$(quorate member plan --remove 2 --promote 4 2>&1)" != *"leaves only"* ]] ||
  fail "a replacement is taken for a reduction"

echo "every command that removes a voter warns"
for id in 4 5; do expect_no_warning member promote "${id}"; done
expect 0 "warning: ${WARNING}*done" member replace 5 --by 6
expect 0 "warning: ${WARNING}*done" member remove 6 --retry-for 60s
expect 0 "warning: ${WARNING}*remove 4" cluster apply three.json --dry-run
expect 0 "warning: ${WARNING}*as declared" cluster apply three.json

echo "the warning ends with its cause"
cat hosts > hosts_of_3
warning_has_ended() { [[ "$(quorate health 2>&1)" != *"${WARNING}"* ]]; }
within 120 warning_has_ended
expect_no_warning member can-stop 1

report
