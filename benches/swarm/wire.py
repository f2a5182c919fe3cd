"""Messages over TCP: the swarm's own frames, and the few Redis commands that it needs."""

from __future__ import annotations

import asyncio
import struct
from collections import deque
from typing import TYPE_CHECKING, Any, cast

if TYPE_CHECKING:
    from collections.abc import Callable

LENGTH = struct.Struct("<I")


class Frames(asyncio.Protocol):
    """One end of a connection whose messages start with their length. Replies keep the order of the requests."""

    transport: asyncio.Transport

    def __init__(self, serve: Callable[[bytes], bytes | None] | None = None) -> None:
        """Make a client's end, or with `serve` a server's end, which sends what that function returns."""
        self.serve = serve
        self.sent_count = 0
        self.unread = b""
        self.awaited: deque[asyncio.Future[Any]] = deque()

    def send(self, message: bytes) -> None:
        """Send a message that has no reply."""
        self.sent_count += 1
        self.transport.write(LENGTH.pack(len(message)) + message)

    def ask(self, message: bytes) -> asyncio.Future[bytes]:
        """Send a request, and return its future reply."""
        self.send(message)
        self.awaited.append(asyncio.get_running_loop().create_future())
        return self.awaited[-1]

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Remember the transport."""
        self.transport = cast("asyncio.Transport", transport)

    def connection_lost(self, exc: Exception | None) -> None:
        """Fail the requests that have no reply."""
        for reply in self.awaited:
            if not reply.done():
                reply.set_exception(exc or ConnectionError("the server has closed the connection"))

    def data_received(self, data: bytes) -> None:
        """Handle each complete message."""
        data, start = self.unread + data, 0
        while len(data) >= start + LENGTH.size:
            end = start + LENGTH.size + LENGTH.unpack_from(data, start)[0]
            if end > len(data):
                break
            message, start = data[start + LENGTH.size : end], end
            if self.serve is None:
                self.awaited.popleft().set_result(message)
            elif (reply := self.serve(message)) is not None:
                self.send(reply)
        self.unread = data[start:]


class Redis:
    """A connection to Redis with at most one request in flight."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Use an open connection."""
        self.reader, self.writer = reader, writer
        self.message_count = 0

    def send(self, *words: bytes) -> None:
        """Send a command, and make Redis omit its reply."""
        self.message_count += 1
        self.writer.write(command(b"CLIENT", b"REPLY", b"SKIP") + command(*words))

    async def ask(self, *words: bytes) -> list[bytes]:
        """Send a command, and return the strings in its reply."""
        self.message_count += 2
        self.writer.write(command(*words))
        return await self.reply()

    async def reply(self) -> list[bytes]:
        """Read one value."""
        line = await self.reader.readuntil(b"\r\n")
        kind, rest = line[:1], line[1:-2]
        if kind == b"-":
            raise ConnectionError(f"Redis has replied: {rest.decode()}")
        if kind == b"*":
            return [string for _ in range(int(rest)) for string in await self.reply()]
        return [(await self.reader.readexactly(int(rest) + 2))[:-2] if kind == b"$" else rest]


def command(*words: bytes) -> bytes:
    """Encode a Redis command."""
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%b\r\n" % (len(word), word) for word in words)
