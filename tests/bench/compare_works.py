"""What tests/bench/compare measures. A work is a function of a started system
and the sizes; it returns measures by name. It may be told to skip a system."""

import collections
import signal
import statistics
import threading
import time

from compare_report import above
from compare_systems import MEMBERS, Failed, LeftOut, most_connections, \
    wait_until

# `snapshot_pairs`: loads with snapshots, each after one without.
Sizes = collections.namedtuple(
    "Sizes", "seconds gap_seconds pause_seconds snapshot_pairs znodes "
    "watchers idle")
QUICK = Sizes(seconds=3, gap_seconds=8, pause_seconds=20, snapshot_pairs=1,
              znodes=20_000, watchers=200, idle=500)
NORMAL = Sizes(seconds=10, gap_seconds=15, pause_seconds=40, snapshot_pairs=5,
               znodes=100_000, watchers=2_000, idle=2_000)
FULL = Sizes(seconds=15, gap_seconds=20, pause_seconds=60, snapshot_pairs=9,
             znodes=1_000_000, watchers=100_000, idle=10_000)
# Of each load of a pair: too short for a member to be due to take a snapshot by
# itself if it has just taken one.
SNAPSHOT_LOAD_S = 6
MAX_WARM_UP_LOADS = 40
# Most that a member takes: it allows 1,000 streams on a connection.
SESSIONS_PER_CONNECTION = 900


def flags(seconds, **options):
    words = ["--duration", "%gs" % seconds]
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


def writes(outstanding, size):
    def work(system, sizes):
        result = system.load(*flags(sizes.seconds, op="set", sessions=64,
                                    outstanding=outstanding, size=size))
        return loaded(system, result, rate=result["requests_per_second"],
                      p99_ms=result["latency_us"]["p99"] / 1000,
                      cpu_ms=cpu_ms_per_1000(result))
    return work


def one_write(system, sizes):
    # Who leads is chance, and a follower's client has a longer way.
    result = system.load_leader(*flags(sizes.seconds, op="set", sessions=1,
                                       outstanding=1, size=100))
    return loaded(system, result, rate=result["requests_per_second"],
                  p50_ms=result["latency_us"]["p50"] / 1000)


def reads(op):
    def work(system, sizes):
        result = system.load(*flags(sizes.seconds, op=op, sessions=64,
                                    outstanding=4, size=100))
        return loaded(system, result, rate=result["requests_per_second"],
                      p99_ms=result["latency_us"]["p99"] / 1000,
                      cpu_ms=cpu_ms_per_1000(result))
    return work


class Background:
    """A load that runs beside what is done to the members."""

    def __init__(self, system, *words):
        self.result = None
        self.error = None
        self.began = time.monotonic()
        self.ended = None
        self.thread = threading.Thread(target=self.run, args=(system, words))
        self.thread.start()

    def run(self, system, words):
        try:
            self.result = system.load(*words)
        except Failed as error:
            self.error = error
        self.ended = time.monotonic()

    def end(self):
        self.thread.join()
        if self.error:
            raise self.error
        return self.result


def gap_or_bound(gap_ms, left_ms):
    """The longest gap of a load that went on for `left_ms` after its leader was
    disturbed. If that is all of the rest, only a lower bound is known."""
    # The last answers may come a little later than the disturbance.
    return above(gap_ms) if gap_ms >= left_ms - 500 else gap_ms


def write_gap(system, seconds, disturb, mend):
    """Longest time in which no write of any session succeeded, in ms."""
    warm_up = 2
    load = Background(system, *flags(seconds, op="set", sessions=16,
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


def pause_leader(system, sizes):
    return write_gap(system, sizes.pause_seconds,
                     lambda member: system.signal(member, signal.SIGSTOP),
                     lambda member: system.signal(member, signal.SIGCONT))


def fill(system, znodes):
    """Leaves so many znodes of 100 bytes behind."""
    each = 100_000
    for first in range(0, znodes, each):
        root = [] if system.name == "quorate" else [
            "--root", "/fill-%d" % first]
        system.load(*flags(1, op="idle", sessions=16, outstanding=16, size=100,
                           keys=min(each, znodes - first)), *root)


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
    loads = [Background(system, *flags(SNAPSHOT_LOAD_S, op="set", size=100,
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
    if system.name != "quorate":
        return None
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


def check_all_told(result):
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
    if system.name == "etcd":
        return None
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
    if system.name == "etcd":
        return None
    leader = system.leader()
    result = system.load(*flags(sizes.seconds + 2, op="idle", keys=1,
                                sessions=sizes.idle, outstanding=1))
    for process in result["processes"]:
        if process["name"] == "member %d" % leader:
            return {"leader_cores": process["cpu_seconds"] / result["seconds"]}
    raise Failed("the leader's CPU time is not known")


def is_level(rates):
    """Whether the last two rates are at most 5 % above the two before them."""
    return len(rates) >= 4 and sum(rates[-2:]) <= 1.05 * sum(rates[-4:-2])


def warm_up(system, sizes):
    """Loads a system until its rates stop rising, so that a JVM is not measured
    while it compiles. A JVM's rate rises in steps, so it has a minimum."""
    for op, at_least in (("set", system.warm_up_loads), ("get-local", 0)):
        rates = []
        while len(rates) < at_least or not is_level(rates):
            if len(rates) == MAX_WARM_UP_LOADS:
                raise Failed("the rate of %s is still rising after %d loads" %
                             (op, len(rates)))
            result = system.load(*flags(sizes.seconds / 2, op=op, sessions=64,
                                        outstanding=4, size=100))
            rates.append(result["requests_per_second"])


# On each ensemble, in this order: what was measured before leaves traces, most
# of all in a JVM's memory.
ENSEMBLES = (
    ("one_write", "writes_64x4", "writes_64x16", "writes_1k_64x4",
     "reads_local", "reads_linearizable", "fan_out", "idle", "kill_leader",
     "pause_leader"),
    ("memory", "restart", "snapshot"),
)
WORKS = {
    "one_write": one_write,
    "writes_64x4": writes(4, 100),
    "writes_64x16": writes(16, 100),
    "writes_1k_64x4": writes(4, 1024),
    "reads_local": reads("get-local"),
    "reads_linearizable": reads("get-linearizable"),
    "fan_out": fan_out,
    "idle": idle,
    "memory": memory,
    "snapshot": snapshot,
    "restart": restart,
    "kill_leader": kill_leader,
    "pause_leader": pause_leader,
}
