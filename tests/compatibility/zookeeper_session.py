"""Leaves a ZooKeeper session open, or resumes it and checks its znodes.

Usage: zookeeper_session.py leave|resume HOSTS FILE
"""

import json
import os
import pathlib
import sys

import kazoo.client  # type: ignore


def leave(hosts: str, file: pathlib.Path) -> None:
    client = kazoo.client.KazooClient(hosts, timeout=600)
    client.start()
    # Null data needs data format 2, which the leader enables within seconds.
    kazoo.retry.KazooRetry(max_tries=20, max_delay=1)(create_null, client)
    client.create("/held", ephemeral=True)
    session, password = client.client_id
    file.write_text(json.dumps([session, password.hex()]))
    os._exit(0)  # An orderly exit would close the session.


def create_null(client: kazoo.client.KazooClient) -> None:
    try:
        client.create("/null", None)
    except kazoo.exceptions.UnimplementedError as error:
        raise kazoo.retry.ForceRetryError() from error


def resume(hosts: str, file: pathlib.Path) -> None:
    session, password = json.loads(file.read_text())
    client = kazoo.client.KazooClient(
        hosts, client_id=(session, bytes.fromhex(password)))
    client.start()
    assert client.client_id[0] == session, "the session has expired"
    assert client.exists("/held").ephemeralOwner == session
    assert client.get("/null")[0] is None
    client.stop()


if __name__ == "__main__":
    {"leave": leave, "resume": resume}[sys.argv[1]](
        sys.argv[2], pathlib.Path(sys.argv[3]))
