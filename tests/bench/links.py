#!/usr/bin/env python3
"""How sites share a link, beside older programs (HANSA_RELEASED_PROGRAMS). Needs root. Fails when an aim is missed."""
import argparse
import itertools
import json
import os
import re
import subprocess
import sys
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "integration", "support"))
from linked_sites import Machines, set_policy  # noqa: E402
from sites import PROGRAMS, RELEASED_PROGRAMS, wait_until  # noqa: E402


def connected(machines, programs):
    sites = [machines.site(f"s{number}", programs=each) for number, each in enumerate(programs)]
    for site, other in itertools.permutations(sites, 2):
        site.know(other)
    machines.federation.start()
    return sites


def received(machines, site):
    """Bytes, as the kernel counts them."""
    return json.loads(machines.run(site.name, "ip", "-s", "-j", "link", "show", "eth0"))[0]["stats64"]["rx"]["bytes"]


def rate_into(machines, sites, seconds):
    def reading(site):
        return received(machines, site), time.monotonic()
    before = list(map(reading, sites))
    time.sleep(seconds)
    return sum((last[0] - first[0]) / (last[1] - first[1]) for first, last in zip(before, map(reading, sites)))


def fill_link(machines, origin, hosts, mib):
    for host in hosts:
        origin.submit("--sites", host.name, "--output", "model", "--wrap", f"head -c {mib}M /dev/urandom >model")
    wait_until(lambda: received(machines, origin) > 10e6, "the result travels")


def seconds_of(act):
    begun = time.monotonic()
    return time.monotonic() - begun if act() else float("inf")


def on_thin_link(programs):
    with Machines() as machines:
        origin, host = connected(machines, [programs] * 2)
        for site in origin, host:
            machines.run(site.name, *"tc qdisc add dev eth0 root tbf rate 20mbit burst 32k latency 100ms".split())
        talker = origin.submit("--sites", host.name, "--wrap", "echo here; sleep 290")
        origin.wait_for(talker, "RUNNING")
        fill_link(machines, origin, [host], 250)
        mbit = rate_into(machines, [origin], 5) / 125_000
        log = max(seconds_of(lambda: "here" in origin.hansa("logs", talker).stdout) for _ in range(4))
        job = seconds_of(lambda: origin.wait_for(origin.submit("--sites", host.name, "--wrap", "echo x"), "COMPLETED"))
        return log, f"slowest log {log:.2f} s, small job {job:.1f} s, beside {mbit:.1f} Mbit/s"


def thin(_):
    log, text = on_thin_link(PROGRAMS)
    yield log <= 2, f"a full link of 20 Mbit/s: {text}; older: {on_thin_link(RELEASED_PROGRAMS)[1]}"


def caps(args):
    new, old = PROGRAMS, RELEASED_PROGRAMS
    for what, programs, capped in (("out", [new, new], 1), ("in, from two peers", [new, new, new], 0),
                                   ("out, to an older peer", [old, new], 1), ("in, from an older peer", [new, old], 0)):
        with Machines() as machines:
            sites = connected(machines, programs)
            set_policy(sites[capped], "[bandwidth]\nmbit_s = 40\n")
            fill_link(machines, sites[0], sites[1:], 5 * args.seconds + 80)
            time.sleep(2)
            mbit = rate_into(machines, sites[:1], args.seconds) / 125_000
        yield abs(mbit - 40) <= 4, f"a cap of 40 Mbit/s, {what}: {mbit:.1f}"


def fat(args):
    def mbit_of(programs):
        said = subprocess.check_output([sys.executable, f"{HERE}/bundle.py", "--only", "wan", "--mib", str(args.mib)],
                                       env=dict(os.environ, HANSA_PROGRAMS=programs), text=True)
        return float(re.search(r": (\d+) Mbit/s", said)[1])
    new, old = map(max, zip(*((mbit_of(PROGRAMS), mbit_of(RELEASED_PROGRAMS)) for _ in range(3))))
    yield new >= 0.95 * old, f"1 Gbit/s at 50 ms, best of three: {new:.0f} Mbit/s; older: {old:.0f}"


def idle(args):
    def rate_of(programs, count):
        with Machines() as machines:
            sites = connected(machines, [programs] * count)
            time.sleep(args.seconds / 2)
            return rate_into(machines, sites, 2 * args.seconds) / count
    for count in args.sites:
        new, old = rate_of(PROGRAMS, count), rate_of(RELEASED_PROGRAMS, count)
        yield new <= 1.2 * old, f"{count} idle sites: {new:.0f} bytes/s into each; older: {old:.0f}"


def main():
    parts = {part.__name__: part for part in (thin, caps, fat, idle)}
    words = argparse.ArgumentParser(description=__doc__)
    words.add_argument("--only", nargs="+", choices=parts, default=parts)
    words.add_argument("--seconds", type=int, default=60, help="for which a cap is watched; idle sites twice as long")
    words.add_argument("--sites", type=int, nargs="+", default=[3, 35])
    words.add_argument("--mib", type=int, default=1024, help="over the fast link")
    args = words.parse_args()
    missed = False
    for name in args.only:
        for holds, text in parts[name](args):
            print(text if holds else f"MISSED: {text}", flush=True)
            missed |= not holds
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
