"""Tests proto/example/session_client.py; grpc_example_test.sh runs this.

The client reaches each member through a relay, so that a fault strikes at a
chosen message, however slow the machine is.
"""

import base64
import concurrent.futures
import contextlib
import json
import os
import socket
import subprocess
import sys
import tempfile
import time
import unittest

import grpc
from proto.coord.v1 import coord_pb2, coord_pb2_grpc
from proto.example import session_client

WRITES = 5000
MULTI_PATHS = [f"/test/multi/{index:04}" for index in range(1000)]


def quorate(*arguments):
    return subprocess.check_output(
        [os.environ["QUORATE"], "--timeout", "60s", *arguments], text=True)


def create(path, data=b"", mode="PERSISTENT"):
    return {"create": {"path": path, "mode": f"CREATE_MODE_{mode}",
                       "data": base64.b64encode(data).decode()}}


class Relay(coord_pb2_grpc.CoordServicer):
    """Forwards a stream until `breaks_at` is true of a member's message."""

    def __init__(self, address, breaks_at, timeout_ms):
        self.address = address
        self.breaks_at = breaks_at
        self.timeout_ms = timeout_ms

    def Session(self, requests, context):
        with grpc.insecure_channel(self.address) as channel:
            with contextlib.suppress(grpc.RpcError):
                stub = coord_pb2_grpc.CoordStub(channel)
                yield from self.until_break(
                    stub.Session(self.with_timeout(requests)))
        context.set_code(grpc.StatusCode.UNAVAILABLE)

    def with_timeout(self, requests):
        with contextlib.suppress(grpc.RpcError):
            first = next(requests)
            first.hello.timeout_ms = self.timeout_ms
            yield first
            yield from requests

    def until_break(self, frames):
        for frame in frames:
            for index, message in enumerate(frame.messages):
                if self.breaks_at(message):
                    yield coord_pb2.ServerFrame(messages=frame.messages[:index])
                    return
            yield frame


class ClientTest(unittest.TestCase):
    def start_client(self, breaks_at, timeout_ms, stdin=subprocess.PIPE):
        addresses = []
        for line in quorate("cluster", "status", "--json").splitlines():
            server = grpc.server(
                concurrent.futures.ThreadPoolExecutor(),
                options=[("grpc.so_reuseport", 0)])
            relay = Relay(json.loads(line)["address"], breaks_at, timeout_ms)
            coord_pb2_grpc.add_CoordServicer_to_server(relay, server)
            port = server.add_insecure_port("127.0.0.1:0")
            addresses.append(f"127.0.0.1:{port}")
            server.start()
            self.addCleanup(server.stop, None)
        client = self.enterContext(subprocess.Popen(
            [sys.executable, "proto/example/session_client.py", "/test",
             *addresses],
            stdin=stdin, stdout=subprocess.PIPE, text=True))
        self.addCleanup(client.kill)
        return client


class IdleTest(ClientTest):
    def test_pings_keep_the_session_alive(self):
        messages = []
        client = self.start_client(messages.append, timeout_ms=10_000)
        write = create("/mine", mode="EPHEMERAL")
        print(json.dumps(write), file=client.stdin, flush=True)
        self.assertEqual(client.stdout.readline(), "OK /mine\n")
        timeout_ms = max(message.welcome.timeout_ms for message in messages)
        messages.clear()

        time.sleep(1.3 * timeout_ms / 1000)
        self.assertIn("mine", quorate("ls", "/").split())
        # Reconnecting would also have kept the session alive.
        self.assertEqual({message.WhichOneof("message")
                          for message in messages}, {"reply"})

        client.communicate(timeout=120)
        self.assertEqual(client.returncode, 0)
        self.assertNotIn("mine", quorate("ls", "/").split())


class ConnectTest(unittest.TestCase):
    def test_it_leaves_silent_and_refusing_addresses_and_says_why(self):
        # With 60 addresses, each gets one second of the timeout of a minute.
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        refusing = self.enterContext(socket.socket())
        refusing.bind(("127.0.0.1", 0))
        bad = [f"127.0.0.1:{each.getsockname()[1]}"
               for each in (silent, refusing, silent)]
        status = quorate("cluster", "status", "--json").splitlines()[0]
        client = subprocess.run(
            [sys.executable, "proto/example/session_client.py", "/none", *bad,
             *[json.loads(status)["address"]] * 57],
            input=json.dumps(create("/reached")), capture_output=True,
            text=True, timeout=120)
        self.assertEqual(client.stdout, "OK /reached\n", client.stderr)
        self.assertIn(f"leaving {bad[0]}: no Welcome", client.stderr)
        self.assertRegex(client.stderr, f"leaving {bad[1]}: .*refused")


class ResumeTest(unittest.TestCase):
    def test_a_gap_raises_the_pin_but_not_the_resume_point(self):
        session = session_client.Session("/test", [])
        connection = session_client.Connection(session)
        for message in (
                {"reply": {"tag": session_client.WATCH_TAG, "zxid": 3}},
                {"event": {"path": "/test", "zxid": 6}},
                {"event": {"path": "/test", "zxid": 9, "gap": True}}):
            connection.on_message(coord_pb2.ServerMessage(**message))
        self.assertEqual(session.watch.resume_after, 5)
        self.assertEqual(session.hello.pin.highest_zxid, 9)


class FaultTest(ClientTest):
    def setUp(self):
        self.killed_at_zxid = 0
        self.has_broken_multi = False
        self.replies = []

    def breaks_at(self, message):
        if message.HasField("reply"):
            self.replies.append(message.reply)
        if "/2500-" in message.reply.write.path and not self.killed_at_zxid:
            self.killed_at_zxid = message.reply.zxid
            quorate("cluster", "kill", "leader")
            return True
        if message.event.path == MULTI_PATHS[500] and not self.has_broken_multi:
            self.has_broken_multi = True
            return True
        return False

    def test_no_write_or_event_is_lost(self):
        quorate("put", "/test/writes", "")
        quorate("put", "/test/multi", "")
        # A sequential create that is applied twice leaves two znodes.
        writes = [create(f"/test/writes/{index:04}-",
                         mode="PERSISTENT_SEQUENTIAL")
                  for index in range(WRITES)]
        writes.insert(1000, create("/test/large", bytes(4_000_000)))
        writes.insert(4000, {"multi": {"ops": list(map(create, MULTI_PATHS))}})

        file = self.enterContext(tempfile.TemporaryFile("w+"))
        file.write("\n".join(map(json.dumps, writes)))
        file.seek(0)
        client = self.start_client(
            self.breaks_at, timeout_ms=120_000, stdin=file)
        output, _ = client.communicate(timeout=300)
        self.assertEqual(client.returncode, 0)
        lines = [line.split(" ") for line in output.splitlines()]
        events = [path for kind, path in lines if kind == "EVENT_TYPE_CREATED"]
        results = [line for line in lines if line[0] != "EVENT_TYPE_CREATED"]

        # Every other write was applied once, in order, and reported so.
        paths = [f"/test/writes/{index:04}-{index:010}"
                 for index in range(WRITES)]
        self.assert_children("/test", ["/test/multi", "/test/writes"])
        self.assert_children("/test/writes", paths)
        self.assert_children("/test/multi", MULTI_PATHS)
        self.assertEqual(results.pop(4000), ["OK", ""])
        self.assertEqual(results.pop(1000), ["BadRequest", ""])
        for result, path in zip(results, paths, strict=True):
            self.assertEqual(result, ["OK", path])
        missed = set(paths + MULTI_PATHS) - set(events)
        self.assertEqual(len(missed), 0, "events were missed")

        # The large write left its number free while others were in flight.
        errors = {(reply.error.kind, reply.zxid) for reply in self.replies}
        self.assertLessEqual({("BadRequest", 0), ("OutOfOrder", 0)}, errors)
        # An applied write was resent, and a new leader took the later ones.
        answered = [reply.write.path for reply in self.replies]
        self.assertGreater(answered.count(paths[2500]), 1)
        last_zxid = max(reply.zxid for reply in self.replies)
        self.assertGreater(last_zxid >> 32, self.killed_at_zxid >> 32)
        # The client had only a part of the multi's events at the break.
        self.assertGreater(events.count(MULTI_PATHS[0]),
                           events.count(MULTI_PATHS[-1]))

    def assert_children(self, parent, paths):
        names = quorate("ls", parent).split()
        for name, path in zip(names, paths, strict=True):
            self.assertEqual(f"{parent}/{name}", path)


if __name__ == "__main__":
    unittest.main()
