"""Two workers run failing jobs, while they and the controller are killed.

They share a database, or have one each, which can be lost. A third test signals
all of a worker's processes, fills its disk, and feeds a next stage.
The jobs' own log is the judge. QUORATE_SEED chooses the jobs and faults.
"""

import contextlib
import json
import os
import random
import signal
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

QUORATE = os.environ["QUORATE"]
SEED = int(os.environ.get("QUORATE_SEED", "1"))
JOBS = 60
CRASHES = 2
ATTEMPTS = 4
# A value is "NAME FAILURES TICKS". A child does the work, as in most scripts,
# so it would go on logging if it outlived the command. $0 is the database.
SCRIPT = """
read -r name failures ticks
place="$0 $QUORATE_MESSAGE_PARTITION $QUORATE_MESSAGE_OFFSET"
log() { echo "$name $$ $place $1" >> log; }
trap 'exit 0' TERM
log start
[ -e next ] && for part in a b; do
  echo "$name$part" |
    "$QUORATE" produce next --id "$QUORATE_MESSAGE_ID" > /dev/null
done
if mv hold held 2> /dev/null; then
  echo "$place" > held
  while [ -e held ]; do sleep 0.05; done
fi
(for _ in $(seq "$ticks"); do sleep 0.05; log tick; done)
[ "$QUORATE_MESSAGE_ATTEMPT" -gt "$failures" ] || exit 1
log success
"""


def family_of(pid: int) -> list[int]:
    """Returns a process and its descendants, the parents first."""
    family = [pid]
    with contextlib.suppress(OSError):
        for child in Path(
                f"/proc/{pid}/task/{pid}/children").read_text().split():
            family += family_of(int(child))
    return family


def losses(log: list[str], jobs: set[str]) -> set[str]:
    succeeded = {line.split()[0] for line in log if line.endswith(" success")}
    return {f"{name} is lost" for name in jobs - succeeded}


def needless_repeats(log: list[str]) -> set[str]:
    """Judges workers that have a database each.

    A finished job may repeat at another database, which takes a crash or a
    rebalance, unless the group had passed it before a fault. At the same
    database, only the one crash that keeps the database may repeat a job.
    """
    found = set()
    passed: dict[str, int] = {}
    successes = []
    for name, _, database, partition, offset, event in map(str.split, log):
        if event == "fault":
            passed[partition] = int(offset)
        elif event == "success":
            successes.append((name, database))
        elif event == "start" and int(offset) < passed.get(partition, 0):
            found.add(f"{name} runs although it was long finished")
    if len(successes) - len(set(successes)) > 1:
        found.add("a worker repeats jobs that its own database has finished")
    return found


def violations(log: list[str]) -> set[str]:
    """Judges workers that share a database."""
    found = set()
    latest_run: dict[str, str] = {}
    offsets: dict[str, int] = {}
    succeeded = []
    for name, run, _, partition, offset, event in map(str.split, log):
        if event == "start":
            latest_run[name] = run
        if latest_run[name] != run:
            found.add(f"{name} overlaps with itself")
        elif int(offset) < offsets.get(partition, 0):
            found.add(f"{name} is out of order")
        offsets[partition] = int(offset)
        if event == "success":
            succeeded.append(name)
    if len(succeeded) - len(set(succeeded)) > CRASHES:
        found.add("more finished jobs were repeated than workers crashed")
    return found


class WorkerFaultsTest(unittest.TestCase):

    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp())
        (self.folder / "log").touch()
        self.topic = self.id().rpartition(".test_")[2]
        self.draw = random.Random(SEED)
        self.wrapper: list[str] = []

    def quorate(self, *words: str, lines: str = "") -> str:
        return subprocess.run([QUORATE, *words],
                              input=lines,
                              cwd=self.folder,
                              text=True,
                              stdout=subprocess.PIPE,
                              timeout=120,
                              check=True).stdout

    def start_worker(self, database: str,
                     *options: str) -> subprocess.Popen[bytes]:
        worker = subprocess.Popen([
            *self.wrapper, QUORATE, "process", self.topic, "--group",
            self.topic, "--db", database, "--dlq", "spool", "--attempts",
            str(ATTEMPTS), "--until-end", *options, "--", "sh", "-c", SCRIPT,
            database
        ],
                                  cwd=self.folder)
        self.addCleanup(worker.kill)
        return worker

    def log(self) -> list[str]:
        return (self.folder / "log").read_text().splitlines()

    def await_that(self, what: str, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + 120
        while not condition():
            self.assertLess(time.monotonic(), deadline, f"never: {what}")
            time.sleep(0.02)

    def await_jobs(self, count: int) -> None:
        self.await_that(
            f"{count} jobs start",
            lambda: len({line.split()[0] for line in self.log()}) >= count)

    def send_jobs(self) -> None:
        print(f"QUORATE_SEED={SEED}", flush=True)
        draw = self.draw
        failures = {f"job{n}": draw.choice([0, 0, 0, 1]) for n in range(JOBS)}
        self.jobs = set(failures)
        self.hopeless = set(draw.sample(sorted(failures)[:JOBS // 2], 2))
        failures.update(dict.fromkeys(self.hopeless, ATTEMPTS))
        lines = ""
        for name, count in failures.items():
            ticks = draw.choice([1, 2, 3, 4, 1 if count else 30])
            lines += f"{name}:{name} {count} {ticks}\n"
        self.quorate("topic", "create", self.topic, "--partitions", "4")
        self.quorate("produce", self.topic, "--key-separator", ":", lines=lines)

    def in_time(self, faults: list[str]) -> Iterator[str]:
        """Yields the faults in a random order, each at its random moment."""
        self.draw.shuffle(faults)
        moments = sorted(self.draw.sample(range(2, JOBS // 2), len(faults)))
        for fault, moment in zip(faults, moments):
            self.await_jobs(moment)
            yield fault

    def judge(self, workers: Iterable[subprocess.Popen[bytes]],
              violations_of: Callable[[list[str]], set[str]]) -> None:
        self.assertEqual([worker.wait(timeout=240) for worker in workers],
                         [0, 0])
        letters = self.quorate("dlq", "list", "--spool", "spool",
                               "--json").splitlines()
        dead = {json.loads(letter)["key"] for letter in letters}
        log = self.log()
        self.assertEqual(violations_of(log) | losses(log, self.jobs - dead),
                         set())
        self.assertEqual(dead, self.hopeless)

    def kill_controller(self) -> None:
        self.quorate("cluster", "kill", "controller")
        self.addCleanup(self.quorate, "cluster", "up")

    def committed(self, partition: int) -> int:
        group = json.loads(
            self.quorate("group", "describe", self.topic, "--json"))
        return sum(
            entry.get("committed", 0) for entry in group["partitions"]
            if entry["partition"] == partition)

    def hold_a_job(self,
                   workers: Iterable[subprocess.Popen[bytes]]) -> str | None:
        """Holds the next job until the group has committed those before it.

        A commit that comes too early has passed that job by then. Returns its
        worker's database, or None if no job is left.
        """
        held = self.folder / "held"
        (self.folder / "hold").touch()
        self.await_that(
            "a job is held", lambda: (held.exists() and held.read_text()) or
            all(worker.poll() is not None for worker in workers))
        if not held.exists():
            return None
        database, partition, offset = held.read_text().split()
        self.await_that("the group follows the finished jobs",
                        lambda: self.committed(int(partition)) >= int(offset))
        with (self.folder / "log").open("a") as log:
            log.write(f"- - - {partition} {offset} fault\n")
        return database

    def test_one_database(self) -> None:
        self.send_jobs()
        workers = [self.start_worker("db"), self.start_worker("db")]
        for fault in self.in_time(["worker"] * CRASHES + ["controller"]):
            if fault == "controller":
                self.kill_controller()
            else:
                victim = self.draw.randrange(2)
                workers[victim].kill()
                workers[victim].wait()
                workers[victim] = self.start_worker("db")
        self.judge(workers, violations)

    def test_a_database_each(self) -> None:
        self.send_jobs()
        workers = {
            database: self.start_worker(database, "--follow-group")
            for database in ("a", "b")
        }
        for fault in self.in_time(["worker", "database", "controller"]):
            database = self.hold_a_job(workers.values())
            if database is None:
                break
            if fault == "controller":
                self.kill_controller()
            else:
                workers[database].kill()
                workers.pop(database).wait()
                database = "new" if fault == "database" else database
                workers[database] = self.start_worker(database,
                                                      "--follow-group")
            (self.folder / "held").unlink()
        self.judge(workers.values(), needless_repeats)

    def mount_small_disk(self) -> Path:
        """Gives the workers a folder "disk", and returns our path to it."""
        (self.folder / "disk").mkdir()
        owner = subprocess.Popen([
            "unshare", "--map-root-user", "--mount", "sh", "-c",
            "mount -t tmpfs -o size=16m none disk && : > mounted &&"
            " exec sleep 3600"
        ],
                                 cwd=self.folder)
        self.addCleanup(owner.wait)
        self.addCleanup(owner.kill)
        self.await_that("the disk is mounted", (self.folder / "mounted").exists)
        self.wrapper = [
            "nsenter", f"--target={owner.pid}", "--user", "--mount", "--wd",
            "--preserve-credentials"
        ]
        return Path(f"/proc/{owner.pid}/cwd/disk")

    def test_signals_and_a_full_disk(self) -> None:
        ballast = self.mount_small_disk() / "ballast"
        held = self.folder / "held"
        self.quorate("topic", "create", "next", "--partitions", "4")
        (self.folder / "next").touch()
        self.send_jobs()
        worker = self.start_worker("disk/db", "--drain", "1m")
        for fault in self.in_time(["signal", "signal", "disk"]):
            if fault == "disk":
                # Only a new write-ahead log is sure to need more space.
                worker.terminate()
                worker.wait(timeout=60)
            (self.folder / "hold").touch()
            if fault == "disk":
                worker = self.start_worker("disk/db")
            self.await_that("a job is held",
                            lambda: held.exists() and held.read_text())
            if fault == "disk":
                with self.assertRaises(OSError):
                    ballast.write_bytes(bytes(16 << 20))
                held.unlink()
                with self.subTest("a full disk stops the worker"):
                    self.assertNotEqual(worker.wait(timeout=60), 0)
                worker.kill()
                ballast.unlink()
            else:
                for pid in family_of(worker.pid):
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGTERM)
            worker.wait(timeout=60)
            held.unlink(missing_ok=True)
            worker = self.start_worker("disk/db", "--drain", "1m")
        with self.subTest("no job is lost"):
            self.judge([worker, self.start_worker("disk/db")], violations)
        lines = self.quorate("process", "next", "--group", "next", "--db",
                             "next.db", "--until-end", "--", "sh", "-c",
                             "cat; echo").splitlines()[:-1]
        self.assertCountEqual(
            lines, [name + part for name in self.jobs for part in "ab"])

    def test_the_judges_can_fail(self) -> None:
        def judge(*log: str) -> str:
            return ", ".join(violations(list(log)) | losses(list(log), {"a"}))

        def judge_repeats(*log: str) -> str:
            return ", ".join(needless_repeats(list(log)))

        start, success = "a 1 db 0 0 start", "a 1 db 0 0 success"
        self.assertEqual(judge(start, success), "")
        self.assertIn("lost", judge(start))
        self.assertIn("overlaps", judge(start, "a 2 db 0 0 start", success))
        self.assertIn("order", judge("b 2 db 0 1 start", start, success))
        self.assertIn("repeated", judge(*[start, success] * (CRASHES + 2)))
        elsewhere = "a 2 new 0 0 start"
        self.assertEqual(judge_repeats(start, success, elsewhere), "")
        self.assertIn(
            "long finished",
            judge_repeats(start, success, "- - - 0 1 fault", elsewhere))
        self.assertIn("own database", judge_repeats(*[start, success] * 3))


if __name__ == "__main__":
    unittest.main()
