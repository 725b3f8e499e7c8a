"""Forwards a port on this machine's loopback to a port of a job. Each connection gets its own stream."""
from __future__ import annotations

import asyncio
import contextlib
import os
import re
import socket
import struct
import sys
from pathlib import Path

from ._address import Address
from ._errors import Error
from ._http import Api, escaped
from ._stream import PIECE_BYTES, JobStream, Kind
from ._terminal import remark

LOOPBACK = "127.0.0.1"
PORTS = re.compile(r"(?:(\d{1,5}):)?([1-9]\d{0,4}|[a-z][a-z0-9_]{0,15})", re.ASCII)


def is_of_another_user(peer_port: int, local_port: int) -> bool:
    """Whether another user opened this local connection. Only Linux can tell. Root is let in, since it relays for
    containers and WSL. A closed socket also shows uid 0, so root counts only if the socket has an inode."""
    if sys.platform != "linux":
        return False
    loopback = f"{int.from_bytes(socket.inet_aton(LOOPBACK), sys.byteorder):08X}"
    for table in filter(Path.exists, (Path("/proc/net/tcp"), Path("/proc/net/tcp6"))):
        for row in map(str.split, table.read_text().splitlines()):
            if row[1].endswith(f":{peer_port:04X}") and row[2].endswith(f"{loopback}:{local_port:04X}"):
                if int(row[7]) == os.geteuid() or (row[7] == "0" and row[9] != "0"):
                    return False
    return True


def reset(connection: asyncio.StreamWriter) -> None:
    """Closes with a TCP reset, so that the local program can't take a truncated answer for a whole one."""
    linger = struct.pack("HH" if sys.platform == "win32" else "ii", 1, 0)
    with contextlib.suppress(OSError):
        connection.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, linger)
    connection.transport.abort()


class Forwarder:
    def __init__(self, address: Address, job: str, port: str) -> None:
        self._address, self._job, self._port = address, job, port
        self._connections = 0

    async def run(self, local_port: int | None) -> None:
        """Forwards until the job or the sign-in ends. It goes on through a restart of the site."""
        await self._try_job()
        server = await self._listen(local_port)
        print(f"http://{LOOPBACK}:{server.sockets[0].getsockname()[1]}/", flush=True)
        api = Api(self._address, 0)
        while True:
            await asyncio.sleep(2)
            try:
                if self._connections == 0:
                    await asyncio.get_running_loop().run_in_executor(None, api.ask, "GET", f"jobs/{escaped(self._job)}/stream")
            except Error as error:
                if error.kind in ("refused", "not_found"):
                    raise

    async def _try_job(self) -> None:
        """Checks access to the port without connecting: the server may accept only one connection, or start later."""
        try:
            (await JobStream.open(self._address, self._job, [f"port={self._port}", "look=1"])).close()
        except Error as error:
            if error.code != "stream_port_closed":
                raise
            remark(error.detail)

    async def _listen(self, local_port: int | None) -> asyncio.Server:
        """Without `local_port`, listens on the same number as the job's port, or on any port if that is taken."""
        if local_port is None and self._port.isdecimal():
            with contextlib.suppress(OSError):
                return await asyncio.start_server(self._serve, LOOPBACK, int(self._port))
        return await asyncio.start_server(self._serve, LOOPBACK, local_port or 0)

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self._connections += 1
        try:
            await self._carry(reader, writer)
            writer.close()
        except (Error, OSError, asyncio.CancelledError) as error:
            if isinstance(error, Error) and reader.exception() is None:  # else the local program has hung up
                remark(error.detail)
            reset(writer)
        finally:
            self._connections -= 1

    async def _carry(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        async def write(kind: int, payload: bytes) -> None:
            if kind == Kind.DATA:
                writer.write(payload)
                await writer.drain()
            elif kind == Kind.END:
                writer.write_eof()

        peer = writer.get_extra_info("peername")
        if not peer or is_of_another_user(peer[1], writer.get_extra_info("sockname")[1]):
            raise Error("refused", "another_user", "refused a connection of another user")
        stream = await JobStream.open(self._address, self._job, [f"port={self._port}"])
        await stream.carry(lambda: reader.read(PIECE_BYTES), write)


def forward(address: Address, job: str, ports: str) -> None:
    found = PORTS.fullmatch(ports)
    if not found or any(int(each) > 65535 for each in found.groups("") if each.isdecimal()):
        raise Error("usage", "bad_option", f"'{ports}' is not [LOCAL:]PORT: a port is a number up to 65535, or a name that the job has")
    asyncio.run(Forwarder(address, job, found[2]).run(int(found[1]) if found[1] else None))
