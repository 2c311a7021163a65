"""What the tests of the image and of the chart share."""

import contextlib
import logging
import os
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from kazoo.client import KazooClient  # type: ignore
from kazoo.exceptions import ConnectionLoss  # type: ignore

ROOT = Path(__file__).resolve().parents[2]
PACKAGES = Path(os.environ.get("QUORATE_PACKAGES", "out/package")).absolute()
ARCHIVE, = PACKAGES.glob("*.oci.tar")
VERSION = ARCHIVE.name.split("-")[1]
IMAGE = f"quorate:{VERSION}"

logging.getLogger("kazoo").setLevel(logging.CRITICAL)


def run(command: str, stdin: str | None = None) -> str:
    """Returns the output of a shell command that must succeed."""
    result = subprocess.run(
        ["bash", "-o", "pipefail", "-ec", command], input=stdin or "",
        text=True, capture_output=True)
    if result.returncode != 0:
        raise RuntimeError(f"{command}\n{result.stdout}{result.stderr}")
    return result.stdout


def wait_until(what: str, condition: Callable[[], object]) -> None:
    """Polls for ten minutes at most. A failed command counts as not yet."""
    deadline = time.monotonic() + 600
    while time.monotonic() < deadline:
        with contextlib.suppress(RuntimeError):
            if condition():
                return
        time.sleep(1)
    raise AssertionError(f"timed out waiting until {what}")


def step(text: str) -> None:
    print(f"{time.strftime('%X')} {text}", flush=True)


def connect(hosts: str, **options: Any) -> KazooClient:
    client = KazooClient(
        hosts, timeout=40, **options,
        connection_retry={"max_tries": -1, "max_delay": 0.5})
    client.start(timeout=120)
    return client


class Writer(threading.Thread):
    """Creates znodes in one session, and records which were acknowledged."""

    def __init__(self, client: KazooClient) -> None:
        super().__init__(daemon=True)
        self.client = client
        self.client.create("/session", ephemeral=True)
        self.acknowledged: dict[str, float] = {}  # From a name to the time.
        self.done = threading.Event()
        self.start()

    def run(self) -> None:
        while not self.done.wait(0.1):
            with contextlib.suppress(ConnectionLoss):
                path = self.client.create("/n", sequence=True)
                self.acknowledged[path[1:]] = time.monotonic()

    def await_write(self) -> None:
        count = len(self.acknowledged)
        wait_until("a write succeeds", lambda: len(self.acknowledged) > count
                   or not self.is_alive())
        assert self.is_alive(), "the writer has lost its session"

    def finish(self) -> set[str]:
        """Checks that the session and all writes survived; returns those."""
        self.await_write()
        self.done.set()
        self.join()
        self.client.sync("/")
        lost = {"session", *self.acknowledged} - {
            *self.client.get_children("/")}
        assert not lost, f"lost {sorted(lost)}"
        self.client.stop()
        times = list(self.acknowledged.values())
        pause = max(b - a for a, b in zip(times, times[1:]))
        step(f"{len(times)} writes, none lost; longest pause {pause:.1f} s")
        return set(self.acknowledged)
