#!/usr/bin/env python3
"""Streams beside OpenSSH on the same link, to a host that only dials out. Needs root. Fails when an aim is missed.

The start of jobs is compared with HANSA_RELEASED_PROGRAMS. All runs in a network of its own, with no way out.
"""
import argparse
import os
import socket
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration/support"))
import own_machine  # noqa: E402
from entering import at_terminal, forwarded, read_until, started  # noqa: E402
from linked_sites import Machines  # noqa: E402
from links import received  # noqa: E402
from person import Person  # noqa: E402
from sites import PROGRAMS, RELEASED_PROGRAMS, Federation, wait_until  # noqa: E402

SOURCE = ("import socket\ns = socket.create_server(('127.0.0.1', 6006))\nwhile c := s.accept()[0]:\n"
          " try:\n  while True: c.sendall(bytes(1 << 16))\n except OSError: pass")


def ms_of(act):
    begun = time.perf_counter()
    act()
    return (time.perf_counter() - begun) * 1000


def echoes_ms(me, command, keys):
    with at_terminal(me, f"{command} 'stty raw -echo; echo up; cat'") as (_, terminal):
        read_until(terminal, "up")
        return sorted(time.sleep(0.03) or ms_of(lambda: (terminal.write(b"x"), read_until(terminal, "x"))) for _ in range(keys))


def mbit_from(family, address, seconds):
    with socket.socket(family) as connection:
        connection.connect(address)
        room, total = bytearray(1 << 20), 0
        connection.recv_into(room)
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            total += connection.recv_into(room)
        return total / seconds / 125_000


def start_openssh(machines, me):
    """The command with which `me` at the origin's machine enters the host's."""
    key = me.home / "key"
    me.shell(f"ssh-keygen -qt ed25519 -N '' -f {key}; mkdir -m 755 /run/sshd")
    machines.serve("host", 22, "/usr/sbin/sshd", "-Df/dev/null", f"-h{key}", f"-oAuthorizedKeysFile={key}.pub", "-oStrictModes=no")
    machines.serve("host", 6006, sys.executable, "-c", SOURCE)
    return (f"{' '.join(machines.network.inside('origin'))} ssh -qF /dev/null -i {key} -oStrictHostKeyChecking=no "
            f"-oUserKnownHostsFile=/dev/null ada@{machines.network.address('host')}")


def throughput(me, job, ssh, seconds, link):
    with forwarded(me, job, 6006) as (_, address):
        ours = mbit_from(socket.AF_INET, address, seconds)
    path = me.home / "socket"
    path.unlink(missing_ok=True)
    with started(me, f"{ssh} -L {path}:127.0.0.1:6006 'echo up; cat'") as process:
        read_until(process.stdout, "up")
        theirs = mbit_from(socket.AF_UNIX, str(path), seconds)
    return ours >= theirs / 2, f"a forwarded port, {link}: {ours:.0f} Mbit/s; OpenSSH: {theirs:.0f}"


def streams(machines, args):
    origin, host = machines.site("origin"), machines.site("host", listens=False)
    origin.know(host)
    host.know(origin)
    machines.federation.start()
    me = Person(origin, "root")
    me.home.chmod(0o755)
    ssh = start_openssh(machines, me)
    job = origin.submit("--sites", "host", "--time", "30m", "--", "/usr/bin/python3", "-c", SOURCE)
    origin.wait_for(job, "RUNNING")
    both = f"hansa shell {job}", ssh
    first = ms_of(lambda: me.shell(f"{both[0]} true"))
    ours, theirs = (statistics.median(ms_of(lambda: me.shell(f"{each} true")) for _ in range(9)) for each in both)
    yield max(first, ours) < theirs, f"a shell opens and ends: {ours:.0f} ms, the first {first:.0f}; OpenSSH: {theirs:.0f}"
    ours, theirs = (statistics.median(echoes_ms(me, f"{each} -t", args.keys)) for each in both)
    yield ours <= theirs + 5, f"a key echoes: {ours:.2f} ms; OpenSSH: {theirs:.2f}"
    yield throughput(me, job, ssh, args.seconds, "bound by the CPU")
    for rate, burst in ("1gbit", "1m"), ("50mbit", "64k"):
        for site in origin, host:
            machines.run(site.name, *f"tc qdisc replace dev eth0 root tbf rate {rate} burst {burst} latency 50ms".split())
        yield throughput(me, job, ssh, args.seconds, f"at {rate}")
    result = f"head -c {50 + 3 * args.keys}M /dev/urandom >model"
    for what, line in (("another stream", f"{both[0]} cat /dev/zero >/dev/null"),
                       ("a large result", f"hansa submit --sites host --output model --wrap '{result}'")):
        before = received(machines, origin)
        with started(me, line):
            wait_until(lambda: received(machines, origin) > before + 10e6, f"{what} travels")
            ours, theirs = (echoes_ms(me, f"{each} -t", args.keys)[args.keys * 95 // 100] for each in both)
        yield ours <= 200, f"95 % of keys beside {what} at 50 Mbit/s: {ours:.0f} ms; OpenSSH: {theirs:.0f}"
    origin.hansa("cancel", job)
    origin.wait_for(job, "CANCELLED")


def starts(args):
    pool = "name=cpu,nodes=1,cpus=2,memory_gb=2"
    with Federation(one=pool).start() as new, Federation(released=["one"], one=pool).start() as old:
        rounds = [[ms_of(lambda: each.one.hansa("wait", each.one.submit("--", "true"), check=True)) for each in (new, old)]
                  for _ in range(args.keys)]
    ours, theirs = map(statistics.median, zip(*rounds))
    yield ours <= 1.1 * theirs, f"a job that nobody enters, to its end: {ours:.1f} ms; older: {theirs:.1f}"


def figures(args):
    with Machines() as machines:
        yield from streams(machines, args)
    if RELEASED_PROGRAMS != PROGRAMS:
        yield from starts(args)


def main():
    words = argparse.ArgumentParser(description=__doc__)
    words.add_argument("--seconds", type=int, default=5, help="of each transfer")
    words.add_argument("--keys", type=int, default=100, help="and as many jobs")
    args = words.parse_args()
    own_machine.enter()
    os.chdir(own_machine.HOME)
    missed = False
    for holds, text in figures(args):
        print(text if holds else f"MISSED: {text}", flush=True)
        missed |= not holds
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
