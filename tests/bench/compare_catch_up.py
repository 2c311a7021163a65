"""Measures how long an empty third member takes to serve a tree of large
znodes, when the links between the members have a given round trip."""

import contextlib
import os
import queue
import socket
import threading
import time

from compare_systems import MEMBERS, Failed, Quorate, System, ZooKeeper, \
    free_ports, wait_until

HOST = "127.0.0.1"
ZNODE_BYTES = 100_000
# Like TCP, the relay keeps at most 4 MiB in flight.
PIECE_BYTES = 128 << 10
PIECES_IN_FLIGHT = 32


class Relay:
    """Passes connections on to a port, with a delay in each direction."""

    def __init__(self, port: int, delay_s: float) -> None:
        self.target, self.delay_s = port, delay_s
        self.carried_bytes = 0
        self.listener = socket.create_server((HOST, 0))
        self.port: int = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def close(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self) -> None:
        while True:
            try:
                near = self.listener.accept()[0]
            except OSError:
                return
            threading.Thread(target=self.serve, args=(near,),
                             daemon=True).start()

    def connect(self) -> socket.socket:
        """The near side is connected already, so it would not try again when a
        new ZooKeeper leader does not listen yet."""
        for _ in range(50):
            with contextlib.suppress(ConnectionRefusedError):
                return socket.create_connection((HOST, self.target))
            time.sleep(0.02)
        raise ConnectionRefusedError

    def serve(self, near: socket.socket) -> None:
        with near, contextlib.suppress(OSError), self.connect() as far:
            back = threading.Thread(target=self.carry, args=(far, near),
                                    daemon=True)
            back.start()
            self.carry(near, far)
            back.join()

    def carry(self, source: socket.socket, sink: socket.socket) -> None:
        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        pieces: queue.Queue[tuple[float, bytes]] = queue.Queue(PIECES_IN_FLIGHT)

        def deliver() -> None:
            for due, piece in iter(pieces.get, (0, b"")):
                time.sleep(max(0, due - time.monotonic()))
                with contextlib.suppress(OSError):
                    sink.sendall(piece)
            with contextlib.suppress(OSError):
                sink.shutdown(socket.SHUT_WR)

        delivery = threading.Thread(target=deliver, daemon=True)
        delivery.start()
        with contextlib.suppress(OSError):
            while piece := source.recv(PIECE_BYTES):
                self.carried_bytes += len(piece)
                pieces.put((time.monotonic() + self.delay_s, piece))
        pieces.put((0, b""))
        delivery.join()


class DistantZooKeeper(ZooKeeper):
    """The members reach each other's ports at `public_ports`."""

    public_ports: dict[int, list[int]]

    def peer_ports(self, member: int, other: int) -> list[int]:
        if other == member:
            return super().peer_ports(member, other)
        return self.public_ports[other]


class DistantQuorate(DistantZooKeeper):
    """Answers `srvr` as ZooKeeper does. The last member joins the others."""

    name = "quorate-zk"
    coordd: str

    def configure(self, member: int) -> None:
        """It has only flags."""

    def argv(self, member: int) -> list[str]:
        def address(other: int) -> str:
            return f"{HOST}:{self.public_ports[other][0]}"
        founders = range(1, MEMBERS)
        order = (["--founders", ",".join(f"{each}={address(each)}"
                                         for each in founders)]
                 if member in founders else
                 ["--join", ",".join(map(address, founders))])
        return [self.coordd, "--dir", os.path.join(self.home(member), "data"),
                "--id", str(member), "--advertise", address(member),
                "--listen", f"{HOST}:{self.ports[member][1]}",
                "--zookeeper-listen", self.endpoints()[member], *order]


def catch_up(like: System, round_trip_ms: int, znodes: int) -> float:
    """Returns the seconds from the start of the member until it serves, in a
    new ensemble of the same system as `like`."""
    system: DistantZooKeeper
    if isinstance(like, Quorate):
        system = DistantQuorate(like.binaries, like.directory)
        system.coordd = like.coordd()
    else:
        system = DistantZooKeeper(like.binaries, like.directory)
    relays: list[Relay] = []
    with contextlib.ExitStack() as stack:
        def public(port: int) -> int:
            if not round_trip_ms:
                return port
            relays.append(Relay(port, round_trip_ms / 2000))
            stack.callback(relays[-1].close)
            return relays[-1].port

        stack.callback(system.remove)
        ports = free_ports(3 * MEMBERS)
        system.ports = {member + 1: ports[member::MEMBERS]
                        for member in range(MEMBERS)}
        system.public_ports = {member: [public(port) for port in own[1:]]
                               for member, own in system.ports.items()}
        for member in system.ports:
            system.configure(member)
        for member in range(1, MEMBERS):
            system.spawn(member)
        wait_until(f"{system.name}: the first members serve",
                   lambda: all(map(system.role, range(1, MEMBERS))))
        system.load_leader("--op", "idle", "--duration", "10ms", "--sessions",
                           "4", "--outstanding", "8", "--keys", str(znodes),
                           "--size", str(ZNODE_BYTES))
        before = sum(relay.carried_bytes for relay in relays)
        seconds = system.restart(MEMBERS)
        carried = sum(relay.carried_bytes for relay in relays) - before
    if relays and carried < 0.9 * znodes * ZNODE_BYTES:
        raise Failed(f"the member served after only {carried} bytes had passed "
                     "the relays")
    return seconds
