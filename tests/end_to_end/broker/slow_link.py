"""Forwards TCP connections, and slows their replies to about 1 MB a second.

Usage: slow_link.py PORT TARGET_PORT   (both on 127.0.0.1)
"""

import asyncio
import contextlib
import sys


async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter,
                  seconds_per_byte: float) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(1 << 16):
            await asyncio.sleep(len(data) * seconds_per_byte)
            writer.write(data)
            await writer.drain()


async def serve(reader: asyncio.StreamReader,
                writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        replies, requests = await asyncio.open_connection(
            "127.0.0.1", sys.argv[2])
        await asyncio.gather(forward(reader, requests, 0),
                             forward(replies, writer, 1e-6))


async def main() -> None:
    server = await asyncio.start_server(serve, "127.0.0.1", sys.argv[1])
    await server.serve_forever()


asyncio.run(main())
