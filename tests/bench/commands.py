#!/usr/bin/env python3
"""Measures single calls of `quorate` beside those of etcdctl.

Usage: tests/bench/commands.py [FOLDER_OF_THE_PROGRAMS]    (default: out/bin)
It needs the packages etcd-client and etcd-server. The two programs take turns,
so that other load slows both alike.
"""

import os
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROUNDS = 51
# The arguments of quorate, and the nearest ones of etcdctl.
PAIRS = [
    ("get /k", "get /k"),
    ("set /k w", "put /k w"),
    ("ls /", "get / --prefix --keys-only"),
    ("status", "endpoint status"),
    ("health", "endpoint health"),
    ("member list", "member list"),
    ("lock /l -- true", "lock /l true"),
    ("produce t --file line", "put /k w"),
    ("consume empty --until-end", "get /none"),
]


def run(command: str) -> str:
    """Returns the output of a command that must succeed."""
    result = subprocess.run(command.split(), text=True, check=False,
                            stdin=subprocess.DEVNULL, capture_output=True)
    if result.returncode != 0:
        sys.exit(f"{command} failed:\n{result.stderr}")
    return result.stdout


def time_ms(command: str) -> float:
    start = time.perf_counter()
    run(command)
    return (time.perf_counter() - start) * 1000


def start_etcd() -> subprocess.Popen[bytes]:
    with (socket.create_server(("127.0.0.1", 0)) as first,
          socket.create_server(("127.0.0.1", 0)) as second):
        clients, peers = (f"http://127.0.0.1:{each.getsockname()[1]}"
                          for each in (first, second))
    os.environ["ETCDCTL_ENDPOINTS"] = clients
    return subprocess.Popen(
        ["etcd", "--data-dir=etcd", f"--listen-client-urls={clients}",
         f"--advertise-client-urls={clients}", f"--listen-peer-urls={peers}"],
        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def start_quorate() -> None:
    """Starts three members and a broker, and names one of each."""
    output = run("quorate cluster up --dir cluster --members 3 --brokers 1")
    for line in output.splitlines():
        what, _, addresses = line.partition(" at ")
        if what in ("serving", "brokers"):
            name = "ENDPOINTS" if what == "serving" else "BROKERS"
            os.environ[f"QUORATE_{name}"] = addresses.split(",")[0]


def measure() -> None:
    Path("line").write_text("x\n", encoding="utf-8")
    run("etcdctl put /k v --dial-timeout 1m --command-timeout 1m")
    run("quorate create /k v")
    run("quorate topic create t")
    run("quorate topic create empty")
    print("| command | quorate, ms | etcdctl, ms | ratio |\n|---|---|---|---|")
    for ours, theirs in PAIRS:
        rounds = [(time_ms(f"quorate {ours}"), time_ms(f"etcdctl {theirs}"))
                  for _ in range(ROUNDS)]
        our_ms = statistics.median(pair[0] for pair in rounds)
        their_ms = statistics.median(pair[1] for pair in rounds)
        print(f"| `{ours}` | {our_ms:.0f} | {their_ms:.0f} |"
              f" {our_ms / their_ms:.2f} |", flush=True)


def main() -> None:
    programs = Path(sys.argv[1] if len(sys.argv) > 1 else "out/bin").resolve()
    if not ((programs / "quorate").exists() and shutil.which("etcd")
            and shutil.which("etcdctl")):
        sys.exit(__doc__)
    for name in list(os.environ):
        if name.startswith(("QUORATE_", "ETCD")):
            del os.environ[name]
    os.environ["PATH"] = f"{programs}:{os.environ['PATH']}"
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        with start_etcd() as etcd:
            try:
                start_quorate()
                measure()
            finally:
                etcd.terminate()
                run("quorate cluster down --dir cluster")


if __name__ == "__main__":
    main()
