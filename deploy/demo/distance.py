"""Puts distance between sites on one machine: a relay before each site's ports delays what passes.

usage: distance.py ROUTES, in the federation's folder. ROUTES is JSON: {SITE: {"rtt_ms": …, "ports": {RELAY: TARGET}}}.
The round trip of two sites is the sum of their rtt_ms. Either may dial, so the relay looks up whose socket called.
"""
import asyncio
import contextlib
import functools
import json
import sys
from pathlib import Path

from sockets import sockets_of, tcp_sockets

LOOPBACK = "127.0.0.1"
PIECE = 256 * 1024
PIECES_UNDER_WAY = 64
LOOK_EVERY_S = 0.2


def sockets_of_site(site: str) -> set[str]:
    with contextlib.suppress(OSError, ValueError):
        return sockets_of(int(Path(site, "pid").read_text()))
    return set()


def sites_by_ports(sites: list[str]) -> dict[tuple[int, ...], str]:
    """Whose each TCP connection is, by its own port and that of its other end."""
    owners = {name: site for site in sites for name in sockets_of_site(site)}
    return {(port, other): owners[name] for name, port, other, _ in tcp_sockets() if name in owners}


class Callers:
    """Sites open hundreds of connections at once. A look for each would make their handshakes time out."""

    def __init__(self, sites: list[str]) -> None:
        self.sites = sites
        self.next_look: asyncio.Task[dict[tuple[int, ...], str]] | None = None

    async def look(self) -> dict[tuple[int, ...], str]:
        await asyncio.sleep(LOOK_EVERY_S)
        self.next_look = None
        return sites_by_ports(self.sites)

    async def of(self, connection: asyncio.StreamWriter) -> str | None:
        ports = tuple(connection.get_extra_info(end)[1] for end in ("peername", "sockname"))
        self.next_look = self.next_look or asyncio.create_task(self.look())
        return (await self.next_look).get(ports)


async def carry(source: asyncio.StreamReader, sink: asyncio.StreamWriter, delay_s: float) -> None:
    under_way: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue(PIECES_UNDER_WAY)
    now = asyncio.get_running_loop().time

    async def take() -> None:
        with contextlib.suppress(OSError):
            while piece := await source.read(PIECE):
                await under_way.put((now() + delay_s, piece))
        await under_way.put((now() + delay_s, b""))

    taking = asyncio.create_task(take())
    with contextlib.closing(sink), contextlib.suppress(OSError):
        while True:
            arrives, piece = await under_way.get()
            await asyncio.sleep(arrives - now())
            if not piece:
                break
            sink.write(piece)
            await sink.drain()
    taking.cancel()


async def relay(routes: dict, callers: Callers, site: str, target: int,
                reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    other = await callers.of(writer)
    with contextlib.closing(writer), contextlib.suppress(OSError):
        far_reader, far_writer = await asyncio.open_connection(LOOPBACK, target)
        delay_s = (routes[site]["rtt_ms"] + (routes[other]["rtt_ms"] if other else 0)) / 2000
        await asyncio.gather(carry(reader, far_writer, delay_s), carry(far_reader, writer, delay_s))


async def main(routes: dict) -> None:
    callers = Callers(list(routes))
    servers = [await asyncio.start_server(functools.partial(relay, routes, callers, site, target), LOOPBACK, int(port))
               for site, route in routes.items() for port, target in route["ports"].items()]
    print("ready", flush=True)
    await asyncio.gather(*(server.serve_forever() for server in servers))


if __name__ == "__main__":
    asyncio.run(main(json.loads(sys.argv[1])))
