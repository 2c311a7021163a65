"""Misbehaving clients of the ZooKeeper port harm only themselves.

Usage: bad_input_test.py QUORATE COORDD
"""

import json
import os
import socket
import struct
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

from kazoo.client import KazooClient

import servers
from servers import TIMEOUT_S, wait_until

MAX_CONNECTIONS = 8


def frame(body):
    return struct.pack(">i", len(body)) + body


HANDSHAKE = frame(struct.pack(">iqiq", 0, 0, 4000, 0) + frame(bytes(16)))
GET_LARGE = frame(struct.pack(">ii", 1, 4) + frame(b"/large") + b"\0")


class BadInputTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        scratch = cls.enterClassContext(
            tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")))
        cls.cluster = servers.Quorate(*sys.argv[1:3], Path(scratch) / "q")
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.create(
            "--members", "1", "--coordd-flag="
            f"--zookeeper-max-connections-per-address={MAX_CONNECTIONS}")
        cls.bystander = KazooClient(cls.cluster.hosts, timeout=60)
        cls.bystander.start(TIMEOUT_S)
        cls.addClassCleanup(cls.bystander.stop)
        cls.bystander.create("/large", bytes(1_000_000))
        cls.state_changes = []
        cls.bystander.add_listener(cls.state_changes.append)

    def setUp(self):
        wait_until(lambda: self.metric("quorate_zookeeper_connections") == 1,
                   "only the bystander is connected")

    def tearDown(self):
        self.assertIsNotNone(self.bystander.exists("/large"))
        self.assertEqual(self.state_changes, [])

    def metric(self, name):
        member = json.loads(self.cluster.run("cluster", "status", "--json"))
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{member['metrics']}/metrics") as page:
            return next(float(line.split()[-1])
                        for line in page.read().decode().splitlines()
                        if line.startswith(name + " "))

    def connect(self, first_bytes=b""):
        host, port = self.cluster.hosts.split(":")
        connection = socket.create_connection((host, int(port)), TIMEOUT_S)
        self.addCleanup(connection.close)
        connection.sendall(first_bytes)
        return connection

    def test_a_bad_frame_closes_its_connection(self):
        before = self.metric("quorate_zookeeper_malformed_total")
        for data, answered in [(b"GET / HTTP/1.1\r\n\r\n", 0),
                               (frame(b"short"), 0),
                               (struct.pack(">i", -7), 0),
                               (HANDSHAKE + frame(b""), 40)]:
            received = self.connect(data).makefile("rb").read()
            self.assertEqual(len(received), answered, data)
        self.assertEqual(self.metric("quorate_zookeeper_malformed_total"),
                         before + 4)

    def test_a_client_that_falls_silent_is_closed(self):
        cut = self.connect(HANDSHAKE + GET_LARGE[:9])
        self.assertEqual(self.connect().recv(1), b"")
        self.assertEqual(len(cut.makefile("rb").read()), 40)

    def test_a_client_that_never_reads_costs_little_and_is_closed(self):
        before = self.metric("process_resident_memory_bytes")
        self.connect(HANDSHAKE + GET_LARGE * 2000)
        wait_until(lambda: self.metric("quorate_zookeeper_connections") == 2,
                   "the client is connected")
        wait_until(lambda: self.metric("quorate_zookeeper_connections") == 1,
                   "the client is disconnected")
        self.assertLess(self.metric("process_resident_memory_bytes") - before,
                        200e6)

    def test_a_client_that_reads_gets_any_amount(self):
        replies = [self.bystander.get_async("/large") for _ in range(200)]
        for reply in replies:
            self.assertEqual(len(reply.get(timeout=TIMEOUT_S)[0]), 1_000_000)

    def test_a_slow_reader_keeps_its_session(self):
        # Its requests fill the pipeline, so the member reads no ping either.
        brief = frame(struct.pack(">iqiq", 0, 0, 2000, 0) + frame(bytes(16)))
        with self.connect(brief + GET_LARGE * 200).makefile("rb") as replies:
            self.assertEqual(len(replies.read(40)), 40)
            for quarter in range(4 * 200):
                time.sleep(0.1 if quarter < 32 else 0)
                self.assertEqual(len(replies.read(250_023)), 250_023)

    def test_silent_connections_make_way_for_a_probe(self):
        silent = [self.connect() for _ in range(MAX_CONNECTIONS - 1)]
        time.sleep(1.5)
        self.assertEqual(self.connect(b"ruok").recv(4), b"imok")
        self.assertEqual(silent[0].recv(1), b"")

    def test_connections_per_address_are_limited(self):
        for _ in range(MAX_CONNECTIONS - 1):
            self.assertTrue(self.connect(HANDSHAKE).recv(1))
        self.assertEqual(self.connect().recv(1), b"")
        self.assertEqual(
            self.metric("quorate_zookeeper_refused_connections_total"), 1)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2)
