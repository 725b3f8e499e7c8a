"""Puts distance between sites on one machine: a relay before each site's ports delays what passes.

usage: distance.py ROUTES, in the federation's folder. ROUTES is JSON: {SITE: {"rtt_ms": …, "ports": {RELAY: TARGET}}}.
The round trip of two sites is the sum of their rtt_ms. Either may dial, so the relay looks up whose socket called.
"""
import asyncio
import contextlib
import functools
import json
import os
import sys
from pathlib import Path

LOOPBACK = "127.0.0.1"
PIECE = 256 * 1024
PIECES_UNDER_WAY = 64


def sockets_of(site: str) -> set[str]:
    found = set()
    with contextlib.suppress(OSError, ValueError):
        for descriptor in Path(f"/proc/{int(Path(site, 'pid').read_text())}/fd").iterdir():
            with contextlib.suppress(OSError):
                found.add(os.readlink(descriptor))
    return found


def caller(sites: list[str], its_port: int, our_port: int) -> str | None:
    rows = (line.split() for table in Path("/proc/net").glob("tcp*") for line in table.read_text().splitlines())
    names = {f"socket:[{row[9]}]" for row in rows
             if row[1].endswith(f":{its_port:04X}") and row[2].endswith(f":{our_port:04X}")}
    return next((site for site in sites if names & sockets_of(site)), None)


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


async def relay(routes: dict, site: str, target: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    ports = [writer.get_extra_info(end)[1] for end in ("peername", "sockname")]
    other = await asyncio.to_thread(caller, list(routes), *ports)
    with contextlib.closing(writer), contextlib.suppress(OSError):
        far_reader, far_writer = await asyncio.open_connection(LOOPBACK, target)
        delay_s = (routes[site]["rtt_ms"] + (routes[other]["rtt_ms"] if other else 0)) / 2000
        await asyncio.gather(carry(reader, far_writer, delay_s), carry(far_reader, writer, delay_s))


async def main(routes: dict) -> None:
    servers = [await asyncio.start_server(functools.partial(relay, routes, site, target), LOOPBACK, int(port))
               for site, route in routes.items() for port, target in route["ports"].items()]
    print("ready", flush=True)
    await asyncio.gather(*(server.serve_forever() for server in servers))


if __name__ == "__main__":
    asyncio.run(main(json.loads(sys.argv[1])))
