"""A command's processes belong to it, under `quorate process` and `lock`."""

import contextlib
import fcntl
import os
import platform
import pty
import signal
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path

QUORATE = os.environ["QUORATE"]
# `hide NAME` starts an orphan with its own session and environment, which
# locks the file NAME for as long as it lives. It returns only once that session
# exists. Until then, the terminal's SIGHUP at quorate's exit would end it.
PRELUDE = """
hide() (
  exec 9> "$1"; flock 9
  setsid sh -c 'env -i sleep 600 > /dev/null 2>&1 &'
)
is_alive() { ! flock --nonblock "$1" true; }
"""
HIDES_AND_WAITS = "hide helper; echo $$ > pid; mv pid ready; exec sleep 600"
# As under sudo, quorate may not signal its command. It cannot end its guard
# either, so it never exits.
WITHOUT_PERMISSION = "strace", "--output=/dev/null", "--inject=kill:error=EPERM"


def parent_of(pid: int) -> int:
    stat = Path(f"/proc/{pid}/stat").read_text()
    return int(stat.rpartition(")")[2].split()[1])


class CommandGuardTest(unittest.TestCase):

    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(self.kill_survivors)

    def survivors(self) -> list[int]:
        found = []
        for link in Path("/proc").glob("[0-9]*/cwd"):
            with contextlib.suppress(OSError):
                if link.readlink() == self.folder:
                    found.append(int(link.parent.name))
        return found

    def kill_survivors(self) -> None:
        for pid in self.survivors():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

    def new_name(self) -> str:
        return f"name{time.monotonic_ns()}"

    def lock(self) -> list[str]:
        return ["lock", f"/{self.new_name()}"]

    def worker(self, lines: str = "a\n") -> list[str]:
        topic = self.new_name()
        subprocess.check_call([QUORATE, "topic", "create", topic])
        subprocess.run([QUORATE, "produce", topic],
                       input=lines,
                       text=True,
                       check=True)
        return [
            "process", topic, "--group", topic, "--db", "db", "--dlq", "spool",
            "--attempts", "2", "--until-end"
        ]

    def start(self, words: list[str], script: str,
              *wrapper: str) -> subprocess.Popen[bytes]:
        """Starts quorate in a session of its own, with a terminal."""
        self.keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, self.keyboard)
        self.addCleanup(os.close, terminal)
        errors = (self.folder / "errors").open("a")
        self.addCleanup(errors.close)
        quorate = subprocess.Popen([
            "env", "--default-signal=INT", "setsid", "--ctty", *wrapper,
            QUORATE, *words, "--", "sh", "-c", PRELUDE + script
        ],
                                   cwd=self.folder,
                                   stdin=terminal,
                                   stderr=errors)
        self.addCleanup(quorate.wait)
        self.addCleanup(quorate.kill)
        return quorate

    def await_that(self, what: str, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + 30
        while not condition():
            self.assertLess(time.monotonic(), deadline, f"never: {what}")
            time.sleep(0.02)

    def await_command(self) -> int:
        """Returns the pid that a command has put into the file "ready"."""
        ready = self.folder / "ready"
        self.await_that("the command starts", ready.exists)
        pid = int(ready.read_text())
        ready.unlink()
        return pid

    def log(self) -> list[str]:
        return (self.folder / "log").read_text().split()

    def errors(self) -> str:
        return (self.folder / "errors").read_text()

    def test_nothing_is_left_whichever_process_is_killed(self) -> None:
        for kind in self.lock, self.worker:
            for victim in "quorate", "group", "guard", "launcher":
                with self.subTest(kind=kind.__name__, victim=victim):
                    self.kill_survivors()
                    quorate = self.start(kind(), HIDES_AND_WAITS)
                    launcher = parent_of(self.await_command())
                    guard = parent_of(launcher)
                    if victim in ("guard", "launcher"):
                        self.assertEqual(parent_of(guard), quorate.pid)
                    pid = {
                        "quorate": quorate.pid,
                        "group": -quorate.pid,
                        "guard": guard,
                        "launcher": launcher
                    }[victim]
                    os.kill(pid, signal.SIGKILL)
                    self.assertEqual(
                        quorate.wait(timeout=60),
                        -signal.SIGKILL if abs(pid) == quorate.pid else 5)
                    self.await_that("all processes end",
                                    lambda: not self.survivors())

    def test_only_quorate_has_its_name(self) -> None:
        quorate = self.start(self.lock(), HIDES_AND_WAITS)
        self.await_command()
        for file in "comm", "cmdline":
            self.assertEqual([
                pid for pid in self.survivors()
                if "quorate" in Path(f"/proc/{pid}/{file}").read_text()
            ], [quorate.pid])

    def test_a_daemon_outlives_a_lock_only_after_a_success(self) -> None:
        for end, code in ("exit 7", 7), ("kill -KILL $$", 137):
            quorate = self.start(self.lock(), f"hide daemon; {end}")
            self.assertEqual(quorate.wait(timeout=60), code)
            self.assertEqual(self.survivors(), [])
        self.assertEqual(self.start(self.lock(), "hide daemon").wait(60), 0)
        self.assertEqual(self.start(self.lock(), "exit 7").wait(60), 7)
        self.assertEqual(self.errors().count("stopping the processes"), 2)
        self.assertEqual(len(self.survivors()), 1)

    def test_a_lock_shares_its_terminal(self) -> None:
        quorate = self.start(self.lock(), "read -r n < /dev/tty; exit $n")
        os.write(self.keyboard, b"7\n")
        self.assertEqual(quorate.wait(timeout=60), 7)

    def test_no_signal_is_blocked(self) -> None:
        for kind in self.lock, self.worker:
            command = ["grep", "SigBlk", "/proc/self/status"]
            output = subprocess.check_output(
                [QUORATE, *kind(), "--", *command], cwd=self.folder)
            self.assertRegex(output, rb"^SigBlk:\s0+\n")

    def test_a_failure_kills_only_its_own_processes(self) -> None:
        # The first job's helper starts its daemon during the second job.
        script = """
            case $(cat)$QUORATE_MESSAGE_ATTEMPT in
              a1) mkfifo go started; (: < go; hide daemon; : > started) & ;;
              b1) : > go; : < started; hide helper; exit 1 ;;
              b2) for name in daemon helper; do
                    if is_alive $name; then echo $name >> log; fi
                  done ;;
            esac"""
        self.assertEqual(self.start(self.worker("a\nb\n"), script).wait(60), 0)
        self.assertEqual(self.log(), ["daemon"])
        self.assertEqual(self.survivors(), [])

    def test_the_guard_and_not_the_job_holds_the_lock_of_a_message(
            self) -> None:
        quorate = self.start(self.worker(), HIDES_AND_WAITS)
        job = self.await_command()
        locks = self.folder / "db-jobs"
        self.assertNotIn(
            locks, [fd.resolve() for fd in Path(f"/proc/{job}/fd").iterdir()])
        guard = parent_of(parent_of(job))
        self.assertEqual(parent_of(guard), quorate.pid)
        os.kill(guard, signal.SIGSTOP)
        quorate.kill()
        quorate.wait()
        with locks.open("w") as file:
            with self.assertRaises(BlockingIOError):
                fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            os.kill(guard, signal.SIGCONT)
            fcntl.lockf(file, fcntl.LOCK_EX)
        self.assertFalse(Path(f"/proc/{job}/cwd").exists())

    def test_kill_0_costs_an_attempt_and_spares_the_worker(self) -> None:
        script = "echo $(cat)$QUORATE_MESSAGE_ATTEMPT >> log; kill -9 0"
        self.assertEqual(self.start(self.worker("a\nb\n"), script).wait(60), 0)
        self.assertEqual(self.log(), ["a1", "a2", "b1", "b2"])

    def test_a_job_may_start_its_own_session(self) -> None:
        script = "exec setsid sh -c 'echo ran >> log; exit 1'"
        self.assertEqual(self.start(self.worker(), script).wait(60), 0)
        self.assertEqual(self.log(), ["ran", "ran"])

    def test_jobs_run_under_an_emulator(self) -> None:
        # Under QEMU, vfork() does not wait for the child.
        worker = self.start(self.worker("a\n" * 200), "echo ran >> log",
                            f"qemu-{platform.machine()}")
        self.assertEqual(worker.wait(120), 0, self.errors())
        self.assertEqual(self.log(), ["ran"] * 200)

    def test_a_command_dies_with_quorate_even_without_proc(self) -> None:
        quorate = subprocess.Popen(
            ["unshare", "--map-root-user", "--mount", "sh", "-c",
             'mount -t tmpfs none /proc && exec "$@"', "sh", QUORATE,
             *self.lock(), "--", "sh", "-c",
             "echo $$ > pid; mv pid ready; exec sleep 600"],
            cwd=self.folder)
        self.await_command()
        quorate.kill()
        quorate.wait()
        self.await_that("all processes end", lambda: not self.survivors())

    def test_a_failed_script_can_finish_its_log(self) -> None:
        script = "(sleep 0.1; echo why > log) & exit 3"
        self.assertEqual(self.start(self.lock(), script).wait(60), 3)
        self.assertEqual(self.log(), ["why"])
        (self.folder / "log").unlink()
        self.assertEqual(self.start(self.worker(), script).wait(60), 0)
        self.assertEqual(self.log(), ["why"])

    def test_the_last_job_can_finish_its_log(self) -> None:
        script = "(sleep 0.3; echo done > log) & hide daemon"
        self.assertEqual(self.start(self.worker(), script).wait(60), 0)
        self.assertEqual(self.log(), ["done"])
        self.assertEqual(self.survivors(), [])

    def test_a_job_that_cannot_be_stopped_does_not_run_twice_at_once(
            self) -> None:
        words = self.worker()
        self.start(
            words, "echo $$ > pid; mv pid ready; sleep 3; echo first >> log",
            *WITHOUT_PERMISSION)
        guard = parent_of(parent_of(self.await_command()))
        os.kill(parent_of(guard), signal.SIGTERM)
        self.assertEqual(self.start(words, "echo second >> log").wait(60), 0)
        self.assertEqual(self.log(), ["first", "second"])

    def test_the_signal_that_ends_a_drain_does_not_end_that_wait(self) -> None:
        words = self.worker()
        self.start([*words, "--drain", "1h"],
                   "echo $$ > pid; mv pid ready;"
                   "until [ -e go ]; do sleep 0.05; done; echo first >> log",
                   *WITHOUT_PERMISSION)
        worker = parent_of(parent_of(parent_of(self.await_command())))

        def waits_after_a_signal() -> bool:
            os.kill(worker, signal.SIGTERM)
            return "no permission" in self.errors()

        self.await_that("it tries to stop the job", waits_after_a_signal)
        self.assertIn("waiting until it ends", self.errors())
        (self.folder / "go").touch()
        self.assertEqual(self.start(words, "echo second >> log").wait(60), 0)
        self.assertEqual(self.log(), ["first", "second"])

    def test_a_step_that_cannot_be_stopped_keeps_the_lock(self) -> None:
        for second_signal in False, True:
            words = self.lock()
            (self.folder / "errors").write_text("")
            self.start(
                words, "(until [ -e go ]; do sleep 0.05; done; rm go;"
                "echo first >> log) & echo $$ > pid; mv pid ready; wait",
                *WITHOUT_PERMISSION)
            shell = self.await_command()
            quorate = parent_of(parent_of(parent_of(shell)))
            os.kill(quorate, signal.SIGTERM)
            self.await_that("it waits",
                            lambda: "waiting until" in self.errors())
            # sudo passes a signal on to the shell only.
            os.kill(shell, signal.SIGTERM)
            self.assertEqual(
                self.start([*words, "--wait", "1s"], "true").wait(60), 1)
            if second_signal:
                os.kill(quorate, signal.SIGTERM)
            else:
                (self.folder / "go").touch()
            self.assertEqual(self.start(words, "echo next >> log").wait(60), 0)
            self.assertEqual("may work beside" in self.errors(), second_signal)
        self.assertEqual(self.log(), ["first", "next", "next"])

    def test_a_failure_only_warns_of_what_cannot_be_stopped(self) -> None:
        lock = self.lock()
        self.start(lock, "sleep 600 & exit 3", *WITHOUT_PERMISSION)
        self.await_that("it warns", lambda: "may work beside" in self.errors())
        self.assertEqual(self.start(lock, "true").wait(60), 0)
        self.start(self.worker(), "sleep 600 & exit 3", *WITHOUT_PERMISSION)
        self.await_that("both attempts warn",
                        lambda: self.errors().count("may work beside") == 3)

    def test_ctrl_c_reaches_a_job_as_sigint(self) -> None:
        quorate = self.start(
            self.worker(), """
            trap 'echo INT >> log; exit' INT; trap 'echo TERM >> log' TERM
            echo $$ > pid; mv pid ready
            while :; do sleep 0.1; done""")
        self.await_command()
        os.write(self.keyboard, b"\x03")
        quorate.wait(timeout=60)
        self.assertEqual(self.log(), ["INT"])

    def test_only_a_foreign_sigkill_costs_an_attempt_at_a_stop(self) -> None:
        words = self.worker()
        script = "echo $QUORATE_MESSAGE_ATTEMPT >> log;"
        # The worker itself has to kill the first job.
        quorate = self.start(words, script + "trap '' TERM;" + HIDES_AND_WAITS)
        self.await_command()
        quorate.terminate()
        quorate.wait(timeout=60)
        # A wrapper such as `timeout --kill-after` does that for the second.
        late_kill = "trap 'sleep 0.2; kill -9 $$' TERM;"
        ready = "echo $$ > pid; mv pid ready; sleep 600 & wait"
        quorate = self.start(words, script + late_kill + ready)
        self.await_command()
        quorate.terminate()
        quorate.wait(timeout=60)
        # systemd sends SIGTERM to every process.
        quorate = self.start(words, script + HIDES_AND_WAITS)
        self.await_command()
        for pid in quorate.pid, *self.survivors():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGTERM)
        quorate.wait(timeout=60)
        # It does that too when the kernel has killed a job.
        quorate = self.start(words, script + HIDES_AND_WAITS)
        os.kill(self.await_command(), signal.SIGKILL)
        quorate.terminate()
        quorate.wait(timeout=60)
        self.assertEqual(self.start(words, script).wait(60), 0)
        self.assertEqual(self.log(), ["1", "1", "1", "1", "2"])


if __name__ == "__main__":
    unittest.main()
