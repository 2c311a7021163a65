"""The systems that tests/bench/compare measures: how each is started, asked who
leads, stopped, paused and driven. Standard library alone."""

import glob
import json
import os
import resource
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Any, Callable, Iterable

sys.path.append(str(Path(__file__).resolve().parents[1] / "zookeeper"))

from servers import configure_zookeeper, mode_of
from servers import free_ports as free_ports

MEMBERS = 3
# How long a member may take to start or to come back.
PATIENCE_S = 90
# For one request to Quorate, and to open all sessions of a load: a snapshot of
# a million znodes under full load, or 100,000 sessions, take their time.
TIMEOUT = "300s"


class Failed(Exception):
    """A step that did not work; the text says which and why."""


class LeftOut(Exception):
    """A work that a system cannot be given on this machine; and why."""


def most_connections():
    """So many can a load generator have with all members: each needs a
    descriptor, and a local port that no other to the same member has."""
    with open("/proc/sys/net/ipv4/ip_local_port_range") as file:
        first, last = map(int, file.read().split())
    descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)[0]
    # Some are in use, or were closed a moment ago.
    return min(descriptors, MEMBERS * (last - first + 1)) * 9 // 10


def resident_bytes(pid):
    with open("/proc/%d/statm" % pid) as file:
        return int(file.read().split()[1]) * os.sysconf("SC_PAGESIZE")


def cpu_seconds(pid):
    # The clock of clock_getcpuclockid(), which is finer than /proc's ticks.
    return time.clock_gettime(~pid << 3 | 2)


def missing_program(binaries, *programs):
    for program in programs:
        if not os.access(os.path.join(binaries, program), os.X_OK):
            return "%s has no %s: run tools/build" % (binaries, program)
    return None


def first_line(*command: str) -> str:
    """Returns the first line that a command prints, or "unknown"."""
    done = subprocess.run(command, capture_output=True, text=True)
    lines = done.stdout.splitlines()
    return lines[0] if lines and done.returncode == 0 else "unknown"


def post(port, path):
    request = urllib.request.Request("http://127.0.0.1:%d%s" % (port, path),
                                     data=b"{}")
    with urllib.request.urlopen(request, timeout=2) as answer:
        return json.load(answer)


def wait_until(what: str, condition: Callable[[], object],
               patience_s: float = PATIENCE_S) -> float:
    """Returns how many seconds it took until `condition` returned a value."""
    begin = time.monotonic()
    while not condition():
        if time.monotonic() - begin > patience_s:
            raise Failed("%s within %d s" % (what, patience_s))
        time.sleep(0.01)
    return time.monotonic() - begin


class System:
    """Three members, which are numbered from 1 on."""

    name = ""
    # What the load generator speaks to it: "grpc", "zookeeper" or "etcd".
    protocol = "zookeeper"
    # Whether it compiles while it runs, and so needs a long warm-up.
    has_jit = False

    def __init__(self, binaries: str, scratch: str | None) -> None:
        self.binaries = binaries
        self.directory = tempfile.mkdtemp(prefix=self.name + "-", dir=scratch)

    def version(self) -> str | None:
        """What the server's program reports; None if it has no version."""
        return None

    def pids(self):
        raise NotImplementedError

    def endpoints(self):
        """The address for clients, by member."""
        raise NotImplementedError

    def load(self, *words: str) -> Any:
        """Sessions take turns among the members."""
        return self.load_at(self.endpoints().values(), *words)

    def load_leader(self, *words: str) -> Any:
        """All sessions are with the leader."""
        return self.load_at([self.endpoints()[self.leader()]], *words)

    def load_at(self, endpoints: Iterable[str], *words: str) -> Any:
        """The first session begins at the first of the endpoints."""
        command = [os.path.join(self.binaries, "peer_load"), "run", "--json",
                   "--system", self.protocol, "--endpoints",
                   ",".join(endpoints), "--timeout", "60s", *words]
        for member, pid in self.pids().items():
            command += ["--process", "member %d=%d" % (member, pid)]
        return self.run_load(command)

    def run_load(self, command):
        done = subprocess.run(command, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True)
        if done.returncode != 0:
            raise Failed("%s: %s" % (" ".join(command[:2]),
                                     done.stderr.strip().splitlines()[-1:]))
        return json.loads(done.stdout)

    def signal(self, member, number):
        os.kill(self.pids()[member], number)

    def resident(self) -> int:
        return sum(resident_bytes(pid) for pid in self.pids().values())

    def cpu_seconds(self) -> float:
        return sum(cpu_seconds(pid) for pid in self.pids().values())

    def remove(self) -> None:
        self.stop()
        shutil.rmtree(self.directory, ignore_errors=True)


class Quorate(System):
    """Driven on its gRPC port."""

    name = "quorate"
    protocol = "grpc"

    @staticmethod
    def missing(binaries):
        return missing_program(binaries, "quorate", "coordd")

    def command(self, *words, at=None):
        at = at or ("--dir", os.path.join(self.directory, "c"))
        return [os.path.join(self.binaries, "quorate"), "--json", "--timeout",
                TIMEOUT, *at, *words]

    def ask(self, *words):
        done = subprocess.run(self.command(*words), stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True)
        if done.returncode != 0:
            raise Failed("quorate %s: %s" % (" ".join(words), done.stderr))
        return [json.loads(line) for line in done.stdout.splitlines()]

    def coordd(self) -> str:
        return os.path.join(self.binaries, "coordd")

    def version(self) -> str:
        return first_line(self.coordd(), "--version")

    def start(self) -> None:
        # A local cluster has no limit on the connections from one address.
        # Its log files are smaller than coordd's default, so ask for that.
        self.ask("cluster", "up", "--members", str(MEMBERS), "--coordd",
                 self.coordd(), f"--coordd-flag=--segment-bytes={64 << 20}")

    def status(self):
        return self.ask("cluster", "status")

    def pids(self):
        return {each["id"]: each["pid"] for each in self.status()
                if each["pid"]}

    def leader(self):
        for each in self.status():
            if each.get("role") == "leader":
                return each["id"]
        raise Failed("quorate has no leader")

    def load(self, *words):
        return self.run_load(self.command("bench", "--keep", *words))

    def endpoints(self):
        return {each["id"]: each["address"] for each in self.status()}

    def load_at(self, endpoints, *words):
        return self.run_load(self.command(
            "bench", "--keep", *words, at=("--endpoints", ",".join(endpoints))))

    def kill(self, member):
        self.ask("cluster", "kill", str(member))

    def restart(self, member):
        """Seconds from the start of a member that was killed until it serves."""
        metrics = [each["metrics"] for each in self.status()
                   if each["id"] == member][0]
        url = metrics if metrics.startswith("http") else "http://" + metrics
        url = url.replace("/metrics", "") + "/readyz"
        begin = time.monotonic()
        self.ask("cluster", "restart", str(member))

        def serves():
            try:
                with urllib.request.urlopen(url, timeout=2):
                    return True
            except OSError:
                return False
        wait_until("quorate: the member serves", serves)
        return time.monotonic() - begin

    def stop(self):
        subprocess.run(self.command("cluster", "down"),
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class QuorateZk(Quorate):
    """Driven on its ZooKeeper port, exactly as ZooKeeper is."""

    name = "quorate-zk"
    protocol = "zookeeper"
    load = System.load
    load_at = System.load_at

    @staticmethod
    def missing(binaries: str) -> str | None:
        return missing_program(binaries, "quorate", "coordd", "peer_load")

    def endpoints(self):
        return {each["id"]: each["zookeeper"] for each in self.status()}


def baseline(program):
    """The system that is QuorateZk with another build of coordd."""
    class Baseline(QuorateZk):
        name = "baseline"

        def coordd(self) -> str:
            return os.path.abspath(program)
    return Baseline


class Peer(System):
    """A system whose members are children of this process."""

    def __init__(self, binaries: str, scratch: str | None) -> None:
        super().__init__(binaries, scratch)
        self.children = {}
        self.ports = {}

    def home(self, member: int) -> str:
        path = os.path.join(self.directory, str(member))
        os.makedirs(path, exist_ok=True)
        return path

    def configure(self, member: int) -> None:
        """Writes the files that a member needs to start."""

    def spawn(self, member: int) -> None:
        with open(os.path.join(self.home(member), "log"), "ab") as log:
            # In a session of its own, like Quorate's members: Linux may share
            # out the CPU by session.
            self.children[member] = subprocess.Popen(
                self.argv(member), stdout=log, stderr=log,
                cwd=self.home(member), start_new_session=True)

    def choose_ports(self) -> None:
        """Each member gets one for clients, two for its peers, and two for
        relays to those."""
        ports = free_ports(5 * MEMBERS)
        self.ports = {member + 1: ports[member::MEMBERS]
                      for member in range(MEMBERS)}

    def start(self) -> None:
        self.choose_ports()
        for member in self.ports:
            self.configure(member)
            self.spawn(member)
        for member in self.ports:
            wait_until("%s: member %d serves" % (self.name, member),
                       lambda m=member: self.role(m))

    def pids(self):
        return {member: child.pid for member, child in self.children.items()
                if child.poll() is None}

    def leader(self) -> int:
        for member in self.pids():
            if self.role(member) == "leader":
                return member
        raise Failed("%s has no leader" % self.name)

    def endpoints(self) -> dict[int, str]:
        return {member: "127.0.0.1:%d" % ports[0]
                for member, ports in self.ports.items()}

    def kill(self, member):
        child = self.children[member]
        child.kill()
        child.wait()

    def restart(self, member: int) -> float:
        begin = time.monotonic()
        self.spawn(member)
        wait_until("%s: member %d serves" % (self.name, member),
                   lambda: self.role(member))
        return time.monotonic() - begin

    def stop(self):
        for child in self.children.values():
            if child.poll() is None:
                child.send_signal(signal.SIGCONT)
                child.kill()
            child.wait()


class ZooKeeper(Peer):
    name = "zookeeper"
    has_jit = True
    JAR = "/usr/share/java/zookeeper.jar"
    LOGGER = "/usr/share/java/slf4j-simple.jar"

    @staticmethod
    def missing(binaries):
        if shutil.which("java") and glob.glob(ZooKeeper.JAR):
            return missing_program(binaries, "peer_load")
        return "apt-get install libzookeeper-java default-jre-headless"

    def peer_ports(self, member: int, other: int) -> list[int]:
        """Where `member` finds the quorum and election ports of `other`."""
        return list(self.ports[other][1:3])

    def configure(self, member: int) -> None:
        # ZooKeeper's own defaults, and what has none.
        settings = ["tickTime=2000", "initLimit=10", "syncLimit=5",
                    "4lw.commands.whitelist=srvr",
                    "clientPortAddress=127.0.0.1",
                    "clientPort=%d" % self.ports[member][0]]
        for other in self.ports:
            settings.append("server.%d=127.0.0.1:%d:%d" % (
                other, *self.peer_ports(member, other)))
        configure_zookeeper(Path(self.home(member)), member, settings)

    def class_path(self) -> str:
        # The jars of another release go first; Debian's supply its libraries.
        jars = [os.environ.get("ZOOKEEPER_JARS", ""), self.JAR, self.LOGGER]
        return ":".join(filter(None, jars))

    def version(self) -> str:
        return "%s on %s" % (
            first_line("java", "-cp", self.class_path(),
                       "org.apache.zookeeper.version.VersionInfoMain"),
            first_line("java", "--version"))

    def argv(self, member: int) -> list[str]:
        return ["java", "-Xmx2g", "-Dzookeeper.jmx.log4j.disable=true",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp",
                self.class_path(),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                self.home(member) + "/zoo.cfg"]

    def role(self, member):
        return mode_of(self.endpoints()[member])


class Etcd(Peer):
    name = "etcd"
    protocol = "etcd"

    @staticmethod
    def missing(binaries):
        if shutil.which("etcd"):
            return missing_program(binaries, "peer_load")
        return "apt-get install etcd-server"

    def version(self) -> str:
        return first_line("etcd", "--version")

    def argv(self, member):
        clients, peers = ("http://127.0.0.1:%d" % port
                          for port in self.ports[member][:2])
        cluster = ",".join("m%d=http://127.0.0.1:%d" % (other, ports[1])
                           for other, ports in self.ports.items())
        return ["etcd", "--name", "m%d" % member, "--data-dir",
                self.home(member) + "/data", "--listen-client-urls", clients,
                "--advertise-client-urls", clients, "--listen-peer-urls",
                peers, "--initial-advertise-peer-urls", peers,
                "--initial-cluster", cluster, "--log-level", "error",
                "--quota-backend-bytes", str(8 << 30)]

    def role(self, member):
        try:
            status = post(self.ports[member][0], "/v3/maintenance/status")
        except (OSError, ValueError):
            return None
        if status.get("leader", "0") == "0":
            return None
        is_leader = status["leader"] == status["header"]["member_id"]
        return "leader" if is_leader else "follower"


class Echo(Peer):
    """Three processes that answer at once: the ceiling for every server."""

    name = "echo"

    @staticmethod
    def missing(binaries):
        return missing_program(binaries, "peer_load")

    def argv(self, member):
        return [os.path.join(self.binaries, "peer_load"), "echo", "--listen",
                self.endpoints()[member], "--size", "100"]

    def role(self, member):
        with socket.socket() as link:
            error = link.connect_ex(("127.0.0.1", self.ports[member][0]))
        return None if error else "echo"


SYSTEMS = (QuorateZk, ZooKeeper, Echo, Quorate, Etcd)
