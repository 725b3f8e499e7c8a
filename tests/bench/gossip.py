#!/usr/bin/env python3
"""gossip.py [SITES]: live daemons in a network namespace of their own (needs root). Their bytes at rest on its
interface, and how long a change and a death take to be known to all."""
import json
import os
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration/support"))
from sites import Federation  # noqa: E402

REST_S = 8 if os.environ.get("HANSA_BENCH_BRIEF") else 120


def bytes_so_far():
    return int(Path("/proc/net/dev").read_text(encoding="ascii").split("lo:")[1].split()[0])


def view(site, of):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(f"{site.folder}/hansa.sock")
        connection.sendall(b"GET /v1/sites HTTP/1.0\r\n\r\n")
        body = connection.makefile("rb").read().partition(b"\r\n\r\n")[2]
    return next(each for each in json.loads(body)["sites"] if each["site"] == of.name)


def until_all(sites, of, field, value):
    begun = time.monotonic()
    while sites := [site for site in sites if view(site, of)[field] != value]:
        time.sleep(0.01)
    took = time.monotonic() - begun
    time.sleep(2)
    return took


def main():
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    count = int(sys.argv[1]) if sys.argv[1:] else 32
    with Federation(**{f"s{n}": "name=cpu,nodes=1,cpus=4,memory_gb=1" for n in range(count)}).start() as federation:
        sites, changes, deaths = list(federation.sites.values()), [], []
        time.sleep(REST_S * 3 / 8)
        before = bytes_so_far()
        time.sleep(REST_S)
        print(f"{count} sites at rest: {(bytes_so_far() - before) / REST_S / count:.0f} bytes a second and site", flush=True)
        for site in sites[:7]:
            site.hansa("drain")
            changes.append(until_all(sites, site, "draining", True))
        for _ in range(3):
            dead = sites.pop()
            dead.kill()
            deaths.append(until_all(sites, dead, "state", "failed"))
        print(f"known to all: a change after {statistics.median(changes):.2f} s, a death after {statistics.median(deaths):.1f} s")


if __name__ == "__main__":
    if "HANSA_OWN_NETWORK" not in os.environ:
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv], dict(os.environ, HANSA_OWN_NETWORK="1"))
    main()
