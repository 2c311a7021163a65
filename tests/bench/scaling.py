#!/usr/bin/python3
"""Checks that cost grows no faster than the work, on Quorate's ZooKeeper port.

Measures time and memory for each watch, znode and connection, at one size and
at ten times that size, each on a fresh ensemble of three members. Prints the
medians of the rounds and their ratio, which should be at most 1.5. CPU time and
memory are those of all members together.

Run tools/build first. Ctrl-C leaves nothing running.
"""

import argparse
import collections
import os
import signal
import statistics
import sys
import time

sys.dont_write_bytecode = True

from compare_report import align, number  # noqa: E402
from compare_systems import Failed, QuorateZk  # noqa: E402
from compare_works import check_all_told, fill, flags, hold  # noqa: E402

MAX_RATIO = 1.5
WATCHES_PER_SESSION = 100

Costs = dict[str, float]


def watches(system: QuorateZk, count: int) -> Costs:
    """Each session watches the same znodes, and one txn changes them all."""
    sessions = count // WATCHES_PER_SESSION
    shape = {"op": "watch-fanout", "keys": WATCHES_PER_SESSION, "size": 100,
             "sessions": sessions, "outstanding": 1}

    def resident(*words: str) -> int:
        # Few changes, so that the log does not count as memory of watches.
        result = system.load(*flags(1, rate=1, warm_up=0, **shape), *words)
        return sum(each["rss_bytes"] for each in result["processes"])

    with_one_watch_each = resident()
    grown = resident("--watch-all-keys") - with_one_watch_each
    result = system.load(*flags(3, **shape), "--watch-all-keys")
    check_all_told(result)
    cpu = sum(each["cpu_seconds"] for each in result["processes"])
    events = result["requests"] * WATCHES_PER_SESSION
    return {"time to notify, us": result["round_us"]["p50"] / count,
            "CPU to notify, us": cpu * 1e6 / events,
            "memory, bytes": grown / (count - sessions)}


def znodes(system: QuorateZk, count: int) -> Costs:
    memory, cpu = system.resident(), system.cpu_seconds()
    begin = time.monotonic()
    fill(system, count)
    return {"time to create, us": (time.monotonic() - begin) * 1e6 / count,
            "CPU to create, us": (system.cpu_seconds() - cpu) * 1e6 / count,
            "memory, bytes": (system.resident() - memory) / count}


def connections(system: QuorateZk, count: int) -> Costs:
    memory, cpu = system.resident(), system.cpu_seconds()
    members = hold(system, count, pings=1)["processes"]
    cpu = system.cpu_seconds() - cpu
    grown = sum(each["rss_bytes"] for each in members) - memory
    return {"CPU to open, hold and close, us": cpu * 1e6 / count,
            "memory, bytes": grown / count}


# What is measured, and the smaller size.
ITEMS = {"watches": (watches, 10_000), "znodes": (znodes, 100_000),
         "connections": (connections, 1_000)}


def measure(item: str, count: int, options: argparse.Namespace) -> Costs:
    system = QuorateZk(os.path.abspath(options.bin), options.scratch)
    try:
        system.start()
        costs = ITEMS[item][0](system, count)
    finally:
        system.remove()
    print(f"{count:,} {item}: " + "; ".join(
        f"{name} {number(cost)}" for name, cost in costs.items()),
        file=sys.stderr, flush=True)
    return costs


def rows(item: str, options: argparse.Namespace) -> list[list[str]]:
    size = ITEMS[item][1] // (10 if options.quick else 1)
    seen = collections.defaultdict(list)
    for _ in range(options.rounds):
        for count in (size, 10 * size):
            for name, cost in measure(item, count, options).items():
                seen[name, count].append(cost)
    lines = [[f"for each of the {item}", f"{size:,}", f"{10 * size:,}",
              "ratio", ""]]
    for name in (name for name, count in list(seen) if count == size):
        few, many = (statistics.median(seen[name, count])
                     for count in (size, 10 * size))
        verdict = ["-", "too small to measure"] if min(few, many) <= 0 else [
            number(many / few), "met" if many <= MAX_RATIO * few else "MISSED"]
        lines.append(["  " + name, number(few), number(many), *verdict])
    return lines


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--item", action="append", choices=list(ITEMS),
                        help="measure only this; may be repeated")
    parser.add_argument("--rounds", type=int, default=3, metavar="N",
                        help="default 3")
    parser.add_argument("--quick", action="store_true",
                        help="a tenth of the sizes: shows that it works")
    parser.add_argument("--bin", default="out/bin", metavar="DIR",
                        help="where the programs are (default out/bin)")
    parser.add_argument("--scratch", metavar="DIR",
                        help="on the disk to measure (default TMPDIR)")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    if missing := QuorateZk.missing(options.bin):
        sys.exit(missing)
    try:
        print(align([line for item in options.item or ITEMS
                     for line in rows(item, options)]))
    except Failed as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
