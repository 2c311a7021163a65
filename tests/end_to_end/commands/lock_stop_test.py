"""How `quorate lock` stops each kind of job, for each cause.

The rule: the command gets all of --kill-after to end. After Ctrl-C, processes
that ignore it, and their descendants, then get SIGTERM, and that time again.
Only lower bounds of time are checked, so a slow machine changes no result.
"""

import concurrent.futures
import contextlib
import dataclasses
import os
import pty
import shlex
import signal
import struct
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

QUORATE = os.environ["QUORATE"]
CAUSES = ("Ctrl-C", "SIGTERM", "lost lock")
# A job that is due to end by itself and does not fails by the test's timeout.
NEVER = 3600

# Jobs create the file "ready", and append what happens to them to "log". A
# second signal would show in the log, or cut the clean-up short.
WORKER = """
import signal, sys, time
heard = []
for number in signal.SIGINT, signal.SIGTERM, signal.SIGUSR1:
    if signal.getsignal(number) != signal.SIG_IGN:
        signal.signal(number, lambda n, _: heard.append(signal.Signals(n).name))
open("ready", "w")
while not heard:
    time.sleep(0.02)
time.sleep(0.3)
print(sys.argv[1], *heard, file=open("log", "a"))
"""
SYSTEM = """
import os, sys
os.system(f"exec {sys.executable} worker.py step")
print("script", file=open("log", "a"))
"""
STEPS = """
import os
os.system(": > ready; exec sleep 3600")
os.system("trap 'echo step >> log; exit' TERM; sleep 3600 & wait")
"""
POOL = """
import multiprocessing, signal, sys, time
started = multiprocessing.Barrier(3)
def start():
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    started.wait()
pool = multiprocessing.Pool(2, start)
started.wait()
try:
    open("ready", "w")
    time.sleep(3600)
except KeyboardInterrupt:
    time.sleep(0.3)
    print("workers", *pool.map(abs, [-1, -2]), file=open("log", "a"))
    pool.terminate()
"""
WRAPPER = """
import os, signal, sys
signal.signal(signal.SIGINT, signal.SIG_DFL)
os.spawnl(os.P_WAIT, sys.executable, sys.executable, "system.py")
"""
SCRIPTS = {"worker.py": WORKER, "system.py": SYSTEM, "pool.py": POOL,
           "steps.py": STEPS, "wrapper.py": WRAPPER}
PYTHON = shlex.quote(sys.executable)


@dataclasses.dataclass
class Job:
    script: str
    log_after_ctrl_c: str
    log_otherwise: str
    kill_after: float = NEVER
    # The least multiples of `kill_after` that the job must have been given.
    periods_after_ctrl_c: int = 0
    periods_otherwise: int = 0


JOBS = {
    "a plain command": Job(": > ready; exec sleep 3600", "", ""),
    "a trap": Job(
        f"exec {PYTHON} worker.py job", "job SIGINT", "job SIGTERM"),
    "a trap that stops its workers": Job(
        "trap 'trap \"\" INT; sleep 0.3; kill -USR1 $!; wait; exit' INT;"
        f"{PYTHON} worker.py worker & wait",
        "worker SIGUSR1", "worker SIGTERM"),
    "a trap that waits for its workers": Job(
        "trap 'wait; echo script >> log; exit' INT;"
        f"{PYTHON} worker.py worker & wait",
        "worker SIGTERM\nscript", "worker SIGTERM",
        kill_after=5, periods_after_ctrl_c=1),
    "a trap that never ends": Job(
        "trap '' TERM; trap 'sleep 3600' INT;"
        "(: > ready; exec sleep 3600) & wait", "", "",
        kill_after=1, periods_after_ctrl_c=2, periods_otherwise=1),
    "background workers": Job(
        f"{PYTHON} worker.py worker & wait",
        "worker SIGTERM", "worker SIGTERM"),
    "a worker in its own process group": Job(
        f"exec setsid {PYTHON} worker.py worker",
        "worker SIGTERM", "worker SIGTERM"),
    "system()": Job(
        f"exec {PYTHON} system.py", "step SIGINT\nscript", "step SIGTERM"),
    "system() under a wrapper that dies first": Job(
        f"exec {PYTHON} wrapper.py", "step SIGINT\nscript", "step SIGTERM"),
    "system() that goes on to its next step": Job(
        f"exec {PYTHON} steps.py", "step", "",
        kill_after=5, periods_after_ctrl_c=1),
    "a process pool": Job(f"exec {PYTHON} pool.py", "workers 1 2", ""),
    "a job that ignores every signal": Job(
        "trap '' INT TERM HUP; : > ready; sleep 3600", "", "",
        kill_after=1, periods_after_ctrl_c=2, periods_otherwise=1),
}


def processes_in(folder):
    found = []
    for link in Path("/proc").glob("[0-9]*/cwd"):
        with contextlib.suppress(OSError):
            if link.readlink() == folder:
                found.append(link.parent.name)
    return found


def stop(job, cause):
    """Returns the log, the seconds, the exit code and the surviving pids."""
    folder = Path(tempfile.mkdtemp()).resolve()
    for name, text in SCRIPTS.items():
        (folder / name).write_text(text)
    (folder / "log").touch()
    path = f"/{folder.name}"
    keyboard, terminal = pty.openpty()
    lock = subprocess.Popen(
        ["env", "--default-signal=INT", "setsid", "--ctty", QUORATE, "lock",
         path, "--session-timeout", "5m", "--timeout", "1m", "--kill-after",
         f"{job.kill_after}s", "--", "sh", "-c", job.script],
        cwd=folder, stdin=terminal)
    try:
        while not (folder / "ready").exists() and lock.poll() is None:
            time.sleep(0.02)
        time.sleep(0.1)  # A shell may still be starting its next command.
        began = time.monotonic()
        if cause == "Ctrl-C":
            os.write(keyboard, b"\x03")
        elif cause == "SIGTERM":
            lock.send_signal(signal.SIGTERM)
        else:
            subprocess.check_call(
                [QUORATE, "--timeout", "1m", "delete", "--recursive", path])
        lock.wait(timeout=120)
        return ((folder / "log").read_text().strip(), time.monotonic() - began,
                lock.returncode, processes_in(folder))
    finally:
        lock.kill()
        os.close(keyboard)
        os.close(terminal)


class StopTest(unittest.TestCase):
    def test_every_job_with_every_cause(self):
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            runs = {(name, cause): pool.submit(stop, job, cause)
                    for name, job in JOBS.items() for cause in CAUSES}
        for (name, cause), run in runs.items():
            with self.subTest(job=name, cause=cause):
                log, seconds, exit_code, survivors = run.result()
                job, typed = JOBS[name], cause == "Ctrl-C"
                self.assertEqual(
                    log, job.log_after_ctrl_c if typed else job.log_otherwise)
                periods = (job.periods_after_ctrl_c if typed
                           else job.periods_otherwise)
                self.assertGreaterEqual(seconds, periods * job.kill_after)
                self.assertEqual(survivors, [])
                self.assertEqual(exit_code == 1, cause == "lost lock")

    def test_a_signal_just_after_the_commands_end_leaves_no_lock(self):
        lock = [QUORATE, "lock", "/late"]
        for stop_number in range(150):
            with subprocess.Popen(
                    [*lock, "--", "sh", "-c", "echo $$; exec sleep 3600"],
                    stdout=subprocess.PIPE) as holder:
                os.kill(int(holder.stdout.readline()), signal.SIGTERM)
                time.sleep(stop_number % 30 / 10_000)
                holder.terminate()
            subprocess.run([*lock, "--wait", "5s", "--", "true"], check=True)

    def test_a_wall_clock_that_goes_back_does_not_delay_sigkill(self):
        folder = Path(tempfile.mkdtemp())
        # The layout is that of tests/faults/preload/control_block.h.
        control = folder / "control"
        control.write_bytes(b"FAULTY01".ljust(4096, b"\0"))
        version_at, second_offset_at = 56, 88
        script = "trap ': > warned' TERM; : > ready; while :; do sleep 1; done"
        lock = subprocess.Popen(
            [QUORATE, "lock", "/clock", "--session-timeout", "5m", "--timeout",
             "1m", "--kill-after", "2s", "--", "sh", "-c", script],
            cwd=folder, env={
                **os.environ, "LD_PRELOAD": os.environ["LIBFAULTY"],
                "QUORATE_FAULTY_CONTROL": str(control)})
        self.addCleanup(lock.kill)

        def await_file(name):
            deadline = time.monotonic() + 60
            while not (folder / name).exists():
                self.assertLess(time.monotonic(), deadline, f"no file {name}")
                time.sleep(0.02)

        await_file("ready")
        lock.terminate()
        await_file("warned")
        with control.open("r+b", buffering=0) as file:
            hour_back = struct.pack("q", -3600 * 10**9)
            os.pwrite(file.fileno(), hour_back, second_offset_at)
            os.pwrite(file.fileno(), struct.pack("q", 1), version_at)
        self.assertEqual(lock.wait(timeout=30), 128 + signal.SIGKILL)


if __name__ == "__main__":
    unittest.main()
