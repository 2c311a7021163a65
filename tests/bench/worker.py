#!/usr/bin/env python3
"""Measures `quorate process -- true` beside `quorate consume | xargs`.

It also compares three workers with one, under --follow-group.
Usage: tests/bench/worker.py [FOLDER_OF_THE_PROGRAMS]    (default: out/bin)
The cluster and the databases are in TMPDIR, so its disk decides a sync's time.
"""

import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

MESSAGES = 5_000
ROUNDS = 3
SLEEPING_JOBS = 600


def run(script: str) -> float:
    """Returns the seconds that a shell script takes."""
    start = time.monotonic()
    subprocess.run(["bash", "-o", "pipefail", "-c", script],
                   check=True,
                   stdout=subprocess.DEVNULL)
    return time.monotonic() - start


def fill(topic: str, count: int, size_bytes: int) -> None:
    run(f"quorate topic create {topic}")
    with open("lines", "wb") as lines:
        for _ in range(count):
            lines.write(b"x" * size_bytes + b"\n")
    run(f"quorate produce {topic} --file lines")


def work(topic: str,
         group: str,
         count: int,
         command: str = "true") -> tuple[float, float]:
    """Returns the seconds for `count` messages, and the worker's peak MiB."""
    start = time.monotonic()
    peak_kib = 0
    with open("output",
              "wb") as output, subprocess.Popen([
                  "quorate", "process", topic, "--group", group, "--db",
                  f"{group}.db", "--until-end", "--", command
              ],
                                                stdout=output,
                                                stderr=output) as worker:
        while worker.poll() is None:
            for line in Path(
                    f"/proc/{worker.pid}/status").read_text().splitlines():
                if line.startswith("VmHWM:"):
                    peak_kib = int(line.split()[1])
            time.sleep(0.05)
    summary = Path("output").read_text().splitlines()[-1]
    if not summary.startswith(f"finished {count},"):
        sys.exit(f"expected {count} finished messages, found: {summary}")
    return time.monotonic() - start, peak_kib / 1024


def time_syncs(count: int) -> float:
    """Returns the seconds for so many synced writes of one page each."""
    with open("synced", "wb", buffering=0) as file:
        start = time.monotonic()
        for number in range(count):
            os.pwrite(file.fileno(), b"x" * 4096, number % 1000 * 4096)
            os.fdatasync(file.fileno())
        return time.monotonic() - start


def time_workers(count: int) -> float:
    """Returns the seconds in which so many workers finish the sleeping jobs."""
    return run(f"""
        for n in $(seq {count}); do
          quorate process sleeping --group of{count} --db of{count}-$n.db \\
            --follow-group --until-end -- sleep 0.1 2> /dev/null &
          workers+=($!)
        done
        for worker in "${{workers[@]}}"; do wait $worker || exit; done""")


def measure_scaling() -> None:
    run("quorate topic create sleeping --partitions 3")
    for partition in range(3):
        run(f"seq {SLEEPING_JOBS // 3} |"
            f" quorate produce sleeping --partition {partition}")
    one, three = time_workers(1), time_workers(3)
    print(f"{SLEEPING_JOBS} jobs of 100 ms, with --follow-group")
    print(f"  one worker     {one:6.2f} s")
    print(f"  three workers  {three:6.2f} s ({one / three:.2f} times as fast;"
          " the goal is at least 2.5)")


def measure() -> None:
    fill("small", MESSAGES, 20)
    rounds = [(run("quorate consume small --until-end | xargs -n1 true"),
               time_syncs(2 * MESSAGES),
               work("small", f"round{number}", MESSAGES)[0])
              for number in range(ROUNDS)]
    pipe, syncs, worker = (statistics.median(times[column] for times in rounds)
                           for column in range(3))
    print(f"{MESSAGES} messages, medians of {ROUNDS} rounds")
    print(f"  consume | xargs -n1 true    {pipe:6.2f} s")
    print(f"  two syncs for each message  {syncs:6.2f} s")
    print(
        f"  process -- true             {worker:6.2f} s"
        f" (the goal is at most {2 * pipe + syncs:.2f} s)",
        flush=True)
    print("messages  bytes each  command  seconds  peak MiB")
    for count, size_bytes, command in [(1_000, 1_000, "true"),
                                       (20_000, 1_000, "true"),
                                       (50, 1_000_000, "true"),
                                       (500, 1_000_000, "true"),
                                       (500, 1_000_000, "cksum")]:
        name = f"{command}-{count}-{size_bytes}"
        fill(name, count, size_bytes)
        seconds, peak_mib = work(name, name, count, command)
        print(
            f"{count:8}  {size_bytes:10}  {command:7}"
            f"  {seconds:7.2f}  {peak_mib:8.1f}",
            flush=True)
        run(f"quorate topic delete {name}")


def main() -> None:
    programs = Path(sys.argv[1] if len(sys.argv) > 1 else "out/bin").resolve()
    if not (programs / "quorate").exists():
        sys.exit(__doc__)
    for name in [name for name in os.environ if name.startswith("QUORATE_")]:
        del os.environ[name]
    os.environ.update(PATH=f"{programs}:{os.environ['PATH']}",
                      QUORATE_DIR="cluster")
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        try:
            run("quorate cluster up --members 1 --brokers 1")
            measure()
            measure_scaling()
        finally:
            run("quorate cluster down")


if __name__ == "__main__":
    main()
