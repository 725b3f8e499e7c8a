"""A stream into a running job, as a WebSocket (docs/contributors/protocol/streams.md)."""
from __future__ import annotations

import asyncio
import base64
import http.client
import io
import os
import re
from enum import IntEnum
from typing import Awaitable, Callable, Iterable, TypeVar
from urllib.parse import urlsplit

from ._address import Address
from ._errors import Error, error_of
from ._http import escaped, network_errors, trusted_authorities

T = TypeVar("T")

PIECE_BYTES = 60 << 10
MESSAGE_BYTES_MAX = (128 << 10) + 1
BEAT_S, SILENCE_S_MAX = 10, 60
BINARY, CLOSE, PONG = 2, 8, 10  # opcodes of RFC 6455
# The sentences for a stream's failures. A host sends only a code and one value.
FAILURES = {
    "stream_port_closed": "no process of the job listens on port {}",
    "stream_port_unknown": "the job has no port named {}: give a number, or submit it with --port",
    "stream_not_allowed": "the policy of {} does not let you enter jobs there: submit with --reach",
    "stream_job_ended": "the job has ended",
    "stream_access_ended": "your sign-in has ended: sign in again",
    "stream_broken": "the connection to the job broke: connect again",
}


class Kind(IntEnum):
    OPEN = 1
    DATA = 3
    ERROR_DATA = 4
    END = 5
    EXIT = 8
    FAILED = 9


def failure_of(payload: bytes) -> Error:
    code, _, detail = re.sub(rb"[^ -~\0]", b"", payload[:240]).decode().partition("\0")
    kind = "unreachable" if code in ("stream_broken", "stream_no_answer", "stream_node_silent") else "refused"
    text = FAILURES.get(code, "the job can't be entered ({})" if detail else "the job can't be entered")
    return Error(kind, code, text.format(detail), {"detail": detail})


def websocket_message(opcode: int, payload: bytes = b"") -> bytes:
    size, mask = len(payload), os.urandom(4)
    head = bytes([0x80 | size]) if size < 126 else b"\xfe" + size.to_bytes(2, "big") if size < 1 << 16 else b"\xff" + size.to_bytes(8, "big")
    masked = int.from_bytes(payload, "big") ^ int.from_bytes((mask * (size // 4 + 1))[:size], "big")
    return bytes([0x80 | opcode]) + head + mask + masked.to_bytes(size, "big")


def upgrade_request(address: Address, job: str) -> bytes:
    url = urlsplit(address.url)
    lines = [f"GET {url.path}/v1/jobs/{escaped(job)}/stream HTTP/1.1", f"Host: {url.netloc}", f"Authorization: Bearer {address.token}",
             "Upgrade: websocket", "Connection: Upgrade", "Sec-WebSocket-Version: 13",
             f"Sec-WebSocket-Key: {base64.b64encode(os.urandom(16)).decode()}", "", ""]
    return "\r\n".join(lines).encode()


class JobStream:
    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self._reader, self._writer = reader, writer

    @classmethod
    async def open(cls, address: Address, job: str, request: Iterable[str]) -> JobStream:
        """`request` has words such as "port=6006". Close the stream, or let carry() do it."""
        url = urlsplit(address.url)
        trust = trusted_authorities() if url.scheme == "https" else None
        with network_errors(address):
            stream = cls(*await asyncio.open_connection(url.hostname, url.port or (443 if trust else 80), ssl=trust))
        try:
            await stream._upgrade(upgrade_request(address, job))
            await stream.send(Kind.OPEN, "".join(f"{word}\0" for word in request).encode())
            await stream.receive()
        except BaseException:
            stream.close()
            raise
        return stream

    def close(self) -> None:
        self._writer.transport.abort()

    async def send(self, kind: Kind, payload: bytes = b"") -> None:
        self._writer.write(websocket_message(BINARY, bytes([kind]) + payload))
        await self._or_broken(self._writer.drain(), None)

    async def receive(self) -> tuple[int, bytes]:
        """Returns the next frame's kind and payload. Raises Error if the frame reports a failure."""
        message = await self._next_message()
        if message[0] == Kind.FAILED:
            raise failure_of(message[1:])
        return message[0], message[1:]

    async def carry(self, read: Callable[[], Awaitable[bytes]], write: Callable[[int, bytes], Awaitable[None]]) -> int:
        """Sends what `read` gives until that is empty, passes the job's frames to `write`, and returns the exit code."""
        helpers = [asyncio.ensure_future(self._send_all(read)), asyncio.ensure_future(self._beat())]
        try:
            while (frame := await self.receive())[0] != Kind.EXIT:
                await write(*frame)
            return int.from_bytes(frame[1][:1], "big")
        finally:
            for task in helpers:
                task.cancel()
            self.close()

    async def _send_all(self, read: Callable[[], Awaitable[bytes]]) -> None:
        try:
            while piece := await read():
                await self.send(Kind.DATA, piece)
            await self.send(Kind.END)
        except OSError:  # abort, so that the job can't take truncated input for complete
            self.close()
        except Error:
            pass  # receive() reports the cause

    async def _beat(self) -> None:
        """Pongs are sent unasked, since the site's ping may wait behind output that nobody reads."""
        while not self._writer.is_closing():
            self._writer.write(websocket_message(PONG))
            await asyncio.sleep(BEAT_S)

    async def _upgrade(self, request: bytes) -> None:
        self._writer.write(request)
        first, _, rest = (await self._or_broken(self._reader.readuntil(b"\r\n\r\n"))).partition(b"\r\n")
        status = int(found[1]) if (found := re.match(rb"HTTP/\S+ (\d{3})", first)) else 0
        if status != 101:
            size = http.client.parse_headers(io.BytesIO(rest)).get("Content-Length", "")
            raise error_of(status, await self._take(min(int(size), 1 << 20) if size.isdecimal() else 0))

    async def _next_message(self) -> bytes:
        """A proxy may cut a message into fragments, between which pings may come."""
        message = b""
        while True:
            first, size = await self._take(2)
            if size >= 126:
                size = int.from_bytes(await self._take(2 if size == 126 else 8), "big")
            is_last, opcode = first & 0x80, first & 0x0F
            if opcode == CLOSE or len(message) + size > MESSAGE_BYTES_MAX:
                raise failure_of(b"stream_broken")
            payload = await self._take(size)
            if opcode <= BINARY:
                message += payload
                if is_last and message:
                    return message

    async def _take(self, size: int) -> bytes:
        return await self._or_broken(self._reader.readexactly(size))

    @staticmethod
    async def _or_broken(step: Awaitable[T], seconds: float | None = SILENCE_S_MAX) -> T:
        try:
            return await asyncio.wait_for(step, seconds)
        except (OSError, EOFError, asyncio.LimitOverrunError, asyncio.TimeoutError) as error:
            raise failure_of(b"stream_broken") from error
