"""What tests/bench/compare measures. A work is a function of a started system
and the sizes; it returns measures by name. It may be told to skip a system."""

import collections
import signal
import statistics
import threading
import time
from typing import Any, Callable

from compare_catch_up import catch_up
from compare_report import above
from compare_systems import MEMBERS, Failed, LeftOut, Quorate, System, \
    most_connections, wait_until

# `snapshot_pairs`: loads with snapshots, each after one without.
# `jit_seconds`: the shortest warm-up of a JVM.
# `fixed_rate`: writes a second for writes_fixed_rate(), once it is known.
Sizes = collections.namedtuple(
    "Sizes", "seconds gap_seconds pause_seconds snapshot_pairs znodes "
    "watchers idle many_sessions jit_seconds fixed_rate",
    defaults=(10_000, 60, None))
QUICK = Sizes(seconds=3, gap_seconds=8, pause_seconds=20, snapshot_pairs=1,
              znodes=20_000, watchers=200, idle=500, many_sessions=500,
              jit_seconds=0)
NORMAL = Sizes(seconds=10, gap_seconds=15, pause_seconds=40, snapshot_pairs=5,
               znodes=100_000, watchers=2_000, idle=2_000)
FULL = Sizes(seconds=15, gap_seconds=20, pause_seconds=60, snapshot_pairs=9,
             znodes=1_000_000, watchers=100_000, idle=10_000)
# A session of the load generator pings three times in its timeout of 10 s.
PING_INTERVAL_S = 10 / 3
# Of each load of a pair: too short for a member to be due to take a snapshot by
# itself if it has just taken one.
SNAPSHOT_LOAD_S = 6
MAX_WARM_UP_LOADS = 40
# Most that a member takes: it allows 1,000 streams on a connection.
SESSIONS_PER_CONNECTION = 900


def flags(seconds: float, **options: object) -> list[str]:
    options.setdefault("warm_up", "%dms" % min(1000, seconds * 125))
    words = ["--duration", "%dms" % (seconds * 1000)]
    for name, value in options.items():
        words += ["--" + name.replace("_", "-"), str(value)]
    return words


def cpu_ms_per_1000(result):
    """Of all members; None if it is not known of each."""
    each = [process["cpu_seconds_per_1000"] for process in result["processes"]]
    return sum(each) * 1000 if each and None not in each else None


def loaded(system, result, **measures):
    """Adds what tells how far the load generator itself was the limit."""
    measures["load_generator_cores"] = (
        result["own"]["cpu_seconds"] / result["seconds"])
    measures["errors"] = result["errors"]
    return measures


def throughput(op, outstanding, *words, size=100):
    def work(system, sizes):
        result = system.load(*flags(sizes.seconds, op=op, sessions=64,
                                    outstanding=outstanding, size=size), *words)
        return loaded(system, result, rate=result["requests_per_second"],
                      p99_ms=result["latency_us"]["p99"] / 1000,
                      cpu_ms=cpu_ms_per_1000(result))
    return work


def half_of_zookeepers_maximum(summary):
    """In writes a second; None if ZooKeeper's writes were not measured."""
    rates = [summary[measure]["zookeeper"]["median"]
             for measure in ("writes_64x1.rate", "writes_64x4.rate")
             if "zookeeper" in summary.get(measure, {})]
    return round(max(rates) / 2) if rates else None


def writes_fixed_rate(system, sizes):
    """Latency counts from the moment at which a write was due."""
    if not sizes.fixed_rate:
        raise LeftOut("the rate is not known: measure writes_64x4 on "
                      "zookeeper, too, or give --rate")
    result = system.load(*flags(sizes.seconds, op="set", sessions=64,
                                outstanding=4, size=100, rate=sizes.fixed_rate))
    p99_ms = result["latency_us"]["p99"] / 1000
    # Writes that were never sent would have been among the slowest.
    fell_behind = result["unsent"] > result["requests"] / 100
    return loaded(system, result, asked_rate=sizes.fixed_rate,
                  rate=result["requests_per_second"],
                  p99_ms=above(p99_ms) if fell_behind else p99_ms)


def one_write(system, sizes):
    # Who leads is chance, and a follower's client has a longer way.
    result = system.load_leader(*flags(sizes.seconds, op="set", sessions=1,
                                       outstanding=1, size=100))
    return loaded(system, result, rate=result["requests_per_second"],
                  p50_ms=result["latency_us"]["p50"] / 1000)


class Background:
    """A load that runs beside what is done to the members."""

    def __init__(self, load, *words):
        self.result = None
        self.error = None
        self.began = time.monotonic()
        self.ended = None
        self.thread = threading.Thread(target=self.run, args=(load, words))
        self.thread.start()

    def run(self, load, words):
        try:
            self.result = load(*words)
        except Failed as error:
            self.error = error
        self.ended = time.monotonic()

    def end(self):
        self.thread.join()
        if self.error:
            raise self.error
        return self.result


def gap_or_bound(gap_ms: float, left_ms: float) -> float | dict[str, float]:
    """The longest gap of a load that went on for `left_ms` after its leader was
    disturbed. If that is all of the rest, only a lower bound is known."""
    # The last answers may come a little later than the disturbance.
    return above(gap_ms) if gap_ms >= left_ms - 500 else gap_ms


def write_gap(system, seconds, disturb, mend):
    """Longest time in which no write of any session succeeded, in ms."""
    warm_up = 2
    load = Background(system.load, *flags(seconds, op="set", sessions=16,
                                          outstanding=1, size=100,
                                          warm_up="%ds" % warm_up))
    time.sleep(4)
    leader = system.leader()
    disturb(leader)
    left = load.began + warm_up + seconds - time.monotonic()
    # Until nothing is measured any more. Then a paused leader must go on, or
    # the load generator waits for its answers.
    time.sleep(seconds)
    mend(leader)
    return {"gap_ms": gap_or_bound(load.end()["longest_gap_ms"], left * 1000)}


def kill_leader(system, sizes):
    return write_gap(system, sizes.gap_seconds, system.kill, system.restart)


def failover(system, sizes):
    """The longest write gap of one client of the leader, which is killed. The
    client has to find another member."""
    leader = system.leader()
    endpoints = system.endpoints()
    leader_first = [endpoints.pop(leader), *endpoints.values()]
    seconds = 1 + max(sizes.seconds, 3)
    load = Background(lambda *words: system.load_at(leader_first, *words),
                      *flags(seconds, op="set", sessions=1, outstanding=1,
                             size=100, keys=1, warm_up=0))
    time.sleep(1)
    system.kill(leader)
    left = load.began + seconds - time.monotonic()
    try:
        result = load.end()
    finally:
        system.restart(leader)
    if not result["reconnects"]:
        raise Failed("the client was not connected to the killed leader")
    return {"gap_ms": gap_or_bound(result["longest_gap_ms"], left * 1000)}


def pause_leader(system, sizes):
    return write_gap(system, sizes.pause_seconds,
                     lambda member: system.signal(member, signal.SIGSTOP),
                     lambda member: system.signal(member, signal.SIGCONT))


def herd(system: System, sizes: Sizes) -> dict[str, float]:
    """A thousand sessions read one znode of 900 kB, beside a small reader."""
    # The first replies fill the buffers of a thousand sockets.
    warm_up = "3s"
    reader = Background(system.load, *flags(
        sizes.seconds, op="get-local", sessions=1, outstanding=1, keys=1,
        warm_up=warm_up))
    result = system.load(*flags(sizes.seconds, op="get-local", sessions=1000,
                                outstanding=1, keys=1, size=900_000,
                                root="/herd", warm_up=warm_up))
    return {"rate": result["requests_per_second"],
            "lost_connections": result["reconnects"],
            "reader_max_ms": reader.end()["latency_us"]["max"] / 1000}


def large_writes(size: int) -> Callable[[System, Sizes], dict[str, float]]:
    """Fifteen sessions at one follower each set a znode of their own."""
    def work(system: System, sizes: Sizes) -> dict[str, float]:
        followers = system.endpoints()
        del followers[system.leader()]
        result = system.load_at([*followers.values()][:1], *flags(
            sizes.seconds, op="set", sessions=15, outstanding=1, keys=15,
            size=size, root="/large"))
        return {"rate": result["requests_per_second"]}
    return work


def after_burst(system: System, sizes: Sizes) -> dict[str, float]:
    """Lone writes that follow a burst of writes, beside a steady reader."""
    reader = Background(system.load_leader, *flags(
        sizes.seconds + 2, op="get-local", sessions=1, outstanding=1, keys=1))
    system.load_leader(*flags(0.5, op="set", sessions=64, outstanding=4))
    measures: dict[str, float] = one_write(system, sizes)
    reader.end()
    return measures


def steady_leader(system: Quorate, sizes: Sizes) -> dict[str, float]:
    """Counts the elections under a full load; try it with --seconds 3600."""
    def epoch() -> int:
        return max(each.get("epoch", 0) for each in system.ask("status"))
    before = epoch()
    WORKS["writes_64x4"](system, sizes)
    return {"elections": epoch() - before}


def membership(system: Quorate, sizes: Sizes) -> dict[str, float]:
    """The longest write gap while the voters grow to five and shrink back."""
    gaps = []
    for command in (("grow", "5"), ("shrink", "3")):
        change = Background(system.ask, "cluster", *command)
        while change.ended is None:
            gaps.append(system.load(*flags(
                sizes.seconds, op="set", sessions=MEMBERS, outstanding=1,
                keys=1, warm_up=0))["longest_gap_ms"])
        change.end()
    return {"gap_ms": max(gaps)}


def fill(system: System, znodes: int) -> None:
    """Leaves so many znodes of 100 bytes behind."""
    each = 100_000
    for first in range(0, znodes, each):
        root = [] if system.name == "quorate" else [
            "--root", "/fill-%d" % first]
        system.load(*flags(0.01, op="idle", sessions=16, outstanding=16,
                           size=100, keys=min(each, znodes - first)), *root)


def memory(system, sizes):
    before = system.resident()
    fill(system, sizes.znodes)
    each = (system.resident() - before) / len(system.pids()) / sizes.znodes
    return {"bytes_per_znode": each}


def restart(system, sizes):
    """Of a follower that was killed, with the znodes that memory() has made."""
    leader = system.leader()
    member = [other for other in system.pids() if other != leader][0]
    system.kill(member)
    return {"seconds": system.restart(member)}


def catching_up(
        round_trip_ms: int) -> Callable[[System, Sizes], dict[str, float]]:
    """Of an empty member, with 60 MB in znodes of 100 kB."""
    return lambda system, _: {"seconds": catch_up(system, round_trip_ms, 600)}


def take_snapshot(system, member):
    """Returns how many seconds that took."""
    def taken():
        try:
            system.ask("snapshot", "take", "--from", member["address"])
        except Failed as error:
            # It is taking one by itself, and refuses another meanwhile.
            if "a snapshot is under way" not in str(error):
                raise
            time.sleep(0.2)
            return False
        return True
    return wait_until("quorate: member %d takes a snapshot" % member["id"],
                      taken)


def probed_load(system, meanwhile):
    """Does `meanwhile`, which is given the load, under a full load and a probe:
    one more session with one write at a time. Returns the results of both."""
    # The probe has a single key, as it makes them one by one, too.
    loads = [Background(system.load, *flags(SNAPSHOT_LOAD_S, op="set", size=100,
                                            sessions=sessions, keys=keys,
                                            outstanding=outstanding))
             for sessions, outstanding, keys in ((64, 4, 1000), (1, 1, 1))]
    try:
        meanwhile(loads[0])
    finally:
        for load in loads:
            load.thread.join()
    return [load.end() for load in loads]


def lower_quartile(values):
    """A quarter of them is not above it."""
    return sorted(values)[(len(values) - 1) // 4]


def snapshot(system, sizes):
    """How long members that take snapshots hold up writes; quorate alone has a
    command for it.

    Two things tell. While commits stand still, no write of any session is done:
    the gap. A member may also hold up its own clients alone, which the probe
    sees. But a full load holds writes up at any time, so what counts is how much
    longer that is than without snapshots. And a disk has bad moments of its own,
    which only some of the loads meet, while all of them meet the snapshots: so
    lower quartiles are compared."""
    members = system.status()
    took = [take_snapshot(system, member) for member in members]

    def snapshots(load):
        """One member after the other, as long as the load goes on."""
        while load.ended is None:
            took.extend(take_snapshot(system, member) for member in members)

    quiet, busy = [], []
    for _ in range(sizes.snapshot_pairs):
        quiet.append(probed_load(system, lambda load: None))
        busy.append(probed_load(system, snapshots))

    def typical(pairs):
        return (lower_quartile([load["longest_gap_ms"] for load, _ in pairs]),
                lower_quartile([probe["latency_us"]["max"] / 1000
                                for _, probe in pairs]))
    (quiet_gap, quiet_longest), (gap, longest) = typical(quiet), typical(busy)
    return {"gap_grew_ms": max(0, gap - quiet_gap),
            "held_up_ms": max(0, longest - quiet_longest),
            "gap_ms": gap, "quiet_gap_ms": quiet_gap,
            "longest_write_ms": longest,
            "quiet_longest_write_ms": quiet_longest,
            "took_s": statistics.median(took)}


def check_all_told(result: Any) -> None:
    """Raises Failed unless every watcher was told of every change."""
    if result["errors"] or result["reconnects"]:
        raise Failed("%d sessions broke, and there were errors: %s" % (
            result["reconnects"], result["errors_by_kind"]))
    if "round_us" not in result:
        raise Failed("no change reached all watchers")
    # An event that is missing is an error only after 10 s, which the load may
    # not last. But then its last change takes far longer than the others: the
    # end, and the warm-up's, may each cut off one that is on its way.
    rounds = result["round_us"]
    left = result["seconds"] - rounds["count"] * rounds["mean"] / 1e6
    if left > 1 + 3 * rounds["max"] / 1e6:
        raise Failed("not all watchers were told of the last change within "
                     "%.1f s" % left)


def fan_out(system, sizes):
    """One change after the other of a znode that all sessions watch."""
    shared = []
    if sizes.watchers > most_connections():
        if system.name != "quorate":
            raise LeftOut("each of %d sessions needs a connection, and this "
                          "machine allows %d" % (sizes.watchers,
                                                 most_connections()))
        shared = ["--sessions-per-connection", str(SESSIONS_PER_CONNECTION)]
    words = {"op": "watch-fanout", "keys": 1, "outstanding": 1}
    # The same write with a single watcher at each member.
    alone = system.load(*flags(sizes.seconds, sessions=MEMBERS, **words))
    # With many watchers a change takes seconds, and several are wanted.
    seconds = sizes.seconds + sizes.watchers / 5_000
    result = system.load(*flags(seconds, sessions=sizes.watchers, **words),
                         *shared)
    check_all_told(result)
    write_ms, alone_ms = (each["write_us"]["p50"] / 1000
                          for each in (result, alone))
    return {"all_told_ms": result["round_us"]["p50"] / 1000,
            "changes": result["round_us"]["count"], "write_p50_ms": write_ms,
            "alone_p50_ms": alone_ms,
            "held_up_ms": max(0, write_ms - alone_ms)}


def idle(system, sizes):
    leader = system.leader()
    result = system.load(*flags(sizes.seconds + 2, op="idle", keys=1,
                                sessions=sizes.idle, outstanding=1))
    for process in result["processes"]:
        if process["name"] == "member %d" % leader:
            return {"leader_cores": process["cpu_seconds"] / result["seconds"]}
    raise Failed("the leader's CPU time is not known")


def hold(system: System, sessions: int, pings: int) -> Any:
    """Keeps sessions open, and measures while each sends so many pings."""
    result = system.load(*flags(pings * PING_INTERVAL_S, op="idle", keys=1,
                                sessions=sessions, outstanding=1, warm_up="1s"))
    if result["reconnects"]:
        raise Failed("%d connections broke" % result["reconnects"])
    return result


def idle_sessions(system, sizes):
    """CPU and resident memory, as means of the members."""
    if sizes.many_sessions > most_connections():
        raise LeftOut("it needs %d connections, and this machine allows %d: "
                      "raise ulimit -n" % (sizes.many_sessions,
                                           most_connections()))
    result = hold(system, sizes.many_sessions, pings=2)
    cpu, resident = (statistics.mean(each[key] for each in result["processes"])
                     for key in ("cpu_seconds", "rss_bytes"))
    return {"sessions": sizes.many_sessions,
            "cpu_percent": 100 * cpu / result["seconds"],
            "memory_mib": resident / 2**20}


def is_level(rates):
    """Whether the last two rates are at most 5 % above the two before them."""
    return len(rates) >= 4 and sum(rates[-2:]) <= 1.05 * sum(rates[-4:-2])


def warm_up_works(system, works):
    """One work for each kind of request that `works` send."""
    kinds = [] if system.name == "echo" else ["writes_64x4"]
    if "multi_64x1" in works:
        kinds.append("multi_64x1")
    if any(name.startswith("reads") for name in works):
        kinds.append("reads_local")
    return kinds


def warm_up(system, sizes, works):
    """Loads a system until its rates stop rising, so that a JVM is not measured
    while it compiles. A JVM's rate rises in steps, so it has a minimum."""
    short = sizes._replace(seconds=max(1, sizes.seconds / 2))
    least_s = sizes.jit_seconds if system.has_jit else 0
    for name in warm_up_works(system, works):
        least = least_s / short.seconds
        rates = []
        while len(rates) < least or not is_level(rates):
            if len(rates) >= least + MAX_WARM_UP_LOADS:
                raise Failed("the rate of %s is still rising after %d loads" %
                             (name, len(rates)))
            rates.append(WORKS[name](system, short)["rate"])
        # Most of the code is compiled after the first kind.
        least_s = min(least_s, 10)


def warm_again(system, sizes):
    """Before each turn, as other systems have used the caches since."""
    WORKS["writes_64x4"](system, sizes._replace(seconds=1))


def applies(work, system, is_table):
    """Whether a work makes sense on a system. To save time, the table has the
    other protocols only in its main rows."""
    if system.name == "echo":
        return work in ("reads_local", "reads_64x1")
    if work in ("snapshot", "steady_leader", "membership"):
        return system.name == "quorate"
    if system.protocol == "zookeeper":
        return True
    if is_table:
        return work in ("writes_64x4", "writes_64x1", "reads_local",
                        "one_write", "failover")
    if work in ("fan_out", "idle", "idle_sessions"):
        return system.protocol == "grpc"
    return work not in ("multi_64x1", "herd", "writes_100k", "writes_1m",
                        "catch_up_0ms", "catch_up_60ms")


# On one warmed ensemble of each system. All rounds of a stage come before the
# next stage, which needs their results or disturbs the ensemble more.
WARM_STAGES = (
    ("one_write", "writes_64x4", "writes_64x1", "writes_64x16",
     "writes_1k_64x4", "reads_local", "reads_64x1", "reads_linearizable",
     "multi_64x1"),
    ("writes_fixed_rate",),
    ("after_burst", "herd", "fan_out", "idle", "steady_leader"),
    ("failover", "kill_leader", "pause_leader"),
    ("writes_100k", "writes_1m"),
)
# A load leaves traces in memory, most of all in a JVM's. So these get an
# ensemble that has had no other load,
UNLOADED = ("idle_sessions", "catch_up_0ms", "catch_up_60ms")
# and these a new one in each round.
FRESH = ("memory", "restart", "snapshot", "membership")
WORKS = {
    "one_write": one_write,
    "writes_64x4": throughput("set", 4),
    "writes_64x1": throughput("set", 1),
    "writes_64x16": throughput("set", 16),
    "writes_1k_64x4": throughput("set", 4, size=1024),
    "writes_100k": large_writes(100_000),
    "writes_1m": large_writes(1_000_000),
    "reads_local": throughput("get-local", 4),
    "reads_64x1": throughput("get-local", 1),
    "reads_linearizable": throughput("get-linearizable", 4),
    # A session cannot ping while it deletes what it has created.
    "multi_64x1": throughput("multi", 1, "--multi-creates",
                             "--session-timeout", "30s"),
    "writes_fixed_rate": writes_fixed_rate,
    "after_burst": after_burst,
    "herd": herd,
    "steady_leader": steady_leader,
    "membership": membership,
    "fan_out": fan_out,
    "idle": idle,
    "idle_sessions": idle_sessions,
    "memory": memory,
    "snapshot": snapshot,
    "restart": restart,
    "catch_up_0ms": catching_up(0),
    "catch_up_60ms": catching_up(60),
    "failover": failover,
    "kill_leader": kill_leader,
    "pause_leader": pause_leader,
}
