"""What a command gets from `quorate process`, and how it is stopped."""

import contextlib
import json
import os
import pty
import signal
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path

QUORATE = os.environ["QUORATE"]


class WorkerTest(unittest.TestCase):

    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.topic = self.id().rpartition(".test_")[2]
        self.quorate("topic", "create", self.topic)
        self.process = [
            "process", self.topic, "--group", self.topic, "--db", "db"
        ]

    def quorate(self,
                *words: str,
                code: int = 0,
                lines: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        done = subprocess.run([QUORATE, *words],
                              input=lines,
                              cwd=self.folder,
                              capture_output=True,
                              timeout=120,
                              check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def send(self, lines: bytes, *options: str) -> None:
        self.quorate("produce", self.topic, *options, lines=lines)

    def work(self,
             script: str,
             *options: str,
             code: int = 0) -> subprocess.CompletedProcess[bytes]:
        return self.quorate(*self.process,
                            "--until-end",
                            *options,
                            "--",
                            "sh",
                            "-c",
                            script,
                            code=code)

    def await_that(self, what: str, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), deadline, f"never: {what}")
            time.sleep(0.02)

    def start(self, script: str,
              *options: str) -> tuple[subprocess.Popen[bytes], int]:
        """Returns a worker whose job has created "ready", and its keyboard."""
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        errors = (self.folder / "errors").open("w")
        self.addCleanup(errors.close)
        worker = subprocess.Popen([
            "env", "--default-signal=INT", "setsid", "--ctty", QUORATE,
            *self.process, *options, "--", "sh", "-c", script
        ],
                                  cwd=self.folder,
                                  stdin=terminal,
                                  stderr=errors)
        self.addCleanup(worker.kill)
        self.await_that("the job starts", (self.folder / "ready").exists)
        (self.folder / "ready").unlink()
        return worker, keyboard

    def survivors(self) -> list[str]:
        found = []
        for link in Path("/proc").glob("[0-9]*/cwd"):
            with contextlib.suppress(OSError):
                if link.readlink() == self.folder:
                    found.append(link.parent.name)
        return found

    def test_input_and_variables(self) -> None:
        values = [b"$(touch x) \0\xff\r", b"", b"v" * 1_000_000, b"last"]
        keys = [b"`k` \xff", b"zero\0byte", b"k" * 100_000, b"k" * 140_000]
        for key, value in zip(keys[:2] + [b""], values):
            self.send(key + b":" + value + b"\n", "--key-separator", ":")
        self.send(b"".join(key + b":last\n" for key in keys[2:]),
                  "--key-separator", ":")
        done = self.work(
            'n=$QUORATE_MESSAGE_OFFSET; cat > value$n;'
            'printf %s "${QUORATE_MESSAGE_KEY-unset}" > key$n;'
            'echo $QUORATE_MESSAGE_TOPIC $QUORATE_MESSAGE_PARTITION'
            ' $QUORATE_MESSAGE_ATTEMPT'
        )
        self.assertEqual([(self.folder / f"value{n}").read_bytes()
                          for n in range(4)], values)
        self.assertEqual([(self.folder / f"key{n}").read_bytes()
                          for n in range(5)],
                         [keys[0], b"unset", b"", keys[2], b"unset"])
        self.assertEqual(done.stderr.count(b"runs without QUORATE_MESSAGE_KEY"),
                         2)
        self.assertEqual(
            done.stdout.decode(), f"{self.topic} 0 1\n" * 5 +
            "finished 5, repeated 0, skipped 0, dead-lettered 0\n")

    def test_the_group_names_a_worker(self) -> None:
        self.send(b"a\n")
        worker, _ = self.start(": > ready; sleep 600")
        self.assertIn(
            f" pid-{worker.pid}@{os.uname().nodename} ",
            self.quorate("group", "describe", self.topic).stdout.decode())

    def test_unread_input(self) -> None:
        self.send(b"v" * 1_000_000 + b"\n")
        self.assertIn(b"finished 1,", self.work("true").stdout)

    def test_dead_letter_topic(self) -> None:
        self.quorate("topic", "create", "dead")
        self.send(b"bad\ngood\n")
        script = 'echo $QUORATE_MESSAGE_ID >> ids; grep -q good || exit 7'
        done = self.work(script, "--attempts", "2", "--dlq-topic", "dead",
                         "--json")
        self.assertEqual(json.loads(done.stdout), {
            "finished": 1,
            "repeated": 1,
            "skipped": 0,
            "dead_lettered": 1
        })
        letter = json.loads(
            self.quorate("dlq", "list", "--queue", "dead", "--json").stdout)
        self.assertEqual(letter["message"], "the command exited with code 7")
        self.quorate("dlq", "replay", "--queue", "dead")
        self.work("echo $QUORATE_MESSAGE_ID >> ids")
        self.assertEqual([
            name == letter["message_id"]
            for name in (self.folder / "ids").read_text().split()
        ], [True, True, False, True])

    def test_a_missing_queue_fails_at_the_start(self) -> None:
        self.send(b"a\n")
        done = self.work("cat", "--dlq-topic", "mistyped", code=1)
        self.assertIn(b"NoTopic", done.stderr)
        self.assertEqual(done.stdout, b"")

    def test_a_new_database_is_refused_or_follows_the_group(self) -> None:
        reset = ["group", "reset", self.topic, self.topic, "--to"]
        self.send(b"a\n")
        self.work("cat >> done")
        # As after a crash, only the database knows that the job is finished.
        self.quorate(*reset, "earliest")
        self.work("cat >> done")
        self.process[-1] = "new"
        refusal = self.work("cat >> done", code=1).stderr.decode()
        for way_on in ("--db", "--follow-group", " ".join(reset)):
            self.assertIn(way_on, refusal)
        self.work("cat >> done", "--follow-group")
        self.send(b"skipped\n")
        self.quorate(*reset, "latest")
        self.send(b"b\n")
        self.work("cat >> done", "--follow-group")
        self.assertEqual((self.folder / "done").read_text(), "ab")
        self.quorate(*self.process, "--follow-group", code=2)

    def test_a_refused_worker_runs_no_job_first(self) -> None:
        self.quorate("topic", "delete", self.topic)
        self.quorate("topic", "create", self.topic, "--partitions", "8")
        self.send(b"a\n", "--partition", "7")
        self.work("true")
        for partition in range(7):
            self.send(b"b\n", "--partition", str(partition))
        self.process[-1] = "wrong"
        self.assertIn(b"finished 0,", self.work("true", code=1).stdout)
        self.process[-1] = "db"
        self.assertIn(b"finished 7,", self.work("true").stdout)

    def test_a_follower_finds_the_end_while_new_jobs_arrive(self) -> None:
        self.quorate("topic", "delete", self.topic)
        self.quorate("topic", "create", self.topic, "--partitions", "2")
        self.send(b"a\n", "--partition", "1")
        self.work("true")
        self.send(b"b\n", "--partition", "0")
        self.process[-1] = "new"
        self.work(f"seq 2 | '{QUORATE}' produce {self.topic} --partition 0",
                  "--follow-group")

    def test_a_new_follower_does_not_repeat_a_running_job(self) -> None:
        self.quorate("topic", "delete", self.topic)
        self.quorate("topic", "create", self.topic, "--partitions", "2")
        # Only one partition changes hands, so each has the job once.
        for partition in "0", "1":
            self.send(f"{partition}\n".encode(), "--partition", partition)
            self.process[-1] = "old"
            old, _ = self.start(": > ready; sleep 4; cat >> done",
                                "--follow-group", "--drain", "1m")
            self.process[-1] = "new"
            # It has to wait for that job, which is no reason to time out.
            self.work("cat >> done", "--follow-group", "--timeout", "2s")
            old.terminate()
            self.assertEqual(old.wait(timeout=60), 0)
        self.assertEqual((self.folder / "done").read_text(), "01")

    def test_without_a_queue(self) -> None:
        self.send(b"a\nb\n")
        stopped = self.work("kill -KILL $$", "--attempts", "1",
                            code=1).stderr.decode()
        self.assertIn(f"offset 0 of {self.topic}", stopped)
        self.assertIn("killed by signal 9", stopped)
        self.assertIn("--dlq FILE", stopped)
        self.assertTrue(
            self.work("cat", "--attempts",
                      "1").stdout.startswith(b"abfinished 2"))

    def test_usage_errors(self) -> None:
        self.quorate(*self.process, "--", "no-such-program", code=2)
        self.quorate(*self.process, "--", "/", code=2)
        self.quorate(*self.process, "--", code=2)
        self.quorate(*self.process, "--dlq", "spool", code=2)
        broker = json.loads(
            self.quorate("controller", "show", "--json").stdout)["asked"]
        for own in (self.topic, f"{self.topic}@{broker}"):
            self.quorate(*self.process, "--dlq-topic", own, "--", "true",
                         code=2)
        self.send(b"a\n")
        (self.folder / "job").write_text("#!/no/such/interpreter\n")
        (self.folder / "job").chmod(0o755)
        self.quorate(*self.process, "--", "./job", code=2)
        self.work("[ $QUORATE_MESSAGE_ATTEMPT = 1 ]", "--attempts", "2")

    def test_a_closed_pipe_costs_no_attempt(self) -> None:
        self.send(b"a\n")
        read_end, write_end = os.pipe()
        os.close(read_end)
        self.addCleanup(os.close, write_end)
        code = subprocess.call([QUORATE, *self.process, "--", "cat"],
                               stdout=write_end,
                               cwd=self.folder,
                               timeout=120)
        self.assertEqual(code, 5)
        self.work("[ $QUORATE_MESSAGE_ATTEMPT = 1 ]", "--attempts", "2")

    def test_signals_cost_no_attempt(self) -> None:
        self.send(b"a\n")
        script = ("echo $QUORATE_MESSAGE_ATTEMPT >> attempts;"
                  "trap 'exit 0' TERM; sleep 600 & : > ready; wait")
        for cause in "SIGTERM", "SIGTERM for the group", "Ctrl-C":
            worker, keyboard = self.start(script)
            if cause == "Ctrl-C":
                os.write(keyboard, b"\x03")
            else:
                os.kill(worker.pid if cause == "SIGTERM" else -worker.pid,
                        signal.SIGTERM)
            self.assertEqual(worker.wait(timeout=60), 0, cause)
            self.await_that(f"the job ends after {cause}",
                            lambda: not self.survivors())
        self.work("echo $QUORATE_MESSAGE_ATTEMPT >> attempts")
        self.assertEqual((self.folder / "attempts").read_text().split(),
                         ["1"] * 4)

    def test_drain(self) -> None:
        self.send(b"a\nb\n")
        script = ("echo $(cat)$QUORATE_MESSAGE_ATTEMPT >> log; : > ready;"
                  "until [ -e go ]; do sleep 0.05; done")
        worker, _ = self.start(script, "--drain", "100ms")
        worker.terminate()
        self.assertEqual(worker.wait(timeout=60), 0)
        for second_signal in True, False:
            worker, keyboard = self.start(script, "--drain", "1h")
            os.write(keyboard, b"\x03")
            self.await_that(
                "the worker drains", lambda: "waiting up to 1h" in
                (self.folder / "errors").read_text())
            with self.assertRaises(subprocess.TimeoutExpired):
                worker.wait(timeout=0.5)
            if second_signal:
                worker.terminate()
            else:
                (self.folder / "go").touch()
            self.assertEqual(worker.wait(timeout=60), 0)
        log = self.folder / "log"
        self.assertEqual(log.read_text().split(), ["a1"] * 3)
        self.work(script)
        self.assertEqual(log.read_text().split(), ["a1"] * 3 + ["b1"])

    def test_a_job_that_was_signalled_too_is_not_finished(self) -> None:
        self.send(b"a\n")
        log = "echo $QUORATE_MESSAGE_ATTEMPT >> attempts;"
        ends = (signal.SIGTERM, 0), (signal.SIGTERM, 1), (signal.SIGINT, 0)
        for number, code in ends:
            worker, _ = self.start(
                f"{log} trap 'exit {code}' TERM INT; : > ready;"
                "while :; do sleep 0.05; done", "--drain", "1h")
            others = set(map(int, self.survivors())) - {worker.pid}
            for pid in worker.pid, *others:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, number)
            self.assertEqual(worker.wait(timeout=60), 0)
        self.work(log)
        self.assertEqual((self.folder / "attempts").read_text().split(),
                         ["1"] * 4)

    def test_a_job_that_is_signalled_before_its_worker_runs_again(self) -> None:
        self.send(b"a\nb\nc\n")
        worker, _ = self.start(
            "job=$(cat)$QUORATE_MESSAGE_ATTEMPT; echo $job >> log;"
            "case $job in a2 | b2 | c1) exit ;; esac;"
            "trap 'exit 0' TERM; : > ready; while :; do sleep 0.05; done",
            "--until-end")

        def signal_all_but_the_worker() -> None:
            # While it is stopped, it cannot judge the job too early.
            worker.send_signal(signal.SIGSTOP)
            for pid in set(map(int, self.survivors())) - {worker.pid}:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGTERM)
            worker.send_signal(signal.SIGCONT)

        signal_all_but_the_worker()
        self.await_that("b starts", (self.folder / "ready").exists)
        signal_all_but_the_worker()
        self.assertEqual(worker.wait(timeout=60), 0)
        self.assertEqual((self.folder / "log").read_text().split(),
                         ["a1", "a2", "b1", "b2", "c1"])

    def test_a_signal_counts_where_proc_does_not_show_it(self) -> None:
        self.send(b"a\n")
        # As under gVisor, the launcher's status has no lines for signals.
        status = "/proc/$PPID/status"
        script = (f"grep -Ev '^(Sig|Shd)' {status} > status;"
                  f"mount --bind status {status} || exit;"
                  "echo $QUORATE_MESSAGE_ATTEMPT >> attempts;"
                  "[ $QUORATE_MESSAGE_ATTEMPT = 2 ] || kill $PPID")
        subprocess.run(["unshare", "--map-root-user", "--mount", QUORATE,
                        *self.process, "--until-end", "--", "sh", "-c", script],
                       cwd=self.folder, timeout=120, check=True)
        self.assertEqual((self.folder / "attempts").read_text(), "1\n2\n")

    def test_giving_up_and_replaying_one_dead_letter(self) -> None:
        self.send(b"a\nb\nc\n")
        script = ("echo $(cat)$QUORATE_MESSAGE_ATTEMPT >> log;"
                  "exit $((63 + QUORATE_MESSAGE_ATTEMPT))")
        options = ["--attempts", "50", "--give-up-on", "65"]
        self.work(script, *options, code=1)
        self.work("echo $(cat)$QUORATE_MESSAGE_ATTEMPT >> log; exit 65",
                  *options, "--dlq", "spool")
        replay = ["dlq", "replay", "--spool", "spool"]
        self.assertIn(b"1 sent again, 0 failed; 2 waiting",
                      self.quorate(*replay, "2").stdout)
        self.assertIn(b"replayed already", self.quorate(*replay, "2").stderr)
        self.quorate(*replay, "4", code=1)
        self.quorate(*replay, "1", "--topic", "other", code=2)
        self.quorate("dlq", "replay", "0/1", "--queue", self.topic, code=2)
        self.work("echo $(cat) >> log")
        self.assertEqual((self.folder / "log").read_text().split(),
                         ["a1", "a2", "a3", "b1", "c1", "b"])

    def test_lines_with_the_same_id_run_once(self) -> None:
        self.send(b"a\na\n", "--id", "x")
        self.send(b"a\na\nb\n", "--id", "x")
        self.send(b"a\n", "--id", "y")
        self.send(b"other\n", "--id", "x")
        self.send(b"key:a\n", "--id", "x", "--key-separator", ":")
        self.assertEqual(
            self.work("echo ${QUORATE_MESSAGE_ID%-*} $(cat)").stdout,
            b"x-1 a\nx-2 a\nx-3 b\ny-1 a\nx-1 other\nx-1 a\n"
            b"finished 6, repeated 0, skipped 2, dead-lettered 0\n")

    def test_a_long_id_is_cut_but_counts_whole(self) -> None:
        for end in "1", "2":
            self.send(b"a\n", "--id", "x" + "\u00e9" * 100 + end)
        self.assertRegex(
            self.work("echo $QUORATE_MESSAGE_ID").stdout.decode(),
            "^(x\u00e9{17}-1-[0-9a-f]{16}\n){2}finished 2")

    def test_repeated_lines_reach_the_same_partition(self) -> None:
        self.quorate("topic", "delete", self.topic)
        self.quorate("topic", "create", self.topic, "--partitions", "8")
        for _ in range(4):
            self.send(b"1\n2\n3\n", "--id", "together")
            self.send(b"4\n5\n6\n", "--id", "spread", "--batch-bytes", "1")
        read = self.quorate("consume", self.topic, "--until-end", "--json")
        places = {(int(record["value"]), record["partition"])
                  for record in map(json.loads, read.stdout.splitlines())}
        partitions = [partition for _, partition in sorted(places)]
        self.assertEqual(len(partitions), 6, places)
        self.assertEqual(len(set(partitions[:3])), 1)
        self.assertEqual(len(set(partitions[3:])), 3)


if __name__ == "__main__":
    unittest.main()
