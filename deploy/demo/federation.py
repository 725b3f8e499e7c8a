"""Sites as processes on this machine: a folder each, free ports on loopback. The first founds the federation, every other one joins by an invitation.

All of it is under one temporary folder. What is started here is ended here, by process id: a daemon when it is asked
to, and the runs that it leaves running (that is its habit, so that a restart finds them) after it.
"""
import contextlib
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import tomllib
from pathlib import Path

from command import PATIENCE_S, DemoError, get, hansa
from sockets import sockets_of, tcp_sockets

READY_S = 120
END_S = 10
PREFIX = "hansa-demo."
reserved: list[socket.socket] = []


def free_ports(count):
    """Ports that nobody uses now, below those that Linux gives to outgoing connections.
    Demos and tests reserve a port by holding the same one of UDP."""
    ports = []
    for port in random.sample(range(20000, 32000), 2000):
        if len(ports) == count:
            return ports
        with socket.socket() as probe, socket.socket(type=socket.SOCK_DGRAM) as hold, contextlib.suppress(OSError):
            hold.bind(("127.0.0.1", port))
            probe.bind(("127.0.0.1", port))
            reserved.append(hold.dup())
            ports.append(port)
    raise DemoError("no free ports between 20000 and 32000 on 127.0.0.1")


def without_sight_of(folder: Path):
    """What to start a daemon with, so that it and its jobs find this folder empty. Nothing where mounting is refused."""
    folder.mkdir(exist_ok=True)
    words = ["unshare", "--mount", "sh", "-c", 'mount -nt tmpfs none "$0" && exec "$@"', str(folder)]
    works = shutil.which("unshare") and subprocess.run([*words, "true"], capture_output=True, check=False).returncode == 0
    return words if works else []


class Site:
    def __init__(self, plan, folder: Path, programs: Path):
        self.plan, self.name, self.folder, self.programs = plan, plan.name, folder, programs
        self.socket = folder / "hansa.sock"
        self.config = folder / "hansad.toml"
        self.process = None
        self.ports = []
        self.listens = True  # else it only dials out
        self.sees_users = False

    def hansa(self, *arguments, cwd=None):
        return hansa(self.programs / "hansa", self.socket, *arguments, cwd=cwd)

    def get(self, target):
        return get(self.socket, target)

    def ask(self, target):
        """Like get(), but it waits for a busy site, and fails without an answer."""
        if answer := get(self.socket, target, PATIENCE_S):
            return answer
        raise DemoError(f"{self.name} does not answer: {self.last_words()}")

    def make(self, ports):
        self.ports = ports
        options = ["--site", self.name, "--region", self.plan.region, "--backend", self.plan.backend, "--title", self.plan.title]
        if self.listens:
            options += ["--listen", f"tcp://127.0.0.1:{ports[0]}", "--bulk-listen", f"tcp://127.0.0.1:{ports[1]}"]
        options += ["--currency", "CNY", "--legal-name", self.plan.owner, "--pretend"]
        for pool in self.plan.pool_options():
            options += ["--pool", pool]
        made = self.hansa("init", self.folder, *options)
        if made.code != 0:
            raise DemoError(f"hansa init {self.name} failed: {made.err}")
        if self.listens:
            self.configure("", f'enrol_listen = "tcp://127.0.0.1:{ports[2]}"')
        if self.plan.carbon_g_per_kwh:
            self.configure("billing", f"carbon_g_per_kwh = {self.plan.carbon_g_per_kwh}")

    def configure(self, table, line):
        """Sets a key in a table of hansad.toml, or at its top."""
        text = self.config.read_text(encoding="utf-8")
        head = f"\n[{table}]\n" if table else ""
        before, _, rest = text.partition(head) if table else ("", "", text)
        own, bracket, later = rest.partition("\n[")
        own = re.sub(f"(?m)^{line.split()[0]} = .*$", "", own)
        self.config.write_text(f"{before}{head}{line}\n{own}{bracket}{later}", encoding="utf-8")

    def must(self, *arguments):
        """What the command prints."""
        done = self.hansa(*arguments)
        if done.code != 0:
            raise DemoError(f"hansa {arguments[0]} at {self.name} failed: {done.err}")
        return done.out.strip()

    def identity_key(self):
        table = subprocess.check_output([self.programs / "hansad", "--peer", self.config], text=True)
        return tomllib.loads(table)["peer"][0]["identity_key"]

    def start(self):
        blind = [] if self.sees_users else without_sight_of(self.folder.parent / "users")
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen([*blind, self.programs / "hansad", "--config", self.config], stdout=log,
                                            stderr=log, stdin=subprocess.DEVNULL, start_new_session=True)
        (self.folder / "pid").write_text(str(self.process.pid))

    def stop(self):
        self.process.terminate()
        self.process.wait()

    def kill(self):
        self.process.kill()
        self.process.wait()

    def open_ports(self):
        """The TCP ports on which the daemon listens."""
        own = sockets_of(self.process.pid)
        return [port for name, port, _, is_listening in tcp_sockets() if is_listening and name in own]

    def is_ready(self):
        if self.process.poll() is not None:
            raise DemoError(f"{self.name}'s daemon ended with {self.process.returncode}: {self.last_words()}")
        status = self.get("/v1/status")
        return bool(status and status["ready"])

    def sees(self):
        """Names of the sites that this one knows to be alive, itself included."""
        sites = self.get("/v1/sites") or {"sites": []}
        return {site["site"] for site in sites["sites"] if site["self"] or site["state"] == "alive"}

    def last_words(self):
        try:
            return (self.folder / "log").read_text(errors="replace").strip().splitlines()[-1]
        except (OSError, IndexError):
            return "it left no word"


class Federation:
    def __init__(self, scenario, programs: Path):
        self.folder = Path(tempfile.mkdtemp(prefix=PREFIX))
        self.folder.chmod(0o755)  # jobs run as another user when this is root
        self.programs = programs
        self.sites = {}
        for plan in scenario.sites:
            self.add(plan)

    def add(self, plan):
        self.sites[plan.name] = Site(plan, self.folder / plan.name, self.programs)
        return self.sites[plan.name]

    def make(self):
        ports = free_ports(3 * len(self.sites))
        for i, site in enumerate(self.sites.values()):
            site.make(ports[3 * i:3 * i + 3])

    def found(self, title, members):
        """The first site founds the federation; the others join by one line each."""
        founder, *others = members
        founder.must("federation", "create", title)
        for site in others:
            site.must("join", founder.must("invite", "--site", site.name, "--quiet"))

    def running(self):
        return [site for site in self.sites.values() if site.process]

    def open(self, names, wait, title="suzhou"):
        """Starts these sites as one federation, and returns when they all see each other."""
        members = [self.sites[name] for name in names]
        for site in members:
            site.start()
        wait(READY_S, lambda: all(site.is_ready() for site in members), "every daemon to be ready")
        self.found(title, members)
        wait(READY_S, lambda: all(site.sees() >= set(names) for site in members), "all sites to see each other")

    def end(self):
        """Ends the daemons, then what they left running, then the folder."""
        for site in self.running():
            if site.process.poll() is None:
                site.process.send_signal(signal.SIGTERM)
        deadline = time.monotonic() + END_S
        for site in self.running():
            try:
                site.process.wait(max(0.1, deadline - time.monotonic()))
            except subprocess.TimeoutExpired:
                site.process.kill()
                site.process.wait()
        end_leftovers(self.folder)
        remove_folder(self.folder)


def remove_folder(folder: Path):
    subprocess.run(["chmod", "-fR", "u+w", folder], check=False)  # cached volumes are read-only
    shutil.rmtree(folder, ignore_errors=True)


def processes():
    return [int(name) for name in os.listdir("/proc") if name.isdigit()]


def end_leftovers(folder: Path):
    """Runs whose daemon is gone: the processes whose working folder or command line is inside `folder`."""
    for _ in range(20):
        left = [pid for pid in processes() if is_inside(pid, folder)]
        if not left:
            return
        for pid in left:
            try:
                os.kill(pid, signal.SIGKILL)
            except ProcessLookupError:
                pass
        time.sleep(0.05)


def is_inside(pid, folder: Path):
    if pid == os.getpid():
        return False
    try:
        if Path(os.readlink(f"/proc/{pid}/cwd")).is_relative_to(folder):
            return True
        return f"{folder}/".encode() in Path(f"/proc/{pid}/cmdline").read_bytes()
    except OSError:
        return False
