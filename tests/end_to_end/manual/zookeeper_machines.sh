# For deploy_test.sh: machines that run ZooKeeper, and a client that writes
# before, during and after the commands of the page.
# shellcheck shell=bash

systemctl() {
  if [[ "${*: -1}" != zookeeper ]]; then
    # Going back waits for the client, which would otherwise miss Quorate.
    [[ "$1" != disable ]] || await Quorate ../client.log
    if [[ "${PWD}" != */c.example ]]; then
      coordd_unit "$@"
    elif [[ "$1" != disable ]]; then
      # This member is stopped before it has stored the leader's snapshot.
      coordd_unit "$@"
      await 'msg="serving"' ../a.example/log
      await 'msg="serving"' ../b.example/log
      coordd_unit stop
      rm -f /var/lib/quorate/coordd/{snapshot,received}-*
    fi
  elif [[ "$1" == disable ]]; then
    kill "$(< zookeeper.pid)"
    timeout 30 tail --pid="$(< zookeeper.pid)" --sleep-interval=0.05 \
      --follow /dev/null || { cat log && exit 1; }
  else
    "${JAVA}" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
      -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
      org.apache.zookeeper.server.quorum.QuorumPeerMain \
      /etc/zookeeper/conf/zoo.cfg &>> log &
    echo $! > zookeeper.pid
  fi
}

# The namespace has only one user id.
usermod() { :; }
export -f usermod

# Prints where its writes have succeeded, and fails if one of them is lost.
client() {
  /usr/bin/python3 - << 'END'
import faulthandler, logging, time
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
logging.disable(logging.CRITICAL)
# Without a server, kazoo's calls block and never reach the deadline below.
faulthandler.dump_traceback_later(600, exit=True)
def is_quorate(client):
    return b":0:participant" in client.get("/zookeeper/config")[0]
client = KazooClient("a.example,b.example,c.example", timeout=40,
                     connection_retry={"max_tries": -1, "max_delay": 0.1})
client.start(120)
client.create("/holder", ephemeral=True)
session, written, systems = client.client_id, set(), []
deadline = time.monotonic() + 280
while len(systems) < 3:
    assert time.monotonic() < deadline, "the client did not see both moves"
    try:
        written.add(client.create("/n-", sequence=True)[1:])
        on_quorate = is_quorate(client)
    except KazooException:
        continue
    if systems[-1:] != [on_quorate]:
        systems.append(on_quorate)
        print("writing to", "Quorate" if on_quorate else "ZooKeeper", flush=True)
    time.sleep(0.002)
assert written <= set(client.get_children("/")), "writes were lost"
assert client.client_id == session and client.exists("/holder")
for host in "abc":
    other = KazooClient(host + ".example")
    other.start(120)
    assert not is_quorate(other), host + " announces Quorate's members"
END
}

serves() {
  (exec 3<> "/dev/tcp/$1/2181" && printf srvr >&3 &&
    timeout 30 grep --quiet Mode: <&3)
}

# await_zookeeper HOST
await_zookeeper() {
  local end=$((SECONDS + WAIT_SECONDS))
  until serves "$1" 2> /dev/null; do
    if ((SECONDS >= end)); then
      echo "FAILED: ZooKeeper on $1 does not serve after ${WAIT_SECONDS} s" >&2
      tail --lines=40 "$1/log" >&2
      exit 1
    fi
    sleep 0.1
  done
}

# Runs the page in a shell that, like a reader's, goes on after an error.
# Usage: check_stops FAILING_COMMAND FORBIDDEN_COMMAND
check_stops() {
  local calls
  # shellcheck disable=SC2016,SC2154
  calls=$(FAILING=$1 bash -c 'scp() { :; }
    ssh() { echo "$*"; [[ "$*" != *"${FAILING}"* ]]; }
    '"${commands}"$'\n:')
  [[ "${calls}" == *"$1"* && "${calls}" != *"$2"* ]] ||
    { echo "the page runs '$2' after '$1' has failed" && return 1; }
}

prepare() {
  local number=0 host
  check_stops "zookeeper convert" "disable --now zookeeper"
  check_stops --dry-run "disable --now coordd"
  JAVA=$(realpath "$(command -v java)")
  export JAVA
  for host in {a,b,c}.example; do
    cp -r /etc/java-* "${host}/etc"
    mkdir -p "${host}/etc/zookeeper/conf"
    printf '%s\n' tickTime=2000 initLimit=10 syncLimit=5 clientPort=2181 \
      dataDir=/var/lib/zookeeper admin.enableServer=false preAllocSize=1024 \
      server.{1=a,2=b,3=c}.example:2888:3888 \
      > "${host}/etc/zookeeper/conf/zoo.cfg"
    on "${host}" "mkdir /var/lib/zookeeper
      echo $((++number)) > /var/lib/zookeeper/myid; systemctl start zookeeper"
  done
  for host in {a,b,c}.example; do await_zookeeper "${host}"; done
  client > client.log &
  client_pid=$!
  await 'writing to' client.log "${client_pid}"
}

verify() {
  [[ "$(grep --count "znodes equal the live server's" output)" == 3 ]]
  # It keeps them if the member was stopped before it had logged anything.
  grep -e 'ZooKeeper will copy its data' -e 'ZooKeeper keeps its files' output
  wait "${client_pid}" || { tail client.log ./*.example/log && return 1; }
}
