"""What tests/bench/compare measures under a condition, and its table."""

import concurrent.futures
import signal
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from compare_conditions import Condition, DistantZooKeeper
from compare_report import Check, Target
from compare_systems import wait_until
from compare_works import Sizes, flags, gap_or_bound

Work = Callable[[DistantZooKeeper, Sizes], dict[str, Any]]
Fault = Callable[[DistantZooKeeper, int], None]

LEADER, FOLLOWER, ALL = slice(1), slice(1, 2), slice(None)
FAULT_S = 5


def leader_first(system: DistantZooKeeper) -> list[int]:
    wait_until(f"{system.name}: all members serve",
               lambda: all(map(system.role, system.ports)))
    leader = system.leader()
    return sorted(system.ports, key=lambda member: member != leader)


def load(at: slice, sessions: int, **options: object) -> Work:
    def work(system: DistantZooKeeper, sizes: Sizes) -> dict[str, Any]:
        endpoints = [system.endpoints()[each] for each in leader_first(system)]
        defaults = {"op": "set", "outstanding": 1, "size": 100}
        result = system.load_at(endpoints[at], *flags(
            sizes.seconds, sessions=sessions, keys=sessions, warm_up="500ms",
            **(defaults | options)))
        return {"rate": result["requests_per_second"],
                "p50_ms": result["latency_us"]["p50"] / 1000}
    return work


def stall_disk(system: DistantZooKeeper, member: int) -> None:
    mark = Path(system.home(member), "stalled")
    mark.touch()
    time.sleep(FAULT_S)
    mark.unlink()


def freeze(system: DistantZooKeeper, member: int) -> None:
    system.children[member].send_signal(signal.SIGSTOP)
    time.sleep(FAULT_S)
    system.children[member].send_signal(signal.SIGCONT)


def grey(fault: Fault, victim: slice, client_at: slice) -> Work:
    """Measures the longest time in which one client cannot write."""
    def work(system: DistantZooKeeper, _: Sizes) -> dict[str, Any]:
        members = leader_first(system)
        order = dict.fromkeys(members[client_at] + members)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            client = pool.submit(
                system.load_at, [system.endpoints()[each] for each in order],
                *flags(FAULT_S + 2, op="set", sessions=1, outstanding=1, keys=1,
                       warm_up=0))
            time.sleep(1)
            fault(system, members[victim][0])
        return {"gap_ms": gap_or_bound(client.result()["longest_gap_ms"],
                                       1000 * (FAULT_S + 1))}
    return work


WORKS = {
    "write_leader": load(LEADER, 1),
    "steady_follower": load(FOLLOWER, 64, rate=500),
    "sync_follower": load(FOLLOWER, 16, op="get-linearizable", rate=100),
    "sync_leader": load(LEADER, 16, op="get-linearizable", rate=100),
    "writes_16x1": load(ALL, 16),
    "writes_64x16": load(ALL, 64, outstanding=16),
    "writes_100k": load(FOLLOWER, 16, size=100_000),
    "follower_disk": grey(stall_disk, FOLLOWER, client_at=FOLLOWER),
    "leader_disk": grey(stall_disk, LEADER, client_at=LEADER),
    "leader_frozen": grey(freeze, LEADER, client_at=FOLLOWER),
}

# Within 15 % of ZooKeeper counts as level.
AS_SHORT = Check("at most", 1.15, ("zookeeper", None))
AS_MANY = Check("at least", 0.85, ("zookeeper", None))
UNNOTICED = Check("at most", 200, None)
TABLE = [Target(what, of, [check], "quorate-zk") for what, of, check in (
    ("one write at the leader, p50, ms", "write_leader.p50_ms", AS_SHORT),
    ("500 writes/s at a follower, p50, ms", "steady_follower.p50_ms", AS_SHORT),
    ("sync and read at a follower, p50, ms", "sync_follower.p50_ms", AS_SHORT),
    # ZooKeeper's leader answers alone, and so is not linearizable.
    ("sync and read at the leader, p50, ms", "sync_leader.p50_ms", UNNOTICED),
    ("writes/s, 16 x 1", "writes_16x1.rate", AS_MANY),
    ("writes/s, 64 x 16", "writes_64x16.rate", AS_MANY),
    ("writes/s of 100 kB at a follower, 16 x 1", "writes_100k.rate", AS_MANY),
    ("gap, a follower's disk stalls, ms", "follower_disk.gap_ms", UNNOTICED),
    ("gap, the leader's disk stalls, ms", "leader_disk.gap_ms", UNNOTICED),
    ("gap, the leader is frozen, ms", "leader_frozen.gap_ms", AS_SHORT))]


def limits(condition: Condition) -> dict[str, dict[str, float]]:
    """Returns the best measures that the link and the disk allow, by work."""
    per_second = 1000 / condition.write_ms
    return {"write_leader": {"p50_ms": condition.write_ms},
            "steady_follower": {"p50_ms": condition.write_ms},
            "sync_follower": {"p50_ms": condition.round_trip_ms},
            "sync_leader": {"p50_ms": condition.round_trip_ms},
            "writes_16x1": {"rate": 16 * per_second},
            "writes_64x16": {"rate": 64 * 16 * per_second},
            "writes_100k": {"rate": 16 * per_second}}
