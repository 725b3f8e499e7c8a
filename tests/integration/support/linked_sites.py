"""Sites on machines of their own, in a network without a way out. Needs root."""
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys

from sites import PROGRAMS, Federation, Site, UnixConnection, wait_until

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "chaos"))
from namespaces import Namespaces  # noqa: E402


def end_group(process):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


class Machines(contextlib.ExitStack):
    def __init__(self):
        super().__init__()
        self.network = self.enter_context(contextlib.closing(Namespaces()))
        self.federation = self.enter_context(Federation())
        self.folder = pathlib.Path(self.federation.folder)

    def site(self, name, listens=True, programs=PROGRAMS):
        site = Site(str(self.folder), name, ["name=cpu,nodes=1,cpus=4,memory_gb=4"], programs=programs,
                    address=self.network.address(name), inside=self.network.inside(name))
        if not listens:
            site.drop_keys("listen", "bulk_listen", "advertise", "bulk_advertise")
        self.federation.sites[name] = site
        return site

    def run(self, name, *words):
        return subprocess.run([*self.network.inside(name), *words], check=True, stdout=subprocess.PIPE, text=True).stdout

    def spawn(self, name, *words):
        self.callback(end_group, subprocess.Popen([*self.network.inside(name), *words], start_new_session=True,
                                                  stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL))

    def serve(self, name, port, *words):
        self.spawn(name, *words)
        wait_until(lambda: self.run(name, "ss", "-Hltn", f"sport = {port}"), f"{words} listens")


def set_policy(site, text):
    before = site.log().count("event=reloaded")
    pathlib.Path(site.folder, "policy.toml").write_text(text)
    site.process.send_signal(signal.SIGHUP)
    wait_until(lambda: site.log().count("event=reloaded") > before, f"{site.name} has its new policy")


def peer_bytes(site, direction, peer):
    with contextlib.closing(UnixConnection(os.path.join(site.folder, "hansa.sock"))) as connection:
        connection.request("GET", "/metrics")
        text = connection.getresponse().read().decode()
    return float(re.search(rf'hansa_peer_{direction}_bytes_total{{peer="{peer.name}"}} (\S+)', text)[1])
