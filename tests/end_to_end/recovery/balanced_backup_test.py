"""A backup that succeeds holds every write that was acknowledged before it.

All members have an older snapshot, as after any uptime.
"""

import concurrent.futures
import contextlib
import itertools
import json
import os
import socket
import socketserver
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path

import grpc

COMMAND = [os.environ["QUORATE"], "--timeout", "60s"]
NUMBERS = itertools.count()


def quorate(*arguments):
    return subprocess.check_output([*COMMAND, *arguments], text=True)


MEMBERS = [json.loads(line)["address"]
           for line in quorate("cluster", "status", "--json").splitlines()]


def copy(source, sink):
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            sink.sendall(data)
    # Also after a reset, or the other direction would never end.
    with contextlib.suppress(OSError):
        sink.shutdown(socket.SHUT_WR)


class ConnectionBalancer(socketserver.BaseRequestHandler):
    """Gives each connection to the next member."""

    members = itertools.cycle(MEMBERS)

    def handle(self):
        with socket.create_connection(next(self.members).split(":")) as member:
            threading.Thread(target=copy, args=(member, self.request)).start()
            copy(self.request, member)


class CallBalancer(grpc.GenericRpcHandler):
    """Gives each call to the member that `choose` returns for its method."""

    def __init__(self, choose):
        self.choose = choose

    def service(self, details):
        def forward(request, context):
            with grpc.insecure_channel(self.choose(details.method)) as channel:
                try:
                    yield from channel.unary_stream(details.method)(request)
                except grpc.RpcError as error:
                    context.set_trailing_metadata(error.trailing_metadata())
                    context.abort(error.code(), error.details())
        return grpc.unary_stream_rpc_method_handler(forward)


class StallingBalancer(CallBalancer):
    """Sends the first part of a snapshot, and fails once `fail` is set."""

    def __init__(self):
        super().__init__(lambda _: MEMBERS[0])
        self.fail = threading.Event()

    def service(self, details):
        handler = super().service(details)
        if not details.method.endswith("/SaveSnapshot"):
            return handler

        def stall(request, context):
            yield next(handler.unary_stream(request, context))
            self.fail.wait()
            context.abort(grpc.StatusCode.UNAVAILABLE, "the member is gone")
        return grpc.unary_stream_rpc_method_handler(stall)


class BackupTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        quorate("snapshot", "take")

    def balance_calls(self, choose):
        return self.serve(CallBalancer(choose))

    def serve(self, balancer):
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(),
                             handlers=[balancer],
                             options=[("grpc.so_reuseport", 0)])
        port = server.add_insecure_port("127.0.0.1:0")
        server.start()
        self.addCleanup(server.stop, None)
        return f"127.0.0.1:{port}"

    def back_up(self, endpoint, streams, *options):
        """Returns whether it saved the last write or clearly refused."""
        znode = f"/write-{next(NUMBERS):04}"
        quorate("create", znode)
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        file = folder / "backup.snap"
        save = subprocess.run(
            [*COMMAND, "--endpoints", endpoint, "snapshot", "save", "--json",
             "-" if streams else file, *options], capture_output=True)
        if save.returncode != 0:
            self.assertRegex(save.stderr, b"StaleSnapshot.*--from")
            self.assertEqual((save.stdout, list(folder.iterdir())), (b"", []))
            return False
        self.assertIn(b'"quorum_answered":true',
                      save.stderr if streams else save.stdout)
        if streams:
            file.write_bytes(save.stdout)
        self.assertIn(znode, quorate("du", znode, "--snapshot", file))
        return True

    def outcomes(self, endpoint, *options):
        return {self.back_up(endpoint, streams, *options)
                for streams in (False, True) * 2}

    def test_directly(self):
        for member in MEMBERS:
            self.assertEqual(self.outcomes(member), {True})

    def test_through_a_balancer_of_connections(self):
        server = self.enterContext(socketserver.ThreadingTCPServer(
            ("127.0.0.1", 0), ConnectionBalancer))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        self.assertEqual(
            self.outcomes(f"127.0.0.1:{server.server_address[1]}"), {True})

    def test_through_a_balancer_of_calls_in_turn(self):
        members = itertools.cycle(MEMBERS)
        # back_up() accepts a fresh backup and a clear error, and nothing else.
        self.outcomes(self.balance_calls(lambda _: next(members)))

    def test_a_member_that_took_no_snapshot_is_refused(self):
        for odd in "/SaveSnapshot", "/TakeSnapshot":
            balancer = self.balance_calls(
                lambda method, odd=odd: MEMBERS[method.endswith(odd)])
            self.assertEqual(self.outcomes(balancer), {False})
        self.assertEqual(self.outcomes(balancer, "--from", MEMBERS[1]), {True})

    def test_a_signal_during_a_stalled_transfer_ends_the_command(self):
        balancer = StallingBalancer()
        endpoint = self.serve(balancer)
        self.addCleanup(balancer.fail.set)
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        save = subprocess.Popen(
            [*COMMAND, "--endpoints", endpoint,
             "snapshot", "save", folder / "backup.snap"],
            stderr=subprocess.PIPE)
        while save.poll() is None and not any(folder.iterdir()):
            time.sleep(0.01)
        save.terminate()
        balancer.fail.set()
        self.assertIn(b"interrupted; nothing was saved", save.communicate()[1])
        self.assertEqual(list(folder.iterdir()), [])


if __name__ == "__main__":
    unittest.main()
