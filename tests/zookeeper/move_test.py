"""Founds an ensemble from the files of three real ZooKeeper servers.

Usage: move_test.py QUORATE COORDD
"""

import json
import logging
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kazoo.client import KazooClient

import servers
from servers import TIMEOUT_S, wait_until

QUORATE, COORDD = sys.argv[1:3]
# What a founder logs on its way. Every founder reaches the first three.
STEPS = ["directory formatted", "found ZooKeeper's files", "zookeeper listen",
         "has the newest data", "imported ZooKeeper's", "ensemble founded",
         "synchronising a member"]


class MoveTest(unittest.TestCase):

    def setUp(self):
        logging.getLogger("kazoo").setLevel(logging.CRITICAL)
        self.scratch = Path(self.enterContext(
            tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))
        self.zookeeper = servers.ZooKeeper(self.scratch, 3)
        self.addCleanup(self.zookeeper.stop)
        self.members = {}

    def connect(self, **options):
        client = KazooClient(self.zookeeper.hosts, timeout=120, **options,
                             command_retry={"max_tries": -1, "max_delay": 1})
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        client.start(TIMEOUT_S)
        return client

    def convert(self, number):
        subprocess.run(
            [QUORATE, "zookeeper", "convert",
             self.scratch / f"{number}/zoo.cfg",
             "--dir", self.scratch / f"q{number}",
             "--coordd", COORDD, "--jvm-flags=java",
             "--out", self.scratch / f"{number}.conf"], check=True)

    def start(self, number):
        member = self.members[number] = subprocess.Popen(
            [COORDD, "--config", self.scratch / f"{number}.conf",
             "--segment-bytes=4194304"], stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.kill, member)
        return member

    @staticmethod
    def kill(member):
        member.kill()
        member.wait()
        member.stderr.close()

    def kill_at_each_step(self, number):
        """Returns the steps at which it was killed before it first served."""
        done = set()
        while True:
            member = self.start(number)
            for line in member.stderr:
                print(number, line, end="")
                if 'msg="serving"' in line:
                    return done
                if new := {step for step in STEPS if step in line} - done:
                    done |= new
                    break
            else:
                self.fail(f"founder {number} has exited")
            self.kill(member)

    def voters(self):
        address = (self.scratch / "1/zoo.cfg").read_text().split("server.2=")[1]
        listed = subprocess.check_output(
            [QUORATE, "member", "list", "--json", "--endpoints",
             ":".join(address.split(":")[:2])])
        members = json.loads(listed)["members"]
        return {row["id"]: row["voter"] for row in members}

    def test_the_newest_files_found_one_ensemble_and_only_once(self):
        self.zookeeper.start()
        client = self.connect()
        # Server 1 lacks the write, although it has the lowest id.
        self.zookeeper.kill(self.zookeeper.addresses[0])
        client.retry(client.sync, "/")
        client.create("/holder", b"late", ephemeral=True)
        before, session = client.get("/holder"), client.client_id
        self.convert(2)
        self.assertIn("stop this machine's ZooKeeper server first",
                      self.start(2).communicate(timeout=TIMEOUT_S)[1])
        # That start has formatted the directory, which is one of the steps.
        shutil.rmtree(self.scratch / "q2")
        for number in 1, 2, 3:
            self.convert(number)
        self.zookeeper.stop()
        client.stop()  # The servers are down, so the session stays open.

        with ThreadPoolExecutor() as pool:
            killed = pool.map(self.kill_at_each_step, [1, 2, 3])
            for steps in killed:
                self.assertLessEqual(set(STEPS[:3]), steps)
        client = self.connect(client_id=session)
        self.assertEqual(client.client_id, session)
        self.assertEqual(client.get("/holder"), before)
        self.assertEqual(self.voters(), {1: True, 2: True, 3: True})
        client.stop()

        # Even if all disks are lost, ZooKeeper's old data stays where it is.
        for number in 1, 2, 3:
            self.kill(self.members[number])
            shutil.rmtree(self.scratch / f"q{number}")
        for number in 1, 2, 3:
            log = self.start(number).stderr
            wait_until(lambda: "waiting to be admitted" in log.readline(),
                       "the member only joins")


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]], verbosity=2)
