"""Large znodes, read-only mode, and the words that tools parse.

Usage: compatibility_test.py QUORATE COORDD
"""

import logging
import os
import random
import socket
import sys
import tempfile
import unittest
from pathlib import Path

from kazoo import exceptions
from kazoo.client import KazooClient
from kazoo.security import make_digest_acl

import servers
from servers import TIMEOUT_S, wait_until

QUORATE, COORDD = sys.argv[1:3]
LIMIT = 16 << 20


def ask(address, word):
    with socket.create_connection(address.split(":"), TIMEOUT_S) as connection:
        connection.sendall(word.encode())
        return connection.makefile().read()


class CompatibilityTest(unittest.TestCase):

    def setUp(self):
        logging.getLogger("kazoo").setLevel(logging.CRITICAL)
        self.scratch = Path(self.enterContext(
            tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))
        self.ensemble = servers.Quorate(QUORATE, COORDD, self.scratch / "q")
        self.addCleanup(self.ensemble.stop)
        self.ensemble.create("--coordd-flag=--zookeeper-read-only")
        self.first, self.second, self.third = self.ensemble.addresses

    def connect(self, address, **options):
        client = KazooClient(address, timeout=60, **options)
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        client.start(TIMEOUT_S)
        return client

    def test_a_raised_limit_holds_on_both_ports_and_reaches_a_late_member(self):
        data = random.Random(1).randbytes(LIMIT - 100)
        client = self.connect(self.first)
        self.assertRaises(exceptions.ConnectionLoss, client.create, "/a", data)
        self.ensemble.run("member", "limits", f"--set=max_znode_bytes={LIMIT}")
        self.ensemble.kill(self.third)
        (self.scratch / "data").write_bytes(data)
        self.ensemble.run("create", "/a", "--file", str(self.scratch / "data"))
        self.connect(self.second).create("/b", data[::-1])
        self.ensemble.restart(self.third)
        late = self.connect(self.third)
        late.sync("/")
        self.assertTrue(late.get("/a")[0] == data)
        self.assertTrue(late.get("/b")[0] == data[::-1])

    def test_a_member_without_a_quorum_serves_reads_to_those_who_ask(self):
        writer = self.connect(self.first)
        writer.create("/a", b"kept")
        writer.stop()
        self.ensemble.kill(self.second)
        self.ensemble.kill(self.third)
        wait_until(lambda: ask(self.first, "isro") == "ro", "it is read-only")
        reader = self.connect(self.first, read_only=True)
        self.assertEqual(reader.client_state, "CONNECTED_RO")
        self.assertEqual(reader.get("/a")[0], b"kept")
        self.assertRaises(exceptions.NotReadOnlyCallError, reader.delete, "/a")
        self.ensemble.restart(self.second)
        wait_until(lambda: reader.client_state == "CONNECTED", "it may write")
        reader.delete("/a")

    def test_the_words_have_zookeepers_fields(self):
        client = self.connect(self.first, auth_data=[("digest", "bob:pw")])
        client.create("/open", ephemeral=True)
        client.create("/closed", acl=[make_digest_acl("bob", "pw", all=True)])
        client.create("/closed/secret", ephemeral=True)
        session = f"0x{client.client_id[0]:x}"
        self.assertRegex(
            ask(self.first, "cons"),
            rf"sid={session},lop=(CREA|PING),est=\d{{13}},to=60000,lcxid=0x\w+,"
            r"lzxid=0x\w+,lresp=\d+,llat=\d+,minlat=\d+,avglat=\d+,maxlat=\d+")
        dump = ask(self.first, "dump")
        self.assertIn(f"Sessions with Ephemerals (1):\n{session}:\n\t/open\n"
                      "Connections dump:\n", dump)
        self.assertRegex(dump, rf"\tip: /\S+:\d+ sessionId: {session}\n")
        for path in "/open", "/closed/secret":
            client.exists(path, watch=lambda event: None)
        self.assertEqual(ask(self.first, "wchc"), f"{session}\n\t/open\n\n")
        self.assertEqual(ask(self.first, "wchp"), f"/open\n\t{session}\n\n")
        self.assertRegex(ask(self.first, "dirs"), r"^datadir_size: [1-9]")
        self.assertRegex(ask(self.first, "conf"),
                         r"(?s)\ndataDirSize=[1-9].*\nsyncLimit=[1-9]")
        self.assertIn(f"\nhost.name={socket.gethostname()}\n",
                      ask(self.first, "envi"))
        self.assertRegex(ask(self.first, "srvr"),
                         r"built on \d\d/\d\d/\d{4} \d\d:\d\d UTC\n")
        monitors = "".join(ask(address, "mntr")
                           for address in self.ensemble.addresses)
        for line in ["quorum_size\t3", "followers\t2", r"leader_uptime\t\d+",
                     "cnt_fsynctime\t[1-9]", "cnt_election_time\t[1-9]",
                     "peer_state\tleading - broadcast", "cnt_readlatency\t2",
                     "cnt_updatelatency\t3", "response_bytes\t[1-9]"]:
            self.assertRegex(monitors, f"zk_{line}")
        # The client's next ping is due in many seconds, but one may come.
        ask(self.first, "srst")
        self.assertRegex(ask(self.first, "srvr"), "\nReceived: [01]\n")
        ask(self.first, "crst")
        self.assertRegex(ask(self.first, "cons"), "recved=[01],sent=[01],sid")


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]], verbosity=2)
