#!/bin/bash
# Runs the sh blocks of a page with the real package. Network and
# mount namespaces are the machines, and the functions below stand in for ssh,
# scp, apt and systemctl.
# Usage: deploy_test.sh PAGE [SCRIPT]
# SCRIPT may redefine prepare, verify and the stand-ins.

set -euo pipefail
# The usual limit in a terminal. Bazel gives its tests a higher one.
ulimit -Sn 1024
if [[ -z "${SCRATCH:-}" ]]; then
  SCRATCH=$(mktemp -d "${TEST_TMPDIR:-/tmp}/deploy.XXXXXX")
  export SCRATCH
  trap 'rm -rf -- "${SCRATCH}"' EXIT
  tar -xf packaging/test_debs.tar -C "${SCRATCH}" --strip-components=1
  # With its own process namespace, no server outlives the test.
  unshare --map-root-user --net --mount --pid --fork --mount-proc bash "$0" "$@"
  exit
fi
# shellcheck source=tests/end_to_end/manual.sh
source "$(dirname "$0")/../manual.sh"
page=$(realpath -- "$1")
script=$(realpath -- "${2:-/dev/null}")
cd "${SCRATCH}"
dpkg-deb --extract quorate_*.deb workstation
PATH="${SCRATCH}/workstation/usr/bin:${PATH}:/usr/sbin"
unset "${!QUORATE_@}" https_proxy HTTPS_PROXY

# The limit of each wait. A busy machine needs a small part of it.
export WAIT_SECONDS=180

# await TEXT FILE [PID]: waits until the file has the text. It ends the shell if
# the time runs out, or if the process that should write the text has exited.
await() {
  local end=$((SECONDS + WAIT_SECONDS)) reason
  until grep --quiet --no-messages "$1" "$2"; do
    if [[ -n "${3:-}" ]] && ! kill -0 "$3" 2> /dev/null; then
      reason="its writer has exited"
    elif ((SECONDS >= end)); then
      reason="${WAIT_SECONDS} s have passed"
    else
      sleep 0.1
      continue
    fi
    echo "FAILED: ${PWD}/$2 lacks '$1', and ${reason}" >&2
    tail --lines=40 "$2" >&2
    exit 1
  done
}

# on MACHINE COMMAND...
on() {
  local machine="${SCRATCH}/${1#root@}"
  # Like ssh, this does not pass the reader's variables on.
  nsenter --target "$(< "${machine}/pid")" --net --mount --wd="${machine}" \
    env -u QUORATE_ENDPOINTS -u QUORATE_BROKERS bash -ec "${*:2}"
}
ssh() { on "$@"; }
scp() {
  local target=${*: -1} file
  for file in "${@:1:$#-1}"; do
    on "${target%:*}" "cp -p '${PWD}/${file}' '${target#*:}.'"
  done
}
apt() {
  dpkg-deb --extract "$3" root
  cp -r root/etc/quorate /etc
  mkdir /var/lib/quorate
  # The namespace has only one user id.
  echo quorate:x:0:0::/: >> /etc/passwd
}
systemctl() { coordd_unit "$@"; }
coordd_unit() {
  if [[ "$1" == stop || "$1" == disable ]]; then
    kill "$(< coordd.pid)"
    timeout 30 tail --pid="$(< coordd.pid)" --follow /dev/null ||
      { cat log && exit 1; }
    return
  fi
  eval "root$(sed -n 's/^ExecStart=//p' "$(find root -name coordd.service)")" \
    '2>> log & echo $! > coordd.pid'
  await 'zookeeper listening' log "$(< coordd.pid)"
}
prepare() { :; }
verify() {
  grep --only-matching 'world$' output
  grep --only-matching '"serving":true' output
}
# shellcheck source=/dev/null
source "${script}"
export -f await on ssh scp apt systemctl coordd_unit

ip link add name bridge type bridge
ip address add 10.0.0.100/24 dev bridge
ip link set dev bridge up
ip link set lo up
printf '10.0.0.%s.example\n' '1 a' '2 b' '3 c' > hosts
mount --bind hosts /etc/hosts
mapfile -t machines < hosts
for line in "${machines[@]}"; do
  read -r address host <<< "${line}"
  mkdir -p "${host}/etc"
  cp --dereference /etc/{hosts,passwd,nsswitch.conf,ld.so.cache} "${host}/etc"
  unshare --net --mount sh -c "echo \$\$ > ${host}/pid && exec sleep infinity" &
  await '[0-9]' "${host}/pid" $!
  ip link add "${host}" type veth peer name eth0 netns "$(< "${host}/pid")"
  ip link set "${host}" master bridge up
  on "${host}" "ip address add ${address}/24 dev eth0; ip link set eth0 up
    ip link set lo up; mount --bind etc /etc; mount -t tmpfs none /var/lib"
done

commands=$(blocks sh "${page}" |
  sed --regexp-extended 's/^! ([^#]*).*/if \1; then exit 1; fi/')
prepare
start_reader
if ! bash -exc "${commands}" > output; then
  tail ./*.example/log
  check_decoy
  exit 1
fi
# These pages are no practices, so they may write files such as certificates.
check_decoy
verify
