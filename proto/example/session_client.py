"""An example client that follows the comments in coord.proto.

It applies each line of its input, a Write in JSON, exactly once, and prints
the results and all events under PATH. Events may repeat after a reconnect.
Generate the stubs as docs/api.md shows. Then run, in the repository's root:

  out/bin/quorate cluster up --dir out/example --members 1 --base-port 7400
  export PYTHONPATH=out/python
  echo '{"create": {"path": "/greeting", "data": "aGVsbG8="}}' |
    /usr/bin/python3 proto/example/session_client.py /greeting 127.0.0.1:7400
  out/bin/quorate cluster down --dir out/example
"""

import contextlib
import itertools
import os
import queue
import sys
import threading
import time
from typing import Iterator

import grpc  # type: ignore
from google.protobuf import json_format  # type: ignore
from proto.coord.v1 import (  # type: ignore
    coord_pb2 as pb, coord_pb2_grpc, tree_pb2)

MIB = 1 << 20
PING_TAG, WATCH_TAG = -1, -2
TRY_ANOTHER_MEMBER = ("NotServing", "Stopped", "SessionMoved")
FATAL = ("SessionExpired", "WrongPassword", "BadRequest", "Incompatible")


class Reconnect(Exception):
    """The session must move to the next member."""


class Session:
    """Holds everything that outlives a connection."""

    def __init__(self, path: str, addresses: list[str]) -> None:
        self.addresses = addresses
        self.hello = pb.Hello(
            api_version=1, password=os.urandom(16), timeout_ms=60_000)
        self.watch = pb.AddWatch(path=path, kind="WATCH_KIND_RECURSIVE")
        self.timeout = self.hello.timeout_ms / 1000
        self.refreshed_at = time.monotonic()
        # The writes without a final reply. The first has number `acked + 1`.
        self.writes: list[pb.Write] = []
        self.acked = self.exit_code = 0

    def read_input(self) -> None:
        try:
            for line in open(0, encoding="utf-8"):
                write = json_format.Parse(line, pb.Write())
                if write.ByteSize() > 9 * MIB:
                    raise ValueError("the line holds more than 9 MiB")
                self.writes.append(write)
        except (json_format.ParseError, ValueError) as error:
            print(f"expected a Write in JSON: {error}", file=sys.stderr)
            self.exit_code = 2
        self.writes.append(pb.Write(close_session={}))


class Connection:
    """Runs one stream of the session."""

    def __init__(self, session: Session) -> None:
        self.session = session
        self.outbox: queue.Queue[pb.ClientFrame | None] = queue.Queue()
        self.inbox: queue.Queue[pb.ServerMessage | Reconnect] = queue.Queue()
        self.tags = itertools.count(1)
        self.in_flight: set[int] = set()  # the tags of unanswered writes
        self.window = 0  # until the Welcome
        self.is_watching = False
        self.pinged_at = self.heard_at = time.monotonic()

    def run(self, channel: grpc.Channel) -> None:
        self.outbox.put(pb.ClientFrame(hello=self.session.hello))
        stub = coord_pb2_grpc.CoordStub(channel)
        frames = stub.Session(iter(self.outbox.get, None))
        threading.Thread(target=self.receive, args=[frames]).start()
        try:
            while True:
                self.keep_alive()
                if self.is_watching and self.inbox.empty():
                    self.send_writes()
                with contextlib.suppress(queue.Empty):
                    self.on_message(self.inbox.get(timeout=0.05))
        finally:
            self.outbox.put(None)

    def receive(self, frames: Iterator[pb.ServerFrame]) -> None:
        try:
            for frame in frames:
                for message in frame.messages:
                    self.inbox.put(message)
            self.inbox.put(Reconnect("the stream has ended"))
        except grpc.RpcError as error:
            self.inbox.put(Reconnect(error.details() or error.code().name))

    def send(self, *requests: pb.Request) -> None:
        self.outbox.put(pb.ClientFrame(requests=requests))

    def keep_alive(self) -> None:
        now, timeout = time.monotonic(), self.session.timeout
        if now - self.session.refreshed_at > timeout:
            sys.exit("no member has answered within the session timeout")
        share = max(1, timeout / len(self.session.addresses))
        if not self.window and now - self.heard_at > share:
            raise Reconnect("no Welcome has come in time")
        if now - self.heard_at > timeout * 2 / 3:
            raise Reconnect("the member is silent")
        is_answered = self.session.refreshed_at >= self.pinged_at
        if is_answered and now - self.pinged_at > timeout / 3:
            self.pinged_at = now
            self.send(pb.Request(tag=PING_TAG, ping={}))

    def send_writes(self) -> None:
        writes, acked = self.session.writes, self.session.acked
        requests, size = [], 0
        for index in range(len(self.in_flight), min(len(writes), self.window)):
            write, tag = writes[index], next(self.tags)
            if write.HasField("close_session") and index > 0:
                break  # A closed session could not repeat lost replies.
            write.request_id, write.acked_through = acked + 1 + index, acked
            self.in_flight.add(tag)
            requests.append(pb.Request(tag=tag, write=write))
            if (size := size + write.ByteSize()) > 10 * MIB:
                break  # With one more write, the frame could exceed 20 MiB.
        if requests:
            self.send(*requests)

    def on_message(self, message: pb.ServerMessage | Reconnect) -> None:
        if isinstance(message, Reconnect):
            raise message
        if message.HasField("welcome"):
            self.on_welcome(message.welcome)
        elif message.HasField("reply"):
            self.on_reply(message.reply)
        elif message.HasField("event"):
            event = message.event
            name = "GAP" if event.gap else tree_pb2.EventType.Name(event.type)
            print(name, event.path, flush=True)
            # More events of the same transaction may follow. A gap says
            # nothing about the events of other watches.
            complete = 0 if event.gap else event.zxid - 1
            self.advance(event.zxid, resume_after=complete)
        elif message.HasField("goodbye"):
            if (error := message.goodbye.error).kind in FATAL:
                sys.exit(f"{error.kind}: {error.message}")
            raise Reconnect(f"{error.kind}: {error.message}")

    def on_welcome(self, welcome: pb.Welcome) -> None:
        self.session.hello.session_id = welcome.session_id
        self.session.hello.pin.ensemble_id = welcome.ensemble_id
        self.session.timeout = welcome.timeout_ms / 1000
        self.session.refreshed_at = self.pinged_at  # The Hello was a ping.
        self.advance(welcome.zxid, resume_after=0)
        self.window = max(1, min(100, welcome.max_outstanding - 1))
        self.send(pb.Request(tag=WATCH_TAG, add_watch=self.session.watch))

    def on_reply(self, reply: pb.Reply) -> None:
        session, error = self.session, reply.error
        self.heard_at = time.monotonic()
        if reply.tag > 0 and reply.tag not in self.in_flight:
            return  # This answers an earlier copy of a resent write.
        if reply.not_taken or error.kind in TRY_ANOTHER_MEMBER:
            time.sleep(error.retry_after_ms / 1000)
            raise Reconnect(error.kind)
        cannot_watch = reply.tag == WATCH_TAG and error.kind
        if cannot_watch or error.kind == "SessionExpired":
            sys.exit(f"{error.kind}: {error.message}")
        if reply.tag == PING_TAG:
            if error.kind:
                raise Reconnect(error.kind)
            session.refreshed_at = self.pinged_at
        elif reply.tag == WATCH_TAG:
            self.is_watching = True
        elif session.writes.pop(0).HasField("close_session"):
            sys.exit(session.exit_code)
        else:
            print(error.kind or "OK", reply.write.path, flush=True)
            if reply.zxid:
                session.acked += 1
                self.in_flight.remove(reply.tag)
            else:  # Its number stays free, so renumber and resend the others.
                self.in_flight.clear()
        self.advance(reply.zxid, resume_after=reply.zxid)

    def advance(self, zxid: int, resume_after: int) -> None:
        pin, watch = self.session.hello.pin, self.session.watch
        pin.highest_zxid = max(pin.highest_zxid, zxid)
        if self.is_watching:
            watch.resume_after = max(watch.resume_after, resume_after)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(f"Usage: session_client.py PATH HOST:PORT...\n\n{__doc__}")
    session = Session(sys.argv[1], sys.argv[2:])
    threading.Thread(target=session.read_input, daemon=True).start()
    options = [("grpc.max_receive_message_length", 256 * MIB)]
    for address in itertools.cycle(session.addresses):
        try:
            with grpc.insecure_channel(address, options) as channel:
                Connection(session).run(channel)
        except Reconnect as reason:
            print(f"leaving {address}: {reason}", file=sys.stderr)
            time.sleep(0.25)
