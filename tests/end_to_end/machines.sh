# Sourced first by the tests that start coordd themselves. It moves the test
# into namespaces of its own, where machine N has the address 127.0.0.N. The
# test keeps each machine's process id in `pid`.
# shellcheck shell=bash

if [[ -z "${IN_NAMESPACE:-}" ]]; then
  IN_NAMESPACE=1 exec unshare --map-root-user --net --mount bash "$0" "$@"
fi
# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/cluster.sh"
cd "${SCRATCH}" || exit
PATH="${PATH}:/usr/sbin" ip link set lo up

pid=()
# Membership changes take a second with these.
# shellcheck disable=SC2034
QUICK_LIMITS=(--limit stabilisation_ms=1000 --limit promotion_distance_ms=1000
  --limit contact_ms=1000 --limit max_fsync_ms=10000)

# stop MACHINE...
stop() {
  local i
  for i in "$@"; do kill "${pid[i]}"; done
  for i in "$@"; do reap "${pid[i]}"; done
}
# word MACHINE WORD: prints the answer to a four-letter word.
word() (
  exec 3<> "/dev/tcp/127.0.0.$1/2181" && echo "$2" >&3 && cat <&3
)
# page MACHINE PATH
page() { curl --silent --noproxy '*' "http://127.0.0.$1:7401$2"; }
# await_output TEXT COMMAND...
await_output() {
  local end=$((SECONDS + 120))
  until [[ "$("${@:2}" 2> /dev/null)" == *"$1"* ]]; do
    ((SECONDS < end)) || { fail "${*:2} never says: $1" && return; }
    sleep 0.1
  done
}
# Makes the file `hosts` the only source of names.
use_own_names() {
  echo 'nameserver 127.0.0.1' > resolv.conf
  touch hosts
  mount --bind resolv.conf /etc/resolv.conf
  mount --bind hosts /etc/hosts
}
