"""Real daemons on loopback, each in a folder of its own: started, asked, killed and started again by tests."""
import glob
import http.client
import json
import os
import random
import re
import shutil
import signal
import socket
import stat
import subprocess
import tempfile
import time
from pathlib import Path

from homes import at_site

PROGRAMS = os.path.abspath(os.environ.get("HANSA_PROGRAMS", "build/bin"))  # commands run in folders of their own
# Those of an earlier release, for the older site of tests that mix versions. Without them today's stand in.
RELEASED_PROGRAMS = os.path.abspath(os.environ.get("HANSA_RELEASED_PROGRAMS", PROGRAMS))
# When to give up. Nothing is expected to take so long, but a machine that also compiles may be very slow.
DEADLINE_S = float(os.environ.get("HANSA_TEST_DEADLINE_S", "180"))
TUN = "/dev/net/tun"


def try_to_delete(folder):
    """Returns whether it is gone."""
    subprocess.run(["chmod", "-fR", "u+w", folder], check=False)  # cached volumes are read-only
    shutil.rmtree(folder, ignore_errors=True)
    return not os.path.exists(folder)


def wait_until(condition, what, deadline_s=DEADLINE_S):
    """The condition's first true value. Fails with `what` when it stays false."""
    end = time.monotonic() + deadline_s
    while time.monotonic() < end:
        value = condition()
        if value:
            return value
        time.sleep(0.05)
    raise AssertionError(f"not within {deadline_s:.0f} s: {what}")


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path, timeout_s=DEADLINE_S):
        super().__init__("localhost", timeout=timeout_s)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


reserved = []  # kept open until this process ends


def free_port_pair():
    """The control lane's port and the bulk lane's."""
    return free_ports(2)


def free_ports(count):
    """The first of `count` neighbouring ports that nobody uses. Below those of outgoing connections,
    one of which would be in the way of a site that is started again. Other tests leave them alone while a site is down:
    the same ports of UDP, which no site uses, are held for as long."""
    for _ in range(200):
        port = random.randrange(20000, 32000, 2)
        held = [socket.socket(type=socket.SOCK_DGRAM) for _ in range(count)]
        try:
            for each, hold in enumerate(held, port):
                hold.bind(("127.0.0.1", each))
                with socket.socket() as probe:
                    probe.bind(("127.0.0.1", each))
            reserved.extend(held)
            return port
        except OSError:
            for hold in held:
                hold.close()
    raise AssertionError("no free ports")


class Site:
    programs = PROGRAMS  # of its daemon
    is_centre = False

    def __init__(self, folder, name, pools, extra=(), address="127.0.0.1", inside=(), programs=PROGRAMS, shown=None):
        """`inside`: what its daemon is started with, to be in another network than this process.
        `shown`: the folder through which a test speaks with guests, who have their own /tmp; by default
        `folder`/witness."""
        self.name = name
        self.folder = os.path.join(folder, name)
        self.port = free_port_pair()
        self.inside = list(inside)
        self.programs = programs
        self.process = None
        words = ["init", self.folder, "--site", name, "--region", "cn/east/test",
                 "--listen", f"tcp://{address}:{self.port}", *extra]
        for pool in pools:
            words += ["--pool", pool]
        subprocess.run([f"{programs}/hansa", *words], check=True, capture_output=True)
        if programs == PROGRAMS:
            self.set("backend", f"guest_folders = ['{shown or os.path.join(folder, 'witness')}']")
            self.set("limits", "run_files_free_percent = 0")  # however full the machine's disk is
        self.drop_keys("proxy_from_environment", "utc_offset")  # these facts of the machine are no part of a test

    @property
    def config(self):
        return os.path.join(self.folder, "hansad.toml")

    def set(self, section, line):
        """Adds a key below a section's header, or a new section at the end. Without a section it comes first."""
        with open(self.config, encoding="utf-8") as file:
            text = file.read()
        header = f"[{section}]\n"
        if not section:
            text = f"{line}\n{text}"
        elif f"\n{header}" in text:
            text = text.replace(f"\n{header}", f"\n{header}{line}\n", 1)
        else:
            text += f"\n{header}{line}\n"
        with open(self.config, "w", encoding="utf-8") as file:
            file.write(text)

    def spare_network_notice(self):
        """For guests that an ordinary user starts. Where only root may open /dev/net/tun, the log of each would say
        that it has no network. A policy that names another network avoids that notice."""
        policy = Path(self.folder, "policy.toml")
        is_open_to_all = os.path.exists(TUN) and os.stat(TUN).st_mode & stat.S_IWOTH
        if not is_open_to_all and policy.exists() and b"\n[network]" not in b"\n" + policy.read_bytes():
            with policy.open("a", encoding="utf-8") as file:
                file.write('\n[network]\notherwise = "host"\n')

    def fit_policy_to_machine(self):
        """Spares that notice where this process can't open /dev/net/tun. Guests then get the network of the host."""
        if not os.access(TUN, os.W_OK):
            self.spare_network_notice()

    def write_policy(self, text):
        Path(self.folder, "policy.toml").write_text(text, encoding="utf-8")
        self.fit_policy_to_machine()

    def show_all_jobs(self):
        """As a site does that release 0.1.0 made."""
        with open(self.config, encoding="utf-8") as file:
            text = file.read()
        with open(self.config, "w", encoding="utf-8") as file:
            file.write(text.replace('\nshow_jobs = "own"', ""))

    def drop_keys(self, *keys):
        with open(self.config, encoding="utf-8") as file:
            lines = [line for line in file if line.split(" = ")[0].strip() not in keys]
        with open(self.config, "w", encoding="utf-8") as file:
            file.writelines(lines)

    def keep_state_in(self, folder):
        self.drop_keys("run_files_free_percent")
        with open(self.config, encoding="utf-8") as file:
            text = file.read()
        with open(self.config, "w", encoding="utf-8") as file:
            file.write(f"state = '{folder}'\n" + re.sub(r"(?m)^state = .*\n", "", text))

    def become_centre(self, margin):
        config = Path(self.config)
        without_pools = re.sub(r"(?m)^\[\[pool\]\]\n(.+\n)+", "", config.read_text(encoding="utf-8"))
        config.write_text(f"{without_pools}\n[centre]\nmargin = {margin}\n", encoding="utf-8")
        self.is_centre = True

    def know(self, other, endpoints=None):
        """Adds the other as a peer; dialled at these endpoints, control lane and bulk lane, instead of its own."""
        table = subprocess.run([f"{PROGRAMS}/hansad", "--peer", other.config], check=True, capture_output=True,
                               text=True).stdout
        if not self.is_centre:
            table = re.sub(r"(?m)^outer = .*\n", "", table)
        if endpoints:
            for key, endpoint in zip(("endpoints", "bulk_endpoints"), endpoints):
                table = re.sub(rf'^{key} = .*$', f'{key} = ["{endpoint}"]', table, flags=re.MULTILINE)
        with open(self.config, "a", encoding="utf-8") as file:
            file.write("\n" + table)

    def daemon_command(self):
        return [*at_site(os.path.dirname(self.folder), self.name), *self.inside,
                f"{self.programs}/hansad", "--config", self.config]

    def launch(self):
        self.fit_policy_to_machine()
        with open(os.path.join(self.folder, "log"), "ab") as log:
            self.process = subprocess.Popen(self.daemon_command(), stdout=log, stderr=log)
        return self

    def start(self):
        self.launch()
        wait_until(lambda: self.hansa("version").returncode == 0 or self.process.poll() is not None, f"{self.name} answers")
        assert self.process.poll() is None, self.log()
        return self

    def stop(self, number=signal.SIGTERM):
        if self.process and self.process.poll() is None:
            self.process.send_signal(number)
            self.process.wait(timeout=DEADLINE_S)
        self.process = None

    def lose_folder(self):
        """Deletes it again and again, because the wrappers of jobs outlive their daemon and go on writing there."""
        wait_until(lambda: try_to_delete(self.folder), f"{self.folder} is deleted")

    def kill(self):
        self.stop(signal.SIGKILL)

    def kill_wrapper(self):
        """Of its only run. The job ends with it."""
        claim, = glob.glob(f"{self.folder}/state/runs/*/control/claim")
        os.kill(int(os.readlink(claim).split()[1]), signal.SIGKILL)

    def log(self):
        with open(os.path.join(self.folder, "log"), encoding="utf-8", errors="replace") as file:
            return file.read()

    def hansa(self, *words, variables=None, **options):
        environment = dict(os.environ, HANSA_SOCKET=os.path.join(self.folder, "hansa.sock"), **(variables or {}))
        return subprocess.run([f"{PROGRAMS}/hansa", *words], env=environment, text=True, capture_output=True,
                              timeout=DEADLINE_S, **options)

    def submit(self, *words, **options):
        done = self.hansa("submit", "--parsable", "--time", "5m", *words, **options)
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()

    def job(self, job_id):
        done = self.hansa("job", job_id, "--json")
        assert done.returncode == 0, done.stderr
        found = json.loads(done.stdout)
        return found["jobs"][0] if "jobs" in found else found

    def state(self, job_id):
        return self.job(job_id)["state"]

    def wait_for(self, job_id, *states):
        return wait_until(lambda: self.state(job_id) in states and self.job(job_id),
                          f"{job_id} is {' or '.join(states)} (it is {self.job(job_id)})")

    def sees(self, *others):
        """Waits until the others are alive here, and what they have is known."""
        def known():
            sites = json.loads(self.hansa("sites", "--json").stdout or '{"sites":[]}')["sites"]
            told = {site["site"] for site in sites
                    if site["connected"] and all(pool["units_free"] is not None for pool in site["pools"])}
            return all(other.name in told for other in others)
        wait_until(known, f"{self.name} knows what {[other.name for other in others]} have\n{self.log()}")


class Federation:
    """Sites that all know each other. Ends every process and removes every file it made."""

    def __init__(self, released=(), **pools):
        """`released`: the sites that RELEASED_PROGRAMS make and run."""
        self.folder = tempfile.mkdtemp(prefix="hansa-test-")
        os.chmod(self.folder, 0o755)
        self.witness = os.path.join(self.folder, "witness")
        os.mkdir(self.witness)
        os.chmod(self.witness, 0o777)
        subprocess.run(["setfacl", "-dm", "o::rwx", self.witness], check=True)  # the runs of one job may have several uids
        self.sites = {name: Site(self.folder, name, [pool] if isinstance(pool, str) else pool,
                                 programs=RELEASED_PROGRAMS if name in released else PROGRAMS)
                      for name, pool in pools.items()}
        for site in self.sites.values():
            for other in self.sites.values():
                if other is not site:
                    site.know(other)

    def __getattr__(self, name):
        try:
            return self.__dict__["sites"][name]
        except KeyError:
            raise AttributeError(name) from None

    def start(self):
        try:
            for site in self.sites.values():
                site.start()
            for site in self.sites.values():
                site.sees(*(other for other in self.sites.values() if other is not site))
        except BaseException:
            self.close()
            raise
        return self

    def starts_of(self, mark):
        """How often a job that runs witnessed(mark, …) has started."""
        path = os.path.join(self.witness, mark)
        if not os.path.exists(path):
            return 0
        with open(path, encoding="utf-8") as file:
            return sum(line.startswith("start") for line in file)

    def witnessed(self, mark, script):
        path = os.path.join(self.witness, mark)
        return f"echo start $HANSA_SITE >> {path}; {script}; echo end >> {path}"

    def until_released(self, mark):
        """A script that runs until release(mark): a job that sleeps may end before a slow test has looked."""
        return f"until [ -e {self.witness}/{mark}.released ]; do sleep 0.1; done"

    def release(self, *marks):
        for mark in marks:
            with open(os.path.join(self.witness, f"{mark}.released"), "w", encoding="utf-8"):
                pass

    def close(self):
        for site in self.sites.values():
            site.kill()
        subprocess.run(["pkill", "-KILL", "-f", f"hansa-shim.*{self.folder}"], check=False)
        for _ in range(20):
            if try_to_delete(self.folder):
                return
            time.sleep(0.1)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()
