"""Starts Quorate's members or ZooKeeper's servers on the loopback device."""

import base64
import hashlib
import json
import os
import random
import re
import socket
import subprocess
import time
from collections.abc import Callable, Sequence
from pathlib import Path

# Sandboxes share /tmp but reuse process ids. Two JVMs would then claim one
# file for their performance data, and one would warn on its standard output.
JAVA = ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData"]
JARS = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-nop.jar"
SERVER_JARS = JARS.replace("slf4j-nop", "slf4j-simple")
TIMEOUT_S = 120
SASL_USER = "alice"
SASL_PASSWORD = "wonderland"
SUPER_LOGIN = "super:secret"
SUPER_DIGEST = "super:" + base64.b64encode(
    hashlib.sha1(SUPER_LOGIN.encode()).digest()).decode()


def wait_until(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"timed out waiting until {what}")
        time.sleep(0.05)


def mode_of(address: str) -> str | None:
    """Returns a mode such as "leader", or None if nothing serves there."""
    host, port = address.split(":")
    try:
        with socket.create_connection((host, int(port)), 5) as connection:
            connection.sendall(b"srvr")
            found = re.search(r"Mode: (\S+)", connection.makefile().read())
    except OSError:
        return None
    return found[1] if found else None


def serves(address: str) -> bool:
    return mode_of(address) is not None


def configure_zookeeper(home: Path, number: int,
                        settings: Sequence[str]) -> None:
    """Writes zoo.cfg and myid for one server."""
    (home / "data").mkdir(parents=True)
    (home / "data/myid").write_text(str(number))
    (home / "zoo.cfg").write_text("\n".join([
        f"dataDir={home}/data", "maxClientCnxns=0", "admin.enableServer=false",
        *settings, ""]))


# A port that was handed out still looks free until its server has started.
_handed_out: set[int] = set()


def free_ports(count: int) -> list[int]:
    """Returns ports below the range that outgoing connections use."""
    ports: set[int] = set()
    while len(ports) < count:
        port = random.randrange(10000, 15000)
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) != 0:
                ports.add(port)
        ports -= _handed_out
    _handed_out.update(ports)
    return list(ports)


class Servers:
    """What the tests need of either kind of ensemble."""

    addresses: list[str]

    @property
    def hosts(self) -> str:
        return ",".join(self.addresses)

    def await_serving(self) -> None:
        wait_until(lambda: all(map(serves, self.addresses)),
                   f"{self.hosts} serve")


class Quorate(Servers):
    """A local cluster of `quorate cluster up`."""

    def __init__(self, quorate: str, coordd: str, directory: Path) -> None:
        directory.mkdir()
        self.users = directory / "users"
        self.users.write_text(f"{SASL_USER}:{SASL_PASSWORD}\n")
        self.command = ["env", f"QUORATE_DIR={directory / 'cluster'}",
                        f"QUORATE_COORDD={os.path.abspath(coordd)}",
                        os.path.abspath(quorate)]

    def run(self, *arguments: str) -> str:
        return subprocess.run([*self.command, *arguments], check=True,
                              stdout=subprocess.PIPE, text=True).stdout

    def create(self, *arguments: str) -> None:
        flags = ["--segment-bytes=4194304",
                 f"--zookeeper-super-digest={SUPER_DIGEST}",
                 f"--zookeeper-sasl-users={self.users}",
                 "--limit=stabilisation_ms=1000",
                 "--limit=promotion_distance_ms=1000"]
        self.run("cluster", "up", *arguments,
                 *(f"--coordd-flag={flag}" for flag in flags))
        self.addresses = self.run(
            "cluster", "connect-string").strip().split(",")
        self.await_serving()

    def member_at(self, address: str) -> str:
        rows = self.run("cluster", "status", "--json").splitlines()
        return next(str(row["id"]) for row in map(json.loads, rows)
                    if row["zookeeper"] == address)

    def kill(self, address: str) -> None:
        self.run("cluster", "kill", self.member_at(address))

    def restart(self, address: str) -> None:
        self.run("cluster", "restart", self.member_at(address))

    def stop(self) -> None:
        self.run("cluster", "down")


class ZooKeeper(Servers):
    """Real servers. Number N keeps its files in N/data and N/logs."""

    def __init__(self, directory: Path, size: int) -> None:
        self.directory = directory
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.properties: Sequence[str] = ()
        ports = free_ports(3 * size)
        self.addresses = [f"127.0.0.1:{port}" for port in ports[:size]]
        members = [
            f"server.{i + 1}=127.0.0.1:{ports[size + i]}:{ports[2 * size + i]}"
            f";{address}" for i, address in enumerate(self.addresses)]
        for number in range(1, size + 1):
            home = directory / str(number)
            configure_zookeeper(home, number, [
                f"dataLogDir={home}/logs",
                "tickTime=1000", "initLimit=20", "syncLimit=20",
                "maxSessionTimeout=120000", "standaloneEnabled=false",
                "forceSync=no", "preAllocSize=256",
                "authProvider.1=org.apache.zookeeper.server.auth."
                "SASLAuthenticationProvider", *members])
        (directory / "jaas.conf").write_text(
            "Server { org.apache.zookeeper.server.auth.DigestLoginModule "
            f'required user_{SASL_USER}="{SASL_PASSWORD}"; }};')

    def start(self, *properties: str) -> None:
        """Starts all servers, with -Dzookeeper.PROPERTY for each property."""
        self.properties = properties
        for address in self.addresses:
            self.restart(address)
        self.await_serving()

    def restart(self, address: str) -> None:
        home = self.directory / str(self.addresses.index(address) + 1)
        properties = [
            *self.properties, "extendedTypesEnabled=true",
            f"DigestAuthenticationProvider.superDigest={SUPER_DIGEST}"]
        self.processes[address] = subprocess.Popen([
            *JAVA, "-cp", SERVER_JARS, "-Dfile.encoding=UTF-8",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
            f"-Djava.security.auth.login.config={self.directory}/jaas.conf",
            *(f"-Dzookeeper.{value}" for value in properties),
            "org.apache.zookeeper.server.quorum.QuorumPeerMain",
            str(home / "zoo.cfg")])

    def kill(self, address: str) -> None:
        process = self.processes.pop(address)
        process.kill()
        process.wait()

    def stop(self) -> None:
        for address in list(self.processes):
            self.kill(address)
