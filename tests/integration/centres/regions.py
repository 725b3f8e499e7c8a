"""Two regions as docs/operators/centres.md sets them up, each site on a machine of its own. Needs root."""
import itertools
import re
import shutil
import subprocess
import sys
from pathlib import Path

from entering import OPEN_TO_ALL
from linked_sites import Machines
from paying_sites import answer, must
from sites import PROGRAMS, Site, wait_until

PRICE = 3600  # a core's second costs 1 CNY
POOL = f"name=cpu,nodes=1,cpus=4,memory_gb=4,price={PRICE}"


def edit_config(site, change):
    config = Path(site.config)
    config.write_text(change(config.read_text(encoding="utf-8")), encoding="utf-8")


def is_connected(site, other):
    return any(each["site"] == other.name and each["connected"] for each in answer(site, "sites")["sites"])


class Region:
    """A federation, whose first member has founded it and invited the others."""

    def __init__(self, machines, name, members, centre, margin):
        self.name, self.margin = name, margin
        self.members = [self.make(machines, member) for member in members]
        self.centre = self.make(machines, centre)
        self.sites = [*self.members, self.centre]
        for member in self.members:
            member.write_policy(OPEN_TO_ALL)
            edit_config(member, lambda text: f'trusted_hosts = ["{centre}"]\n{text}')
        self.centre.become_centre(margin)

    def make(self, machines, name):
        site = Site(str(machines.folder), name, [POOL], extra=["--region", self.name, "--currency", "CNY"],
                    address=machines.network.address(name), inside=machines.network.inside(name))
        site.set("placement", "call_again_ms = 500\nanswer_by_ms = 2000")  # also on a busy machine
        machines.federation.sites[name] = site
        return site

    def federate(self):
        founder, *others = self.sites
        must(founder, "federation", "create", self.name.replace("/", "-"))
        for site in others:
            must(site, "join", answer(founder, "invite", "--site", site.name)["line"])


class TwoRegions(Machines):
    """The eastern centre dials the western one through a tap. No other packet passes between the regions."""

    def start(self, eastern, western):
        self.east = Region(self, "cn/east", eastern, "jiangsu", "0.10")
        self.west = Region(self, "cn/west", western, "gansu", "0.05")
        for one, other in itertools.product(self.east.sites, self.west.sites):
            if (one, other) != (self.east.centre, self.west.centre):
                self.network.cut(one.name, other.name)
        for site in self.federation.sites.values():
            site.launch()
        for site in self.federation.sites.values():
            wait_until(lambda: site.hansa("version").returncode == 0 or site.process.poll() is not None, f"{site.name} answers")
            assert site.process.poll() is None, site.log()
        self.east.federate()
        self.west.federate()
        self.link_centres()

    def link_centres(self):
        dialler, listener = self.east.centre, self.west.centre
        keys = self.folder / "keys"  # the tap needs them also while a centre's disk is lost
        for centre in dialler, listener:
            (keys / centre.name).mkdir(parents=True)
            shutil.copy(Path(centre.folder, "transport.key"), keys / centre.name)
        for port in listener.port, listener.port + 1:
            self.spawn(dialler.name, sys.executable, Path(__file__).with_name("tap.py"), str(port + 10_000),
                       f"tcp://{self.network.address(listener.name)}:{port}", keys / dialler.name, keys / listener.name,
                       self.folder / f"frames.{port}")
        dialler.know(listener, [f"tcp://127.0.0.1:{listener.port + 10_000 + lane}" for lane in (0, 1)])
        table = subprocess.check_output([f"{PROGRAMS}/hansad", "--peer", dialler.config], text=True)
        edit_config(listener, lambda text: text + "\n" + re.sub(r"(?m)^.*endpoints = .*\n", "", table))
        for centre in dialler, listener:
            must(centre, "reload")
        self.wait_for_sums()

    def wait_for_sums(self):
        for near, far in (self.east, self.west), (self.west, self.east):
            wait_until(lambda: is_connected(near.centre, far.centre), f"{near.centre.name} has its outer link")
            wait_until(lambda: far.name in must(near.members[0], "sites"), f"{near.name} sees the sums of {far.name}")

    def outer_frames(self):
        return b"".join(file.read_bytes() for file in self.folder.glob("frames.*"))

    def can_connect(self, site, other):
        line = f": < /dev/tcp/{self.network.address(other.name)}/{other.port}"
        return subprocess.run([*site.inside, "timeout", "5", "bash", "-c", line], capture_output=True, check=False).returncode == 0
