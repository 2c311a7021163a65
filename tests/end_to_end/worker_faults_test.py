"""Two workers run failing jobs, while they and the controller are killed.

The jobs' own log is the judge. QUORATE_SEED chooses the jobs and faults.
"""

import json
import os
import random
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

QUORATE = os.environ["QUORATE"]
SEED = int(os.environ.get("QUORATE_SEED", "1"))
JOBS = 60
CRASHES = 2
ATTEMPTS = 4
# A value is "NAME FAILURES TICKS". A child does the work, as in most scripts,
# so it would go on logging if it outlived the command.
SCRIPT = """
read -r name failures ticks
place="$QUORATE_MESSAGE_PARTITION $QUORATE_MESSAGE_OFFSET"
log() { echo "$name $$ $place $1" >> log; }
log start
(for _ in $(seq "$ticks"); do sleep 0.05; log tick; done)
[ "$QUORATE_MESSAGE_ATTEMPT" -gt "$failures" ] || exit 1
log success
"""


def violations(log: list[str], jobs: set[str], dead: set[str]) -> set[str]:
    found = set()
    latest_run: dict[str, str] = {}
    offsets: dict[str, int] = {}
    succeeded = []
    for name, run, partition, offset, event in map(str.split, log):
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
    return found | {f"{name} is lost" for name in jobs - dead - set(succeeded)}


class WorkerFaultsTest(unittest.TestCase):

    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp())
        (self.folder / "log").touch()

    def quorate(self, *words: str, lines: str = "") -> str:
        return subprocess.run([QUORATE, *words],
                              input=lines,
                              cwd=self.folder,
                              text=True,
                              stdout=subprocess.PIPE,
                              timeout=120,
                              check=True).stdout

    def start_worker(self) -> subprocess.Popen[bytes]:
        worker = subprocess.Popen([
            QUORATE, "process", "jobs", "--group", "g", "--db", "db", "--dlq",
            "spool", "--attempts",
            str(ATTEMPTS), "--until-end", "--", "sh", "-c", SCRIPT
        ],
                                  cwd=self.folder)
        self.addCleanup(worker.kill)
        return worker

    def log(self) -> list[str]:
        return (self.folder / "log").read_text().splitlines()

    def await_jobs(self, count: int) -> None:
        deadline = time.monotonic() + 120
        while len({line.split()[0] for line in self.log()}) < count:
            self.assertLess(time.monotonic(), deadline,
                            f"{count} jobs never started")
            time.sleep(0.02)

    def test_each_job_succeeds_or_is_a_dead_letter(self) -> None:
        print(f"QUORATE_SEED={SEED}", flush=True)
        draw = random.Random(SEED)
        failures = {f"job{n}": draw.choice([0, 0, 0, 1]) for n in range(JOBS)}
        hopeless = set(draw.sample(sorted(failures)[:JOBS // 2], 2))
        failures.update(dict.fromkeys(hopeless, ATTEMPTS))
        lines = ""
        for name, count in failures.items():
            ticks = draw.choice([1, 2, 3, 4, 1 if count else 30])
            lines += f"{name}:{name} {count} {ticks}\n"
        self.quorate("topic", "create", "jobs", "--partitions", "4")
        self.quorate("produce", "jobs", "--key-separator", ":", lines=lines)
        workers = [self.start_worker(), self.start_worker()]
        faults = ["worker"] * CRASHES + ["controller"]
        draw.shuffle(faults)
        for fault, moment in zip(
                faults, sorted(draw.sample(range(2, JOBS // 2), len(faults)))):
            self.await_jobs(moment)
            if fault == "controller":
                self.quorate("cluster", "kill", "controller")
            else:
                victim = draw.randrange(2)
                workers[victim].kill()
                workers[victim].wait()
                workers[victim] = self.start_worker()
        self.assertEqual([worker.wait(timeout=240) for worker in workers],
                         [0, 0])
        letters = self.quorate("dlq", "list", "--spool", "spool",
                               "--json").splitlines()
        dead = {json.loads(letter)["key"] for letter in letters}
        self.assertEqual(violations(self.log(), set(failures), dead), set())
        self.assertEqual(dead, hopeless)

    def test_the_judge_can_fail(self) -> None:
        def judge(*log: str) -> str:
            return ", ".join(violations(list(log), {"a"}, set()))

        start, success = "a 1 0 0 start", "a 1 0 0 success"
        self.assertEqual(judge(start, success), "")
        self.assertIn("lost", judge(start))
        self.assertIn("overlaps", judge(start, "a 2 0 0 start", success))
        self.assertIn("order", judge("b 2 0 1 start", start, success))
        self.assertIn("repeated", judge(*[start, success] * (CRASHES + 2)))


if __name__ == "__main__":
    unittest.main()
