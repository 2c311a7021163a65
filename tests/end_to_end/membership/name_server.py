"""A name server for tests, which prints each name that it is asked for.

Usage: name_server.py ADDRESS ZONE

ZONE has lines of "IPV4 NAME", and is read for each query. While the file is
missing, each query fails with SERVFAIL.
"""

import pathlib
import socket
import struct
import sys

NO_ERROR, SERVER_FAILURE, NO_SUCH_NAME = 0, 2, 3
TYPE_A = 1
HEADER_BYTES = 12


def parse_question(query: bytes) -> tuple[str, int, bytes]:
    """Returns the name, the type, and the bytes of the question."""
    labels = []
    at = HEADER_BYTES
    while query[at]:
        labels.append(query[at + 1:at + 1 + query[at]].decode())
        at += 1 + query[at]
    kind = int.from_bytes(query[at + 1:at + 3], "big")
    return ".".join(labels), kind, query[HEADER_BYTES:at + 5]


def answer(query: bytes, zone: pathlib.Path) -> bytes:
    name, kind, question = parse_question(query)
    print(name, flush=True)
    try:
        lines = [line.split() for line in zone.read_text().splitlines()]
        addresses = [address for address, known in lines if known == name]
        code = NO_ERROR if addresses else NO_SUCH_NAME
    except FileNotFoundError:
        addresses, code = [], SERVER_FAILURE
    # Each record points at the question's name, and may be cached for 0 s.
    records = [
        struct.pack("!HHHIH", 0xC000 | HEADER_BYTES, TYPE_A, 1, 0, 4)
        + socket.inet_aton(address)
        for address in addresses if kind == TYPE_A]
    header = query[:2] + struct.pack(
        "!HHHHH", 0x8580 | code, 1, len(records), 0, 0)
    return header + question + b"".join(records)


def main(address: str, zone: str) -> None:
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind((address, 53))
    print("listening", flush=True)
    while True:
        query, client = server.recvfrom(512)
        server.sendto(answer(query, pathlib.Path(zone)), client)


if __name__ == "__main__":
    main(*sys.argv[1:])
