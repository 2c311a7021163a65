"""Moves three real ZooKeeper servers and goes back, more than once.

Usage: way_back_test.py QUORATE COORDD
"""

import json
import logging
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kazoo.client import KazooClient

import servers
from servers import TIMEOUT_S, serves, wait_until

QUORATE, COORDD = sys.argv[1:3]
ALL = 1, 2, 3
OFFSET = 5000


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def is_free(port):
    try:
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", port))
    except OSError:
        return False
    return True


class WayBackTest(unittest.TestCase):

    def setUp(self):
        logging.getLogger("kazoo").setLevel(logging.CRITICAL)
        self.scratch = Path(self.enterContext(
            tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))
        self.zookeeper = servers.ZooKeeper(self.scratch, 3)
        self.addCleanup(self.zookeeper.stop)
        self.address = dict(zip(ALL, self.zookeeper.addresses))
        self.members = {}
        self.written = set()
        self.sessions = {}

    def connect(self, *numbers):
        retry = {"max_tries": -1, "max_delay": 0.3}
        client = KazooClient(
            ",".join(self.address[number] for number in numbers or ALL),
            timeout=120, connection_retry=retry, command_retry=retry)
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        client.start(TIMEOUT_S)
        return client

    def write(self, name):
        """Opens a session that stays, and gives it an ephemeral znode."""
        client = self.connect()
        client.retry(client.ensure_path, f"/{name}")
        client.retry(client.create, f"/{name}/", ephemeral=True, sequence=True)
        self.written.add(name)
        self.sessions[client] = client.client_id

    def assert_nothing_is_lost(self, *numbers):
        for client, session in self.sessions.items():
            client.retry(client.sync, "/")
            self.assertEqual(client.client_id, session)
        for number in numbers:
            client = self.connect(number)
            client.retry(client.sync, "/")
            self.assertEqual(set(client.retry(client.get_children, "/")),
                             self.written | {"zookeeper"})
            for name in self.written:
                self.assertTrue(client.retry(client.get_children, f"/{name}"))
            client.stop()

    def quorate(self, command, number, *arguments, code=0):
        done = subprocess.run(
            [QUORATE, "zookeeper", command, self.scratch / f"{number}/zoo.cfg",
             "--dir", self.scratch / f"q{number}", "--json", *arguments],
            env={**os.environ, "QUORATE_COORDD": COORDD}, text=True,
            capture_output=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code else json.loads(done.stdout)

    def command(self, number):
        return [COORDD, "--config", self.scratch / f"{number}.conf",
                "--segment-bytes=4194304"]

    def stop(self, *numbers):
        for number in numbers:
            self.members[number].kill()
            self.members[number].wait()

    def move(self):
        for number in ALL:
            self.quorate("convert", number,
                         "--out", self.scratch / f"{number}.conf")
        self.zookeeper.stop()
        for number in ALL:
            # The sizes of the founders may differ.
            member = self.members[number] = subprocess.Popen(
                [*self.command(number),
                 f"--from-zookeeper-max-znode-bytes={number + 1}000000"])
            self.addCleanup(member.wait)
            self.addCleanup(member.kill)
        self.zookeeper.await_serving()

    def rejoin_empty(self, number):
        """A member that has joined since the move can prove its descent."""
        self.stop(number)
        shutil.rmtree(self.scratch / f"q{number}")
        member = self.members[number] = subprocess.Popen(self.command(number))
        self.addCleanup(member.wait)
        self.addCleanup(member.kill)
        wait_until(lambda: any(self.scratch.glob(f"q{number}/imported-*")),
                   "the new member has marked its directory")

    def go_back(self, number):
        report = self.quorate("go-back", number)
        self.zookeeper.restart(self.address[number])
        return report

    def assert_refuses_to_start(self, number, reason):
        done = subprocess.run(self.command(number), capture_output=True,
                              text=True, timeout=TIMEOUT_S)
        self.assertEqual(done.returncode, 3, done.stderr)
        self.assertIn(reason, done.stderr)

    def rehearse(self):
        def run(number):
            return self.quorate("rehearse", number, f"--port-offset={OFFSET}")

        before = set(self.scratch.iterdir())
        ports = [int(port) + OFFSET for port in re.findall(
            r"server\.\d=127.0.0.1:(\d+)",
            (self.scratch / "1/zoo.cfg").read_text())]
        with ThreadPoolExecutor(len(ALL)) as pool:
            runs = [pool.submit(run, 1)]
            wait_until(lambda: runs[0].done() or listens(ports[0]),
                       "the first rehearsal listens")
            # No rehearsal may draw another's port as a spare one.
            free = [port + shift for port in ports for shift in (0, OFFSET)
                    if is_free(port + shift)]
            runs += [pool.submit(run, number) for number in ALL[1:]]
        # One failure fails the others too, so all are shown.
        self.assertFalse("\n".join(
            str(done.exception()) for done in runs if done.exception()))
        self.assertEqual(free, [])
        for done in runs:
            self.assertIn("3 znodes equal", str(done.result()["carried"]))
        self.assertEqual(set(self.scratch.iterdir()), before)
        self.assertEqual(self.blocking_files(), [])

    def blocking_files(self) -> list[Path]:
        return sorted(self.scratch.glob("*/*/version-2/*.7fffffffffffffff*"))

    def assert_zookeeper_exits(self, reason: str) -> None:
        done = subprocess.run(
            ["java", "-XX:TieredStopAtLevel=1", "-cp", servers.SERVER_JARS,
             "org.apache.zookeeper.server.quorum.QuorumPeerMain",
             self.scratch / "1/zoo.cfg"],
            capture_output=True, text=True, timeout=TIMEOUT_S)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(reason, done.stderr)

    def test_two_round_trips(self):
        self.zookeeper.start()
        self.write("first")
        self.zookeeper.await_serving()
        self.assert_nothing_is_lost(*ALL)
        self.rehearse()
        self.move()
        self.write("moved")
        self.assertEqual(
            self.quorate("go-back", 1, "--dry-run")["expiring_sessions"], [])
        self.assertIn("stop coordd first", self.quorate("go-back", 1, code=5))

        # Member 1 is behind, and machine 3 is down until the others serve.
        self.stop(1)
        self.write("without-1")
        self.stop(2, 3)
        for number in 1, 2:
            self.go_back(number)
        self.assert_nothing_is_lost(1, 2)
        self.write("back")
        self.assert_refuses_to_start(1, "has gone back to ZooKeeper")
        self.assertTrue(self.quorate("go-back", 1)["already_done"])
        self.go_back(3)
        self.assert_nothing_is_lost(*ALL)

        # Member 2 loses its disk. It must not elect member 1, which is behind.
        self.move()
        self.stop(1)
        self.write("second-time")
        self.stop(2, 3)
        shutil.rmtree(self.scratch / "q2")
        self.go_back(1)
        self.assertIn("none of them serves", self.quorate(
            "go-back", 2, "--timeout=1s", code=5))
        self.quorate("go-back", 3, "--no-wait")
        self.zookeeper.restart(self.address[3])
        self.assertTrue(self.go_back(2)["lacks_data"])
        self.assert_nothing_is_lost(*ALL)

        # Either of the two blocking files ends ZooKeeper.
        self.move()
        self.rejoin_empty(3)
        self.stop(*ALL)
        self.assert_zookeeper_exits("run-quorate-zookeeper-go-back")
        self.blocking_files()[0].unlink()
        self.assert_zookeeper_exits("invalid magic number")
        self.quorate("block", 1)
        self.assertEqual(len(self.blocking_files()), 2 * len(ALL))

        # The move is given up by starting ZooKeeper on its old files.
        for path in self.blocking_files():
            path.unlink()
        self.zookeeper.start()
        self.write("aborted")
        wait_until(lambda: serves(self.address[1]), "server 1 serves")
        self.zookeeper.stop()
        self.assert_refuses_to_start(1, "ZooKeeper has served since")
        self.assertIn("ZooKeeper has served since",
                      self.quorate("go-back", 1, code=5))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]], verbosity=2)
